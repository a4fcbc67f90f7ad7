#include "delivery_stamper.hpp"

#include <mqb/sdk/broker/identity.hpp>
#include <mqb/sdk/broker/values.hpp>

namespace mqb::nats {

delivery_stamper::delivery_stamper(const config& options)
    : source_("nats:" + options.stream.value_or("")), log_(sdk::join(source_, '/', durable_of(options))) {}

void delivery_stamper::attach(const stream_info& stream, const consumer_info& reader, std::string_view pinned_identity) {
    std::vector<std::string> filters = reader.filters;
    std::ranges::sort(filters);
    std::string selection = "filters";
    for (const std::string& filter : filters) selection += ' ' + filter;
    stream_identity_ = stream.identity;
    incarnation_ = sdk::join(pinned_identity, '/', broker::hex_of(sdk::id_from_text(selection).data()).substr(24));
    begins_.clear();
    floor_ = sdk::floor_tracker();
    previous_ = {};
    trusted_until_ = {};
}

// The sequences between two consecutive first deliveries have other subjects or were deleted.
void delivery_stamper::note_arrival(const delivery& delivered) {
    if (delivered.sequence == 0) throw sdk::disconnected(log_, ": a message has no stream sequence");
    const bool are_first_deliveries = previous_.count == 1 && delivered.count == 1;
    const bool is_next = delivered.number == previous_.number + 1 && delivered.sequence > previous_.sequence;
    begins_.emplace_hint(begins_.end(), delivered.sequence, are_first_deliveries && is_next ? previous_.sequence : delivered.sequence - 1);
    if (delivered.number <= previous_.number) trusted_until_ = {};
    const bool is_rewound = delivered.count == 1 && delivered.sequence <= floor_.floor();  // by another replica
    if (is_rewound) floor_ = sdk::floor_tracker();
    previous_ = delivered;
}

void delivery_stamper::note_release(const delivery& delivered, bool is_final) {
    const auto held = begins_.extract(delivered.sequence);
    if (held.empty() || !is_final) return;
    floor_.settle(held.mapped(), delivered.sequence);
    if (floor_.floor() < delivered.sequence) ++settled_above_floor_;
}

bool delivery_stamper::is_due() const {
    constexpr std::size_t max_floor_lag = 4096;
    return settled_above_floor_ >= max_floor_lag || broker::clock::now() >= trusted_until_;
}

void delivery_stamper::verify(const consumer_info& reader, const stream_info& stream) {
    if (stream.identity != stream_identity_) throw sdk::disconnected(log_, ": the stream was recreated; reconnecting to read it");
    const auto acknowledged = static_cast<std::uint64_t>(reader.acknowledged_sequence);
    floor_.raise(begins_.empty() ? acknowledged : std::min(acknowledged, begins_.begin()->first - 1));
    settled_above_floor_ = 0;
    trusted_until_ = broker::clock::now() + std::chrono::seconds(1);
}

void delivery_stamper::stamp(const delivery& delivered, sdk::added_message added) {
    const auto time = static_cast<std::uint64_t>(delivered.stored_ns);
    const std::uint64_t begin = begins_.try_emplace(delivered.sequence, delivered.sequence - 1).first->second;
    sdk::stamp value = sdk::position_stamp(log_, incarnation_, begin, delivered.sequence, floor_.floor(), time, time);
    value.flags = flags_;
    writer_.write(added, value);
}

void delivery_stamper::require_own(const sdk::position_gap& gap) const {
    if (gap.log != source_) throw sdk::rejected("the input no longer reads ", gap.log);
    if (gap.incarnation != incarnation_) throw sdk::rejected("the stream was recreated, or the input's subjects have changed");
}

}  // namespace mqb::nats
