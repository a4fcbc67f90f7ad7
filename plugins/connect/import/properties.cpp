// Typed access to a connector's properties.
#include "properties.hpp"

#include <mqb/base/text.hpp>

#include <charconv>

namespace mqb::connect_import {

properties::properties(std::string place, table entries) : place_(std::move(place)), entries_(std::move(entries)) {}

bool properties::has(std::string_view key) const { return entries_.contains(key); }

std::string properties::peek(std::string_view key, std::string_view fallback) const {
    const auto entry = entries_.find(key);
    return entry == entries_.end() ? std::string(fallback) : trim(entry->second.value);
}

std::vector<std::string> properties::keys(std::string_view prefix) const {
    std::vector<std::string> result;
    for (auto entry = entries_.lower_bound(prefix); entry != entries_.end() && entry->first.starts_with(prefix); ++entry)
        result.push_back(entry->first);
    return result;
}

std::optional<std::string> properties::take(std::string_view key) {
    const auto entry = entries_.find(key);
    if (entry == entries_.end()) return std::nullopt;
    if (entry->second.state != property::use::refused) entry->second.state = property::use::taken;
    return trim(entry->second.value);
}

std::string properties::take(std::string_view key, std::string_view fallback) { return take(key).value_or(std::string(fallback)); }

std::string properties::require(std::string_view key) {
    auto value = take(key, "");
    if (value.empty()) refuse(key, "is required");
    return value;
}

bool properties::take_bool(std::string_view key, bool fallback) {
    return take_choice(key, fallback ? "true" : "false", {"true", "false"}) == "true";
}

std::int64_t properties::take_int(std::string_view key, std::int64_t fallback) {
    const auto text = take(key);
    if (!text) return fallback;
    std::int64_t value = 0;
    const char* const end = text->data() + text->size();
    const auto parsed = std::from_chars(text->data(), end, value);
    if (parsed.ec == std::errc() && parsed.ptr == end) return value;
    refuse(key, "must be an integer");
    return fallback;
}

std::vector<std::string> properties::take_list(std::string_view key, std::string_view fallback) { return split(take(key, fallback)); }

std::string properties::take_choice(std::string_view key, std::string_view fallback, names supported) {
    const auto value = take(key, fallback);
    for (const auto choice : supported)
        if (base::lower_case(choice) == base::lower_case(value)) return std::string(choice);
    const std::string subject = has(key) ? "'" + value + "'" : "its default, '" + value + "',";
    refuse(key, subject + " is not supported; supported: " + join(std::vector<std::string>(supported.begin(), supported.end()), ", "));
    return std::string(fallback);
}

void properties::take_only(std::string_view key, std::string_view value, std::string_view reason) {
    if (base::lower_case(take(key, value)) == base::lower_case(value)) return;
    std::string message = value.empty() ? "is not supported" : "only '" + std::string(value) + "' is supported";
    if (!reason.empty()) message.append(": ").append(reason);
    refuse(key, message);
}

void properties::mark_unread(names patterns, property::use state) {
    for (auto& [key, entry] : entries_)
        for (const auto pattern : patterns)
            if (entry.state == property::use::unread && matches(key, pattern)) entry.state = state;
}

void properties::ignore(names patterns) { mark_unread(patterns, property::use::ignored); }

void properties::accept(names patterns) { mark_unread(patterns, property::use::taken); }

void properties::refuse(std::string_view key, std::string_view reason) {
    std::string place = place_;
    std::string name(key);
    if (const auto entry = entries_.find(key); entry != entries_.end()) {
        entry->second.state = property::use::refused;
        place = entry->second.place;
        if (!entry->second.spelling.empty()) name = entry->second.spelling;
    }
    refusals_.emplace(key, place + ": " + name + ": " + std::string(reason));
}

std::vector<std::string> properties::unread(std::string_view prefix) const {
    auto result = keys(prefix);
    std::erase_if(result, [this](const std::string& key) { return entries_.at(key).state != property::use::unread; });
    return result;
}

std::vector<std::string> properties::spellings(property::use state) const {
    std::vector<std::string> result;
    for (const auto& [key, entry] : entries_)
        if (entry.state == state) result.push_back(entry.spelling.empty() ? key : entry.spelling);
    return result;
}

std::vector<std::string> properties::refusals() const {
    std::vector<std::string> result;
    result.reserve(refusals_.size());
    for (const auto& [key, message] : refusals_) result.push_back(message);
    return result;
}

}  // namespace mqb::connect_import
