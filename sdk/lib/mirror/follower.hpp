// Follows the state of each table of a mirror, and decides where its messages go. It knows no SQL.
#pragma once

#include "mirror/guards.hpp"

#include <mqb/sdk/status.hpp>

#include <chrono>
#include <functional>
#include <set>

namespace mqb::mirror {

struct definition_outcome {
    std::string pass_reason = {};  // why the table's rows now need a pass; empty if they do not
    bool has_other_key = false;    // changes cannot find their rows until a pass has ended
    bool is_missing = false;       // only a row can create it
};

// For saved_table_name().
struct saving_times {
    std::uint64_t repair_ms = 0;
    std::uint64_t changes_ms = 0;  // 0 unless the table's changes save the rows that they replace
};

// The table of the message that is being handled. Each call first writes the earlier messages, and may be repeated after a crash.
// Errors: rejected or bad_config if the table is at fault. Any other passes through the follower, which must then be opened again.
class target_table {
public:
    virtual table_survey survey() = 0;
    // Creates or alters the table as far as the options allow, for `define` and `begin`.
    virtual definition_outcome define(const marker& notice) = 0;
    virtual void drop() = 0;

    // Replaces any earlier one with an empty one.
    virtual void create_work_table(const marker& begin) = 0;
    // If there is one.
    virtual void drop_work_table() = 0;
    // Throws rejected if the work table is gone.
    virtual difference_counts compare(const marker& end) = 0;
    // Follows compare(), for a table with a key. Each key is a JSON object.
    virtual std::vector<std::string> extra_keys(std::size_t max_keys) = 0;
    // Follows compare(), also if no row differs. It changes no row before those of the plan are saved, and logs where they are.
    virtual void repair(const marker& end, const repair_plan& plan, const saving_times& times) = 0;
    // Saves all rows if a cascade in the target can change them, because that has no message which could save them.
    virtual void save_cascaded_rows(std::uint64_t /*time_ms*/) {}
    // Before a truncate, and logs where they are. `earlier_ms` is 0, or names the saved table of the previous truncate.
    virtual void save_all_rows(std::uint64_t time_ms, std::uint64_t earlier_ms) = 0;

protected:
    ~target_table() = default;
};

// With neither, the message is skipped.
struct destinations {
    bool table = false;
    bool work_table = false;
};

// A message that is not a marker.
struct row_message {
    enum class kind : std::uint8_t { change, snapshot_row, removal, truncate };

    kind what = kind::change;
    std::string_view pass = {};  // its `cdc.pass`
    bool precedes_rows = false;  // a change with unread_key
};

// Invariants:
// - A record is stored before any message is skipped or written because of it.
// - The work table of an open pass has had every message since `begin`. Whatever breaks that closes the pass, and its `end` changes nothing.
// - A pass whose rows have a gap in their numbers deletes nothing by itself.
// - A table that may have the only copy of some rows is rewound before it gets another change, and stays so until it is equal.
// - Only a comparison of the whole table ends a doubt, and only a repair brings back a table that is set aside.
// - No marker takes effect after a cut-over.
// - Any marker can be repeated, as can the rows of a pass. The output skips repeated changes by their positions.
// Threads: one. Errors: those of the store.
class follower {
public:
    using clock = std::chrono::steady_clock;

    struct environment {
        std::function<void(const std::string&)> warn;
        std::function<void(const std::string&)> inform;
        std::function<clock::time_point()> now = clock::now;
    };

    // Only the follower changes it. It lives as long as the follower.
    struct table {
        table_record record;
        std::string stored;  // the record as the store has it
        std::string wanted_pass;
        clock::time_point last_pass_end;
        unsigned recent_requests = 0;
        unsigned interruptions = 0;  // of its current marker, each by an error that looked like a lost connection
        std::string interruption;    // the last of those errors
        bool has_unsaved_counts = false;
        bool is_entered = false;
        bool has_several_targets = false;
    };

    // `store` must outlive it.
    follower(repair_policy policy, record_store& store, environment surroundings);

    // For each new connection.
    void open();
    // For each message, before anything is written for it. It uses `target` only for a table that is new to it.
    // `target_name` is empty for a marker from which no name can be derived.
    table& enter(std::string_view schema, std::string_view name, std::string_view target_name, target_table& target);
    // Null if the table is unknown.
    table* find(std::string_view schema, std::string_view name);

    [[nodiscard]] static destinations destinations_of(const table& subject, const row_message& message) noexcept;
    // The same, for a message that is no repeat. It notes the removals that the table misses.
    destinations route(table& subject, const row_message& message);
    // Not 0: before the message deletes or overwrites a row of the table, the output saves that row. The value is for saved_table_name().
    [[nodiscard]] std::uint64_t saving_time(const table& subject, const row_message& message = {}) const noexcept;
    // Call it before a truncate empties the table.
    void save_truncated_rows(table& subject, const row_message& truncate, target_table& target);
    // For each snapshot row, also a repeat.
    void count_row(table& subject, sdk::message_view row);
    // Call it before counted rows are acknowledged, or they seem lost after a restart.
    void save_row_counts();
    // For a truncate that the output ignores.
    void keep_truncated_rows(table& subject);
    // Throws the target's error only if the route must stop.
    void follow(table& subject, const marker& notice, target_table& target);

    // The target has refused a message. True: route it again, which gives fewer destinations. False: the route must stop.
    bool refuse(table& subject, const row_message& message, std::string_view reason);
    // The table may differ from its source. With `repair`, it wants a pass, which must begin later. A repeat is cheap.
    void doubt(table& subject, std::string_view reason);
    // Likewise, for a statement whose removal of rows the table has missed.
    void miss_removal(table& subject, std::string_view reason);
    // Likewise for all tables and work tables, including those that only the input knows.
    void doubt_all(std::string_view reason);
    // A change has not found its row during a pass, which makes up for it.
    void miss_change(table& subject);
    // The table was emptied for a snapshot that has no markers.
    void note_reload(table& subject);
    // The tables that the route has a record of.
    void for_each(const std::function<void(table&)>& visit);
    // Whether a table that wants a pass can get one.
    [[nodiscard]] bool expects_passes() const noexcept;

    // Ends the mirror durably, unless the findings of the action `cut_over` have an error. It adds one for the operator.
    void cut_over(std::vector<finding>& findings);
    // For each message. Throws bad_config if open() or read_verdicts() has found a cut-over.
    void require_no_cut_over() const;

    // Takes over what `verify` has found. Call it before status(), at least every few seconds.
    void read_verdicts();
    // The response to the action `status`.
    report status(const report& input);

private:
    table& at(std::string_view schema, std::string_view name);
    void save(table& subject);
    void read_cut_over();
    void doubt_skipped(const table_report& named);
    void take_marker(table& subject, const marker& notice, target_table& target, const table_survey& survey);
    bool note_rewind(table_record& record, const marker& notice, const table_survey& survey) const;
    void note_other_writer(table_record& record) const;
    void note_own_rows(table_record& record) const;
    void accept_equality(table& subject, const table_verdict& entry);
    void repeat_doubt(table& subject, std::string_view reason, bool was_noted);
    void dispatch(table& subject, const marker& notice, target_table& target, const table_survey& survey);
    void migrate(table& subject, const marker& notice, target_table& target, const table_survey& survey);
    bool absorb(table& subject, const marker& notice, const sdk::failure& failure);
    [[nodiscard]] bool can_set_aside(const table& subject) const noexcept;
    void check_source(table& subject, const marker& notice, const table_survey& survey);
    definition_outcome define(table& subject, const marker& notice, target_table& target);
    void drop(table& subject, const marker& notice, target_table& target);
    void begin(table& subject, const marker& notice, target_table& target, const table_survey& survey);
    void begin_copy(table& subject, const marker& notice, target_table& target, const table_survey& survey);
    void end(table& subject, const marker& notice, target_table& target, const table_survey& survey);
    void conclude(table& subject, const marker& notice, target_table& target);
    void close_pass(table& subject, pass_result result);
    void fail_pass(table& subject, std::string_view reason, bool is_retried);
    void add_doubt(table& subject, std::string_view reason, bool wants_pass, bool has_scheduled_pass = false);
    void set_aside(table& subject, std::string_view reason, bool wants_pass);
    void request_pass(table& subject);

    const repair_policy policy_;
    record_store& store_;
    const environment environment_;
    std::map<std::string, table> tables_;  // the one without a name has the doubt of tables that have no record yet
    std::set<table*> counted_;             // since save_row_counts()
    table* last_ = nullptr;
    std::string name_;  // scratch
    bool is_cut_over_ = false;
};

}  // namespace mqb::mirror
