#include "change_planner.hpp"

#include "dialects/dialects.hpp"

#include <mqb/sdk/metadata_writer.hpp>
#include <mqb/sdk/option_parse.hpp>
#include <mqb/sdk/testing/host.hpp>

#include <doctest/doctest.h>

using namespace mqb;
using namespace mqb::sqlx;

namespace {

// Separated by spaces.
std::vector<std::string> words_of(std::string_view text) { return text.empty() ? std::vector<std::string>{} : broker::split(text, ' '); }

// `facts` are words that describe the table items(id, name, stock) and its database:
//   keyless, identity, required     its definition
//   stored, children, cascades      what the lookups find
//   first                           a repeated message would be recognized
class planning final : private table_lookup {
public:
    planning(std::string_view options, std::string_view facts, const dialect& language = postgres_dialect())
        : facts_(words_of(facts)),
          options_(sdk::parse_config<config>(
              sdk::join(R"({"url":"postgres://db","table":"items","columns":"auto")", options.empty() ? "" : ",", options, '}'))),
          planner_(sdk::host_ref(&host_), options_, language, *this) {
        table_description table{"items", {}, {}, {}, {"public", "items"}};
        table.columns = {{.name = "id", .kind = type::integer, .declared_type = "integer", .is_always_identity = has("identity")},
                         {.name = "name", .declared_type = "text", .is_nullable = !has("required")},
                         {.name = "stock", .kind = type::integer, .declared_type = "integer"}};
        if (!has("keyless")) {
            table.primary_key = {"id"};
            table.unique_keys = {{"id"}};
        }
        const bool prefers_own_key = options_.mirror || options_.format == changes::format::debezium;
        planner_.adopt(std::make_shared<const target_table>(std::move(table), options_, prefers_own_key));
    }

    // The actions, or the reason for a rejection. `metadata` has words of the form KEY=VALUE. No payload is a tombstone.
    std::string plan(std::string_view metadata, std::string_view payload) {
        constexpr std::string_view names[] = {"insert",   "insert_missing", "update",       "move",        "remove_old",
                                              "remove",   "remove_all",     "find",         "save",        "save_old",
                                              "save_all", "find_equal",     "update_equal", "remove_equal"};
        std::vector<std::string> actions;
        try {
            for (const row_action action : planner_.plan(read(metadata, payload))) actions.emplace_back(names[static_cast<int>(action)]);
        } catch (const sdk::failure& error) {
            CHECK(error.answer == sdk::status::rejected);
            return sdk::join("rejected: ", error.what());
        }
        return joined(actions, " ");
    }

    bool bypasses_cascades(std::string_view metadata) { return planner_.bypasses_cascades(read(metadata, R"({"id":1})")); }
    const change_planner& planner() const { return planner_; }
    std::string warnings() {
        std::string all;
        for (const auto& event : host_.events())
            if (event.kind == MQB_WARN) all += event.text + '\n';
        return all;
    }

private:
    outgoing read(std::string_view metadata, std::string_view payload) {
        metadata_ = {};
        for (const std::string& entry : words_of(metadata))
            metadata_.text(entry.substr(0, entry.find('=')), entry.substr(entry.find('=') + 1));
        message_.payload = payload.empty() ? mqb_buffer{} : sdk::borrowed(payload);
        message_.metadata = metadata_.view().raw();
        const sdk::message_view message(&message_);
        return {1, 1, message, reader_.read(message), reader_};
    }

    bool has(std::string_view fact) const { return std::ranges::count(facts_, fact) != 0; }
    bool has_stored_row(row_action /*search*/) override { return has("stored"); }
    bool has_children(const outgoing& /*item*/) override { return has("children"); }
    bool has_cascading_key() override { return has("cascades"); }
    bool excludes_repeats() const override { return has("first"); }
    bool extend(const outgoing& /*item*/, field_span /*fields*/, std::string_view /*key*/) override { return false; }
    bool refresh(const outgoing& /*item*/) override { return false; }

    std::vector<std::string> facts_;
    sdk::testing::host host_;
    config options_;
    changes::reader reader_{options_.format};
    sdk::metadata_block metadata_;
    mqb_message message_{};
    change_planner planner_;
};

struct plan_example {
    std::string_view options, facts, metadata, payload;
    std::string_view outcome;       // a rejection needs only to begin with it
    std::string_view warning = {};  // a part of the only warning
};

void check_plans(std::initializer_list<plan_example> examples) {
    for (const plan_example& example : examples) {
        INFO(sdk::join(example.options, " | ", example.facts, " | ", example.metadata, " | ", example.payload));
        planning subject(example.options, example.facts);
        const std::string outcome = subject.plan(example.metadata, example.payload);
        CHECK((example.outcome.starts_with("rejected") ? outcome.substr(0, example.outcome.size()) : outcome) == example.outcome);
        const std::string warnings = subject.warnings();
        INFO(warnings);
        CHECK(std::ranges::count(warnings, '\n') == (example.warning.empty() ? 0 : 1));
        CHECK(warnings.find(example.warning) != std::string::npos);
    }
}

constexpr std::string_view keyed = R"("key":"id")", mirrored = R"("mirror":true)", from_debezium = R"("format":"debezium")";
constexpr std::string_view applying_deletes = R"("key":"id","on_delete":"delete")", ignoring_deletes = R"("key":"id","on_delete":"ignore")";
constexpr std::string_view whole_row = R"({"id":2,"name":"a","stock":5})", partial_row = R"({"id":2,"stock":5})", key_only = R"({"id":2})";
constexpr std::string_view inserted = "postgres.operation=insert", updated = "postgres.operation=update";
constexpr std::string_view deleted = "postgres.operation=delete", truncated = "postgres.operation=truncate";

}  // namespace

TEST_CASE("a record is inserted, unless it lacks a required column and may only update a row") {
    check_plans({
        {"", "", "", whole_row, "insert"},
        {"", "required", "", partial_row, "insert"},
        {keyed, "", "", partial_row, "insert"},
        {keyed, "required", "", whole_row, "insert"},
        {keyed, "required", "", partial_row, "update insert_missing"},
        {keyed, "", "", R"({"name":"a"})", "rejected: the message has no value for the key column"},
        {keyed, "", "", R"({"id":2,"colour":1})", "rejected: the table items has no column"},
        {R"("on_unknown_field":"warn")", "", "", R"({"id":2,"colour":1})", "insert", "is dropped"},
        {mirrored, "", "", R"({"id":2,"colour":1})", "rejected: the table items has no column"},
        {R"("mirror":true,"on_unknown_field":"warn")", "", "", R"({"id":2,"colour":1})", "insert", "is dropped"},
        {R"("on_unknown_field":"reject")", "", "", R"({"id":2,"colour":1})", "rejected: the table items has no column"},
    });
}

TEST_CASE("a row is deleted only where the options ask for it") {
    constexpr std::string_view from_mongodb = "mongodb.operation=delete", tombstone = R"(key={"id":2})";
    check_plans({
        {keyed, "", deleted, key_only, "remove"},
        {mirrored, "", deleted, key_only, "remove"},
        {applying_deletes, "", deleted, key_only, "remove"},
        {ignoring_deletes, "", deleted, key_only, ""},
        {"", "", deleted, key_only, "insert"},
        {keyed, "", deleted, R"({"name":"a"})", "rejected: the message has no value for the key column"},
        {R"("key_from":"none")", "", deleted, key_only, "rejected: key_from: a delete cannot find its row"},
        {R"("key_from":"none","on_delete":"ignore")", "", deleted, key_only, ""},
        {keyed, "", from_mongodb, key_only, "insert", "its row stays"},
        {applying_deletes, "", from_mongodb, key_only, "remove"},
        {mirrored, "", from_mongodb, key_only, "remove"},
        {keyed, "", tombstone, "", "rejected: the message is a tombstone"},
        {mirrored, "", tombstone, "", "rejected: the message is a tombstone"},
        {applying_deletes, "", tombstone, "", "remove"},
        {R"("on_delete":"delete")", "", tombstone, "", "rejected: the message is a tombstone"},
        {ignoring_deletes, "", tombstone, "", ""},
        {from_debezium, "", tombstone, "", ""},
        {from_debezium, "", "", R"({"op":"d","before":{"id":2},"source":{"connector":"mysql"}})", "remove"},
    });
}

TEST_CASE("a table is emptied only where the options ask for it") {
    constexpr std::string_view own_partition = "postgres.operation=truncate postgres.partition=true postgres.table=items";
    constexpr std::string_view other_partition = "postgres.operation=truncate postgres.partition=true postgres.table=items_2026";
    check_plans({
        {keyed, "", truncated, "{}", "rejected: the source table was truncated"},
        {R"("on_truncate":"delete")", "", truncated, "{}", "remove_all"},
        {R"("on_truncate":"ignore")", "", truncated, "{}", ""},
        {mirrored, "", truncated, "{}", "remove_all"},
        {R"("mirror":true,"on_truncate":"reject")", "", truncated, "{}", "rejected: the source table was truncated"},
        {R"("mirror":true,"on_truncate":"ignore")", "", truncated, "{}", ""},
        {mirrored, "", own_partition, "{}", "remove_all"},
        {mirrored, "", other_partition, "{}", "rejected: a partition of the source table was truncated"},
        {mirrored, "keyless", "postgres.operation=insert cdc.snapshot_restart=true", whole_row, "remove_all insert"},
        {from_debezium, "keyless", "cdc.snapshot_restart=true", R"({"op":"r","after":{"id":2},"source":{"connector":"mysql"}})", "insert"},
    });
}

TEST_CASE("a key change moves the row, and removes the old one if it could be left over") {
    constexpr std::string_view moved = R"(postgres.operation=update postgres.old_key={"id":1})";
    constexpr std::string_view first_half = R"(postgres.operation=delete postgres.new_key={"id":3})";
    constexpr std::string_view direct_first_half = R"(postgres.operation=delete postgres.new_key={"id":3} mqb.src.cdc=x)";
    check_plans({
        {keyed, "", updated, whole_row, "insert"},
        {keyed, "", R"(postgres.operation=update postgres.old_row={"id":2})", whole_row, "insert"},
        {keyed, "", R"(mysql.operation=update mysql.old_row={"id":1})", whole_row, "move remove_old insert"},
        {keyed, "", moved, whole_row, "move remove_old insert"},
        {mirrored, "first", moved, whole_row, "move remove_old insert"},
        {mirrored, "cascades", moved, whole_row, "move remove_old insert"},
        {mirrored, "first cascades", moved, whole_row, "move insert"},
        {ignoring_deletes, "", moved, whole_row, "insert"},
        {keyed, "identity", moved, whole_row, "remove_old insert", "is deleted and inserted"},
        {keyed, "identity children", moved, whole_row, "rejected: the key of items cannot be updated"},
        {keyed, "", R"(postgres.operation=update postgres.old_key={"id":1} postgres.old_key_deleted=true)", whole_row, "insert"},
        {mirrored, "", first_half, key_only, "remove"},
        {mirrored, "children", first_half, key_only, "move remove_old"},
        {mirrored, "", direct_first_half, key_only, "move remove_old"},
        {keyed, "", direct_first_half, key_only, "remove"},
    });
}

TEST_CASE("a change that omits a large value never inserts a row") {
    constexpr std::string_view omitting = R"(postgres.operation=update postgres.unchanged=["name"])";
    constexpr std::string_view placeholder =
        R"({"op":"c","after":{"id":2,"name":"__debezium_unavailable_value"},"source":{"connector":"postgresql"}})";
    check_plans({
        {keyed, "stored", omitting, partial_row, "update"},
        {keyed, "", omitting, partial_row, "update", "lacks its row"},
        {mirrored, "", omitting, partial_row, "update"},
        {from_debezium, "stored first", R"(__debezium.oldkey={"id":1})", placeholder, "update"},
        {from_debezium, "first", R"(__debezium.oldkey={"id":1})", placeholder, "rejected: the event creates a row without the value of"},
        {mirrored, "", "postgres.operation=insert cdc.snapshot_pending=true", whole_row, ""},
    });
}

TEST_CASE("without a key, a change applies to one row that equals its old row") {
    constexpr std::string_view with_old_row = R"(postgres.operation=update postgres.old_row={"id":1})";
    check_plans({
        {mirrored, "keyless", inserted, whole_row, "insert"},
        {mirrored, "keyless stored", with_old_row, whole_row, "update_equal"},
        {mirrored, "keyless stored", deleted, whole_row, "remove_equal"},
        {mirrored, "keyless", with_old_row, whole_row, "", "no row of items equals its old row"},
        {mirrored, "keyless", deleted, whole_row, "", "no row of items equals its old row"},
        {mirrored, "keyless stored", updated, whole_row, "rejected: the table items has no primary key, and the update lacks"},
        {mirrored, "keyless", R"(postgres.operation=insert postgres.key={"id":2})", whole_row,
         "rejected: the table items has no primary key; give it"},
    });
}

TEST_CASE("a move has the old key in the old row and the new key in the row") {
    planning subject(keyed, "");
    subject.plan(R"(postgres.operation=update postgres.old_key={"id":1})", whole_row);
    CHECK(subject.planner().old_row().cells[0].data == "1");
    CHECK(subject.planner().row().cells[0].data == "2");
}

TEST_CASE("a truncate behind a later change is rejected") {
    planning subject(mirrored, "");
    CHECK(subject.plan("postgres.operation=insert postgres.lsn=0/20", whole_row) == "insert");
    CHECK(subject.plan("postgres.operation=truncate postgres.lsn=0/10", "{}").starts_with("rejected: the truncate arrived behind"));
    CHECK(subject.plan("postgres.operation=truncate postgres.lsn=0/30", "{}") == "remove_all");
}

TEST_CASE("the changes of a second source table are rejected, unless a route that is no mirror gives both one name") {
    for (const std::string_view options : {mirrored, keyed}) {
        planning subject(options, "");
        CHECK(subject.plan("postgres.operation=insert postgres.table=a cdc.table=a", whole_row) == "insert");
        CHECK(subject.plan("postgres.operation=delete postgres.table=b cdc.table=b", key_only).starts_with("rejected: changes of both"));
        CHECK((subject.plan("postgres.operation=delete postgres.table=b cdc.table=a", key_only) == "remove") == (options == keyed));
    }
}

TEST_CASE("a field that a captured document lacks is cleared only in a column that comes from the source") {
    const auto writes_name = [](std::string_view options, std::string_view facts, std::string_view metadata) {
        planning subject(options, facts);
        subject.plan(metadata, partial_row);
        return subject.planner().row().has(1);
    };
    constexpr std::string_view replaced = "mongodb.operation=replace";
    constexpr std::string_view created = R"("key":"id","create":true)";
    CHECK(writes_name(created, "", replaced));
    CHECK(writes_name(R"("key":"id","fields":["name"])", "", replaced));
    CHECK(writes_name(R"("key":"id","on_removed_field":"clear")", "", replaced));
    CHECK_FALSE(writes_name(R"("key":"id","create":true,"on_removed_field":"keep")", "", replaced));
    CHECK(planning(keyed, "").plan(replaced, partial_row).starts_with("rejected: the document has no field"));
    CHECK_FALSE(writes_name(created, "", updated));
    CHECK_FALSE(writes_name(created, "required", replaced));
    CHECK_FALSE(writes_name(R"("key":"id","fields":["stock"])", "", replaced));
}

TEST_CASE("cascades are bypassed where MySQL has not run them, and on PostgreSQL only for a table with children") {
    constexpr std::string_view unchecked = "mysql.operation=delete mysql.foreign_key_checks=false";
    CHECK(planning(mirrored, "", mariadb_dialect()).bypasses_cascades(unchecked));
    CHECK(planning(mirrored, "", sqlite_dialect()).bypasses_cascades("mysql.operation=truncate"));
    CHECK_FALSE(planning(mirrored, "", mariadb_dialect()).bypasses_cascades("mysql.operation=delete"));
    CHECK_FALSE(planning(mirrored, "", mariadb_dialect()).bypasses_cascades(truncated));
    CHECK_FALSE(planning(mirrored, "").bypasses_cascades(unchecked));
    CHECK(planning(mirrored, "children").bypasses_cascades(unchecked));
}
