// Moves the read position through a listing, one response at a time. It performs no I/O.
#pragma once

#include "http_pages/change_tracker.hpp"
#include "http_pages/shift_guard.hpp"

#include <functional>
#include <unordered_set>

namespace mqb::http_pages {

struct page_result {
    std::vector<record> records;  // the items that have not been read before
    std::string error;            // why the poll cannot go on after these records
    bool is_last = false;
};

// A pass runs from the position at which a poll begins to the last page. Invariants:
// - The position passes only items that have been returned. A page that throws leaves it unchanged.
// - A page that leads nowhere new keeps the position on that page, so another attempt repeats none of its items.
// - `since` changes only when a pass ends.
class pager {
public:
    // Borrows the listing. `warn` is called once for each kind of problem.
    pager(const listing& plan, std::function<void(std::string_view)> warn);

    const std::shared_ptr<const position>& current() const noexcept { return current_; }
    std::string cursor_to_request() const { return guard_.cursor(); }
    void move_to(position place);
    // The server has refused the cursor. True if the listing may have shrunk, which the next request checks.
    bool check_refusal() { return guard_.inspect_refusal(); }
    // Returns to the first page after the server has refused a cursor. False if polls do not begin there.
    bool restart_pass();
    std::uint32_t empty_pages() const noexcept { return pass_.empty_pages; }  // in a row

    // Both throw rejected. A page has no result if another request must confirm the position first.
    std::optional<page_result> read_page(const http_client::response& response, const request_target& target);
    record read_stream_item(item streamed);

private:
    struct pass {
        std::unordered_set<std::uint64_t> cursors;  // fingerprints
        change_tracker times;
        std::uint32_t empty_pages = 0;
        std::uint32_t restarts = 0, returns_to_anchor = 0;
        std::uint64_t anchor = 0;  // of the latest step back
    };
    struct held_page {
        http_client::response response;
        request_target target;
    };

    page_result accept_page(page& content, const request_target& target);
    page_result accept_held_page();
    void return_to(const page& content, bool has_anchor);
    std::vector<record> unread_records(page& content, position& after);
    std::string find_loop(const std::string& next_cursor, const request_target& target);
    position after_last_page(position after, const std::optional<std::string>& cursor);
    void warn_of_risks(page& content, bool is_last);
    void warn_if_unguarded(page& content, const position& after);
    void warn_once(std::string_view text);

    const listing& plan_;
    std::function<void(std::string_view)> warn_;
    std::set<std::string, std::less<>> warnings_;
    std::shared_ptr<const position> current_;
    shift_guard guard_;
    std::optional<held_page> held_;
    pass pass_;
    page_prefix previous_page_;  // all items of the page that led to the current cursor
    json::document_pool stream_parser_;
};

}  // namespace mqb::http_pages
