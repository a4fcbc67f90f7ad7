#include "host/config/option_warnings.hpp"

#include "host/config/scalar.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace mqb::config {

namespace {

// The value of an option as text, with a boolean in its JSON spelling. None: the route file does not set it.
std::optional<std::string> given_value(const node& options, const schema& against, std::string_view name) {
    const property* const wanted = against.find(name);
    for (const entry& one : options.entries) {
        if (!wanted || against.find(one.key) != wanted || one.value->what == shape::null) continue;
        const auto flag = wanted->what.types == is_bool ? read_bool(one.value->text) : std::nullopt;
        return flag ? *flag ? "true" : "false" : one.value->text;
    }
    return {};
}

bool applies(const warning_rule& rule, const std::string& value, const node& options, const schema& against) {
    const auto has = [&](const auto& sibling) {
        const auto given = given_value(options, against, sibling.first);
        return given && (sibling.second == "*" || *given == sibling.second);
    };
    const auto lacks = [&](const std::string& sibling) { return !given_value(options, against, sibling); };
    return value == rule.equals.value_or(value) && value.starts_with(rule.prefix) &&
           (!rule.below || std::strtod(value.c_str(), nullptr) < *rule.below) && std::ranges::all_of(rule.with, has) &&
           std::ranges::all_of(rule.without, lacks);
}

std::string warning_text(const warning_rule& rule) {
    if (rule.is_about_loss) return "makes the route at most once: " + rule.text + ". Set required_delivery: at_most_once to accept that";
    if (!rule.is_about_local_state) return rule.text;
    return "the route is exclusive, but " + rule.text +
           ". Unless all hosts share that disk, a host that takes over continues from its own copy, and repeats or skips messages";
}

// A file by its canonical path, and a URL by its host and port.
std::string resource_name(std::string value, const schema& of) {
    std::error_code ignored;
    if (of.address == "path") return std::filesystem::weakly_canonical(std::filesystem::absolute(value, ignored), ignored);
    if (const std::size_t scheme = value.find("://"); scheme != std::string::npos) value.erase(0, scheme + 3);
    const std::size_t slash = value.find('/');
    return slash == 0 || slash == std::string::npos || value[slash - 1] == ':' ? value : value.substr(0, slash);
}

}  // namespace

void warn_of_options(const node& options, const schema& against, const place& where, route_traits route, findings& to) {
    for (const entry& one : options.entries) {
        const property* const option = against.find(one.key);
        const auto value = option && !option->what.warnings.empty() ? given_value(options, against, one.key) : std::nullopt;
        if (!value) continue;
        for (const warning_rule& rule : option->what.warnings) {
            if (rule.is_unset || rule.needs_one_process || (rule.sides & where.side) == 0 || (rule.is_about_loss && route.accepts_loss) ||
                (rule.is_about_local_state && !route.is_exclusive) || !applies(rule, *value, options, against))
                continue;
            to.warning(one.at, joined(where.path, one.key), warning_text(rule));
        }
    }
}

void add_process_resources(const node& options, const schema& against, const place& where, const std::string& route,
                           std::vector<process_resource>& to) {
    for (const property& option : against.properties)
        for (const warning_rule& rule : option.what.warnings) {
            auto value = rule.needs_one_process ? given_value(options, against, option.name) : std::nullopt;
            if (!value || (rule.sides & where.side) == 0 || !applies(rule, *value, options, against)) continue;
            value = resource_name(*value, option.what);
            if (value->ends_with(":0")) continue;  // the system chooses a free port
            to.push_back({&option, *value, rule.text, route, joined(where.path, option.name), where.at});
        }
}

std::string loss_cause(const node& options, const schema& against, std::uint32_t side) {
    for (const property& option : against.properties)
        for (const warning_rule& rule : option.what.warnings) {
            if (!rule.is_about_loss || (rule.sides & side) == 0) continue;
            const auto value = given_value(options, against, option.name);
            if (rule.is_unset != value.has_value() && applies(rule, value.value_or(""), options, against))
                return option.name + " is " + (value ? rule.equals.value_or("set") : "not set");
        }
    return {};
}

}  // namespace mqb::config
