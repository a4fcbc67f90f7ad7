// Prints the resolved options without their secrets, with sorted keys and one value on each line, so that two outputs can be compared.
#include "core/middlewares/changes/change_rules.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/route_pattern.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/check_report.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/explain/commands.hpp"
#include "host/tools/explain/resolved_options.hpp"

#include <mqb/base/credential_names.hpp>

#include <fmt/format.h>
#include <boost/json/serialize.hpp>

#include <iostream>

namespace mqb::host {

namespace {

std::string without_query_credentials(std::string url) {
    for (std::size_t start = url.find('?', url.find("://")); start != std::string::npos; start = url.find('&', start + 1)) {
        const std::size_t equals = url.find('=', start);
        const std::size_t end = std::min(url.find('&', start + 1), url.size());
        if (equals < end && base::is_credential_name(url.substr(start + 1, equals - start - 1), base::credential_use::shown_parameter))
            url.replace(equals + 1, end - equals - 1, "***");
    }
    return url;
}

class secret_mask {
public:
    explicit secret_mask(const std::vector<std::string>& secrets) : secrets_(secrets.begin(), secrets.end()), scrubber_(secrets) {}

    // `name` is the key of the value, or the first item of its pair.
    void apply(boost::json::value& value, std::string_view name = {}) const {
        if (boost::json::object* const members = value.if_object()) {
            members->erase("x-mqb-secret-files");
            members->erase(core::change_format_key);
            for (auto& member : *members)
                if (member.key() != "type" || !members->contains("nested")) apply(member.value(), member.key());
        } else if (boost::json::array* const items = value.if_array()) {
            if (items->size() == 2 && items->front().is_string() && items->back().is_string())
                apply(items->back(), items->front().get_string());
            for (boost::json::value& item : *items) apply(item);
        } else if (value.is_string() || value.is_number()) {
            apply_to_scalar(value, name);
        }
    }

private:
    // The scrubber leaves short secrets, so they are found by their names or as whole values.
    void apply_to_scalar(boost::json::value& value, std::string_view name) const {
        if (value != "" && base::is_credential_name(name, base::credential_use::shown)) value = "***";
        if (!value.is_string()) return;
        const std::string text{value.get_string()};
        value = secrets_.contains(text) ? "***" : without_query_credentials(scrubber_.clean(text));
    }

    std::set<std::string> secrets_;
    scrubber scrubber_;
};

std::string indented_json(const boost::json::value& value, const std::string& margin) {
    if (value.is_double()) return fmt::format("{}", value.get_double());
    const std::string inner = margin + "  ";
    std::vector<std::string> lines;
    if (value.is_array())
        for (const boost::json::value& item : value.get_array()) lines.push_back(inner + indented_json(item, inner));
    if (value.is_object()) {
        for (const auto& member : value.get_object())
            lines.push_back(fmt::format("{}{}: {}", inner, config::json_string(member.key()), indented_json(member.value(), inner)));
        std::ranges::sort(lines);
    }
    if (lines.empty()) return boost::json::serialize(value);
    std::string text = value.is_array() ? "[" : "{";
    for (const std::string& line : lines) text.append(line).append(",");
    text.pop_back();
    return text + margin + (value.is_array() ? ']' : '}');
}

}  // namespace

int explain_resolved(const outline_options& options) {
    loaded_routes loaded = load_routes(options.files, options.plugins);
    if (!is_good(loaded)) {
        print_check(loaded);
        return exit_bad_input;
    }
    (void)tell_findings(loaded);
    std::vector<std::string> names;
    names.reserve(loaded.routes.size());
    for (const config::planned_route& route : loaded.routes) names.push_back(route.definition.name);
    if (!options.route.empty())
        std::erase_if(loaded.routes, [&](const auto& route) { return !selects_route(options.route, route.definition.name); });
    if (loaded.routes.empty()) {
        std::cerr << fmt::format("the route \"{}\" does not exist{}\n", options.route, config::did_you_mean(options.route, names));
        return exit_bad_input;
    }
    boost::json::value resolved = resolved_options(loaded);
    secret_mask{loaded.secrets}.apply(resolved);
    return write_text("-", indented_json(resolved, "\n") + '\n') ? exit_done : exit_failed;
}

}  // namespace mqb::host
