#include "settings.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect {

std::optional<std::string> settings::find(std::string_view key) {
    const auto found = values_.find(key);
    if (found == values_.end()) return std::nullopt;
    read_.insert(found->first);
    return std::string(trimmed(found->second));
}

std::string settings::required(std::string_view key) {
    std::string value = text(key, "");
    if (value.empty()) throw setting_error(key, "is required");
    return value;
}

std::string settings::choice(std::string_view key, std::initializer_list<std::string_view> choices) {
    std::string value = base::lower_case(text(key, *choices.begin()));
    std::string listed;
    for (const std::string_view name : choices) {
        if (name == value) return value;
        listed.append(listed.empty() ? "" : " or ").append(name);
    }
    throw setting_error(key, "must be " + listed);
}

bool settings::flag(std::string_view key, bool fallback) { return find(key) ? choice(key, {"true", "false"}) == "true" : fallback; }

std::vector<std::string> settings::unread() const {
    std::vector<std::string> keys;
    for (const auto& entry : values_)
        if (!read_.contains(entry.first)) keys.push_back(entry.first);
    return keys;
}

std::string_view trimmed(std::string_view text) {
    while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ') text.remove_prefix(1);
    while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
    return text;
}

std::vector<std::string> split_list(std::string_view text, char separator) {
    std::vector<std::string> items;
    while (!trimmed(text).empty()) {
        const std::string_view item = text.substr(0, text.find(separator));
        items.emplace_back(trimmed(item));
        text.remove_prefix(std::min(text.size(), item.size() + 1));
    }
    return items;
}

}  // namespace mqb::connect
