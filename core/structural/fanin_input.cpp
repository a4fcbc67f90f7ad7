#include "core/structural/fanin_input.hpp"

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

// Unless it is drained, a ledger withholds the end of its source until everything is settled. The route must hear of the end at once,
// to flush what it holds. So the ledger is always drained, and this adapter below it restores the flag that the route has asked for.
class drain_override final : public consumer {
public:
    drain_override(std::unique_ptr<consumer> source, const bool& drains) : source_(std::move(source)), drains_(drains) {
        relay_.done = [](call& completed, status answer) noexcept {
            receive_call& request = static_cast<relayed_receive&>(completed).hand_over();
            request.done(request, answer);
        };
    }

    status receive(receive_call& request) override {
        relay_.upper = &request;
        relay_.max_messages = request.max_messages;
        relay_.max_bytes = request.max_bytes;
        relay_.drain = drains_;
        const status answer = source_->receive(relay_);
        if (answer != status::pending) relay_.hand_over();
        return answer;
    }
    void cancel(call& request) override { source_->cancel(&request == relay_.upper ? static_cast<call&>(relay_) : request); }
    status connect(call& request) override { return source_->connect(request); }
    status settle(settle_call& request) override { return source_->settle(request); }
    void free_batch(void* batch) override { source_->free_batch(batch); }
    void lanes_done(std::uint64_t token) override { source_->lanes_done(token); }
    status control(control_call& request) override { return source_->control(request); }
    status close(call& request) override { return source_->close(request); }
    void listen(event_sink* sink) override { source_->listen(sink); }

private:
    struct relayed_receive : receive_call {
        receive_call* upper = nullptr;

        receive_call& hand_over() {
            upper->messages = std::exchange(messages, {});
            upper->batch = std::exchange(batch, nullptr);
            upper->texts = std::exchange(texts, {});
            return *std::exchange(upper, nullptr);
        }
    };

    const std::unique_ptr<consumer> source_;
    const bool& drains_;
    relayed_receive relay_;
};

}  // namespace

fanin_input::fanin_input(const instance_context& context, std::string path, std::uint64_t number, std::unique_ptr<consumer> source,
                         promises promised, std::function<void()> wake)
    : clock_(context.clock), path_(std::move(path)), number_(number), promised_(promised), wake_(std::move(wake)) {
    promised.flags |= promises::returns_failures;  // the route's ledger retries, so a NACK that gets here is meant for the source
    auto adapter = std::make_unique<drain_override>(std::move(source), drains_);
    book_ = std::make_unique<ledger>(std::move(adapter), promised, counters_, context.box, clock_);
    book_->set_most_bytes(context.byte_budget);
    book_->listen(this);
    read_.self = this;
    read_.drain = true;
    read_.done = [](call& completed, status answer) noexcept {
        fanin_input& input = *static_cast<read_call&>(completed).self;
        input.finish_read(answer);
        input.wake_();
    };
    pause_.self = this;
    pause_.deliver = [](mail& expired) noexcept {
        fanin_input& input = *static_cast<pause_timer&>(expired).self;
        input.phase_ = phase::idle;
        input.wake_();
    };
}

void fanin_input::read(const receive_call& request, std::uint64_t round) {
    if (request.drain != drains_) {
        interrupt();
        forget_drain_before(round);
    }
    if (phase_ != phase::idle || is_retired_ || batch_ || !lane_events_.empty()) return;
    phase_ = phase::reading;
    round_ = round;
    drains_ = request.drain;
    was_settling_ = !book_->is_at_rest();
    is_interrupted_ = false;
    read_.max_messages = request.max_messages;
    read_.max_bytes = request.max_bytes;
    read_.batch = nullptr;
    read_.texts.clear();
    const status answer = book_->receive(read_);
    if (answer != status::pending) finish_read(answer);
}

void fanin_input::finish_read(status answer) {
    constexpr std::uint64_t poll_ms = 10;
    constexpr std::uint64_t first_backoff_ms = 40;
    constexpr std::uint32_t max_doublings = 7;
    phase_ = phase::idle;
    if (answer == status::ok) failures_ = 0;
    if (answer == status::ok && read_.batch != nullptr) {
        batch_ = std::shared_ptr<void>(read_.batch, [this](void* batch) { book_->free_batch(batch); });
        taken_ = 0;
        if (drops_batches_) drop_unread();
    } else if (answer == status::end && !drains_) {
        is_retired_ = true;
    } else if (answer == status::end && !was_settling_) {  // a NACK in flight would bring a message back
        phase_ = phase::drained;
    } else if (answer == status::ok || answer == status::end || answer == status::cancelled) {
        pause_for(poll_ms);
    } else if (answer == status::retry || answer == status::disconnected) {
        if (failures_ == 0) on_warning(read_error(answer));
        pause_for(first_backoff_ms << failures_);
        failures_ = std::min(failures_ + 1, max_doublings);
    } else {
        error_ = failure{answer, read_error(answer)};
        is_retired_ = true;
    }
}

void fanin_input::pause_for(std::uint64_t milliseconds) {
    if (is_interrupted_) return;
    phase_ = phase::pausing;
    clock_.wait_until(later(clock_.now_steady(), milliseconds * 1'000'000), pause_);
}

std::string fanin_input::read_error(status answer) const {
    const std::string_view text = read_.texts.best(whole_call);
    return path_ + ": " + (text.empty() ? "cannot be read: " + std::string{to_text(answer)} : std::string{text});
}

// The batch may have been read for an earlier request with higher limits.
std::unique_ptr<fanin_part> fanin_input::take(const receive_call& request) {
    auto part = std::make_unique<fanin_part>();
    part->book = book_.get();
    part->batch = batch_;
    part->offset = taken_;
    part->input_number = number_;
    const std::uint32_t count = std::min(unread(), request.max_messages);
    part->messages.reserve(count);
    std::uint64_t bytes = 0;
    while (part->messages.size() < count) {
        message next = read_.messages.copy(taken_);
        bytes += next.payload.size;
        if (request.max_bytes != 0 && bytes > request.max_bytes && !part->messages.empty()) break;
        next.lane = outer_id(next.lane);
        part->messages.push_back(next);
        ++taken_;
    }
    if (unread() == 0) batch_.reset();
    if (!lane_events_.empty()) wake_();
    return part;
}

bool fanin_input::is_exhausted() const noexcept { return phase_ == phase::drained || (is_retired_ && !is_ahead()); }

void fanin_input::forget_drain_before(std::uint64_t round) noexcept {
    if (phase_ == phase::drained && round_ < round) phase_ = phase::idle;
}

void fanin_input::interrupt() {
    if (std::exchange(is_interrupted_, true)) return;
    if (phase_ == phase::reading) book_->cancel(read_);
    if (phase_ == phase::pausing) clock_.cancel(pause_);
}

void fanin_input::retire() {
    is_retired_ = true;
    interrupt();
}

void fanin_input::drop_unread() {
    const std::uint64_t count = std::exchange(abandoned_, 0) + unread();
    batch_.reset();
    if (count == 0 || redelivers()) return;
    const std::string text = path_ + ": " + std::to_string(count) + " messages were read but not delivered; they are lost";
    if (promised_.has(promises::acknowledges)) return on_warning(text + " unless the source repeats them, which a pipe cannot");
    on_count("source_gaps", 1);
    on_count("messages_missed", static_cast<std::int64_t>(count));
    on_warning(text + ", because this input cannot redeliver");
}

void fanin_input::give_up() {
    const std::uint64_t unrecorded = book_->unrecorded();
    retire();
    drops_batches_ = true;
    drop_unread();
    book_->give_up();
    if (book_->unrecorded() < unrecorded)
        on_warning(path_ + ": some acknowledgements were not recorded, so their messages will be redelivered");
}

bool fanin_input::is_at_rest() const noexcept { return phase_ != phase::reading && phase_ != phase::pausing && book_->is_at_rest(); }

void fanin_input::on_state(bool connected, std::string_view cause) {
    is_connected_ = connected;
    event_relay::on_state(connected, cause);
}

void fanin_input::on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t token) {
    std::vector<std::uint64_t> ids(lanes.begin(), lanes.end());
    for (std::uint64_t& id : ids) id = outer_id(id);
    lane_events_.emplace_back([this, ids, deadline_ns, token] { event_relay::on_lanes_ending(ids, deadline_ns, outer_id(token)); });
    wake_();
}

void fanin_input::on_lanes_ended(std::uint64_t token) {
    lane_events_.emplace_back([this, token] { event_relay::on_lanes_ended(outer_id(token)); });
    wake_();
}

void fanin_input::pass_events_on() {
    if (batch_) return;
    for (const auto& event : std::exchange(lane_events_, {})) event();
}

}  // namespace mqb::core
