// Writes the messages that are waiting as one transaction, or responds to each with the result of a query.
#pragma once

#include "atomic_load.hpp"
#include "changes/placeholder.hpp"
#include "comparison/comparison_output.hpp"
#include "drivers/pooled_connection.hpp"
#include "exactly_once/stamped_transaction.hpp"
#include "mirror_tables.hpp"
#include "row_probe.hpp"
#include "sql/query_template.hpp"
#include "support/interrupter.hpp"
#include "support/ordered_publisher.hpp"

#include <mqb/sdk/distance.hpp>

namespace mqb::sqlx {

class publisher final : public support::ordered_publisher {
public:
    publisher(const sdk::context& made, const config& with);
    ~publisher() override;
    static sdk::promises promise(const config& with);
    sdk::status control(sdk::control_call& call);
    void cancel(std::uint64_t id);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override { return writer_ && writer_->is_running() ? database_->watched() : pollfd{-1, 0, 0}; }
    void interrupt() noexcept override {
        cancellation_.interrupt();
        if (pooled_) pooled_->interrupt();
        probe_.interrupt();
        if (tables_) tables_->interrupt();
    }
    void try_permissions() override;
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    std::unique_ptr<table_mapper> make_mapper(const std::string& table_name);
    bool map(broker::ticket number, sdk::message_view message);
    void write(broker::ticket number, sdk::message_view message);
    void refuse(broker::ticket number, const std::string& reason);
    sdk::stamp stamp_of(broker::ticket number);
    void skip_duplicate(broker::ticket number);
    std::vector<std::optional<sdk::mark_loss>> check_marks(std::span<const sdk::commit_mark> marks);
    std::string compare_positions(std::string_view request);
    bool repairs_losses(std::span<const sdk::commit_mark> marks, std::span<const std::optional<sdk::mark_loss>> losses);
    std::string report_tables(std::string_view request);
    void connect_and_prepare();
    void open_connection();
    void release_idle_session() noexcept;
    void warn_of_durability(std::span<const std::string_view> remedies);
    void warn_of_zero(values bound);
    values bind(sdk::message_view message);
    void look_up(broker::ticket number, sdk::message_view message);

    config config_;
    const delete_policy deletes_ = config_.policy().deletes;
    support::interrupter cancellation_;
    std::unique_ptr<pooled_connection> pooled_;  // null if the output has a session of its own
    std::unique_ptr<connection> own_session_;
    std::unique_ptr<atomic_load> load_;
    connection* database_ = nullptr;  // one of the three, while the output is open
    sdk::distance_report distance_;
    std::optional<query_template> query_;
    std::shared_ptr<const row_shape> query_shape_;
    batch_limit limit_;
    row_probe probe_;
    bool keeps_order_ = true;
    std::optional<std::string> scope_;  // only with exactly-once delivery
    std::optional<sdk::position_witness> witness_;
    std::unique_ptr<stamped_transaction> stamps_;
    std::unique_ptr<batch_writer> writer_;
    std::unique_ptr<mirror_logs> mirror_logs_;
    std::unique_ptr<mirror_positions> positions_;
    changes::reader reader_;
    changes::placeholder_watch placeholders_;  // for insert_query
    schema::message_types types_;
    bool retries_refused_;
    table_mappers mappers_{host(), config_, std::bind_front(&publisher::make_mapper, this)};
    std::unique_ptr<mirror_tables> tables_;
    std::unique_ptr<comparison_output> comparison_;  // for `verify`; there is then no writer
    std::uint64_t turns_ = 1;
    row_encoder encoder_{config_.timestamps == timestamp_format::rfc3339};
    broker::pace turn_;
    std::set<std::string_view> durability_remedies_;  // that were logged
    std::string numbered_column_;                     // in which insert_query would replace a 0; empty after the warning
    bool expects_tombstones_ = false;                 // after a delete event or a warning
    bool has_reported_duplicate_ = false;
    const bool is_connect_check_;
    bool is_initialized_ = false;  // all init_statements have run
    bool has_looked_up_ = false;
    bool is_dry_run_ = false;  // of the control `positions`
};

}  // namespace mqb::sqlx
