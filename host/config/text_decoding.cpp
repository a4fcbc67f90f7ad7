#include "host/config/text_decoding.hpp"

#include <simdjson.h>

#include <iconv.h>
#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

namespace mqb::config {

namespace {

constexpr std::string_view utf8_bom = "\xef\xbb\xbf";

bool is_ascii(char c) { return static_cast<unsigned char>(c) < 0x80; }

// The length of the UTF-8 sequence at the start of the text; 0 if there is none.
std::size_t sequence_length(std::string_view text) {
    if (is_ascii(text.front())) return 1;
    const auto length = static_cast<std::size_t>(std::countl_one(static_cast<unsigned char>(text.front())));
    return length <= text.size() && simdjson::validate_utf8(text.data(), length) ? length : 0;
}

bool has_multibyte_sequence(std::string_view text) {
    for (; !text.empty(); text.remove_prefix(1))
        if (sequence_length(text) > 1) return true;
    return false;
}

// By the byte order mark or, as YAML specifies, by the zero bytes of an initial ASCII character. Null for a byte encoding.
const char* wide_encoding(std::string_view bytes) {
    using namespace std::string_view_literals;
    constexpr std::array<std::pair<std::string_view, const char*>, 4> marks{
        {{"\xff\xfe\0\0"sv, "UTF-32LE"}, {"\0\0\xfe\xff"sv, "UTF-32BE"}, {"\xff\xfe"sv, "UTF-16LE"}, {"\xfe\xff"sv, "UTF-16BE"}}};
    for (const auto& [mark, name] : marks)
        if (bytes.starts_with(mark)) return name;
    if (bytes.size() < 4) return nullptr;
    if (bytes[0] != 0 && bytes[1] == 0 && bytes[2] != 0 && bytes[3] == 0) return "UTF-16LE";
    return bytes[0] == 0 && bytes[1] != 0 && bytes[2] == 0 && bytes[3] != 0 ? "UTF-16BE" : nullptr;
}

std::optional<std::string> to_utf8(std::string bytes, const char* encoding) {
    iconv_t converter = ::iconv_open("UTF-8", encoding);
    if (reinterpret_cast<std::intptr_t>(converter) == -1) return std::nullopt;
    std::string text(bytes.size() * 3, '\0');
    char* in = bytes.data();
    char* out = text.data();
    std::size_t left = bytes.size();
    std::size_t room = text.size();
    const bool is_complete = ::iconv(converter, &in, &left, &out, &room) == 0;
    ::iconv_close(converter);
    text.resize(text.size() - room);
    return is_complete ? std::optional{std::move(text)} : std::nullopt;
}

}  // namespace

position position_of(std::string_view text, std::size_t byte) {
    const std::string_view before = text.substr(0, byte);
    const auto line = static_cast<std::uint32_t>(std::ranges::count(before, '\n') + 1);
    return {line, static_cast<std::uint32_t>(byte - (before.rfind('\n') + 1) + 1)};
}

std::string normalize_lines(std::string_view text) {
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        while (text.starts_with(utf8_bom)) text.remove_prefix(utf8_bom.size());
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

std::size_t find_invalid_utf8(std::string_view text) {
    if (simdjson::validate_utf8(text.data(), text.size())) return std::string_view::npos;
    std::size_t at = 0;
    while (const std::size_t length = sequence_length(text.substr(at))) at += length;
    return at;
}

std::optional<std::string> decode_text(std::string bytes, findings& to) {
    if (const char* encoding = wide_encoding(bytes)) {
        if (const auto text = to_utf8(std::move(bytes), encoding)) return normalize_lines(*text);
        to.error({}, "", std::string{"starts as "} + encoding + " but is not valid in that encoding; save the file as UTF-8");
        return std::nullopt;
    }
    std::string text = normalize_lines(bytes);
    const std::size_t invalid = find_invalid_utf8(text);
    if (invalid == std::string_view::npos) return text;
    const position at = position_of(text, invalid);
    // A file that also contains UTF-8 mixes encodings, and no reading of it is safe.
    auto converted = has_multibyte_sequence(bytes) ? std::nullopt : to_utf8(std::move(text), "WINDOWS-1252");
    if (converted)
        to.warning(at, "", "is not UTF-8 and was read as Windows-1252; save the file as UTF-8");
    else
        to.error(at, "", "is not UTF-8; save the whole file as UTF-8");
    return converted;
}

}  // namespace mqb::config
