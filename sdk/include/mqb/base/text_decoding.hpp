// Decodes a whole text file to UTF-8. Its encoding is that of its byte order mark, else the declared one, else UTF-8.
#pragma once

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/encoding_converter.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <expected>
#include <string>
#include <string_view>

namespace mqb::base {

// It quotes no byte, because the file may hold secrets.
struct decoding_error {
    std::string problem;  // with its fix
    std::size_t line = 1;
    std::size_t column = 1;  // in bytes of the decoded line

    // The caller adds the name of the file.
    std::string message() const { return "line " + std::to_string(line) + ": " + problem; }
};

namespace detail {

inline std::unexpected<decoding_error> decoding_error_after(std::string_view text, const std::string& problem) {
    const auto line_breaks = static_cast<std::size_t>(std::ranges::count(text, '\n'));
    const std::size_t line_start = text.rfind('\n') + 1;
    return std::unexpected(decoding_error{problem + "; save the file as UTF-8", line_breaks + 1, text.size() - line_start + 1});
}

}  // namespace detail

// The result has no byte order mark at its start. A NUL is refused, because UTF-16 without a mark can be valid UTF-8 apart from that.
inline std::expected<std::string, decoding_error> decode_text(std::string_view bytes, std::string_view declared = "UTF-8") {
    const auto mark = find_byte_order_mark(bytes);
    const std::string encoding(mark ? mark->encoding : declared);
    if (mark) bytes.remove_prefix(mark->bytes.size());

    std::string text;
    if (comparable_encoding_name(encoding) == "utf8") {
        text = bytes.substr(0, valid_utf8_prefix(bytes));
        bytes.remove_prefix(text.size());
    } else {
        auto decoder = encoding_converter::open_decoder(encoding);
        if (!decoder) return std::unexpected(decoding_error{"the encoding " + encoding + " is not known"});
        decoder->append(bytes, text);
        decoder->finish(text);
    }

    if (const std::size_t nul = text.find('\0'); nul != std::string::npos) {
        const std::string hint = mark ? "" : ", as UTF-16 without a byte order mark has";
        return detail::decoding_error_after(std::string_view(text).substr(0, nul), "the text has a NUL character" + hint);
    }
    if (bytes.empty()) return text;
    return detail::decoding_error_after(text, "the text is not valid " + encoding);
}

}  // namespace mqb::base
