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
    std::string load_progress() override;
    void save_progress(const std::string& text) override { progress_.save(text); }

    // Checks all tables at the first call, and then every few seconds.
    void check_if_due(snapshots::engine& engine, omission_report& omissions);
    // For a table that the stream has described, before its next change is delivered.
    void check(const relation& table, snapshots::engine& engine);

private:
    sdk::host_ref host_;
    const capture_config& settings_;
    const std::string url_;
    connection& database_;
    table_selection& selection_;
    capture_record& progress_;
    publication_watch publication_;
    schema_watch schema_;
    broker::clock::time_point next_check_;
};

}  // namespace mqb::sqlx
