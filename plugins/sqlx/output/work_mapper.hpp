// Turns messages into writes to the work table of a pass.
#pragma once

#include "repair/work_table.hpp"
#include "table_mapper.hpp"

namespace mqb::sqlx {

// It has a reader of its own, so that its plan outlasts that of the same message for the mirrored table.
// Threads and errors: as for table_mapper.
class work_mapper final : private table_lookup {
public:
    // `name` is that of the mirrored table.
    work_mapper(const output_context& output, repair::work_table work, const std::string& name);

    // It may query and alter both tables. `original` must have its table.
    void plan(const outgoing& item, table_mapper& original);
    // Adds the planned rows, which may be none.
    void add_rows(std::uint64_t ticket);

private:
    bool has_stored_row(row_action search) override;
    bool has_children(const outgoing& item) override { return original_->lookup().has_children(item); }
    bool has_cascading_key() override { return has_cascades_ && original_->lookup().has_cascading_key(); }
    bool excludes_repeats() const override { return original_->lookup().excludes_repeats(); }
    bool extend(const outgoing& item, field_span fields, std::string_view key) override;
    bool refresh(const outgoing& item) override { return original_->lookup().refresh(item); }
    bool note_difference(std::string_view /*reason*/) override { return true; }  // the pass has not reached the row

    void fit(field_span fields);
    void adopt();

    const output_context output_;
    config config_;
    repair::work_table work_;
    changes::reader reader_;
    change_planner planner_;
    exact_key_finder exact_key_{output_.database.language};
    std::shared_ptr<const target_table> table_;
    schema::table_builder builder_;  // of the mirrored table, whose types the work table follows
    std::optional<planned_writes> writes_;
    table_mapper* original_ = nullptr;  // during plan()
    std::span<const row_action> actions_;
    bool has_cascades_ = false;
    bool has_row_columns_ = false;
};

}  // namespace mqb::sqlx
