#include "core/expressions/functions.hpp"

#include "core/expressions/foreign_syntax.hpp"
#include "core/expressions/library/collections.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/timestamps.hpp"
#include "core/text/near_match.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <vector>

namespace mqb::core::expressions {

namespace {

constexpr std::array<std::string_view, 8> closure_names = {"all", "none", "some", "one", "filter", "map", "flatMap", "count"};
std::vector<function> made() {
    std::vector<function> out;
    for (const auto part :
         {functions::of_texts(), functions::of_numbers(), functions::of_lists(), functions::of_types(), collections::array_functions(),
          collections::control_functions(), collections::object_functions(), collections::path_functions(),
          collections::sorting_functions(), functions::of_dates(), functions::of_timestamps()})
        out.insert(out.end(), part.begin(), part.end());
    text_library::append_functions(out);
    return out;
}

}  // namespace

std::span<const function> all_functions() noexcept {
    static const std::vector<function> all = made();
    return all;
}

std::optional<closure> closure_named(std::string_view name) noexcept {
    const auto found = std::ranges::find(closure_names, name);
    if (found == closure_names.end()) return std::nullopt;
    return static_cast<closure>(found - closure_names.begin());
}

std::string_view name_of(closure c) noexcept { return closure_names[static_cast<std::size_t>(c)]; }

namespace {

std::string near(std::string_view name, std::vector<std::string> known) {
    constexpr std::size_t longest = 40;
    if (name.size() > longest) return {};
    const auto found = nearest_of(name, std::move(known));
    return found.empty() ? std::string{} : " (did you mean \"" + found.front() + "\"?)";
}

std::vector<std::string> function_names() {
    std::vector<std::string> known{"matches", "extract", "asText", "asNumbers"};
    for (const function& f : all_functions()) known.emplace_back(f.name);
    known.insert(known.end(), closure_names.begin(), closure_names.end());
    return known;
}

// Empty if there is none.
std::string function_spelled_like(std::string_view name) {
    for (const std::string& candidate : function_names())
        if (is_same_name(candidate, name)) return candidate;
    return {};
}

}  // namespace

std::string near_function(std::string_view name) {
    if (const std::string own = function_spelled_like(name); !own.empty()) return " (did you mean \"" + own + "\"?)";
    if (const std::string_view equivalent = equivalent_of(name); !equivalent.empty()) return "; use " + std::string{equivalent};
    return near(name, function_names());
}

std::string near_method(std::string_view name) {
    for (const function& f : date_methods())
        if (is_same_name(f.name, name)) return " (did you mean \"" + std::string{f.name} + "\"?)";
    const std::string advice = "; only dates have methods, so use ";
    if (const std::string own = function_spelled_like(name); !own.empty()) return advice + own + "(x, …)";
    if (const std::string_view equivalent = equivalent_of(name); !equivalent.empty()) return advice + std::string{equivalent};
    std::vector<std::string> known;
    for (const function& f : date_methods()) known.emplace_back(f.name);
    return near(name, std::move(known));
}

}  // namespace mqb::core::expressions
