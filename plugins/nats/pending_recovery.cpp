#include "pending_recovery.hpp"

namespace mqb::nats {

namespace {

// A message that is already queued for redelivery would keep its place. A NAK with a delay takes it out of that queue.
void requeue_from(jetstream& server, const consumer_info& reader, std::int64_t first) {
    server.acknowledge_from(reader, first, sdk::join(R"(-NAK {"delay":)", reader.ack_wait.count(), '}'));
    server.acknowledge_from(reader, first, "-NAK");
}

// NATS 2.9 lowers the delivered sequence by one whenever a redelivery finds only pulls that are dead or too small, so pending
// messages can lie above it. It rises again when the server reads on in the stream.
consumer_info with_rewind_margin(consumer_info reader, const std::optional<stream_info>& stream) {
    constexpr std::int64_t max_rewind = 1000;
    const std::int64_t later = stream ? stream->last_sequence - reader.delivered_sequence : max_rewind;
    reader.delivered_sequence += std::clamp<std::int64_t>(later, 0, max_rewind);
    return reader;
}

}  // namespace

bool pending_recovery::may_pull(jetstream& server) {
    if (state_ == state::interrupted && requested_) {
        requeue_from(server, *requested_, static_cast<std::int64_t>(highest_sequence_) + 1);
        requested_.reset();
        state_ = state::ready;
    }
    if (state_ == state::ready) return true;
    const bool is_overdue = broker::clock::now() >= deadline_;
    if (state_ == state::awaiting_expiry) return is_overdue;
    const consumer_info reader = server.consumer(consumer_name_);
    const bool is_observing = state_ == state::observing;
    const bool has_pulled = reader.open_pulls != 0 || (is_observing && reader.deliveries > observed_deliveries_);
    if (has_pulled) {
        if (!is_observing && !is_overdue) return false;
        state_ = state::ready;
        host_.warn(sdk::join("another client reads the consumer \"", consumer_name_,
                             "\", so messages are not delivered in order; for order, make the route exclusive or give it its own group",
                             broker::pending_first_advice));
    } else if (reader.ack_pending == 0) {
        state_ = state::ready;
    } else if (!is_observing) {
        state_ = state::observing;
        observed_deliveries_ = reader.deliveries;
        deadline_ = broker::clock::now() + pull_time;
    } else if (is_overdue) {
        state_ = state::ready;
        request_redelivery(server, reader);
    }
    return state_ == state::ready;
}

void pending_recovery::request_redelivery(jetstream& server, const consumer_info& reader) {
    constexpr std::int64_t max_sequences = 200'000;
    expected_ = reader.ack_pending;
    const std::optional<stream_info> stream = sees_stream_ ? std::optional(server.stream()) : std::nullopt;
    const std::int64_t first = std::max(reader.acknowledged_sequence + 1, stream ? stream->first_sequence : 1);
    if (reader.delivered_sequence - first >= max_sequences) {
        host_.info("waiting for ack_wait to pass, so that ", expected_, " unacknowledged messages are redelivered first",
                   broker::pending_first_advice);
        state_ = state::awaiting_expiry;
        deadline_ = broker::clock::now() + reader.ack_wait + pull_time;
        return;
    }
    host_.info("to keep the order, ", expected_, " unacknowledged messages of the consumer \"", consumer_name_,
               "\" are redelivered first, which duplicates any that another client still holds", broker::pending_first_advice);
    const consumer_info widened = with_rewind_margin(reader, stream);
    requeue_from(server, widened, first);
    requested_ = widened;
}

bool pending_recovery::admits(const delivery& delivered) {
    --expected_;
    if (last_number_ != 0 && delivered.number != last_number_ + 1) recognises_copies_ = false;
    last_number_ = delivered.number;
    if (delivered.sequence > highest_sequence_) {
        highest_sequence_ = delivered.sequence;
        if (delivered.count == 1 && !first_new_sequence_) first_new_sequence_ = delivered.sequence;
        if (delivered.count != 1 && first_new_sequence_) recognises_copies_ = false;
        if (delivered.count != 1 && recognises_copies_) recovered_.insert(delivered.sequence);
        return true;
    }
    const bool was_received = delivered.sequence >= first_new_sequence_.value_or(UINT64_MAX) || recovered_.contains(delivered.sequence);
    if (recognises_copies_ && was_received) return false;
    recognises_copies_ = false;
    if (delivered.sequence < highest_sequence_ && !std::exchange(has_warned_, true))
        host_.warn(sdk::join("the consumer \"", consumer_name_, "\" redelivered the sequence ", delivered.sequence,
                             " behind later ones, because it was returned or another client held it"));
    return true;
}

}  // namespace mqb::nats
