#include "code_page.hpp"

#include <doctest/doctest.h>

#include <ostream>

using namespace mqb::code_pages;
using namespace std::string_literals;

namespace {

// The result or the error. All tests share a converter, so that state left by one conversion would show in the next.
std::string outcome(std::string_view text, const conversion& request) {
    static converter shared;
    const auto result = shared.convert(text, request);
    return result ? std::string(*result) : shared.error();
}

}  // namespace

TEST_CASE("the newline option decides what NL means in both directions") {
    for (const int page : {37, 278, 500, 838, 930, 1047, 1140, 1399}) {
        CAPTURE(page);
        CHECK(outcome("\x15\x25", {page, 1208}) == "\xC2\x85\n");
        CHECK(outcome("\xC2\x85\n", {1208, page}) == "\x15\x25");
        CHECK(outcome("\x15\x25", {page, 1208, true, ebcdic_newline::line_feed}) == "\n\n");
        CHECK(outcome("\xC2\x85\n", {1208, page, true, ebcdic_newline::line_feed}) == "\x15\x15");
        CHECK(outcome("\x15\x25", {page, 273, true, ebcdic_newline::line_feed}) == "\x15\x25");
    }
    CHECK(outcome("\n", {1208, 933, true, ebcdic_newline::line_feed}) == "\x25");
    CHECK(outcome("\x85\n", {819, 1208, true, ebcdic_newline::line_feed}) == "\xC2\x85\n");
}

TEST_CASE("a byte order mark decides the order") {
    for (const bool is_little_endian : {true, false}) {
        CHECK(outcome("\xFF\xFEx\0"s, {1200, 1208, is_little_endian}) == "x");
        CHECK(outcome("\xFE\xFF\0x"s, {13488, 1208, is_little_endian}) == "x");
        CHECK(outcome("\0x"s, {1201, 1202, is_little_endian}) == "x\0"s);
        CHECK(outcome("x", {1208, 1200, is_little_endian}) == (is_little_endian ? "x\0"s : "\0x"s));
    }
    CHECK(outcome("\xFE\xFF\0x"s, {.from = 1200, .to = 1208, .keeps_byte_order_mark = true}) == "\xEF\xBB\xBFx");
    CHECK(outcome("\xFE\xFF", {1200, 37}).empty());
}

TEST_CASE("the converter reports when an option mattered") {
    converter pages;
    REQUIRE(pages.convert("\xFF\xFE\n\0"s, 1200, 37));
    CHECK(pages.depended_on_newline());
    CHECK(pages.had_byte_order_mark());
    REQUIRE(pages.convert("\xFF\xFE\x25", 37, 1208));
    CHECK_FALSE(pages.depended_on_newline());
    CHECK_FALSE(pages.had_byte_order_mark());
}

TEST_CASE("a character that iconv would drop or replace is refused") {
    CHECK(outcome("日é", {1208, 939}) == "code page 939 has no character U+00E9");
    CHECK(outcome("é", {1208, 943}) == "code page 943 has no character U+00E9");
    CHECK(outcome("←", {1208, 856}) == "code page 856 has no character U+2190");
    CHECK(outcome("\U000E0041", {1208, 37}) == "code page 37 has no character U+E0041");
    CHECK(outcome("∇", {1208, 875}) == "code page 875 has no character U+2207");
    CHECK(outcome("日", {1208, 833}) == "code page 833 has no character U+65E5");
}

TEST_CASE("another form of the same character is written, and so is a letter that shares one code with its accent") {
    CHECK(outcome("\uFF5E\u301C", {1208, 943}) == "\x81\x60\x81\x60");
    CHECK(outcome("\u203E", {1208, 285}) == "\xA1");
    CHECK(outcome(outcome("\u304B\u309A", {1208, 1399}), {1399, 1208}) == "\u304B\u309A");
}

TEST_CASE("an error names the place and leaves no shift state") {
    CHECK(outcome("x", {9, 1208}) == "code page 9 is not known");
    CHECK(outcome("", {1208, -1}) == "code page -1 is not known");
    CHECK(outcome("abc\xFF", {1208, 37}) == "byte 0xFF at offset 3 is not valid in code page 1208");
    CHECK(outcome("a\xB0", {949, 1208}) == "byte 0xB0 at offset 1 is not valid in code page 949");
    CHECK(outcome("\xFF\xFEx", {1200, 1208}) == "byte 0x78 at offset 2 is not valid in code page 1200");
    CHECK(outcome("\x0E\x45", {939, 1208}) == "byte 0x45 at offset 1 is not valid in code page 939");
    CHECK(outcome("日😀", {1208, 939}) == "code page 939 has no character U+1F600");
    CHECK(outcome("\xC1", {939, 939}) == "\xC1");
}

TEST_CASE("a lead byte that only IBM's page has is no character by itself") {
    CHECK(outcome("\x8F", {949, 1208}) == "byte 0x8F at offset 0 is not valid in code page 949");
    CHECK(outcome("\xC2\x8F", {1208, 949}) == "code page 949 has no character U+008F");
    CHECK(outcome("\x8F\xA4", {949, 1208}) == "\uE0BF");
}

TEST_CASE("a long text keeps its shift state across blocks and corrections") {
    std::string text;
    std::string encoded;
    for (int count = 0; count < 2000; ++count) {
        text += "日本\\";
        encoded += "\x0E\x45\x62\x45\x66\x0F\xE0";
    }
    CHECK(outcome(text, {1208, 939}) == encoded);
    CHECK(outcome(encoded, {939, 1208}) == text);
}

TEST_CASE("the name of each code page in XML leads back to it") {
    for (int ccsid = 0; ccsid < 65536; ++ccsid) {
        if (is_known_ccsid(ccsid)) CHECK(charset_of(ccsid_of_charset(charset_of(ccsid)).value_or(0)) == charset_of(ccsid));
    }
    CHECK(ccsid_of_charset("Windows-1252") == 1252);
    CHECK(ccsid_of_charset("IBM01140") == 1140);
    CHECK(ccsid_of_charset("ebcdic-cp-us") == 37);
    CHECK(ccsid_of_charset("utf-8") == 1208);
    CHECK_FALSE(ccsid_of_charset("IBM"));
    CHECK_FALSE(ccsid_of_charset("cp99999999999"));
}
