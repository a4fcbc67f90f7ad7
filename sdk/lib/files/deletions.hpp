// The option `on_delete` of the outputs that keep one file or object for each name.
#pragma once

#include <mqb/sdk/broker/headers.hpp>

#include "support/captured_delete.hpp"

namespace mqb::files {

enum class file_action { write, remove, skip, refuse };

inline constexpr std::string_view tombstone_refusal = "the message is a tombstone; set on_delete to delete or ignore";

// `on_delete` is empty if the option is unset. The host then passes a captured delete only if the route has tested its operation.
inline file_action action_for(sdk::message_view message, std::string_view on_delete) {
    const bool is_tombstone = sdk::broker::is_tombstone(message);
    if (on_delete.empty()) return is_tombstone ? file_action::refuse : file_action::write;
    if (!is_tombstone && !support::is_captured_delete(message)) return file_action::write;
    return on_delete == "delete" ? file_action::remove : file_action::skip;
}

}  // namespace mqb::files
