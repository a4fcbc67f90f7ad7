// Keeps an offset or a page number from skipping items when earlier items are removed. It performs no I/O.
#pragma once

#include "http_pages/counter.hpp"
#include "http_pages/page.hpp"

namespace mqb::http_pages {

// The trail for `next_cursor`, which follows the page at `place`. It is empty unless the cursors count items or pages.
item_trail trail_after(const listing& plan, const position& place, page& content, const std::string& next_cursor);

// A page is accepted only if the item before it has been read. Items are assumed to be distinct and to keep their order. States:
// - overlapping: requests one item early, so that the response is its own proof. If it is not, `reading` follows.
// - reading: requests the position's page, which is held unless it starts with its read prefix.
// - checking: requests the item before the held page. It comes second, so that it sees every removal that has affected that page.
// - searching: steps back until a page has an item of the trail, or is the first.
class shift_guard {
public:
    enum class verdict { accept, hold, accept_held, discard, found, lost };

    explicit shift_guard(const listing& plan) noexcept : plan_(plan) {}

    // Must follow every verdict but `hold` and `discard`.
    void begin(std::shared_ptr<const position> place, bool may_overlap);
    std::string cursor() const;  // of the next request
    // Removes the overlap from a page that it accepts.
    verdict inspect(page& content);
    // The server has refused the cursor. True if another request is to show whether the listing has shrunk.
    bool inspect_refusal();
    // After `found` or `lost`: the position in that page.
    position position_in(const page& content) const;
    // After `found`: the fingerprint of the item after which reading continues.
    std::uint64_t anchor() const noexcept { return anchor_; }
    // After `accept_held`: that page has an item that used to be before the position.
    bool has_moved_forward() const noexcept { return held_trail_items_ != 0; }

private:
    enum class state { overlapping, reading, checking, searching };

    verdict check(page& content);
    verdict search(page& content);
    void look_before(state next) noexcept;
    void step_back() noexcept;
    bool is_in_trail(const json::node& element) const noexcept;

    const listing& plan_;
    std::shared_ptr<const position> place_;
    std::optional<counter> counter_;  // absent if there is nothing to check
    std::int64_t requested_ = 0, steps_ = 0, width_ = 0, held_trail_items_ = 0;
    std::size_t read_items_ = 0;  // of the page that the search has found
    std::uint64_t anchor_ = 0;
    state state_ = state::reading;
    bool was_refused_ = false;
};

}  // namespace mqb::http_pages
