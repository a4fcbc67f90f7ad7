#include "files/written_positions.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <random>

using mqb::files::range_text;
using mqb::files::written_positions;
using mqb::files::written_range;

TEST_CASE("a listed part holds the records that were created until a second after it") {
    const written_range range = written_range::parse(range_text(3, 5) + ".jsonl", 7000).value_or(written_range{});
    CHECK(range.holds(3, 0));
    CHECK(range.holds(5, 8000));
    CHECK_FALSE(range.holds(5, 8001));
    CHECK_FALSE(range.holds(2, 0));
    CHECK_FALSE(range.holds(6, 0));
}

TEST_CASE("a name without a range is refused") {
    const std::string valid = range_text(3, 5);
    const std::string too_large = std::string(20, '9') + '-' + std::string(20, '9');
    for (const std::string& name : {std::string(), valid.substr(1), "at-" + valid, range_text(5, 3), std::string(41, '0'), too_large})
        CHECK_FALSE(written_range::parse(name, 0).has_value());
}

TEST_CASE("each position has the time of the newest range that covers it") {
    constexpr std::uint64_t size = 40;
    constexpr std::int64_t unwritten = -1;
    for (unsigned seed = 0; seed < 200; ++seed) {
        std::mt19937 random(seed);
        written_positions written;
        std::array<std::int64_t, size> expected{};
        expected.fill(unwritten);
        for (int count = 0; count < 8; ++count) {
            const std::uint64_t first = random() % size;
            const written_range range{first, std::min(size - 1, first + random() % 12), static_cast<std::int64_t>(random() % 5)};
            written.add(range);
            for (std::uint64_t position = first; position <= range.last; ++position)
                expected.at(position) = std::max(expected.at(position), range.newest_ms);
        }
        for (std::uint64_t position = 0; position < size; ++position) {
            const std::int64_t newest = expected.at(position);
            REQUIRE(written.holds(position, newest) == (newest != unwritten));
            REQUIRE(written.is_reused(position, newest + 1) == (newest != unwritten));
            REQUIRE_FALSE(written.holds(position, newest + 1));
        }
    }
}

TEST_CASE("a range may end at the highest position") {
    written_positions written;
    written.add({UINT64_MAX - 1, UINT64_MAX, 1});
    written.add({0, UINT64_MAX, 0});
    CHECK(written.holds(UINT64_MAX, 1));
    CHECK(written.is_reused(UINT64_MAX - 2, 1));
}

TEST_CASE("a long log needs few spans, and its successor is not mistaken for it") {
    constexpr std::int64_t parts = 20'000;
    constexpr std::int64_t interval_ms = 60'000;
    std::mt19937 random(1);  // NOLINT(cert-msc32-c,cert-msc51-cpp)
    written_positions written;
    for (const std::int64_t start_ms : {std::int64_t{0}, (parts + 10) * interval_ms}) {
        for (std::int64_t part = 0; part < parts; ++part) {
            const auto position = static_cast<std::uint64_t>(part);
            const std::int64_t created_ms = start_ms + part * interval_ms + static_cast<std::int64_t>(random() % (5 * interval_ms));
            REQUIRE_FALSE(written.holds(position, created_ms));
            written.add({position, position, created_ms});
            REQUIRE(written.span_count() <= 2 * written_positions::exact_spans);
        }
        for (std::int64_t part = 0; part < parts; ++part)
            REQUIRE(written.holds(static_cast<std::uint64_t>(part), start_ms + part * interval_ms));
    }
}

TEST_CASE("merging never closes a gap") {
    written_positions written;
    for (std::uint64_t position = 0; position < 10'000; position += 2) written.add({position, position, 0});
    for (std::uint64_t position = 0; position < 10'000; ++position) REQUIRE(written.covers(position) == (position % 2 == 0));
}
