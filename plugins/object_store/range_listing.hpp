// Lists the ranges of one source partition that are in the store already, according to the names of its objects:
// STEM FIRST-LAST-CHECKSUM.EXTENSION, with 20 digits for each position.
#pragma once

#include "bucket.hpp"
#include "files/written_positions.hpp"

#include <deque>

namespace mqb::object_store {

// Lists only the objects near the position that it is asked about. Threads: one. Errors: as for bucket.
class range_listing {
public:
    // Bounds how far before a position the object that holds it can begin.
    static constexpr std::uint64_t max_records = 1'000'000;

    struct range : files::written_range {
        std::string key;
    };

    explicit range_listing(std::string stem) : stem_(std::move(stem)) {}

    // The checksum keeps an object from replacing one with other content.
    std::string key_for(std::uint64_t first, std::uint64_t last, std::string_view content, std::string_view extension) const;
    // Whether the position directly follows the last one that was asked about.
    bool is_next(std::uint64_t position) const noexcept { return last_asked_ && *last_asked_ + 1 == position; }
    bool skips_to(std::uint64_t position) const noexcept { return last_asked_ && *last_asked_ + 1 < position; }
    bool goes_back_to(std::uint64_t position) const noexcept { return last_asked_ && position <= *last_asked_; }
    // The ranges near the position, including all that cover it, in the order of their first positions.
    const std::deque<range>& seek(bucket& store, std::uint64_t position);
    bool contains(bucket& store, std::uint64_t position, std::int64_t created_ms);
    // Whether contains() was last asked about the first missing position since the keys were listed or a position was found.
    bool is_takeover() const noexcept { return missing_ == 1; }

private:
    std::string stem_, after_, continuation_;
    std::deque<range> ranges_;
    std::optional<std::uint64_t> last_asked_;
    std::uint64_t missing_ = 0;
    bool is_listed_ = false;
    broker::pace listed_;
};

}  // namespace mqb::object_store
