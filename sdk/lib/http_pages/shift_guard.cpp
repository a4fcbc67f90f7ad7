#include "http_pages/shift_guard.hpp"

#include <algorithm>
#include <span>

namespace mqb::http_pages {

item_trail trail_after(const listing& plan, const position& place, page& content, const std::string& next_cursor) {
    const std::optional<counter> next = counter::find(plan, next_cursor);
    if (plan.cursor.stable || !next || content.entries().empty()) return {};
    const std::span items(content.entries());
    const std::int64_t own_number = next->number - (next->is_page ? 1 : std::ssize(items));
    const std::string first_cursor = plan.start().cursor;
    const bool is_first = place.cursor == first_cursor;
    if (own_number < 0 || (!is_first && next->cursor_at(own_number) != place.cursor)) return {};
    // A number that comes from neither the configuration nor a count is a token.
    const bool is_configured = first_cursor != "null" || plan.uses(sdk::join('=', own_number));
    if (is_first && !is_configured && own_number > 1) return {};

    item_trail trail = place.trail;
    if (is_first) {
        trail.first_number = own_number;
    } else if (trail.items.empty()) {
        const std::optional<counter> first = counter::find(plan, first_cursor);
        trail.first_number = first ? first->number : std::int64_t{next->is_page};
    }
    trail.page_size = std::max<std::int64_t>(trail.page_size, std::ssize(items));
    trail.last_key = content.key_of(items.back());
    for (const json::node& element : items.last(std::min(items.size(), item_trail::max_items))) {
        const std::uint64_t item_fingerprint = fingerprint(element.raw);
        std::erase(trail.items, item_fingerprint);
        trail.items.push_back(item_fingerprint);
        if (trail.items.size() > item_trail::max_items) trail.items.erase(trail.items.begin());
    }
    return trail;
}

void shift_guard::begin(std::shared_ptr<const position> place, bool may_overlap) {
    place_ = std::move(place);
    state_ = state::reading;
    was_refused_ = false;
    width_ = place_->trail.page_size;
    counter_.reset();
    if (!plan_.cursor.stable && !place_->trail.items.empty()) counter_ = counter::find(plan_, place_->cursor);
    if (counter_ && counter_->number <= place_->trail.first_number) counter_.reset();
    if (counter_ && !counter_->is_page && may_overlap && plan_.items && width_ > 1) look_before(state::overlapping);
}

std::string shift_guard::cursor() const {
    if (state_ == state::reading) return place_->cursor;
    return requested_ == place_->trail.first_number ? plan_.start().cursor : counter_.value().cursor_at(requested_);
}

shift_guard::verdict shift_guard::inspect(page& content) {
    if (!counter_) return verdict::accept;
    const json::nodes& items = content.entries();
    width_ = std::max<std::int64_t>(width_, std::ssize(items));
    if (state_ == state::checking) return check(content);
    if (state_ == state::searching) return search(content);
    if (state_ == state::overlapping) {
        state_ = state::reading;
        // A single item does not prove the end, because a server may limit a page by its bytes.
        if (items.size() < 2 || content.key_of(items.front()) != place_->trail.last_key) return verdict::discard;
        content.remove_first_item();
        return verdict::accept;
    }
    if (place_->read.count != 0 && content.starts_with(place_->read)) return verdict::accept;
    was_refused_ = false;
    held_trail_items_ = std::ranges::count_if(items, [this](const auto& element) { return is_in_trail(element); });
    look_before(state::checking);
    return verdict::hold;
}

bool shift_guard::inspect_refusal() {
    if (!counter_) return false;
    if (state_ == state::overlapping) {
        state_ = state::reading;
    } else if (state_ == state::reading) {
        if (std::exchange(was_refused_, false)) return false;
        was_refused_ = true;
        held_trail_items_ = 0;
        look_before(state::checking);
    } else {
        if (requested_ == place_->trail.first_number) return false;
        step_back();
    }
    return true;
}

shift_guard::verdict shift_guard::check(page& content) {
    const json::nodes& items = content.entries();
    const bool is_page = counter_.value().is_page;
    if (items.empty()) return search(content);
    const json::node& previous = is_page ? items.back() : items.front();
    if (content.key_of(previous) == place_->trail.last_key || is_in_trail(previous)) {
        state_ = state::reading;
        return was_refused_ ? verdict::discard : verdict::accept_held;
    }
    if (!is_page && requested_ != place_->trail.first_number) {
        step_back();
        return verdict::discard;
    }
    return search(content);
}

shift_guard::verdict shift_guard::search(page& content) {
    const json::nodes& items = content.entries();
    const auto is_known = [this](const json::node& element) { return is_in_trail(element); };
    const auto known = std::ranges::find_if(items, is_known);
    read_items_ = 0;
    if (known != items.end()) {
        const auto unread = std::find_if_not(known, items.end(), is_known);
        anchor_ = fingerprint(std::prev(unread)->raw);
        // An unknown item can advance `since`, so it must be delivered. A whole page is delivered again.
        const bool may_skip = plan_.items && (!plan_.since || known == items.begin());
        if (may_skip) read_items_ = static_cast<std::size_t>(unread - items.begin());
        return verdict::found;
    }
    if (held_trail_items_ > 1) return verdict::accept_held;  // insertions have moved the whole trail forward
    if (requested_ == place_->trail.first_number) return verdict::lost;
    step_back();
    return verdict::discard;
}

position shift_guard::position_in(const page& content) const {
    position place = *place_;
    place.cursor = cursor();
    place.read = content.prefix(read_items_);
    if (requested_ == place.trail.first_number) place.trail = {};
    return place;
}

void shift_guard::look_before(state next) noexcept {
    state_ = next;
    requested_ = counter_->number - 1;
    steps_ = 0;
}

// An offset moves by half a page, so that the page with the trail also has unread items.
void shift_guard::step_back() noexcept {
    constexpr std::int64_t max_steps = 200;
    const std::int64_t first = place_->trail.first_number;
    const std::int64_t distance = counter_->is_page ? 1 : std::max<std::int64_t>(width_ / 2, 1);
    state_ = state::searching;
    ++steps_;
    requested_ = steps_ > max_steps ? first : std::max(first, requested_ - distance);
}

bool shift_guard::is_in_trail(const json::node& element) const noexcept {
    return std::ranges::count(place_->trail.items, fingerprint(element.raw)) != 0;
}

}  // namespace mqb::http_pages
