#include "mirror_positions.hpp"

#include "mirror/guards.hpp"
#include "record_fingerprint.hpp"
#include "sql/source_lineage.hpp"

#include <mqb/sdk/stamp.hpp>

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

void append_sortable_decimal(std::string& text, std::int64_t number) {
    const std::string digits = std::to_string(number);
    text.append(20 - digits.size(), '0').append(digits);
}

std::string position_in_stream(const outgoing& item) {
    std::string position;
    if (const auto offset = metadata_number(item, "mqb.src.kafka_offset"))
        append_sortable_decimal(position, offset.value());
    else
        position = item.change.position;
    for (const sdk::metadata_entry entry : item.message.metadata())
        if (entry.key() == "mqb.src.split_index") append_sortable_decimal(position, broker::number_of(entry).value_or(0));
    return position;
}

std::string_view without_fingerprint(std::string_view position) { return position.substr(0, position.find(' ')); }

// A cascade that has emptied a table would not run again.
bool can_be_reloaded(const table_description& table, connection& database) {
    statement any_row = database.sql("SELECT 1 FROM ");
    any_row << table.sql_name << " LIMIT 1";
    return database.rows(any_row).empty() && database.foreign_keys(table).empty();
}

bool is_captured_by(connection& database, std::string_view source) {
    const std::optional<statement> query = database.language.capture_query(source);
    return !source.empty() && query && !database.optional_rows(query.value()).empty();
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

mirror_positions::mirror_positions(const sdk::context& context, bool trusts_topic_order)
    : host_(context.host()), route_(context.route()), path_(context.path()),
      is_ordered_(context.requires_ordered_retry() && context.concurrency() <= 1),
      applies_redeliveries_(context.input_promises(MQB_KEEPS_POSITION) && !sdk::must_commit_stamps(context)),
      is_replay_(path_.starts_with(replay_path_prefix)), trusts_topic_order_(trusts_topic_order),
      has_stamps_(sdk::must_commit_stamps(context)) {
    if (is_replay_) path_.erase(0, replay_path_prefix.size());
}

void mirror_positions::open(connection& database) {
    const std::string_view text = database.language.text.exact_text_type;
    database.create_table(
        table_name, sdk::join("id VARCHAR(32) PRIMARY KEY, route ", text, ", target ", text, ", source ", text, ", source_table ", text,
                              ", first_position TEXT, last_position TEXT, capture_position TEXT, "
                              "message_id VARCHAR(32), newest_time_ms BIGINT"));
    for (auto& [name, state] : streams_) state.upsert.reset();
    if (logs_ != nullptr) logs_->open(database);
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
    if (!item.source_table().empty()) state.source_table = sdk::join(item.source_schema(), '.', item.source_table());
    state.is_partition = partition.has_value();
    return &state;
}

void mirror_positions::compare_sources(const outgoing& item, const stream& state, connection& database) const {
    statement query = database.sql("SELECT DISTINCT source, source_table FROM ");
    query << table_name << " WHERE route = " << value{type::text, route_} << " AND target = " << value{type::text, state.table};
    const text_rows earlier = database.rows(query);
    bool is_known_source = earlier.empty();
    for (const auto& row : earlier) {
        if (lineage_of(row[0]) != lineage_of(state.source)) continue;
        const bool is_stamped = has_stamps_ && item.is_direct();
        is_known_source = is_known_source || row[0] == state.source || is_stamped || (logs_ != nullptr && logs_->continues(item));
        if (row[0] != state.source) continue;
        if (row[1].empty() || state.source_table.empty() || row[1] == state.source_table) continue;
        throw sdk::rejected("the table ", state.table, " mirrors ", row[1], ", whose rows the changes of ", state.source_table,
                            " would overwrite; use a template in `table` that tells them apart, or after a rename delete its rows in ",
                            table_name);
    }
    if (!is_known_source)
        report_doubt(state.table,
                     "it was filled by a capture with another server, slot, checkpoint or options, so deleted rows can remain (if "
                     "another host still runs this route, stop it, because both apply each change)");
}

// The lock waits for a commit that an earlier connection has left in progress.
void mirror_positions::load(stream& state, connection& database) {
    const std::string names[] = {"id",           "route",          "target",        "source",
                                 "source_table", "first_position", "last_position", "capture_position",
                                 "message_id",   "newest_time_ms"};
    const auto progress_names = std::span(names).last(5);
    statement query = database.sql("SELECT ");
    query << joined(progress_names) << " FROM " << table_name << " WHERE id = " << value{type::text, state.id}
          << (database.language.traits.has_row_locks ? " FOR UPDATE" : "");
    state.applied = {};
    for (const auto& row : database.rows(query))
        state.applied = {row[0], row[1], row[2], row[3], broker::number_in<std::int64_t>(row[4]).value_or(0)};

    statement upsert = database.sql("INSERT INTO ");
    upsert << table_name << " (" << joined(names) << ") VALUES (" << value{};
    for (std::size_t i = 1; i < std::size(names); ++i) upsert << ", " << value{};
    upsert << ")" << database.language.upsert_clause(std::span(names).first(1), progress_names);
    state.upsert = std::make_shared<const row_shape>(row_shape{row_shape::form::single, upsert.sql});
}

void mirror_positions::reset(stream& state, connection& database) {
    statement removal = database.sql("DELETE FROM ");
    removal << table_name << " WHERE id = " << value{type::text, state.id};
    database.query(removal);
    state.applied = {};
}

// Whether the current change, which is at `position`, seems to be no later than the one at `last`.
bool mirror_positions::is_covered(std::string_view position, std::string_view last) const {
    const bool is_behind = position < last || (position == last && message_id_ == stream_->applied.message_id);
    return is_behind && time_.value_or(0) <= stream_->applied.newest_time;
}

std::size_t mirror_positions::fingerprint() const { return std::hash<std::string>{}(stream_->id + position_ + message_id_); }

// A snapshot row has no time. Only a retry within this process repeats it.
bool mirror_positions::is_applied(const stream& state) const {
    if (!is_ordered_ || !is_covered(position_, state.applied.last_position)) return false;
    if (state.is_partition && position_ < state.applied.first_position) return false;
    return time_ || recent_rows_.contains(fingerprint()) || earlier_rows_.contains(fingerprint());
}

bool mirror_positions::admit(const outgoing& item, const table_description& table, batch_writer& writer) {
    stream_ = stream_of(item, table.location);
    // MongoDB's changes have no position. They are whole documents, so repeating them in order leads to the same rows.
    const bool needs_stream = item.change.server != changes::origin::mongodb;
    const bool may_repeat = applies_redeliveries_ && ((needs_stream && stream_ == nullptr) || !is_ordered_);
    if (may_repeat && !std::exchange(has_warned_, true))
        host_.warn(
            "the mirror cannot recognize redelivered changes, so it applies them again; it needs `require: [ordered]`, a concurrency "
            "of 1, and as input a capture, or Kafka with source_metadata");
    if (stream_ == nullptr) return true;
    const bool has_place = !item.is_marker || stream_->is_partition;
    if (has_place && logs_ != nullptr && !logs_->locate(item, writer)) {
        host_.count("changes_already_applied", 1);
        return false;
    }
    position_ = position_in_stream(item);
    message_id_ = broker::hex_of(item.message.id().data());
    time_ = change_time_ms(item);
    const bool is_first = !stream_->upsert;
    if (is_first) {
        refuse_own_change(item, table.location, writer.drain());
        compare_sources(item, *stream_, writer.drain());
        load(*stream_, writer.drain());
    }
    if (!has_place) return true;
    const progress& applied = stream_->applied;
    if (is_replay_) {
        if (!is_covered(position_, applied.last_position)) return true;
        throw sdk::rejected("the table has later changes, which this one could undo; instead, run ", mirror::repair_command);
    }
    const bool was_applied = is_applied(*stream_);
    if (was_applied && !(is_first && stream_->is_partition && can_be_reloaded(table, writer.drain()))) {
        report_skip();
        if (logs_ != nullptr) logs_->add(item.ticket, false);
        return false;
    }
    if (was_applied || position_ < applied.last_position) reset(*stream_, writer.drain());
    is_late_ = stream_->is_partition && is_late_record(item, table);
    return !is_late_ || item.is_marker || admit_late_record(table);
}

// The parts that this route makes of one record share its offset, and are no repeats.
bool mirror_positions::is_late_record(const outgoing& item, const table_description& table) {
    constexpr std::size_t offset_digits = 20;
    capture_position_ = item.change.position;
    if (capture_position_.empty()) return false;
    capture_position_.append(" ").append(record_fingerprint(item, !table.unique_keys.empty()));
    const progress& applied = stream_->applied;
    const bool is_same_record = applied.last_position.starts_with(std::string_view(position_).substr(0, offset_digits));
    const bool is_same_change = capture_position_ == applied.capture_position && time_.value_or(0) <= applied.newest_time;
    return (is_same_change && !is_same_record) || is_covered(item.change.position, without_fingerprint(applied.capture_position));
}

// The capture has repeated the change, or a later change has overtaken it on the way to Kafka.
bool mirror_positions::admit_late_record(const table_description& table) {
    if (trusts_topic_order_ && is_ordered_) {
        report_skip();
        return false;
    }
    host_.count("changes_out_of_order", 1);
    if (table.unique_keys.empty()) doubt("it has no key, and a change that may be a repeat was applied", doubt_kind::table);
    if (!std::exchange(has_reported_late_, true))
        host_.warning("a change of ", stream_->table,
                      " is behind later ones in its partition, and is applied. If its capture has repeated it, it can violate a unique key "
                      "or duplicate a row without a key; set trust_topic_order to skip such changes");
    return true;
}

void mirror_positions::report_skip() {
    host_.count("changes_already_applied", 1);
    if (std::exchange(has_reported_skip_, true)) return;
    host_.warning("skipping changes that the table ", table_name,
                  " records as applied. This is expected after a crash; otherwise delete this route's rows there and read them again");
}

// Without order, and in a replay, the stored position does not advance.
void mirror_positions::record(const outgoing& item, bulk& batch) {
    constexpr std::size_t max_recent_rows = 65'536;
    constexpr std::int64_t snapshot_time = 1;  // later than an empty target, and earlier than any change
    if (stream_ == nullptr) return;
    progress& applied = stream_->applied;
    // The stream may have begun with a refused marker of another table.
    if (item.is_marker && applied.first_position.empty()) stream_->source_table = sdk::join(item.source_schema(), '.', item.source_table());
    if (is_ordered_ && !is_replay_ && (!item.is_marker || stream_->is_partition)) {
        if (applied.first_position.empty()) applied.first_position = position_;
        if (stream_->is_partition && !is_late_ && !item.is_marker) applied.capture_position = capture_position_;
        applied.last_position = position_;
        applied.message_id = message_id_;
        applied.newest_time = std::max(applied.newest_time, time_.value_or(snapshot_time));
        if (logs_ != nullptr) logs_->add(item.ticket, true);
        if (recent_rows_.size() == max_recent_rows) earlier_rows_ = std::exchange(recent_rows_, {});
        if (!time_) recent_rows_.insert(fingerprint());
    }
    const std::string time = std::to_string(applied.newest_time);
    const value cells[] = {{type::text, stream_->id},           {type::text, route_},
                           {type::text, stream_->table},        {type::text, stream_->source},
                           {type::text, stream_->source_table}, {type::text, applied.first_position},
                           {type::text, applied.last_position}, {type::text, applied.capture_position},
                           {type::text, applied.message_id},    {type::integer, time}};
    batch.add_mark(item.ticket, stream_->upsert, cells);
}

bool mirror_positions::pass(const outgoing& item, batch_writer& writer) {
    if (logs_ == nullptr || item.metadata(binlog_change_key).empty() || !logs_->locate(item, writer)) return false;
    logs_->add(item.ticket, false);
    return true;
}

bool mirror_positions::forget(const table_id& table, connection& database) {
    const std::string name = table.text();
    statement known = database.sql("SELECT 1 FROM ");
    known << table_name << " WHERE target = " << value{type::text, name};
    const bool had_positions = !database.rows(known).empty();
    statement removal = database.sql("DELETE FROM ");
    removal << table_name << " WHERE target = " << value{type::text, name};
    database.query(removal);
    std::erase_if(streams_, [&](const auto& entry) { return entry.second.table == name; });
    stream_ = nullptr;
    return had_positions;
}

// PostgreSQL's position begins with its timeline, which rises when a server is restored to an earlier time.
bool mirror_positions::is_ahead_of(const outgoing& item) const {
    if (stream_ == nullptr) return false;
    const std::size_t timeline_digits = stream_->source.starts_with("postgres/") ? 8 : 0;
    const std::string_view last =
        without_fingerprint(stream_->is_partition ? stream_->applied.capture_position : stream_->applied.last_position);
    if (std::min(last.size(), item.change.position.size()) <= timeline_digits) return false;
    return item.change.position.substr(timeline_digits) < last.substr(timeline_digits);
}

void mirror_positions::report_doubt(std::string_view table, std::string_view reason) const {
    if (!doubt(reason, doubt_kind::table)) host_.warning("the table ", table, " may differ from its source: ", reason);
}

}  // namespace mqb::sqlx
