#include "core/waiting/store_client.hpp"

#include <algorithm>
#include <iterator>

namespace mqb::core {

namespace {

constexpr std::chrono::milliseconds store_poll_interval{500};
constexpr std::size_t max_messages_per_add = 1024;

}  // namespace

store_client::store_client(route_context& context, std::unique_ptr<waiting_store> store, held_batches& source)
    : context_(context), store_(std::move(store)), source_(source), add_limit_(max_messages_per_add) {}

void store_client::load_keys() {
    wants_keys_ = true;
    next_call_.post();
}

void store_client::add(const batch_place& origin, waiting_message waiting) {
    source_.hold(origin);
    if (waiting.key) keys_.insert(*waiting.key);
    origins_.push_back(origin);
    unstored_.push_back(std::move(waiting));
    next_call_.post();
}

void store_client::finish(std::span<waiting_change> changes) {
    std::ranges::move(changes, std::back_inserter(changes_));
    next_call_.post();
}

std::vector<waiting_message> store_client::take_claimed() {
    wants_messages_ = claimed_.empty();
    if (wants_messages_ && is_poll_due_ && !has_other_failed_ && running_ == operation::none) next_call_.post();
    return std::exchange(claimed_, {});
}

// Other hosts may keep adding to a shared store.
bool store_client::is_exhausted() const noexcept {
    const bool leaves_some = context_.shutdown.empties_source() || (context_.definition.drain && is_shared());
    return running_ == operation::none && !is_writing() && claimed_.empty() && (is_store_empty_ || (has_none_due_ && leaves_some));
}

template <class Call>
void store_client::start(operation what, own_call<Call>& request, status (waiting_store::*function)(Call&)) {
    running_ = previous_ = what;
    running_call_ = &request;
    request.owner = this;
    request.texts.clear();
    request.done = [](call& ended, status answer) noexcept { static_cast<own_call<Call>&>(ended).owner->on_completed(ended, answer); };
    const status answer = (store_.get()->*function)(request);
    if (answer != status::pending) on_completed(request, answer);
}

// Adding takes turns with the other calls, so that neither new failures nor due messages starve.
void store_client::start_next() {
    if (running_ != operation::none) return;
    if (has_given_up_) return drop_writes();
    const bool is_reading = !context_.shutdown.is_stopping() && !has_other_failed_;
    const bool may_add = !unstored_.empty() && !has_add_failed_;
    const bool may_finish = !changes_.empty() && !has_other_failed_;
    const bool may_take = is_reading && wants_messages_ && is_poll_due_ && claimed_.empty();
    if (wants_keys_ && is_reading) {
        wants_keys_ = false;
        start(operation::load_keys, keys_call_, &waiting_store::load_keys);
    } else if (may_add && (previous_ != operation::add || !(may_finish || may_take))) {
        start_add();
    } else if (may_finish) {
        finishing_ = std::exchange(changes_, {});
        finish_call_.changes = finishing_;
        finish_call_.emptied_keys.clear();
        start(operation::finish, finish_call_, &waiting_store::finish);
        if (may_take) previous_ = operation::add;  // the take comes before the next add
    } else if (may_take) {
        take_call_.now = context_.clock->now_wall();
        take_call_.max_messages = context_.definition.batch_size;
        take_call_.max_bytes = std::min(context_.definition.batch_bytes, context_.definition.max_in_flight_bytes / 8 + 1);
        take_call_.messages.clear();
        wants_messages_ = false;
        start(operation::take_due, take_call_, &waiting_store::take_due);
    }
}

void store_client::start_add() {
    std::uint64_t bytes = 0;
    do {
        bytes += unstored_.front().content.get().payload.size;
        adding_.push_back(std::move(unstored_.front()));
        unstored_.pop_front();
    } while (!unstored_.empty() && adding_.size() < add_limit_ && bytes < context_.definition.batch_bytes);
    add_call_.messages = adding_;
    start(operation::add, add_call_, &waiting_store::add);
}

void store_client::on_completed(const call& ended, status answer) {
    const operation what = std::exchange(running_, operation::none);
    if (what != operation::load_keys) is_store_empty_ = has_none_due_ = false;
    if (answer != status::ok)
        on_failed(what, explanation_of(ended, answer));
    else if (what == operation::load_keys)
        on_keys_loaded();
    else if (what == operation::finish)
        on_finished();
    else if (what == operation::add)
        on_added();
    else
        on_taken();
    const bool needs_tick = !is_store_empty_ || is_shared() || has_other_failed_;
    if (needs_tick && !tick_.is_pending() && !context_.shutdown.is_stopping()) tick_.start_after(to_ns(store_poll_interval));
    next_call_.post();
}

void store_client::on_keys_loaded() {
    const std::vector<std::uint64_t> loaded = std::exchange(keys_call_.keys, {});
    replace_keys(loaded);
}

void store_client::replace_keys(std::span<const std::uint64_t> stored) {
    constexpr std::size_t min_growth = 1U << 16U;
    keys_ = decltype(keys_){};
    keys_.reserve(stored.size());
    keys_.insert(stored.begin(), stored.end());
    add_unstored_keys();
    reload_at_ = 2 * keys_.size() + min_growth;
}

void store_client::add_unstored_keys() {
    for (const waiting_message& waiting : unstored_)
        if (waiting.key) keys_.insert(*waiting.key);
}

void store_client::on_finished() {
    finishing_.clear();
    is_poll_due_ = true;
    if (finish_call_.emptied_keys.empty()) return;
    for (const std::uint64_t key : finish_call_.emptied_keys) keys_.erase(key);
    add_unstored_keys();
    if (keys_.empty()) keys_ = decltype(keys_){};
}

void store_client::on_added() {
    constexpr std::string_view reason = "postponed";
    for (std::size_t count = adding_.size(); count != 0; --count) {
        source_.settle(origins_.front(), {.reason = {reason.data(), reason.size()}});
        origins_.pop_front();
    }
    adding_.clear();
    add_limit_ = std::min(2 * add_limit_, max_messages_per_add);
    if (unstored_.empty()) obstacle_.clear();
    if (is_shared() && keys_.size() > reload_at_) load_keys();  // other hosts empty queues too
    source_.flush();
}

void store_client::on_taken() {
    if (!take_call_.texts.empty()) context_.warn({}, take_call_.texts.best(whole_call));
    claimed_ = std::exchange(take_call_.messages, {});
    is_claim_stale_ = false;
    has_none_due_ = claimed_.empty();
    is_store_empty_ = take_call_.is_empty;
    const bool is_sending = is_writing() || context_.counters_of_stored.in_flight.get() != 0;
    if (context_.definition.drain && has_none_due_ && !is_store_empty_ && !is_sending && !std::exchange(has_warned_of_drain_, true))
        context_.warn({}, std::string{"stored messages are not due yet, and the drain "} + (is_shared() ? "does not wait" : "waits") +
                              " for them; see `mqbridge dlq waiting`, `dlq send-now` and `dlq give-up`");
    if (is_store_empty_ && has_keys()) replace_keys({});
    is_poll_due_ = !claimed_.empty();
    if (is_winding_down_) release_claimed();
}

void store_client::release_claimed() {
    for (const waiting_message& unsent : std::exchange(claimed_, {})) changes_.push_back({.id = unsent.id, .key = unsent.key});
}

void store_client::on_failed(operation what, const std::string& reason) {
    if (what == operation::add) {
        unstored_.insert(unstored_.begin(), std::make_move_iterator(adding_.begin()), std::make_move_iterator(adding_.end()));
        adding_.clear();
        add_limit_ = 1;
        has_add_failed_ = true;
        obstacle_ = "messages that wait for a retry cannot be stored: " + reason;
    } else {
        std::ranges::move(finishing_, std::back_inserter(changes_));
        finishing_.clear();
        wants_keys_ = wants_keys_ || what == operation::load_keys;
        has_other_failed_ = true;
        if (!has_given_up_) context_.warn({}, "the store of waiting messages has failed, and will be asked again: " + reason);
    }
    if (is_winding_down_) has_given_up_ = true;
}

void store_client::on_tick() {
    has_add_failed_ = has_other_failed_ = false;
    is_poll_due_ = true;
    const bool is_paused = context_.status.current_state() == route_state::paused;
    if (is_shared() && std::exchange(is_claim_stale_, true) && is_paused) release_claimed();  // another host can send them
    wants_messages_ = false;                                                                  // the route asks again unless it is paused
    start_next();
    if (!claimed_.empty() && !tick_.is_pending() && !context_.shutdown.is_stopping()) tick_.start_after(to_ns(store_poll_interval));
}

void store_client::wind_down() {
    is_winding_down_ = true;
    release_claimed();
    has_add_failed_ = has_other_failed_ = false;
    tick_.cancel();
    next_call_.post();
}

void store_client::give_up() {
    has_given_up_ = true;
    tick_.cancel();
    if (running_ != operation::none) return store_->cancel(*running_call_);
    drop_writes();
}

// Unstored messages return to the source. Those whose changes are lost are sent again by the next run.
void store_client::drop_writes() {
    unstored_.clear();
    changes_.clear();
    for (const batch_place& origin : std::exchange(origins_, {})) source_.drop(origin);
}

}  // namespace mqb::core
