// Stamps, the committed set and the floor tracker.
#include <mqb/sdk/committed_set.hpp>
#include <mqb/sdk/metadata_writer.hpp>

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
    const std::string bytes = u32(1) + little_endian(3, 2) + little_endian(1, 2) + u128(4) + u128(5) + u128(2) + "log1";
    CHECK(std::string(sdk::stamp_writer().encode(stamp_at(4, 2))) == bytes);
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
        sdk::stamp_writer().write_part(metadata, whole, index);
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

TEST_CASE("version 1 of the committed set keeps its encoding") {
    sdk::committed_set set;
    set.add(stamp_at(4, 2));
    set.add(stamp_at(8, 2, u32(7) + u32(0)));
    std::string bytes = "\1" + u128(2) + u32(1) + u128(4) + u128(5) + u32(1) + u128(9) + u32(4) + u32(7) + u32(1) + u128(0) + u128(1);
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
