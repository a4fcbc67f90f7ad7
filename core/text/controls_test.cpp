#include "core/text/controls.hpp"

#include <doctest/doctest.h>

namespace mqb::core {

TEST_CASE("a control character is escaped at every place in a long text") {
    const std::pair<std::string, std::string> escapes[] = {
        {"\x1b", "\\x1b"}, {"\x7f", "\\x7f"}, {"\xff", "\\xff"}, {"\xe2\x80\xa8", "\\u2028"}, {"é", "é"}};
    for (const auto& [character, escape] : escapes)
        for (std::size_t place = 0; place <= 40; ++place) {
            const std::string text(40, '~');
            CHECK(escaped_controls(std::string{text}.insert(place, character)) == std::string{text}.insert(place, escape));
        }
}

TEST_CASE("an escaped text ends at its limit, after a whole character or escape") {
    CHECK(escaped_controls("abcdef", escape_style::line, 6) == "abcdef");
    CHECK(escaped_controls("abcdef", escape_style::line, 4) == "abcd…");
    CHECK(escaped_controls("abcéf", escape_style::line, 4) == "abcé…");
    CHECK(escaped_controls("abc\nef", escape_style::line, 4) == "abc\\n…");
}

}  // namespace mqb::core
