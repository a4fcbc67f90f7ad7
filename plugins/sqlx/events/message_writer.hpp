// What all formats do for a message: its id, its position, and its place in the backlog.
#pragma once

#include "encoder.hpp"

#include <set>

namespace mqb::sqlx::events {

// The messages of one change, in their order. The value is the last character of `cdc.position`.
enum class message_part : char { removal = '0', tombstone = '1', row = '2' };

// Leaves room for the other metadata.
inline constexpr std::size_t max_row_in_metadata = 15 << 20;

std::string_view operation_name(operation what) noexcept;

// Shared by the tables of a stream. Each begin() is followed by one push(). Threads: one.
class message_writer {
public:
    message_writer(sdk::host_ref host, const format_settings& settings, stream_identity stream, backlog& messages);

    sdk::host_ref host() const noexcept { return host_; }
    const format_settings& settings() const noexcept { return settings_; }
    const stream_identity& stream() const noexcept { return stream_; }
    std::string topic_prefix() const { return settings_.topic_prefix.value_or(stream_.database); }
    const std::string& run_id() const noexcept { return run_id_; }
    // For the payload of the current message, so that a large row does not leave a large buffer with each table.
    std::string& payload_buffer() noexcept { return payload_; }
    row_encoder& row_buffer() noexcept { return row_; }

    void begin_transaction() noexcept { last_position_.reset(); }
    // Returns the message's metadata, which is empty.
    sdk::metadata_block& begin(const table_definition& table, operation what, const log_position& position, std::string_view key);
    // For a message that belongs to no table.
    sdk::metadata_block& begin_log_message(const log_position& position);
    // A snapshot row has no position of its own, so its content is a part of its id.
    void identify_snapshot_row(const table_definition& table, const change& event, std::string_view row);
    // Adds metadata with a JSON array, unless it would be empty.
    void add_column_names(std::string_view name, const table_definition& table, std::span<const std::size_t> indexes);
    // A tombstone has no payload.
    void push(const change& event, message_part part, std::string_view payload = {});
    // Needs no begin().
    void push_marker(const table_definition& table, const mirror::marker& content, const log_position& position);

    // Reports a truncate that the settings leave out.
    bool admits_truncate(const table_definition& table);
    void warn_once(const std::string& text);

private:
    void add_log_position(const log_position& position);
    sdk::message_id message_id() const;

    sdk::host_ref host_;
    const format_settings& settings_;
    stream_identity stream_;
    backlog& backlog_;
    sdk::metadata_block metadata_;
    row_encoder row_{settings_.has_rfc3339_timestamps()};
    std::string run_id_, identity_, order_, payload_, column_names_, gtid_place_;
    std::optional<std::string> last_position_;
    std::int64_t ordinal_ = 0;  // among the messages with the same position
    std::set<std::string> warnings_;
};

}  // namespace mqb::sqlx::events
