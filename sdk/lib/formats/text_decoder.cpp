#include "text_decoder.hpp"

#include <array>

namespace mqb::formats {
namespace {

// Windows-1252 differs from Latin-1 only in 0x80 to 0x9f. Its five unassigned bytes keep their values.
constexpr std::array<char16_t, 32> windows_block{0x20ac, 0x81,   0x201a, 0x192,  0x201e, 0x2026, 0x2020, 0x2021, 0x2c6,  0x2030, 0x160,
                                                 0x2039, 0x152,  0x8d,   0x17d,  0x8f,   0x90,   0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
                                                 0x2013, 0x2014, 0x2dc,  0x2122, 0x161,  0x203a, 0x153,  0x9d,   0x17e,  0x178};

void append_code_point(char32_t code, std::string& to) {
    if (code < 0x80) return to.push_back(static_cast<char>(code));
    const int continuations = code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    to.push_back(static_cast<char>(0xff80U >> continuations | code >> (6 * continuations)));
    for (int i = continuations - 1; i >= 0; --i) to.push_back(static_cast<char>(0x80 | (code >> (6 * i) & 0x3f)));
}

}  // namespace

text_encoding encoding_of(std::string_view name) {
    using enum text_encoding;
    constexpr std::pair<std::string_view, text_encoding> built_in[] = {
        {"utf8", utf8},   {"windows1252", windows_1252}, {"cp1252", windows_1252}, {"latin1", latin1}, {"iso88591", latin1},
        {"utf16", utf16}, {"utf16le", utf16le},          {"utf16be", utf16be}};
    const std::string comparable = comparable_encoding_name(name);
    for (const auto& [known_name, encoding] : built_in) {
        if (comparable == known_name) return encoding;
    }
    return text_encoding::iconv;
}

void append_windows_1252(std::string_view text, std::string& to) {
    for (const char letter : text) {
        const auto byte = static_cast<unsigned char>(letter);
        append_code_point(byte >= 0x80 && byte < 0xa0 ? windows_block[byte - 0x80U] : byte, to);
    }
}

void text_decoder::append(std::string_view bytes, std::string& to) {
    if (iconv_) {
        incomplete_.append(bytes);
        incomplete_.erase(0, iconv_->append(incomplete_, to));
    } else if (is_utf16()) {
        append_utf16(bytes, to);
    } else if (from_ == text_encoding::windows_1252) {
        append_windows_1252(bytes, to);
    } else if (from_ == text_encoding::latin1) {
        for (const char letter : bytes) append_code_point(static_cast<unsigned char>(letter), to);
    } else {
        to.append(bytes);
    }
}

// An unpaired surrogate becomes U+FFFD, which source_size() also counts as one code unit.
void text_decoder::append_utf16(std::string_view bytes, std::string& to) {
    incomplete_.append(bytes);
    const std::size_t high = from_ == text_encoding::utf16le ? 1 : 0;
    const auto unit = [&](std::size_t at) {
        return static_cast<char32_t>(static_cast<unsigned char>(incomplete_[at + high]) << 8 |
                                     static_cast<unsigned char>(incomplete_[at + 1 - high]));
    };
    std::size_t at = 0;
    for (; at + 2 <= incomplete_.size(); at += 2) {
        char32_t code = unit(at);
        if (code >= 0xd800 && code < 0xdc00) {
            if (at + 4 > incomplete_.size()) break;
            if (const char32_t low = unit(at + 2); low >= 0xdc00 && low < 0xe000) {
                code = 0x10000 + ((code - 0xd800) << 10 | (low - 0xdc00));
                at += 2;
            }
        }
        append_code_point(code >= 0xd800 && code < 0xe000 ? 0xfffd : code, to);
    }
    incomplete_.erase(0, at);
}

std::size_t text_decoder::source_size(std::string_view decoded, std::size_t offset) const noexcept {
    if (!converts()) return decoded.size();
    if (iconv_) return iconv_->source_size(offset, decoded.size());
    std::size_t units = 0;
    for (const char letter : decoded) {
        const auto byte = static_cast<unsigned char>(letter);
        units += byte >= 0xf0 ? 2 : (byte & 0xc0) == 0x80 ? 0 : 1;
    }
    return is_utf16() ? 2 * units : units;
}

}  // namespace mqb::formats
