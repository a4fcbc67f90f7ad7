// Applies `repair` or `on_schema_change` to statements that change rows without logging them.
#pragma once

#include "migrations.hpp"

namespace mqb::sqlx::mysql {

class schema_changes {
public:
    schema_changes(sdk::host_ref host, const capture_settings& settings, session& link, snapshots::engine& snapshot)
        : host_(host), snapshot_(snapshot), policy_(settings.schema_change_policy()),
          copies_all_(settings.mode() == capture_mode::capture_all), announces_keys_(settings.column_types && !settings.is_debezium()) {
        if (settings.repair) migrations_.emplace(link, snapshot);
    }

    // Throws binlog::unreadable if the route must stop.
    void follow(const binlog::table_effect& change, stream_context& context) const;
    // Whether changed foreign keys get a message.
    bool announces_keys() const noexcept { return announces_keys_; }
    void follow_foreign_keys(const events::table_definition& table) const;
    // For rows that a mirror may have wrong: repairs the table, or all for an empty name. Returns false without `repair`.
    bool repair(const table_name& name, const std::string& reason) const;

private:
    void follow_new_table(const binlog::table_effect& change, bool is_replaced) const;
    void warn_unless_failing(const std::string& description) const;
    void stop_unless_warning(const std::string& description) const;

    sdk::host_ref host_;
    snapshots::engine& snapshot_;
    schema_change_action policy_;
    bool copies_all_, announces_keys_;
    std::optional<migrations> migrations_;
};

}  // namespace mqb::sqlx::mysql
