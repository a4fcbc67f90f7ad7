#include "http_pages/page.hpp"

#include "http_pages/json_text.hpp"
#include "http_pages/links.hpp"
#include "json/path.hpp"
#include "json/text.hpp"
#include "net/headers.hpp"

#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>
#include <span>

namespace mqb::http_pages {

namespace {

bool is_blank(const json::node& value) noexcept { return value.is_null() || value.text.empty() || value.raw == "false"; }

record broken_record(std::string_view json, std::string_view reason) {
    record result{json::compact(json)};
    result.metadata.text(MQB_META_BROKEN_KEY, reason);
    return result;
}

// An error shows the names of a page's fields, and not their values, which belong to messages.
std::string top_level_names(const json::node& root) {
    constexpr std::size_t max_bytes = 200;
    std::string names;
    if (!root.is_object()) return names;
    for (const json::node member : root)
        if (names.size() < max_bytes) names += (names.empty() ? ", and has the fields " : ", ") + sdk::broker::quoted(member.name);
    return names;
}

// An error page or a login form shows what went wrong, while damaged JSON would show messages.
std::string start_unless_json(std::string_view body) {
    const std::size_t start = body.find_first_not_of(" \t\r\n");
    const bool is_json = start != std::string_view::npos && (body[start] == '{' || body[start] == '[');
    return is_json ? std::string{} : ": " + sdk::broker::quoted(body);
}

}  // namespace

std::string item_cursor(const listing& plan, const json::node& element) {
    const std::string& pointer = plan.cursor.item.value();
    const json::node value = value_at(element, pointer);
    if (value.is_null()) throw sdk::rejected(plan.block, ".cursor.item: an item has no value at \"", pointer, '"');
    return plan.cursor.add ? add_to_integer(value.raw, plan.cursor.add.value()) : storable_json(value.raw);
}

page::page(const listing& plan, const http_client::response& response) : plan_(plan), response_(response) {
    if (response.status == 204) return;
    if (!plan.items) {
        items_.push_back({.raw = response.body});
        return;
    }
    const json::node list = find(plan.items.value());
    const bool is_empty = list.is_null() && plan.empty_when_missing;
    if (!list.is_array() && !is_empty)
        throw sdk::rejected(plan.block, ".items: the response has no array at \"", plan.items.value(), '"', top_level_names(root_),
                            "; correct the pointer, or set empty_when_missing if the API omits an empty array or sends null");
    items_ = children_of(list);
}

json::node page::find(std::string_view pointer) {
    if (!root_.exists() && response_.status != 204) {
        constexpr std::ptrdiff_t max_values = 4'000'000;  // bounds the memory for the nodes
        masked_body_ = mask_invalid_text(response_.body);
        const std::string_view body = masked_body_.empty() ? response_.body : masked_body_;
        if (std::ranges::count(body, ',') > max_values)
            throw sdk::rejected("a page has more than ", max_values, " values; request smaller pages");
        root_ = parser_.try_read(body);
        if (!root_.exists()) {
            masked_body_ = mask_non_finite(body);
            root_ = parser_.try_read(masked_body_);
        }
        if (!root_.exists()) throw sdk::rejected("the response is not complete JSON: ", parser_.fault(), start_unless_json(response_.body));
    }
    return value_at(root_, pointer);
}

const json::nodes& page::entries() {
    if (plan_.items) return items_;
    if (!inferred_entries_) inferred_entries_ = only_array();
    return inferred_entries_.value();
}

json::nodes page::only_array() try {
    const json::node root = find("");
    json::nodes children = children_of(root);
    if (root.is_array()) return children;
    std::erase_if(children, [](const json::node& child) { return !child.is_array(); });
    return children.size() == 1 ? children_of(children.front()) : json::nodes();
} catch (const sdk::failure&) {
    return {};  // a whole page need not be JSON
}

bool page::has_equal_keys() {
    const std::span all(entries());
    const std::span last = all.last(std::min(all.size(), item_trail::max_items));
    std::set<std::uint64_t> keys;
    for (const json::node& element : last) keys.insert(key_of(element));
    return keys.size() < last.size();
}

std::string_view page::as_received(const json::node& value) const noexcept {
    if (masked_body_.empty() || !value.exists()) return value.raw;
    return {response_.body.data() + (value.raw.data() - masked_body_.data()), value.raw.size()};
}

void page::require_unmasked(const json::node& value) const {
    if (as_received(value) != value.raw)
        throw sdk::rejected("the response has a cursor that is not valid Unicode or JSON: ", sdk::broker::quoted(as_received(value)));
}

page_prefix page::prefix(std::size_t max_count) const noexcept {
    page_prefix result;
    while (result.count < std::min(max_count, items_.size())) result.add(fingerprint(items_[result.count].raw));
    return result;
}

std::uint64_t page::key_of(const json::node& element) try {
    const std::string pointer = plan_.cursor.key.value_or("/id");
    const json::node key = value_at(element, pointer);
    if (!key.exists() && plan_.cursor.key) throw sdk::rejected(plan_.block, ".cursor.key: an item has no value at \"", pointer, '"');
    return fingerprint(key.is_null() ? element.raw : key.raw);
} catch (const sdk::failure&) {
    if (plan_.cursor.key) throw;
    return fingerprint(element.raw);
}

record page::record_of(const json::node& element) {
    if (!plan_.items) {
        record whole{response_.body};
        const std::string_view type = net::value_of(response_.headers.view(), "content-type");
        if (!type.empty()) net::add_value(whole.metadata, "content-type", type);
        return whole;
    }
    const std::string_view json = as_received(element);
    if (!masked_body_.empty() && !sdk::is_utf8(json)) return broken_record(json, "the item is not valid UTF-8");
    if (!plan_.payload) return {json::compact(json)};
    const std::string& pointer = plan_.payload.value();
    const json::node value = value_at(element, pointer);
    if (!value.exists()) return broken_record(json, sdk::join(plan_.block, ".payload: the item has no value at \"", pointer, '"'));
    if (value.is_string() && as_received(value) != value.raw)
        return broken_record(json, sdk::join(plan_.block, ".payload: the string has an unpaired surrogate"));
    if (!plan_.payload_encoding) return {value.is_string() ? std::string(value.text) : json::compact(as_received(value))};
    std::string bytes(value.text.size(), '\0');
    const std::optional<std::size_t> size = sdk::read_base64(bytes.data(), value.text);
    if (!value.is_string() || !size)
        return broken_record(json, sdk::join(plan_.block, ".payload: the value at \"", pointer, "\" is not base64"));
    bytes.resize(size.value());
    return {std::move(bytes)};
}

continuation page::next(const std::string& cursor, const request_target& target) {
    continuation result{next_cursor(cursor, target)};
    const cursor_settings& rules = plan_.cursor;
    if (response_.status == 204 || (items_.empty() && rules.end_when_empty)) {
        result.is_last = true;
    } else if (rules.has_more) {
        const json::node flag = find_end_marker("has_more", rules.has_more.value(), true);
        result.is_last = is_blank(flag) || flag.text == "false" || flag.text == "0";
        if (!result.is_last && (!result.cursor || (rules.item && items_.empty())))
            throw sdk::rejected(plan_.block, ".cursor: the response announces more items, but names no next page");
    } else {
        // A feed that has nothing new returns the cursor that it was given.
        const bool can_be_feed = !plan_.follows_urls() || plan_.on_end == end_action::follow;
        const bool ends_if_empty = rules.page || (can_be_feed && result.cursor == cursor);
        result.is_last = !result.cursor || (items_.empty() && ends_if_empty);
    }
    if (result.is_last && rules.page) result.cursor.reset();
    return result;
}

json::node page::find_end_marker(std::string_view option, const std::string& pointer, bool is_required) {
    const json::node value = find(pointer);
    if (!value.exists() && is_required && !plan_.cursor.end_when_missing)
        throw sdk::rejected(plan_.block, ".cursor.", option, ": the response has no value at \"", pointer,
                            "\"; correct the pointer, or set cursor.end_when_missing if the API omits it on the last page");
    return value;
}

std::optional<std::string> page::next_cursor(const std::string& cursor, const request_target& target) {
    const cursor_settings& rules = plan_.cursor;
    switch (plan_.style()) {
        case cursor_style::none: break;
        case cursor_style::link:
        case cursor_style::next_url: return next_url(target);
        case cursor_style::page: return add_to_integer(cursor, 1);
        case cursor_style::offset: return add_to_integer(cursor, std::ssize(items_));
        case cursor_style::item:
            if (items_.empty()) return cursor;
            require_unmasked(value_at(items_.back(), rules.item.value()));
            return item_cursor(plan_, items_.back());
        case cursor_style::response: {
            if (response_.status == 204) return cursor;
            const json::node value = find_end_marker("response", rules.response.value(), !rules.has_more);
            require_unmasked(value);
            if (!is_blank(value)) return storable_json(value.raw);
            if (rules.has_more && items_.empty()) return cursor;  // a GraphQL connection has no end cursor without items
            break;
        }
        case cursor_style::header: {
            std::string name;
            net::assign_lower_case(name, rules.header.value());
            const std::string_view value = net::value_of(response_.headers.view(), name);
            if (!value.empty()) return storable_json(json::string_of(value));
            break;
        }
    }
    return std::nullopt;
}

std::optional<std::string> page::next_url(const request_target& target) {
    std::optional<std::string_view> reference;
    if (plan_.cursor.link) {
        reference = next_link(response_.headers.view());
    } else if (const json::node value = find(plan_.cursor.next_url.value()); !is_blank(value)) {
        if (!value.is_string())
            throw sdk::rejected(plan_.block, ".cursor.next_url: expected a URL, but the response has ", sdk::name_of(value.kind));
        require_unmasked(value);
        reference = value.text;
    }
    if (!reference) return std::nullopt;
    return storable_json(json::string_of(target.absolute(reference.value())));
}

bool page::ends_with_equal_cursors() {
    if (!plan_.cursor.item || items_.size() < 2) return false;
    return item_cursor(plan_, items_.back()) == item_cursor(plan_, items_[items_.size() - 2]);
}

std::string page::time_of(const json::node& element) {
    const std::string& pointer = plan_.since.value().item.value();
    const json::node value = value_at(element, pointer);
    if (!value.exists()) throw sdk::rejected(plan_.block, ".since.item: an item has no value at \"", pointer, '"');
    require_unmasked(value);
    return storable_json(value.raw);
}

std::string page::since_of_response() {
    const json::node value = find(plan_.since.value().response.value());
    require_unmasked(value);
    return is_blank(value) ? "null" : storable_json(value.raw);
}

}  // namespace mqb::http_pages
