#include "json_check.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace mqb::formats;

TEST_CASE("a text is JSON or it is not") {
    for (const char* text : {"{}", " [1, 2.50, -1e400]\n", "\"\\u00e9\\ud83d\\ude00\"", "null", "0", "{\"a\":{\"b\":[]}}", "\"\xc3\xa9\""})
        CHECK(is_json(text));
    for (const char* text :
         {"", " ", "{", "[1,]", "{\"a\"}", "01", "nul", "{}x", "{} {}", "\"\xff\"", "\"\xc3\"", "\"\\ud83d\"", "'a'", "\"\n\""})
        CHECK_FALSE(is_json(text));
    CHECK(is_json(std::string(1000, '[') + std::string(1000, ']')));
    CHECK_FALSE(is_json(std::string(1001, '[') + std::string(1001, ']')));
    CHECK(is_json("{}"));  // what was wrong before does not matter
}

TEST_CASE("where a text lies in memory does not matter") {
    // Nothing follows the text in its allocation, so a sanitizer sees a read beyond it.
    for (std::size_t size = 2; size <= 512; ++size) {
        std::vector<char> text(size, 'x');
        text.front() = '"';
        CHECK_FALSE(is_json({text.data(), size}));
        text.back() = '"';
        CHECK(is_json({text.data(), size}));
    }
}

TEST_CASE("a list of values is judged alike wherever its pieces end") {
    const auto in_pieces = [](std::string_view text, std::size_t size) {
        return is_json_list([&] {
            const std::string_view piece = text.substr(0, size);
            text.remove_prefix(piece.size());
            return std::string(piece);
        });
    };
    for (std::size_t size = 1; size < 40; ++size) {
        CHECK(in_pieces("\n {\"a\":[1,2]},\n\"é\\ud83d\\ude00\" , false,1.5e3\n", size));
        for (const char* text : {"\n", "1,\n", "1 2\n", "1,{\"a\":[1,2]\n", "1]\n", "1,,2,3,4,5,6,7,8,9"})
            CHECK_FALSE(in_pieces(text, size));
    }
}
