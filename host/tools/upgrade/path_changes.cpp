#include "host/tools/upgrade/path_changes.hpp"

#include "host/config/finding.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::host::upgrade {

namespace {

// Overrides write "_" for a dot in a name and "__" between names, and a path does not tell these apart. The key ignores the difference,
// and the optional parts at the start.
std::string variable_key(std::string_view path) {
    std::string key;
    for (const char character : path) {
        if (base::is_alphanumeric(character))
            key += base::to_lower(character);
        else if (character != ']' && !key.ends_with('_'))
            key += '_';
    }
    for (const std::string_view prefix : {"config_", "routes_"})
        while (key.starts_with(prefix)) key.erase(0, prefix.size());
    return key;
}

std::string variable_part(std::string_view segment) {
    std::string part;
    for (const char character : segment) {
        if (character == '.' || character == '[')
            part += "__";
        else if (character != ']')
            part += base::to_upper(character);
    }
    return part;
}

}  // namespace

void path_changes::add(const std::string& path, const path_change& change) {
    by_path_[path] = change;
    by_variable_[variable_key(path)] = change;
}

std::string path_changes::new_path(const std::string& base, const std::string& path) const {
    std::string result;
    for (std::size_t start = 0; start < path.size();) {
        const std::size_t end = std::min(path.find_first_of(".[", start + 1), path.size());
        const auto change = by_path_.find(config::joined(base, path.substr(0, end)));
        result += change == by_path_.end() ? path.substr(start, end - start) : change->second.segment;
        start = end;
    }
    return result.starts_with('.') ? result.substr(1) : result;
}

override_variable path_changes::new_override(const override_variable& old) const {
    constexpr std::size_t prefix_size = std::string_view{"MQB__"}.size();
    override_variable result{"MQB", old.value};
    for (std::size_t start = result.name.size(); start < old.name.size();) {
        const std::size_t end = std::min(old.name.find("__", start + 2), old.name.size());
        const auto found = by_variable_.find(variable_key(old.name.substr(prefix_size, end - prefix_size)));
        if (found == by_variable_.end()) {
            result.name += old.name.substr(start, end - start);
        } else {
            const path_change& change = found->second;
            if (change.segment.empty()) return {};
            result.name += variable_part(change.segment);
            result.value = change.value.value_or(old.value + change.unit);
        }
        start = end;
    }
    return result;
}

}  // namespace mqb::host::upgrade
