#include "range_listing.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <zlib.h>

namespace mqb::object_store {

std::string range_listing::key_for(std::uint64_t first, std::uint64_t last, std::string_view content, std::string_view extension) const {
    return sdk::join(stem_, files::range_text(first, last), '-', ::crc32_z(0, sdk::bytes_of(content).data(), content.size()), extension);
}

// After a jump forward, another host may have written the partition in the meantime.
const std::deque<range_listing::range>& range_listing::seek(bucket& store, std::uint64_t position) {
    if (!is_next(position) && (!last_asked_ || position <= *last_asked_ || listed_.is_due(std::chrono::seconds(1)))) {
        ranges_.clear();
        after_ = stem_ + files::padded_position(position - std::min(position, max_records));
        continuation_.clear();
        is_listed_ = false;
        missing_ = 0;
        listed_.restart();
    }
    last_asked_ = position;
    while (!is_listed_ && (ranges_.empty() || ranges_.back().first <= position)) {
        const listing page = store.list(stem_, after_, continuation_);
        for (const object_info& object : page.objects) {
            const auto written = files::written_range::parse(std::string_view(object.key).substr(stem_.size()), object.modified_ms);
            if (written && written->last >= position) ranges_.push_back({*written, object.key});
        }
        continuation_ = page.continuation;
        is_listed_ = page.is_complete;
    }
    while (!ranges_.empty() && ranges_.front().last < position) ranges_.pop_front();
    return ranges_;
}

bool range_listing::contains(bucket& store, std::uint64_t position, std::int64_t created_ms) {
    for (const range& object : seek(store, position)) {
        if (object.first > position) break;
        if (!object.holds(position, created_ms)) continue;
        missing_ = 0;
        return true;
    }
    ++missing_;
    return false;
}

}  // namespace mqb::object_store
