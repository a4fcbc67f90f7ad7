#include "core/stateful/optional_service.hpp"

#include "core/chain_links.hpp"
#include "core/event_relay.hpp"
#include "core/owned_message.hpp"
#include "core/stateful/attachments.hpp"

namespace mqb::core {

namespace {

// The service is in trouble while it is disconnected, and after some temporary failures in a row, when it may be backing off.
//
// - A request then gets `patience_ns`, so a short interruption costs no results. After that it is abandoned.
// - An abandoned request goes on as a probe, unless the service is disconnected.
// - Further requests fail at once, until the probe has ended and the service is connected.
class optional_service final : public publisher, private event_relay, private nested_link {
public:
    optional_service(std::unique_ptr<publisher> service, const instance_context& context)
        : service_(std::move(service)), clock_(context.clock), links_(context.links), change_(clock_) {
        service_->listen(this);
        if (links_) links_->add(*this);
    }
    ~optional_service() override {
        if (links_) links_->remove(*this);
    }

    status connect(call& request) override { return await_first_attempt(request).start_for(request); }
    status send(send_call& request) override { return ask(request).start_for(request); }
    void cancel(call&) override { (is_starting_ ? connecting_ : asking_).request(); }
    status close(call& request) override { return stop_and_close(request).start_for(request); }
    void listen(event_sink* sink) override { above_ = sink; }

private:
    static constexpr std::uint64_t patience_ns = 1'000'000'000;
    static constexpr std::uint64_t failures_for_trouble = 5;

    struct relayed_send : errand_call<send_call> {
        optional_service* owner = nullptr;
    };

    errand await_first_attempt(call& request) {
        is_starting_ = true;
        connect_status_ = connect_for(connect_call_, *service_, connecting_).start([this](status answer) {
            connect_status_ = answer;
            if (answer == status::bad_config && !is_starting_) on_bad_config(connect_call_.texts.best(whole_call));
            change_.ring();
        });
        while (connect_status_ == status::pending && !is_down_) co_await change_.until(UINT64_MAX);
        is_starting_ = false;
        request.texts = connect_call_.texts;
        co_return connect_status_ == status::pending ? status::ok : connect_status_;
    }

    errand ask(send_call& request) {
        if (connect_status_ != status::ok || send_status_ == status::pending || (is_down_ && was_abandoned_)) co_return fail(request);
        caller_ = &request;
        asking_ = {};
        send_status_ = relay().start([this](status answer) {
            send_status_ = answer;
            change_.ring();
        });
        std::uint64_t deadline = UINT64_MAX;
        while (send_status_ == status::pending && clock_.now_steady() < deadline) {
            if (is_down_ || failures_in_a_row_ >= failures_for_trouble) deadline = std::min(deadline, clock_.now_steady() + patience_ns);
            co_await change_.until(deadline);
        }
        caller_ = nullptr;
        was_abandoned_ = send_status_ == status::pending;
        if (!was_abandoned_) co_return send_status_;
        if (is_down_ || is_stopped_) asking_.request();
        co_return fail(request);
    }

    static status fail(send_call& request) {
        for (std::uint32_t index = 0; index < request.messages.count; ++index) request.outcomes[index].set(send_result::again);
        request.texts.set(whole_call, "is not available");
        return status::ok;
    }

    // Sends copies, because the caller may not wait for the end.
    errand relay() {
        const std::uint32_t count = caller_->messages.count;
        std::vector<owned_message> copies;
        std::vector<message> messages(count);
        std::vector<outcome> results(count);
        for (std::uint32_t index = 0; index < count; ++index) messages[index] = copies.emplace_back(caller_->messages.copy(index)).get();
        relayed_send own;
        own.owner = this;
        own.messages = std::span<const message>{messages};
        own.outcomes = std::span<outcome>{results};
        own.answer = relay_response;
        const status answer = co_await own.started(service_->send(own)).ended(*service_, asking_);
        const auto is_final = [](const outcome& result) {
            return result.sent() == send_result::done || result.sent() == send_result::refused;
        };
        failures_in_a_row_ = std::ranges::any_of(results, is_final) ? 0 : failures_in_a_row_ + count;
        if (!caller_) co_return answer;
        for (std::uint32_t index = 0; index < count; ++index) caller_->outcomes[index] = results[index];
        caller_->texts = own.texts;
        co_return answer;
    }

    static void relay_response(send_call& own, std::uint32_t index, const message& response) {
        send_call* const caller = static_cast<relayed_send&>(own).owner->caller_;
        if (caller && caller->answer) caller->answer(*caller, index, response);
    }

    errand stop_and_close(call& request) {
        connecting_.request();
        asking_.request();
        while (connect_status_ == status::pending || send_status_ == status::pending) co_await change_.until(UINT64_MAX);
        const status answer = co_await close_for(request, *service_, status::ok);
        co_return answer;
    }

    // The route keeps running, so it is told of the outage only through on_link_state.
    void on_state(bool connected, std::string_view cause) override {
        is_down_ = !connected;
        if (connected) return event_relay::on_state(true, cause);
        if (!caller_) asking_.request();
        change_.ring();
    }

    // The route waits for the service's link to be at rest, which a probe would delay.
    void stop() override {
        is_stopped_ = true;
        if (!caller_) asking_.request();
    }
    bool is_at_rest() const override { return true; }
    bool is_connected() const override { return true; }
    std::uint64_t next_try_ns() const override { return 0; }

    const std::unique_ptr<publisher> service_;
    timers& clock_;
    chain_links* const links_;
    alarm_clock change_;
    call connect_call_;
    send_call* caller_ = nullptr;
    status connect_status_ = status::ok;
    status send_status_ = status::ok;
    cancellation connecting_, asking_;
    std::uint64_t failures_in_a_row_ = 0;
    bool is_starting_ = false;
    bool is_down_ = false;
    bool is_stopped_ = false;
    bool was_abandoned_ = false;  // the last request
};

}  // namespace

std::unique_ptr<publisher> as_optional_service(std::unique_ptr<publisher> service, const instance_context& context) {
    return std::make_unique<optional_service>(std::move(service), context);
}

}  // namespace mqb::core
