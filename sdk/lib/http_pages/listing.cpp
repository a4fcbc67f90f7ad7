#include "http_pages/listing.hpp"

#include "http_pages/json_text.hpp"
#include "http_pages/links.hpp"
#include "http_pages/placeholders.hpp"
#include "net/headers.hpp"
#include "support/json_of.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <algorithm>

namespace mqb::http_pages {

namespace {

// The text starts with the name of an option in the block.
void require_option(const listing& plan, bool is_valid, std::string_view text) {
    if (!is_valid) throw sdk::bad_config(plan.block, '.', text);
}

void check_pointers(const listing& plan) {
    const auto check = [&](std::string_view name, const std::optional<std::string>& pointer) {
        if (pointer && !pointer->empty() && !pointer->starts_with('/'))
            throw sdk::bad_config(plan.block, '.', name, ": expected a JSON pointer, in which / precedes each name, as in /data/items");
    };
    check("items", plan.items);
    check("payload", plan.payload);
    check("cursor.next_url", plan.cursor.next_url);
    check("cursor.response", plan.cursor.response);
    check("cursor.item", plan.cursor.item);
    check("cursor.has_more", plan.cursor.has_more);
    check("cursor.key", plan.cursor.key);
    if (!plan.since) return;
    check("since.item", plan.since->item);
    check("since.response", plan.since->response);
}

void check_cursor(const listing& plan) {
    const cursor_settings& cursor = plan.cursor;
    const std::array sources{
        cursor.link, cursor.next_url.has_value(), cursor.response.has_value(), cursor.header.has_value(), cursor.item.has_value(),
        cursor.page};
    require_option(plan, std::ranges::count(sources, true) <= 1, "cursor: set only one of link, next_url, response, header, item and page");
    require_option(plan, !cursor.add || cursor.item, "cursor.add: needs cursor.item");
    require_option(plan, !cursor.end_when_missing || cursor.response || cursor.has_more,
                   "cursor.end_when_missing: needs cursor.response or cursor.has_more");
    const bool may_count = !cursor.item && plan.style() != cursor_style::none;
    require_option(plan, may_count || (!cursor.key && !cursor.stable), "cursor: key and stable need offsets or page numbers");
    require_option(plan, !cursor.key || !cursor.stable, "cursor.key: has no effect with cursor.stable");
    const bool has_start = !cursor.start.is(sdk::json_kind::null);
    if (plan.follows_urls())
        require_option(plan, !plan.uses("{cursor}") && !has_start,
                       "cursor: link and next_url give whole URLs; remove {cursor} and cursor.start");
    else if (plan.style() != cursor_style::none || (!plan.since && !plan.stream))
        require_option(plan, plan.uses("{cursor}"),
                       "cursor: every request would read the first page; put {cursor} into the URL or the body, or set cursor.link or "
                       "cursor.next_url");
    if (plan.counts() && has_start)
        require_option(plan, cursor.start.as_integer<std::int64_t>().has_value(),
                       "cursor.start: expected an integer for an offset or a page number");
    if (cursor.page && plan.on_end == end_action::follow)
        require_option(plan, cursor.has_more.has_value(),
                       "on_end: follow needs cursor.has_more with page numbers, to stay on a page that is not full");
}

void check_since(const listing& plan) {
    require_option(plan, plan.since.has_value() == plan.uses("{since}"), "since: set both this option and {since} in the URL or the body");
    if (!plan.since) return;
    require_option(plan, plan.since->item.has_value() != plan.since->response.has_value(), "since: set either item or response");
    require_option(plan, plan.action_at_end(false) == end_action::restart, "on_end: must be restart with since");
}

void check_items(const listing& plan) {
    const cursor_settings& cursor = plan.cursor;
    const bool counts_items = plan.style() == cursor_style::offset || (cursor.page && !cursor.has_more) || cursor.end_when_empty;
    const bool reads_items = cursor.item || cursor.key || plan.payload || plan.empty_when_missing || (plan.since && plan.since->item);
    require_option(plan, plan.items || (!counts_items && !reads_items),
                   R"(items: is required with these options; use "" if the response is an array)");
    require_option(plan, !plan.payload_encoding || plan.payload, "payload_encoding: needs payload");
}

void check_stream(const listing& plan) {
    const bool has_page_cursor =
        (plan.style() != cursor_style::none && !plan.cursor.item) || plan.cursor.has_more || plan.cursor.end_when_empty;
    require_option(plan, !has_page_cursor, "cursor: a stream takes only item, add and start");
    const bool has_position = plan.stream == item_format::sse || plan.cursor.item;
    require_option(plan, has_position || (!plan.group && !plan.checkpoint_store), "cursor.item: is required to save the position of lines");
    const bool selects_items = !plan.items.value_or("").empty() || plan.empty_when_missing || plan.payload;
    const bool has_pages = plan.since || plan.on_end || plan.page_interval_ms != 0 || plan.uses("{limit}");
    require_option(plan, !selects_items && !has_pages,
                   "stream: cannot be used with items, empty_when_missing, payload, since, on_end, page_interval or {limit}");
}

void check_request(const listing& plan) {
    const std::string method = plan.request_method();
    require_option(plan, net::is_token(method), "method: expected a method such as POST");
    require_option(plan, !plan.body || (method != "GET" && method != "HEAD"), "body: needs a method that has a body, such as POST");
    require_option(plan, !plan.page_size || plan.uses("{limit}"), "page_size: has no effect without {limit} in the URL or the body");
    const std::size_t authority_end = base::split_url(plan.url).origin.size();
    if (plan.url.find('{') < authority_end) throw sdk::bad_config("url: a placeholder can only be in the path or the query");
    try {
        origin_of(fill_url(plan.url, {}));
    } catch (const sdk::failure& error) {
        throw sdk::bad_config(plan.block, ": ", error.what(), "; percent-encode its special characters");
    }
}

}  // namespace

std::string masked_option(const sdk::json_value& secret_files, std::string_view pointer, const std::string& value) {
    const sdk::json_value* const parts = secret_files.find(pointer);
    if (parts == nullptr) return value;
    std::string text;
    for (const sdk::json_value& part : parts->items) {
        if (text.empty() && part.find("file") != nullptr) return value;
        text += part.text;
    }
    return text;
}

void listing::check() const {
    check_pointers(*this);
    if (stream) check_stream(*this);
    check_cursor(*this);
    check_since(*this);
    check_items(*this);
    check_request(*this);
}

sdk::promises listing::promises() const {
    const bool can_resume = stream != item_format::ndjson || cursor.item;
    if (!can_resume) return sdk::promises().takes(MQB_ACK).needs_polling();
    sdk::promises result = sdk::promises().acknowledges(sdk::settles::prefix).needs_polling();
    if (saves_by_default || group || checkpoint_store) result.keeps_position();
    return result;
}

cursor_style listing::style() const noexcept {
    if (cursor.link) return cursor_style::link;
    if (cursor.next_url) return cursor_style::next_url;
    if (cursor.response) return cursor_style::response;
    if (cursor.header) return cursor_style::header;
    if (cursor.item) return cursor_style::item;
    if (cursor.page) return cursor_style::page;
    return !stream && uses("{cursor}") ? cursor_style::offset : cursor_style::none;
}

bool listing::uses(std::string_view placeholder) const noexcept {
    return url.find(placeholder) != std::string::npos || (body && body->find(placeholder) != std::string::npos);
}

std::string listing::request_method() const { return net::upper_case(method.value_or(body ? "POST" : "GET")); }

end_action listing::action_at_end(bool has_cursor) const noexcept {
    if (since) return on_end.value_or(end_action::restart);
    return on_end.value_or(has_cursor ? end_action::follow : default_end);
}

position listing::start() const {
    position first{support::json_of(cursor.start)};
    if (counts() && first.cursor == "null") first.cursor = cursor.page ? "1" : "0";
    if (since) first.since.value = support::json_of(since->start);
    return first;
}

position listing::parse_position(std::string_view text) const {
    position saved = position::parse(text, start());
    if (counts() && !sdk::broker::number_in<std::int64_t>(saved.cursor)) throw sdk::rejected("expected an integer as the cursor");
    if (saved.is_end && on_end.value_or(default_end) != end_action::stop) return start();
    return saved;
}

}  // namespace mqb::http_pages
