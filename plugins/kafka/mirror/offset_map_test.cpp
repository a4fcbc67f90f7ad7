// Offset translation, compared with a simulated target partition.
#include "offset_map.hpp"

#include <doctest/doctest.h>

#include <map>
#include <random>

using mqb::kafka::mirror::offset_map;

TEST_CASE("offsets are exact in runs, and fall back to the previous run in a gap") {
    const offset_map map = offset_map::decode("100,5,10,20,7,10,").value();
    const std::map<int, int> expected{{99, 0}, {100, 5}, {109, 14}, {110, 15}, {129, 15}, {130, 22}, {140, 32}, {999, 32}};
    for (const auto& offsets : expected) CHECK(map.translate(offsets.first).low == offsets.second);
    CHECK(map.translate(120).high == 22);
    CHECK(map.fits(140, 32));
    CHECK_FALSE(map.fits(139, 32));
    CHECK_FALSE(map.fits(140, 31));
}

TEST_CASE("a late copy by a former owner of the partition does not skip records") {
    offset_map former, current;
    former.append({10, 100, 5});
    current.append({10, 10, 90});
    former.merge(current);
    CHECK(former.encode(4000) == "10,10,90,");
}

TEST_CASE("reused target offsets discard the earlier runs") {
    offset_map map;
    map.append({0, 0, 100});
    map.append({100, 40, 1});
    CHECK(map.translate(90).low == 0);
}

TEST_CASE("malformed maps are refused") {
    for (const char* text : {"1,2,", "1,2,3", "1,2,0,", "-1,2,3,", "x", "9223372036854775807,0,1,"}) CHECK_FALSE(offset_map::decode(text));
}

TEST_CASE("a million gaps take bounded space, and a consumer repeats at most an eighth of its lag") {
    constexpr std::int64_t count = 1'000'000;
    offset_map map;
    for (std::int64_t i = 0; i < count; ++i) map.append({2 * i, i, 1});
    CHECK(map.size() <= offset_map::max_runs);
    const std::string text = map.encode(3800);
    CHECK(text.size() <= 3800);
    map = offset_map::decode(text).value();
    for (std::int64_t i = count; i >= 0; i -= 97) {
        const std::int64_t repeated = i - map.translate(2 * i).low;
        REQUIRE(repeated >= 0);
        REQUIRE(repeated <= (count - i) / 8);
    }
}

TEST_CASE("no translation skips a record after crashes, replays and lost updates") {
    std::mt19937 random(1);
    const auto below = [&](int limit) { return std::uniform_int_distribution(0, limit - 1)(random); };
    std::map<std::int64_t, std::int64_t> last_copies;
    std::string stored;
    std::int64_t committed = 0, target = 0;
    for (int crash = 0; crash < 200; ++crash) {
        offset_map map;
        const int count = 1 + below(300), saved = below(count);
        for (std::int64_t source = committed; source < committed + count; ++source) {
            if (source % 7 == 3) continue;
            if (source < committed + saved) map.append({source, target, 1});
            last_copies[source] = target++;
        }
        committed += below(count);
        map.merge(offset_map::decode(stored).value());
        stored = map.encode(1000);
    }
    for (std::int64_t source = committed; source < committed + 300; ++source) last_copies[source] = target++;
    const offset_map map = offset_map::decode(stored).value();
    for (const auto& copy : last_copies) REQUIRE(map.translate(copy.first).low <= copy.second);
    CHECK(map.translate(committed).low > target * 9 / 10);
}
