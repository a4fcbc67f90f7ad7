#include "table_repair.hpp"

#include "key_suspension.hpp"
#include "saved_rows.hpp"
#include "syntax.hpp"

namespace mqb::sqlx::repair {

namespace {

// A foreign key that refers to the repaired table.
struct child_key {
    constraint_id id;
    std::vector<std::string> join_terms = {};  // of the child `c` and the parent `t`
    std::vector<column> written = {};          // the referred columns that a repair can change
};

std::vector<child_key> child_keys_of(connection& database, const table_pair& tables) {
    const dialect& language = database.language;
    std::vector<child_key> keys;
    for (const auto& row : database.rows(syntax::of(language).children_query(tables.target))) {
        const constraint_id id{{row[0], row[1]}, row[2]};
        if (keys.empty() || keys.back().id != id) keys.push_back({id});
        keys.back().join_terms.push_back(sdk::join("t.", language.quote(row[4]), " = c.", language.quote(row[3])));
        const column* const referred = tables.target.find(row[4]);
        if (referred != nullptr && referred->is_generated) keys.back().written = tables.compared;
        if (referred != nullptr && std::ranges::count(tables.compared, *referred) != 0) keys.back().written.push_back(*referred);
    }
    return keys;
}

// Deletes come first and inserts last, so that unique values are free when they are needed.
// A row is displaced if it must stay, but cannot stay in place: it is copied with the target's own columns, deleted and inserted again.
// That applies to rows that exchange unique values, and to those of which a table without a key has too many copies.
class repairer {
public:
    repairer(const table_diff& differences, const mirror::repair_plan& plan, std::uint64_t time_ms)
        : database_(differences.database()), tables_(differences.tables()), counts_(differences.count()),
          removes_(plan.deletes && counts_.extra > 0), overwrites_(plan.overwrites && counts_.different > 0),
          saves_extra_(plan.saves_extra && counts_.extra > 0), saves_different_(plan.saves_different && overwrites_),
          saved_(database_, tables_.target, tables_.key, time_ms) {
        for (const column& member : tables_.target.columns)
            if (!member.is_generated) stored_.push_back(member);
        for (const column& member : tables_.compared) {
            if (!member.is_always_identity)
                assignable_.push_back(member);
            else if (std::ranges::count(tables_.key, member) == 0)
                displaces_different_ = true;
        }
    }

    repair_outcome run() {
        if (!removes_ && !overwrites_ && !saves_extra_ && counts_.missing == 0) return {};
        if (tables_.key.empty() && !tables_.work.primary_key.empty() && counts_.extra > 0 && !removes_)
            throw sdk::rejected("the rows of ", tables_.target.sql_name, " lack the source's key (", joined(tables_.work.primary_key),
                                "), so they cannot be repaired without deletes; fill these columns, or empty the table, which loses the "
                                "rows that only it has");
        const bool saves = saves_extra_ || saves_different_;
        try {
            if (saves) save_rows();
            while (!attempt()) {}
        } catch (const sdk::failure& failure) {
            // Unless the connection was lost, the table certainly still has these rows.
            if (has_created_saved_ && failure.answer != sdk::status::disconnected) saved_.drop();
            throw;
        }
        validate_suspended_keys(database_, tables_.target);
        return {orphaned_, saves ? std::optional(saved_.report()) : std::nullopt};
    }

private:
    // Without a key, only the surplus copies of a row are extra.
    void save_rows() try {
        has_created_saved_ = saved_.create();
        if (saves_different_) run_once(database_, sdk::join(saved_.insertion(), " AND ", differs_in(tables_.compared)));
        if (!saves_extra_) return;
        const std::string surplus = copies(tables_.target_rows, stored_, "mqb_target > mqb_source", "mqb_target - mqb_source");
        run_once(database_, tables_.key.empty() ? saved_.insertion_of(surplus) : sdk::join(saved_.insertion(), " AND ", is_extra()));
    } catch (const sdk::failure& failure) { throw sdk::failure(failure.answer, mirror::saving_failure_text(failure.what())); }

    // False: it was rolled back, and the next attempt avoids the cause.
    bool attempt() {
        inspect_children();
        const std::vector<std::string> statements = tables_.key.empty() ? plan_for_multisets() : plan_by_key();
        try {
            run_without_keys(database_, suspended_, statements);
            return true;
        } catch (const sql_error& error) {
            if (error.answer != sdk::status::rejected) throw;
            if (error.violates_foreign_key && suspend_own_keys()) return false;
            if (!overwrites_ || std::exchange(displaces_different_, true)) throw;
            return false;
        }
    }

    // Conditions on `t`.
    std::string is_extra() const {
        if (!tables_.key.empty()) return sdk::join("NOT EXISTS (SELECT 1 FROM ", work_, " w WHERE ", sql_.same_key(tables_.key), ')');
        return sdk::join("EXISTS (SELECT 1 FROM ", tables_.suspects, " s WHERE mqb_id = ", sql_.digest("t", tables_.compared),
                         " AND mqb_target > mqb_source)");
    }
    std::string differs_in(columns compared) const {
        return sdk::join("EXISTS (SELECT 1 FROM ", work_, " w WHERE ", sql_.same_key(tables_.key), " AND ", sql_.differ(compared), ')');
    }

    void inspect_children() {
        for (const child_key& key : child_keys_of(database_, tables_)) {
            const bool loses_parents = removes_ && has_children(key, is_extra());
            const columns changed = displaces_different_ ? tables_.compared : key.written;
            if (loses_parents || (overwrites_ && !changed.empty() && has_children(key, differs_in(changed)))) suspend(key.id);
            const table_id& child = key.id.table;
            const bool is_other_table = child != tables_.target.location && !child.name.starts_with("mqb_");
            if (loses_parents && is_other_table && std::ranges::count(orphaned_, child) == 0) orphaned_.push_back(child);
        }
    }

    // A child that the user may not read counts as having such rows.
    bool has_children(const child_key& key, const std::string& parents) {
        const std::string child = sql_.language.quote_table(key.id.table.text());
        const std::string pairs = sdk::join(tables_.target_rows, " t JOIN ", child, " c ON ", joined(key.join_terms, " AND "));
        try {
            return run_once(database_, sdk::join("SELECT count(*) FROM ", pairs, " WHERE ", parents)).at(0).at(0) != "0";
        } catch (const sql_error& error) {
            if (error.answer != sdk::status::bad_config) throw;
            return true;
        }
    }

    void suspend(const constraint_id& key) {
        if (std::ranges::count(suspended_, key) == 0) suspended_.push_back(key);
    }

    // A parent can be missing until its own table is repaired. False: they were all suspended already.
    bool suspend_own_keys() {
        const std::size_t before = suspended_.size();
        for (const foreign_key& reference : database_.foreign_keys(tables_.target)) suspend({tables_.target.location, reference.name});
        return suspended_.size() > before;
    }

    std::vector<std::string> plan_by_key() {
        std::vector<std::string> statements;
        // Another writer may have added a row since the saving.
        if (removes_) statements.push_back(deletion(saves_extra_ ? sdk::join(is_extra(), " AND ", saved_.contains_row()) : is_extra()));
        const std::string differing = sdk::join(sql_.same_key(tables_.key), " AND ", sql_.differ(tables_.compared));
        if (overwrites_ && displaces_different_) {
            const std::string query =
                sdk::join("SELECT ", merged_cells(), " FROM ", tables_.target_rows, " t JOIN ", work_, " w ON ", differing);
            plan_displacement(query, differs_in(tables_.compared), statements);
        } else if (overwrites_) {
            statements.push_back(sdk::join(sql_.update(tables_.target_rows, work_, assignable_), " WHERE ", differing));
        }
        if (counts_.missing > 0) {
            const std::string rows =
                sdk::join(tables_.suspects, " t JOIN ", work_, " w ON ", sql_.same_key(tables_.key), " WHERE mqb_target = 0");
            statements.push_back(insertion(tables_.compared, sdk::join("SELECT ", sql_.list("w", tables_.compared), " FROM ", rows)));
        }
        return statements;
    }

    std::vector<std::string> plan_for_multisets() {
        std::vector<std::string> statements;
        if (removes_)
            plan_displacement(copies(tables_.target_rows, stored_, "mqb_source > 0 AND mqb_target > mqb_source", "mqb_source"), is_extra(),
                              statements);
        if (counts_.missing > 0)
            statements.push_back(
                insertion(tables_.compared, copies(work_, tables_.compared, "mqb_target < mqb_source", "mqb_source - mqb_target")));
        return statements;
    }

    // Replaces the rows that meet the condition by those of the query. DDL would end MySQL's transaction, so the table is created now.
    void plan_displacement(const std::string& query, const std::string& condition, std::vector<std::string>& statements) {
        const std::string displaced = companion_name(sql_.language, tables_.work.location, displaced_suffix);
        const std::string names = sql_.list("", stored_);
        create_companion(database_, displaced, lifetime::durable, {"mqb_row BIGINT PRIMARY KEY"}, stored_);
        statements.push_back(sdk::join("INSERT INTO ", displaced, " SELECT row_number() OVER (), ", names, " FROM (", query, ") kept"));
        statements.push_back(deletion(condition));
        statements.push_back(insertion(stored_, sdk::join("SELECT ", names, " FROM ", displaced)));
    }

    // A query for `number` copies of each suspect that meets the condition.
    std::string copies(std::string_view table, columns selected, std::string_view condition, std::string_view number) const {
        const std::string rows =
            sdk::join(table, " t", sql_.text.ordered_join, tables_.suspects, " s ON mqb_id = ", sql_.digest("t", tables_.compared));
        const std::string numbered = sdk::join("SELECT ", sql_.list("t", selected), ", row_number() OVER (PARTITION BY mqb_id) mqb_copy, ",
                                               number, " mqb_wanted FROM ", rows, " WHERE ", condition);
        return sdk::join("SELECT ", sql_.list("", selected), " FROM (", numbered, ") numbered WHERE mqb_copy <= mqb_wanted");
    }

    // The source's values, and the target's own.
    std::string merged_cells() const {
        std::vector<std::string> cells;
        cells.reserve(stored_.size());
        for (const column& member : stored_)
            cells.push_back(sql_.list(std::ranges::count(tables_.compared, member) != 0 ? "w" : "t", {&member, 1}));
        return joined(cells);
    }

    std::string deletion(std::string_view condition) const { return sdk::join(sql_.deletion(tables_.target_rows), " WHERE ", condition); }

    std::string insertion(columns written, std::string_view query) const {
        return sdk::join("INSERT INTO ", tables_.target.sql_name, " (", sql_.list("", written), ')', sql_.language.text.insert_override,
                         ' ', query);
    }

    connection& database_;
    const syntax& sql_ = syntax::of(database_.language);
    const table_pair& tables_;
    const std::string& work_ = tables_.work.sql_name;
    const mirror::pass_result counts_;
    const bool removes_;
    const bool overwrites_;
    const bool saves_extra_;
    const bool saves_different_;
    const saved_rows saved_;
    bool has_created_saved_ = false;
    std::vector<column> stored_;      // all that an insert can write
    std::vector<column> assignable_;  // those of the compared ones that an update can write
    bool displaces_different_ = false;
    std::vector<constraint_id> suspended_;
    std::vector<table_id> orphaned_;
};

}  // namespace

repair_outcome repair_table(const table_diff& differences, const mirror::repair_plan& plan, std::uint64_t time_ms) {
    return repairer(differences, plan, time_ms).run();
}

}  // namespace mqb::sqlx::repair
