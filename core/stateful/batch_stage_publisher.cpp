// batch_stage_publisher: a batch stage at an output. Sends pass it one after the other and are started below in that order.
#include "core/call_relay.hpp"
#include "core/passing.hpp"
#include "core/stateful/batch_stage.hpp"

#include <algorithm>
#include <deque>

namespace mqb::core {

namespace {

class batch_stage_publisher final : public passing_publisher {
public:
    batch_stage_publisher(publisher& inner, const instance_context& context, attachments with, std::unique_ptr<batch_stage> stage)
        : passing_publisher(inner), clock_(context.clock), with_(std::move(with)), stage_(std::move(stage)),
          keeps_retry_order_(context.inner.has(promises::ordered_retry)) {}

    status connect(call& c) override { return connect_all(c).start_for(c); }
    status send(send_call& c) override { return pass(c).start_for(c); }
    status close(call& c) override { return with_.close(c).start_for(c); }
    void listen(event_sink* sink) override { with_.listen(sink); }
    void cancel(call& c) override {
        if (&c == connecting_) return connect_.request();
        const auto at = std::ranges::find_if(sends_, [&](const staged_send* one) { return &one->upper == &c; });
        at == sends_.end() ? inner_.cancel(c) : (*at)->by.request();
    }

private:
    struct staged_send : errand_call<send_call> {
        staged_send(send_call& c, timers& clock) : upper(c), turn(clock), items(batch_stage::items_of(c.messages)) {}
        send_call& upper;
        cancellation by;
        alarm_clock turn;
        std::vector<stage_item> items;
        std::uint32_t begin = 0, end = 0;  // the items of the present part
        std::vector<message> onward;
        std::vector<std::uint32_t> indexes;  // of those
        std::vector<outcome> came;
        bool is_behind_failure = false;  // it, or its rest, comes back unsent
    };

    errand connect_all(call& c) {
        connecting_ = &c;
        const status answer = co_await with_.connect(c, connect_);
        connecting_ = nullptr;
        co_return answer;
    }

    errand pass(send_call& c) {
        staged_send s{c, clock_};
        s.is_behind_failure = std::ranges::any_of(sends_, &staged_send::is_behind_failure);
        sends_.push_back(&s);
        queue_.push_back(&s);
        while (queue_.front() != &s && !s.by.is_requested) co_await s.turn.until(UINT64_MAX, &s.by);
        status answer = status::ok;
        // Large results are sent in parts, and the next part is not computed before the last one is freed.
        for (bool has_more = true; has_more;) {
            const bool applies = answer == status::ok && !s.by.is_requested && !s.is_behind_failure;
            if (applies) co_await stage_->apply(s.items, with_, s.by);
            has_more = applies && stage_->has_stopped_early();
            begin_part(s, has_more);
            sort_out(s);
            s.started(s.by.is_requested ? status::cancelled : s.onward.empty() && !c.messages.empty() ? answer : inner_.send(s));
            if (!has_more) {
                std::erase(queue_, &s);
                if (!queue_.empty()) queue_.front()->turn.ring();
            }
            answer = co_await s.ended(inner_, s.by);
            collect(s);
        }
        std::erase(sends_, &s);
        co_return answer;
    }

    static void begin_part(staged_send& s, bool has_more) {
        s.begin = s.end;
        s.end = static_cast<std::uint32_t>(s.items.size());
        for (std::uint32_t i = s.begin; has_more && i < s.end; ++i)
            if (s.items[i].what == verdict::untried) s.end = i;
        s.onward.clear();
        s.indexes.clear();
        s.came.clear();
        s.texts.clear();
    }

    void hold_back_from(staged_send& s) {
        if (!keeps_retry_order_ || s.is_behind_failure) return;
        for (auto at = std::ranges::find(sends_, &s); at != sends_.end(); ++at) (*at)->is_behind_failure = true;
    }

    // They have had an attempt. As unsent messages they would get the next one without a backoff.
    static void report_later_failures(staged_send& s) {
        for (std::uint32_t i = s.begin; i < s.end; ++i) {
            if (s.items[i].what != verdict::again || s.items[i].origin == failure_origin::outage) continue;
            s.upper.outcomes[i].set(send_result::again);
            s.upper.texts.set(i, s.items[i].why);
        }
    }

    void sort_out(staged_send& s) {
        for (std::uint32_t i = s.begin; i < s.end && !s.is_behind_failure; ++i) {
            stage_item& one = s.items[i];
            outcome& told = s.upper.outcomes[i];
            switch (one.what) {
                case verdict::goes_on: s.onward.push_back(one.changed()), s.indexes.push_back(i); break;
                case verdict::untried: hold_back_from(s); break;
                case verdict::again:
                    hold_back_from(s);
                    told.set(one.origin == failure_origin::outage ? send_result::unsent : send_result::again);
                    if (one.origin == failure_origin::outage) told.number = one.backoff_ns;
                    s.upper.texts.set(i, one.why);
                    break;
                case verdict::refused: told.set(send_result::refused), s.upper.texts.set(i, one.why); break;
                case verdict::discarded: told.set(send_result::done), told.number = static_cast<std::uint64_t>(became::discarded); break;
                case verdict::filtered: told.set(send_result::done), told.number = static_cast<std::uint64_t>(became::filtered); break;
            }
        }
        if (s.is_behind_failure && stage_->leaves_notes()) report_later_failures(s);
        s.came.resize(s.onward.size());
        s.messages = std::span<const message>{s.onward};
        s.outcomes = std::span<outcome>{s.came};
        if (!s.upper.answer) return;
        s.answer = [](send_call& self, std::uint32_t k, const message& response) {
            auto& mine = static_cast<staged_send&>(self);
            if (k < mine.indexes.size()) mine.upper.answer(mine.upper, mine.indexes[k], response);
        };
    }

    void collect(staged_send& s) {
        for (std::size_t k = 0; k < s.came.size(); ++k) s.upper.outcomes[s.indexes[k]] = s.came[k];
        s.texts.each(
            [&](std::uint32_t k, std::string_view text) { s.upper.texts.set(k < s.indexes.size() ? s.indexes[k] : whole_call, text); });
        for (std::uint32_t i = s.begin; i < s.end; ++i) {
            if (is_undone(s.upper.outcomes[i])) {
                hold_back_from(s);
                if (s.items[i].what == verdict::goes_on) stage_->expect_again(s.items[i]);
            }
            if (s.end != s.items.size()) s.items[i] = {{}, verdict::discarded};  // frees the result; the stage skips it from now on
        }
    }

    timers& clock_;
    attachments with_;
    const std::unique_ptr<batch_stage> stage_;
    const bool keeps_retry_order_;
    call* connecting_ = nullptr;
    cancellation connect_;
    std::deque<staged_send*> sends_;
    std::deque<staged_send*> queue_;  // not started below; the first one has the stage
};

}  // namespace

boost::asio::awaitable<result<std::unique_ptr<publisher>>> batch_stage_factory::wrap(instance_context context, std::string config,
                                                                                     publisher& inner) {
    attachments with;
    auto making = make(context, config, with);
    auto stage = co_await std::move(making);
    if (!stage) co_return stage.error();
    co_return std::unique_ptr<publisher>{std::make_unique<batch_stage_publisher>(inner, context, std::move(with), std::move(*stage))};
}

}  // namespace mqb::core
