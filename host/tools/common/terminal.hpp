// terminal: whether a stream is one, whether it wants colours, and the forms in which commands print to it.
#pragma once

#include <boost/json/value.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::host {

enum class colour { red, yellow, green, bold };

// First of all. Standard streams that were closed are opened so that reading the input and writing the outputs fails: no other file gets
// their numbers.
void keep_standard_streams() noexcept;
[[nodiscard]] bool is_terminal(int descriptor) noexcept;
// A terminal that is not dumb, and NO_COLOR is not set to anything.
[[nodiscard]] bool wants_colour(int descriptor) noexcept;
// The text in that colour where the stream wants colours.
[[nodiscard]] std::string coloured(std::string_view text, colour in, int descriptor);

struct text_style {
    bool has_colour = false;
    std::size_t width = 0;  // lines of the table are cut there; 0: nowhere
};
// That of standard output: colour and width only on a terminal; none with NO_COLOR.
[[nodiscard]] text_style style_of_output();

[[nodiscard]] std::string age(std::uint64_t at_ns, std::uint64_t now_ns);  // "12s", "5m", "3h", "2d"
[[nodiscard]] std::string size_in_words(std::uint64_t bytes);              // "0 B", "1.5 KiB"
// Control characters as escapes: an error must not move the cursor of whoever reads it.
[[nodiscard]] std::string harmless(std::string_view text, bool keep_lines = false);

// The payload of a message in the form of admin::preview_of, on one line.
[[nodiscard]] std::string tapped_line(const boost::json::object& message);

}  // namespace mqb::host
