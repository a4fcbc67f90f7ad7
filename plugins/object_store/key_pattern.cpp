#include "key_pattern.hpp"

#include <fnmatch.h>
#include <algorithm>

namespace mqb::object_store {

namespace {

std::vector<std::string> parts_of_key(std::string_view key) {
    std::vector<std::string> parts;
    for (std::size_t start = 0; start <= key.size(); start += parts.back().size() + 1)
        parts.emplace_back(key.substr(start, key.find('/', start) - start));
    return parts;
}

bool is_hidden(std::string_view name) {
    return name.starts_with('.') || (name.starts_with('_') && name.find('=') == std::string_view::npos);
}

bool matches_part(const std::string& pattern, const std::string& name, hidden_names rule) {
    if (rule == hidden_names::need_literal_start && is_hidden(name) && !pattern.starts_with(name.front())) return false;
    return pattern == name || ::fnmatch(pattern.c_str(), name.c_str(), FNM_NOESCAPE) == 0;
}

}  // namespace

key_pattern::key_pattern(std::string_view text) : parts_(parts_of_key(text)) {
    if (parts_.back().empty()) parts_.back() = "**";
    if (parts_.back() == "**") parts_.emplace_back("*");
}

// reached[n] holds if the parts of the pattern so far can match the first n parts of the key.
bool key_pattern::matches(std::string_view key, hidden_names rule) const {
    const std::vector<std::string> names = parts_of_key(key);
    std::vector<bool> reached(names.size() + 1);
    reached[0] = true;
    for (const std::string& part : parts_) {
        const bool repeats = part == "**";
        std::vector<bool> next = repeats ? reached : std::vector<bool>(reached.size());
        const std::vector<bool>& starts = repeats ? next : reached;
        for (std::size_t count = 0; count < names.size(); ++count)
            if (starts[count] && matches_part(part, names[count], rule)) next[count + 1] = true;
        reached.swap(next);
    }
    return reached.back();
}

std::size_t key_pattern::max_parts() const { return std::ranges::count(parts_, "**") > 0 ? SIZE_MAX : parts_.size(); }

}  // namespace mqb::object_store
