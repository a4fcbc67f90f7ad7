#include "host/config/format_planner.hpp"

#include "host/config/near_match.hpp"
#include "host/config/surface/option_forms.hpp"

#include <algorithm>

namespace mqb::config {

namespace {

const entry* entry_with_value(const node& map, std::string_view key) {
    const entry* option = map.find(key);
    return option && option->value->what != shape::null ? option : nullptr;
}

std::string unknown_format_text(const std::string& name, const known_format& format, const format_rules& rules) {
    const std::string hint = did_you_mean(name, rules.built_in);
    std::string text = '"' + name + "\" is not a valid value";
    if (!hint.empty()) return text + hint;
    if (format.names_package) return format.problem;
    text += "; expected";
    for (const std::string& known : rules.built_in) text.append(" ").append(known).append(",");
    if (text.ends_with(',')) text.pop_back();
    return text + " or a format plugin, but " + format.problem;
}

std::string compression_for(const known_format& format, const node& map, const format_rules& rules) {
    const entry* option = format.compresses ? entry_with_value(map, rules.compression_option) : nullptr;
    return option && option->value->text != "auto" ? option->value->text : std::string{};
}

planned_format check_format_options(const format_planner& planner, const known_format& format, const node& map, const property& options,
                                    const place& where) {
    const entry* given = entry_with_value(map, options.name);
    const place inside{given ? given->at : where.at, joined(where.path, options.name), where.side, where.is_secret,
                       where.pointer + '/' + options.name};
    const std::size_t errors = planner.found.error_count();
    planned_format result;
    const node_ptr own = given ? normalised_options(given->value, *format.options, inside, planner.found,
                                                    {entry_with_value(map, options.what.formats->name_option)->value->text})
                               : nullptr;
    result.options = own ? planner.checks.check(*own, *format.options, inside) : planner.checks.defaults(*format.options, inside);
    if (planner.wanted || planner.found.error_count() != errors) return result;

    const core::result<void> checked = format.check(result.options, compression_for(format, map, *options.what.formats), where.side);
    if (checked) return result;
    if (checked.error().what == core::status::bad_config)
        planner.found.error(inside.at, given ? inside.path : where.path, checked.error().text);
    else
        result.broken = checked.error().text;
    return result;
}

// A replaceable name counts as a plugin's until it has been looked up.
bool selects_built_in(const std::string& name, const format_rules& rules, const known_types& types) {
    if (std::ranges::count(rules.replaceable, name) == 0) return std::ranges::count(rules.built_in, name) != 0;
    const auto known = types.formats.find(name);
    return known != types.formats.end() && known->second.is_missing;
}

}  // namespace

planned_format format_planner::plan(const node& map, const property& options, const place& where) const {
    const format_rules& rules = *options.what.formats;
    const entry* selector = entry_with_value(map, rules.name_option);
    if (!selector || selects_built_in(selector->value->text, rules, types)) {
        const entry* given = entry_with_value(map, options.name);
        // Even empty options would tell the component that a plugin has replaced the format.
        const bool is_replaceable = selector && std::ranges::count(rules.replaceable, selector->value->text) != 0;
        if (given && (is_replaceable || !given->value->entries.empty()))
            found.error(given->at, joined(where.path, options.name),
                        "applies only to a format from a plugin; remove it, or set \"" + rules.name_option + "\" to such a format");
        return {};
    }
    const node& name = *selector->value;
    if (name.what != shape::scalar) return {};  // reported as a wrong type
    const auto known = types.formats.find(name.text);
    if (known == types.formats.end()) {
        if (wanted) wanted->formats.insert(name.text);
        return {};
    }

    const known_format& format = known->second;
    const std::string path = joined(where.path, selector->key);
    if (format.is_missing && is_enabled) {
        found.error(name.at, path, unknown_format_text(name.text, format, rules));
    } else if (format.is_missing) {
        found.warning(name.at, path, unknown_format_text(name.text, format, rules));
    } else if (!format.problem.empty()) {
        return {"", format.problem};
    } else if ((format.sides & (rules.side == 0 ? where.side : rules.side)) == 0) {
        found.error(name.at, path, '"' + name.text + "\" can only be " + (format.sides == core::consumer_side ? "read" : "written"));
    } else {
        place use = where;
        if (rules.side != 0) use.side = rules.side;
        return check_format_options(*this, format, map, options, use);
    }
    return {};
}

}  // namespace mqb::config
