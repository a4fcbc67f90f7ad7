// A position in a listing, and its stored form.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace mqb::http_pages {

// FNV-1a. Checkpoints contain its results.
std::uint64_t fingerprint(std::string_view bytes) noexcept;

// A time of change, and the fingerprints of the items that were read with exactly that time.
struct watermark {
    std::string value = "null";  // JSON
    std::set<std::uint64_t> items = {};
    bool operator==(const watermark&) const = default;
};

// The leading items of a page. They are skipped when the page is read again, provided that they are unchanged.
struct page_prefix {
    std::uint64_t count = 0, digest = 0;

    void add(std::uint64_t item_fingerprint) noexcept;
    bool operator==(const page_prefix&) const = default;
};

// The items before an offset or a numbered page, by which the position is found again after they have moved.
struct item_trail {
    static constexpr std::size_t max_items = 32;

    std::int64_t first_number = 0;          // the offset or number of the first page
    std::int64_t page_size = 0;             // the greatest so far
    std::uint64_t last_key = 0;             // a fingerprint
    std::vector<std::uint64_t> items = {};  // fingerprints, oldest first
    bool operator==(const item_trail&) const = default;
};

// Stored as "end", or as {"at":CURSOR,"read":[COUNT,DIGEST],"since":VALUE,"since_items":[…],"newest":VALUE,"newest_items":[…],
// "trail":[FIRST_NUMBER,PAGE_SIZE,LAST_KEY,ITEM…]}. Every member is optional.
struct position {
    std::string cursor = "null";  // JSON; selects the page to request
    page_prefix read = {};        // of that page
    watermark since = {};         // of this pass
    watermark newest = {};        // of the earlier pages of this pass
    item_trail trail = {};
    bool is_end = false;

    // `start` supplies the members that the text lacks. Throws std::runtime_error.
    static position parse(std::string_view text, position start);
    std::string text() const;
    bool operator==(const position&) const = default;
};

}  // namespace mqb::http_pages
