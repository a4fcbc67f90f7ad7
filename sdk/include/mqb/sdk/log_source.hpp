// Separates the name of a log into its source, which identifies messages, and its reader, which does not.
#pragma once

#include <mqb/sdk/stamp.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::sdk {

inline constexpr unsigned max_source_segments = 0x7F;
// With reader_flags(): what follows the last slash of the incarnation names the part of the source that the reader selects.
inline constexpr std::uint16_t selection_flag = 0x8000;

// The flags of a position stamp whose log is `source`, a slash and the name of a reader.
inline std::uint16_t reader_flags(std::string_view source) noexcept {
    const auto segments = static_cast<std::size_t>(std::ranges::count(source, '/')) + 1;
    return static_cast<std::uint16_t>(segments <= max_source_segments ? segments << 8U : 0);
}

// The whole log, unless the stamp declares a reader.
inline std::string_view source_of(const stamp& value) noexcept {
    std::size_t next = 0;
    for (unsigned left = (value.flags >> 8U) & max_source_segments; left > 0; --left) {
        const std::size_t slash = value.log.find('/', next);
        if (slash == std::string_view::npos) return value.log;
        next = slash + 1;
    }
    return next <= 1 ? value.log : value.log.substr(0, next - 1);
}

// The error for a source whose positions were stored for another reader.
inline std::string new_reader_error(std::string_view log, std::string_view stored_log) {
    return join("the input reads ", log, ", but this scope has written the same source as ", stored_log,
                ". To skip the messages that are written, set `on_new_reader: skip` on the output. To write them again, ",
                "set a new exactly_once_scope");
}

// How the incarnations of all selections from the stamp's source begin. Empty if it declares no selection.
inline std::string_view selection_prefix_of(const stamp& value) noexcept {
    if ((value.flags & selection_flag) == 0) return {};
    return value.incarnation.substr(0, value.incarnation.rfind('/') + 1);
}

// Skipping is no choice here, because the stored positions also cover the messages that were not selected.
inline std::string new_selection_error(std::string_view log, std::string_view stored_log) {
    return join("the input reads ", log, ", but this scope has written the same part of the source with another filter, as ", stored_log,
                ". To repeat nothing, restore that filter and read the other messages in a second route. ",
                "To write all that the new filter selects, set a new exactly_once_scope");
}

}  // namespace mqb::sdk
