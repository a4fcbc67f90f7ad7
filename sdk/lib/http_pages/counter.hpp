// The offset or page number in a cursor, which may be a URL.
#pragma once

#include "http_pages/listing.hpp"

namespace mqb::http_pages {

struct counter {
    std::string prefix, suffix;  // the rest of the cursor's JSON
    std::int64_t number = 0;
    bool is_page = false;

    // In a cursor that the server has issued, a counter is recognized by the name of its query parameter.
    static std::optional<counter> find(const listing& plan, const std::string& cursor);
    std::string cursor_at(std::int64_t other) const { return prefix + std::to_string(other) + suffix; }
};

// True if the cursors differ only in one number, which has grown by 1 or by `page_size`.
bool counts_up(std::string_view cursor, std::string_view next, std::int64_t page_size);

}  // namespace mqb::http_pages
