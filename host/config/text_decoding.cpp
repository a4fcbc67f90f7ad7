#include "host/config/text_decoding.hpp"

#include <mqb/base/text_decoding.hpp>

#include <algorithm>
#include <cstdint>

namespace mqb::config {

position position_of(std::string_view text, std::size_t byte) {
    const std::string_view before = text.substr(0, byte);
    const auto line = static_cast<std::uint32_t>(std::ranges::count(before, '\n') + 1);
    return {line, static_cast<std::uint32_t>(byte - (before.rfind('\n') + 1) + 1)};
}

std::string normalize_lines(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        while (base::has_byte_order_mark(text)) text = base::without_byte_order_mark(text);
        const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
        out += text.substr(0, end);
        text.remove_prefix(end);
        // CR CR LF is one line ending that was converted twice.
        const std::size_t returns = std::min(text.find_first_not_of('\r'), text.size());
        const bool has_line_feed = text.substr(returns).starts_with('\n');
        out.append(has_line_feed ? 1 : returns, '\n');
        text.remove_prefix(returns + (has_line_feed ? 1 : 0));
    }
    return out;
}

std::optional<std::string> decode_file(std::string_view bytes, findings& to) {
    auto text = base::decode_text(bytes);
    if (text) return std::move(*text);
    const base::decoding_error& error = text.error();
    to.error({static_cast<std::uint32_t>(error.line), static_cast<std::uint32_t>(error.column)}, "", error.problem);
    return std::nullopt;
}

std::optional<std::string> decode_text(std::string_view bytes, findings& to) { return decode_file(bytes, to).transform(normalize_lines); }

}  // namespace mqb::config
