#include "written_ranges.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <zlib.h>

namespace mqb::object_store {

namespace {

constexpr std::size_t position_digits = 20;

std::string padded(std::uint64_t position) {
    const std::string digits = std::to_string(position);
    return std::string(position_digits - digits.size(), '0') + digits;
}

}  // namespace

std::string written_ranges::key_for(std::uint64_t first, std::uint64_t last, std::string_view content, std::string_view extension) const {
    return sdk::join(stem_, padded(first), '-', padded(last), '-', ::crc32_z(0, sdk::bytes_of(content).data(), content.size()), extension);
}

// After a jump forward, another host may have written the partition in the meantime.
const std::deque<written_ranges::range>& written_ranges::seek(bucket& store, std::uint64_t position) {
    if (!is_next(position) && (!last_asked_ || position <= *last_asked_ || listed_.is_due(std::chrono::seconds(1)))) {
        ranges_.clear();
        after_ = stem_ + padded(position - std::min(position, max_records));
        continuation_.clear();
        is_listed_ = false;
        missing_ = 0;
        listed_.restart();
    }
    last_asked_ = position;
    while (!is_listed_ && (ranges_.empty() || ranges_.back().first <= position)) {
        const listing page = store.list(stem_, after_, continuation_);
        for (const object_info& object : page.objects) {
            const std::string_view name = std::string_view(object.key).substr(stem_.size());
            const auto first = broker::number_in<std::uint64_t>(name.substr(0, position_digits));
            const auto last = broker::number_in<std::uint64_t>(name.substr(std::min(position_digits + 1, name.size()), position_digits));
            if (first && last && *last >= position) ranges_.push_back({*first, *last, object.modified_ms, object.key});
        }
        continuation_ = page.continuation;
        is_listed_ = page.is_complete;
    }
    while (!ranges_.empty() && ranges_.front().last < position) ranges_.pop_front();
    return ranges_;
}

bool written_ranges::contains(bucket& store, std::uint64_t position, std::int64_t created_ms) {
    for (const range& object : seek(store, position)) {
        if (object.first > position) break;
        if (!object.covers(position, created_ms)) continue;
        missing_ = 0;
        return true;
    }
    ++missing_;
    return false;
}

}  // namespace mqb::object_store
