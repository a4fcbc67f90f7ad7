#include "http_pages/change_tracker.hpp"

#include <algorithm>
#include <utility>

namespace mqb::http_pages {

namespace {

// The number of leading digits, then the text. Without its Z, a whole second precedes its fractions.
std::pair<std::size_t, std::string_view> time_order(std::string_view json) noexcept {
    if (json.starts_with('"')) json = json.substr(1, json.size() - 2);
    if (json.ends_with('Z')) json.remove_suffix(1);
    return {std::min(json.find_first_not_of("0123456789"), json.size()), json};
}

}  // namespace

void change_tracker::add(watermark& newest, const std::string& time, std::uint64_t item_fingerprint) {
    constexpr std::size_t max_fingerprints = 1000;
    const auto order = time_order(time);
    if (!previous_.empty() && order > time_order(previous_)) has_risen_ = true;
    if (!previous_.empty() && order < time_order(previous_)) has_fallen_ = true;
    previous_ = time;
    if (newest.value == "null" || order > time_order(newest.value)) newest = {time, {}};
    if (time == newest.value && newest.items.size() < max_fingerprints) newest.items.insert(item_fingerprint);
}

}  // namespace mqb::http_pages
