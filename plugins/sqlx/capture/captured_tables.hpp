// The tables that a route captures, as the snapshot engine needs them, and the checks that notice when they change.
#pragma once

#include "omissions.hpp"
#include "publication_watch.hpp"
#include "schema_watch.hpp"

namespace mqb::sqlx {

// For one connection. Threads: one. Errors: as for schema_watch.
class captured_tables final : public snapshots::capture {
public:
    // `url` names the server of `database`. The references must outlive it.
    captured_tables(sdk::host_ref host, const capture_config& settings, std::string url, connection& database, table_selection& selection,
                    capture_records& records);

    std::unique_ptr<connection> connect_for_snapshot(support::interrupter& cancellation) override;
    std::unique_ptr<snapshots::read_view> make_view(std::unique_ptr<connection> session, const std::string& exported) override;
    std::vector<snapshots::listed_table> list_tables() override;
    bool shows_listed_tables(connection& database) override;
    std::optional<snapshots::table_query> describe_table(connection& database, const table_id& table) override;
    void check_partitions(const table_id& table, snapshots::engine& engine) override;
    mirror::table_identity identify(const table_id& table) override;
    std::uint64_t estimate_rows(connection& database, const table_id& table) override;
    std::string load_progress() override;
    void save_progress(const std::string& text) override { progress_.save(text); }

    // Checks all tables at the first call, and then every few seconds.
    void check_if_due(snapshots::engine& engine, omission_report& omissions);
    // For a table that the stream has described, before its next change is delivered.
    void check(const relation& table, snapshots::engine& engine);
    // For each change.
    void end_descriptions() noexcept { described_.oid = 0; }
    // Call it between transactions, before the engine advances.
    void reach(lsn position, snapshots::engine& engine);
    // Whether a statement that the catalog has shown is still ahead of the stream.
    bool awaits_stream() const noexcept { return layouts_ && layouts_->is_waiting(); }
    void repair_gap(mirror::pass_cause cause, snapshots::engine& engine);
    void defer_drops_while(std::function<bool()> condition) {
        if (layouts_) layouts_->defers_drops = std::move(condition);
    }

private:
    void check_all(std::span<const published_table> tables, snapshots::engine& engine);
    void check_present_name(const relation& table, snapshots::engine& engine);
    void check_former_name(const text_rows& present_name, snapshots::engine& engine);

    sdk::host_ref host_;
    const capture_config& settings_;
    const std::string url_;
    connection& database_;
    table_selection& selection_;
    capture_record& progress_;
    publication_watch publication_;
    std::unique_ptr<layout_watch> layouts_;  // with `repair`
    schema_watch schema_;
    published_table described_;  // the last one, unless a change has followed
    broker::clock::time_point next_check_;
};

}  // namespace mqb::sqlx
