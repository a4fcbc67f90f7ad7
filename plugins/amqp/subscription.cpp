#include "subscription.hpp"

#include <mqb/sdk/route_settings.hpp>

namespace mqb::amqp {

namespace {

broker::window_limits limits_for(std::uint64_t byte_budget) {
    const std::uint64_t share = byte_budget == 0 ? UINT64_MAX : byte_budget / 4 + 1;
    return {.initial = config::initial_prefetch,
            .max_messages = config::max_adaptive_prefetch,
            .max_bytes = std::min<std::uint64_t>(share, subscription::max_backlog_bytes)};
}

}  // namespace

subscription::subscription(const sdk::context& context, const config& options, connection& link)
    : config_(options), connection_(link), is_ordered_(context.requires_order()),
      is_fixed_(options.max_in_flight || options.has_single_active_consumer()), window_(limits_for(context.byte_budget())),
      max_duplicates_(std::uint64_t{context.batch_messages()} * (sdk::send_window_of(context) + 2)) {}

void subscription::start(std::string_view queue, bool has_known_arguments, std::optional<amqp_field_value_t> offset) {
    queue_ = queue;
    state_ = {};
    state_.prefetch = config_.max_in_flight.value_or(config::initial_prefetch);
    const bool may_be_quorum = !offset && !config_.broadcasts() && config_.queue_type != "classic";
    state_.is_adaptive = !is_fixed_ && !(is_ordered_ && may_be_quorum) && connection_.is_rabbitmq();
    if (offset || has_known_arguments) state_.sharing = queue_sharing::allowed;
    window_.reset();
    const auto asked_at = broker::clock::now();
    connection_.set_prefetch(state_.prefetch);
    window_.note_round_trip(broker::clock::now() - asked_at);
    connection_.consume(queue_, state_.consumer, offset);
}

// Acknowledgements in transit can be lost in a crash, so the count stays within the bound on duplicates.
std::uint16_t subscription::max_prefetch() const noexcept {
    return static_cast<std::uint16_t>(std::clamp<std::uint64_t>(max_duplicates_, config::initial_prefetch, config::max_adaptive_prefetch));
}

// A change costs up to a round trip.
bool subscription::is_worth_changing(std::uint16_t wanted, broker::clock::time_point now) {
    const bool is_much_smaller = 4 * wanted <= state_.prefetch || wanted == config::initial_prefetch;
    if (is_much_smaller && wanted < state_.prefetch && (wanted < state_.held || window_.size(now) < wanted)) {
        state_.oversized_since = state_.oversized_since.value_or(now);
        return now - *state_.oversized_since >= std::chrono::milliseconds(500);
    }
    state_.oversized_since.reset();
    return wanted > state_.prefetch && (2 * wanted >= 3 * state_.prefetch || wanted == max_prefetch());
}

std::optional<std::uint16_t> subscription::plan_change() {
    if (!state_.is_adaptive) return {};
    const auto now = broker::clock::now();
    const auto wanted = static_cast<std::uint16_t>(std::clamp<std::uint64_t>(window_.size(now), config::initial_prefetch, max_prefetch()));
    if (!is_worth_changing(wanted, now) || now < state_.next_change) return {};
    if (state_.sharing == queue_sharing::allowed) return wanted;
    if (state_.sharing == queue_sharing::unknown) connection_.add_consumer(queue_, probe_consumer, 1, {});
    state_.sharing = queue_sharing::probing;
    return {};
}

void subscription::change(std::uint16_t prefetch, std::optional<amqp_field_value_t> offset) {
    add_successor(prefetch, offset);
    connection_.cancel_consumer(state_.consumer - 1);
}

bool subscription::is_hoarding(std::size_t backlog) {
    const auto now = broker::clock::now();
    if (!has_changed() || backlog <= 2 * std::max<std::uint64_t>(window_.size(now), config::initial_prefetch)) {
        state_.hoarding_since.reset();
        return false;
    }
    state_.hoarding_since = state_.hoarding_since.value_or(now);
    return now - *state_.hoarding_since >= std::chrono::seconds(2);
}

void subscription::add_successor(std::uint16_t prefetch, std::optional<amqp_field_value_t> offset) {
    ++state_.consumer;
    connection_.add_consumer(queue_, state_.consumer, prefetch, offset);
    state_.prefetch = prefetch;
    state_.held = 0;
    state_.first_tag = state_.last_tag + 1;
    state_.foreign_tags.clear();
    state_.oversized_since.reset();
    state_.next_change = broker::clock::time_point::max();  // until the new consumer has a delivery
}

void subscription::note_delivery(const incoming& delivery) {
    state_.last_tag = delivery.tag;
    window_.note_arrival(1, delivery.size());
    if (is_current(delivery)) {
        ++state_.held;
        if (state_.next_change == broker::clock::time_point::max()) state_.next_change = {};
        return;
    }
    state_.foreign_tags.insert(delivery.tag);
    if (delivery.consumer != probe_consumer) return;
    connection_.cancel_consumer(probe_consumer);
    connection_.flush();
    state_.sharing = queue_sharing::allowed;
}

void subscription::note_released(std::span<const std::uint64_t> tags) {
    for (const std::uint64_t tag : tags)
        if (tag >= state_.first_tag && state_.foreign_tags.erase(tag) == 0) --state_.held;
}

// The limit is below the time after which the SDK interrupts a thread that ignores a cancel.
std::chrono::milliseconds subscription::fill_time() const noexcept {
    using std::chrono::milliseconds;
    return std::min(2 * round_trip() + milliseconds(100), milliseconds(400));
}

}  // namespace mqb::amqp
