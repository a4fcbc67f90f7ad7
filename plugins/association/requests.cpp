#include "requests.hpp"

namespace mqb::association {

requests::requests(const sdk::context& made, const request_config& with)
    : publisher_middleware(made), config_(with), return_to_(with.return_to ? made.publisher_child(with.return_to.path) : nullptr),
      mapping_(with.qmb ? make_qmb_mapping(made.host(), *with.qmb) : make_standard_mapping(with.reply_queue.value_or(""), {}, {})),
      operations_(with.store ? made.store_child(with.store.path) : nullptr) {}

task requests::flush() {
    const std::vector<outbound> none;
    co_await operations_.send(inner(), none);
    if (return_to_ != nullptr) co_await operations_.send(return_to_, none);
}

task requests::forward(sdk::send_call call) {
    send_deadline_ns_.reset();
    co_await tracer_.refresh(operations_);
    co_await find_target();
    std::vector<item> items = classify(call);
    std::deque<claim*> wanted;
    for (item& one : items)
        if (one.return_reason.empty() && needs_slot(one)) wanted.push_back(&one.entry);
    std::vector<outbound> forwarded;
    std::exception_ptr failure;
    bool has_to_wait = false;
    try {
        co_await index_.add(std::move(wanted));
        has_to_wait = !prepare(call, items, forwarded);
        if (!forwarded.empty()) co_await send_before_expiry(forwarded);
    } catch (const sdk::failure&) { failure = std::current_exception(); }

    // A request that is resent gets a new slot. One that may have arrived keeps its slot for the replies.
    store_batch unused;
    for (item& one : items) {
        const std::int32_t result = call.outcome(one.position).result;
        const bool is_delivered = result == MQB_DONE && call.outcome(one.position).number == MQB_DELIVERED;
        if (!is_delivered && result != MQB_UNCERTAIN) index_.release(one.entry, unused);
        if (result == MQB_REFUSED && return_to_ != nullptr && !one.entry.requester.empty()) one.return_reason = return_reason_of(one);
    }
    co_await operations_.try_apply(unused);
    if (failure) std::rethrow_exception(failure);
    if (!operations_.has_failed()) co_await return_to_senders(call, items);
    if (!has_to_wait || operations_.has_failed()) co_return;
    host().count("waits_for_a_slot", 1);
    if (!std::exchange(has_waited_, true)) host().warn(why_full() + ", so requests wait; further waits are only counted");
    throw sdk::retry_later(why_full());
}

// An output that is down holds a send for any time. The send is cancelled before its slots expire, and is then retried with new ones.
task requests::send_before_expiry(const std::vector<outbound>& messages) {
    const std::chrono::nanoseconds patience = std::max<std::chrono::milliseconds>(index_.lifetime() / 2, std::chrono::seconds(1));
    if (config_.has_index()) send_deadline_ns_ = host().now() + static_cast<std::uint64_t>(patience.count());
    set_alarm();
    co_await operations_.send(inner(), messages);
    send_deadline_ns_.reset();
}

// An alarm that an earlier send has set stays, and is set again when it rings too early.
void requests::set_alarm() {
    if (is_alarm_set_ || !send_deadline_ns_) return;
    const auto rang = [](void* raw, bool is_on_time) {
        requests& self = *static_cast<requests*>(raw);
        self.is_alarm_set_ = false;
        if (is_on_time && self.send_deadline_ns_)
            self.host().now() < *self.send_deadline_ns_ ? self.set_alarm() : self.operations_.interrupt_send();
    };
    is_alarm_set_ = alarm_.start(host(), *send_deadline_ns_, rang, this);
}

task requests::find_target() {
    if (!config_.dynamic_name) co_return;
    store_batch batch;
    const store_step& registered = batch.get(sdk::join(store_keys::target_prefix, *config_.dynamic_name));
    co_await operations_.apply(batch);
    target_ = registered.is_ok() ? registered.value : config_.initial_target.value_or("");
}

std::vector<requests::item> requests::classify(const sdk::send_call& call) {
    std::vector<item> items;
    items.reserve(call.size());
    for (const sdk::message_view message : call) {
        try {
            item one{message.index(), mapping_->classify(message), {mapping_->requester_of(message)}};
            if (one.kind == role::request && one.entry.requester.empty()) throw sdk::rejected("the request has no reply_to");
            if (config_.dynamic_name && target_.empty())
                one.return_reason = "no target: no queue is registered for " + *config_.dynamic_name;
            items.push_back(std::move(one));
        } catch (const sdk::failure& why) { call.refused(message.index(), why.what()); }
    }
    return items;
}

// False: it has stopped at a request that must wait for a slot.
bool requests::prepare(const sdk::send_call& call, std::vector<item>& items, std::vector<outbound>& to) {
    to.reserve(items.size());
    for (item& one : items) {
        if (one.return_reason.empty() && needs_slot(one) && one.entry.index.empty()) {
            if (config_.when_full == full_policy::wait) return false;
            one.return_reason = "no free slot: " + why_full();
        }
        if (!one.return_reason.empty()) continue;
        try {
            sdk::metadata_block metadata = mapping_->to_service(call[one.position], one.kind, one.entry.index);
            if (config_.dynamic_name) metadata.text(keys::to, target_);
            to.push_back({one.position, std::move(metadata)});
            tracer_.note(call[one.position], one.kind, one.entry.index, one.entry.requester.view());
        } catch (const sdk::failure& why) { call.refused(one.position, why.what()); }
    }
    return true;
}

std::string requests::return_reason_of(const item& refused) const {
    using broker::association::no_target;
    if (config_.dynamic_name) return sdk::join(no_target, "the registered queue ", broker::quoted(target_), " has rejected the message");
    // Only the text of a refusal crosses the C ABI. A middleware or a structural endpoint in between may have put its own words first.
    const std::string_view refusal = operations_.refusal_of(refused.position);
    const std::size_t start = refusal.find(no_target);
    return start == std::string_view::npos ? std::string() : std::string(refusal.substr(start));
}

task requests::return_to_senders(sdk::send_call call, const std::vector<item>& items) {
    std::vector<outbound> returned;
    std::vector<std::string_view> reasons;
    for (const item& one : items) {
        if (one.return_reason.empty()) continue;
        if (return_to_ == nullptr || one.entry.requester.empty()) {
            call.refused(one.position, one.return_reason + (return_to_ == nullptr ? "; set return_to to return such messages"
                                                                                  : "; it has no reply_to to be returned to"));
            continue;
        }
        outbound& next = returned.emplace_back(
            outbound{one.position, mapping_->to_requester(call[one.position], role::returned, one.entry.requester.view())});
        if (!config_.qmb) next.metadata.text(keys::return_reason, one.return_reason);
        reasons.emplace_back(one.return_reason);
        tracer_.note(call[one.position], role::returned, "", one.entry.requester.view());
    }
    if (return_to_ == nullptr || returned.empty()) co_return;
    co_await operations_.send(return_to_, returned);
    for (std::size_t i = 0; i < returned.size(); ++i) {
        mqb_outcome& outcome = call.outcome(returned[i].index);
        if (outcome.result == MQB_REFUSED) {
            const std::string_view refusal = operations_.refusal_of(returned[i].index);
            call.explain(returned[i].index, sdk::join(reasons[i], "; return_to has rejected it too: ", refusal));
            host().count("replies_undeliverable", 1);
        }
        if (outcome.result != MQB_DONE) continue;
        outcome.number = MQB_DEAD_LETTERED;
        host().count("returned_to_sender", 1);
        if (!std::exchange(has_returned_, true))
            host().warn(sdk::join("a message was returned to its sender: ", reasons[i], "; further ones are only counted"));
    }
}

}  // namespace mqb::association
