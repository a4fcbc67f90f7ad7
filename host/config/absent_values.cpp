#include "host/config/absent_values.hpp"

#include <mqb/base/text.hpp>

#include <utility>

namespace mqb::config {

namespace {

absent_values*& active_absent_values() noexcept {
    thread_local absent_values* active = nullptr;
    return active;
}

}  // namespace

absent_values::absent_values() noexcept { active_absent_values() = this; }

absent_values::~absent_values() { active_absent_values() = nullptr; }

absent_value* absent_values::find(const std::string& name) {
    absent_values* const active = active_absent_values();
    if (active == nullptr) return nullptr;
    const auto [entry, is_new] = active->all_.try_emplace(name);
    absent_value& value = entry->second;
    if (is_new) {
        value.placeholder = "unset_";
        for (const char character : name) value.placeholder += base::is_alphanumeric(character) ? character : '_';
    }
    return value.is_required ? nullptr : &value;
}

std::optional<std::string> absent_values::placeholder_for(const std::string& name, absent_use use) {
    absent_value* const value = find(name);
    if (value == nullptr) return std::nullopt;
    value->uses.push_back(std::move(use));
    return value->placeholder;
}

}  // namespace mqb::config
