#include "host/tools/copy/copy_meter.hpp"

#include "core/event_relay.hpp"
#include "core/passing.hpp"
#include "host/server/routes/passing_factory.hpp"

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

class counting_consumer : public core::passing_consumer {
public:
    counting_consumer(core::consumer& inner, copy_meter& meter) : passing_consumer(inner), meter_(meter) {
        asked_.self = this;
        asked_.done = [](core::call& c, core::status answer) noexcept { static_cast<asking&>(c).self->received(answer); };
    }

    core::status receive(core::receive_call& c) override {
        if (meter_.has_reached_limit()) return core::status::end;
        const std::uint64_t counted = meter_.limited->messages.load(std::memory_order_relaxed);
        asked_.max_messages = c.max_messages;
        if (meter_.limit != 0)
            asked_.max_messages = static_cast<std::uint32_t>(std::min<std::uint64_t>(c.max_messages, meter_.limit - counted));
        asked_.max_bytes = c.max_bytes;
        asked_.drain = c.drain && !(meter_.waits_for_first_message && meter_.messages.load(std::memory_order_relaxed) == 0);
        asked_.messages = {};
        asked_.batch = nullptr;
        asked_.texts.clear();
        waiting_ = &c;
        const core::status answer = inner_.receive(asked_);
        if (answer != core::status::pending) pass_on();
        return answer;
    }
    void cancel(core::call& c) override { inner_.cancel(&c == waiting_ ? asked_ : c); }

private:
    struct asking : core::receive_call {
        counting_consumer* self = nullptr;
    };

    core::receive_call& pass_on() {
        core::receive_call& to = *std::exchange(waiting_, nullptr);
        to.messages = asked_.messages;
        to.batch = asked_.batch;
        to.texts = std::move(asked_.texts);
        asked_.texts.clear();
        std::uint64_t bytes = 0;
        for (std::uint32_t i = 0; i < to.messages.count; ++i) bytes += to.messages.copy(i).payload.size;
        meter_.messages.fetch_add(to.messages.count, std::memory_order_relaxed);
        meter_.payload_bytes.fetch_add(bytes, std::memory_order_relaxed);
        return to;
    }
    void received(core::status answer) noexcept {
        core::receive_call& to = pass_on();
        to.done(to, answer);
    }

    copy_meter& meter_;
    asking asked_;
    core::receive_call* waiting_ = nullptr;
};

// Sits on the leaf, below the ledger: what is presented again counts once.
class metered_consumer final : public counting_consumer, private core::event_relay {
public:
    metered_consumer(std::unique_ptr<core::consumer> inner, copy_meter& meter)
        : counting_consumer(*inner, meter), measured_(meter), source_(std::move(inner)) {}

    core::status connect(core::call& c) override { return source_->connect(c); }
    void lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns) override {
        source_->lanes_ending(lanes, deadline_ns);
    }
    core::status close(core::call& c) override { return source_->close(c); }
    void listen(core::event_sink* sink) override {
        above_ = sink;
        source_->listen(sink != nullptr ? this : nullptr);
    }

private:
    // What the source has received beyond the limit was not asked for.
    void on_count(std::string_view name, std::int64_t delta) override {
        if (name != "messages_lost" || !measured_.has_reached_limit()) event_relay::on_count(name, delta);
    }

    const copy_meter& measured_;
    std::unique_ptr<core::consumer> source_;
};

class counting_step_factory final : public core::middleware_factory {
public:
    explicit counting_step_factory(copy_meter& meter) : meter_(meter) {}

    [[nodiscard]] std::uint32_t sides() const noexcept override { return core::consumer_side; }
    [[nodiscard]] std::string_view schema() const noexcept override { return "{}"; }
    [[nodiscard]] core::result<core::promises> promise(std::string_view, core::side, core::promises inner) const override { return inner; }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> wrap(core::instance_context, std::string,
                                                                               core::consumer& inner) override {
        co_return std::unique_ptr<core::consumer>{std::make_unique<counting_consumer>(inner, meter_)};
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> wrap(core::instance_context, std::string,
                                                                                core::publisher&) override {
        co_return core::failure{core::status::unsupported, "counts only on an input"};
    }

private:
    copy_meter& meter_;
};

class metered_factory final : public passing_factory {
public:
    metered_factory(std::shared_ptr<core::endpoint_factory> inner, copy_meter& meter) : passing_factory(std::move(inner)), meter_(meter) {}

    [[nodiscard]] core::result<core::promises> promise(std::string_view config, core::side which) const override {
        auto out = inner_->promise(config, which);
        if (out && which == core::consumer_side && meter_.limit != 0) out->flags |= core::promises::finite;
        return out;
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context,
                                                                                        std::string config) override {
        const bool is_input = context.path == "input";
        auto making = inner_->make_consumer(std::move(context), std::move(config));
        auto made = co_await std::move(making);
        if (!made || !is_input) co_return std::move(made);
        co_return std::unique_ptr<core::consumer>{std::make_unique<metered_consumer>(std::move(*made), meter_)};
    }

private:
    copy_meter& meter_;
};

}  // namespace

std::shared_ptr<core::endpoint_factory> metered(std::shared_ptr<core::endpoint_factory> inner, copy_meter& meter) {
    return std::make_shared<metered_factory>(std::move(inner), meter);
}

void add_counting_step(core::endpoint_definition& input, copy_meter& meter) {
    input.middlewares.insert(input.middlewares.begin(), {"limit", "{}", "input.limit", {}, std::make_shared<counting_step_factory>(meter)});
}

}  // namespace mqb::host
