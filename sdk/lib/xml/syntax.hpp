// The rules of XML 1.0 for characters, names and the declaration, which pugixml does not enforce.
#pragma once

#include <string>
#include <string_view>

namespace mqb::xml {

inline constexpr std::string_view whitespace = " \t\r\n";
inline constexpr std::string_view declaration_start = "<?xml";
inline constexpr std::string_view ebcdic_declaration_start = "\x4c\x6f\xa7\x94\x93";

inline bool is_blank(std::string_view text) noexcept { return text.find_first_not_of(whitespace) == std::string_view::npos; }

bool is_character(char32_t code) noexcept;
// The offset of the first character that is not UTF-8 or that XML does not allow, or npos.
std::size_t find_invalid_character(std::string_view text) noexcept;
bool is_name(std::string_view name) noexcept;

// Reads a declaration in ASCII or EBCDIC. Empty if the document declares no encoding.
std::string declared_charset(std::string_view document);

}  // namespace mqb::xml
