// Separates the name of a log into its source, which identifies messages, and its reader, which does not.
#pragma once

#include <mqb/sdk/stamp.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::sdk {

inline constexpr unsigned max_source_segments = 0x1F;
// With reader_flags(): what follows the last slash of the incarnation names the part of the source that the reader selects.
inline constexpr std::uint16_t selection_flag = 0x8000;
// The source is KIND/READER/SERIES, and logs of one kind and series number the same transactions. Their messages are the same if
// their incarnations agree after the last slash.
inline constexpr std::uint16_t alias_flag = 0x4000;
// With either flag: the output only warns when the log reaches what a related one has written.
inline constexpr std::uint16_t allows_overlap_flag = 0x2000;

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

}  // namespace mqb::sdk
