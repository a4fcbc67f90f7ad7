
#include <mqb/base/utf8.hpp>

#include <doctest/doctest.h>
#include <simdjson.h>

#include <array>

TEST_CASE("a sequence is valid exactly if simdjson accepts one of its prefixes") {
    constexpr std::array<unsigned char, 9> edges{0x00, 0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0, 0xbf, 0xc0};
    int mismatches = 0;
    for (int first = 0; first < 256; ++first)
        for (std::size_t n = 0; n < edges.size() * edges.size() * edges.size(); ++n) {
            const char bytes[]{static_cast<char>(first), static_cast<char>(edges[n % 9]), static_cast<char>(edges[n / 9 % 9]),
                               static_cast<char>(edges[n / 81])};
            std::size_t valid = 1;
            while (valid <= 4 && !simdjson::validate_utf8(bytes, valid)) ++valid;
            const auto [size, is_valid] = mqb::base::first_utf8_sequence({bytes, 4});
            mismatches += is_valid ? size != valid : valid <= 4;
        }
    CHECK(mismatches == 0);
}

TEST_CASE("a truncated character is one invalid sequence") {
    const auto [size, is_valid] = mqb::base::first_utf8_sequence("\xf0\x9f\x98");
    CHECK(size == 3);
    CHECK_FALSE(is_valid);
}
