// The input: reads one queue, and confirms recoverable messages in order once they are settled.
#pragma once

#include "connection.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::messageq {

struct receipt {
    std::uint64_t lane;
    pams::address source;
    std::optional<sequence_number> number;  // of a recoverable message
};

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, config with)
        : broker::consumer<receipt>(made), config_(std::move(with)), is_check_(support::is_connect_check(made)),
          warns_of_loss_(made.requires_at_least_once()) {}
    ~consumer() override { stop(); }

    // A group can require its confirmations in order, so the unit is the prefix.
    static sdk::promises promise(const config& options) {
        sdk::promises promised;
        promised.acknowledges(sdk::settles::prefix).keeps_position().takes(MQB_REPLY).takes(MQB_REPLY_MORE);
        // A dead program keeps its unconfirmed messages until the group notices. Other queue types cannot be attached before then.
        return options.queue_type == queue_kind::multireader ? promised.redelivers_late() : promised;
    }

private:
    void open() override;
    void close() noexcept override { held_.reset(), connection_.reset(); }
    void serve() override {}
    pollfd watched() override { return {-1, 0, 0}; }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return true; }
    bool record(const receipt& of, const sdk::settle_entry& entry) override;
    void reply(const receipt& of, sdk::message_view question, sdk::message_view answer) override;
    void give_back(const receipt& of) override;

    const config config_;
    const bool is_check_;
    bool warns_of_loss_;
    std::optional<connection> connection_;
    std::optional<wire_message> held_;  // it did not fit the previous batch
    std::uint64_t lane_ = 0;
    broker::arrival head_;
    broker::omissions left_out_{host()};
};

}  // namespace mqb::messageq
