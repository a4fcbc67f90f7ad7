#include "host/tools/common/terminal.hpp"

#include "core/text/controls.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>

namespace mqb::host {

void keep_standard_streams() noexcept {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
        if (::fcntl(stream, F_GETFD) == -1)
            (void)::open("/dev/null", stream == STDIN_FILENO ? O_WRONLY : O_RDONLY);  // the lowest that is free
}

bool is_terminal(int descriptor) noexcept { return ::isatty(descriptor) == 1; }

bool wants_colour(int descriptor) noexcept {
    const char* refused = std::getenv("NO_COLOR");
    const char* kind = std::getenv("TERM");
    return is_terminal(descriptor) && !(refused && *refused) && kind && std::string_view{kind} != "dumb";
}

std::string coloured(std::string_view text, colour in, int descriptor) {
    std::string out{text};
    if (!wants_colour(descriptor)) return out;
    const char* code = in == colour::red ? "31" : in == colour::yellow ? "33" : in == colour::green ? "32" : "1";
    return "\033[" + std::string{code} + 'm' + out + "\033[0m";
}

text_style style_of_output() {
    text_style out;
    if (!is_terminal(STDOUT_FILENO)) return out;
    out.has_colour = wants_colour(STDOUT_FILENO);
    winsize size{};
    if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) out.width = size.ws_col;
    return out;
}

std::string age(std::uint64_t at_ns, std::uint64_t now_ns) {
    const std::uint64_t seconds = now_ns > at_ns ? (now_ns - at_ns) / 1'000'000'000 : 0;
    if (seconds < 120) return std::to_string(seconds) + 's';
    if (seconds < 120 * 60) return std::to_string(seconds / 60) + 'm';
    if (seconds < 48 * 3600) return std::to_string(seconds / 3600) + 'h';
    return std::to_string(seconds / 86400) + 'd';
}

std::string size_in_words(std::uint64_t bytes) {
    constexpr std::array<const char*, 5> units{"B", "KiB", "MiB", "GiB", "TiB"};
    if (bytes < 1024) return std::to_string(bytes) + " B";
    auto value = static_cast<double>(bytes);
    std::size_t unit = 0;
    for (; value >= 1024 && unit + 1 < units.size(); ++unit) value /= 1024;
    std::array<char, 32> text{};
    std::snprintf(text.data(), text.size(), "%.1f %s", value, units[unit]);
    return text.data();
}

std::string harmless(std::string_view text, bool keep_lines) {
    return core::escaped_controls(text, keep_lines ? core::escape_style::lines : core::escape_style::line);
}

std::string tapped_line(const boost::json::object& message) {
    std::string line = "(null)";
    if (const boost::json::value* const encoded = message.if_contains("payload_base64"))
        line = std::string{"(base64) "} + encoded->as_string().c_str();
    else if (const boost::json::string* const text = message.at("payload").if_string())
        line = harmless({text->data(), text->size()});
    if (message.at("truncated").as_bool()) line += "… (" + size_in_words(message.at("size").to_number<std::uint64_t>()) + ')';
    return line;
}

}  // namespace mqb::host
