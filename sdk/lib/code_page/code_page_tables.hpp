// code_page_tables: the known CCSIDs, each as a table of glibc's iconv and the codes in which IBM's page differs from it.
#pragma once

#include <cstdint>
#include <span>
#include <utility>

namespace mqb::code_pages::code_page_tables {

enum direction : std::uint8_t { both, read, write };
enum page_family : std::uint8_t { ascii, ebcdic, utf8, utf16 };

// Consecutive codes that stand for consecutive characters. A code is one to four bytes, as a big-endian number.
struct correction {
    std::uint32_t code;
    char32_t character;
    std::uint16_t count = 1;
    direction applies_to = both;
};

struct page {
    int ccsid;
    page_family family;
    const char* iconv_name;                        // empty: the corrections are the whole page
    const char* charset;                           // for XML declarations
    std::span<const correction> corrections = {};  // a page with shift states has none for reading
};

// A character, and another Unicode form of it that some page stores under the same code.
using variant = std::pair<char32_t, char32_t>;

// Defines three sorted arrays: `pages`, `variants`, and `pages_with_lf`, the EBCDIC CCSIDs in which IBM's classes end a line with LF.
#include "code_page_tables.inc"

}  // namespace mqb::code_pages::code_page_tables
