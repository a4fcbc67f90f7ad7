#include "host/config/duration.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/scalar.hpp"
#include "host/config/schema.hpp"
#include "host/loading/factories.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/plans/loaded_routes.hpp"
#include "host/tools/authoring/commands.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/describe/examples.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

namespace mqb::host {

namespace {

std::string starter_value(const config::property& field, const std::string& type, const std::string& name) {
    if (field.what.suggested) return config::json_string(*field.what.suggested);
    if (field.what.types == config::is_bool) return "true";
    if (field.what.standard) return config::written_default(field.what);
    if (field.what.duration_step_ms != 0) return R"("1m")";
    if (!field.what.takes(config::is_string)) return "1";
    if (!field.what.choices.empty()) return config::json_string(field.what.choices.front());
    if (field.what.uri == "driver") return config::json_string(type + "://localhost");
    return config::json_string(field.name == "url" ? "localhost" : name);
}

// Chooses the options that a generated endpoint sets, by marking them as required.
class starter_endpoint {
public:
    starter_endpoint(const core::endpoint_factory& factory, config::schema of, std::string type, std::string name, core::side which)
        : factory_(factory), of_(std::move(of)), type_(std::move(type)), name_(std::move(name)), which_(which) {
        for (config::property& one : of_.properties)
            one.is_required = is_shown(one) &&
                              (one.is_required || one.what.uri == "authority" || one.what.uri == "path" || one.what.suggested.has_value());
        // A destination defaults to the route's name, which would make a route between two topics read its own output.
        const auto destination = std::ranges::find_if(of_.properties, [](const auto& one) { return one.what.address.starts_with("name"); });
        if (destination != of_.properties.end() && is_shown(*destination)) destination->is_required = true;
        add_missing();
        for (config::property& one : of_.properties) {
            if (one.is_required || !is_shown(one) || (one.name != "group_id" && one.name != "group" && one.name != "ack") || is_reliable())
                continue;
            one.is_required = true;
            one.is_required = is_reliable();
        }
    }

    // The options that are set, and then, as comments, the first few that select or configure a mode.
    [[nodiscard]] std::string yaml() const {
        constexpr int max_modes = 6;
        int modes = 0;
        std::string set, others;
        for (const config::property& one : of_.properties) {
            if (!is_shown(one)) continue;
            if (one.is_required) {
                set += line(one.name + ": " + starter_value(one, type_, name_), one.what);
            } else if (is_about_mode(one) && modes < max_modes) {
                others += comments(one, "# ");
                ++modes;
            }
        }
        others += "        # All options: mqbridge describe " + type_ + '\n';
        const bool is_lossy = capabilities() && !is_reliable();
        return "      " + type_ + (is_lossy ? ":  # at most once with these options: a crash can lose messages\n" : ":\n") + set + others;
    }

private:
    [[nodiscard]] bool is_shown(const config::property& one) const { return (one.what.sides & which_) != 0 && !one.what.is_deprecated; }

    // An enumeration, or a block that is named after a value of one.
    [[nodiscard]] bool is_about_mode(const config::property& option) const {
        const auto selects_it = [&](const config::property& other) { return std::ranges::count(other.what.choices, option.name) != 0; };
        const bool is_block = !option.what.properties.empty();
        return !option.what.choices.empty() || (is_block && std::ranges::any_of(of_.properties, selects_it));
    }

    [[nodiscard]] core::result<core::promises> capabilities() const {
        std::string json;
        for (const config::property& one : of_.properties)
            if (one.is_required) json += (json.empty() ? "" : ",") + config::json_string(one.name) + ':' + starter_value(one, type_, name_);
        return factory_.promise('{' + json + '}', which_);
    }

    [[nodiscard]] bool is_reliable() const {
        const auto has = capabilities();
        return has && (which_ == core::consumer_side ? has->has(core::promises::acknowledges) : !has->has(core::promises::unconfirmed));
    }

    // A schema cannot express conditional requirements, but the plugin's error names the option that is missing.
    void add_missing() {
        for (auto has = capabilities(); !has; has = capabilities()) {
            const auto missing = std::ranges::find_if(of_.properties, [&](const config::property& one) {
                return is_shown(one) && !one.is_required && has.error().text.find(one.name) != std::string::npos;
            });
            if (missing == of_.properties.end()) return;
            missing->is_required = true;
        }
    }

    [[nodiscard]] static std::string line(const std::string& option, const config::schema& what) {
        std::string text = what.description.substr(0, what.description.find('\n'));
        if (!what.choices.empty()) text += fmt::format("{}One of: {}.", text.empty() ? "" : " ", fmt::join(what.choices, ", "));
        return text.empty() ? "        " + option + '\n' : fmt::format("        {:34} # {}\n", option, text);
    }

    [[nodiscard]] std::string comments(const config::property& one, const std::string& prefix) const {
        if (!is_shown(one)) return {};
        const bool is_block = !one.what.properties.empty();
        std::string out =
            line(prefix + one.name + ':' + (one.what.standard && !is_block ? ' ' + config::written_default(one.what) : ""), one.what);
        for (const config::property& inner : one.what.properties) out += comments(inner, prefix + "  ");
        return out;
    }

    const core::endpoint_factory& factory_;
    config::schema of_;
    std::string type_, name_;
    core::side which_;
};

constexpr const char* starter_steps = R"(    # steps:                               # run from top to bottom
    #   - filter: id > 0
)";

constexpr const char* starter_test = R"(
tests:
  - name: a message is delivered
    input:
      - payload: {id: 1}
    expect:
      sent:
        output:
          - payload: {id: 1}
)";

// None after an error was printed.
std::optional<std::string> starter_side(const new_route_options& options, core::side which, loading::plugin_catalogue& catalogue) {
    const bool is_input = which == core::consumer_side;
    const std::string& type = is_input ? options.from : options.to;
    const std::string_view side = is_input ? "input" : "output";
    const auto refuse = [&](const std::string& problem) {
        std::cerr << (is_input ? "--from: " : "--to: ") << problem << '\n';
        return std::nullopt;
    };
    config::known_types built_in;
    add_built_in(built_in);
    for (const char* name : replaceable_endpoints)
        if (type == name && !catalogue.find_endpoint(name)) look_up({{name}, {}, {}}, catalogue, built_in);
    if (built_in.endpoints.find(type)) {
        std::cerr << "new route: \"" << type << "\" is built in; start with a plugin's endpoint, such as file, and replace it\n";
        return std::nullopt;
    }
    const auto factory = catalogue.find_endpoint(type);
    if (!factory && standard_stream_side(type) == which) return "      " + type + ": {}\n";
    if (!factory) return refuse(config::unknown_type_text("endpoint", type, factory.error().text));
    const auto schema = config::read_schema((*factory)->schema());
    if (!schema) return refuse(schema.error().text);
    if (((*factory)->sides() & which) == 0) return refuse(fmt::format("{} cannot be used as an {}", type, side));
    const boost::json::value* const example = find_example(**schema, type, which);
    if (!example) return starter_endpoint{**factory, **schema, type, options.name + (is_input ? "_in" : "_out"), which}.yaml();
    return example_yaml("      ", type, *example) + fmt::format("        # More options: mqbridge describe {} --{}\n", type, side);
}

loaded_routes load_text(const std::string& text, const plugin_options& plugins) {
    load_options source;
    source.texts.emplace_back("new.yaml", text);
    return load_routes_with({}, plugins, source);
}

// Behind a capture, a file of payloads is refused, because it cannot mark a delete.
std::string with_fitting_format(const std::string& route, const new_route_options& options) {
    if (options.to != "file" || !load_text(route, options.plugins).found.has_errors()) return route;
    const std::string with_metadata = route + "        format: envelope_json              # keeps the operation of each change\n";
    return load_text(with_metadata, options.plugins).found.has_errors() ? route : with_metadata;
}

// A route that can lose messages says so.
std::string route_file_text(const std::string& route, const plugin_options& plugins) {
    std::string text = route;
    const loaded_routes loaded = load_text(text, plugins);
    const std::optional<config::guarantee> guarantee = loaded.routes.empty() ? std::nullopt : loaded.routes.front().has;
    if (guarantee && guarantee->how == config::delivery::at_most_once)
        text += fmt::format("    # A crash can lose messages: {}.\n    require: [at_most_once]\n", guarantee->weakness);
    return text + starter_test;
}

}  // namespace

int new_route(const new_route_options& options) {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) || c == '_' || c == '-'; };
    if (!std::isalpha(static_cast<unsigned char>(options.name[0])) || !std::ranges::all_of(options.name, is_plain)) {
        std::cerr << "new route: the name must start with a letter and contain only letters, digits, _ and -\n";
        return exit_bad_input;
    }
    loading::plugin_catalogue catalogue = open_catalogue(options.plugins);
    const std::optional<std::string> input = starter_side(options, core::consumer_side, catalogue);
    if (!input) return exit_bad_input;
    const std::optional<std::string> output = starter_side(options, core::publisher_side, catalogue);
    if (!output) return exit_bad_input;
    const std::string route = fmt::format("routes:\n  {}:\n    input:\n{}{}    output:\n{}", options.name, *input, starter_steps, *output);
    const std::string text = route_file_text(with_fitting_format(route, options), options.plugins);
    const std::string file = options.file.empty() ? options.name + ".yaml" : options.file;
    if (std::error_code unknown; std::filesystem::exists(file, unknown))
        return std::cerr << file << ": already exists and was not changed\n", exit_failed;
    if (!write_text(file, text)) return exit_failed;
    if (file != "-")
        std::cout << "created " << file << "; set your addresses in it, then run:\n  mqbridge check " << file << " && mqbridge test "
                  << file << '\n';
    return exit_done;
}

}  // namespace mqb::host
