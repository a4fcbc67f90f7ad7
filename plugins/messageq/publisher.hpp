// The output: puts each message and waits for its outcome.
#pragma once

#include "connection.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::messageq {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with), is_check_(support::is_connect_check(made)) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }

    static sdk::promises promise(const config& options) { return broker::publisher::promise(options).orders_on_request(); }

private:
    void open() override;
    void close() noexcept override { connection_.reset(), is_held_up_ = false; }
    void serve() override { has_timed_out_ = false; }
    broker::clock::time_point next_idle_turn() noexcept override { return broker::clock::time_point::max(); }
    pollfd watched() override { return {-1, 0, 0}; }
    bool publish(broker::ticket number, sdk::message_view message) override;

    pams::address target_of(sdk::message_view message);

    const config config_;
    const bool is_check_;  // it leaves reply_queue to the route
    broker::destination names_{host(), "queue", config_.queue};
    broker::omissions left_out_{host()};
    std::optional<connection> connection_;
    std::optional<pams::address> fixed_target_;  // none: it must be located
    bool is_held_up_ = false;                    // by a target that is full
    bool has_timed_out_ = false;                 // in this turn, which then ends, so that a stop is noticed
};

}  // namespace mqb::messageq
