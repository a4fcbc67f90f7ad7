#include "core/middlewares/absent_fields/field_search.hpp"

#include "core/expressions/functions.hpp"
#include "core/expressions/json_text.hpp"
#include "core/expressions/text_case.hpp"
#include "core/metadata_entries.hpp"
#include "core/text/near_match.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::size_t max_compared_names = 256;
constexpr std::size_t max_compared_name_size = 64;

struct path_progress {
    std::size_t steps = 0;    // that exist
    std::uint32_t place = 0;  // of the value that they lead to
};

path_progress follow_path(const expressions::json_document& payload, const expressions::path& path) {
    path_progress progress;
    for (const expressions::step& step : path.steps) {
        const auto* name = std::get_if<std::string>(&step);
        std::uint32_t child = 0;
        if (name && payload.is_object(progress.place)) child = payload.place_of_member(progress.place, *name);
        if (!name && payload.is_list(progress.place)) child = payload.place_of_element(progress.place, std::get<std::uint32_t>(step));
        if (child == 0) break;
        progress = {progress.steps + 1, child};
    }
    return progress;
}

std::vector<std::string> member_names(const expressions::json_document& payload, std::uint32_t object) {
    std::vector<std::string> names;
    payload.each_member(object, [&](std::uint32_t key, std::uint32_t) {
        const std::string_view escaped = payload.at(key).view();
        if (names.size() == max_compared_names || escaped.size() > max_compared_name_size) return;
        std::string& name = names.emplace_back(escaped);
        name.resize(expressions::unescape(escaped, name.data()));
    });
    return names;
}

std::string case_folded(std::string_view name) {
    std::string folded;
    for (std::size_t i = 0; i < name.size();)
        base::append_code_point(folded, expressions::lower_case(expressions::next_character(name, i)));
    return folded;
}

// Replaces one step of the path with the nearest of `names`.
std::optional<field_suggestion> respelled(expressions::path path, std::size_t step, const std::vector<std::string>& names) {
    auto& name = std::get<std::string>(path.steps[step]);
    if (name.size() > max_compared_name_size) return std::nullopt;
    if (const auto match = std::ranges::find(names, case_folded(name), case_folded); match != names.end()) {
        name = *match;
        return field_suggestion{std::move(path), field_suggestion::cause::letter_case};
    }
    // `ORDER-AMT` is read as a subtraction.
    for (const std::string& candidate : names) {
        if (!candidate.starts_with(name + '-')) continue;
        name = candidate;
        return field_suggestion{std::move(path)};
    }
    const std::vector<std::string> nearest = nearest_of(name, names);
    if (nearest.empty()) return std::nullopt;
    name = nearest.front();
    return field_suggestion{std::move(path)};
}

// What other tools call the whole payload.
bool is_foreign_root(std::string_view name) { return name == "root" || name == "payload" || name == "body"; }

}  // namespace

bool has_field(const expressions::json_document& payload, const expressions::path& path) {
    const path_progress progress = follow_path(payload, path);
    if (progress.steps == path.steps.size()) return true;
    const bool is_index = std::holds_alternative<std::uint32_t>(path.steps[progress.steps]);
    return is_index && payload.at(progress.place).is_text();  // it selects a character
}

bool may_have_field(std::string_view payload, const expressions::path& path) {
    return std::ranges::all_of(path.steps, [payload](const expressions::step& step) {
        const auto* name = std::get_if<std::string>(&step);
        if (!name || expressions::place_of(*name, payload) != std::string_view::npos) return true;
        const auto may_be_escaped = [](unsigned char c) { return c < '0' || c > 'z' || c == '\\'; };
        return std::ranges::any_of(*name, may_be_escaped) && payload.find('\\') != std::string_view::npos;
    });
}

std::optional<field_suggestion> suggest_field(const expressions::json_document& payload, const expressions::path& path) {
    const path_progress progress = follow_path(payload, path);
    const auto* name = std::get_if<std::string>(&path.steps[progress.steps]);
    if (!name || !payload.is_object(progress.place)) return std::nullopt;
    if (progress.steps == 0 && path.steps.size() > 1 && is_foreign_root(*name)) {
        expressions::path rest = path;
        rest.steps.erase(rest.steps.begin());
        if (has_field(payload, rest)) return field_suggestion{std::move(rest), field_suggestion::cause::prefix};
    }
    return respelled(path, progress.steps, member_names(payload, progress.place));
}

std::optional<field_suggestion> suggest_metadata_key(const buffer& metadata, const std::string& key) {
    std::vector<std::string_view> keys;
    list_keys(metadata, keys);
    std::vector<std::string> names;
    for (const std::string_view name : keys)
        if (names.size() < max_compared_names && name.size() <= max_compared_name_size) names.emplace_back(name);
    return respelled({{key}}, 0, names);
}

}  // namespace mqb::core
