#include "embedding/detail/open_consumer.hpp"

#include "core/ledger/application_nack.hpp"

#include <algorithm>
#include <utility>

namespace mqb::embedding {

namespace {

using core::status;

constexpr std::chrono::nanoseconds first_pause = std::chrono::milliseconds{50};
constexpr std::chrono::nanoseconds longest_pause = std::chrono::seconds{5};

}  // namespace

core::result<void> held_batch::mark(std::size_t from, std::size_t count) {
    std::lock_guard lock{mutex_};
    const auto refusal = [](std::string text) { return core::failure{status::rejected, std::move(text)}; };
    if (is_returned_) return refusal("the consumer is closed and has requeued its uncommitted messages");
    if (from + count > is_committed_.size())
        return refusal("cannot commit " + std::to_string(from + count) + " messages: the batch has " +
                       std::to_string(is_committed_.size()));
    for (std::size_t i = from; i < from + count; ++i)
        if (is_committed_[i]) return refusal("message " + std::to_string(i) + " was already committed");
    for (std::size_t i = from; i < from + count; ++i) is_committed_[i] = true;
    return {};
}

std::size_t held_batch::first_left() const {
    std::lock_guard lock{mutex_};
    return static_cast<std::size_t>(std::ranges::find(is_committed_, false) - is_committed_.begin());
}

void held_batch::give_back() {
    std::lock_guard lock{mutex_};
    is_returned_ = true;
}

std::vector<std::uint32_t> held_batch::take_left() {
    std::lock_guard lock{mutex_};
    std::vector<std::uint32_t> out;
    for (std::size_t i = 0; i < is_committed_.size(); ++i)
        if (!is_committed_[i]) out.push_back(static_cast<std::uint32_t>(i));
    is_committed_.assign(is_committed_.size(), true);
    return out;
}

settle_request::settle_request(std::shared_ptr<held_batch> of, std::vector<std::pair<std::uint32_t, verdict>> all)
    : held_(std::move(of)), verdicts_(std::move(all)) {
    for (const auto& [index, v] : verdicts_) {
        core::settle_entry& e = entries_.emplace_back();
        e.index = index;
        e.what = v.what;
        if (v.what == core::disposition::reply && v.answer) e.reply = &v.answer->raw();
        e.reason = {v.reason.data(), v.reason.size()};
    }
    outcomes_.resize(entries_.size());
    call_.of = this;
}

open_consumer::open_consumer(core::route_definition definition, std::shared_ptr<const config::known_types> types,
                             const std::shared_ptr<engine>& in, std::size_t most_uncommitted, std::chrono::milliseconds timeout,
                             bool input_resumes, const std::string& state_name)
    : direct_endpoint(std::move(definition), std::move(types), in, state_name), most_uncommitted_(most_uncommitted), timeout_(timeout),
      input_resumes_(input_resumes) {
    receive_.self = this;
    receive_.done = [](core::call& c, status answer) noexcept {
        auto& r = static_cast<receiving&>(c);
        r.pending = false;
        r.self->received(answer);
    };
    poll_.deliver = [](core::mail& m) noexcept { static_cast<poll_timer&>(m).pending = false; };
}

boost::asio::awaitable<std::optional<core::failure>> open_consumer::make() {
    auto making = core::make_input(parts());
    core::made_input made = co_await std::move(making);
    chain_.emplace(std::move(*made));
    if (chain_->book) {
        chain_->book->set_most_bytes(definition_.max_in_flight_bytes);
        stages_.push_back({chain_->book.get(), nullptr});
    }
    for (const auto& m : chain_->middlewares) stages_.push_back({m.get(), nullptr});
    co_return made.why;
}

void open_consumer::take(std::shared_ptr<request> what) {
    if (auto asked = std::dynamic_pointer_cast<receive_request>(what)) return receives_.push_back(std::move(asked));
    settle(std::static_pointer_cast<settle_request>(std::move(what)));
}

void open_consumer::go_on() {
    std::erase_if(receives_, [this](const std::shared_ptr<receive_request>& each) {
        const bool is_served = receive_.pending && each == receives_.front();
        if (is_served || !(each->is_done() || each->is_cancelled || is_closing_)) return false;
        done_with(each, [&] { each->why = is_closing_ ? "the endpoint is closed" : ""; });
        return true;
    });
    if (receive_.pending && !receive_.is_cancelled && (receives_.front()->is_cancelled || receives_.front()->is_done() || is_closing_)) {
        receive_.is_cancelled = true;
        chain_->top().cancel(receive_);
    }
    if (poll_.pending && is_closing_) clock_.cancel(poll_);
    receive();
    // What the source has answered, all of it.
    if (accepted_.empty() || links_.settling() != 0 || chain_->book->calls_in_flight() != 0) return;
    for (const auto& each : std::exchange(accepted_, {})) done_with(each, [] {});
}

void open_consumer::receive() {
    // A failure requests the stop, and leaves its request in receives_ until the next look.
    while (is_ready_ && !is_stop_requested() && !receive_.pending && !poll_.pending && !receives_.empty() &&
           uncommitted_ < most_uncommitted_) {
        if (has_ended_ && !chain_->book->has_due() && !links_.hold_messages()) {
            const auto asked = receives_.front();
            if (!chain_->book->is_empty()) return;  // what is given back comes again
            receives_.pop_front();
            done_with(asked, [&] { asked->is_end = true; });
            continue;
        }
        const std::size_t most = std::min({receives_.front()->most_, most_uncommitted_ - uncommitted_, std::size_t{1'000'000}});
        receive_.max_messages = static_cast<std::uint32_t>(std::max(most, std::size_t{1}));
        receive_.max_bytes = chain_->book->room_for(definition_.batch_bytes);
        receive_.drain = definition_.drain;
        receive_.texts.clear();
        receive_.messages = {};
        receive_.batch = nullptr;
        receive_.is_cancelled = false;
        receive_.pending = true;
        const status answer = chain_->top().receive(receive_);
        if (answer == status::pending) return;
        receive_.pending = false;
        received(answer);
    }
}

void open_consumer::received(status answer) {
    if (answer == status::ok && receive_.batch) {
        quiet_errors_ = 0;
        has_ended_ = false;
        return hand_out();
    }
    switch (answer) {
        case status::ok: return poll_after(definition_.empty_batch_delay);
        case status::end: has_ended_ = true; return;
        case status::cancelled:
            if (receive_.is_cancelled) return;
            [[fallthrough]];
        case status::retry:
        case status::pending:
        case status::disconnected: break;
        case status::bad_config:
        case status::rejected:
        case status::unsupported: {
            const auto text = receive_.texts.best(core::whole_call);
            return fail("cannot be read: " + std::string{text.empty() ? to_text(answer) : text});
        }
    }
    const auto text = receive_.texts.best(core::whole_call);
    if (quiet_errors_ == 0) log_.write(core::log_level::warning, name(), "input", text.empty() ? to_text(answer) : text);
    const auto doubled = first_pause * (std::uint64_t{1} << std::min<std::uint32_t>(quiet_errors_++, 7));
    poll_after(std::min<std::chrono::nanoseconds>(doubled, longest_pause));
}

void open_consumer::poll_after(std::chrono::nanoseconds pause) {
    poll_.pending = true;
    clock_.wait_until(core::later(clock_.now_steady(), static_cast<std::uint64_t>(pause.count())), poll_);
}

void open_consumer::hand_out() {
    const auto asked = receives_.front();
    receives_.pop_front();
    const std::uint32_t count = receive_.messages.count;
    std::vector<message> messages;
    messages.reserve(count);
    for (std::uint32_t i = 0; i < count; ++i) messages.emplace_back(receive_.messages.copy(i));
    auto held = std::make_shared<held_batch>(std::static_pointer_cast<open_consumer>(shared_from_this()), receive_.batch, count, timeout_);
    batches_.push_back(held);
    uncommitted_ += count;
    has_delivered_ = true;
    bool is_taken = false;
    done_with(asked, [&] {
        asked->messages = std::move(messages);
        asked->held = held;
        is_taken = true;
    });
    // Nobody waits for it any more.
    if (!is_taken) settle(std::make_shared<settle_request>(held, std::vector<std::pair<std::uint32_t, verdict>>{}));
}

void open_consumer::settle(const std::shared_ptr<settle_request>& what) {
    std::shared_ptr<settle_request> asked = what;
    held_batch& held = *what->held_;
    if (what->verdicts_.empty()) {
        std::vector<std::pair<std::uint32_t, verdict>> rest;
        for (const std::uint32_t i : held.take_left()) rest.emplace_back(i, verdict::nack());
        done_with(what, [] {});
        if (rest.empty() || held.is_freed_) return;
        asked = std::make_shared<settle_request>(what->held_, std::move(rest));
    }
    if (held.is_freed_) return done_with(asked, [&] { asked->why = "the consumer is closed and has requeued its uncommitted messages"; });
    settle_request& r = *asked;
    const bool takes_replies = (chain_->leaf.dispositions & core::bit(core::disposition::reply)) != 0;
    const bool rejects = (chain_->leaf.dispositions & core::bit(core::disposition::reject)) != 0;
    for (core::settle_entry& e : r.entries_) {
        if (e.what == core::disposition::nack && e.reason.size == 0)
            e.reason = {core::application_nack.data(), core::application_nack.size()};
        if (e.what == core::disposition::reply && (!takes_replies || !e.reply)) e.what = core::disposition::ack, e.reply = nullptr;
        if (e.what == core::disposition::reject && !rejects) e.what = core::disposition::nack;
    }
    r.call_.by = this;
    r.call_.batch = held.batch_;
    r.call_.entries = core::list<const core::settle_entry>{std::span<const core::settle_entry>{r.entries_}};
    r.call_.outcomes = core::list<core::outcome>{r.outcomes_};
    r.call_.done = [](core::call& c, status answer) noexcept {
        auto& p = static_cast<settle_request::part&>(c);
        p.by->settled(*p.of, answer);
    };
    ++held.calls_;
    in_flight_.push_back(asked);
    const status answer = chain_->top().settle(r.call_);
    if (answer != status::pending) settled(r, answer);
}

void open_consumer::settled(settle_request& r, status) {
    const auto at = std::ranges::find_if(in_flight_, [&](const auto& each) { return each.get() == &r; });
    const std::shared_ptr<settle_request> what = std::move(*at);
    in_flight_.erase(at);
    held_batch& held = *what->held_;
    --held.calls_;
    held.settled_ += r.entries_.size();
    uncommitted_ -= r.entries_.size();
    const bool is_accepted =
        std::ranges::all_of(r.outcomes_, [](const core::outcome& o) { return o.settled() == core::settle_result::ok; });
    free_if_done(held);
    if (is_accepted) return accepted_.push_back(what);
    done_with(what, [&] { what->why = "the source no longer tracks some of these messages; they will be redelivered"; });
}

void open_consumer::free_if_done(held_batch& held) {
    if (held.is_freed_ || held.calls_ != 0 || held.settled_ != held.size()) return;
    held.is_freed_ = true;
    chain_->top().free_batch(held.batch_);
    std::erase_if(batches_, [&](const auto& each) { return each.get() == &held; });
}

void open_consumer::begin_closing() {
    if (!chain_ || !chain_->book) return;
    chain_->book->stop_presenting();
    go_on();
}

void open_consumer::cancel_in_flight() {
    if (receive_.pending && !std::exchange(receive_.is_cancelled, true)) chain_->top().cancel(receive_);
}

// What the application still holds goes back to the source; what it has committed is recorded there, as far as there is time.
boost::asio::awaitable<void> open_consumer::finish_up() {
    if (!chain_ || !chain_->book) co_return;
    for (const auto& held : std::exchange(batches_, {})) {
        held->give_back();
        held->is_freed_ = true;
        chain_->top().free_batch(held->batch_);
    }
    chain_->give_back(links_);
    while (!is_late_ && links_.settling() != 0) co_await until_mail();
    chain_->book->return_waiting();
    while (!is_late_ && (chain_->book->unrecorded() != 0 || chain_->book->calls_in_flight() != 0) && !chain_->link->has_given_up()) {
        go_on();
        co_await until_mail();
    }
    chain_->book->give_up();
    go_on();
}

bool open_consumer::is_at_rest() const { return !chain_ || !chain_->book || (chain_->book->is_at_rest() && chain_->link->is_at_rest()); }

void open_consumer::stop_link() {
    if (chain_ && chain_->link) chain_->link->stop();
}

void open_consumer::on_lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t deadline_ns, std::uint64_t) {
    for (const auto& m : chain_->middlewares) m->lanes_ending(lanes, deadline_ns);
}

}  // namespace mqb::embedding
