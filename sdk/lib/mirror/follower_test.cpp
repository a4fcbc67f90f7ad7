#include "mirror/follower.hpp"

#include <doctest/doctest.h>

#include <ostream>
#include <utility>

namespace {

using namespace mqb;
using namespace mqb::mirror;

class memory_store final : public record_store {
public:
    std::vector<std::string> load(entry_kind kind) override {
        std::vector<std::string> found;
        for (const auto& [key, json] : entries_[kind]) found.push_back(json);
        return found;
    }
    void save(entry_kind kind, const std::string& key, const std::string& json) override { entries_[kind][key] = json; }
    void erase(entry_kind kind, const std::string& key) override { entries_[kind].erase(key); }

private:
    std::map<entry_kind, std::map<std::string, std::string>> entries_;
};

struct scripted_table final : target_table {
    table_survey survey() override { return facts; }
    definition_outcome define(const marker& notice) override {
        if (!notice.edits.empty()) effects += "alter";
        return {};
    }
    void drop() override { effects += "drop"; }
    void create_work_table(const marker& /*begin*/) override {}
    void drop_work_table() override {}
    difference_counts compare(const marker& /*end*/) override { return counts; }
    std::vector<std::string> extra_keys(std::size_t /*max_keys*/) override { return {}; }
    void repair(const marker& /*end*/, const repair_plan& plan, const saving_times& /*times*/) override {
        if (repair_error) throw sdk::failure(repair_error.value(), "no room");
        effects += plan.deletes ? "delete" : "upsert";
        last_plan = plan;
    }
    void save_all_rows(std::uint64_t /*time_ms*/, std::uint64_t earlier_ms) override { effects += earlier_ms == 0 ? "save" : "save again"; }

    table_survey facts;
    difference_counts counts{.source_rows = 5, .target_rows = 10, .extra = 5};
    std::optional<sdk::status> repair_error;
    std::string effects;
    repair_plan last_plan;
};

// The route restarts before each marker, so every decision rests on the stored record.
struct follower_fixture {
    void restart() {
        const auto ignore = [](const std::string&) {};
        route.emplace(policy, store, follower::environment{ignore, ignore, [this] { return now; }});
        route->open();
    }
    follower::table& table() { return route->enter("shop", "orders", "orders", target); }
    table_report status() { return route->status({}).tables.at(0); }

    // Returns what has happened to the table.
    std::string send(marker_kind kind) {
        if (restarts) restart();
        notice.kind = kind;
        route->follow(table(), notice, target);
        return std::exchange(target.effects, {});
    }
    void begin(pass_cause cause, pass_purpose purpose = pass_purpose::repair) {
        notice.pass += '1';
        notice.purpose = purpose;
        notice.causes = {cause};
        send(marker_kind::begin);
    }
    std::string pass(pass_cause cause = pass_cause::missed_changes, pass_purpose purpose = pass_purpose::repair) {
        begin(cause, purpose);
        return send(marker_kind::end);
    }
    void copy() {
        pass(pass_cause::schedule, pass_purpose::copy);
        target.facts.has_rows = true;
    }
    void announce_gap(pass_cause cause = pass_cause::lost_changes) {
        notice.causes = {cause};
        send(marker_kind::doubt);
    }

    repair_policy policy{.repairs = true};
    memory_store store;
    scripted_table target;
    marker notice{.origin = "first", .identity = {"table 1", "run 1"}};
    follower::clock::time_point now;
    std::optional<follower> route;
    bool restarts = true;
};

}  // namespace

TEST_CASE_FIXTURE(follower_fixture, "a pass goes to the work table, changes go to both, and its repeat does nothing") {
    copy();
    CHECK(status().state == table_state::in_step);
    begin(pass_cause::missed_changes);
    const row_message row{row_message::kind::snapshot_row, notice.pass};
    CHECK(status().state == table_state::copying);
    CHECK_FALSE(route->route(table(), row).table);
    CHECK(route->route(table(), row).work_table);
    CHECK(route->route(table(), {}).table);
    CHECK(route->route(table(), {}).work_table);
    CHECK(send(marker_kind::end) == "delete");
    send(marker_kind::begin);
    CHECK_FALSE(route->route(table(), row).table);
    CHECK_FALSE(route->route(table(), row).work_table);
    CHECK(send(marker_kind::end).empty());
    CHECK(status().result->outcome == verdict::repaired);
    CHECK(status().state == table_state::in_step);
}

TEST_CASE_FIXTURE(follower_fixture, "an incomplete pass changes nothing, and another is wanted") {
    copy();
    begin(pass_cause::request);
    SUBCASE("unknown") { notice.pass = "other"; }
    SUBCASE("a refused row") { CHECK(route->refuse(table(), {.pass = notice.pass}, "bad \xff value")); }
    SUBCASE("a restored target") { route->doubt_all("restored"); }
    SUBCASE("another partition") { target.facts.lane = "2"; }
    CHECK(send(marker_kind::end).empty());
    CHECK(status().state == table_state::in_doubt);
    CHECK_FALSE(status().wanted_pass.empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a skipped message puts its table in doubt, also after a restart") {
    copy();
    table_report named{.schema = "shop", .table = "orders"};
    SUBCASE("its metadata names the table") {}
    SUBCASE("it names none") { named = {}; }
    report announcement;
    announcement.skipped = named;
    (void)route->status(decode_report(encode_report(announcement)));
    restart();
    CHECK(status().state == table_state::in_doubt);
}

TEST_CASE_FIXTURE(follower_fixture, "a pass whose source hides rows changes nothing") {
    copy();
    begin(pass_cause::request);
    send(marker_kind::set_aside);
    CHECK(send(marker_kind::end).empty());
    CHECK(status().state == table_state::set_aside);
}

TEST_CASE_FIXTURE(follower_fixture, "an interrupted repair is repeated") {
    copy();
    target.repair_error = sdk::status::disconnected;
    CHECK_THROWS(pass());
    target.repair_error.reset();
    CHECK(send(marker_kind::end) == "delete");
}

TEST_CASE_FIXTURE(follower_fixture, "not even an operator repairs from another source, or one of several") {
    policy.repairs = false;
    copy();
    notice.consent.allows_mass_delete = true;
    SUBCASE("another origin") { notice.origin = "second"; }
    SUBCASE("another route") { target.facts.rival = "several"; }
    SUBCASE("no order") { target.facts.disorder = "concurrent"; }
    SUBCASE("two origins in one route") {
        notice.origin = "second";
        copy();
        notice.origin = "first";
    }
    CHECK(pass(pass_cause::request).empty());
    CHECK(status().result->outcome == verdict::unknown);
}

TEST_CASE_FIXTURE(follower_fixture, "another source stops a repairing route, unless the table is empty") {
    copy();
    notice.origin = "second";
    CHECK_THROWS(copy());
    target.facts.has_rows = false;
    copy();
    CHECK(pass() == "delete");
}

TEST_CASE_FIXTURE(follower_fixture, "only an operator deletes rows that may be the last copy") {
    policy.drops_tables = true;
    SUBCASE("held before") { target.facts = {.has_rows = true}; }
    SUBCASE("a released mirror") { target.facts = {.has_rows = true, .was_mirrored = true}; }
    SUBCASE("without the option") { policy.repairs = false; }
    SUBCASE("another writer") {
        copy();
        CHECK(pass(pass_cause::schedule) == "upsert");
    }
    SUBCASE("a migration that removes no rows") {
        copy();
        CHECK(pass(pass_cause::changed_rows) == "upsert");
    }
    SUBCASE("a rewound source") {
        copy();
        begin(pass_cause::rewound_source);
    }
    SUBCASE("a copy from an earlier place") {
        copy();
        target.facts.is_ahead = true;
    }
    copy();
    CHECK(send(marker_kind::drop).empty());
    CHECK(pass(pass_cause::replaced_table) == "upsert");
    CHECK(pass() == "upsert");
    CHECK(status().state == table_state::in_doubt);
    CHECK(status().wanted_pass.empty());
    CHECK(pass(pass_cause::request) == "delete");
    CHECK(status().state == table_state::in_step);
}

TEST_CASE_FIXTURE(follower_fixture, "an archive keeps its rows, and is in step") {
    SUBCASE("of deletes") { policy.ignores_deletes = true; }
    SUBCASE("of partitions") { policy.archives = true; }
    policy.drops_tables = true;
    copy();
    CHECK(pass(pass_cause::removed_partition) == "upsert");
    CHECK(pass(pass_cause::request) == "upsert");
    CHECK(status().result->kept == 5);
    CHECK(status().state == table_state::in_step);
    CHECK(send(marker_kind::drop).empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a pass that lacks rows deletes only if an operator accounts for them") {
    copy();
    notice.rows = 1;
    CHECK(pass(pass_cause::request) == "upsert");
    CHECK(status().result->outcome == verdict::unknown);
    SUBCASE("a filter") { target.facts.is_filtered = true; }
    SUBCASE("confirmed") { notice.consent.allows_mass_delete = true; }
    CHECK(pass() == "upsert");
    CHECK(pass(pass_cause::request) == "delete");
}

TEST_CASE_FIXTURE(follower_fixture, "deleting more than half needs a confirmation or a seen statement, each time") {
    copy();
    target.counts.extra = 6;
    CHECK(pass(pass_cause::request).empty());
    CHECK(pass(pass_cause::missed_changes).empty());
    SUBCASE("confirmed") { notice.consent.allows_mass_delete = true; }
    SUBCASE("a partition") { begin(pass_cause::removed_partition); }
    SUBCASE("a skipped truncate") {
        CHECK(route->refuse(table(), {}, "denied"));
        route->route(table(), {row_message::kind::truncate});
    }
    CHECK(pass() == "delete");
    notice.consent.allows_mass_delete = false;
    CHECK(pass().empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a table is set aside only if a pass can come, and failed passes back off") {
    restart();
    CHECK_FALSE(route->refuse(table(), {}, "denied"));
    copy();
    restarts = false;
    CHECK(route->refuse(table(), {}, "denied"));
    CHECK_FALSE(route->route(table(), {}).table);
    const std::string first = status().wanted_pass;
    CHECK(status().wanted_pass == first);
    target.repair_error = sdk::status::rejected;
    pass();
    CHECK(status().state == table_state::set_aside);
    CHECK(status().wanted_pass.empty());
    now += std::chrono::seconds(2);
    CHECK_FALSE(status().wanted_pass.empty());
    CHECK(status().wanted_pass != first);
    target.repair_error.reset();
    pass();
    CHECK(route->route(table(), {}).table);
}

TEST_CASE_FIXTURE(follower_fixture, "a second copy does not empty a table without a key") {
    target.facts.has_key = false;
    target.counts.has_key = false;
    copy();
    begin(pass_cause::schedule, pass_purpose::copy);
    CHECK_FALSE(route->route(table(), {row_message::kind::snapshot_row}).table);
    CHECK(send(marker_kind::end) == "delete");
}

TEST_CASE_FIXTURE(follower_fixture, "a copy without markers saves the rows that the table had before") {
    policy.repairs = false;
    bool saves = false;
    SUBCASE("an empty table") {}
    SUBCASE("the mirror's own rows") { target.facts.has_rows = target.facts.was_mirrored = true; }
    SUBCASE("other rows") { target.facts.has_rows = saves = true; }
    for (int run = 0; run < 2; ++run) {
        restart();
        CHECK((route->saving_time(table(), {row_message::kind::snapshot_row}) != 0) == saves);
        CHECK((route->saving_time(table(), {.precedes_rows = true}) != 0) == saves);
        CHECK(route->saving_time(table(), {}) == 0);
        target.facts.has_rows = target.facts.was_mirrored = true;
    }
}

TEST_CASE_FIXTURE(follower_fixture, "a truncate saves the rows of a table that has any") {
    const auto truncate = [&] {
        restart();
        route->save_truncated_rows(table(), {row_message::kind::truncate}, target);
        return std::exchange(target.effects, {});
    };
    CHECK(truncate().empty());
    copy();
    CHECK(truncate() == "save");
    CHECK(truncate() == "save again");
    policy.saves_rows = false;
    CHECK(truncate().empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a first copy is written directly, and saves the rows that it replaces until it ends") {
    bool saves = false;
    SUBCASE("an empty table") {}
    SUBCASE("saving is turned off") {
        target.facts.has_rows = true;
        policy.saves_rows = false;
    }
    SUBCASE("a table with rows") {
        target.facts.has_rows = true;
        saves = true;
    }
    begin(pass_cause::schedule, pass_purpose::copy);
    CHECK(route->route(table(), {row_message::kind::snapshot_row}).table);
    CHECK((route->saving_time(table()) != 0) == saves);
    CHECK(send(marker_kind::end).empty());
    CHECK(route->saving_time(table()) == 0);
}

TEST_CASE_FIXTURE(follower_fixture, "a redelivered migration does not undo later changes") {
    copy();
    notice.edits = {{column_edit::kind::drop, "note"}};
    CHECK(send(marker_kind::define) == "alter");
    target.facts.is_ahead = true;
    CHECK(send(marker_kind::define).empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a comparison starts no repair, and clears only the doubts from before it") {
    copy();
    CHECK(pass(pass_cause::schedule, pass_purpose::compare).empty());
    CHECK(status().state == table_state::in_doubt);
    CHECK(status().wanted_pass.empty());
    const verdict_writer early(store);
    route->doubt(table(), "a row is missing");
    early.write(store, "shop", "orders", {.outcome = verdict::equal});
    route->read_verdicts();
    CHECK(status().state == table_state::in_doubt);
    verdict_writer(store).write(store, "shop", "orders", {.outcome = verdict::equal});
    route->read_verdicts();
    CHECK(status().state == table_state::in_step);
}

TEST_CASE_FIXTURE(follower_fixture,
                  "without evidence that the source has moved forward, a repair only adds rows, and changes save theirs") {
    copy();
    target.counts.different = 2;
    SUBCASE("a restored server") { announce_gap(pass_cause::rewound_source); }
    SUBCASE("another table after a gap") {
        notice.identity.instance = "table 2";
        announce_gap();
    }
    SUBCASE("an unknown table after a gap") {
        notice.identity = {};
        announce_gap();
    }
    SUBCASE("a new copy from a restarted server") {
        notice.identity.server_run = "run 2";
        begin(pass_cause::schedule, pass_purpose::copy);
        CHECK_FALSE(route->route(table(), {row_message::kind::snapshot_row}).table);
    }
    CHECK(route->saving_time(table()) != 0);
    CHECK(pass(pass_cause::lost_changes) == "upsert");
    CHECK_FALSE(target.last_plan.overwrites);
    CHECK(status().state == table_state::in_doubt);
    CHECK(route->saving_time(table()) != 0);

    CHECK(pass(pass_cause::request) == "delete");
    CHECK(target.last_plan.overwrites);
    CHECK(target.last_plan.saves_extra);
    CHECK(target.last_plan.saves_different);
    CHECK(status().state == table_state::in_step);
    CHECK(route->saving_time(table()) == 0);
}

TEST_CASE_FIXTURE(follower_fixture, "a gap in the log of the same table is repaired, and the rows are saved unless that is turned off") {
    bool saves = false;
    SUBCASE("by default") { saves = true; }
    SUBCASE("by the option") { policy.saves_rows = false; }
    SUBCASE("by the flag") { notice.consent.skips_saving = true; }
    copy();
    target.counts.different = 2;
    notice.identity.server_run = "run 2";
    announce_gap();
    CHECK(route->saving_time(table()) == 0);
    CHECK(pass(pass_cause::lost_changes) == "delete");
    CHECK(target.last_plan.overwrites);
    CHECK(target.last_plan.saves_extra == saves);
    CHECK(target.last_plan.saves_different == saves);
}

TEST_CASE_FIXTURE(follower_fixture, "only the differences that a statement explains are not saved") {
    copy();
    target.counts = {.source_rows = 10, .target_rows = 15, .extra = 5, .different = 1};
    pass(pass_cause::removed_partition);
    CHECK_FALSE(target.last_plan.saves_extra);
    CHECK(target.last_plan.saves_different);
    pass(pass_cause::replaced_table);
    CHECK(target.last_plan.saves_extra);

    target.counts = {.source_rows = 10, .target_rows = 10, .different = 9};
    pass(pass_cause::changed_rows);
    CHECK(target.last_plan.overwrites);
    CHECK_FALSE(target.last_plan.saves_different);
    target.counts.different = 1;
    pass(pass_cause::changed_rows);
    CHECK(target.last_plan.saves_different);
}

TEST_CASE_FIXTURE(follower_fixture, "another route's rows stay after a gap, also once that route is removed, but follow a migration") {
    policy.other_writers = {"load:public.Orders"};
    copy();
    policy.other_writers.clear();
    target.counts.different = 5;
    announce_gap();
    CHECK(pass(pass_cause::lost_changes) == "upsert");
    CHECK_FALSE(target.last_plan.overwrites);
    CHECK(pass(pass_cause::changed_rows) == "upsert");
    CHECK(target.last_plan.overwrites);
    CHECK(target.last_plan.saves_different);
}

TEST_CASE_FIXTURE(follower_fixture, "only a row filter that has changed keeps a repair from deleting") {
    notice.row_filter = "first";
    copy();
    CHECK(pass() == "delete");
    notice.row_filter = "second";
    CHECK(pass() == "upsert");
    CHECK(pass(pass_cause::request) == "delete");
    CHECK(pass() == "delete");
}

TEST_CASE_FIXTURE(follower_fixture, "an archive saves its extra rows before the doubt about a restore ends") {
    policy.ignores_deletes = true;
    copy();
    announce_gap(pass_cause::rewound_source);
    CHECK(pass(pass_cause::rewound_source) == "upsert");
    CHECK(target.last_plan.saves_extra);
    CHECK(status().state == table_state::in_step);
}

TEST_CASE_FIXTURE(follower_fixture, "a comparison does not end the doubt about a restore, but asks for a pass that can") {
    copy();
    announce_gap(pass_cause::rewound_source);
    verdict_writer(store).write(store, "shop", "orders", {.outcome = verdict::equal});
    route->read_verdicts();
    CHECK(route->saving_time(table()) != 0);
    CHECK_FALSE(status().wanted_pass.empty());
}

TEST_CASE_FIXTURE(follower_fixture, "a repair that keeps failing like a lost connection sets only its table aside") {
    copy();
    restarts = false;
    target.repair_error = sdk::status::disconnected;
    begin(pass_cause::replaced_table);
    for (int attempt = 0; attempt < 3; ++attempt) {
        CHECK_THROWS(send(marker_kind::end));
        route->open();
    }
    CHECK(send(marker_kind::end).empty());
    CHECK(status().state == table_state::set_aside);
    CHECK(status().reason.starts_with("no room"));
}
