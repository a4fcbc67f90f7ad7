// Change capture from PostgreSQL: the changes from a replication slot, and snapshots that enter between its transactions.
#pragma once

#include "replication_stream.hpp"
#include "rewind_watch.hpp"

namespace mqb::sqlx {

// The slot is created when connecting, but streaming starts with the first receive, so a check does not occupy the slot.
// Snapshot rows are read only by the process that has created the slot or streams from it. When the first snapshot is read, the stream
// pauses between transactions until all messages are settled, and continues from the slot's final name.
class change_source final : public source {
public:
    change_source(const sdk::context& made, const capture_config& with);

    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override;
    void serve() override;
    pollfd watched() override;
    void try_permissions() override;
    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool is_finite() const noexcept override { return config_.mode() == capture_mode::snapshot; }
    bool gives_stamps() const noexcept override { return incarnations_ != nullptr; }
    bool record(const receipt& of) override;
    void give_back(const receipt& of) override;
    void flush() override;
    std::optional<std::string> lag() override;
    bool begins_with_full_copy() const noexcept override {
        return is_finite() || (has_new_slot_ && config_.mode() != capture_mode::capture_new);
    }
    std::string go_back(std::span<const sdk::position_gap> /*gaps*/) override { return "a replication slot cannot go back"; }
    sdk::checkpoint_reports handle_checkpoint(const sdk::checkpoint_request& request) const override { return records_.handle(request); }
    snapshots::engine* snapshot_engine() override { return is_finite() ? nullptr : engine_.get(); }
    std::optional<mirror::report> exchange_tables(const mirror::report& request) override;

private:
    void connect();
    std::optional<lsn> confirmed_position();
    replication_slot::state open_slot();
    void check_tables(bool needs_snapshot);
    void start_engine(const replication_slot::state& slot);
    void undo_creation();
    void start_stream();
    void stop_stream() noexcept;
    bool is_between_transactions() const noexcept { return !stream_ || !stream_->is_in_transaction(); }
    bool awaits_final_name() const noexcept { return has_pending_name_ && is_reading_ && is_between_transactions() && engine_->is_read(); }
    bool advance_snapshot();
    milliseconds fill_from_stream(const sdk::receive_call& call);
    milliseconds fill(const sdk::receive_call& call);
    void finish_settled_snapshot();
    void report_rewind();
    void repair_gap();
    void save_reached();
    void report_moved_slot(const replication_slot::state& slot);
    void report_warnings();
    bool read_stream(const sdk::receive_call& call);
    void load_partial();
    void save_partial();

    sdk::host_ref host_;
    const bool is_lag_probe_;
    capture_config config_;
    capture_records records_;
    replication_slot slot_;
    rewind_watch rewinds_{records_.reached, config_.publication};
    std::optional<mirror::pass_cause> gap_;                             // until its repairs are scheduled
    std::optional<std::vector<mirror::table_report>> checked_catalog_;  // of a publication that a check has removed again
    support::interrupter database_cancellation_, replication_cancellation_, snapshot_cancellation_;
    std::unique_ptr<postgres> database_, replication_;
    backlog backlog_;
    omission_report omissions_{host_, config_};
    std::optional<table_selection> selection_;
    std::optional<captured_tables> tables_;
    std::optional<events::encoder> format_;
    std::unique_ptr<snapshots::engine> engine_;
    std::optional<stream_order> order_;
    std::unique_ptr<wal_incarnations> incarnations_;
    std::optional<change_encoder> encoder_;
    std::optional<replication_stream> stream_;
    std::string url_, origin_, timeline_, loss_;
    lsn slot_position_ = 0;                // when it connected
    settled_history history_;              // on that timeline
    std::string partial_context_;          // what decides which messages a transaction has
    std::optional<std::uint64_t> gap_at_;  // the number of the message that follows the last gap in the stream
    std::string last_warning_;
    partial_transaction partial_, saved_partial_;
    std::optional<lsn> drain_end_;
    std::uint64_t settled_end_ = 0;
    bool must_rewind_ = false, has_created_publication_ = false, was_open_ = false;
    bool has_pending_name_ = false, has_new_slot_ = false, is_reading_ = false;
    bool has_start_snapshot_ = false;  // this run has scheduled a snapshot of all tables
    broker::clock::time_point next_read_;
    broker::pace asked_, saved_, reached_;
};

}  // namespace mqb::sqlx
