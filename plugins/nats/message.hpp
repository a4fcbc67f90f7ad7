// message: a message as NATS has it, both ways.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::nats {

// Begins the ids that only serve to link messages. An input omits the headers that hold them.
inline constexpr std::string_view chain_id_prefix = "mqb-chain.";

std::string_view payload_of(const message& of) noexcept;
// A received message is one allocation, which is a little larger than what the server counts against a pull.
std::int64_t size_of(const message& received) noexcept;
// Empty: it has none.
std::string_view header_of(const message& of, const char* name) noexcept;

// Whether it only notes that the server has emptied a subject. In a bucket, such a note is the deletion of a key, and so is data.
bool is_only_marker(const message& received) noexcept;

// Id and metadata.
void read_message(const message& from, broker::arrival& to, broker::omissions& left_out);
// reply: the subject for the answer or the confirmation, or null. request: what the message replies to. Throws rejected.
message write_message(sdk::message_view from, const std::string& subject, const char* reply, const config& with,
                      broker::omissions& left_out, std::optional<sdk::message_view> request = {});

}  // namespace mqb::nats
