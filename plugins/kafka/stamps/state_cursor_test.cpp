// The index of ids agrees with the topic, whatever happens to either.
#include "state_cursor.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <random>

namespace mqb::kafka::stamps {
namespace {

using topic_log = std::vector<state_record>;

struct scratch_directory {
    scratch_directory() { REQUIRE(::mkdtemp(path.data()) != nullptr); }
    scratch_directory(const scratch_directory&) = delete;
    ~scratch_directory() {
        std::error_code ignored;
        std::filesystem::remove_all(path, ignored);
    }

    std::string path = std::filesystem::temp_directory_path() / "mqb-ids-XXXXXX";
};

sdk::stamp numbered_id(std::uint64_t number) { return sdk::id_stamp(std::to_string(number), "x", std::chrono::milliseconds(100)); }

// Its destruction is a crash, because it saves nothing.
struct test_host {
    explicit test_host(const std::string& directory) : stamps(directory, "topic") {}

    // Returns the number of records.
    std::size_t read(topic_log& topic) {
        topic.push_back({std::string(takeover_key), ""});
        if (!cursor.begin_reading(std::ssize(topic) - 1)) cursor.start_over();
        std::size_t count = 0;
        for (; cursor.next_offset() < std::ssize(topic); ++count) {
            const std::int64_t offset = std::max<std::int64_t>(cursor.next_offset(), 0);
            const state_record& record = topic[static_cast<std::size_t>(offset)];
            if (cursor.read(offset, record.key, record.value) == state_cursor::result::other_history) cursor.start_over();
        }
        return count;
    }
    std::size_t take_over(topic_log& topic) {
        const std::size_t count = read(topic);
        while (!stamps.ids().finish_loading()) {}
        return count;
    }
    void commit(topic_log& topic, std::uint64_t now_ms) {
        const auto changes = stamps.changes(now_ms);
        std::ranges::copy(changes, std::back_inserter(topic));
        stamps.roll_back();
        cursor.commit(changes, std::ssize(topic) - 1);
    }

    state stamps;
    state_cursor cursor{stamps};
};

TEST_CASE("hosts that share a directory know exactly the committed ids through aborts, crashes and new topics") {
    const scratch_directory directory;
    std::mt19937 random(1);  // NOLINT: a failure must be repeatable
    std::array<std::unique_ptr<test_host>, 3> hosts;
    topic_log topic;
    std::array<std::uint64_t, 60> expiries{};
    for (std::uint64_t now_ms = 1; now_ms < 1500; ++now_ms) {
        auto& host = hosts.at(random() % hosts.size());
        if (!host || random() % 20 == 0) host = std::make_unique<test_host>(directory.path);
        if (random() % 200 == 0) {
            topic.assign(random() % 1000, {std::string(takeover_key), ""});
            expiries = {};
            host->cursor.rewind();
        }
        host->read(topic);
        if (random() % 10 == 0) host->stamps.ids().save();
        host->take_over(topic);
        host->stamps.expire(now_ms);
        for (std::size_t id = 0; id < expiries.size(); ++id)
            REQUIRE(host->stamps.judge(numbered_id(id)) == (expiries.at(id) >= now_ms ? verdict::duplicate : verdict::fresh));

        host->stamps.add(numbered_id(random() % expiries.size()));
        host->stamps.roll_back();
        const std::size_t id = random() % expiries.size();
        host->stamps.add(numbered_id(id));
        host->commit(topic, now_ms);
        expiries.at(id) = now_ms + 100;
    }
}

TEST_CASE("a restart reads from the anchor, unless positions precede it") {
    const auto position = sdk::position_stamp("log", "1", 4, 5, 0);
    for (const bool has_position : {false, true}) {
        const scratch_directory directory;
        topic_log topic;
        auto host = std::make_unique<test_host>(directory.path);
        if (has_position) host->stamps.add(position);
        for (std::uint64_t id = 0; id < 10; ++id) {
            host->stamps.add(numbered_id(id));
            host->commit(topic, 0);
        }
        host->stamps.ids().save();
        host = std::make_unique<test_host>(directory.path);
        CHECK(host->take_over(topic) == (has_position ? 12 : 2));
        CHECK(host->stamps.judge(numbered_id(0)) == verdict::duplicate);
        CHECK(host->stamps.judge(position) == (has_position ? verdict::duplicate : verdict::fresh));
    }
}

TEST_CASE("the file shrinks when ids expire") {
    const scratch_directory directory;
    topic_log topic;
    const auto size_after = [&](std::uint64_t new_ids, std::uint64_t now_ms) {
        auto host = std::make_unique<test_host>(directory.path);
        host->take_over(topic);
        for (std::uint64_t id = 0; id < new_ids; ++id) host->stamps.add(numbered_id(id));
        host->commit(topic, now_ms);
        host->stamps.ids().save();
        host.reset();
        return std::filesystem::file_size(directory.path + "/ids.sqlite");
    };
    CHECK(size_after(4000, 0) > 200'000);
    CHECK(size_after(0, 101) < 20'000);
}

}  // namespace
}  // namespace mqb::kafka::stamps
