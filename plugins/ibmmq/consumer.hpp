// consumer: gets from a queue or a subscription. A batch is one unit of work, together with its replies and what it moves to the backout queue.
// With overlap_requests, a unit of work can span batches and ends when all are settled, and replies are not part of it.
#pragma once

#include "connection.hpp"
#include "identity.hpp"
#include "message.hpp"
#include "support/connect_check.hpp"
#include "support/id_stamper.hpp"
#include "support/lag_probe.hpp"

#include <mqb/sdk/broker/consumer.hpp>
#include <mqb/sdk/broker/request_overlap.hpp>
#include <mqb/sdk/promises.hpp>

namespace mqb::ibmmq {

// A message as it came. Its properties and data only where there is a backout queue.
struct receipt {
    MQMD descriptor;
    std::vector<property> properties;
    std::string data;
};

class consumer final : public broker::consumer<receipt> {
public:
    consumer(const sdk::context& made, const config& with)
        : broker::consumer<receipt>(made), config_(with.apply_target(made.side()).in_route(made)),
          is_lag_probe_(support::is_lag_probe(made)), is_check_(support::is_connect_check(made)), exits_(made, config_),
          stamper_(made, with.id_retention), overlap_(made) {
        if (made.requires_order() && promise(with).has(MQB_REDELIVERS_LATE))
            host().info("to keep the order after a crash, set open_exclusive: true; the queue then has one reader at a time");
    }
    ~consumer() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    enum class ending { none, commit, back_out };

    void open() override;
    void close() noexcept override;
    void serve() override {}
    pollfd watched() override { return {-1, 0, 0}; }
    void take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) override;
    bool is_drained() override { return is_empty_; }
    bool record(const receipt& of, const sdk::settle_entry& entry) override;
    void reply(const receipt& of, sdk::message_view request, sdk::message_view answer) override;
    void give_back(const receipt&) override;
    void flush() override;
    std::optional<std::uint64_t> lag() override;

    void open_attributes(std::string_view name);
    MQGMO get_options(bool waits) const;
    void note_no_message(MQLONG reason, bool is_in_group);
    void add(sdk::batch& to, std::vector<receipt>& receipts, const MQGMO& options, completion got);
    void add_stamp(const sdk::stamp& stamp);
    std::string move_to_backout_queue(const wire_message& message);
    void send_back(const MQMD& question, wire_message& answer, const MQPMO& options);
    void report_action(const MQMD& of, bool is_positive);
    void require_unit_of_work(completion done);

    config config_;
    const bool is_lag_probe_;  // it does not open the queue for input, which could exclude other readers
    const bool is_check_;      // it accepts that the running route has the queue or the subscription
    bool rescans_ = false;     // browsing has reached the end of the queue
    user_exit exits_;
    support::id_stamper stamper_;
    broker::request_overlap overlap_;
    recent_stamps recent_stamps_;
    std::optional<connection> connection_;
    MQHOBJ queue_ = MQHO_NONE;
    std::optional<MQHOBJ> attributes_;
    MQLONG threshold_ = 0;
    std::optional<std::string> backout_queue_;
    wire_message got_;
    message_reader reader_{host(), config_};
    message_writer writer_{host(), config_};
    ending ending_ = ending::none;  // of the unit of work, at the next flush without unsettled messages
    std::size_t unsettled_ = 0;
    std::uint32_t taken_ = 0, most_in_unit_ = UINT32_MAX;
    bool is_empty_ = false, is_inhibited_ = false, has_moved_ = false;
    std::string stuck_;  // why a message that was rejected could go nowhere
    broker::clock::time_point not_before_;
};

}  // namespace mqb::ibmmq
