#include "decoded_text.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace mqb::formats::decoded_text_test {
namespace {

using namespace std::string_view_literals;

struct character {
    std::string_view bytes, text;
};
struct sample {
    std::string encoding;
    std::vector<character> characters;
};

constexpr std::string_view invalid = "\xff";

std::vector<sample> samples() {
    return {
        {"windows-1252", {{"a", "a"}, {"\x80", "€"}, {"\x81", invalid}, {"\xfc", "ü"}}},
        {"windows-1258", {{"a", "a"}, {"\xec", "\u0301"}, {"a", "a"}}},
        {"ibm1047", {{"\xc1", "A"}, {"\x15", "\n"}, {"\x25", "\n"}}},
        {"utf-16le",
         {{"a\0"sv, "a"}, {"\x3d\xd8\0\xde"sv, "😀"}, {"\x3d\xd8", invalid}, {"\n\0"sv, "\n"}, {"\0\xde"sv, invalid}, {"a", invalid}}},
        {"utf-32be", {{"\0\1\xf6\0"sv, "😀"}, {"\0\x11\0\0"sv, invalid}, {"\0\0\0\n"sv, "\n"}, {"\0\0"sv, invalid}}},
        {"shift_jis",
         {{"\x95\\", "表"}, {"\\", "\\"}, {"\xbf", "ｿ"}, {"\x81", invalid}, {"\n", "\n"}, {"\x95\\", "表"}, {"\x95", invalid}}},
        {"gb18030", {{"\x94\x39\xfc\x36", "😀"}, {"9", "9"}, {"\xc2\xdd", "螺"}, {"\x81\x30\x89\x38", "ß"}, {"\xff", invalid}, {"a", "a"}}},
        {"big5-hkscs", {{"\x88\x62", "\u00ca\u0304"}, {"a", "a"}}},
        {"cp949", {{"\xb0\xa1", "가"}, {"\xa2", invalid}, {"\xe8", invalid}, {"\n", "\n"}, {"\xb0\xa1", "가"}}},
    };
}

TEST_CASE("each character of converted text maps to its bytes, however they arrive") {
    for (const auto& [encoding, characters] : samples()) {
        std::string bytes, expected;
        for (const character& one : characters) {
            bytes += one.bytes;
            expected += one.text;
        }
        for (std::size_t piece = 1; piece <= bytes.size(); ++piece) {
            INFO(encoding, " in pieces of ", piece);
            decoded_text text(64);
            text.start(100);
            text.set_encoding({encoding}, 0);
            for (std::size_t at = 0; at < bytes.size(); at += piece) text.append(std::string_view(bytes).substr(at, piece));
            text.finish();
            REQUIRE(text.unread() == expected);
            std::size_t index = 0, offset = 100;
            for (const character& one : characters) {
                CHECK(text.offset_of(index) == offset);
                index += one.text.size();
                offset += one.bytes.size();
            }
            for (const character& one : characters) {
                CHECK(text.original_bytes(0, one.text.size()) == one.bytes);
                text.drop(one.text.size());
            }
            CHECK(text.offset() == offset);
        }
    }
}

TEST_CASE("a code that stands for two characters does not shift the end of its line") {
    const std::string line = "\xa4\xa4\xa4\xa4\xa4\xa4\xa4\xa4\x88\x62\n";
    for (std::size_t begin = 0; line[begin] != '\n'; begin += 2) {
        decoded_text text(64);
        text.set_encoding({"big5-hkscs"}, 0);
        text.append(line.substr(begin) + "next\n");
        CHECK(text.offset_of(text.unread().find('\n') + 1) == line.size() - begin);
    }
}

TEST_CASE("a long run of letters with accents is converted once") {
    std::string bytes = "a", expected = "a";
    for (int count = 0; count < 20'000; ++count) {
        bytes += "\x82\xf5";
        expected += "\u304b\u309a";
    }
    decoded_text text(64);
    text.set_encoding({"shift_jisx0213"}, 0);
    text.append(bytes + "\nnext");
    CHECK((text.unread() == expected + "\nnext"));
    CHECK(text.offset_of(expected.size()) == bytes.size());
}

TEST_CASE("a stream waits only for bytes that could complete a mark") {
    decoded_text text(64);
    text.append("\xff\xfe");
    CHECK(!text.read_mark(false));
    text.append("a");
    REQUIRE(text.read_mark(false));
    CHECK(text.ends_inside_character());
    text.append("\0"sv);
    CHECK(text.unread() == "a");

    text.start(0);
    text.append("\xfc");
    CHECK(text.read_mark(false));
    CHECK(text.unread() == "\xfc");
}

}  // namespace
}  // namespace mqb::formats::decoded_text_test
