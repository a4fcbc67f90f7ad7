// The requests and replies of docs/extend/child-protocol.md as MessagePack.
#pragma once

#include "child.hpp"

namespace mqb::command {

inline constexpr std::uint32_t protocol_version = 1;
inline constexpr std::size_t frame_prefix_bytes = 4;

// Each is a whole frame, with its length.
std::string open_request(const launch& plan, std::string_view state_directory);
std::string receive_request(std::uint32_t max_messages, std::uint64_t max_bytes, std::chrono::milliseconds wait, bool drains);
std::string ack_request(std::uint64_t batch, std::span<const std::uint32_t> rejected);
std::string lag_request();
std::string batch_request(role part, std::span<const mqb_message> messages);

// The keys of all replies.
struct reply {
    result outcome;  // `error` and `permanent`
    bool syncs = false;
    std::uint64_t protocol = 0;
    std::set<std::string> guarantees;
    bool rejects = false;
    bool reports_lag = false;
    std::optional<std::uint64_t> lag;
    delivery batch;
    std::optional<std::vector<result>> results;
};

struct malformed_frame : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// `body` is a frame without its length, and `sent` has the messages of its request. Throws malformed_frame.
reply parse_reply(std::string_view body, std::span<const mqb_message> sent);

}  // namespace mqb::command
