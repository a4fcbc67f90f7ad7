#include "host/server/routes/tap_point.hpp"

#include <mqb/base/part_id.hpp>

#include <algorithm>
#include <random>
#include <utility>

namespace mqb::host {

namespace {

using tapped_kind = core::point_event_kind;

constexpr std::size_t max_sampler_bytes = 2 << 20;
// Of all taps in one status. A byte can take six on the wire, and the host ends a process whose line exceeds 64 MiB.
constexpr std::size_t max_supplied_bytes = 2 << 20;
constexpr std::size_t max_relayed_samples = 1024;
constexpr std::size_t max_entered_samples = 100;

sampled_message sample_of(const core::message& message, std::size_t max_bytes) {
    constexpr std::size_t max_metadata_bytes = 16 << 10;
    sampled_message out{message.id, message.payload.size, {}, std::string{message.metadata.text().substr(0, max_metadata_bytes)}};
    if (!message.payload.is_null()) out.payload = message.payload.text().substr(0, max_bytes);
    return out;
}

std::size_t sampled_bytes(const sampled_message& message) noexcept {
    return message.metadata.size() + (message.payload ? message.payload->size() : 0);
}

}  // namespace

bool tap_point::sampler::is_full() const noexcept { return batch.samples.size() >= order.max_messages || bytes >= max_sampler_bytes; }

bool tap_point::sampler::wants_offers() const noexcept { return order.at.empty() && order.view != tap_view::dropped && !is_full(); }

core::point_event_kinds tap_point::sampler::kinds_at(const core::point& where) const noexcept {
    constexpr auto removed = core::kinds_of(tapped_kind::dropped, tapped_kind::failed);
    constexpr auto after = core::kinds_of(tapped_kind::dropped, tapped_kind::failed, tapped_kind::left, tapped_kind::delivered);
    if (is_full() || (!order.at.empty() && &where != place)) return 0;
    if (order.view == tap_view::dropped && order.at.empty() && where.has_branches) return core::kinds_of(tapped_kind::failed);
    if (order.view == tap_view::dropped) return removed;
    if (order.at.empty()) return 0;
    if (where.role == core::point_role::input) return after;
    if (order.view == tap_view::before) return core::kinds_of(tapped_kind::entered);
    const bool pairs_by_id = order.view == tap_view::both && where.role == core::point_role::step && !where.counts_itself;
    if (pairs_by_id) return after | core::kinds_of(tapped_kind::entered);
    return after;
}

void tap_point::sampler::add(tap_sample sample) {
    bytes += sampled_bytes(sample.message) + sample.reason.size() + (sample.before ? sampled_bytes(*sample.before) : 0);
    batch.samples.push_back(std::move(sample));
    batch.is_incomplete |= is_full();
}

void tap_point::sampler::add(const core::point_event& event) {
    constexpr std::size_t max_reason_bytes = 8 << 10;
    std::optional<sampled_message> before;
    if (order.view == tap_view::both && event.where.role == core::point_role::step) {
        if (event.kind == tapped_kind::entered) return keep_entered(event.subject);
        if (event.before != nullptr)
            before = sample_of(*event.before, order.max_bytes);
        else if (event.kind == tapped_kind::left && !has_seen_entry)
            return;
        else if (!event.continues)
            before = take_entered(event.subject);
        if (event.kind != tapped_kind::left)
            before.reset();
        else if (!before)
            before = whole_of(event.subject);
    }
    std::string reason{event.reason.substr(0, max_reason_bytes)};
    add(tap_sample{sample_of(event.subject, order.max_bytes), event.where.path, event.kind, std::move(reason), std::move(before)});
}

void tap_point::sampler::keep_entered(const core::message& subject) {
    constexpr std::size_t max_entered_bytes = 68 << 10;
    has_seen_entry = true;
    if (entered.size() < max_entered_samples) entered.push_back(sample_of(subject, std::min(order.max_bytes, max_entered_bytes)));
}

std::optional<sampled_message> tap_point::sampler::take_entered(const core::message& subject) {
    const auto found = std::ranges::find(entered, subject.id, &sampled_message::id);
    if (found == entered.end()) return std::nullopt;
    sampled_message taken = std::move(*found);
    entered.erase(found);
    return taken;
}

// The parts of a message leave a step in order, and their ids derive from its id.
std::optional<sampled_message> tap_point::sampler::whole_of(const core::message& part) {
    if (!whole || base::part_id(whole->id.data(), next_part) != part.id) {
        const auto found = std::ranges::find(entered, part.id, [](const sampled_message& one) { return base::part_id(one.id.data(), 0); });
        if (found == entered.end()) return std::nullopt;
        whole = std::move(*found);
        entered.erase(found);
        next_part = 0;
    }
    ++next_part;
    return whole;
}

tap_batch tap_point::sampler::take() {
    if (is_full()) {
        entered.clear();
        whole.reset();
        has_seen_entry = false;
    }
    bytes = 0;
    return std::exchange(batch, {});
}

void tap_point::observe(const std::shared_ptr<core::route_points>& points) {
    const std::lock_guard lock{mutex_};
    if (const auto previous = points_.lock())
        for (core::point& where : previous->all()) where.subscribe(listener_, 0);
    points_ = points;
    const std::shared_ptr<core::point_listener> borrowed{std::shared_ptr<void>{}, this};
    listener_ = points->add_listener(borrowed);
    update_subscriptions();
}

std::shared_ptr<core::route_points> tap_point::points() {
    const std::lock_guard lock{mutex_};
    return points_.lock();
}

void tap_point::update_subscriptions() noexcept {
    wants_offers_ = std::ranges::any_of(samplers_, [](const auto& entry) { return entry.second.wants_offers(); });
    const auto current = points_.lock();
    if (!current) return;
    for (auto& [tap, one] : samplers_) one.place = current->find(one.order.at);
    for (core::point& where : current->all()) {
        core::point_event_kinds kinds = 0;
        for (const auto& [tap, one] : samplers_) kinds |= one.kinds_at(where);
        where.subscribe(listener_, kinds);
    }
}

void tap_point::attach(std::uint64_t tap, tap_order order) {
    const std::lock_guard lock{mutex_};
    samplers_[tap].order = std::move(order);
    update_subscriptions();
}

tap_batch tap_point::take(std::uint64_t tap) {
    const std::lock_guard lock{mutex_};
    tap_batch batch = samplers_.at(tap).take();
    if (batch.is_incomplete) update_subscriptions();
    return batch;
}

void tap_point::detach(std::uint64_t tap) {
    decltype(samplers_)::node_type freed_after_unlock;
    const std::lock_guard lock{mutex_};
    freed_after_unlock = samplers_.extract(tap);
    update_subscriptions();
}

tap_orders tap_point::demand() {
    const std::lock_guard lock{mutex_};
    tap_orders orders;
    for (const auto& [tap, one] : samplers_) {
        if (one.is_full()) continue;
        orders[tap] = one.order;
        orders[tap].max_messages = std::min(one.order.max_messages, max_relayed_samples);
    }
    return orders;
}

tap_batches tap_point::supply(const tap_orders& orders) {
    const std::lock_guard lock{mutex_};
    tap_batches batches;
    if (orders.empty() && samplers_.empty()) return batches;
    std::vector<std::uint64_t> waiting;
    for (const auto& [tap, one] : samplers_)
        if (!one.batch.samples.empty()) waiting.push_back(tap);
    thread_local std::minstd_rand turns;
    std::ranges::shuffle(waiting, turns);  // so that no tap is always left for the next status
    std::size_t supplied_bytes = 0;
    for (const std::uint64_t tap : waiting) {
        if (supplied_bytes >= max_supplied_bytes) break;
        sampler& one = samplers_.at(tap);
        supplied_bytes += one.bytes;
        batches[tap] = one.take();
    }
    std::erase_if(samplers_, [&](const auto& entry) { return !orders.contains(entry.first); });
    for (const auto& [tap, order] : orders) samplers_[tap].order = order;
    update_subscriptions();
    return batches;
}

void tap_point::relay(tap_batches batches) {
    const std::lock_guard lock{mutex_};
    for (auto& [tap, one] : samplers_) {
        tap_batch& batch = batches[tap];
        one.batch.is_incomplete |= batch.is_incomplete;
        for (tap_sample& sample : batch.samples)
            if (!one.is_full()) one.add(std::move(sample));
    }
}

void tap_point::offer(const core::message_list& messages) noexcept {
    if (!wants_offers_.load(std::memory_order_relaxed)) return;
    const std::lock_guard lock{mutex_};
    bool has_room = false;
    for (auto& [tap, one] : samplers_) {
        try {
            for (std::uint32_t i = 0; i < messages.count && one.wants_offers(); ++i)
                one.add(tap_sample{sample_of(messages.copy(i), one.order.max_bytes)});
        } catch (const std::bad_alloc&) { one.batch.is_incomplete = true; }
        has_room |= one.wants_offers();
    }
    wants_offers_ = has_room;
}

void tap_point::on_event(const core::point_event& event) noexcept {
    const std::lock_guard lock{mutex_};
    for (auto& [tap, one] : samplers_) {
        if ((one.kinds_at(event.where) & core::kinds_of(event.kind)) == 0) continue;
        try {
            one.add(event);
        } catch (const std::bad_alloc&) { one.batch.is_incomplete = true; }
        if (one.is_full()) update_subscriptions();
    }
}

}  // namespace mqb::host
