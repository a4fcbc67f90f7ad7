#include "server/request_source.hpp"

#include "server/listener.hpp"
#include "server/reply.hpp"

#include <mqb/sdk/timer.hpp>

namespace mqb::http {

namespace {

class request_source final : public source {
public:
    request_source(const sdk::context& made, const config& with)
        : host_(made.host()), service_(std::make_shared<service>(made, with)), replies_(made.host(), *service_),
          listener_(listener::join(service_)) {}
    ~request_source() override { listener_->leave(*service_); }

    void connect() override {
        listener_->open(*service_);
        if (!std::exchange(is_reporting_, true)) report_periodically();
    }
    sdk::status receive(sdk::receive_call& call) override { return service_->queue().receive(call); }
    void cancel(std::uint64_t operation) override { service_->queue().cancel(operation); }

    void settle(sdk::settle_call& call) override {
        auto& batch = *batches::of(call);
        std::vector<settlement> all;
        all.reserve(call.size());
        for (const sdk::settle_entry entry : call) {
            receipt& one = batch.extra[entry.index()];
            if (!one.from) continue;
            outcome result = replies_.of(entry, sdk::message_view(&batch[entry.index()]), one.reply_coding);
            all.push_back({std::move(one), std::move(result)});
        }
        hand_over(std::move(all));
        service_->report_counts();
        call.all_ok();
    }

    void free_batch(void* batch) override {
        std::vector<settlement> unsettled;
        for (receipt& one : batches::of(batch)->extra)
            if (one.from) unsettled.push_back({std::move(one), {service::stopping()}});
        hand_over(std::move(unsettled));
        batches::recycle(batch);
    }

    sdk::status control(sdk::control_call& call) override {
        if (call.name() == "input.stopping")
            listener_->stop(service_), service_->report_counts();
        else if (call.name() == "route.state")
            set_route_state(sdk::parse_json(call.request()));
        else if (call.name() == "lag")
            call.answer(sdk::join("{\"messages\":", service_->queue().size(), '}'));
        else
            return sdk::status::unsupported;
        return sdk::status::done;
    }

private:
    using batches = net::inbox<receipt>::pool;
    struct settlement {
        receipt of;
        outcome result;
    };

    void set_route_state(const sdk::json_value& request) {
        const auto is_true = [&](std::string_view key) {
            const sdk::json_value* const value = request.find(key);
            return value != nullptr && value->boolean;
        };
        route_state state = route_state::blocked;
        if (is_true("finishing")) state = route_state::finishing;
        if (is_true("accepting")) state = route_state::accepting;
        listener_->loop().post([port = listener_.get(), target = service_, state] {
            port->wake();
            target->set_route_state(state);
        });
    }

    void report_periodically() {
        const bool has_reported = service_->report_counts();
        const std::uint64_t period_ns = has_reported ? 100'000'000 : 1'000'000'000;
        const auto rang = [](void* self, bool is_on_time) {
            if (is_on_time) static_cast<request_source*>(self)->report_periodically();
        };
        report_timer_.start(host_, host_.now() + period_ns, rang, this);
    }

    void hand_over(std::vector<settlement> all) {
        if (all.empty()) return;
        listener_->loop().post([all = std::move(all)]() mutable {
            for (settlement& one : all) one.of.from->settle(one.of.item.value_or(0), std::move(one.result));
        });
    }

    const sdk::host_ref host_;
    sdk::timer report_timer_;
    bool is_reporting_ = false;
    const std::shared_ptr<service> service_;
    reply_writer replies_;
    const std::shared_ptr<listener> listener_;
};

}  // namespace

// A request without a success status is the client's to repeat, which makes the client the source that redelivers.
sdk::promises request_source_promises(const config& with) {
    if (with.hmac) (void)signature_check(*with.hmac);
    sdk::promises all;
    all.takes(MQB_ACK).emptied_at_stop();
    if (with.fire_and_forget) return all;
    all.acknowledges(sdk::settles::message).keeps_position().returns_failures().takes(MQB_REJECT).takes(MQB_REPLY);
    return with.receive_streamable || with.format ? all : all.unsettled(with.listener_concurrency(), 0);
}

std::unique_ptr<source> make_request_source(const sdk::context& made, const config& with) {
    return std::make_unique<request_source>(made, with);
}

}  // namespace mqb::http
