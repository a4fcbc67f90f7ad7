// Recognises phrases and names in stored data. No other file of core or the host decides anything by the wording of our messages.
//
// A stored dead letter has only the text of its error, so none of these phrases may change. In running code, put a code beside a text.
#pragma once

#include <cstdint>
#include <string_view>

namespace mqb::core::released {

// Of the error of a stored dead letter.
enum class meaning : std::uint8_t {
    unreadable_file_record,  // from the file input of 0.1.0, which did not mark such records
    part_failed,             // of a message that a step has split
    route_crashed,
};

[[nodiscard]] bool means(std::string_view error, meaning code) noexcept;

inline constexpr std::string_view route_crashed_prefix = "isolate: ";

// Names that released plugins use without declaring them. The host also needs them when those plugins are not loaded.
// Listeners keep the credentials of their callers under this key.
[[nodiscard]] bool is_caller_credential(std::string_view metadata_key) noexcept;
// This file of an instance directory identifies one host. A new plugin keeps such files in a folder named `local`.
[[nodiscard]] bool is_host_identity(std::string_view file_name) noexcept;
// The text of an expression or a template names metadata that only a captured change has, and the same row in a snapshot lacks.
[[nodiscard]] bool mentions_change_position(std::string_view source) noexcept;

}  // namespace mqb::core::released
