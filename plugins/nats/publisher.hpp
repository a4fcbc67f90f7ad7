// publisher: publishes to subjects. Confirmations of JetStream and answers come to one inbox, each under the number of its message.
#pragma once

#include "message_chain.hpp"
#include "receiver_check.hpp"
#include "stream_limits.hpp"
#include "stream_lookup.hpp"
#include "subject_permissions.hpp"

#include <mqb/sdk/broker/guarantee.hpp>
#include <mqb/sdk/broker/publisher.hpp>

namespace mqb::nats {

class publisher final : public broker::publisher {
public:
    publisher(const sdk::context& made, const config& with)
        : broker::publisher(made, with), config_(with.in_route(made)), guarantee_(made), limits_(made) {
        order_on_request(made, promise(with));
    }
    ~publisher() override { stop(); }
    static sdk::promises promise(const config& with);

private:
    void open() override;
    void close() noexcept override;
    void serve() override;
    broker::clock::time_point next_idle_turn() noexcept override { return connection_->next_deadline(); }
    void try_permissions() override;
    pollfd watched() override { return connection_->watched(); }
    bool publish(broker::ticket number, sdk::message_view from) override;
    void flush() override;
    bool can_run_inline(broker::inline_call call) noexcept override;

    void open_stream();
    sdk::failure missing_stream(broker::ticket number);
    const std::string& subject_of(sdk::message_view from);
    std::string subject_text(broker::ticket number);
    std::string reply_subject_of(sdk::message_view from, const std::string& subject);
    // False if the response is no error.
    bool fail_by_service_error(broker::ticket number, sdk::metadata_view response);
    bool publish_to_requester(broker::ticket number, sdk::message_view from, const std::string& subject);
    bool publish_checked(broker::ticket number, sdk::message_view from, const std::string& subject, const std::string& reply);
    void take_result(const receiver_check::result& result);
    void take_confirmation(broker::ticket number, std::string_view json);
    bool may_publish_to(const std::string& subject);
    void settle_core_messages();
    bool learns_permissions() const noexcept { return subjects_.is_templated() && !expects_replies(); }
    void take_denial(const std::string& reason);
    void take_error(broker::ticket number, const sdk::json_value& error);
    bool expects_replies() const noexcept { return config_.request_reply || config_.jetstream; }

    config config_;
    broker::guarantee guarantee_;
    stream_limits limits_;
    connector connector_{[this] { return is_stopping(); }};
    broker::destination subjects_{host(), "subject", config_.subject};
    std::vector<std::string> stream_subjects_;  // empty: not known
    std::int64_t stream_max_bytes_ = 0;         // below 1: none, or not known
    message_chain chain_{name()};
    broker::pace stream_checked_;
    bool has_published_ = false;  // in this turn
    bool forwards_ttl_ = true;    // until a stream refuses the header
    std::optional<connection> connection_;
    receiver_check receivers_;
    subject_permissions permissions_;
    stream_lookup streams_;
    bool has_warned_of_header_ = false, has_warned_of_watch_ = false, has_reported_unknown_stream_ = false;
    broker::omissions left_out_{host()};
    std::deque<message> replies_;
    std::deque<broker::ticket> unconfirmed_;  // in their order, from the first that has no outcome
    broker::pace progress_;
    std::string denial_;  // if set, the connection ends once the messages in flight have their results
};

}  // namespace mqb::nats
