// Stamps, the committed set and the floor tracker.
#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/stamp_verdict.hpp>

#include <doctest/doctest.h>
#include <numeric>
#include <random>
#include <set>

namespace sdk = mqb::sdk;

namespace {

std::string little_endian(std::uint64_t value, std::size_t size) { return static_cast<char>(value) + std::string(size - 1, '\0'); }
std::string u32(std::uint64_t value) { return little_endian(value, 4); }
std::string u128(std::uint64_t value) { return little_endian(value, 16); }

sdk::stamp stamp_at(std::uint64_t offset, std::uint64_t floor = 0, std::string_view parts = {}) {
    sdk::stamp stamp = sdk::position_stamp("log", "1", offset, offset + 1, floor);
    stamp.parts = parts;
    return stamp;
}

sdk::stamp dated(std::uint64_t offset, std::uint64_t floor, std::uint64_t time, std::uint64_t fingerprint) {
    return sdk::position_stamp("log", "1", offset, offset + 1, floor, time, fingerprint);
}

// Times are in any order. A message is filtered, refused, split or whole, and is delivered any number of times.
void redeliver_honestly(unsigned seed) {
    std::mt19937 random(seed);
    sdk::committed_set set;
    sdk::floor_tracker settled;
    for (int step = 0; step < 3000; ++step) {
        const std::uint64_t floor = settled.floor().low;
        const std::uint64_t offset = random() % 4 == 0 ? random() % (floor + 1) : floor + (random() % 8);
        const std::uint64_t hash = sdk::extend_fingerprint(seed, std::to_string(offset));
        const std::string part = u32(random() % 3);
        sdk::stamp stamp = dated(offset, floor, offset + (hash % 101), hash);
        if (hash % 5 == 2) stamp.parts = part;
        settled.settle(stamp.begin, stamp.end);
        if (hash % 5 == 0) continue;
        REQUIRE_FALSE(set.contradicts(stamp));
        if (hash % 5 == 1 && !set.contains(stamp))
            set.note_refusal(stamp);
        else
            set.add(stamp);
    }
    CHECK(sdk::committed_set::decode(set.encode()) == set);
}

// Messages are at every third offset. Some are split, once or twice, and a delivery may not know its predecessor.
void compare_with_model(unsigned seed) {
    std::mt19937 random(seed);
    sdk::committed_set set;
    std::set<std::pair<std::uint64_t, std::string>> written;
    std::uint64_t floor = 0;
    for (std::uint64_t step = 0; step < 600; ++step) {
        const std::uint64_t number = 1 + (step / 20) + (random() % 20);
        std::string parts;
        for (std::uint64_t level = 2; level < number % 5; ++level) parts += u32(random() % 3);
        sdk::stamp stamp = stamp_at(3 * number, random() % (1 + (step / 5)), parts);
        if (random() % 2 == 0) stamp.begin.low -= 2;
        const bool is_new = 3 * number >= floor && written.emplace(number, parts).second;
        REQUIRE(set.add(stamp) == is_new);
        REQUIRE(sdk::committed_set::decode(set.encode()) == set);
        floor = std::max(floor, stamp.floor.low);
    }
    set.raise_floor(1000);
    CHECK(set.size() == 0);
}

}  // namespace

TEST_CASE("the hash equals OpenSSL's SIPHASH with a key of zeros") {
    CHECK(sdk::stamp_hash_of("order-123456") ==
          sdk::stamp_hash{0xa5, 0x3e, 0x15, 0x22, 0x0a, 0xaf, 0xc7, 0xa3, 0xd3, 0xa7, 0x70, 0x29, 0xc4, 0x06, 0xab, 0x65});
}

TEST_CASE("a position stamp has the layout of stamp.h") {
    const std::string bytes = u32(1) + little_endian(3, 2) + little_endian(1, 2) + u128(4) + u128(5) + u128(2) + little_endian(8, 8) +
                              little_endian(9, 8) + "log1";
    CHECK(std::string(sdk::stamp_writer().encode(dated(4, 2, 8, 9))) == bytes);
    CHECK(sdk::decode_stamp(bytes));
    CHECK_FALSE(sdk::decode_stamp(bytes + "x"));
    for (std::size_t size = 0; size < bytes.size(); ++size) CHECK_FALSE(sdk::decode_stamp(bytes.substr(0, size)));
}

TEST_CASE("a header with the key of the stamp is not a stamp") {
    sdk::metadata_block metadata;
    metadata.raw_bytes(MQB_STAMP_KEY, sdk::stamp_writer().encode(stamp_at(4)));
    CHECK_FALSE(sdk::stamp_of(metadata.view()));
}

TEST_CASE("each part of an id has its own key") {
    const sdk::stamp whole = sdk::id_stamp("a", "payload", std::chrono::hours(1));
    std::set keys{sdk::id_key_of(whole)};
    sdk::metadata_block metadata;
    for (const std::uint32_t index : {0U, 1U, 1U}) {
        sdk::stamp_writer().write_part(metadata, whole, index, 7);
        const sdk::stamp part = sdk::stamp_of(metadata.view()).value_or(sdk::stamp{});
        CHECK(part.digest == whole.digest);
        CHECK(part.retention == whole.retention);
        keys.insert(sdk::id_key_of(part));
    }
    CHECK(keys.size() == 3);
}

TEST_CASE("the committed set agrees with a list of everything that was written") {
    for (unsigned seed = 0; seed < 200; ++seed) compare_with_model(seed);
}

TEST_CASE("a part conflicts with other contents at any level, and with another depth") {
    sdk::committed_set set;
    set.add(stamp_at(4, 0, "AAAA0000BBBB0000"));
    for (const char* path : {"AAAA0000BBBB0000", "AAAA0000BBBB1000", "AAAA1000CCCC0000", "AAAA1000"})
        CHECK_FALSE(set.has_other_parts(stamp_at(4, 0, path)));
    for (const char* path : {"", "AAAA0000", "CCCC0000BBBB0000", "AAAA0000CCCC0000", "AAAA0000BBBB0000CCCC0000"}) {
        CHECK(set.has_other_parts(stamp_at(4, 0, path)));
        CHECK_FALSE(set.has_other_parts(stamp_at(3, 0, path)));
    }
}

TEST_CASE("below the floor, a replay is skipped only if its position cannot have had another message") {
    sdk::committed_set set;
    set.add(stamp_at(4));
    set.raise_floor(9);
    const auto replay = [&set](sdk::stamp stamp) {
        stamp.flags = MQB_STAMP_REPLAY;
        return sdk::judge_stamp(stamp, &set, [](const sdk::id_claim&) { return sdk::claim_state::absent; });
    };
    CHECK(replay(stamp_at(3)) == sdk::stamp_verdict::fresh);
    CHECK(replay(stamp_at(4)) == sdk::stamp_verdict::duplicate);
    CHECK(replay(dated(4, 0, 1, 1)) == sdk::stamp_verdict::position_written);
    CHECK(replay(stamp_at(4, 0, "AAAA0000")) == sdk::stamp_verdict::parts_written);
}

TEST_CASE("version 1 of the committed set keeps its encoding") {
    sdk::committed_set set;
    set.add(stamp_at(4, 2));
    set.add(stamp_at(8, 2, u32(7) + u32(0)));
    std::string bytes = "\1" + u128(2) + u32(1) + u128(4) + u128(5) + u32(1) + u128(9) + u32(4) + u32(7) + u32(1) + u128(0) + u128(1);
    set.note_refusal(dated(9, 2, 5, 6));
    bytes += std::string(41, '\0') + "\1" + u128(10) + little_endian(1, 8) + little_endian(5, 8) + little_endian(6, 8);
    bytes += u128(0) + u32(2) + u128(4) + u128(5) + u128(8) + u128(9);
    CHECK(set.encode() == bytes);
    for (std::size_t size = 0; size < bytes.size(); ++size) CHECK_FALSE(sdk::committed_set::decode(bytes.substr(0, size)));
    bytes[0] = 2;
    CHECK_FALSE(sdk::committed_set::decode(bytes));
}

TEST_CASE("in any order, intervals merge and the floor is the first unsettled offset") {
    std::vector<std::uint64_t> offsets(40);
    std::iota(offsets.begin(), offsets.end(), 0);
    for (unsigned seed = 0; seed < 100; ++seed) {
        std::ranges::shuffle(offsets, std::mt19937(seed));
        std::set unsettled(offsets.begin(), offsets.end());
        unsettled.insert(offsets.size());
        sdk::floor_tracker tracker;
        sdk::committed_set set;
        for (const std::uint64_t offset : offsets) {
            set.add(stamp_at(offset));
            tracker.settle(offset, offset + 1);
            unsettled.erase(offset);
            REQUIRE(tracker.floor().low == *unsettled.begin());
        }
        CHECK(set.size() == 1);
    }
}

TEST_CASE("the fingerprint keeps its value") { CHECK(sdk::extend_fingerprint(0, "order-123456") == 0xca44f8da15f0496U); }

TEST_CASE("no redelivery contradicts the committed set") {
    for (unsigned seed = 0; seed < 100; ++seed) redeliver_honestly(seed);
}

TEST_CASE("a newer message below the floor is noticed after a replica has gone ahead, and the verdict lasts") {
    sdk::committed_set set;
    for (std::uint64_t offset = 0; offset < 1001; ++offset) set.add(dated(offset, offset, 1, 1));
    for (std::uint64_t offset = 1001; offset < 9000; ++offset) set.add(dated(offset, 500, 2, 1));
    for (std::uint64_t offset = 500; offset < 1000; ++offset) REQUIRE(set.contradicts(dated(offset, 500, 2, 1)));
    set.mark_reused();
    CHECK(sdk::committed_set::decode(set.encode()).value_or(sdk::committed_set()).contradicts(dated(9000, 500, 2, 1)));
}

TEST_CASE("without times, a sample stops a restored log and the earlier skips are known") {
    constexpr std::uint64_t count = 100'003;
    sdk::committed_set original;
    for (std::uint64_t offset = 0; offset < count; ++offset) original.add(dated(offset, offset, 0, 1));
    CHECK(original.encode().size() < 1800);
    for (std::uint64_t depth = 1; depth < count; depth *= 3) {
        sdk::committed_set set = original;
        const std::uint64_t start = count - depth;
        std::uint64_t offset = start;
        for (; !set.contradicts(dated(offset, offset, 0, 2)); ++offset) REQUIRE_FALSE(set.add(dated(offset, offset, 0, 2)));
        CHECK(offset - start <= depth * 3 / 4);
        CHECK(set.unproven_skips().count == offset - start);
        if (offset > start) CHECK(set.unproven_skips().first.low == start + 1);
    }
}
