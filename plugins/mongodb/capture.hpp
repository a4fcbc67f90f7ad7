// capture: the documents of a collection in the order of their ids, its changes, or first the one and then the other.
//
// A position is {token, index, after}. token: where the changes go on; it is taken before the snapshot begins, so that none is missed.
// index and after, only during the snapshot: how many documents were read, and the _id of the last.
#pragma once

#include "checkpoint.hpp"
#include "debezium_format.hpp"
#include "query_changes.hpp"
#include "source.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/source_record.hpp>

#include <deque>

namespace mqb::mongodb {

// A filter of documents as one of change events. Throws bad_config.
document filter_of_changes(value filter);

class capture final : public source {
public:
    capture(const sdk::context& context, const config& with)
        : host_(context.host()), config_(with), context_(context), only_checks_(support::is_connect_check(context)),
          saved_time_(context, sdk::join("the cursor ", with.group.value_or(""), " of ", with.name())) {}

    void open(const client& with) override;
    void close() noexcept override { rewind(), store_.reset(); }
    void try_permissions() override;
    void serve() override;
    std::chrono::milliseconds take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool has(receipt of) const override { return of >= first_unsettled_; }
    void record(receipt of) override;
    void give_back(receipt of) override;
    void flush() override;
    sdk::checkpoint_reports handle_checkpoint(sdk::checkpoint_request request) override;

private:
    using stream = broker::owned<mongoc_change_stream_t, mongoc_change_stream_destroy>;

    stream watch(value token);
    stream open_stream(value token) const;
    void try_stream();
    cursor find_documents(const document& last) const;
    value start_snapshot(const document& last);
    void read_collation();
    void load_position();
    void log_start() const;
    void check_history();
    void mark_history();
    void remember_saved(value token);
    document position_now(const client& server) const;
    void rewind() noexcept;
    bool read_next();
    value next_document();
    void limit_response_size(value read);
    bool read_document();
    value next_event();
    bool read_change();
    void apply_format(value body, value event);
    void apply_deletes(document previous_position);
    void make_tombstone();
    void describe(std::string_view operation, value id);
    void lose_history(const server_error& why);
    void settle_gap();

    const sdk::host_ref host_;
    const config& config_;
    const support::checkpoint_context context_;
    const bool only_checks_;
    broker::source_record saved_time_;  // the cluster time of the checkpoint, which is never ahead of the store
    const document filter_ = filter_of(config_);
    document collation_;  // {collation}, or empty
    const client* client_ = nullptr;
    std::optional<support::checkpoint> store_;
    std::optional<cursor> snapshot_;
    std::size_t sample_count_ = 0, sample_bytes_ = 0;  // of its documents since the last limit_response_size that set one
    stream changes_;
    query_changes query_changes_{config_, filter_};
    document judged_event_;  // the last one from there
    document_reader reader_{host_, config_};
    debezium_format debezium_{host_, config_};
    std::string event_text_;  // the payload in the format change_event
    // While the tombstone of a delete is still to be read, this is the position behind both, and read_ is the one before both.
    document after_tombstone_;
    bool has_next_ = false;  // in reader_, and not given
    bool is_at_end_ = false, is_saved_ = true;
    document read_, settled_;         // positions
    std::deque<document> unsettled_;  // the position behind each
    receipt first_unsettled_ = 0;
    std::uint64_t lane_ = 0;
    std::optional<std::int64_t> end_time_;  // of a drain
    std::int64_t last_time_ = 0, ordinal_ = 0;
    std::int64_t oplog_mark_ = 0;
    bool can_read_oplog_ = true;         // on this connection
    bool has_reported_restore_ = false;  // and no change has been read since
    bool lacks_snapshot_ = false;        // it began with `start: latest`; saved as the field `no_snapshot` of the position
    bool has_reported_unread_oplog_ = false;
    bool is_through_mongos_ = false;
    // Amazon DocumentDB has neither. Each is assumed until the server refuses it.
    bool has_start_after_ = true, has_index_bounds_ = true;
    broker::pace idle_;
};

}  // namespace mqb::mongodb
