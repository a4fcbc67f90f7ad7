#include "encoder.hpp"

#include "debezium/event_format.hpp"
#include "row_format.hpp"

namespace mqb::sqlx::events {

bool changes_key(const table_definition& table, const change& update) noexcept {
    if (update.before.empty() || update.after.empty()) return false;
    return std::ranges::any_of(table.key, [&](std::size_t index) { return update.before[index].data != update.after[index].data; });
}

std::string format_settings::message_count_signature() const {
    std::string signature = sdk::join(split_key_change);
    if (is_debezium()) signature += " debezium";
    if (has_tombstones()) signature += has_delete_events() ? " both" : " tombstone";
    if (!has_truncate_events()) signature += " skip";
    return signature;
}

encoder::encoder(sdk::host_ref host, const format_settings& settings, stream_identity stream, backlog& messages)
    : writer_(std::make_shared<message_writer>(host, settings, std::move(stream), messages)) {}

std::shared_ptr<table_encoder> encoder::prepare(table_definition table) const {
    if (writer_->settings().is_debezium()) return std::make_shared<debezium::event_format>(writer_, std::move(table));
    return std::make_shared<row_format>(writer_, std::move(table));
}

void encoder::add_message(std::string_view prefix, std::string_view content, const log_position& position) {
    if (writer_->settings().is_debezium())
        debezium::add_log_message(*writer_, prefix, content, position);
    else
        add_plain_log_message(*writer_, prefix, content, position);
}

void encoder::add_marker(const table_definition& table, const mirror::marker& content, const log_position& position) const {
    writer_->push_marker(table, content, position);
}

void encoder::begin_transaction() noexcept { writer_->begin_transaction(); }

}  // namespace mqb::sqlx::events
