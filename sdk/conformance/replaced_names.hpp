// The option names that the host's common vocabulary replaces. The suite knows no host, so a test keeps the two lists equal.
#pragma once

#include <array>
#include <string_view>

namespace mqb::conformance {

struct replaced_name {
    std::string_view option;
    std::string_view common;
};

inline constexpr auto replaced_names = std::to_array<replaced_name>({
    {"cursor_id", "group"},
    {"bearer_token", "token"},
    {"custom_headers", "headers"},
    {"on_slot_lost", "on_gap"},
    {"on_history_lost", "on_gap"},
    {"query_timeout_ms", "request_timeout"},
    {"command_timeout_ms", "request_timeout"},
    {"polling_interval_ms", "poll_interval"},
    {"max_polling_interval_ms", "max_poll_interval"},
    {"max_message_size", "max_message_bytes"},
    {"max_record_bytes", "max_message_bytes"},
    {"max_body_bytes", "max_message_bytes"},
    {"max_decoding_message_size", "max_message_bytes"},
    {"prefetch_count", "max_in_flight"},
    {"max_inflight", "max_in_flight"},
    {"batch_concurrency", "concurrency"},
    {"max_requests", "concurrency"},
    {"max_concurrent_uploads", "concurrency"},
    {"concurrency_limit", "concurrency"},
    {"create_topic", "create"},
    {"auto_create_table", "create"},
    {"no_declare_queue", "create"},
    {"no_persistence", "persistent"},
    {"no_jetstream", "jetstream"},
    {"unknown_fields", "on_unknown_field"},
});

}  // namespace mqb::conformance
