// The output: keeps many messages in flight, and counts only the outcome `accepted` as delivered.
#pragma once

#include "message/reader.hpp"
#include "message/writer.hpp"
#include "sender_pool.hpp"
#include "support/connect_check.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::amqp1 {

// It does not promise orders_on_request(), because a full queue can reject one message and accept the next.
class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& context, const config& options)
        : broker::publisher(context, options), config_(options.in_route(context)), guarantee_(context),
          is_connect_check_(support::is_connect_check(context)), reports_limits_(context.requires_at_least_once()) {}
    ~publisher() override { stop(); }

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override { return client_.next_deadline(); }
    pollfd watched() override { return client_.transport().watched(); }
    void interrupt() noexcept override { client_.transport().interrupt(); }
    bool can_run_inline(broker::inline_call) noexcept override { return !names_.is_templated() && senders_.has_links(); }
    bool publish(broker::ticket number, sdk::message_view message) override;
    void flush() override;

    destination_type configured_type() const noexcept { return config_.topic.is_set() ? destination_type::topic : destination_type::queue; }
    void open_destination();
    void open_responses();
    void read_responses();
    void choose_target(sdk::message_view message);
    bool handle_no_room(broker::ticket number, const sender& output);
    void collect_outcomes();
    void decide(const target& destination, const send_outcome& outcome);
    void decide_interrupted(const target& destination, const sender& output);
    bool refuse_if_unreachable(broker::ticket number, const error_condition& cause, const std::string& reason);

    config config_;
    broker::guarantee guarantee_;
    const bool is_connect_check_;
    bool reports_limits_;  // of the queue, once
    broker::omissions omissions_{host()};
    message_writer writer_{host(), config_, config_.message_id_header, omissions_};
    message_reader reader_{host(), omissions_};
    client client_{host(), config_};
    sender_pool senders_{client_};
    broker::destination names_{host(), config_.destination_option(), config_.destination()};
    broker::destination_cache<bool> used_names_{config_.max_destinations};
    target target_;  // of the message that is being published
    std::optional<receiver> responses_;
    authorizer::claim responses_claim_, namespace_claim_;
    std::string reply_address_;
    broker::pace turn_;
    bool has_reported_no_credit_ = false;
};

}  // namespace mqb::amqp1
