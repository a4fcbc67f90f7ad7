#include "core/reconnect/isolating_publisher.hpp"

#include "core/call_relay.hpp"
#include "core/suspect_flag.hpp"

#include <algorithm>
#include <numeric>

namespace mqb::core {

namespace {

constexpr std::uint32_t suspect_marks = suspect_flag | may_be_refused_flag;
constexpr std::uint32_t losses_before_search = 2;  // besides the one that ends the dormant state
constexpr std::size_t singles_after_blame = 256;   // the next one of its kind then takes no neighbours with it
constexpr std::size_t max_remembered_ids = 1U << 16;
constexpr std::uint64_t loss_memory_ns = 600'000'000'000;

bool is_unanswered(const outcome& result) noexcept {
    return result.sent() == send_result::unsent || result.sent() == send_result::uncertain;
}

}  // namespace

isolating_publisher::isolating_publisher(std::unique_ptr<publisher> leaf, settings chosen, mailbox& box, timers& clock)
    : leaf_(std::move(leaf)), settings_(std::move(chosen)), box_(box), clock_(clock) {}

status isolating_publisher::connect(call& request) {
    is_dormant_ = connection_ == 0;
    ++connection_;
    return leaf_->connect(request);
}

status isolating_publisher::send(send_call& request) {
    if (is_dormant_) return leaf_->send(request);
    if (queue_.empty() && !is_suspect(request)) return forward(request);
    queued_send& entry = queue_.emplace_back();
    entry.upper = &request;
    entry.open.resize(request.messages.count);
    std::iota(entry.open.begin(), entry.open.end(), 0U);
    entry.first_lost_connection = first_loss_of(request);
    wake();
    return status::pending;
}

status isolating_publisher::forward(send_call& request) {
    auto& sent = sends_.take([this](forwarded<send_call>& created) {
        created.self = this;
        created.done = [](call& ended, status answer) noexcept {
            auto& own = static_cast<forwarded<send_call>&>(ended);
            send_call& upper = own.self->finish(own, answer);
            upper.done(upper, answer);
        };
    });
    prepare_relay(sent, request);
    ++in_flight_;
    const status answer = leaf_->send(sent);
    if (answer != status::pending) finish(sent, answer);
    return answer;
}

send_call& isolating_publisher::finish(forwarded<send_call>& sent, status answer) {
    send_call& upper = *std::exchange(sent.upper, nullptr);
    if (!sent.texts.empty()) std::swap(upper.texts, sent.texts);
    sends_.give_back(sent);
    --in_flight_;
    for (std::uint32_t index = 0; working_connection_ != connection_ && index < upper.outcomes.count; ++index)
        if (upper.outcomes[index].delivered()) working_connection_ = connection_;
    if (answer == status::disconnected) record_loss(upper);
    if (answer == status::ok && !upper.messages.empty()) {
        suspects_.erase(upper.messages[0].id);
        suspects_outage_ = false;
        is_dormant_ = suspects_.empty() && singles_ == 0 && queue_.empty();
    }
    return_later_sends(upper, queue_.begin());
    wake();
    return upper;
}

// A search may connect at any time, which needs an idle leaf.
status isolating_publisher::control(control_call& request) {
    if (is_searching_) return status::retry;
    auto& sent = controls_.take([this](forwarded<control_call>& created) {
        created.self = this;
        created.done = [](call& ended, status answer) noexcept {
            auto& own = static_cast<forwarded<control_call>&>(ended);
            control_call& upper = own.self->finish(own);
            upper.done(upper, answer);
        };
    });
    sent.upper = &request;
    sent.id = request.id;
    sent.request = request.request;
    sent.answer.clear();
    sent.texts.clear();
    ++in_flight_;
    const status answer = leaf_->control(sent);
    if (answer != status::pending) finish(sent);
    return answer;
}

control_call& isolating_publisher::finish(forwarded<control_call>& sent) {
    control_call& upper = *std::exchange(sent.upper, nullptr);
    std::swap(upper.answer, sent.answer);
    std::swap(upper.texts, sent.texts);
    controls_.give_back(sent);
    --in_flight_;
    wake();
    return upper;
}

void isolating_publisher::cancel(call& request) {
    const auto is_request = [&](const auto& entry) { return entry.upper == &request; };
    if (auto* const sent = sends_.find(is_request)) return leaf_->cancel(*sent);
    if (auto* const sent = controls_.find(is_request)) return leaf_->cancel(*sent);
    const auto entry = std::ranges::find_if(queue_, is_request);
    if (entry == queue_.end()) return leaf_->cancel(request);
    entry->answer = status::cancelled;
    if (is_searching_ && !cancellation_.is_requested) cancellation_.request();
    wake();
}

// The caller resends only the unanswered messages, so the recorded one comes back as the first of its send.
void isolating_publisher::record_loss(const send_call& lost) {
    std::uint32_t first = lost.messages.count;
    std::size_t marked = 0;
    for (std::uint32_t index = 0; index < lost.messages.count; ++index) {
        if (!is_unanswered(lost.outcomes[index])) continue;
        first = std::min(first, index);
        if ((lost.outcomes[index].flags & suspect_marks) != 0) ++marked;
    }
    if (first == lost.messages.count || (marked == 0 && settings_.needs_marks)) return;
    last_loss_ns_ = clock_.now_steady();
    ++record_of(lost.messages[first], connection_).losses;
    singles_ += std::min(marked, singles_after_blame);
}

// Forgetting a message only delays its verdict.
isolating_publisher::suspect& isolating_publisher::record_of(const message& lost, std::uint64_t connection) {
    if (suspects_.size() >= max_remembered_ids && !suspects_.contains(lost.id)) suspects_.clear();
    return suspects_.try_emplace(lost.id, suspect{base::fault_search(settings_.keeps_order), last_loss_ns_, connection}).first->second;
}

// The record belongs to the send's first message, and ends when that is delivered, possibly as the witness of an earlier send.
std::uint64_t isolating_publisher::first_loss_of(const send_call& request) const {
    if (request.messages.empty()) return UINT64_MAX;
    const auto found = suspects_.find(request.messages[0].id);
    if (found == suspects_.end() || found->second.search.is_blamed()) return UINT64_MAX;
    return found->second.first_lost_connection;
}

bool isolating_publisher::has_failed_alone(const message& candidate) const {
    const auto found = suspects_.find(candidate.id);
    return found != suspects_.end() && found->second.search.has_failed();
}

bool isolating_publisher::is_suspect(const send_call& request) {
    if (request.messages.empty()) return false;
    const std::uint64_t now = clock_.now_steady();
    if (now - last_loss_ns_ > loss_memory_ns) {
        suspects_.clear();
        has_blamed_ = false;
        singles_ = 0;
    }
    if (singles_ != 0) return true;
    if (const auto found = suspects_.find(request.messages[0].id); found != suspects_.end()) {
        const bool persists = found->second.losses >= losses_before_search && now - found->second.first_ns >= settings_.patience_ns;
        if (persists || has_blamed_) return true;
    }
    for (std::uint32_t index = 0; !suspects_.empty() && index < request.messages.count; ++index)
        if (has_failed_alone(request.messages[index])) return true;
    return false;
}

void isolating_publisher::wake() {
    if (!queue_.empty()) wake_.post();
}

// Takes one step for each mail, because a completion can start or cancel other sends.
void isolating_publisher::advance() {
    if (is_searching_) return;
    complete_finished();
    if (queue_.empty()) return;
    queued_send& entry = queue_.front();
    send_call& upper = *entry.upper;
    if (entry.open.size() == upper.messages.count && !is_suspect(upper)) {
        queue_.pop_front();
        wake();
        for (std::uint32_t index = 0; index < upper.outcomes.count; ++index) upper.outcomes[index] = {};  // of a failed witness
        const status answer = forward(upper);
        if (answer != status::pending) upper.done(upper, answer);
        return;
    }
    if (in_flight_ != 0) return;
    is_searching_ = true;
    cancellation_.is_requested = false;
    const status answer = search(entry).start([this](status) { end_search(); });
    if (answer != status::pending) end_search();
}

void isolating_publisher::complete_finished() {
    const auto is_finished = [](const queued_send& entry) {
        return entry.answer != status::ok || (entry.open.empty() && !entry.upper->messages.empty());
    };
    for (auto entry = std::ranges::find_if(queue_, is_finished); entry != queue_.end(); entry = std::ranges::find_if(queue_, is_finished)) {
        send_call& upper = *entry->upper;
        const status answer = entry->answer;
        return_later_sends(upper, queue_.erase(entry));
        upper.done(upper, answer);
    }
}

// With keeps_order, the queued sends from `later` on must not overtake what the caller has to repeat. Not during a search.
void isolating_publisher::return_later_sends(const send_call& ended, const std::deque<queued_send>::iterator& later) {
    if (!settings_.keeps_order || !has_undone(ended.outcomes)) return;
    for (auto entry = later; entry != queue_.end(); ++entry) entry->open.clear();
}

void isolating_publisher::end_search() {
    is_searching_ = false;
    if (std::exchange(is_lost_, false)) {
        suspects_outage_ = true;
        singles_ = std::max<std::size_t>(singles_, 1);
        for (queued_send& entry : queue_) {
            entry.answer = status::disconnected;
            entry.upper->texts.set(whole_call, cause_);
        }
    }
    complete_finished();
    wake();
}

// Returns a lone suspect untried, so that the route sends a message that can be its witness. No step counts `cancelled` as an attempt.
bool isolating_publisher::make_way(queued_send& entry) {
    const auto found = suspects_.find(entry.upper->messages[entry.open.front()].id);
    if (found == suspects_.end() || !std::exchange(found->second.lacks_witness, false)) return false;
    if (entry.open.size() != 1 || !settings_.has_other_messages || !settings_.has_other_messages()) return false;
    entry.answer = status::cancelled;
    entry.upper->texts.set(whole_call, cause_);
    return true;
}

errand isolating_publisher::search(queued_send& entry) {
    if (make_way(entry)) co_return status::ok;
    if (suspects_.contains(entry.upper->messages[0].id)) singles_ = std::max<std::size_t>(singles_, 1);
    while (!entry.open.empty() && entry.answer == status::ok && !cancellation_.is_requested) {
        const std::vector<std::uint32_t> indexes = next_part(entry);
        errand sending = send_part(entry, indexes);
        co_await sending;
        if (!is_lost_) {
            singles_ -= std::min(singles_, indexes.size());
            const auto needs_repeat = [&](std::uint32_t index) { return is_undone(entry.upper->outcomes[index]); };
            if (settings_.keeps_order && std::ranges::any_of(indexes, needs_repeat)) entry.open.clear();
            continue;
        }
        const bool was_alone = indexes.size() == 1 && !entry.open.empty() && entry.open.front() == indexes.front();
        if (was_alone) {
            errand judging = judge(entry, indexes.front());
            const status verdict = co_await judging;
            if (verdict != status::ok) co_return verdict;
        } else {
            singles_ = std::max(singles_, entry.open.size());
            entry.first_lost_connection = std::min(entry.first_lost_connection, connection_);
        }
        if (settings_.keeps_order) break;
        errand connecting = reconnect();
        co_await connecting;
        if (is_lost_) break;
    }
    co_return status::ok;
}

std::vector<std::uint32_t> isolating_publisher::next_part(const queued_send& entry) const {
    const auto goes_alone = [&](std::uint32_t index) { return has_failed_alone(entry.upper->messages[index]); };
    if (singles_ != 0 || goes_alone(entry.open.front())) return {entry.open.front()};
    return {entry.open.begin(), std::ranges::find_if(entry.open, goes_alone)};
}

// The message has just lost the connection alone. Returns ok once it has an outcome.
errand isolating_publisher::judge(queued_send& entry, std::uint32_t index) {
    using action = base::fault_search::action;
    // Any delivery can remove the record, because messages can share an id.
    const auto record = [&]() -> suspect& {
        return record_of(entry.upper->messages[index], std::min(entry.first_lost_connection, connection_));
    };
    if (suspects_outage_) record().search.note_outage();
    std::vector<place> witnesses = choose_witnesses(entry);
    const bool is_last = witnesses.empty();
    for (action next = record().search.suspect_failed(); next != action::wait;) {
        if (next == action::send_witness && is_last) {  // the deliveries since its first loss have to do
            record().lacks_witness = suspects_outage_ || working_connection_ <= record().first_lost_connection;
            if (record().lacks_witness) break;
            next = record().search.witness_succeeded();
        }
        if (next == action::send_witness && witnesses.empty()) break;
        errand connecting = reconnect();
        co_await connecting;
        if (is_lost_ || cancellation_.is_requested) break;
        if (next == action::blame) {
            blame(entry, index, record().search.is_proven());
            co_return status::ok;
        }
        const place tried = next == action::send_suspect ? place{&entry, index} : witnesses.back();
        errand sending = send_part(*tried.entry, std::vector<std::uint32_t>(1, tried.index));
        co_await sending;
        const outcome& result = tried.entry->upper->outcomes[tried.index];
        if (next == action::send_witness) {
            witnesses.pop_back();
            next = !is_lost_ && result.delivered() ? record().search.witness_succeeded() : record().search.witness_failed();
        } else {
            if (!is_lost_ || !is_unanswered(result)) co_return status::ok;
            next = record().search.suspect_failed();
            if (next == action::blame) singles_ = std::max(singles_, singles_after_blame);
        }
    }
    co_return status::retry;
}

// A random choice finds a witness also behind a run of failing messages.
std::vector<isolating_publisher::place> isolating_publisher::choose_witnesses(const queued_send& suspected) {
    std::vector<place> candidates;
    for (queued_send& entry : queue_) {
        for (const std::uint32_t index : entry.open) {
            const bool is_other = &entry != &suspected || index != entry.open.front();
            const auto found = suspects_.find(entry.upper->messages[index].id);
            const bool is_blamed = found != suspects_.end() && found->second.search.is_blamed();
            if (is_other && entry.answer == status::ok && !is_blamed) candidates.push_back({&entry, index});
        }
    }
    std::ranges::shuffle(candidates, random_);
    return candidates;
}

errand isolating_publisher::send_part(queued_send& entry, std::vector<std::uint32_t> indexes) {
    if (cancellation_.is_requested) co_return status::cancelled;
    std::vector<message> messages;
    messages.reserve(indexes.size());
    for (const std::uint32_t index : indexes) messages.push_back(entry.upper->messages.copy(index));
    std::vector<outcome> outcomes(indexes.size());
    part sent;
    sent.upper = entry.upper;
    sent.indexes = std::move(indexes);
    sent.messages = message_list{std::span<const message>{messages}};
    sent.outcomes = list<outcome>{outcomes};
    if (entry.upper->answer)
        sent.answer = [](send_call& own, std::uint32_t index, const message& response) {
            const auto& answered = static_cast<part&>(own);
            answered.upper->answer(*answered.upper, answered.indexes[index], response);
        };
    const status started = leaf_->send(sent);
    sent.started(started);
    errand_call<send_call> flush;  // or the leaf may hold the part back and wait for more
    if (started == status::pending && settings_.is_concurrent) flush.started(leaf_->send(flush));
    const status answer = co_await sent.ended(*leaf_, cancellation_);
    const status flushed = co_await flush.ended(*leaf_, cancellation_);
    is_lost_ = answer == status::disconnected || flushed == status::disconnected;
    collect(entry, sent, answer);
    co_return answer;
}

void isolating_publisher::collect(queued_send& entry, const part& sent, status answer) {
    send_call& upper = *entry.upper;
    const bool was_interrupted = is_lost_ || (answer == status::cancelled && cancellation_.is_requested);
    std::vector<bool> has_result(upper.messages.count);
    for (std::uint32_t position = 0; position < sent.indexes.size(); ++position) {
        const std::uint32_t index = sent.indexes[position];
        outcome& result = upper.outcomes[index];
        const bool may_have_arrived = result.sent() == send_result::uncertain || (result.flags & was_uncertain) != 0;
        result = sent.outcomes[position];
        if (may_have_arrived) result.flags |= was_uncertain;
        has_result[index] = !was_interrupted || !is_unanswered(result);
        if (const auto text = sent.texts.of(position); !text.empty()) upper.texts.set(index, text);
        if (!result.delivered()) continue;
        suspects_.erase(upper.messages[index].id);
        working_connection_ = connection_;
        suspects_outage_ = false;
    }
    std::erase_if(entry.open, [&](std::uint32_t index) { return has_result[index]; });
    const std::string_view reason = sent.texts.best(whole_call);
    if (is_lost_) {
        cause_ = reason.empty() ? "disconnected" : reason;
        last_loss_ns_ = clock_.now_steady();
    } else if (!was_interrupted && answer != status::ok) {
        entry.answer = answer;
        upper.texts.set(whole_call, reason);
    }
}

errand isolating_publisher::reconnect() {
    if (is_lost_ && !cancellation_.is_requested) {
        ++connection_;
        errand_call<call> attempt;
        attempt.started(leaf_->connect(attempt));
        const status answer = co_await attempt.ended(*leaf_, cancellation_);
        is_lost_ = answer != status::ok && answer != status::unsupported;
    }
    co_return is_lost_ ? status::disconnected : status::ok;
}

void isolating_publisher::blame(queued_send& entry, std::uint32_t index, bool is_proven) {
    has_blamed_ = true;
    outcome& result = entry.upper->outcomes[index];
    if (result.sent() == send_result::uncertain) result.flags |= was_uncertain;
    result.set(is_proven && (result.flags & may_be_refused_flag) != 0 ? send_result::refused : send_result::again);
    const std::string_view own_reason = entry.upper->texts.of(index);
    entry.upper->texts.set(index, (own_reason.empty() ? cause_ : std::string{own_reason}) + " (other messages succeed)");
    std::erase(entry.open, index);
}

}  // namespace mqb::core
