// The tables that a route captures, as the snapshot engine needs them.
#pragma once

#include "session.hpp"
#include "snapshot/capture.hpp"

namespace mqb::sqlx::mysql {

// For one session. Threads: one. Errors: as for connection and checkpoint.
class captured_tables final : public snapshots::capture {
public:
    // The references must stay valid while it is used.
    captured_tables(const capture_settings& settings, session& link, saved_text& progress)
        : settings_(settings), session_(link), saved_progress_(progress) {}

    std::unique_ptr<connection> connect_for_snapshot(support::interrupter& cancellation) override;
    events::server_kind server_kind() const;
    std::unique_ptr<snapshots::read_view> make_view(std::unique_ptr<connection> database, const std::string& exported) override;
    std::string exclude_writers(connection& database, const std::set<std::string>& tables) override;
    std::vector<snapshots::listed_table> list_tables() override;
    mirror::table_identity identify(const table_id& table) override;
    std::uint64_t estimate_rows(connection& database, const table_id& table) override;
    std::optional<snapshots::table_query> describe_table(connection& database, const table_id& table) override;
    std::string load_progress() override;
    void save_progress(const std::string& text) override;

private:
    const capture_settings& settings_;
    session& session_;
    saved_text& saved_progress_;
};

}  // namespace mqb::sqlx::mysql
