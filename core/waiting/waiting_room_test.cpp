#include "core/structural/fanout.hpp"
#include "core/waiting/resume_notes.hpp"
#include "core/waiting/waiting_rig_test.hpp"

#include <algorithm>
#include <random>

using namespace mqb::core;
using namespace mqb::core::waiting_test;

namespace {

using times = std::vector<std::uint64_t>;

endpoint_definition branch(const std::string& name, int number, int first_backoff_ms) {
    const std::string path = "output.fanout[" + std::to_string(number) + ']';
    return {"named", name, path, {rig::retry(path, first_backoff_ms)}, {}};
}

void use_fanout(rig& test, endpoint_definition first, endpoint_definition second) {
    test.endpoints.add("fanout", std::make_shared<fanout_factory>());
    test.definition.output = {"fanout", "[{},{}]", "output", {}, {{"/0", std::move(first)}, {"/1", std::move(second)}}};
}

names of_key(names all, char key) {
    std::erase_if(all, [key](const std::string& name) { return name.front() != key; });
    return all;
}

}  // namespace

TEST_CASE("a message with a long backoff is stored and acknowledged, and keeps its attempts across restarts") {
    rig test{waiting_place::store};
    test.failures["out:a1"] = 2;
    test.start();
    test.feed({"a1", "a2"});
    CHECK(test.stored_names() == names{"a1"});
    CHECK(test.acknowledged == names{"a2", "a1"});
    CHECK(test.stored.front().note.error == "not now");
    CHECK(test.running->snapshot().totals.postponed == 1);
    test.restart();
    test.wait_s(30);
    CHECK(test.stored.front().note.attempts == 2);
    test.restart();
    test.wait_s(60);
    CHECK(test.seconds["out:a1"] == times{0, 20, 60});
    CHECK(test.delivered["out"] == names{"a2", "a1"});
    CHECK(test.stored.empty());
}

TEST_CASE("a short backoff is spent in the step") {
    rig test{waiting_place::store};
    test.definition.output.middlewares = {rig::retry("output", 4000)};
    test.failures["out:a1"] = 2;
    test.start();
    test.feed({"a1"});
    CHECK(test.stored.empty());
    test.wait_s(4);
    CHECK(test.stored_names() == names{"a1"});
    test.wait_s(10);
    CHECK(test.seconds["out:a1"] == times{0, 4, 12});
}

TEST_CASE("an exhausted message becomes a dead letter that says whether it has passed the input's steps") {
    for (const waiting_place place : {waiting_place::memory, waiting_place::store}) {
        rig test{place};
        test.definition.input.middlewares = {{"filter", R"({"expression":"true"})", "steps[0]", {}}};
        test.failures["out:a1"] = 9;
        test.start();
        test.feed({"a1"});
        test.wait_s(100);
        CHECK(test.attempts["out"].size() == 3);
        REQUIRE(test.dead.size() == 1);
        CHECK(test.dead.front().second.error == "Retries exhausted after 3 attempts: retryable error: not now");
        CHECK(test.dead.front().second.attempts == 3);
        CHECK(test.dead.front().second.last_at - test.dead.front().second.first_at >= 60'000'000'000);
        CHECK(test.dead.front().second.is_past_input_steps == (place == waiting_place::store));
        CHECK(test.stored.empty());
        CHECK(test.acknowledged == names{"a1"});
    }
}

TEST_CASE("max_deliveries counts the rounds of a message that waits between them") {
    for (const char* output : {"out", "ordered"}) {
        rig test{waiting_place::store, output};
        test.definition.output.middlewares.front().config = R"({"max_attempts":2,"initial_interval":9000,"max_interval":9000})";
        test.definition.max_deliveries = 3;
        test.failures[output + std::string{":a1"}] = 99;
        test.start();
        test.feed({"a1"});
        test.wait_s(60);
        CHECK(test.attempts[output].size() == 6);
        CHECK(test.dead.size() == 1);
    }
}

TEST_CASE("without a lasting store a message waits unacknowledged, and holds no place in the send window") {
    rig test{waiting_place::memory};
    test.definition.send_window = 1;
    test.failures = {{"out:a1", 1}, {"out:b1", 1}};
    test.start();
    for (const char* name : {"a1", "b1", "c1"}) test.feed({name});
    CHECK(test.acknowledged == names{"c1"});
    SUBCASE("it is sent when it is due") {
        test.wait_s(20);
        CHECK(test.acknowledged == names{"c1", "a1", "b1"});
        CHECK(test.seconds["out:a1"] == times{0, 20});
    }
    SUBCASE("a stop returns it to its source") {
        test.stop();
        CHECK(test.unread.size() == 2);
    }
    SUBCASE("so does the end of its lane") {
        named_source& source = *test.named->source;
        const std::uint64_t lane = std::exchange(source.lane, 2);
        source.listener->on_lanes_ending({&lane, 1}, UINT64_MAX, 1);
        CHECK(source.ended_lanes == 1);
        CHECK(test.unread.size() == 2);
    }
    CHECK(test.stored.empty());
}

TEST_CASE("the status says what waits in memory") {
    rig test{waiting_place::memory};
    test.order_by_key();
    test.failures["out:a1"] = 1;
    test.unread = {"a1", "a2", "b1"};
    test.start();
    test.wait_s(1);
    const route_snapshot status = test.running->snapshot();
    CHECK(status.in_memory.count == 2);
    CHECK(status.in_memory.behind == 1);
    CHECK(status.in_memory.due_at == test.clock->now_wall() + 19'000'000'000);
    CHECK(status.in_memory.attempts == 1);
    CHECK(status.in_memory.error == "not now");
    CHECK(status.cause.empty());
    test.wait_s(21);
    CHECK(test.running->snapshot().in_memory.count == 0);
}

TEST_CASE("the status says that messages in memory keep the input from being read") {
    rig test{waiting_place::memory};
    test.definition.max_in_flight_bytes = 200;
    test.failures["out:a1"] = 1;
    test.start();
    test.feed({"a1"});
    CHECK(test.running->snapshot().cause.starts_with("nothing is read until the next attempt"));
    CHECK(test.running->snapshot().cause.contains("max_in_flight_bytes"));
    test.wait_s(21);
    CHECK(test.running->snapshot().cause.empty());
}

TEST_CASE("a message in memory that is redelivered after a reconnect keeps its backoff and its place, and is sent once") {
    for (const bool has_ids : {true, false})
        for (const bool has_keys : {true, false}) {
            CAPTURE(has_ids);
            CAPTURE(has_keys);
            rig test{waiting_place::memory};
            test.has_ids = has_ids;
            if (has_keys) test.order_by_key();
            test.failures["out:a1"] = 2;
            test.start();
            test.feed({"a1", "a2"});
            for (int reconnects = 0; reconnects < 2; ++reconnects) {
                test.named->source->reconnect();
                test.wait_s(25);
            }
            test.wait_s(60);
            CHECK(test.seconds["out:a1"] == times{0, 20, 60});
            CHECK(test.delivered["out"] == (has_keys ? names{"a1", "a2"} : names{"a2", "a1"}));
            CHECK(test.acknowledged == test.delivered["out"]);
        }
}

TEST_CASE("a new message with the payload of one that waits in memory is not taken for its copy") {
    rig test{waiting_place::memory};
    test.has_ids = false;
    test.failures["out:a1"] = 1;
    test.start();
    test.feed({"a1"});
    for (const link_state state : {link_state::down, link_state::up}) test.named->source->listener->on_link_state("input.named", state, {});
    test.feed({"a1"});
    CHECK(test.delivered["out"] == names{"a1"});
    test.wait_s(20);
    CHECK(test.delivered["out"] == names{"a1", "a1"});
}

TEST_CASE("a message in memory keeps its backoff if its lane ends and comes back") {
    rig test{waiting_place::memory};
    test.failures["out:a1"] = 2;
    test.start();
    test.feed({"a1"});
    named_source& source = *test.named->source;
    const std::uint64_t lane = std::exchange(source.lane, 2);
    source.listener->on_lanes_ending({&lane, 1}, UINT64_MAX, 1);
    test.wait_s(70);
    CHECK(test.seconds["out:a1"] == times{0, 20, 60});
    CHECK(test.acknowledged == names{"a1"});
}

TEST_CASE("a stop makes a dead letter of a message in memory that its source would lose, and sends those behind it") {
    rig test{waiting_place::memory};
    test.is_source_in_process = true;
    test.order_by_key();
    test.failures["out:a1"] = 1;
    test.start();
    test.feed({"a1", "a2"});
    test.stop();
    REQUIRE(test.dead.size() == 1);
    CHECK(test.dead.front().first == "a1");
    CHECK(test.dead.front().second.error.starts_with("the route stopped before the next attempt"));
    CHECK(test.dead.front().second.error.ends_with(": not now"));
    CHECK(test.attempts["out"] == names{"a1", "a2"});
    CHECK(test.unread.empty());
}

TEST_CASE("a claim in a shared store outlasts a slow output, but not a pause") {
    rig test{waiting_place::store, "ordered"};
    test.definition.batch_size = test.definition.send_window = 1;
    test.is_shared = test.defers_take = test.is_down = true;
    test.stored.push_back({++test.last_id, std::move(owned_message{"a1"}.set_id({1})), std::nullopt, 1});
    test.start();
    test.feed({"b1", "b2", "b3"});
    REQUIRE(test.complete_take);
    test.complete_take();
    test.wait_s(3);
    CHECK(test.released == 0);
    test.running->pause();
    test.wait_s(2);
    CHECK(test.released == 1);
    test.running->resume();
    test.is_down = false;
    test.wait_s(60);
    CHECK(std::ranges::is_permutation(test.delivered["ordered"], names{"a1", "b1", "b2", "b3"}));
}

TEST_CASE("a dead letter counts the attempts of a retry step in a branch") {
    rig test{waiting_place::store};
    use_fanout(test, branch("good", 0, 10), branch("bad", 1, 10));
    test.failures["bad:a1"] = 9;
    test.start();
    test.feed({"a1"});
    REQUIRE(test.dead.size() == 1);
    CHECK(test.dead.front().second.attempts == 3);
}

TEST_CASE("stored messages that die one after another do not count towards stop_after") {
    rig test{waiting_place::store};
    test.definition.dead_letters.stop_after = 2;
    test.failures = {{"out:a1", 9}, {"out:a3", 9}, {"out:a5", 9}};
    test.start();
    test.feed({"a1", "a2", "a3", "a4", "a5"});
    test.wait_s(62);
    CHECK(test.dead.size() == 3);
    CHECK(test.running->state() == route_state::running);
}

TEST_CASE("an outage stores nothing") {
    rig test{waiting_place::store};
    test.is_down = true;
    test.start();
    test.feed({"a1", "b1"});
    test.wait_s(100);
    CHECK(test.stored.empty());
    CHECK(test.acknowledged.empty());
    test.is_down = false;
    test.wait_s(10);
    CHECK(test.delivered["out"] == names{"a1", "b1"});
}

TEST_CASE("a send that fails as a whole uses no attempt and no long backoff") {
    for (const char* output : {"out", "ordered"})
        for (const bool names_messages : {true, false}) {
            rig test{waiting_place::store, output};
            if (!names_messages) test.definition.output.middlewares.front().config = R"({"initial_interval":90000,"max_interval":90000})";
            test.is_down = true;
            test.names_messages_when_down = names_messages;
            test.start();
            test.feed({"a1", "b1"});
            test.wait_s(70);
            test.is_down = false;
            test.wait_s(11);
            CHECK(std::ranges::is_permutation(test.delivered[output], names{"a1", "b1"}));
            CHECK(test.dead.empty());
        }
}

TEST_CASE("a message that a working output blames uses its attempts, also if the send fails as a whole") {
    for (const char* output : {"out", "ordered"}) {
        rig test{waiting_place::store, output};
        test.fails_whole_sends = true;
        test.failures[std::string{output} + ":b1"] = 1000;
        test.start();
        test.feed({"a1"});
        test.feed({"b1", "c1"});
        CHECK(test.stored_names() == names{"b1"});
        test.wait_s(70);
        CHECK(test.seconds[std::string{output} + ":b1"].size() == 3);
        CHECK(test.delivered[output] == names{"a1", "c1"});
        CHECK(test.dead.size() == 1);
    }
}

TEST_CASE("a drain waits for the messages that an earlier run has stored") {
    rig test{waiting_place::store};
    test.failures["out:a1"] = 1;
    test.start();
    test.feed({"a1"});
    test.is_source_finite = test.definition.drain = test.definition.has_stored_messages = true;
    test.restart();
    test.wait_s(10);
    CHECK(test.running->state() == route_state::draining);
    test.wait_s(12);
    CHECK(test.running->state() == route_state::completed);
    CHECK(test.delivered["out"] == names{"a1"});
}

TEST_CASE("later messages of a waiting key wait behind it, also after a restart, while other keys flow") {
    for (const char* output : {"out", "ordered"}) {
        rig test{waiting_place::store, output};
        test.order_by_key();
        test.failures[output + std::string{":a1"}] = 2;
        test.start();
        test.feed({"a1", "b1", "a2", "b2"});
        test.restart();
        test.feed({"a3", "b3"});
        CHECK(test.delivered[output] == names{"b1", "b2", "b3"});
        CHECK(test.stored_names() == names{"a1", "a2", "a3"});
        test.wait_s(60);
        test.feed({"a4"});
        CHECK(of_key(test.attempts[output], 'a') == names{"a1", "a1", "a1", "a2", "a3", "a4"});
        CHECK(test.last_id == 3);
    }
}

TEST_CASE("other keys spend no backoff if the output still returns sends behind the message that has left") {
    rig test{waiting_place::store, "ordered"};
    test.definition.output.middlewares.front().config = R"({"initial_interval":20000,"max_interval":20000})";
    test.order_by_key();
    test.failures["ordered:a1"] = 1;
    test.returns_after_failure = 2;
    test.start();
    test.feed({"a1", "b1"});
    CHECK(test.delivered["ordered"] == names{"b1"});
    CHECK(test.stored_names() == names{"a1"});
}

TEST_CASE("the new reader of a lane first loads the keys that another host has stored") {
    rig test{waiting_place::store};
    test.order_by_key();
    test.is_shared = true;
    test.start();
    test.feed({"b1"});
    test.stored.push_back({++test.last_id, std::move(owned_message{"a1"}.set_id({1})), 'a', 30'000'000'000});
    SUBCASE("the lane is new") { test.named->source->lane = 2; }
    SUBCASE("the input has been away") { test.named->source->listener->on_link_state("input.named", link_state::down, "lost"); }
    test.feed({"a2", "b2"});
    test.wait_s(30);
    CHECK(test.attempts["out"] == names{"b1", "b2", "a1", "a2"});
}

TEST_CASE("a message that an operator wants now is sent without its backoff") {
    rig test{waiting_place::store};
    test.failures["out:a1"] = 1;
    test.start();
    test.feed({"a1"});
    test.stored.front().due_at = 0;
    test.wait_s(1);
    CHECK(test.delivered["out"] == names{"a1"});
}

TEST_CASE("a full store pauses the route until due messages have made room") {
    rig test{waiting_place::store};
    test.capacity = 1;
    test.failures = {{"out:a1", 1}, {"out:b1", 1}};
    test.start();
    test.feed({"a1", "b1"});
    test.feed({"c1"});
    CHECK(test.running->state() == route_state::paused);
    CHECK(test.running->snapshot().cause == "messages that wait for a retry cannot be stored: it is full");
    CHECK(test.acknowledged == names{"a1"});
    SUBCASE("it then goes on") {
        test.wait_s(25);
        CHECK(test.running->state() == route_state::running);
        CHECK(std::ranges::is_permutation(test.delivered["out"], names{"a1", "b1", "c1"}));
    }
    SUBCASE("an operator's pause outlasts it") {
        test.running->pause();
        test.capacity = 9;
        test.wait_s(25);
        CHECK(test.running->state() == route_state::paused);
        CHECK(test.delivered["out"].empty());
    }
    SUBCASE("a stop returns what is not stored") {
        test.stop();
        CHECK(std::ranges::contains(test.unread, "b1"));
    }
}

TEST_CASE("each branch keeps its own schedule across restarts, and gets a message once") {
    rig test{waiting_place::store};
    use_fanout(test, branch("soon", 0, 10'000), branch("ordered late", 1, 25'000));
    test.failures = {{"soon:a1", 1}, {"ordered late:a1", 2}};
    test.start();
    test.feed({"a1"});
    for (int run = 0; run < 10; ++run) {
        test.restart();
        test.wait_s(8);
    }
    CHECK(test.seconds["soon:a1"] == times{0, 10});
    CHECK(test.seconds["ordered late:a1"] == times{0, 25, 75});
    CHECK(test.stored.empty());
}

TEST_CASE("a retry above another uses no attempt for a message that waits in the lower one") {
    rig test{waiting_place::store};
    test.definition.output.middlewares.push_back({"retry", R"({"max_attempts":1,"on_exhausted":"fail"})", "steps[0]", {}});
    test.failures["out:a1"] = 2;
    test.start();
    test.feed({"a1"});
    test.wait_s(61);
    CHECK(test.seconds["out:a1"] == times{0, 20, 60});
}

TEST_CASE("a route whose input has ended waits for its stored messages, and a drain waits in memory") {
    for (const bool is_drain : {false, true}) {
        rig test{waiting_place::store};
        test.is_source_finite = true;
        test.definition.drain = is_drain;
        test.failures["out:a1"] = 1;
        test.unread = {"a1"};
        test.start();
        test.wait_s(10);
        CHECK(test.stored.empty() == is_drain);
        CHECK(test.running->state() != route_state::completed);
        test.wait_s(12);
        CHECK(test.running->state() == route_state::completed);
        CHECK(test.delivered["out"] == names{"a1"});
    }
}

TEST_CASE("stored messages are sent after their retry step has been removed") {
    rig test{waiting_place::store};
    test.failures["out:a1"] = 1;
    test.start();
    test.feed({"a1"});
    test.definition.output.middlewares.clear();
    test.definition.has_stored_messages = true;
    test.restart();
    test.wait_s(21);
    CHECK(test.delivered["out"] == names{"a1"});
}

TEST_CASE("random failures in two branches keep the order of each key, and no attempt is early") {
    for (unsigned seed = 0; seed < 48; ++seed) {
        CAPTURE(seed);
        std::minstd_rand random{seed + 1};
        const bool stores = seed % 2 == 0;
        const std::string kind = seed % 4 < 2 ? "ordered " : "";
        rig test{stores ? waiting_place::store : waiting_place::memory};
        use_fanout(test, branch(kind + "x", 0, 6000), branch(kind + "y", 1, 7000));
        test.order_by_key();
        test.definition.batch_size = 1 + random() % 8;
        test.definition.empty_batch_delay = std::chrono::seconds{1};
        names all;
        for (int number = 0; number < 40; ++number) {
            const std::string& name = all.emplace_back(static_cast<char>('a' + random() % 4) + std::to_string(number));
            for (const char* output : {"x:", "y:"})
                test.failures[std::format("{}{}{}", kind, output, name)] = random() % 6 == 0 ? 1 + static_cast<int>(random() % 2) : 0;
        }
        test.start();
        for (auto next = all.begin(); next != all.end(); next += 8) {
            test.feed(names(next, next + 8));
            test.wait_s(random() % 10);
            if (stores && random() % 2 == 0) test.restart();
        }
        for (int round = 0; round < 50 && (!test.stored.empty() || test.acknowledged.size() != all.size()); ++round) test.wait_s(20);
        for (const char key : {'a', 'b', 'c', 'd'})
            for (const char* output : {"x", "y"}) CHECK(of_key(test.delivered[kind + output], key) == of_key(all, key));
        for (const auto& [name, seconds] : test.seconds)
            for (std::size_t attempt = 1; attempt < seconds.size(); ++attempt)
                CHECK(seconds[attempt] >= seconds[attempt - 1] + 6 * attempt);
    }
}

TEST_CASE("notes keep any bytes, and damaged ones are omitted") {
    std::string bytes;
    for (int byte = 0; byte < 256; ++byte) bytes += static_cast<char>(byte);
    resume_notes notes{endpoint_definition{}, 1U << 20U};
    notes.put({1}, {.place = "step", .fields = {bytes}, .attempts = 2, .due_at = UINT64_MAX});
    const std::string saved = notes.extract({1}, 3);
    CHECK(notes.is_empty());
    CHECK(notes.restore({1}, std::string_view{saved}.substr(0, saved.size() / 2), 0) == 1);
    CHECK(notes.is_empty());
    CHECK(notes.restore({1}, saved, 0) == 3);
    const resume_note note = notes.take({1}, "step").value();
    CHECK(note.fields == names{bytes});
    CHECK(note.due_at == UINT64_MAX);
}
