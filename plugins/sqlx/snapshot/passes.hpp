// Decides which snapshots are passes, that is, lie between two markers, and which tables are set aside.
#pragma once

#include "notices.hpp"

namespace mqb::sqlx::snapshots {

// A pass is scheduled, then begun, and ends with the last row of its table. A copy is begun by a notice before the table's first change.
// Any other pass is begun in a view that the stream has reached, so that the marker's definition fits the changes after it.
//
// Invariants:
// 1. Except for a copy, one id is begun at most once. A pass that cannot be resumed gets a higher id.
// 2. A pass that replaces an unsettled one has its causes too.
// 3. A table that is set aside has a scheduled repair. Only that is saved, so a restart tries it at once.
// 4. A partition that is captured by itself has no pass, because its copy also holds the rows of the other partitions.
//
// plan() must follow each function that schedules a pass or returns true. Tables are named by table_id::text(). Threads: one.
class passes {
public:
    // The references must outlive it.
    passes(sdk::host_ref host, const settings& options, schedule& tables, notices& outbox);

    // After each schedule::list_tables().
    bool follow_listing();
    bool has_undefined_tables() const;
    // Announces new tables, sets aside those that cannot be read, and calls schedule::plan().
    void plan(const references& keys);

    void repair(const std::string& table, mirror::pass_cause cause, const std::string& reason, mirror::repair_consent consent = {});
    // A repair with the option `repair`, and otherwise a snapshot without markers.
    void read_again(const std::string& table, mirror::pass_cause cause, const std::string& reason);
    // Replaces a pass that is begun, unless it is a copy.
    bool restart(const std::string& table);
    // Schedules a pass if the output wants a new one.
    bool follow_output(const mirror::table_report& output);
    void set_aside(const std::string& table, const std::string& reason);
    // Sets the table aside or cancels its pass. False if the route has to fail instead.
    bool give_up(const std::string& table, const std::string& reason);
    // Whether the pause of a table that is set aside has ended.
    bool end_pauses();

    bool is_round_due() const;
    // Schedules a comparison of each table. The first call only starts the interval.
    void start_round();

    // The `begin` or `end` of the current table.
    mirror::marker marker_of_current(mirror::marker_kind kind) const;
    // After the last row of this pass was pushed.
    bool finish(const std::string& table, const pass_progress& pass, const references& keys);

    std::vector<mirror::table_report> report() const;

private:
    struct pause {
        std::string reason;
        std::optional<broker::clock::time_point> end;  // nothing while the pass is tried
        milliseconds length{500};
    };

    std::string next_id();
    void add(const std::string& table, mirror::marker opening);
    void notify(const std::string& table, const mirror::marker& content);
    void repair_after_gap(const std::string& table, mirror::pass_cause cause, const std::string& reason);
    void abandon(const std::string& table, const pass_progress& pass, const std::string& reason);
    void follow_new_table(const std::string& table, bool lacks_record);
    void follow_former_table(const std::string& table, const table_progress& former);
    void replace_uncertain_edits();
    void withdraw_stale_notices();
    void define(const std::string& table);
    bool is_paused(const std::string& table) const;
    bool is_obstructed(const std::string& table) const;
    bool is_partition(const std::string& table) const { return !schedule_.listing().at(table).root.name.empty(); }
    mirror::table_report report_of(const std::string& table) const;

    sdk::host_ref host_;
    const settings& options_;
    schedule& schedule_;
    notices& notices_;
    std::map<std::string, pause> set_aside_;
    std::map<std::string, mirror::pass_result> cancelled_;
    bool has_listed_ = false;
};

}  // namespace mqb::sqlx::snapshots
