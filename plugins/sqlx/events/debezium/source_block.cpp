#include "source_block.hpp"

#include "connect_schema.hpp"
#include "events/json_text.hpp"

namespace mqb::sqlx::events::debezium {

namespace {

std::string_view snapshot_state(const change& event) noexcept {
    constexpr std::string_view places[] = {"true", "first_in_data_collection", "first", "last_in_data_collection", "last"};
    return event.what == operation::read ? places[static_cast<std::size_t>(event.place)] : "false";
}

// A string that holds a JSON array of strings.
void append_sequence(std::string& to, const log_position& position) {
    if (position.previous_commit == 0)
        to += "\"[null";
    else
        append(to, R"("[\")", position.previous_commit, R"(\")");
    append(to, R"(,\")", position.offset, R"(\"]")");
}

void append_wal_position(std::string& to, const log_position& position) {
    if (position.transaction == 0)
        to += R"(,"txId":null)";
    else
        append(to, R"(,"txId":)", position.transaction);
    append(to, R"(,"lsn":)", position.offset, R"(,"xmin":null,"origin":null,"origin_lsn":null})");
}

void append_binlog_position(std::string& to, const log_position& position, bool is_snapshot) {
    append(to, R"(,"server_id":)", is_snapshot ? 0 : position.server_id, R"(,"gtid":)");
    if (is_snapshot || position.text.empty())
        to += "null";
    else
        append_json_string(to, position.text);
    to += R"(,"file":)";
    append_json_string(to, position.file);
    append(to, R"(,"pos":)", position.offset, R"(,"row":)", is_snapshot ? 0 : position.row, R"(,"thread":null,"query":null})");
}

}  // namespace

source_block::source_block(const stream_identity& stream, std::string_view topic_prefix, const table_definition& table)
    : is_postgres_(stream.server == server_kind::postgres) {
    append(head_, R"(,"source":{"version":"mqbridge","connector":")", connector_name(stream.server));
    append(head_, R"(","name":)", json_string(topic_prefix), R"(,"ts_ms":)");
    append(database_, R"(","db":)", json_string(is_postgres_ ? stream.database : table.schema), R"(,"sequence":)");
    if (is_postgres_) append(table_, R"(,"schema":)", json_string(table.schema));
    append(table_, R"(,"table":)", json_string(table.name));
}

void source_block::append_to(std::string& to, const change& event, std::int64_t now_us) const {
    const std::int64_t time_us = event.position.time_us == 0 ? now_us : event.position.time_us;
    append(to, head_, time_us / 1000, R"(,"snapshot":")", snapshot_state(event), database_);
    if (is_postgres_)
        append_sequence(to, event.position);
    else
        to += "null";
    append(to, R"(,"ts_us":)", time_us, R"(,"ts_ns":)", time_us, "000", table_);
    if (is_postgres_)
        append_wal_position(to, event.position);
    else
        append_binlog_position(to, event.position, event.what == operation::read);
}

}  // namespace mqb::sqlx::events::debezium
