#include "replies.hpp"

#include <mqb/sdk/broker/identity.hpp>

namespace mqb::association {

namespace {

constexpr std::string_view undelivered_flag = "undelivered";

sdk::metadata_view value_of(const store_step* step) {
    return step != nullptr && step->is_ok() ? sdk::metadata_view(sdk::borrowed(step->value)) : sdk::metadata_view();
}

// A service may give all replies the id of their request, so the payload counts too.
std::string digest_of(sdk::message_view reply) {
    return broker::hex_of(sdk::id_from_text(sdk::join(sdk::view(reply.id()), '/', reply.text())).data());
}

}  // namespace

replies::replies(const sdk::context& made, const reply_config& with)
    : publisher_middleware(made), config_(with), pending_prefix_(store_keys::pending_prefix_of(with.qmb.has_value())),
      mapping_(with.qmb ? make_qmb_mapping(made.host(), *with.qmb)
                        : make_standard_mapping({}, with.index_key.value_or("correlation_id"), with.unmarked)),
      operations_(with.store ? made.store_child(with.store.path) : nullptr) {}

task replies::deliver(sdk::send_call call) {
    std::vector<outbound> addressed;
    if (call.flushes()) {
        co_await operations_.send(inner(), addressed);
        co_return;
    }
    co_await tracer_.refresh(operations_);
    store_batch lookups;
    std::vector<item> items = look_up(call, lookups);
    const store_step* const lap = config_.has_index() ? &lookups.get(std::string(store_keys::lap)) : nullptr;
    co_await operations_.apply(lookups);

    std::unordered_set<std::string> in_batch;
    addressed.reserve(items.size());
    for (item& one : items) {
        const reply_reference& reference = one.reference;
        try {
            if (lap != nullptr) resolve(one, in_batch, lap->is_ok());
            if (reference.kind == role::cancel)
                call.done(one.position), call.outcome(one.position).number = MQB_FILTERED, host().count("replies_cancelled", 1);
            else
                addressed.push_back({one.position, mapping_->to_requester(call[one.position], reference.kind, reference.requester.view())});
            one.is_sent = reference.kind != role::cancel;
            tracer_.note(call[one.position], reference.kind, reference.index, reference.requester.view());
        } catch (const sdk::failure& why) { call.refused(one.position, why.what()); }
    }
    if (!addressed.empty()) co_await operations_.send(inner(), addressed);

    store_batch changes;
    for (const item& one : items) {
        if (one.is_accepted && call.outcome(one.position).result == MQB_DONE) record(one, changes);
        if (one.is_sent && call.outcome(one.position).result == MQB_REFUSED) record_refusal(one, changes);
    }
    co_await operations_.try_apply(changes);
}

std::vector<replies::item> replies::look_up(const sdk::send_call& call, store_batch& lookups) const {
    std::vector<item> items;
    items.reserve(call.size());
    for (const sdk::message_view message : call) {
        try {
            item& one = items.emplace_back(item{message.index(), mapping_->read_reply(message)});
            if (!config_.has_index()) continue;
            const reply_reference& reference = one.reference;
            one.pending = &lookups.get(store_keys::pending(pending_prefix_, reference.slot));
            if (!reference.index.empty()) one.closed = &lookups.get(store_keys::closed(reference.index));
            if (reference.kind == role::partial_reply) one.seen = &lookups.get(store_keys::seen(reference.index, digest_of(message)));
        } catch (const sdk::failure& why) {
            host().count("replies_unknown", 1);
            call.refused(message.index(), why.what());
        }
    }
    return items;
}

// Fills in the requester, or throws rejected. in_batch: the keys that earlier replies of this send will write.
void replies::resolve(item& one, std::unordered_set<std::string>& in_batch, bool is_table_used) const {
    reply_reference& reference = one.reference;
    if (reference.index.empty()) reference.index = text_at(value_of(one.pending), "index");
    const sdk::metadata_view closed = value_of(one.closed);
    const bool is_pending = !reference.index.empty() && text_at(value_of(one.pending), "index") == reference.index;
    if (!is_pending && closed.empty()) {
        if (!is_table_used) reject("unknown", one, "no association has used this table; set the same store and `table` in both routes");
        if (reference.deadline && host().wall() / 1'000'000'000 >= *reference.deadline)
            reject("late", one, "its request was purged after purge_interval");
        reject("unknown", one, "no request is pending for it; it may have been purged, or completed more than linger ago");
    }
    if (one.seen != nullptr) {
        if (one.seen->is_ok() || !in_batch.insert(one.seen->key).second) reject("repeated", one, "this partial reply has been delivered");
    } else if (closed.get("cancelled")) {
        reject("late", one, "its request was cancelled");
    } else if ((!closed.empty() && !closed.get(undelivered_flag)) || !in_batch.insert(reference.index).second) {
        reject("repeated", one, "its request has had its last reply");
    }
    reference.requester.append_without(is_pending ? value_of(one.pending) : closed, [](std::string_view key) {
        return key == "index" || key == "cancelled" || key == undelivered_flag;
    });
    one.holds_slot = is_pending;
    one.is_accepted = true;
}

void replies::reject(std::string_view kind, const item& one, std::string_view reason) const {
    host().count(sdk::join("replies_", kind), 1);
    const std::string& index = one.reference.index;
    throw sdk::rejected(kind, " reply (", index.empty() ? sdk::join("slot ", one.reference.slot + 1) : "index " + index, "): ", reason);
}

void replies::record(const item& one, store_batch& to) const {
    const std::chrono::milliseconds linger(config_.linger_ms);
    if (one.seen != nullptr) return void(to.put(one.seen->key, {}, linger));
    sdk::metadata_block value;
    value.text("index", one.reference.index).append(one.reference.requester.view());
    if (one.reference.kind == role::cancel) value.flag("cancelled", true);
    to.put(store_keys::closed(one.reference.index), std::string(sdk::view(value.buffer())), linger);
    if (one.holds_slot) to.remove(one.pending->key, one.pending->version);
}

// Frees the slot, so that requesters that have gone do not fill the index, and keeps the address for a replay of the dead letter.
void replies::record_refusal(const item& reply, store_batch& changes) const {
    host().count("replies_undeliverable", 1);
    const reply_reference& reference = reply.reference;
    // A reply without a deadline may name only a slot, so its replay needs that slot.
    if (!reply.holds_slot || reference.kind == role::partial_reply || !reference.deadline) return;
    const auto now = std::chrono::duration_cast<std::chrono::seconds>(std::chrono::nanoseconds(host().wall()));
    const auto remaining = std::max(std::chrono::seconds(*reference.deadline) - now, std::chrono::seconds(0));
    const auto lifetime = remaining + std::chrono::seconds(1);  // the deadline was rounded down
    sdk::metadata_block value(value_of(reply.pending));
    value.flag(undelivered_flag, true);
    changes.put(store_keys::closed(reference.index), std::string(sdk::view(value.buffer())), lifetime, MQB_IF_ABSENT);
    changes.remove(reply.pending->key, reply.pending->version);
}

}  // namespace mqb::association
