// The input: gives the records of a source to the route, and decides when a drain or a stop ends.
#pragma once

#include "source.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::sockets {

struct no_receipt {};

class consumer final : public sdk::broker::consumer<no_receipt> {
public:
    consumer(const sdk::context& made, const config& settings) : sdk::broker::consumer<no_receipt>(made), config_(settings) {
        config_.is_check = support::is_connect_check(made);
    }
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& settings);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    pollfd watched() override;
    clock::time_point next_idle_turn() noexcept override;
    void take(sdk::batch& batch, std::vector<no_receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override;
    bool record(const no_receipt&, const sdk::settle_entry&) override { return true; }
    void reply(const no_receipt&, sdk::message_view, sdk::message_view) override { throw sdk::rejected("a socket input sends no replies"); }
    void give_back(const no_receipt&) override {}
    void unsubscribe() override { stop_deadline_ = clock::now() + std::chrono::seconds(2); }

    config config_;
    std::unique_ptr<source> source_;
    std::optional<clock::time_point> stop_deadline_;  // senders cannot be told to stop
};

}  // namespace mqb::sockets
