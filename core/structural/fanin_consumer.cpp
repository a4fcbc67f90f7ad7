#include "core/structural/fanin_consumer.hpp"

#include "core/middlewares/config_fields.hpp"
#include "core/source_lag.hpp"
#include "core/stateful/attachments.hpp"

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <utility>

namespace mqb::core {

namespace {

// Each unit is the sum over the inputs that count in it.
class merged_lag {
public:
    void add(std::string_view response, std::uint32_t unread) {
        const std::optional<source_lag> lag = lag_of(response);
        const auto fields = config_fields::read(response);
        if (!lag || !fields || fields->truth("partial", false)) is_partial_ = true;
        if (!lag) return;
        if (lag->messages) sum_.messages = sum_.messages.value_or(0) + *lag->messages + unread;
        if (lag->bytes) sum_.bytes = sum_.bytes.value_or(0) + *lag->bytes;
    }

    [[nodiscard]] std::string response() const {
        boost::json::object fields;
        const bool has_only_bytes = sum_.messages.value_or(0) == 0 && sum_.bytes.value_or(0) != 0;  // 0 messages would mean "caught up"
        if (sum_.messages && !has_only_bytes) fields["messages"] = *sum_.messages;
        if (sum_.bytes) fields["bytes"] = *sum_.bytes;
        if (is_partial_) fields["partial"] = true;
        return boost::json::serialize(fields);
    }

private:
    source_lag sum_;
    bool is_partial_ = false;
};

status hand_out_part(fanin_input& input, receive_call& request) {
    std::unique_ptr<fanin_part> part = input.take(request);
    request.messages = message_list{std::span<const message>{part->messages}};
    request.batch = part.release();
    return status::ok;
}

}  // namespace

fanin_consumer::fanin_consumer(instance_context context)
    : context_(std::move(context)), route_links_(context_.path == "input" ? context_.links : nullptr) {
    if (context_.links) context_.links->add(static_cast<holding&>(*this));
    if (route_links_) route_links_->add(static_cast<pausing&>(*this));
}

fanin_consumer::~fanin_consumer() {
    if (context_.links) context_.links->remove(static_cast<holding&>(*this));
    if (route_links_) {
        route_links_->remove(static_cast<pausing&>(*this));
        route_links_->batches_read_ahead -= read_ahead_;
    }
}

void fanin_consumer::add(std::string path, std::unique_ptr<consumer> source, const promises& promised) {
    auto input =
        std::make_unique<fanin_input>(context_, std::move(path), inputs_.size(), std::move(source), promised, [this] { turn_.post(); });
    input->listen(this);
    inputs_.push_back(std::move(input));
}

status fanin_consumer::receive(receive_call& request) {
    ++round_;
    is_cancelled_ = false;
    request.messages = {};
    request.batch = nullptr;
    const status answer = next_batch(request);
    count_read_ahead();
    if (answer == status::pending) upper_ = &request;
    return answer;
}

status fanin_consumer::next_batch(receive_call& request) {
    if (is_cancelled_ || is_stopped_) return status::cancelled;
    const bool is_paused = route_links_ != nullptr && route_links_->reads == chain_links::reading::paused;
    if (is_hurrying_ || is_paused) return take_remaining(request);
    const status answer = poll_inputs(request);
    if (answer != status::end) return answer;
    if (is_announcing_stop_) return status::pending;
    for (const auto& input : inputs_) input->forget_drain_before(round_);
    return poll_inputs(request);
}

status fanin_consumer::poll_inputs(receive_call& request) {
    bool are_exhausted = true;
    for (std::size_t visited = 0; visited < inputs_.size(); ++visited) {
        fanin_input& input = *inputs_[next_];
        next_ = (next_ + 1) % inputs_.size();
        input.read(request, round_);
        if (input.error().what != status::ok) {
            request.texts.set(whole_call, input.error().text);
            return input.error().what;
        }
        if (input.unread() != 0) return hand_out_part(input, request);
        are_exhausted = are_exhausted && input.is_exhausted();
    }
    return are_exhausted ? status::end : status::pending;
}

// The route does not cancel this receive, so it waits only for reads that have been cancelled.
status fanin_consumer::take_remaining(receive_call& request) {
    for (const auto& input : inputs_) input->interrupt();
    status answer = is_hurrying_ ? status::cancelled : status::ok;  // a running step would repeat a cancelled receive at once
    for (const auto& input : inputs_) {
        if (is_hurrying_ && input->redelivers()) continue;
        if (input->unread() != 0) return hand_out_part(*input, request);
        if (input->is_ahead()) answer = status::pending;
    }
    return answer;
}

void fanin_consumer::count_read_ahead() {
    if (!route_links_) return;
    const auto is_ahead = [](const auto& input) { return input->is_ahead(); };
    route_links_->batches_read_ahead -= read_ahead_;
    read_ahead_ = static_cast<std::size_t>(std::ranges::count_if(inputs_, is_ahead));
    route_links_->batches_read_ahead += read_ahead_;
}

void fanin_consumer::take_turn() {
    if (!is_stopped_)
        for (const auto& input : inputs_) input->pass_events_on();
    if (upper_ == nullptr) return count_read_ahead();
    const status answer = next_batch(*upper_);
    count_read_ahead();
    if (answer == status::pending) return;
    receive_call& request = *std::exchange(upper_, nullptr);
    request.done(request, answer);
}

status fanin_consumer::settle(settle_call& request) {
    fanin_part& part = *static_cast<fanin_part*>(request.batch);
    entries_.clear();
    for (std::uint32_t index = 0; index < request.entries.count; ++index) {
        entries_.push_back(request.entries.copy(index));
        entries_.back().index += part.offset;
        if (entries_.back().what != disposition::reply_more) ++part.settled;
    }
    settle_call shifted;
    shifted.batch = part.batch.get();
    shifted.entries = list<const settle_entry>{std::span<const settle_entry>{entries_}};
    shifted.outcomes = request.outcomes;
    return part.book->settle(shifted);  // never pending
}

void fanin_consumer::free_batch(void* batch) {
    const std::unique_ptr<fanin_part> part(static_cast<fanin_part*>(batch));
    if (part->settled < part->messages.size()) inputs_[part->input_number]->note_abandoned(part->messages.size() - part->settled);
}

void fanin_consumer::cancel(call& request) {
    if (const auto found = errands_.find(&request); found != errands_.end()) return found->second.request();
    if (&request != upper_) return;
    is_cancelled_ = true;
    for (const auto& input : inputs_) input->interrupt();
    turn_.post();
}

status fanin_consumer::control(control_call& request) {
    if (request.id == "input.stopping") {
        is_announcing_stop_ = true;
        // The drain that follows must not work through the backlog of a durable input.
        for (const auto& input : inputs_)
            if (!input->is_emptied_at_stop()) input->retire();
    } else if (request.id != "lag" && request.id != "route.state") {
        return status::unsupported;
    }
    return control_all(request).start_for(request);
}

errand fanin_consumer::control_all(control_call& request) {
    cancellation& cancelled = errands_[&request];
    merged_lag lag;
    status combined = status::unsupported;
    for (const auto& input : inputs_) {
        if (request.id == "input.stopping" && !input->is_emptied_at_stop()) continue;
        errand_call<control_call> relayed;
        relayed.id = request.id;
        relayed.request = request.request;
        relayed.started(cancelled.is_requested ? status::cancelled : input->endpoint().control(relayed));
        const status answer = co_await relayed.ended(input->endpoint(), cancelled);
        if (request.id == "lag") lag.add(answer == status::ok ? relayed.answer : "{}", input->unread());
        const bool has_failed = combined != status::ok && combined != status::unsupported;
        if (answer != status::unsupported && !has_failed) combined = answer;
    }
    errands_.erase(&request);
    if (request.id == "input.stopping") {
        is_announcing_stop_ = false;
        ++round_;  // an input that was empty before it was told is read again
        turn_.post();
    }
    request.answer = lag.response();
    co_return combined;
}

errand fanin_consumer::connect_all(call& request) {
    cancellation& cancelled = errands_[&request];
    status answer = status::ok;
    for (const auto& input : inputs_) {
        answer = co_await connect_for(request, input->endpoint(), cancelled);
        if (answer != status::ok) break;
    }
    errands_.erase(&request);
    co_return answer;
}

// A route has brought the inputs to rest already. Another owner may close while they still read ahead.
errand fanin_consumer::close_all(call& request) {
    constexpr std::uint64_t poll_ns = 1'000'000;
    give_up();
    alarm_clock pause{context_.clock};
    while (settling() != 0) co_await pause.after(poll_ns);
    status answer = status::ok;
    for (const auto& input : inputs_) answer = co_await close_for(request, input->endpoint(), answer);
    co_return answer;
}

// While the route runs, the acknowledgements of a disconnected input must not fill the send window of the others.
std::size_t fanin_consumer::settling() const {
    const auto is_busy = [](const auto& input) { return !input->is_at_rest(); };
    return is_stopped_ ? static_cast<std::size_t>(std::ranges::count_if(inputs_, is_busy)) : 0;
}

bool fanin_consumer::would_lose() const {
    const auto is_at_risk = [](const auto& input) { return input->is_ahead() && !input->redelivers(); };
    return is_hurrying_ && !is_stopped_ && std::ranges::any_of(inputs_, is_at_risk);
}

void fanin_consumer::end_pauses() {
    is_hurrying_ = true;
    for (const auto& input : inputs_) input->retire();
    if (upper_ != nullptr) turn_.post();
}

void fanin_consumer::give_back() {
    is_stopped_ = true;
    end_pauses();
}

void fanin_consumer::give_up() {
    give_back();
    for (const auto& input : inputs_) input->give_up();
}

void fanin_consumer::on_state(bool connected, std::string_view cause) {
    const auto is_up = [](const auto& input) { return input->is_connected(); };
    if (!connected || std::ranges::all_of(inputs_, is_up)) event_relay::on_state(connected, cause);
}

}  // namespace mqb::core
