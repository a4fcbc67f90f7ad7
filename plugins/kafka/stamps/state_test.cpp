// What the records of the state topic make an output remember.
#include "state.hpp"

#include <doctest/doctest.h>

using namespace mqb::kafka::stamps;
using namespace std::chrono_literals;
using mqb::sdk::id_stamp;
using mqb::sdk::position_stamp;

namespace {

void replay(state& target, const std::vector<state_record>& records) {
    for (const state_record& record : records) REQUIRE(target.apply(record.key, record.value));
}

std::vector<state_record> commit(state& target, std::uint64_t now_ms) {
    auto records = target.changes(now_ms);
    target.roll_back();
    replay(target, records);
    return records;
}

}  // namespace

TEST_CASE("a pending stamp is a duplicate until its transaction is rolled back") {
    for (const auto& stamp : {position_stamp("log", "1", 4, 5, 0), id_stamp("a", "x", 1s)}) {
        state stamps;
        stamps.add(stamp);
        CHECK(stamps.judge(stamp) == verdict::duplicate);
        stamps.roll_back();
        CHECK(stamps.judge(stamp) == verdict::fresh);
        CHECK(stamps.changes(0).empty());
    }
}

TEST_CASE("the last record of a log has all its positions, and none of another incarnation") {
    state writer;
    writer.add(position_stamp("log", "1", 4, 5, 0));
    commit(writer, 0);
    writer.add(position_stamp("log", "1", 6, 7, 0));
    state reader;
    replay(reader, commit(writer, 0));
    CHECK(reader.judge(position_stamp("log", "1", 4, 5, 0)) == verdict::duplicate);
    CHECK(reader.judge(position_stamp("log", "1", 5, 6, 0)) == verdict::fresh);
    CHECK(reader.judge(position_stamp("log", "2", 4, 5, 0)) == verdict::fresh);
    CHECK(reader.judge(position_stamp("lo", "g1", 4, 5, 0)) == verdict::fresh);
    CHECK(reader.is_new_incarnation(position_stamp("log", "2", 4, 5, 0)));
    CHECK_FALSE(reader.is_new_incarnation(position_stamp("lo", "2", 4, 5, 0)));
}

TEST_CASE("ids are kept for their retention, and their records are then deleted once") {
    state stamps;
    for (int number = 0; number < 5000; ++number) stamps.add(id_stamp(std::to_string(number), "x", 1s));
    CHECK(commit(stamps, 100).size() == 2);
    stamps.expire(1100);
    CHECK(stamps.changes(1100).empty());
    CHECK(stamps.judge(id_stamp("4999", "y", 1s)) == verdict::other_payload);
    stamps.expire(1101);
    CHECK(stamps.judge(id_stamp("4999", "y", 1s)) == verdict::fresh);
    stamps.roll_back();
    auto tombstones = commit(stamps, 1101);
    std::ranges::copy(commit(stamps, 1101), std::back_inserter(tombstones));
    REQUIRE(tombstones.size() == 2);
    CHECK_FALSE(tombstones[0].value);
    CHECK(stamps.changes(1101).empty());
}

TEST_CASE("an id that is used again outlives its first record") {
    state reader;
    for (const std::uint64_t now_ms : {0U, 5000U}) {
        state writer;
        writer.add(id_stamp("a", std::to_string(now_ms), 1s));
        replay(reader, writer.changes(now_ms));
    }
    reader.expire(5000);
    CHECK(commit(reader, 5000).size() == 1);
    CHECK(reader.judge(id_stamp("a", "5000", 1s)) == verdict::duplicate);
}

TEST_CASE("unknown and damaged records are refused") {
    state stamps;
    CHECK_FALSE(stamps.apply("X", ""));
    CHECK_FALSE(stamps.apply("Llog", "short"));
    CHECK_FALSE(stamps.apply("Ishort", std::nullopt));
    CHECK_FALSE(stamps.apply("I0123456701234567", "short"));
}

TEST_CASE("idle logs leave memory and keep their positions") {
    state stamps;
    constexpr std::size_t count = 3 * state::max_resident_logs;
    for (const std::uint64_t offset : {0U, 1U, 4U}) {
        for (std::size_t log = 0; log < count; ++log) {
            stamps.add(position_stamp(std::to_string(log), "1", log + offset, log + offset + 1, 0));
            commit(stamps, 0);
        }
    }
    for (std::size_t log = 0; log < count; ++log) {
        const std::string name = std::to_string(log);
        REQUIRE(stamps.is_new_incarnation(position_stamp(name, "2", 0, 1, 0)));
        for (const std::uint64_t offset : {0U, 1U, 2U, 4U})
            REQUIRE(stamps.judge(position_stamp(name, "1", log + offset, log + offset + 1, 0)) ==
                    (offset == 2 ? verdict::fresh : verdict::duplicate));
    }
    CHECK(stamps.resident_logs() <= state::max_resident_logs);

    const auto first = position_stamp("0", "1", 0, 1, 0);
    stamps.add(first);
    REQUIRE(stamps.apply(commit(stamps, 0).at(0).key, std::nullopt));
    CHECK(stamps.judge(first) == verdict::fresh);
}
