#include "host/state/letter_recovery.hpp"
#include "host/state/sqlite_dead_letters.hpp"
#include "host/state/state_test.hpp"
#include "host/state/waiting_transfer.hpp"

#include <algorithm>
#include <cstring>
#include <deque>
#include <fstream>
#include <random>
#include <ranges>
#include <thread>

namespace mqb::state {

namespace {

using waiting_texts = std::vector<std::string>;
using change_kind = core::waiting_change::kind;

core::waiting_message waiting_one(std::string_view payload, std::optional<std::uint64_t> key, std::uint64_t due_at) {
    return {.content = core::owned_message{payload}, .key = key, .due_at = due_at};
}

waiting_texts payloads_of(const std::vector<core::waiting_message>& messages) {
    waiting_texts payloads;
    for (const core::waiting_message& message : messages) payloads.emplace_back(message.content.get().payload.text());
    return payloads;
}

// One route's store in a file, with calls that block.
class waiting_route {
public:
    explicit waiting_route(const std::filesystem::path& file, const std::string& route = "orders", std::uint64_t max_bytes = 0)
        : stores_(sqlite_dead_letters::open(file).value()), store_(stores_->open_waiting(route, max_bytes, side_.box, side_.log)) {}

    // Returns the error.
    std::string add_all(std::span<const core::waiting_message> messages) {
        answered<core::add_waiting_call> request;
        request.messages = messages;
        request.wait(store_->add(request), side_);
        return std::string{request.texts.best(0)};
    }
    std::string add(std::string_view payload, std::optional<std::uint64_t> key, std::uint64_t due_at) {
        const core::waiting_message message = waiting_one(payload, key, due_at);
        return add_all({&message, 1});
    }
    std::vector<core::waiting_message> take(std::uint64_t now, std::uint32_t max_messages = 1000, std::uint64_t max_bytes = UINT64_MAX) {
        answered<core::take_due_call> request;
        request.now = now;
        request.max_messages = max_messages;
        request.max_bytes = max_bytes;
        REQUIRE(request.wait(store_->take_due(request), side_) == core::status::ok);
        was_empty = request.is_empty;
        return std::move(request.messages);
    }
    // Returns the emptied keys.
    std::vector<std::uint64_t> finish(const std::vector<core::waiting_change>& changes) {
        answered<core::finish_waiting_call> request;
        request.changes = changes;
        REQUIRE(request.wait(store_->finish(request), side_) == core::status::ok);
        return request.emptied_keys;
    }
    std::vector<std::uint64_t> remove(const std::vector<core::waiting_message>& messages) {
        std::vector<core::waiting_change> changes;
        changes.reserve(messages.size());
        for (const core::waiting_message& message : messages) changes.push_back({change_kind::remove, message.id, message.key});
        return finish(changes);
    }
    std::vector<std::uint64_t> keys() {
        answered<core::waiting_keys_call> request;
        REQUIRE(request.wait(store_->load_keys(request), side_) == core::status::ok);
        return request.keys;
    }

    bool was_empty = false;

private:
    route_side side_;
    std::unique_ptr<sqlite_dead_letters> stores_;
    std::unique_ptr<core::waiting_store> store_;
};

struct waiting_file {
    scratch_folder folder;
    std::filesystem::path file = folder.path() / "letters.db";
};

}  // namespace

TEST_CASE_FIXTURE(waiting_file, "a waiting message comes back whole after a restart, and not before it is due") {
    std::vector<core::waiting_message> added;
    added.push_back(waiting_one("", UINT64_MAX, 100));
    added.push_back(waiting_one("", std::nullopt, 101));
    added[0].content.set("colour", "red").set_id({1, 2, 3});
    added[0].note = {.endpoint = "output", .error = "status 409", .attempts = 2, .receipts = "1:2", .is_past_input_steps = true};
    added[0].resume = std::string{"\0\xff", 2};
    added[1].content.set_no_payload();
    REQUIRE(waiting_route{file}.add_all(added).empty());

    waiting_route route{file};
    CHECK(route.take(99).empty());
    CHECK(!route.was_empty);
    CHECK(waiting_route(file, "order").take(101).empty());
    const auto taken = route.take(101);
    REQUIRE(taken.size() == 2);
    const core::message& first = taken[0].content.get();
    CHECK(!first.payload.is_null());
    CHECK(first.metadata.text() == added[0].content.get().metadata.text());
    CHECK(first.id == added[0].content.get().id);
    CHECK(taken[0].key == UINT64_MAX);
    CHECK(taken[0].resume == added[0].resume);
    CHECK(taken[0].note.error == "status 409");
    CHECK(taken[0].note.attempts == 2);
    CHECK(taken[0].note.receipts == "1:2");
    CHECK(taken[0].note.is_past_input_steps);
    CHECK(taken[1].content.get().payload.is_null());
    CHECK(!taken[1].key);

    CHECK(route.take(101).empty());
    CHECK(route.remove(taken) == std::vector<std::uint64_t>{UINT64_MAX});
    CHECK(route.take(101).empty());
    CHECK(route.was_empty);
}

TEST_CASE_FIXTURE(waiting_file, "random additions, attempts and restarts keep the order of each key and lose nothing") {
    std::mt19937 random{109};
    std::map<std::uint64_t, std::deque<std::pair<std::string, std::uint64_t>>> model;  // payloads and due times
    std::optional<waiting_route> route{std::in_place, file};
    for (std::uint64_t now = 1; now < 120; ++now) {
        std::vector<core::waiting_message> added;
        for (std::size_t count = random() % 5; count != 0; --count) {
            const std::string payload = std::to_string(now) + '.' + std::to_string(count);
            const core::waiting_message& message = added.emplace_back(waiting_one(payload, random() % 6, now + random() % 4));
            model[*message.key].emplace_back(payload, message.due_at);
        }
        REQUIRE(route->add_all(added).empty());
        if (random() % 10 == 0) {
            route->take(now);
            route.emplace(file);
        }

        std::set<std::uint64_t> due_keys;
        for (const auto& [key, queue] : model)
            if (queue.front().second <= now) due_keys.insert(key);
        std::set<std::uint64_t> taken_keys, failed_keys;
        std::vector<core::waiting_change> changes;
        for (const core::waiting_message& message : route->take(now, 6 + static_cast<std::uint32_t>(random() % 4))) {
            core::waiting_change& change = changes.emplace_back(change_kind::release, message.id, message.key, now + 3);
            taken_keys.insert(*message.key);
            if (failed_keys.contains(*message.key)) continue;
            auto& queue = model.at(*message.key);
            REQUIRE(message.content.get().payload.text() == queue.front().first);
            REQUIRE(queue.front().second <= now);
            change.what = random() % 4 == 0 ? change_kind::reschedule : change_kind::remove;
            if (change.what == change_kind::remove) {
                queue.pop_front();
            } else {
                queue.front().second = change.due_at;
                failed_keys.insert(*message.key);
            }
        }
        REQUIRE(taken_keys == due_keys);
        CHECK(route->finish(changes).size() == std::erase_if(model, [](const auto& entry) { return entry.second.empty(); }));
        REQUIRE(route->keys() == std::ranges::to<std::vector>(std::views::keys(model)));
    }
    const waiting_usage usage = waiting_archive{{file}}.usage_by_route().value().at(0);
    CHECK(usage.count == static_cast<std::uint64_t>(std::ranges::distance(std::views::join(std::views::values(model)))));
    CHECK(usage.behind == usage.count - model.size());
}

TEST_CASE_FIXTURE(waiting_file, "a message that is added while another process empties its key is not left behind") {
    constexpr std::size_t count = 60;
    waiting_route sender{file};
    std::jthread other_host{[this] {
        waiting_archive archive{{file}};
        for (std::size_t i = 0; i < count; ++i) {
            stored_waiting message;
            message.head.record.route = "orders";
            message.head.has_key = true;
            message.body.content.payload = std::to_string(i);
            CHECK(archive.append({&message, 1}).has_value());
        }
    }};
    waiting_texts sent;
    waiting_archive archive{{file}};
    const auto send_due = [&] {
        const auto due = archive.find_due("orders", {1, 10}, {}).value().messages;
        std::vector<std::int64_t> ids;
        ids.reserve(due.size());
        for (const stored_waiting& message : due) ids.push_back(message.head.record.id);
        if (!archive.change(ids, [](waiting_head&) { return waiting_archive::verdict::remove; })) return true;  // it lost every race
        for (const stored_waiting& message : due) sent.push_back(*message.body.content.payload);
        return !due.empty();
    };
    while (sent.size() < count / 2) send_due();
    other_host.join();
    while (send_due()) {}
    REQUIRE(sent.size() == count);
    for (std::size_t i = 0; i < count; ++i) CHECK(sent[i] == std::to_string(i));
}

TEST_CASE_FIXTURE(waiting_file, "a take keeps to its limits, but always gives the first due message") {
    waiting_route route{file};
    for (const char* payload : {"aaaa", "bbbb", "cccc"}) REQUIRE(route.add(payload, 1, 1).empty());
    const auto first = route.take(1, 10, 1);
    CHECK(payloads_of(first) == waiting_texts{"aaaa"});
    CHECK(route.take(1).empty());
    CHECK(route.remove(first).empty());
    CHECK(payloads_of(route.take(1, 1)) == waiting_texts{"bbbb"});
}

TEST_CASE_FIXTURE(waiting_file, "a full store refuses waiting messages until some have left, and still takes dead letters") {
    waiting_route route{file, "orders", 1000};
    REQUIRE(route.add(std::string(600, 'a'), 1, 1).empty());
    CHECK(route.add(std::string(600, 'b'), 2, 1).contains("have reached dead_letters.max_bytes"));
    route_side side;
    const auto stores = sqlite_dead_letters::open(file).value();
    CHECK(bury(*stores->open("orders", 1000, side.box, side.log), side, test_letters{1, 1}.letters) == core::status::ok);
    CHECK(letter_archive::open(file).value().purge({}).value() == 1);
    CHECK(route.remove(route.take(1)) == std::vector<std::uint64_t>{1});
    CHECK(route.add(std::string(600, 'b'), 2, 1).empty());
}

TEST_CASE_FIXTURE(waiting_file, "giving up a message that is being sent frees its key only when that attempt has ended") {
    waiting_route route{file};
    REQUIRE(route.add("first", 1, 1).empty());
    const auto taken = route.take(1);
    REQUIRE(route.add("second", 1, 1).empty());
    letter_filter first;
    first.limit = 1;
    CHECK(give_up_waiting({file}, first, 5).value() == 1);
    CHECK(stored(file).at(0).why == core::death::skipped);
    CHECK(letter_archive::open(file).value().content(1).value()->payload == "first");
    CHECK(route.take(1).empty());
    CHECK(route.finish({{change_kind::reschedule, taken.at(0).id, 1, 99}}).empty());
    CHECK(payloads_of(route.take(1)) == waiting_texts{"second"});
}

TEST_CASE_FIXTURE(waiting_file, "a message that cannot be decoded holds up only its own key, until it is given up") {
    for (const char* const table : {waiting_layout::heads, waiting_layout::bodies})
        for (const std::int64_t damaged : {1, 2}) {
            CAPTURE(std::string{table});
            CAPTURE(damaged);
            const std::filesystem::path own = folder.path() / ("letters" + std::to_string(std::strlen(table)) + std::to_string(damaged));
            waiting_route route{own};
            for (const char* const name : {"a1", "a2", "a3", "b1"}) REQUIRE(route.add(name, name[0], 1).empty());
            REQUIRE(file_tables{own}.transact({{server_verb::put, table, waiting_layout::id_key(damaged), "damaged"}}).has_value());
            const auto send_all = [&route] {
                waiting_texts sent;
                for (int poll = 0; poll < 6; ++poll) {
                    const auto taken = route.take(1, poll < 3 ? 1 : 10);
                    sent.append_range(payloads_of(taken));
                    route.remove(taken);
                }
                return sent;
            };
            CHECK(send_all() == (damaged == 1 ? waiting_texts{"b1"} : waiting_texts{"a1", "b1"}));
            CHECK(!route.was_empty);
            CHECK(waiting_archive{{own}}.list({}, 0, 10).value().back().record.id == 3);
            CHECK(rename_waiting({own}, "orders", "other").has_error());

            letter_filter named;
            named.ids = {damaged};
            CHECK(give_up_waiting({own}, named, 5).value() == 1);
            const std::string payload = std::string_view{table} == waiting_layout::heads ? "a" + std::to_string(damaged) : "damaged";
            CHECK(letter_archive::open(own).value().content(1).value()->payload == payload);
            CHECK(stored(own).at(0).route == "orders");
            CHECK(send_all() == (damaged == 1 ? waiting_texts{"a2", "a3"} : waiting_texts{"a3"}));
            CHECK(route.was_empty);
            CHECK(route.keys().empty());
            CHECK(waiting_archive{{own}}.usage_by_route().value().empty());
        }
}

TEST_CASE_FIXTURE(waiting_file, "a recovery keeps the readable waiting messages in the order of their keys") {
    constexpr std::size_t count = 200;
    const auto payload_of = [](std::size_t number) { return std::to_string(1000 + number) + std::string(500, 'x'); };
    std::vector<core::waiting_message> added;
    added.reserve(count);
    for (std::size_t i = 0; i < count; ++i) added.push_back(waiting_one(payload_of(i), 7, 1));
    REQUIRE(waiting_route{file}.add_all(added).empty());
    {
        std::fstream bytes{file, std::ios::in | std::ios::out | std::ios::binary};
        const std::string content{std::istreambuf_iterator<char>{bytes}, {}};
        bytes.seekp(static_cast<std::streamoff>(content.find(payload_of(count / 2)) / 4096 * 4096));
        bytes << std::string(64, '\x55');
    }
    const std::string warning = recover_letters(file);
    const waiting_texts payloads = payloads_of(waiting_route{file}.take(1));
    CHECK(warning.contains("Waiting messages may be lost too; " + std::to_string(payloads.size()) + " were recovered"));
    REQUIRE(payloads.size() > count - 10);
    CHECK(payloads.size() < count);
    CHECK(std::ranges::is_sorted(payloads));
    CHECK(recover_letters(file).empty());
}

TEST_CASE_FIXTURE(waiting_file, "the loss of a database with only waiting messages is reported") {
    REQUIRE(waiting_route{file}.add("first", 1, 1).empty());
    std::filesystem::remove(file);
    CHECK(recover_letters(file).contains("Waiting messages may be lost too; 0 were recovered"));
    CHECK(recover_letters(file).empty());
}

}  // namespace mqb::state
