#include "core/schema/component_description.hpp"
#include "host/config/duration.hpp"
#include "host/config/route_options.hpp"
#include "host/config/scalar.hpp"
#include "host/config/schema.hpp"
#include "host/config/validation.hpp"
#include "host/loading/abi_text.hpp"
#include "host/loading/library.hpp"
#include "host/tools/describe/component_page.hpp"
#include "host/tools/describe/examples.hpp"
#include "host/tools/describe/function_page.hpp"
#include "host/tools/describe/option_rows.hpp"

#include "core/expressions/functions.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "core/schema/component_traits.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/describe/commands.hpp"

#include <mqb/service.h>
#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include <iomanip>
#include <iostream>

namespace mqb::host {

namespace {

struct flag_name {
    std::uint32_t flag;
    const char* name;
};
constexpr flag_name flag_names[] = {{core::promises::acknowledges, "acknowledges"},
                                    {core::promises::stable_identity, "stable_identity"},
                                    {core::promises::finite, "finite"},
                                    {core::promises::needs_polling, "needs_polling"},
                                    {core::promises::responds, "responds"},
                                    {core::promises::ordered, "ordered"},
                                    {core::promises::ordered_retry, "ordered_retry"},
                                    {core::promises::concurrent, "concurrent"},
                                    {core::promises::idempotent, "idempotent"},
                                    {core::promises::transactional, "transactional"},
                                    {core::promises::emptied_at_stop, "emptied_at_stop"},
                                    {core::promises::keeps_position, "keeps_position"},
                                    {core::promises::returns_failures, "returns_failures"},
                                    {core::promises::unconfirmed, "unconfirmed"},
                                    {core::promises::exactly_once, "exactly_once"},
                                    {core::promises::redelivers_late, "redelivers_late"},
                                    {core::promises::orders_on_request, "orders_on_request"},
                                    {core::gives_stamps, "gives_stamps"},
                                    {core::commits_stamps, "commits_stamps"}};

std::vector<std::string> names_of(const core::promises& of) {
    std::vector<std::string> out;
    for (const flag_name& f : flag_names)
        if (of.has(f.flag)) out.emplace_back(f.name);
    return out;
}

// What is known about one name, whichever kind it is.
struct subject {
    std::string kind;
    std::string file;  // empty: built in
    std::string schema;
    std::uint32_t sides = 0;
    std::shared_ptr<core::endpoint_factory> endpoint;  // null for a middleware or handler
    std::shared_ptr<loading::plugin_format> format = {};
    component_place place = component_place::endpoint;
};

void print_fields(const config::schema& of, const std::string& prefix, std::uint32_t sides) {
    for (const config::property& p : of.properties) {
        const config::schema& s = p.what;
        if ((s.sides & sides) == 0) continue;
        std::cout << "  " << std::left << std::setw(26) << prefix + p.name << ' ' << std::setw(16) << s.type_text() << ' ';
        std::cout << std::setw(14) << (p.is_required ? "required" : config::written_default(s)) << ' ' << s.description;
        if (!s.choices.empty()) {
            std::cout << " [";
            for (std::size_t i = 0; i < s.choices.size(); ++i) std::cout << (i == 0 ? "" : ", ") << s.choices[i];
            if (s.names_format) std::cout << ", or a format plugin";
            std::cout << ']';
        }
        if (s.sides == core::consumer_side) std::cout << " (input only)";
        if (s.sides == core::publisher_side) std::cout << " (output only)";
        if (s.is_secret) std::cout << " (secret)";
        if (s.is_deprecated) std::cout << " (deprecated)";
        for (const std::string& alias : s.aliases) std::cout << " (alias: " << alias << ')';
        std::cout << '\n';
        print_fields(s, prefix + p.name + '.', sides);
        if (s.items) print_fields(*s.items, prefix + p.name + "[].", sides);
    }
}

// Only where the defaults alone are a configuration.
std::optional<core::promises> default_promises(const subject& of, const config::schema& schema, core::side side) {
    if (!of.endpoint || (of.sides & side) == 0) return std::nullopt;
    config::findings problems;
    std::vector<std::string> secrets;
    const std::string config = config::validation{problems, secrets}.defaults(schema, {{}, "", side});
    if (problems.has_errors()) return std::nullopt;
    const auto promised = of.endpoint->promise(config, side);
    return promised ? std::optional{*promised} : std::nullopt;
}

struct side_name {
    core::side side;
    const char* name;
};
constexpr side_name side_names[] = {{core::consumer_side, "consumer"}, {core::publisher_side, "publisher"}};

// For a component without a surface.
void print_own_options(const config::schema& schema, std::uint32_t sides) {
    if (schema.properties.empty()) return;
    std::cout << "\n  " << std::left << std::setw(26) << "option" << ' ' << std::setw(16) << "type" << ' ' << std::setw(14) << "default"
              << " description\n";
    print_fields(schema, "", sides);
}

// The JSON keeps the name of the plugin interface.
std::string_view kind_text(std::string_view kind) { return kind == "middleware" ? "step" : kind; }

std::string place_text(const subject& of) {
    if (of.kind == "store") return "the value of an option that takes a store";
    if (of.sides == 0) return "a route's handler";
    const std::string sides = of.sides == 3 ? "input and output" : of.sides == core::consumer_side ? "input" : "output";
    if (kind_text(of.kind) != "step") return sides;
    const std::string endpoint = of.sides == 3 ? "input or output" : sides;
    return (of.place == component_place::route_step ? "a step of a route, or of its " : "a step of an ") + endpoint;
}

void print_heading(const describe_options& options, const subject& of, const std::string& summary) {
    const std::string origin = of.kind == "service" ? "a plugin" : of.file.empty() ? "built in" : of.file;
    std::cout << options.name << ": " << kind_text(of.kind) << ", " << origin << '\n';
    if (!summary.empty()) std::cout << summary << '\n';
    if (of.kind != "service") std::cout << "usable as: " << place_text(of) << '\n';
    if (of.format)
        std::cout << "extensions: " << of.format->what.extensions << "\nmedia type: " << loading::view(of.format->table.media_type) << '\n';
}

void print_capabilities(const subject& of, const config::schema& schema) {
    for (const auto& [side, side_text] : side_names) {
        const auto promised = default_promises(of, schema, side);
        if (!promised) continue;
        std::cout << "default capabilities as a " << side_text << ':';
        for (const std::string& flag : names_of(*promised)) std::cout << ' ' << flag;
        std::cout << '\n';
    }
}

std::string summary_of(const subject& of, const config::schema& schema) {
    if (of.place == component_place::standard_stream) return standard_stream_summary(of.sides);
    return schema.description.empty() ? schema.appearance->summary : schema.description;
}

void print(const describe_options& options, const subject& of, const config::schema& schema) {
    const bool has_page = schema.appearance && schema.appearance->is_declared && (of.endpoint || of.kind == "middleware");
    print_heading(options, of, has_page ? summary_of(of, schema) : schema.description);
    if (!has_page || options.all) print_capabilities(of, schema);
    if (!has_page)
        print_own_options(schema, options.sides);
    else
        std::cout << component_page_text({options.name, of.place, of.schema, &schema, of.sides & options.sides, options.all});
}

int describe_route(const describe_options& options) {
    if (options.json) {
        std::cerr << "describe: `mqbridge schema` prints the JSON Schema of routes\n";
        return exit_bad_input;
    }
    std::cout << route_page_text(options.all);
    return exit_done;
}

int describe_function(const describe_options& options) {
    if (!is_function_name(options.name)) {
        std::cerr << options.name << " is not a function" << core::expressions::near_function(options.name) << '\n';
        return exit_bad_input;
    }
    std::cout << function_page(options.name, options.json);
    return exit_done;
}

std::string with_implied_defaults(std::string schema) {
    constexpr std::string_view keyword = R"("x-mqb-implied-default")";
    for (std::size_t at = schema.find(keyword); at != std::string::npos; at = schema.find(keyword, at))
        schema.replace(at, keyword.size(), R"("default")");
    return schema;
}

// Programs read the built-in formats from `enum`, which a plugin's own schema omits because it accepts other names too.
std::string with_built_in_formats(std::string text, const config::schema& schema) {
    for (const config::property& option : schema.properties) {
        if (!option.what.names_format) continue;
        boost::json::value document = boost::json::parse(text);
        boost::json::object& keywords = document.at("properties").at(option.name).as_object();
        keywords["enum"] = boost::json::value_from(option.what.choices);
        keywords["x-mqb-format-plugins"] = true;
        text = boost::json::serialize(document);
    }
    return text;
}

std::string format_members(const subject& of) {
    if (!of.format) return {};
    return ",\"extensions\":" + config::json_string(of.format->what.extensions) +
           ",\"media_type\":" + config::json_string(loading::view(of.format->table.media_type));
}

std::string as_json(const std::string& name, const subject& of, const config::schema& schema) {
    using config::json_string;
    std::string sides, promised;
    for (const auto& [side, side_text] : side_names) {
        if ((of.sides & side) != 0) sides += (sides.empty() ? "" : ",") + json_string(side_text);
        const auto flags = default_promises(of, schema, side);
        if (!flags) continue;
        std::string list;
        for (const std::string& flag : names_of(*flags)) list += (list.empty() ? "" : ",") + json_string(flag);
        promised += (promised.empty() ? "" : ",") + json_string(side_text) + ":[" + list + ']';
    }
    return "{\"name\":" + json_string(name) + ",\"kind\":" + json_string(of.kind) + format_members(of) +
           ",\"file\":" + (of.file.empty() ? "null" : json_string(of.file)) + ",\"sides\":[" + sides + "],\"promises\":{" + promised +
           "},\"common_names\":" + common_names_json(schema, of.sides == 0 ? 3 : of.sides) +
           ",\"schema\":" + (of.schema.empty() ? "{}" : with_built_in_formats(with_implied_defaults(of.schema), schema)) + "}\n";
}

std::optional<std::string> service_schema(const std::string& name, loading::plugin_catalogue& catalogue) {
    if (!catalogue.open_by_name(name).empty()) return std::nullopt;
    const auto* coordinator = static_cast<const mqb_coordinator*>(loading::table_of_open_library(name, MQB_COORDINATOR_ID));
    if (coordinator && MQB_HAS(mqb_coordinator, coordinator, schema))
        return std::string{coordinator->schema.data, coordinator->schema.size};
    const auto* admin = static_cast<const mqb_admin*>(loading::table_of_open_library(name, MQB_ADMIN_ID));
    if (admin && MQB_HAS(mqb_admin, admin, schema)) return std::string{admin->schema.data, admin->schema.size};
    return std::nullopt;
}

// Removes `format:`, `function:`, `step:` or `middleware:` from the name, and returns that kind or nothing.
std::string_view take_kind_prefix(std::string& name) {
    for (const std::string_view kind : {"format", "function", "step", "middleware"}) {
        if (!name.starts_with(std::string{kind} + ':') || name.ends_with("://")) continue;
        name.erase(0, kind.size() + 1);
        return kind == "step" ? "middleware" : kind;
    }
    return {};
}

}  // namespace

int describe(const describe_options& given) {
    describe_options options = given;
    const std::string_view kind = take_kind_prefix(options.name);
    if (kind == "function") return describe_function(options);
    loading::plugin_catalogue catalogue = open_catalogue(options.plugins);
    config::known_types types;
    add_built_in(types);
    const base::url_parts url = base::split_url(options.name);  // NAME:// tells a store from the endpoint of its name
    const std::string scheme = url.has_scheme ? std::string{url.scheme} : options.name;
    look_up({{options.name}, {options.name}, {options.name}, {scheme}}, catalogue, types);
    const auto middleware = types.middlewares.find(options.name);
    const bool has_both_kinds = middleware && catalogue.find_format(options.name);
    const bool shows_format = has_both_kinds && (kind.empty() ? core::description_of(middleware).format_first : kind == "format");
    subject found;
    const bool is_stream =
        standard_stream_side(options.name) != 0 && types.missing_endpoints.contains(options.name) && !types.middlewares.find(options.name);
    if (is_stream) look_up({{"file"}, {}, {}}, catalogue, types);
    if (const auto endpoint = types.endpoints.find(is_stream ? "file" : options.name); endpoint && !(middleware && kind == "middleware")) {
        const auto* plugin = dynamic_cast<const loading::plugin_factory*>(endpoint.get());
        found = {"endpoint", plugin ? plugin->from().file().string() : "", std::string{endpoint->schema()}, endpoint->sides(), endpoint};
        if (is_stream) {
            found.place = component_place::standard_stream;
            found.sides = standard_stream_side(options.name);
        }
    } else if (middleware && !shows_format) {
        const auto* plugin = dynamic_cast<const loading::plugin_factory*>(middleware.get());
        found = {"middleware", plugin ? plugin->from().file().string() : "", std::string{middleware->schema()}, middleware->sides(),
                 nullptr};
        const bool fits_route = core::step_traits(options.name, types.middlewares).sides_differ.empty();
        found.place = fits_route ? component_place::route_step : component_place::endpoint_step;
    } else if (const auto handler = types.handlers.find(options.name)) {
        const auto* plugin = dynamic_cast<const loading::plugin_factory*>(handler.get());
        found = {"handler", plugin ? plugin->from().file().string() : "", std::string{handler->schema()}, 0, nullptr};
    } else if (const auto store = types.stores.find(scheme)) {
        found = {"store", dynamic_cast<const loading::plugin_factory&>(*store).from().file().string(), std::string{store->schema()}, 0,
                 nullptr};
    } else if (const auto format = catalogue.find_format(options.name)) {
        const loading::plugin_format& plugin = **format;
        found = {"format", plugin.from->file().string(), std::string{loading::view(plugin.table.schema)}, plugin.what.sides, nullptr,
                 *format};
    } else if (const auto service = service_schema(options.name, catalogue)) {
        found = {"service", "", *service, 0, nullptr};
    } else if (options.name == "route" && !types.broken_endpoints.contains(options.name)) {
        return describe_route(options);
    } else if (kind.empty() && is_function_name(options.name) && !types.broken_endpoints.contains(options.name)) {
        return describe_function(options);
    } else {
        const bool is_broken = types.broken_endpoints.contains(options.name);
        std::cerr << (is_broken ? types.broken_endpoints : types.missing_endpoints).begin()->second.text << '\n';
        return is_broken ? exit_failed : exit_bad_input;
    }
    if (!kind.empty() && kind != found.kind) {
        std::cerr << options.name << " is not a " << kind_text(kind) << '\n';
        return exit_bad_input;
    }
    if (options.sides != 3 && (options.sides & found.sides) == 0) {
        std::cerr << options.name << (options.sides == core::consumer_side ? " has no input side\n" : " has no output side\n");
        return exit_bad_input;
    }
    const auto schema = config::read_schema(found.schema);
    if (!schema) {
        std::cerr << options.name << ": " << schema.error().text << '\n';
        return exit_failed;
    }
    if (options.json) {
        std::cout << as_json(options.name, found, **schema);
    } else {
        print(options, found, **schema);
        const std::string_view other = kind_text(shows_format || found.endpoint ? "middleware" : "format");
        if (has_both_kinds || (middleware && found.endpoint))
            std::cout << "\n`mqbridge describe " << other << ':' << options.name << "` shows the " << other << " of this name.\n";
        if (is_function_name(options.name))
            std::cout << "\n`mqbridge describe function:" << options.name << "` shows the function of this name.\n";
    }
    return exit_done;
}

}  // namespace mqb::host
