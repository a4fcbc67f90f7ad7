// Records which positions of one source partition each object holds, so that they need not be consecutive.
//
// A page of the index is an object, named as in range_listing, with one line "POSITIONS KEY" for each data object. It is stored before
// those objects, and a line counts only if its object exists. A missing or damaged page therefore causes duplicates, but no loss.
#pragma once

#include "position_set.hpp"
#include "range_listing.hpp"
#include "uploader.hpp"

#include <map>

namespace mqb::object_store {

// Threads: one. Errors: as for bucket.
class position_index {
public:
    // `partition` is the start of the names of its data objects.
    position_index(sdk::host_ref host, std::string_view partition, std::string extension);

    // Whether an object whose key begins with `stem` holds the position. `created_ms` is as for files::written_range.
    bool contains(bucket& store, std::string_view stem, std::uint64_t position, std::int64_t created_ms);
    // Whether contains() was last asked about a position whose object is in the index, but not in the store.
    bool is_takeover() const noexcept { return is_takeover_; }
    bool goes_back_to(std::uint64_t position) const noexcept { return ranges_.goes_back_to(position); }

    // Returns the key for a new data object, whose positions must span less than range_listing::max_records.
    std::string add(std::string_view stem, const position_set& positions, std::string_view content);
    // Appends the pages for the objects that were added since the last call.
    void take_pages(std::vector<upload>& uploads);

private:
    struct entry {
        position_set positions;
        std::optional<bool> exists = {};
    };
    struct stored_page {
        std::uint64_t last = 0;
        std::int64_t newest_ms = 0;
        std::map<std::string, entry, std::less<>> entries = {};  // by key
    };
    struct new_page {
        std::uint64_t first, last;
        std::string text = {};
    };

    stored_page& load(bucket& store, const range_listing::range& range, std::uint64_t position);
    new_page& page_for(const position_set& positions);

    sdk::host_ref host_;
    std::string extension_;
    range_listing ranges_;
    std::map<std::string, stored_page> stored_pages_;  // by key
    std::vector<new_page> new_pages_;
    bool is_takeover_ = false;
};

}  // namespace mqb::object_store
