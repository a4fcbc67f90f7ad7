#include "message_writer.hpp"

#include "json_text.hpp"
#include "sql/source_lineage.hpp"
#include "table_metadata.hpp"

#include <mqb/sdk/uuid.hpp>

#include <openssl/sha.h>

namespace mqb::sqlx::events {

std::string_view operation_name(operation what) noexcept {
    constexpr std::string_view names[] = {"insert", "insert", "update", "delete", "truncate", "alter"};
    return names[static_cast<std::size_t>(what)];
}

message_writer::message_writer(sdk::host_ref host, const format_settings& settings, stream_identity stream, backlog& messages)
    : host_(host), settings_(settings), stream_(std::move(stream)), backlog_(messages) {
    sdk::message_id uuid;
    sdk::make_uuid(uuid.data());
    run_id_ = sdk::uuid_text(uuid.data());
}

// Stored deduplication keys depend on each byte of `identity_`.
sdk::metadata_block& message_writer::begin(const table_definition& table, operation what, const log_position& position,
                                           std::string_view key) {
    const std::string_view place = position.snapshot_id.empty() ? position.text : position.snapshot_id;
    identity_.clear();
    append(identity_, table.schema, '.', table.name, ' ', operation_name(what), place, key);
    metadata_.clear();
    return metadata_;
}

sdk::metadata_block& message_writer::begin_log_message(const log_position& position) {
    identity_.assign("message").append(position.text);
    metadata_.clear();
    return metadata_.text(keys::topic, topic_name(topic_prefix() + ".message")).text(keys::source, stream_.source);
}

void message_writer::identify_snapshot_row(const table_definition& table, const change& event, std::string_view row) {
    if (table.key.empty()) append(identity_, event.position.row);
    identity_ += row;
}

void message_writer::add_column_names(std::string_view name, const table_definition& table, std::span<const std::size_t> indexes) {
    if (indexes.empty()) return;
    column_names_ = '[';
    for (const std::size_t index : indexes) {
        separate(column_names_);
        append_json_string(column_names_, table.columns[index].name);
    }
    column_names_ += ']';
    metadata_.text(name, column_names_);
}

void message_writer::push(const change& event, message_part part, std::string_view payload) {
    if (event.what == operation::read)
        metadata_.text(keys::snapshot, "true");
    else
        add_log_position(event.position);
    if (!event.position.order.empty()) {
        order_ = event.position.order;
        order_ += static_cast<char>(part);
        metadata_.text(keys::position, order_).text(keys::direct, "true");
    }
    const sdk::message_id id = message_id();
    if (!event.position.gtid_place.empty()) {
        gtid_place_ = event.position.gtid_place;
        append(gtid_place_, folded_id(id.data()));
        metadata_.text(binlog_change_key, gtid_place_);
    }
    metadata_.append(event.metadata);
    backlog_.push(payload, metadata_.view(), id);
}

// Its key is unique, so that it is no row's tombstone. A template for a table or a topic finds the same names as in a change.
void message_writer::push_marker(const table_definition& table, const mirror::marker& content, const log_position& position) {
    const std::string json = mirror::encode_marker(content);
    identity_ = sdk::join(table.schema, '.', table.name, " marker", position.order, json);
    const sdk::message_id id = message_id();
    format_settings with_columns = settings_;
    with_columns.column_types = !table.columns.empty();
    metadata_ = table_metadata(with_columns, stream_, table);
    metadata_.text(mirror::marker_key, json).text(keys::snapshot, "true");
    metadata_.text(broker::keys::key, sdk::join("{\"", mirror::marker_key, "\":\"", sdk::uuid_text(id.data()), "\"}"));
    if (!settings_.is_debezium()) {
        const std::string prefix = stream_.server == server_kind::postgres ? "postgres." : "mysql.";
        metadata_.text(prefix + "operation", "marker").text(prefix + "schema", table.schema).text(prefix + "table", table.name);
        if (!table.root_name.empty())
            metadata_.text(prefix + "root_schema", table.root_schema).text(prefix + "root_table", table.root_name);
    }
    if (!position.order.empty())
        metadata_.text(keys::position, sdk::join(position.order, static_cast<char>(message_part::row))).text(keys::direct, "true");
    backlog_.push_marker(metadata_.view(), id);
}

// One position can hold many rows. The commit time keeps the ids apart from those of a rebuilt server.
void message_writer::add_log_position(const log_position& position) {
    ordinal_ = last_position_ == position.text ? ordinal_ + 1 : 0;
    last_position_ = position.text;
    for (const std::int64_t number : {ordinal_, position.time_us})
        for (int shift = 0; shift < 64; shift += 8) identity_ += static_cast<char>(number >> shift);
    if (position.time_us != 0)
        metadata_.time(broker::keys::timestamp,
                       {position.time_us / 1'000'000, static_cast<std::uint32_t>(position.time_us % 1'000'000 * 1000)});
    if (!stream_.has_source_metadata) return;
    if (stream_.server == server_kind::postgres)
        metadata_.text("mqb.src.postgres_slot", stream_.slot)
            .text("mqb.src.postgres_lsn", position.text)
            .number("mqb.src.postgres_ordinal", ordinal_);
    else
        metadata_.text("mqb.src.mysql_gtid", position.text).number("mqb.src.mysql_ordinal", ordinal_);
}

sdk::message_id message_writer::message_id() const {
    if (settings_.id_hash != hash_algorithm::sha256) return sdk::id_from_text(identity_);
    std::uint8_t digest[SHA256_DIGEST_LENGTH];
    SHA256(sdk::bytes_of(identity_).data(), identity_.size(), digest);
    sdk::message_id id;
    std::copy_n(digest, id.size(), id.begin());
    return id;
}

bool message_writer::admits_truncate(const table_definition& table) {
    if (settings_.has_truncate_events()) return true;
    host_.count("truncates_skipped", 1);
    if (!settings_.truncates)
        warn_once(sdk::join("a truncate of ", table.schema, '.', table.name,
                            " was skipped, as Debezium does, so a copy keeps its rows; set truncates: event or truncates: skip"));
    return false;
}

void message_writer::warn_once(const std::string& text) {
    constexpr std::size_t max_remembered = 1000;
    if (warnings_.size() == max_remembered) warnings_.clear();
    if (warnings_.insert(text).second) host_.warning(text);
}

}  // namespace mqb::sqlx::events
