#include "host/tools/describe/option_rows.hpp"

#include "core/registry.hpp"
#include "host/config/surface/vocabulary.hpp"

#include <mqb/base/text.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

// Rows point into their schemas, so this avoids the copy in the option.
const config::schema& lasting_schema(const config::shown_option& option) {
    if (option.common && option.common->value_schema) return *option.common->value_schema;
    static const config::schema anything;
    return option.own ? option.own->what : anything;
}

// The other aliases are only named in the row of their option.
bool has_own_row(const std::string& alias, const config::schema& option, const config::schema& map, std::uint32_t side) {
    if (alias == option.consumer_alias) return (side & core::consumer_side) != 0;
    return map.appearance && std::ranges::count(map.appearance->common, alias) != 0;
}

void add_option_rows(const config::schema& map, const std::string& path, const std::string& own_path, std::uint32_t side,
                     std::vector<option_row>& rows) {
    if (map.items) add_option_rows(*map.items, path + "[]", own_path + "[]", side, rows);
    if (map.others) add_option_rows(*map.others, path + ".NAME", own_path + ".NAME", side, rows);
    const std::string separator = path.empty() ? "" : ".";
    for (const config::shown_option& option : config::shown_options(map, side)) {
        const std::string name = path + separator + option.name;
        const std::string own_name = own_path + separator + option.own_name();
        rows.push_back({option, name, own_name, option.own && option.own->is_required && map.find(option.own_name())});
        for (const std::string& alias : option.value.aliases) {
            if (!has_own_row(alias, option.value, map, side)) continue;
            option_row row = rows.back();
            row.name = path + separator;
            row.name += alias;
            row.option.name = alias;
            row.option.value.aliases.clear();
            row.option.value.description = fmt::format("Another name for `{}`.", option.name);
            if (alias == option.value.consumer_alias) row.option.value.sides &= core::consumer_side;
            rows.push_back(std::move(row));
        }
        add_option_rows(lasting_schema(option), name, own_name, side & option.value.sides, rows);
    }
}

std::string type_cell(const config::shown_option& option) {
    const config::schema& value = option.value;
    if (option.is_duration()) return "duration";
    if (value.is_endpoint) return "endpoint";
    if (!value.store.empty()) return "store";
    if (option.name == "tls" && value.find("required")) return "boolean or map";
    return value.is_template && value.types == config::is_string ? "template" : value.type_text();
}

std::string default_cell(const option_row& row) {
    std::string text = row.is_required ? "required" : row.option.value.standard.value_or("");
    const std::uint64_t bytes = row.option.value.is_size ? base::parse_integer<std::uint64_t>(text).value_or(0) : 0;
    for (const auto& [unit, size] : {std::pair{"KiB", 1U << 10}, {"MiB", 1U << 20}, {"GiB", 1U << 30}})
        if (bytes != 0 && bytes % size == 0) text = std::to_string(bytes / size) + unit;
    if (text.size() > 2 && text.starts_with('"') && base::is_alphanumeric(text[1])) text = text.substr(1, text.size() - 2);
    return row.has_varying_default ? text + '*' : text;
}

std::string description_cell(const option_row& row, std::uint32_t side, bool is_complete) {
    const config::schema& value = row.option.value;
    const config::schema& item = value.items ? *value.items : value;
    std::string text = value.description;
    if (!item.choices.empty())
        text += fmt::format(" [{}{}]", fmt::join(item.choices, ", "), value.names_format ? ", or a format plugin" : "");
    const std::vector<std::string> keys = config::preferred_names(item, side);
    const bool names_keys =
        std::ranges::all_of(keys, [&](const std::string& key) { return text.find('`' + key + '`') != std::string::npos; });
    if (!is_complete && !names_keys) text += fmt::format(" Keys: {}.", fmt::join(keys, ", "));
    if ((value.sides & side) != side) text += value.sides == core::consumer_side ? " (input only)" : " (output only)";
    for (const std::string& alias : value.aliases)
        if (is_complete && alias != value.consumer_alias) text += fmt::format(" (alias: {})", alias);
    if (value.is_secret) text += " (secret)";
    if (value.is_deprecated) text += " (deprecated)";
    const config::common_name* const common = row.option.common;
    if (is_complete && common && row.option.own && common->name != common->option)
        text += fmt::format(" ({} {})", common->replaces ? "replaces" : "sets", common->option);
    return text;
}

bool is_nested_row(const option_row& row) { return row.name != row.option.name; }

// Returns the top-level names that it has removed, with the defaults that rules give them.
std::vector<std::string> keep_common_rows(std::vector<option_row>& rows, const std::vector<std::string>& common) {
    const auto rank = [&](const option_row& row) { return std::ranges::find(common, row.name) - common.begin(); };
    std::ranges::stable_sort(rows, {}, rank);
    std::vector<option_row> kept;
    std::vector<std::string> others;
    for (option_row& row : rows) {
        const bool is_covered = std::ranges::count(kept, row.own_name, &option_row::own_name) != 0;
        if (rank(row) < std::ssize(common) || (row.is_required && !is_nested_row(row) && !is_covered))
            kept.push_back(std::move(row));
        else if (!is_nested_row(row) && !row.option.value.is_deprecated)
            others.push_back(row.has_default_by_rule && !is_covered ? fmt::format("{} ({})", row.name, default_cell(row)) : row.name);
    }
    rows = std::move(kept);
    return others;
}

}  // namespace

std::vector<option_row> option_rows(const config::schema& options, std::uint32_t side) {
    std::vector<option_row> rows;
    add_option_rows(options, "", "", side, rows);
    return rows;
}

std::string option_table(std::vector<option_row> rows, const std::vector<std::string>& common, std::uint32_t side) {
    if (rows.empty()) return {};
    std::vector<std::string> others;
    if (!common.empty()) others = keep_common_rows(rows, common);
    std::size_t width = std::string_view{"option"}.size();
    for (const option_row& row : rows) width = std::max(width, row.name.size());
    std::string text = "\n";
    const auto add_line = [&](std::string_view name, std::string_view type, std::string_view value, std::string_view description) {
        text += fmt::format("  {:{}}  {:14}  {:11}  {}\n", name, width, type, value, description);
    };
    add_line("option", "type", "default", "description");
    for (const option_row& row : rows) {
        const option_row& first = *std::ranges::find(rows, row.own_name, &option_row::own_name);
        const bool is_alternative = row.is_required && &first != &row;
        const std::string choice = is_alternative ? fmt::format("Set either this or `{}`. ", first.name) : "";
        add_line(row.name, type_cell(row.option), is_alternative ? "" : default_cell(row),
                 choice + description_cell(row, side, common.empty()));
    }
    const bool marks_others = std::ranges::any_of(others, [](const std::string& other) { return other.ends_with("*)"); });
    if (marks_others || std::ranges::any_of(rows, &option_row::has_varying_default))
        text += "  * The default depends on the other options or on the route.\n";
    if (!others.empty()) text += fmt::format("\n  --all also describes: {}\n", fmt::join(others, ", "));
    return text;
}

std::string common_names_json(const config::schema& options, std::uint32_t sides) {
    boost::json::array names;
    for (const option_row& row : option_rows(options, sides)) {
        if (!row.option.common) continue;
        const config::schema& value = row.option.value;
        boost::json::object name;
        name["name"] = row.name;
        if (row.option.own) name["option"] = row.own_name;
        name["replaces"] = row.option.common->replaces;
        if ((value.sides & sides) != sides) name["side"] = value.sides == core::consumer_side ? "consumer" : "publisher";
        name["type"] = type_cell(row.option);
        if (!value.choices.empty()) name["enum"] = boost::json::array(value.choices.begin(), value.choices.end());
        name["description"] = value.description;
        names.emplace_back(std::move(name));
    }
    return boost::json::serialize(names);
}

}  // namespace mqb::host
