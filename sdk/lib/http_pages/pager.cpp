#include "http_pages/pager.hpp"

#include "http_pages/json_text.hpp"
#include "json/path.hpp"
#include "json/text.hpp"
#include "net/headers.hpp"

#include <algorithm>

namespace mqb::http_pages {

namespace {

void require_new_page(const page_prefix& items, const page_prefix& previous) {
    if (items.count != 0 && items == previous)
        throw sdk::rejected(
            "the server has sent the same page for two values of {cursor}; check the parameter's name, or set cursor.has_more");
}

// Empty for UTC, and for a value without a zone.
std::string_view zone_of(std::string_view time) noexcept {
    const std::size_t sign = time.find_first_of("+-", time.find(':'));
    return sign == std::string_view::npos || time.ends_with("+00:00\"") ? std::string_view() : time.substr(sign);
}

// Both are JSON.
bool is_comparable_time(std::string_view time, std::string_view newest) noexcept {
    constexpr std::size_t year_end = 5;
    const std::size_t number_end = time.find_first_not_of("\"0123456789.");
    if (number_end == std::string_view::npos) return std::ranges::count(time, '.') <= 1;
    return number_end == year_end && (newest == "null" || zone_of(time) == zone_of(newest));
}

}  // namespace

pager::pager(const listing& plan, std::function<void(std::string_view)> warn) : plan_(plan), warn_(std::move(warn)), guard_(plan) {
    move_to(plan.start());
}

void pager::move_to(position place) {
    current_ = std::make_shared<const position>(std::move(place));
    guard_.begin(current_, false);
    held_.reset();
}

bool pager::restart_pass() {
    position first = plan_.start();
    const bool is_issued_by_server = !plan_.counts() && !plan_.cursor.item && !plan_.stream;
    if (!is_issued_by_server || plan_.action_at_end(false) != end_action::restart || current_->cursor == first.cursor) return false;
    first.since = current_->since;
    move_to(std::move(first));
    pass_ = {};
    return true;
}

std::optional<page_result> pager::read_page(const http_client::response& response, const request_target& target) try {
    using verdict = shift_guard::verdict;
    page content(plan_, response);
    switch (guard_.inspect(content)) {
        case verdict::accept: break;
        case verdict::hold:
            if (plan_.counts()) require_new_page(content.prefix(content.items().size()), previous_page_);
            held_.emplace(held_page{response, target});
            return std::nullopt;
        case verdict::accept_held: return accept_held_page();
        case verdict::discard: return std::nullopt;
        case verdict::found: return_to(content, true); break;
        case verdict::lost: return_to(content, false); break;
    }
    return accept_page(content, target);
} catch (const sdk::failure&) {
    guard_.begin(current_, false);
    throw;
}

page_result pager::accept_held_page() {
    const held_page held = std::move(held_.value());
    page content(plan_, held.response);
    const bool may_end_with_cursor = !plan_.follows_urls() && !plan_.cursor.page;
    if (guard_.has_moved_forward() && plan_.action_at_end(may_end_with_cursor) != end_action::restart)
        warn_(
            "items have moved to later pages, so an item that was added or moved before the read position may have been missed; "
            "run `mqbridge checkpoint reset` to read it, and list the oldest item first or set on_end: restart");
    return accept_page(content, held.target);
}

void pager::return_to(const page& content, bool has_anchor) {
    constexpr std::uint32_t max_attempts = 3;
    if (std::exchange(pass_.anchor, guard_.anchor()) != guard_.anchor()) pass_.returns_to_anchor = 0;
    std::uint32_t& attempts = has_anchor ? pass_.returns_to_anchor : pass_.restarts;
    if (++attempts > max_attempts) {
        attempts = 0;
        throw sdk::rejected(plan_.block,
                            ".cursor: the items keep changing between requests, so the next page could skip some; "
                            "sort the listing by a fixed value, and set cursor.key to an item's id");
    }
    if (!has_anchor) warn_("the items that were read last have been removed or changed, so the listing is read from its first page");
    pass_.cursors.clear();
    pass_.times = {};
    previous_page_ = {};
    move_to(guard_.position_in(content));
}

page_result pager::accept_page(page& content, const request_target& target) {
    const continuation next = content.next(current_->cursor, target);
    position after = *current_;
    page_result result{unread_records(content, after), {}, next.is_last};
    if (plan_.counts()) require_new_page(after.read, previous_page_);
    warn_of_risks(content, next.is_last);
    pass_.empty_pages = content.items().empty() ? pass_.empty_pages + 1 : 0;

    if (!next.is_last) result.error = find_loop(next.cursor.value(), target);
    if (result.error.empty() && next.cursor && next.cursor != after.cursor) {
        after.cursor = next.cursor.value();
        after.trail = trail_after(plan_, *current_, content, after.cursor);
        warn_if_unguarded(content, after);
        previous_page_ = std::exchange(after.read, {});
    }
    move_to(next.is_last ? after_last_page(std::move(after), next.cursor) : std::move(after));
    if (!next.is_last && result.error.empty()) guard_.begin(current_, true);
    return result;
}

// Adds all items of the page to `after`.
std::vector<record> pager::unread_records(page& content, position& after) {
    const std::uint64_t skipped = content.starts_with(after.read) ? after.read.count : 0;
    after.read = {};
    if (plan_.since && plan_.since->response && after.newest.value == "null") after.newest.value = content.since_of_response();
    std::vector<record> records;
    for (const json::node& element : content.items()) {
        const std::uint64_t item_fingerprint = fingerprint(element.raw);
        after.read.add(item_fingerprint);
        const std::string time = plan_.since && plan_.since->item ? content.time_of(element) : "null";
        if (time != "null" && !is_comparable_time(time, after.newest.value))
            warn_once("since.item: the values are not numbers or RFC 3339 times in one zone, so changes can be missed or repeated");
        if (time != "null") pass_.times.add(after.newest, time, item_fingerprint);
        if (after.read.count <= skipped || after.since.items.contains(item_fingerprint)) continue;
        record& added = records.emplace_back(content.record_of(element));
        added.resume = current_;
        added.read = after.read;
    }
    return records;
}

std::string pager::find_loop(const std::string& next_cursor, const request_target& target) {
    constexpr std::size_t max_cursors = 100'000;
    const std::string own_cursor = plan_.follows_urls() ? json::string_of(target.absolute("")) : current_->cursor;
    if (next_cursor == own_cursor || next_cursor == current_->cursor) {
        if (!plan_.cursor.item) return "a page links to itself, so the rest of the listing cannot be read";
        return "a page ends with the item that {cursor} names; use a parameter that excludes it, or cursor.add, or since";
    }
    if (pass_.cursors.contains(fingerprint(next_cursor))) return "a page links to an earlier page, so the listing would never end";
    if (pass_.cursors.size() >= max_cursors) pass_.cursors.clear();
    pass_.cursors.insert(fingerprint(own_cursor));
    pass_.cursors.insert(fingerprint(current_->cursor));
    return {};
}

position pager::after_last_page(position after, const std::optional<std::string>& cursor) {
    pass_ = {};
    const end_action action = plan_.action_at_end(cursor.has_value());
    after.is_end = action == end_action::stop;
    if (action != end_action::restart) return after;
    previous_page_ = {};
    const bool has_advanced = after.newest.value != "null";
    if (!has_advanced && plan_.since && plan_.since->response)
        warn_once("since.response: no page has this value, so the next poll reads the same items");
    position first = plan_.start();
    first.since = has_advanced ? after.newest : after.since;
    return first;
}

void pager::warn_of_risks(page& content, bool is_last) {
    const bool is_first = current_->cursor == plan_.start().cursor;
    if (content.ends_with_equal_cursors())
        warn_once("cursor.item: two items have the same value, so items can be missed between pages; use a unique field, or since");
    if (!is_first && !content.items().empty() && !pass_.times.is_sorted())
        warn_once("since.item: the listing is not sorted by this value, so a change during a poll can be missed; sort it, newest first");
    if (is_first && is_last && content.lacks_next_url())
        warn_once("cursor.next_url: the first page has no such member; if the listing has more pages, correct the pointer");
}

void pager::warn_if_unguarded(page& content, const position& after) {
    if (plan_.cursor.stable || plan_.cursor.item || content.items().empty()) return;
    if (!after.trail.items.empty()) {
        if (content.has_equal_keys())
            warn_once(
                "cursor.key: two items have the same key, so delivery is not at least once if an item is removed; "
                "include a unique field in the items, and use it as the key");
        return;
    }
    if (!counter::find(plan_, after.cursor) && !counts_up(current_->cursor, after.cursor, std::ssize(content.entries()))) return;
    if (content.entries().empty())
        warn_once("items: without this option, delivery is not at least once if an item is removed between two pages");
    else
        warn_once(
            "cursor: the server seems to count items or pages in a way that cannot be checked, so delivery is not at least once if "
            "an item is removed; configure an offset or a page number, or set cursor.stable if the number is an id");
}

void pager::warn_once(std::string_view text) {
    if (warnings_.emplace(text).second) warn_(sdk::join(plan_.block, '.', text));
}

record pager::read_stream_item(item streamed) {
    if (plan_.cursor.item) {
        stream_parser_.clear();
        const std::string masked = mask_non_finite(streamed.payload);
        const json::node element = stream_parser_.read(masked, "cursor.item: an item");
        const std::string_view cursor = value_at(element, plan_.cursor.item.value()).raw;
        const auto offset = cursor.empty() ? 0 : static_cast<std::size_t>(cursor.data() - masked.data());
        if (streamed.payload.compare(offset, cursor.size(), cursor) != 0)
            throw sdk::rejected(plan_.block, ".cursor.item: NaN or Infinity cannot be a cursor");
        move_to({item_cursor(plan_, element)});
    } else if (streamed.id) {
        move_to({storable_json(json::string_of(streamed.id.value()))});
    } else if (plan_.stream == item_format::sse && current_->cursor == "null") {
        warn_once("stream: delivery is not at least once, because the server sends events without an id");
    }
    record result{std::move(streamed.payload), {}, current_};
    if (streamed.id) net::add_value(result.metadata, "sse_id", streamed.id.value());
    if (!streamed.event.empty()) net::add_value(result.metadata, "sse_event", streamed.event);
    return result;
}

}  // namespace mqb::http_pages
