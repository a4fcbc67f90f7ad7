// The label by which a message on standard error is a warning, for people and for the filters of that stream alike.
#pragma once

#include <string_view>

namespace mqb::host {

// The label begins the message, or follows its place.
[[nodiscard]] inline bool has_warning_label(std::string_view message) noexcept {
    return message.starts_with("warning: ") || message.find(": warning: ") != std::string_view::npos;
}

}  // namespace mqb::host
