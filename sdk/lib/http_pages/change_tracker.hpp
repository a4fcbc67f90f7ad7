// Finds the next `{since}` from the times of change of the items.
#pragma once

#include "http_pages/position.hpp"

namespace mqb::http_pages {

// Times are JSON. Numbers and strings of digits compare by value, and other strings by their bytes, which suits RFC 3339.
class change_tracker {
public:
    // Advances `newest`.
    void add(watermark& newest, const std::string& time, std::uint64_t item_fingerprint);
    // True while the times have only risen or only fallen.
    bool is_sorted() const noexcept { return !has_risen_ || !has_fallen_; }

private:
    std::string previous_;
    bool has_risen_ = false, has_fallen_ = false;
};

}  // namespace mqb::http_pages
