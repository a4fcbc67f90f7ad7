// What an association and the endpoints on its two sides tell each other (docs/components/associations.md).
// No input takes keys under `mqb.src.` from a sender, and no output publishes them. Threads: all [any].
#pragma once

#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/message.hpp>

namespace mqb::sdk::broker::association {

// Set by an association: `request`, `reply`, `partial_reply` or `returned`. On such a message `correlation_id` and `reply_to`, or their
// absence, override every protocol-specific copy of them.
inline constexpr std::string_view role_key = "mqb.src.association_role";

// An input puts what a reply will need under this prefix, as in `mqb.src.reply.myprotocol.format`. An association stores these entries
// instead of forwarding them, and adds them unchanged to each reply and returned message.
inline constexpr std::string_view context_prefix = "mqb.src.reply.";

// Set by an input whose requester expects something other than the request's `correlation_id`. It becomes the reply's `correlation_id`.
inline constexpr std::string_view reply_correlation_key = "mqb.src.reply.correlation_id";

// An output starts its reason with this when it refuses a request because no service is there. The association returns the request.
inline constexpr std::string_view no_target = "no target: ";

inline bool is_request(message_view message) noexcept {
    const auto role = message.metadata().get(role_key);
    return role && role->value() == "request";
}

// A reply or a returned message. If its destination is missing, the output refuses this message alone and creates nothing.
inline bool is_for_requester(message_view message) noexcept {
    const auto role = message.metadata().get(role_key);
    return role && role->value() != "request";
}

}  // namespace mqb::sdk::broker::association
