#include "position_set.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <algorithm>

namespace mqb::object_store {

std::optional<position_set> position_set::parse(std::string_view text) {
    using sdk::broker::number_in;
    position_set positions;
    for (std::size_t offset = 0; offset <= text.size();) {
        const std::string_view item = text.substr(offset, text.find(',', offset) - offset);
        const std::size_t dash = item.find('-');
        const auto first = number_in<std::uint64_t>(item.substr(0, dash));
        const auto last = dash == std::string_view::npos ? first : number_in<std::uint64_t>(item.substr(dash + 1));
        if (!first || !last || *last < *first) return {};
        if (!positions.empty() && *first <= positions.last()) return {};
        positions.runs_.push_back({*first, *last});
        offset += item.size() + 1;
    }
    return positions;
}

std::string position_set::text() const {
    std::string result;
    for (const run& item : runs_) {
        if (!result.empty()) result += ',';
        result += std::to_string(item.first);
        if (item.last == item.first) continue;
        result += '-';
        result += std::to_string(item.last);
    }
    return result;
}

void position_set::add(std::uint64_t position) {
    if (empty() || position != last() + 1) runs_.push_back({position, position});
    runs_.back().last = position;
}

bool position_set::contains(std::uint64_t position) const {
    const auto found = std::ranges::lower_bound(runs_, position, {}, &run::last);
    return found != runs_.end() && found->first <= position;
}

}  // namespace mqb::object_store
