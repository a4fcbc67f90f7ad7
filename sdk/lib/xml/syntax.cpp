#include "xml/syntax.hpp"

#include "code_page/code_page.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>

namespace mqb::xml {

namespace {

// Removes the first character of a text that is not empty. Returns 0 if it is not UTF-8.
char32_t pop_character(std::string_view& text) noexcept { return base::utf8_character(text) < 0 ? 0 : base::take_code_point(text); }

bool starts_name(char32_t code) noexcept {
    if (code < 0x80) return (code >= 'a' && code <= 'z') || (code >= 'A' && code <= 'Z') || code == '_' || code == ':';
    static constexpr std::pair<char32_t, char32_t> ranges[] = {{0xc0, 0xd6},     {0xd8, 0xf6},     {0xf8, 0x2ff},    {0x370, 0x37d},
                                                               {0x37f, 0x1fff},  {0x200c, 0x200d}, {0x2070, 0x218f}, {0x2c00, 0x2fef},
                                                               {0x3001, 0xd7ff}, {0xf900, 0xfdcf}, {0xfdf0, 0xfffd}, {0x10000, 0xeffff}};
    return std::ranges::any_of(ranges, [code](const auto& range) { return code >= range.first && code <= range.second; });
}

bool continues_name(char32_t code) noexcept {
    if (starts_name(code) || (code >= '0' && code <= '9') || code == '-' || code == '.') return true;
    return code == 0xb7 || (code >= 0x300 && code <= 0x36f) || code == 0x203f || code == 0x2040;
}

}  // namespace

bool is_character(char32_t code) noexcept {
    if (code < ' ') return code == '\t' || code == '\n' || code == '\r';
    return code <= 0xd7ff || (code >= 0xe000 && code <= 0xfffd) || (code >= 0x10000 && code <= 0x10ffff);
}

std::size_t find_invalid_character(std::string_view text) noexcept {
    for (std::string_view rest = text; !rest.empty();) {
        const std::size_t offset = text.size() - rest.size();
        const auto byte = static_cast<unsigned char>(rest.front());
        if (byte >= ' ' && byte < 0x80)
            rest.remove_prefix(1);
        else if (!is_character(pop_character(rest)))
            return offset;
    }
    return std::string_view::npos;
}

bool is_name(std::string_view name) noexcept {
    if (name.empty() || !starts_name(pop_character(name))) return false;
    while (!name.empty()) {
        if (!continues_name(pop_character(name))) return false;
    }
    return true;
}

std::string declared_charset(std::string_view document) {
    constexpr std::size_t max_declaration_size = 256;
    constexpr int ccsid_ebcdic_us = 37;
    constexpr int ccsid_utf8 = 1208;
    code_pages::converter tables;
    std::string_view head = document.substr(0, max_declaration_size);
    if (head.starts_with(ebcdic_declaration_start)) head = tables.convert(head, ccsid_ebcdic_us, ccsid_utf8).value_or("");
    if (!head.starts_with(declaration_start)) return {};
    head = head.substr(0, head.find("?>"));
    const std::size_t quote = head.find_first_of("\"'", head.find("encoding"));
    if (quote == std::string_view::npos) return {};
    const std::string_view rest = head.substr(quote + 1);
    return std::string(rest.substr(0, rest.find(head[quote])));
}

}  // namespace mqb::xml
