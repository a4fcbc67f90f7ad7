#include <mqb/base/utf8.hpp>
#include <mqb/sdk/utf8.hpp>

#include <doctest/doctest.h>

#include <string>

using namespace mqb::sdk;

TEST_CASE("the first and last characters of every length are UTF-8, wherever they stand") {
    const std::string all = "\x7f\xc2\x80\xdf\xbf\xe0\xa0\x80\xed\x9f\xbf\xee\x80\x80\xef\xbf\xbf\xf0\x90\x80\x80\xf4\x8f\xbf\xbf";
    for (std::size_t before = 0; before < 20; ++before) CHECK(is_utf8(std::string(before, 'x') + all + "end"));
    CHECK(is_utf8(""));
}

TEST_CASE("what is cut, overlong, a surrogate or too large is not") {
    for (const char* bad : {"\x80", "\xc0\x80", "\xc1\xbf", "\xe0\x9f\xbf", "\xed\xa0\x80", "\xf0\x8f\xbf\xbf", "\xf4\x90\x80\x80", "\xf5",
                            "\xff", "\xc3", "\xe2\x82", "\xf0\x9f\x98", "\xc3("}) {
        CAPTURE(bad);
        for (std::size_t before = 0; before < 20; ++before) {
            CHECK_FALSE(is_utf8(std::string(before, 'a') + bad));
            CHECK_FALSE(is_utf8(std::string(before, 'a') + bad + std::string(20, 'a')));
        }
    }
}

TEST_CASE("the bad part is the longest one that could have begun a character") {
    CHECK(utf8_character("\xe2\x82") == -2);
    CHECK(utf8_character("\xf0\x9f\x98(") == -3);
    CHECK(utf8_character("\xed\xa0\x80") == -1);
    CHECK(utf8_character("\xe2\x82\xac") == 3);
}

TEST_CASE("every bad part becomes one replacement character, and what is good stays") {
    const auto repaired = [](std::string_view text) {
        std::string to = "before ";
        append_as_utf8(text, to);
        CHECK(is_utf8(to));
        return to.substr(7);
    };
    const std::string r = "\xef\xbf\xbd";
    CHECK(repaired("") == "");
    CHECK(repaired("abc \xe2\x82\xac") == "abc \xe2\x82\xac");
    CHECK(repaired("\xff\xfe") == r + r);
    CHECK(repaired("\xc3(") == r + "(");
    CHECK(repaired("\xe2\x82") == r);  // a cut character is one part
    CHECK(repaired("\xf0\x9f\x98\xe2\x82\xac") == r + "\xe2\x82\xac");
    CHECK(repaired("\xed\xa0\x80") == r + r + r);  // a surrogate: no byte of it begins a character
    CHECK(repaired(std::string_view("\0\xc0", 2)) == std::string(1, '\0') + r);
}

TEST_CASE("every character is read back from its bytes and from its surrogates") {
    namespace base = mqb::base;
    int mismatches = 0;
    for (char32_t code = 0; code <= 0x10ffff; ++code) {
        std::string bytes;
        base::append_code_point(bytes, code);
        std::string_view rest = bytes;
        const bool is_read_back = is_utf8(bytes) && base::take_code_point(rest) == code && rest.empty();
        mismatches += is_read_back != base::is_unicode_scalar(code);
        if (code <= 0xffff) continue;
        const char32_t high = base::high_surrogate(code), low = base::low_surrogate(code);
        mismatches += !base::is_surrogate_pair(high, low) || base::is_surrogate_pair(low, high) || base::join_surrogates(high, low) != code;
    }
    CHECK(mismatches == 0);
}

TEST_CASE("a text is counted and cut by whole characters") {
    constexpr std::string_view text = "aé€😀";
    CHECK(mqb::base::count_characters(text) == 4);
    CHECK(mqb::base::first_characters(text, 3) == "aé€");
    CHECK(mqb::base::first_characters(text, 5) == text);
    CHECK(mqb::base::utf8_prefix(text, 5) == "aé");
    CHECK(mqb::base::utf8_prefix(text, 6) == "aé€");
    CHECK(mqb::base::utf8_prefix(text, 10) == text);
}
