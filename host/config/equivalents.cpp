#include "host/config/equivalents.hpp"

#include "core/text/lenient_json.hpp"
#include "host/config/near_match.hpp"

#include <mqb/base/text.hpp>

#include <boost/json/parse.hpp>

#include <algorithm>
#include <ranges>
#include <unordered_map>

namespace mqb::config {

extern const std::string_view equivalents_json;

namespace {

const boost::json::object& equivalents_of(std::string_view section) {
    static const boost::json::value table = boost::json::parse(equivalents_json);
    return core::lenient::members(table, section);
}

std::string without_spelling(std::string_view name) {
    std::string word = base::lower_case(name);
    std::erase_if(word, [](char c) { return c == '_' || c == '-' || c == '.'; });
    return word;
}

bool is_among(std::string_view name, std::string_view spaced_names) {
    const std::string word = without_spelling(name);
    const auto is_same = [&](const auto& other) { return without_spelling(std::string_view{other}) == word; };
    return std::ranges::any_of(std::views::split(spaced_names, ' '), is_same);
}

// Finds the keys that list a name, in a section whose values are the lists. A file can ask for each of its keys.
class listing_keys {
public:
    explicit listing_keys(std::string_view section) {
        for (const auto& row : equivalents_of(section)) {
            const std::string_view names = row.value().as_string();
            const std::string key{row.key()};
            for (const auto name : std::views::split(names, ' ')) {
                std::vector<std::string>& keys = keys_[without_spelling(std::string_view{name})];
                if (!std::ranges::contains(keys, key)) keys.push_back(key);
            }
        }
    }

    [[nodiscard]] std::vector<std::string> of(std::string_view name) const {
        const auto found = keys_.find(without_spelling(name));
        return found == keys_.end() ? std::vector<std::string>{} : found->second;
    }

private:
    std::unordered_map<std::string, std::vector<std::string>> keys_;
};

// For a section whose keys are the lists.
std::string text_for(std::string_view section, std::string_view name) {
    for (const auto& row : equivalents_of(section))
        if (is_among(name, row.key())) return std::string{row.value().as_string()};
    return {};
}

}  // namespace

std::string unknown_type_text(std::string_view kind, std::string_view name, std::string fallback) {
    if (kind == "middleware" && (name == "name" || name == "when" || name == "on_error"))
        return "the step has no type; write one, such as transform, beside \"" + std::string{name} + "\" in the same list item";
    if (kind == "middleware" && (name == "metrics" || name == "parallel"))
        return "is a retired step that had no effect; remove it" +
               std::string{name == "metrics" ? R"(, or use the step "metric" to count by content)" : ""};
    const std::string replacement = text_for(kind, name);
    if (replacement.empty()) return fallback;
    return "no plugin offers the " + std::string{kind} + " \"" + std::string{name} + "\"; use " + replacement;
}

std::vector<std::string> equivalent_names(std::string_view key) {
    static const listing_keys names{"names"};
    return names.of(key);
}

std::vector<std::string> equivalent_values(std::string_view value) {
    static const listing_keys values{"values"};
    return values.of(value);
}

std::string why_unneeded(std::string_view key) { return text_for("unneeded", key); }

std::string key_hint(std::string_view key, std::span<const std::string> known) {
    for (const std::string& name : equivalent_names(key))
        if (std::ranges::contains(known, name)) return " (did you mean \"" + name + "\"?)";
    return did_you_mean(key, known);
}

bool is_listed(std::string_view list, std::string_view word) {
    static const listing_keys lists{"words"};
    return std::ranges::contains(lists.of(word), list);
}

bool has_listed_word(std::string_view list, std::string_view name) {
    std::string words{name};
    std::ranges::replace_if(
        words, [](char c) { return !base::is_alphanumeric(c); }, ' ');
    const auto is_in_list = [&](const auto& word) { return is_listed(list, std::string_view{word}); };
    return is_listed(list, name) || std::ranges::any_of(std::views::split(words, ' '), is_in_list);
}

}  // namespace mqb::config
