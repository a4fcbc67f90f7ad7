// Marks, gaps and the sources of logs.
#include <mqb/sdk/stamp_marks.hpp>

#include <doctest/doctest.h>
#include <random>

namespace sdk = mqb::sdk;

namespace {

struct marked_target {
    sdk::committed_set set;
    std::multiset<std::uint64_t> rows;
};

// An output of one log, without a state directory.
class marking_output {
public:
    marking_output(marked_target& target, std::string_view name, std::string_view accepted = {})
        : target_(target), witness_({}, {}, name, accepted) {}

    void commit(std::span<const sdk::stamp> stamps) {
        sdk::log_progress progress(witness_, "log", "1", target_.set, "set");
        for (const sdk::stamp& stamp : stamps) {
            if (!target_.set.contains(stamp)) target_.rows.insert(stamp.end.low);
            progress.add(target_.set, stamp);
        }
        progress.confirm();
    }
    void commit(std::uint64_t end, std::uint64_t floor, std::string_view parts = {}) {
        sdk::stamp stamp = sdk::position_stamp("log", "1", end - 1, end, floor);
        stamp.parts = parts;
        commit({&stamp, 1});
    }
    sdk::position_report start(std::vector<sdk::commit_mark> carried = {}) {
        const std::string request = sdk::encode_report({.marks = std::move(carried), .is_start = true});
        return sdk::decode_report(witness_.serve(request, check())).value();
    }
    void note_rewind() { witness_.serve(R"({"rewound":true})", check()); }
    std::vector<sdk::commit_mark> report_marks() { return sdk::decode_report(witness_.serve("{}", check())).value().marks; }
    void reconnect() { witness_.reconnect(check()); }

private:
    sdk::mark_check check() {
        return [this](std::span<const sdk::commit_mark> marks) { return std::vector{sdk::loss_of(marks[0], &target_.set)}; };
    }

    marked_target& target_;
    sdk::position_witness witness_;
};

// Delivers (begin, end] out of order, and filters out the messages that are not wanted. Returns the target before each commit.
std::vector<marked_target> deliver_shuffled(marking_output& output, const marked_target& target, std::uint64_t begin, std::uint64_t end,
                                            const std::multiset<std::uint64_t>& wanted, std::mt19937& random) {
    std::vector<marked_target> backups;
    std::vector<std::uint64_t> in_flight;
    sdk::floor_tracker floor(begin);
    for (std::uint64_t last_read = begin; floor.floor() < end;) {
        while (in_flight.size() < 8 && last_read < end) in_flight.push_back(++last_read);
        std::ranges::shuffle(in_flight, random);
        std::vector<sdk::stamp> batch;
        const sdk::log_position settled = floor.floor();
        for (std::size_t left = 1 + random() % in_flight.size(); left > 0; --left) {
            const std::uint64_t position = in_flight.back();
            in_flight.pop_back();
            if (wanted.contains(position)) batch.push_back(sdk::position_stamp("log", "1", position - 1, position, settled));
            floor.settle(position - 1, position);
        }
        backups.push_back(target);
        output.commit(batch);
    }
    return backups;
}

}  // namespace

TEST_CASE("a target that is restored to any commit gets each wanted message once, and only a loss is a gap") {
    constexpr std::uint64_t begin = 100;
    constexpr std::uint64_t end = 450;
    for (unsigned seed = 0; seed < 40; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        std::multiset<std::uint64_t> wanted;
        for (std::uint64_t position = begin + 1; position <= end; ++position)
            if (random() % (1 + seed % 4) == 0) wanted.insert(position);
        marked_target target;
        marking_output output(target, "seeded");
        std::vector<marked_target> backups = deliver_shuffled(output, target, begin, end, wanted, random);
        for (int restores = 0; restores < 2; ++restores) {
            REQUIRE(output.start().gaps.empty());
            target = backups[seed % 5 == 0 ? 0 : random() % backups.size()];
            output.reconnect();
            const std::vector<sdk::position_gap> gaps = output.start().gaps;
            REQUIRE(gaps.empty() == (target.rows == wanted));
            if (gaps.empty()) continue;
            REQUIRE(gaps[0].begin.low >= begin);
            CHECK_THROWS_AS(output.commit(end + 1, end), sdk::failure);
            output.note_rewind();
            backups = deliver_shuffled(output, target, gaps[0].begin.low, end, wanted, random);
            REQUIRE(target.rows == wanted);
        }
    }
}

TEST_CASE("a second restore during the repair is noticed on the same connection") {
    for (const bool has_repaired : {false, true}) {
        marked_target target;
        marking_output output(target, has_repaired ? "during repair" : "before repair");
        std::vector<marked_target> backups;
        for (std::uint64_t end = 1; end <= 9; ++end) {
            backups.push_back(target);
            output.commit(end, end - 1);
        }
        target = backups[4];
        REQUIRE(output.start().gaps.size() == 1);
        output.note_rewind();
        if (has_repaired) output.commit(5, 4);
        const std::uint64_t kept = has_repaired ? 4 : 2;
        target = backups[kept];
        CHECK_THROWS_AS(output.commit(6, 4), sdk::failure);
        CHECK(output.start().gaps.at(0).begin.low == kept);
    }
}

TEST_CASE("a duplicate from the backup does not hide a second restore of it") {
    marked_target target;
    marking_output output(target, "duplicate");
    output.commit(1, 0);
    output.commit(3, 1);
    const marked_target backup = target;
    output.commit(2, 1);
    target = backup;
    REQUIRE(output.start().gaps.size() == 1);
    output.note_rewind();
    output.commit(2, 1);
    output.commit(3, 2);
    target = backup;
    CHECK_THROWS_AS(output.commit(4, 3), sdk::failure);
}

TEST_CASE("a lost part of a message is a gap, also for the next instance") {
    marked_target target;
    marking_output output(target, "parts");
    output.commit(5, 4, "hash0000");
    const marked_target backup = target;
    output.commit(5, 4, "hash1000");
    target = backup;
    CHECK_THROWS_AS(output.commit(6, 5), sdk::failure);
    CHECK(marking_output(target, "parts").start().gaps == std::vector<sdk::position_gap>{{"log", "1", 4, 5}});
}

TEST_CASE("the floor of a replica that has reconnected does not pass another one's loss, and any other is an obstacle") {
    for (const bool reconnects : {true, false}) {
        marked_target target;
        marking_output first(target, "replicas");
        marking_output second(target, "replicas");
        second.start();
        second.commit(1, 0);
        const marked_target backup = target;
        first.commit(2, 1);
        target = backup;
        if (reconnects) second.reconnect();
        second.commit(3, 2);
        const sdk::position_report report = first.start();
        CHECK(report.gaps == std::vector<sdk::position_gap>{{"log", "1", 1, 2}});
        CHECK(report.obstacle.empty() == reconnects);
        first.note_rewind();
    }
}

TEST_CASE("a carried mark counts for the same output, unless its loss is accepted") {
    marked_target target;
    marking_output output(target, "carried");
    output.commit(8, 0);
    const std::vector<sdk::commit_mark> marks = output.report_marks();
    target = {};
    CHECK(marking_output(target, "another scope").start(marks).gaps.empty());
    CHECK(marking_output(target, "carried", "2999-01-01T00:00:00Z").start(marks).gaps.empty());
    CHECK(marking_output(target, "carried", "2001-01-01T00:00:00Z").start(marks).gaps.size() == 1);
    CHECK_THROWS_AS(sdk::accepted_loss_ms("yesterday"), sdk::failure);
}

TEST_CASE("a report keeps any bytes, and a damaged one is refused") {
    const sdk::commit_mark mark{"o", "file/\xff%\"\n", "", 3, {UINT64_MAX, 7}, 9, "é"};
    CHECK(sdk::decode_report(sdk::encode_report({.marks = {mark}})).value().marks == std::vector{mark});
    for (const char* text : {"", "[]", R"({"marks":[1]})", R"({"gaps":[{"log":"%4","begin":"1","end":"2"}]})", R"({"gaps":[{"end":"-"}]})"})
        CHECK(!sdk::decode_report(text));
}

TEST_CASE("a stamp's source leaves out its reader, although both can contain slashes") {
    sdk::stamp stamp = sdk::position_stamp("log:a/b/group/1", "", 0, 1, 0);
    CHECK(sdk::source_of(stamp).size() == stamp.log.size());
    stamp.flags = sdk::reader_flags("log:a/b");
    sdk::stamp_writer writer;
    CHECK(std::string(sdk::source_of(sdk::decode_stamp(writer.encode(stamp)).value())) == "log:a/b");
    CHECK(!stamp.is_replay());
}
