// The entries of a store with a write log, compared with a map through merges, rollbacks and crashes.
#include "entries.hpp"

#include <doctest/doctest.h>

#include <unistd.h>

#include <random>

namespace {

using namespace mqb;
using namespace mqb::sqlite;

using found_entries = std::map<std::string, std::string>;

// Destroying it merges nothing, like a crash.
struct open_store {
    explicit open_store(const std::filesystem::path& path) : file(path) {}

    connection& with_tables() {
        file.run(R"(PRAGMA journal_mode = WAL; PRAGMA synchronous = OFF;
            CREATE TABLE IF NOT EXISTS mqb_store AS SELECT 1 AS format;
            CREATE TABLE IF NOT EXISTS mqb_entries(key BLOB PRIMARY KEY, version INTEGER, expires INTEGER, value BLOB) WITHOUT ROWID)");
        return file;
    }

    found_entries apply(std::int32_t verb, const std::string& key, const std::string& value = {}, std::uint64_t expiry_ms = 0) {
        mqb_store_entry entry{};
        entry.verb = verb;
        entry.key = sdk::text_of(key);
        entry.value = sdk::borrowed(value);
        entry.expiry_ns = expiry_ms * 1'000'000;
        entry.limit = scan_limit;
        mqb_outcome outcome{};
        struct collecting : mqb_apply {
            found_entries all;
        } call{};
        call.entries = mqb_list_of(&entry, 1, sizeof entry);
        call.outcomes = mqb_list_of(&outcome, 1, sizeof outcome);
        call.found = [](mqb_apply* self, std::uint32_t, auto name, const mqb_buffer* bytes, std::uint64_t, std::uint64_t) {
            static_cast<collecting*>(self)->all.emplace(sdk::view(name), sdk::view(*bytes));
        };
        keys.apply("1:", sdk::store_entry{call, 0});
        return call.all;
    }

    [[nodiscard]] std::uint64_t number(const char* query) const { return statement(file, query)().number(0); }

    static constexpr std::uint32_t scan_limit = 7;
    connection file;
    write_log log{with_tables(), {.path = {}, .table = {}, .mode = {}, .max_bytes = 1U << 30, .cache_bytes = 2U << 20}, true};
    entries keys{file, log, true};
};

struct scratch_folder {
    ~scratch_folder() { std::filesystem::remove_all(path); }
    std::filesystem::path path = std::filesystem::temp_directory_path() / ("mqb-write-log-" + std::to_string(::getpid()));
};

using model = std::map<std::string, stored_entry>;

found_entries live_entries(const model& all, const std::string& prefix, std::uint64_t now) {
    found_entries found;
    for (auto one = all.lower_bound(prefix); one != all.end() && one->first.starts_with(prefix); ++one)
        if (one->second.is_live_at(now) && found.size() < open_store::scan_limit) found.emplace(one->first, one->second.value);
    return found;
}

}  // namespace

TEST_CASE("a store with a write log behaves like a map through merges, rollbacks and crashes") {
    const scratch_folder folder;
    std::optional<open_store> store{std::in_place, folder.path / "store"};
    std::mt19937_64 dice{113};
    model expected;
    std::uint64_t crashes_with_log = 0;
    std::uint64_t most_rows = 0;
    constexpr std::uint64_t transactions = 400;
    constexpr std::uint64_t operations = 200;
    const auto key_of = [](std::uint64_t number) { return std::to_string(100'000 + number); };
    constexpr std::uint64_t key_count = 20'000;
    for (std::uint64_t now = 1; now <= transactions; ++now) {
        model before;
        store->log.prepare_for(operations * 40);
        store->file.run("BEGIN");
        store->keys.begin(now, now);
        for (std::uint64_t i = 0; i < operations; ++i) {
            // Few keys at times, so that only the length of the log causes merges.
            const std::string key = key_of(dice() % (now > 150 && now < 280 ? 500 : key_count));
            stored_entry& entry = expected[key];
            before.emplace(key, entry);
            const std::uint64_t expiry = dice() % 3 == 0 ? 1 + dice() % 60 : 0;
            const std::uint64_t choice = dice() % 20;
            if (choice < 13) {
                entry = {std::string(40, 'v') + std::to_string(dice()), now, expiry == 0 ? 0 : now + expiry};
                store->apply(MQB_PUT, key, entry.value, expiry);
            } else if (choice < 15) {
                entry = {};
                store->apply(MQB_DELETE, key);
            } else if (choice < 17) {
                if (entry.is_live_at(now)) entry.expires = expiry == 0 ? 0 : now + expiry;
                store->apply(MQB_RENEW, key, {}, expiry);
            } else {
                const std::string prefix = choice == 19 ? key.substr(0, 5) : key;
                REQUIRE(store->apply(choice == 19 ? MQB_SCAN : MQB_GET, prefix) == live_entries(expected, prefix, now));
            }
        }
        store->keys.sweep(operations);
        if (now % 7 == 0) {
            store->file.run("ROLLBACK");
            store->keys.rolled_back();
            for (const auto& [key, entry] : before) expected[key] = entry;
        } else {
            store->file.run("COMMIT");
            store->keys.committed();
        }
        if (store->log.is_active()) most_rows = std::max(most_rows, store->number("SELECT count(*) FROM mqb_log"));
        if (now != 140 && now != 330 && now != 370) continue;
        crashes_with_log += store->number("SELECT format FROM mqb_store") == logging_format ? 1U : 0U;
        store.emplace(folder.path / "store");
        CHECK(store->number("SELECT format FROM mqb_store") == merged_format);
    }
    CHECK(crashes_with_log == 3);
    CHECK(most_rows < 30'000);
    store->log.merge_all();
    CHECK(store->number("SELECT count(*) FROM sqlite_schema WHERE name = 'mqb_log'") == 0);
    for (std::uint64_t number = 0; number < key_count; ++number)
        REQUIRE(store->apply(MQB_GET, key_of(number)) == live_entries(expected, key_of(number), transactions));
}

TEST_CASE("a scan of the log stops at the end of its prefix") {
    const scratch_folder folder;
    open_store store{folder.path / "store"};
    const auto transact = [&store](const auto& work) {
        store.log.prepare_for(1);
        store.file.run("BEGIN");
        work();
        store.file.run("COMMIT");
        store.log.committed();
    };
    transact([&store] { store.log.write("0:many pages", 1, 0, std::string(1U << 20, 'v')); });
    transact([&store] {
        for (const char* const key : {"1:a", "1:b", "2:a"}) store.log.write(key, 2, 0, "v");
    });
    REQUIRE(store.log.is_active());
    write_log::entry_map found;
    store.log.collect("1:", "1:b", 1, open_store::scan_limit, found);
    REQUIRE(found.size() == 1);
    CHECK(found.contains("1:b"));
}
