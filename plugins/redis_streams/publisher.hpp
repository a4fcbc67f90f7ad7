// Sends messages to a stream, a list or a channel with pipelined commands.
#pragma once

#include "connection.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/publisher.hpp>
#include <mqb/sdk/distance.hpp>

#include <deque>

namespace mqb::redis_streams {

// A full server can refuse one command and accept the next. If the route asks for order, the commands therefore go in transactions,
// which the server refuses as a whole, and only one is in flight. `unconfirmed_` then holds exactly its messages.
class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with.in_route(made)), guarantee_(made), distance_(made) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with) {
        sdk::promises all = broker::publisher::promise(with).orders_on_request();
        return with.form == structure::channel ? all.unconfirmed() : all;
    }

private:
    void open() override;
    void close() noexcept override;
    void interrupt() noexcept override { cancellation_.interrupt(); }
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override;
    pollfd watched() override;
    bool can_run_inline(broker::inline_call /*call*/) noexcept override { return !server_->socket().has_tls(); }
    void try_permissions() override;
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    std::string_view plain_command() const noexcept;
    void try_plain_command();
    void queue_entry(const std::string& stream, sdk::message_view message);
    void report_unheard();
    void write_queued();
    bool allows_transactions();
    bool has_room_in_order(std::size_t bytes) const;
    void take_transaction_reply(reply_view response);
    void take_result(reply_view result);
    void take_error(broker::ticket number, std::string_view error);

    config config_;
    broker::guarantee guarantee_;
    sdk::distance_report distance_;
    support::interrupter cancellation_;
    std::unique_ptr<connection> server_;
    broker::destination stream_{host(), config_.name_option(), config_.stream};
    broker::destination_cache<bool> streams_{config_.max_destinations};
    broker::omissions left_out_{host()};
    std::size_t max_value_bytes_ = 0;
    std::deque<broker::ticket> unconfirmed_;
    bool has_warned_of_unheard_ = false;
    bool uses_transactions_ = false;
    bool is_transaction_open_ = false;  // EXEC has not been queued
    std::size_t transaction_bytes_ = 0, transaction_replies_ = 0;
    broker::clock::time_point last_progress_;
    std::vector<std::pair<std::string_view, sdk::metadata_entry>> fields_;  // scratch
    std::string text_;                                                      // scratch
};

}  // namespace mqb::redis_streams
