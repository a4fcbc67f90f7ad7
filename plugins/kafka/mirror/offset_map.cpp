#include "offset_map.hpp"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <limits>

namespace mqb::kafka::mirror {

namespace {

constexpr std::int64_t max_offset = std::numeric_limits<std::int64_t>::max() / 4;  // so that sums cannot overflow
constexpr std::int64_t finest_resolution = 256;

// Negative if the text does not begin with an offset and a comma.
std::int64_t take_number(std::string_view& text) {
    std::int64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    if (error != std::errc() || !text.starts_with(',') || number > max_offset) return -1;
    text.remove_prefix(1);
    return number;
}

}  // namespace

void offset_map::append(run next) {
    if (!runs_.empty()) {
        run& last = runs_.back();
        const std::int64_t duplicates = std::max<std::int64_t>(0, last.source_end() - next.source);
        if (duplicates >= next.count) return;
        next = {next.source + duplicates, next.target + duplicates, next.count - duplicates};
        if (next.source == last.source_end() && next.target == last.target_end()) {
            last.count += next.count;
            return;
        }
        if (next.target < last.target_end()) runs_.clear();  // the target has reused offsets
    }
    runs_.push_back(next);
    if (runs_.size() < max_runs) return;
    for (std::int64_t resolution = finest_resolution; runs_.size() > max_runs / 2; resolution /= 2) thin(resolution);
}

void offset_map::merge(const offset_map& other) {
    std::vector<run> all;
    std::ranges::merge(runs_, other.runs_, std::back_inserter(all), {}, &run::target, &run::target);
    runs_.clear();
    for (const run& next : all) append(next);
}

offset_map::range offset_map::translate(std::int64_t source_offset) const {
    const auto next = std::ranges::upper_bound(runs_, source_offset, {}, &run::source_end);
    const std::int64_t low = next == runs_.begin() ? 0 : std::prev(next)->target_end();
    if (next == runs_.end()) return {low, max_offset};
    if (source_offset < next->source) return {low, next->target};
    const std::int64_t exact = next->target + (source_offset - next->source);
    return {exact, exact};
}

std::int64_t offset_map::source_end_at(std::int64_t target_end) const {
    const auto next = std::ranges::upper_bound(runs_, target_end, {}, &run::target);
    if (next == runs_.begin()) return 0;
    const run& kept = *std::prev(next);
    return kept.source + std::min(kept.count, target_end - kept.target);
}

std::int64_t offset_map::count_unexplained(std::int64_t begin, std::int64_t end) const noexcept {
    std::int64_t count = 0;
    const run* last = nullptr;
    for (const run& next : runs_) {
        const std::int64_t expected = last ? last->target + (next.source - last->source) : 0;
        count += std::max<std::int64_t>(0, std::min(next.target, end) - std::max(expected, begin));
        last = &next;
    }
    return count;
}

bool offset_map::fits(std::int64_t source_end, std::int64_t target_end) const noexcept {
    return runs_.empty() || (runs_.back().source_end() <= source_end && runs_.back().target_end() <= target_end);
}

// Drops runs where a consumer would repeat at most 1/resolution of its lag. The first and the last run always stay.
void offset_map::thin(std::int64_t resolution) {
    if (runs_.size() <= 2) return;
    std::vector<run> kept{runs_.back()};
    for (std::size_t i = runs_.size() - 2; i > 0; --i) {
        const std::int64_t lag = runs_.back().target_end() - kept.back().target;
        const std::int64_t repeated = kept.back().target - runs_[i - 1].target_end();
        if (resolution != 0 && repeated > lag / resolution) kept.push_back(runs_[i]);
    }
    kept.push_back(runs_.front());
    runs_.assign(kept.rbegin(), kept.rend());
}

std::string offset_map::encode_all() const {
    std::string text;
    run last{0, 0, 0};
    for (const run& next : runs_) {
        for (const std::int64_t number : {next.source - last.source_end(), next.target - last.target_end(), next.count})
            text += std::to_string(number) + ',';
        last = next;
    }
    return text;
}

std::string offset_map::encode(std::size_t max_bytes) const {
    offset_map copy = *this;
    for (std::int64_t resolution = finest_resolution;; resolution /= 2) {
        std::string text = copy.encode_all();
        if (text.size() <= max_bytes || copy.size() <= 2) return text;
        copy.thin(resolution);
    }
}

std::optional<offset_map> offset_map::decode(std::string_view text) {
    offset_map map;
    run last{0, 0, 0};
    while (!text.empty()) {
        const std::int64_t source_gap = take_number(text);
        const std::int64_t target_gap = take_number(text);
        const std::int64_t count = take_number(text);
        if (source_gap < 0 || target_gap < 0 || count < 1) return {};
        last = {last.source_end() + source_gap, last.target_end() + target_gap, count};
        if (std::max(last.source_end(), last.target_end()) > max_offset) return {};
        map.append(last);
    }
    return map;
}

}  // namespace mqb::kafka::mirror
