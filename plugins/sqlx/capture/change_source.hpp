// Change capture from PostgreSQL: an optional snapshot, and then the changes from a replication slot.
#pragma once

#include "publication_watch.hpp"
#include "replication_stream.hpp"
#include "slot.hpp"
#include "snapshot.hpp"

namespace mqb::sqlx {

// The slot is created when connecting, but streaming starts with the first receive, so a check does not occupy the slot.
class change_source final : public source {
public:
    change_source(const sdk::context& made, const capture_config& with);

    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { database_cancellation_.interrupt(), replication_cancellation_.interrupt(); }
    void serve() override;
    pollfd watched() override;
    void try_permissions() override;
    milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool is_finite() const noexcept override { return config_.consume == capture_mode::snapshot; }
    bool record(const receipt& of) override;
    void give_back(const receipt& of) override;
    void flush() override;
    std::optional<std::string> lag() override;
    sdk::checkpoint_reports handle_checkpoint(const sdk::checkpoint_request& request) const override { return records_.handle(request); }

private:
    void connect();
    milliseconds fill(const sdk::receive_call& call);
    void finish_settled_snapshot();
    lsn server_position();
    void report_moved_slot(const replication_slot::state& slot);
    void report_warnings();
    bool read_stream(const sdk::receive_call& call);
    void load_partial();
    void save_partial();

    sdk::host_ref host_;
    capture_config config_;
    capture_records records_;
    replication_slot slot_;
    support::interrupter database_cancellation_, replication_cancellation_;
    std::unique_ptr<postgres> database_, replication_;
    backlog backlog_;
    change_encoder encoder_{config_, backlog_};
    std::optional<table_selection> selection_;
    std::optional<publication_watch> publication_;
    std::optional<snapshot> snapshot_;
    std::optional<replication_stream> stream_;
    std::string timeline_, loss_;
    lsn slot_position_ = 0;                // when it connected
    settled_history history_;              // on that timeline
    std::string partial_context_;          // what decides which messages a transaction has
    std::optional<std::uint64_t> gap_at_;  // the number of the message that follows the last gap in the stream
    std::string last_warning_;
    partial_transaction partial_, saved_partial_;
    std::optional<lsn> drain_end_;
    std::uint64_t settled_end_ = 0;
    bool must_rewind_ = false, has_created_publication_ = false, was_open_ = false;
    broker::clock::time_point next_read_;
    broker::pace asked_, saved_, checked_;
};

}  // namespace mqb::sqlx
