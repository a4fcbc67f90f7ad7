// publisher: the base of a publisher to a broker. Numbers the messages of all sends, keeps a send open until each has its confirmation,
// and holds the one contract of requests: an answer finds its question by that number, once, within one timeout (case C106).
#pragma once

#include <mqb/independent.h>
#include <mqb/sdk/broker/endpoint.hpp>
#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/broker/resend_queue.hpp>
#include <mqb/sdk/broker/settings.hpp>
#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/publisher.hpp>

#include <algorithm>
#include <deque>

namespace mqb::sdk::broker {

// One message of one send. Never given to another by the same publisher; one whose send is over is ignored everywhere.
using ticket = std::uint64_t;

// Threads and errors: as of endpoint.
class publisher : public endpoint<sdk::publisher> {
public:
    publisher(const context& made, const settings& with)
        : endpoint(made), asks_(with.request_reply),
          timeout_result_(with.on_no_response == no_response_policy::fail ? MQB_REFUSED : MQB_UNCERTAIN), timeout_(with.request_timeout_ms),
          name_(unique_name()) {}
    ~publisher() override {
        if (late_ + repeated_ > 0) host().warning("responses dropped: ", late_, " late, ", repeated_, " duplicate");
    }

    static promises promise(const settings& with) {
        promises all;
        all.ordered().concurrent();
        return with.request_reply ? all.responds() : all;
    }
    status send(send_call& call) {
        if (call.flushes()) return status::done;  // nothing is held back
        bool is_queued = false;
        try_inline(inline_call::send, [&] {
            if (!may_send_inline(call)) return;
            is_queued = true;
            queue_send(call.later());
            publish_inline();
        });
        if (is_queued) return status::pending;
        return hand_over(call, [this](operation<send_call>& taken) {
            if (why_closed()) return taken.complete(*why_closed());
            queue_send(std::move(taken));
        });
    }
    status control(control_call& call) {
        if (call.name() != "stall") return endpoint::control(call);
        return hand_over(call, [this](operation<control_call>& taken) {
            taken->answer(
                join(R"({"waits_for":")", resends_.is_reported() ? "throttling" : "", R"(","message_id":")", first_open_id(), "\"}"));
            taken.complete(status::done);
        });
    }

protected:
    // Hands a message to the client, which keeps no pointer into it unless the buffer's owner is retained.
    // False: no room; it comes again after the next serve(). Throws rejected for one that can never be sent.
    virtual bool publish(ticket number, message_view message) = 0;
    // Behind the messages of one turn.
    virtual void flush() {}

    // What the broker has said. A question that it has confirmed still waits for its answer.
    void confirmed(ticket number, std::uint64_t as = MQB_DELIVERED) {
        if (!resends_.is_unlimited() && find(number)) resends_.note_confirmation();
        if (!asks_) decide(number, MQB_DONE, {}, as);
    }
    void refused(ticket number, std::string_view why) { decide(number, MQB_REFUSED, why); }
    void put_off(ticket number, std::string_view why) { decide(number, MQB_AGAIN, why); }
    void uncertain(ticket number, std::string_view why) { decide(number, MQB_UNCERTAIN, why); }
    // Before throwing: the message may have ended the connection. `mark` is MQB_SUSPECT or MQB_MAY_BE_REFUSED of <mqb/independent.h>.
    // The host reports `why` if it blames the message.
    void mark_suspect(ticket number, std::uint32_t mark, std::string_view why = {}) {
        open_send* const owner = find(number);
        if (!owner) return;
        owner->call->outcome(owner->index(number)).flags |= mark;
        if (!why.empty()) owner->call->explain(owner->index(number), why);
    }
    // The broker has not stored the message, through no fault of the message. Publishing stops until all messages in flight have a
    // result. Then publish() gets this one again, with the same ticket and ahead of later ones. Not for requests.
    void resend(ticket number) {
        open_send* const owner = find(number);
        if (!owner) return;
        owner->is_decided[owner->index(number)] = true;
        owner->call->unsent(owner->index(number));
        resends_.add(number);
    }
    // The destination as a whole is full or throttles: resends the message after a backoff. The route counts no attempt.
    void back_off(ticket number, std::string_view reason) {
        if (asks_ || !find(number)) return put_off(number, reason);
        resend(number);
        resends_.back_off(reason);
    }
    // For the constructor of a publisher that may promise orders_on_request(). If is_order_required() afterwards, it must not call
    // put_off or uncertain, and a cancelled send ends the connection, so that no later send overtakes it.
    void order_on_request(const context& creation, const promises& promised) noexcept {
        is_order_required_ = promised.has(MQB_ORDERS_ON_REQUEST) && creation.requires_ordered_retry();
    }
    bool is_order_required() const noexcept { return is_order_required_; }
    // Valid until the virtual function returns; none: it has its outcome.
    std::optional<message_view> message_of(ticket number) {
        open_send* const of = find(number);
        return of ? std::optional((*of->call)[of->index(number)]) : std::nullopt;
    }

    // 32 hex digits that no other publisher has.
    const std::string& name() const noexcept { return name_; }
    // What a question carries so that its answer finds it, and back; none: it is of another publisher.
    std::string correlation_of(ticket number) const { return join(name_, '.', number); }
    std::optional<ticket> ticket_of(std::string_view correlation) const {
        if (correlation.size() <= name_.size() || !correlation.starts_with(name_)) return {};
        return number_in<ticket>(correlation.substr(name_.size() + 1));
    }
    // The answer gets the id of its question, and the `correlation_id` that this had in the route.
    void answered(ticket number, const arrival& with, std::string_view payload) {
        open_send* const of = find(number);
        if (!of) return drop_answer(number);
        if (!with.fault().empty()) return refused(number, join("invalid response: ", with.fault()));
        const message_view question = (*of->call)[of->index(number)];
        metadata_block block;
        block.append_without(with.metadata(), [](std::string_view key) { return key == keys::correlation_id; });
        const auto own = question.metadata().get(keys::correlation_id);
        own ? block.entry(*own) : block.text(keys::correlation_id, correlation_of(number));
        responded(number, block.view(), with.is_null(payload) ? std::nullopt : std::optional(payload));
    }
    // An answer that needs no correlation, such as the result of a query. payload none: null.
    void responded(ticket number, metadata_view metadata, std::optional<std::string_view> payload, std::uint64_t as = MQB_DELIVERED) {
        open_send* const of = find(number);
        if (!of) return;
        mqb_message answer{};
        std::ranges::copy((*of->call)[of->index(number)].id(), answer.id);
        if (payload) answer.payload = borrowed(*payload);
        answer.metadata = metadata.raw();
        of->call->answer(of->index(number), answer);
        decide(number, MQB_DONE, {}, as);
    }
    // The other side has said that a question gets no answer.
    void answered_with_nothing(ticket number) { decide(number, MQB_DONE, {}); }
    // As answered above, for one that names its question in `correlation_id`.
    void answered(const arrival& with, std::string_view payload) {
        const auto correlation = with.metadata().get(keys::correlation_id);
        if (const auto number = correlation ? ticket_of(correlation->value()) : std::nullopt) answered(*number, with, payload);
    }

private:
    struct open_send {
        operation<send_call> call;
        ticket first;
        std::vector<bool> is_decided;  // also while the message waits in resends_, when it still counts in `undecided`
        std::uint32_t published, undecided;
        std::optional<clock::time_point> deadline;  // of the answers, since the last question has left
        std::uint32_t index(ticket number) const noexcept { return static_cast<std::uint32_t>(number - first); }
    };

    open_send* find(ticket number) noexcept {
        const auto later = std::ranges::upper_bound(sends_, number, {}, &open_send::first);
        if (later == sends_.begin()) return nullptr;
        open_send& owner = *std::prev(later);
        return number - owner.first < owner.published && !owner.is_decided[owner.index(number)] ? &owner : nullptr;
    }
    void decide(ticket number, std::int32_t result, std::string_view why, std::uint64_t as = 0) {
        open_send* const of = find(number);
        if (!of) return;
        of->is_decided[of->index(number)] = true;
        --of->undecided;
        of->call->outcome(of->index(number)).result = result;
        of->call->outcome(of->index(number)).number = as;
        if (!why.empty()) of->call->explain(of->index(number), why);
    }

    // Of the oldest message that has no result; empty if there is none.
    std::string first_open_id() {
        for (open_send& open : sends_) {
            for (std::uint32_t index = 0; open.call && index < open.call->size(); ++index) {
                const bool is_open = !open.is_decided[index] || open.call->outcome(index).result == MQB_UNSENT;
                if (is_open) return uuid_text((*open.call)[index].id().data());
            }
        }
        return {};
    }

    void queue_send(operation<send_call> call) {
        const std::uint32_t size = call->size();
        sends_.push_back({std::move(call), std::exchange(next_, next_ + size), std::vector<bool>(size), 0, size, {}});
    }
    // The send is small, and no earlier message waits to be published.
    bool may_send_inline(const send_call& call) const noexcept {
        if (call.size() > max_inline_messages || !resends_.is_unlimited()) return false;
        if (!sends_.empty() && sends_.back().published != sends_.back().is_decided.size()) return false;
        std::size_t bytes = 0;
        for (const auto message : call) bytes += message.text().size();
        return bytes <= max_inline_bytes;
    }
    void publish_inline() {
        allowance_ = SIZE_MAX;
        const bool is_published = publish_rest(sends_.back());
        flush();
        const bool has_result = std::ranges::any_of(sends_, [](const open_send& open) { return open.undecided == 0; });
        if (!is_published || has_result || !resends_.is_unlimited()) hurry();
    }

    bool try_idling() noexcept final { return sends_.empty(); }
    void turn() final {
        serve();
        complete_decided();
        allowance_ = resends_.is_unlimited() ? SIZE_MAX : resends_.allowance(count_in_flight());
        for (open_send& one : sends_)
            if (!publish_resends(one) || !publish_rest(one)) break;
        flush();
        complete_decided();
        if (allowance_ == 0 && !sends_.empty() && count_in_flight() == 0)
            hurry(std::max(resends_.backoff_left(), std::chrono::milliseconds(0)));
    }
    std::size_t count_in_flight() const noexcept {
        std::size_t count = 0;
        for (const open_send& open : sends_) count += open.undecided - (open.is_decided.size() - open.published);
        return count - resends_.size();
    }
    bool try_publishing(open_send& owner, std::uint32_t index) {
        if (allowance_ == 0) return false;
        owner.call->uncertain(index);
        try {
            if (!publish(owner.first + index, (*owner.call)[index])) {
                owner.call->unsent(index);
                return false;
            }
            --allowance_;
        } catch (const failure& thrown) {
            if (thrown.answer != status::rejected) throw;
            refused(owner.first + index, thrown.what());
        }
        return true;
    }
    bool publish_resends(open_send& owner) {
        while (resends_.size() != 0 && resends_.front() - owner.first < owner.published) {
            const std::uint32_t index = owner.index(resends_.front());
            owner.is_decided[index] = false;
            if (!try_publishing(owner, index)) {
                owner.is_decided[index] = true;
                return false;
            }
            resends_.remove(owner.first + index, 1);
        }
        return true;
    }
    bool publish_rest(open_send& one) {
        while (one.published < one.call->size()) {
            if (try_publishing(one, one.published++)) continue;
            --one.published;
            return false;
        }
        if (asks_ && !one.deadline) one.deadline = clock::now() + timeout_;
        return true;
    }
    void complete_decided() {
        for (open_send& one : sends_) {
            if (one.deadline && clock::now() >= *one.deadline)
                give_up(one, timeout_result_, join("no response within ", timeout_.count(), " ms"));
            if (one.undecided == 0) one.call.complete(status::done);
        }
        std::erase_if(sends_, [](const open_send& one) { return !one.call; });
    }
    void give_up(open_send& one, std::int32_t result, std::string_view why) {
        constexpr std::size_t most_remembered = 16384;  // an answer that is later still counts as repeated
        for (ticket number = one.first; asks_ && number < one.first + one.published; ++number) {
            if (one.is_decided[one.index(number)]) continue;
            decide(number, result, why);
            given_up_.insert(number);
            if (given_up_.size() > most_remembered) given_up_.erase(given_up_.begin());
        }
    }
    void drop_answer(ticket number) {
        const bool is_late = given_up_.erase(number) != 0;
        host().count(is_late ? "answers_late" : "answers_repeated", 1);
        if ((is_late ? late_ : repeated_)++ == 0)
            host().warn(join("dropped a ", is_late ? "response that arrived after request_timeout" : "duplicate response",
                             "; further ones are only counted"));
    }
    void abandon(std::uint64_t id) final {
        const auto found = std::ranges::find(sends_, id, [](const open_send& one) { return one.call.id(); });
        if (found == sends_.end()) return;
        give_up(*found, MQB_UNCERTAIN, {});
        resends_.remove(found->first, found->published);
        found->call.complete(status::cancelled);
        sends_.erase(found);
        if (is_order_required_) throw disconnected("an earlier send was cancelled");
    }
    void fail_all(const failure& why) noexcept final {
        for (open_send& one : sends_)
            if (one.call) one.call.complete(why);
        sends_.clear();
        resends_ = resend_queue(host());
    }

    const bool asks_;
    const std::int32_t timeout_result_;
    const std::chrono::milliseconds timeout_;
    const std::string name_;
    std::vector<open_send> sends_;  // as many as the window of the route, in the order of their tickets
    ticket next_ = 1;
    resend_queue resends_{host()};
    std::size_t allowance_ = 0;  // how many more messages this turn may publish
    bool is_order_required_ = false;
    std::set<ticket> given_up_;
    std::uint64_t late_ = 0, repeated_ = 0;
};

}  // namespace mqb::sdk::broker
