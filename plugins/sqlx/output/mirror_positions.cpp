#include "mirror_positions.hpp"

#include "catalog_queries.hpp"

namespace mqb::sqlx {

namespace {

// The host puts it before the path of an output that replays dead letters.
constexpr std::string_view replay_path_prefix = "replay.";

std::optional<std::int64_t> metadata_number(const outgoing& item, std::string_view key) {
    const auto entry = item.message.metadata().get(key);
    return entry ? broker::number_of(entry.value()) : std::nullopt;
}

std::optional<std::int64_t> change_time_ms(const outgoing& item) {
    const auto entry = item.message.metadata().get(broker::keys::timestamp);
    const auto time = entry ? broker::time_of(entry.value()) : std::nullopt;
    if (!time) return {};
    return time->seconds * 1000 + time->nanoseconds / 1'000'000;
}

// For Debezium's own events, which have no `cdc.position`.
std::string offset_as_position(const outgoing& item) {
    const std::string digits = std::to_string(metadata_number(item, "mqb.src.kafka_offset").value_or(0));
    return std::string(20 - digits.size(), '0') + digits;
}

void refuse_own_change(const outgoing& item, const table_id& table, connection& database) {
    if (!is_captured_by(database, item.change.source)) return;
    const table_id origin{std::string(item.source_schema()), std::string(item.source_table())};
    const std::string origin_name = origin.text();
    statement written = database.sql("SELECT 1 FROM ");
    written << mirror_positions::table_name << " WHERE target = " << value{type::text, origin_name}
            << " AND source = " << value{type::text, item.change.source};
    if (origin == table || !database.rows(written).empty())
        throw sdk::rejected("the route both captures and writes the table ", origin_name,
                            ", so each change would cause another; write to another database, or capture only the source tables");
}

}  // namespace

mirror_positions::mirror_positions(const sdk::context& context)
    : host_(context.host()), route_(context.route()), path_(context.path()),
      is_ordered_(context.requires_order() && context.concurrency() <= 1),
      input_keeps_position_(context.input_promises(MQB_KEEPS_POSITION)), is_replay_(path_.starts_with(replay_path_prefix)) {
    if (is_replay_) path_.erase(0, replay_path_prefix.size());
}

void mirror_positions::open(connection& database) {
    const std::string_view text = database.language == dialect::mariadb ? "TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin" : "TEXT";
    database.create_table(table_name, sdk::join("id VARCHAR(32) PRIMARY KEY, route ", text, ", target ", text, ", source ", text,
                                                ", last_position TEXT, message_id VARCHAR(32), newest_time_ms BIGINT"));
    for (auto& [name, state] : streams_) state.upsert.reset();
}

mirror_positions::stream* mirror_positions::stream_of(const outgoing& item, const table_id& table) {
    constexpr std::size_t max_streams = 50'000, max_source_size = 1024;
    const std::optional<std::int64_t> partition = metadata_number(item, "mqb.src.kafka_partition");
    if (!partition && (!item.is_direct() || item.change.position.empty())) return nullptr;
    if (item.change.source.size() + item.change.position.size() > max_source_size) return nullptr;
    name_.clear();
    for (const std::string_view part : std::initializer_list<std::string_view>{route_, path_, table.schema, table.name, item.change.source})
        name_.append(part).push_back('\0');
    if (partition) name_ += sdk::join(item.metadata("mqb.src.kafka_topic"), '/', partition.value());
    if (const auto known = streams_.find(name_); known != streams_.end()) return &known->second;
    if (streams_.size() >= max_streams) throw sdk::rejected("the changes come from more than ", max_streams, " sources and partitions");
    stream& state = streams_[name_];
    state.id = broker::hex_of(sdk::id_from_text(name_).data());
    state.table = table.text();
    state.source = item.change.source;
    return &state;
}

// The lock waits for a commit that an earlier connection has left in progress.
void mirror_positions::load(stream& state, connection& database) const {
    statement query = database.sql("SELECT last_position, message_id, newest_time_ms FROM ");
    query << table_name << " WHERE id = " << value{type::text, state.id} << (database.language == dialect::sqlite ? "" : " FOR UPDATE");
    text_rows rows = database.rows(query);
    if (rows.empty()) rows.emplace_back(3);
    state.position = rows[0][0];
    state.message_id = rows[0][1];
    state.newest_time = broker::number_in<std::int64_t>(rows[0][2]).value_or(0);

    const std::string names[] = {"id", "route", "target", "source", "last_position", "message_id", "newest_time_ms"};
    statement upsert = database.sql("INSERT INTO ");
    upsert << table_name << " (" << joined(names) << ") VALUES (" << value{};
    for (std::size_t i = 1; i < std::size(names); ++i) upsert << ", " << value{};
    upsert << ")" << database.upsert_clause(std::span(names).first(1), std::span(names).last(3));
    state.upsert = std::make_shared<const row_shape>(row_shape{row_shape::form::single, upsert.sql});
}

// A snapshot row has no time. Only a retry within this process repeats its position.
bool mirror_positions::is_applied(const stream& state) const {
    const bool is_behind = position_ < state.position || (position_ == state.position && message_id_ == state.message_id);
    return is_behind && (time_ ? time_.value() <= state.newest_time : state.has_advanced);
}

bool mirror_positions::admit(const outgoing& item, const table_id& table, batch_writer& writer) {
    stream_ = stream_of(item, table);
    const bool may_repeat = input_keeps_position_ && (stream_ == nullptr || !is_ordered_);
    if (may_repeat && !std::exchange(has_warned_, true))
        host_.warn(
            "the mirror cannot recognize redelivered changes, so it applies them again; it needs `require: [ordered]`, a concurrency "
            "of 1, and as input a capture, or Kafka with source_metadata");
    if (stream_ == nullptr) return true;
    if (!stream_->upsert) {
        refuse_own_change(item, table, writer.drain());
        load(*stream_, writer.drain());
    }
    position_ = item.change.position;
    if (position_.empty()) position_ = offset_as_position(item);
    message_id_ = broker::hex_of(item.message.id().data());
    time_ = change_time_ms(item);
    if (!is_applied(*stream_)) return true;
    if (is_replay_) throw sdk::rejected("the table has later changes, which this one could undo; take its snapshot again instead");
    if (!is_ordered_) return true;
    host_.count("changes_already_applied", 1);
    if (!std::exchange(has_reported_skip_, true))
        host_.info("skipping redelivered changes that the table ", table_name, " records as applied");
    return false;
}

// Without order, and in a replay, the stored position stays as it is.
void mirror_positions::record(const outgoing& item, bulk& batch) {
    if (stream_ == nullptr) return;
    if (excludes_repeats()) {
        stream_->position = position_;
        stream_->message_id = message_id_;
        stream_->newest_time = std::max(stream_->newest_time, time_.value_or(0));
        stream_->has_advanced = true;
    }
    const std::string time = std::to_string(stream_->newest_time);
    const value cells[] = {{type::text, stream_->id},
                           {type::text, route_},
                           {type::text, stream_->table},
                           {type::text, stream_->source},
                           {type::text, stream_->position},
                           {type::text, stream_->message_id},
                           {type::integer, time}};
    batch.add_mark(item.ticket, stream_->upsert, cells);
}

void mirror_positions::forget(const table_id& table, connection& database) {
    const std::string name = table.text();
    statement removal = database.sql("DELETE FROM ");
    removal << table_name << " WHERE target = " << value{type::text, name};
    database.query(removal);
    std::erase_if(streams_, [&](const auto& entry) { return entry.second.table == name; });
}

}  // namespace mqb::sqlx
