// How the ledger handles a message whose sender has gone. The message is still delivered; only its reply has no recipient.
#include "core/ledger/ledger_ops.hpp"

namespace mqb::core {

namespace {

constexpr std::string_view undeliverable_counter = "replies_undeliverable";

bool carries_consumed_message(const settle_entry& entry) {
    return entry.what == disposition::reply && entry.reply != nullptr && !text_of(entry.reply->metadata, consumed_message_key).empty();
}

}  // namespace

void ledger::on_sender_gone(std::string_view message_uuid) {
    const auto id = departed_senders::parse_id(message_uuid);
    if (!id || departed_ == nullptr) return;
    for (const auto& batch : batches_)
        for (std::uint32_t i = 0; i < batch->messages.count; ++i)
            if (batch->states[i] != entry_state::final && batch->messages[i].id == *id) return departed_->add(*id);
}

bool ledger::dead_letter_reply(ledger_batch& batch, const settle_entry& entry) {
    if (!departed_->contains(batch.messages[entry.index].id) || !carries_consumed_message(entry)) return false;
    if (policy_.on_error != error_policy::dead_letter || policy_.store == nullptr) return false;
    redelivery& record = batch.redelivery_of(entry.index);
    record.undeliverable_reply.emplace(*entry.reply);
    record.note.endpoint = undeliverable_reply_path;
    record.note.error = "the caller had gone, and this reply holds a message that was removed from its source";
    record.note.attempts = 1;
    record.note.first_at = record.note.last_at = clock_.now_wall();
    on_count(undeliverable_counter, 1);
    die(batch, entry.index, death::refused);
    return true;
}

void ledger::finish_departures(const ledger_batch& batch, std::uint32_t first, std::uint32_t count) {
    for (std::uint32_t i = first; i < first + count; ++i) {
        const bool has_departed = departed_->remove(batch.messages[i].id);
        if (!has_departed || batch.fates[i] != fate::replied) continue;
        on_count(undeliverable_counter, 1);
        if (carries_consumed_message(batch.entry(i)))
            on_warning("a caller had gone when its reply was sent; the message that was read for it may be lost");
    }
}

}  // namespace mqb::core
