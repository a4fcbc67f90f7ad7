// The properties of one transform or predicate, under Connect's names. One that nothing reads is an error.
#pragma once

#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

namespace mqb::connect {

struct setting_error : std::runtime_error {
    setting_error(std::string_view property, const std::string& problem) : std::runtime_error(problem), key(property) {}
    std::string key;
};

using setting_map = std::map<std::string, std::string, std::less<>>;

// Its functions throw setting_error.
class settings {
public:
    explicit settings(setting_map values) : values_(std::move(values)) {}

    std::optional<std::string> find(std::string_view key);
    std::string required(std::string_view key);
    std::string text(std::string_view key, std::string_view fallback) { return find(key).value_or(std::string(fallback)); }
    // The first choice is the default.
    std::string choice(std::string_view key, std::initializer_list<std::string_view> choices);
    bool flag(std::string_view key, bool fallback);
    bool fills_defaults() { return flag("replace.null.with.default", true); }
    std::vector<std::string> unread() const;

private:
    setting_map values_;
    std::set<std::string> read_;
};

std::string_view trimmed(std::string_view text);
// The items are trimmed. An empty text has none.
std::vector<std::string> split_list(std::string_view text, char separator = ',');

// Like Java, it accepts a plus sign.
template <class Number>
std::optional<Number> parse_number(std::string_view text) {
    if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
    Number number{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return number;
}

}  // namespace mqb::connect
