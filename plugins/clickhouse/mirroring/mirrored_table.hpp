// One table of a mirror with its work table: takes its changes, and does what the follower decides.
#pragma once

#include "mirror/follower.hpp"
#include "state_table.hpp"
#include "table_editor.hpp"

namespace mqb::clickhouse::mirroring {

struct mirror_context {
    server& database;
    state_table& state;
    mirror::follower& follower;
    incoming& item;
    std::function<void()> commit;  // writes the buffers of all tables
    bool is_ordered;
};

// Invariants:
// - A commit stores the progress, then the rows of the work table, and then those of the table.
// - The stored progress has no witness while a statement may remove rows or tables.
class mirrored_table final : public mirror::target_table {  // NOLINT(cppcoreguidelines-virtual-class-destructor): the class is final
public:
    // `progress` is as it was stored, and must outlive it.
    mirrored_table(const mirror_context& context, table_name name, table_progress& progress);

    table_progress& progress() noexcept { return progress_; }
    mirror::follower::table& subject() noexcept { return *subject_; }
    bool is_full() const noexcept { return (target_ && target_->is_full()) || (work_ && work_->is_full()); }

    // For the current message. They throw rejected if the route must stop. apply() returns the memory that it has buffered.
    void follow(const mirror::marker& notice);
    std::size_t apply(const mirror::row_message& message);

    // The two halves of a commit, around the write of the progress.
    void prepare_commit();
    void finish_commit();

private:
    mirror::table_survey survey() override;
    mirror::definition_outcome define(const mirror::marker& notice) override;
    void drop() override;
    void create_work_table(const mirror::marker& begin) override;
    void drop_work_table() override;
    mirror::difference_counts compare(const mirror::marker& end) override;
    std::vector<std::string> extra_keys(std::size_t max_keys) override;
    void repair(const mirror::marker& end, const mirror::repair_plan& plan, const mirror::saving_times& times) override;
    void save_all_rows(std::uint64_t time_ms, std::uint64_t earlier_ms) override;

    // False if the last insert will be repeated, although a part of it may be stored.
    bool resolve_witness();
    void settle();
    // Null if it does not exist.
    const stored_table* find_target();
    const stored_table* create_target();
    row_buffer& work();
    std::size_t write(mirror::destinations places);
    void truncate(const mirror::row_message& message, mirror::destinations places);
    void flush_step(bool is_work, const std::function<void(row_buffer&)>& step);
    void report_missing_rows(std::size_t count);
    void doubt_repeatable_move();
    // `saves`: the old table stays, whatever `drop_tables` says.
    void replace_target(const mirror::marker& end, bool saves);
    // These save the rows that meet the condition.
    void save_for_repair(std::string_view condition, std::uint64_t time_ms);
    void save_for_changes(std::string_view condition, std::uint64_t time_ms);

    const mirror_context& context_;
    server& database_;
    const table_editor editor_;
    const table_name name_, work_name_;
    table_progress& progress_;
    mirror::follower::table* subject_ = nullptr;
    std::optional<row_buffer> target_, work_;  // until the next marker
    bool is_described_ = false;                // an empty `target_` then means that it is missing
    std::uint64_t saving_ms_ = 0;              // not 0 if a buffered message must save the row that it replaces
    mirror::difference_counts counts_;
};

}  // namespace mqb::clickhouse::mirroring
