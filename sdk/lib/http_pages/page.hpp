// One response of a listing: its items, and what it says about the next page.
#pragma once

#include "http_pages/listing.hpp"
#include "http_pages/record.hpp"
#include "http_pages/request_target.hpp"
#include "json/document.hpp"

namespace mqb::http_pages {

struct continuation {
    std::optional<std::string> cursor;  // JSON; a last page may have one, from which later items can be read
    bool is_last = false;
};

// The cursor after an item, as JSON. Throws rejected.
std::string item_cursor(const listing& plan, const json::node& element);

// Borrows its arguments. Every function throws rejected for a response that does not have the configured form.
class page {
public:
    page(const listing& plan, const http_client::response& response);

    // Without the option `items`, the body is the only item.
    const json::nodes& items() const noexcept { return items_; }
    // What an offset counts: the items or, without that option, the elements of the body's only array. None if that is unknown.
    const json::nodes& entries();
    bool has_equal_keys();  // among the last entries
    void remove_first_item() { items_.erase(items_.begin()); }
    page_prefix prefix(std::size_t max_count) const noexcept;
    bool starts_with(const page_prefix& expected) const noexcept { return prefix(expected.count) == expected; }
    std::uint64_t key_of(const json::node& element);  // a fingerprint
    record record_of(const json::node& element);
    continuation next(const std::string& cursor, const request_target& target);
    bool ends_with_equal_cursors();
    bool lacks_next_url() { return plan_.cursor.next_url && !find(plan_.cursor.next_url.value()).exists(); }

    // As JSON. The response's value is null if it has none.
    std::string time_of(const json::node& element);
    std::string since_of_response();

private:
    json::node find(std::string_view pointer);
    json::nodes only_array();
    std::string_view as_received(const json::node& value) const noexcept;
    void require_unmasked(const json::node& value) const;
    json::node find_end_marker(std::string_view option, const std::string& pointer, bool is_required);
    std::optional<std::string> next_cursor(const std::string& cursor, const request_target& target);
    std::optional<std::string> next_url(const request_target& target);

    const listing& plan_;
    const http_client::response& response_;
    std::string masked_body_;  // parsed instead of a body with invalid text, so that only the items with that text fail
    json::document_pool parser_;
    json::node root_;  // parsed on first use
    json::nodes items_;
    std::optional<json::nodes> inferred_entries_;
};

}  // namespace mqb::http_pages
