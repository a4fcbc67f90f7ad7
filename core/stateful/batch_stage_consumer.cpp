// batch_stage_consumer: a batch stage at an input. What goes no further is settled at once.
#include "core/dead_letters.hpp"
#include "core/stateful/batch_stage.hpp"
#include "core/stateful/holding_consumer.hpp"
#include "core/step_blame.hpp"

#include <algorithm>
#include <deque>
#include <map>

namespace mqb::core {

namespace {

class batch_stage_consumer final : public holding_consumer {
public:
    batch_stage_consumer(consumer& inner, const instance_context& context, attachments with, std::unique_ptr<batch_stage> stage)
        : holding_consumer(inner, context, stage->name(), std::move(with)), stage_(std::move(stage)), keeps_order_(context.keeps_order),
          max_deliveries_(context.max_deliveries) {}

private:
    static constexpr std::uint32_t outages_before_witness = 2;
    static constexpr std::size_t max_witnesses = 32;
    static constexpr std::uint64_t witness_wait_ns = 100'000'000;

    struct changed_batch : given_batch {
        taken_ptr from;
        std::vector<stage_item> items;
        std::uint32_t first = 0;             // the index in `from` of the first item
        std::vector<std::uint32_t> indexes;  // of those that go on
    };

    // Where nothing may overtake a failed message, the messages before it go on, and each receive then fails until it passes.
    errand fill(receive_call& c) override {
        for (;;) {
            if (!next_) {
                if (ahead_.empty()) {
                    const status answer = co_await read_batch(c);
                    if (ahead_.empty()) co_return answer;
                }
                next_ = std::move(ahead_.front());
                ahead_.pop_front();
                failures_.clear();
            }
            const status answer = co_await stage_->apply(next_->items, with_, deadline_);
            if (answer != status::ok || deadline_.is_requested) co_return status::cancelled;
            if (keeps_order_ && max_deliveries_ != 0) count_attempts(*next_);
            const auto failed = std::ranges::find(next_->items, verdict::again, &stage_item::what);
            if (failed != next_->items.end()) {
                log_.warn("a message will be retried:" + failed->why.substr(failed->why.find(' ')));
                if (keeps_order_ && failed == next_->items.begin()) {
                    const std::string error = failed->why + std::string{note_on_first(next_->items)};
                    if (failed->origin == failure_origin::outage && ++outages_ >= outages_before_witness) co_await try_witness(c);
                    c.texts.set(whole_call, error);
                    co_return status::retry;
                }
            }
            outages_ = 0;
            auto batch = std::move(next_);
            next_ = split_off_waiting(*batch);
            sort_out(*batch);
            if (!batch->messages.empty()) co_return give(c, std::move(batch));
        }
    }

    // A stage may count each failure, also in an outage, so only a success shows that the first message is the cause.
    static std::string_view note_on_first(const std::vector<stage_item>& items) {
        if (items.front().origin == failure_origin::outage) return outage_note;
        return std::ranges::contains(items, verdict::goes_on, &stage_item::what) ? blame_note : std::string_view{};
    }

    // Adds it to `ahead_`.
    errand read_batch(receive_call& c) {
        auto batch = std::make_unique<changed_batch>();
        const status answer = co_await take(c, batch->from);
        if (!batch->from) co_return answer;
        batch->items = batch_stage::items_of(batch->from->messages);
        ahead_.push_back(std::move(batch));
        co_return status::ok;
    }

    // A failure that may be an outage counts against its message only after another one has succeeded. So the stage gets a later
    // message, if the source has one, and its result waits behind the failing message.
    errand try_witness(const receive_call& c) {
        if (ahead_.size() < max_witnesses) {
            errand_call<receive_call> own;
            own.max_messages = 1;
            own.max_bytes = c.max_bytes;
            own.drain = c.drain;
            errand deadline = interrupt_read_later();
            co_await read_batch(own);
            witness_alarm_.ring();
            co_await deadline;
        }
        if (!ahead_.empty() && !reading_.is_requested) co_await stage_->apply(ahead_.back()->items, with_, deadline_);
        co_return status::ok;
    }

    errand interrupt_read_later() {
        co_await witness_alarm_.after(witness_wait_ns);
        reading_.interrupt();
        co_return status::ok;
    }

    bool has_messages() const override { return next_ != nullptr || !ahead_.empty(); }
    void give_back() override {
        next_.reset();
        ahead_.clear();
    }

    void drop_read_ahead() override {
        if (next_) ahead_.push_front(std::move(next_));
        for (const auto& batch : ahead_)
            for (const stage_item& one : batch->items)
                if (one.what == verdict::goes_on) stage_->expect_again(one);
        give_back();
    }

    void freed(given_batch& given) override {
        const auto& of = static_cast<changed_batch&>(given);
        for (std::size_t i = 0; i < of.indexes.size(); ++i)
            if (!of.is_settled[i]) stage_->expect_again(of.items[of.indexes[i]]);
    }

    // The ledger does not see the attempts that are made in place, so it is told of them when the last one has failed.
    void count_attempts(changed_batch& batch) {
        for (std::uint32_t i = 0; i < batch.items.size(); ++i) {
            stage_item& one = batch.items[i];
            if (one.what != verdict::again || one.origin == failure_origin::outage) continue;
            failure_note& note = failures_[batch.first + i];
            note.last_at = clock_.now_wall();
            if (note.attempts++ == 0) note.first_at = note.last_at;
            if (note.attempts < max_deliveries_) continue;
            one.what = verdict::refused;
            note.why = death::max_deliveries;
            note.endpoint = "input";
            note.error = one.why;
            if (links_ != nullptr) links_->note_failure(one.given, note);
        }
    }

    // The items from the first one that has to wait for the next apply. Null if there is none.
    std::unique_ptr<changed_batch> split_off_waiting(changed_batch& batch) const {
        const auto waiting = std::ranges::find_if(batch.items, [this](const stage_item& one) {
            return one.what == verdict::again ? keeps_order_ : one.what == verdict::untried && stage_->has_stopped_early();
        });
        if (waiting == batch.items.end()) return nullptr;
        auto rest = std::make_unique<changed_batch>();
        rest->from = batch.from;
        rest->first = batch.first + static_cast<std::uint32_t>(waiting - batch.items.begin());
        rest->items.assign(std::make_move_iterator(waiting), std::make_move_iterator(batch.items.end()));
        batch.items.erase(waiting, batch.items.end());
        return rest;
    }

    static void add_retry(settlements& into, const taken_ptr& from, std::uint32_t index, const stage_item& failed) {
        if (failed.origin != failure_origin::outage) return into.add(from, index, disposition::nack, failed.why);
        const std::string reason = std::string{put_off} + ": " + failed.why;
        into.add(from, index,
                 settle_entry{.what = disposition::nack, .delay_ns = failed.backoff_ns, .reason = {reason.data(), reason.size()}});
    }

    void sort_out(changed_batch& batch) {
        settlements below;
        batch.messages.reserve(batch.items.size());
        for (std::uint32_t i = 0; i < batch.items.size(); ++i) {
            stage_item& one = batch.items[i];
            switch (one.what) {
                case verdict::goes_on: batch.messages.push_back(one.changed()), batch.indexes.push_back(i); break;
                case verdict::untried: below.add(batch.from, batch.first + i, disposition::nack, put_off); break;
                case verdict::again: add_retry(below, batch.from, batch.first + i, one); break;
                case verdict::refused: below.add(batch.from, batch.first + i, disposition::reject, one.why); break;
                case verdict::discarded: below.add(batch.from, batch.first + i, disposition::ack, "discarded"); break;
                case verdict::filtered: below.add(batch.from, batch.first + i, disposition::ack, "filtered"); break;
            }
        }
        pass_on(std::move(below));
    }

    void settled(given_batch& given, std::span<const settle_entry> entries) override {
        const auto& of = static_cast<changed_batch&>(given);
        settlements below;
        for (const settle_entry& e : entries) {
            if (e.what == disposition::nack) stage_->expect_again(of.items[of.indexes[e.index]]);
            below.add(of.from, of.first + of.indexes[e.index], e);
        }
        pass_on(std::move(below));
    }

    const std::unique_ptr<batch_stage> stage_;
    const bool keeps_order_;
    const std::uint32_t max_deliveries_;
    std::unique_ptr<changed_batch> next_;               // read, and not through the stage yet
    std::map<std::uint32_t, failure_note> failures_;    // of its items, by their index in the inner batch
    std::deque<std::unique_ptr<changed_batch>> ahead_;  // read behind `next_`
    std::uint32_t outages_ = 0;                         // failed receives in a row that have blamed no message
    alarm_clock witness_alarm_{clock_};
};

}  // namespace

boost::asio::awaitable<result<std::unique_ptr<consumer>>> batch_stage_factory::wrap(instance_context context, std::string config,
                                                                                    consumer& inner) {
    attachments with;
    auto making = make(context, config, with);
    auto stage = co_await std::move(making);
    if (!stage) co_return stage.error();
    co_return std::unique_ptr<consumer>{std::make_unique<batch_stage_consumer>(inner, context, std::move(with), std::move(*stage))};
}

}  // namespace mqb::core
