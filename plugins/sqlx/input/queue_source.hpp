// Reads a table as a work queue. Rows are leased through the column `locked_until`, so several inputs can share the table.
// With read_once, or if a drain with `delete_after_read: false` finds that it cannot lease the rows, it delegates to a table_scan.
#pragma once

#include "drivers/drivers.hpp"
#include "table_scan.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

#include <map>
#include <set>

namespace mqb::sqlx {

class queue_source final : public source {
public:
    queue_source(const sdk::context& made, const config& with);

    static bool can_keep_order(const config& with) noexcept { return with.pending_first && with.delete_after_read && !with.select_query; }

    void open() override;
    void close() noexcept override { database_.reset(); }
    void interrupt() noexcept override { cancellation_.interrupt(); }
    void serve() override;
    void try_permissions() override;
    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool is_finite() const noexcept override { return config_.read_once && !config_.reread_interval_ms; }
    bool record(const receipt& of) override;
    void give_back(const receipt& of) override;
    void flush() override;
    std::optional<std::string> lag() override;
    std::span<const std::string> created_tables() const override { return database_->created_tables; }

private:
    // What one connection has learned about the leases of other inputs.
    struct other_leases {
        std::optional<std::string> latest_end;  // none if this input has leased rows since it looked
        int changes = 0;
        bool has_logged_wait = false;
        // One change can be the last statement of an input that has crashed.
        bool have_live_owner() const noexcept { return changes >= 2; }
    };

    void open_queue(const table_description& table);
    statement available_rows(std::string_view selected) const;
    void find_pending_row();
    void watch_other_leases();
    statement fetch(std::size_t rows);
    bool add_row(columns names, values row, sdk::batch& to, const sdk::receive_call& call);
    milliseconds next_turn() const noexcept;
    // Runs `start WHERE id IN (…) end`.
    void run_for_ids(std::string_view start, const std::vector<owned_value>& ids, std::string_view end = {}, const row_visitor& each = {});
    void require_distinct_ids();
    void set_lease(std::string_view until, const std::vector<owned_value>& ids);
    void release(const receipt& of, std::vector<owned_value>& to);

    sdk::host_ref host_;
    config config_;
    broker::guarantee guarantee_;
    support::interrupter cancellation_;
    std::unique_ptr<connection> database_;
    std::string table_, limit_;
    bool has_leases_ = false, has_unique_ids_ = false;
    const bool keeps_order_, may_scan_;
    other_leases others_;
    std::optional<owned_value> pending_id_;      // of the first row that another input has leased
    std::map<std::uint64_t, owned_value> held_;  // the ids of unsettled rows, by receipt
    std::set<std::string, std::less<>> held_ids_;
    std::vector<owned_value> claimed_, acknowledged_, returned_;
    std::uint64_t next_number_ = 0;
    poll_timer polls_;
    const std::size_t read_ahead_bytes_;
    page_size page_{read_ahead_bytes_};
    broker::pace renewed_;
    table_rows rows_{host_, config_};
    std::optional<table_scan> scan_;
};

}  // namespace mqb::sqlx
