#include "host/cli/commands/commands.hpp"
#include "host/cli/commands/route_tools.hpp"
#include "host/config/scalar.hpp"
#include "host/config/schema.hpp"
#include "host/loading/factories.hpp"

#include <filesystem>
#include <iostream>

namespace mqb::host {

namespace {

std::string starter_value(const config::property& field, const std::string& type, const std::string& name) {
    if (field.what.suggested) return config::json_string(*field.what.suggested);
    if (field.what.standard) return *field.what.standard;
    if (!field.what.takes(config::is_string)) return "1";
    if (!field.what.choices.empty()) return config::json_string(field.what.choices.front());
    return config::json_string(field.what.uri == "driver" ? type + "://localhost" : field.name == "url" ? "localhost" : name);
}

// What it needs has a value to begin with; all that it may have besides is a comment.
std::string starter_fields(const core::endpoint_factory& factory, config::schema of, const std::string& type, const std::string& name,
                           core::side which) {
    std::erase_if(of.properties, [&](const config::property& one) { return (one.what.sides & which) == 0 || one.what.is_deprecated; });
    for (config::property& one : of.properties)
        one.is_required |= one.what.uri == "authority" || one.what.uri == "path" || one.what.suggested.has_value();
    // What a schema cannot say the plugin does: it names a field that it misses.
    for (bool has_grown = true; has_grown;) {
        std::string json;
        for (const config::property& one : of.properties)
            if (one.is_required) json += (json.empty() ? "" : ",") + config::json_string(one.name) + ':' + starter_value(one, type, name);
        const auto said = factory.promise('{' + json + '}', which);
        const auto missed = std::ranges::find_if(of.properties, [&](const config::property& one) {
            return !said && !one.is_required && said.error().text.find(one.name) != std::string::npos;
        });
        has_grown = missed != of.properties.end();
        if (has_grown) missed->is_required = true;
    }
    std::string needed, others;
    for (const config::property& one : of.properties) {
        std::string line =
            one.is_required ? one.name + ": " + starter_value(one, type, name) : "# " + one.name + ": " + one.what.standard.value_or("");
        line.resize(std::max<std::size_t>(line.size(), 34), ' ');
        (one.is_required ? needed : others) +=
            "        " + line + " # " + one.what.description.substr(0, one.what.description.find('\n')) + '\n';
    }
    return "      " + type + ":\n" + needed + others;
}

constexpr const char* starter_rest = R"(      middlewares:                         # a message passes them from the bottom up
        - retry: {max_attempts: 5}

tests:
  - name: a message arrives although the output fails once
    input:
      - payload: {id: 1}
    mocks:
      output:
        - {fail: retryable, times: 1}
    expect:
      sent:
        output:
          - payload: {id: 1}
      settled: [delivered]
)";

}  // namespace

int new_route(const new_route_options& options) {
    const auto is_plain = [](unsigned char c) { return std::isalnum(c) || c == '_' || c == '-'; };
    if (!std::isalpha(static_cast<unsigned char>(options.name[0])) || !std::ranges::all_of(options.name, is_plain)) {
        std::cerr << "new route: a name is a letter and then letters, digits, _ and -\n";
        return exit_bad_input;
    }
    loading::plugin_catalogue catalogue = open_catalogue(options.plugins);
    std::string text = "routes:\n  " + options.name + ":\n";
    for (const core::side which : {core::consumer_side, core::publisher_side}) {
        const bool is_input = which == core::consumer_side;
        const std::string& type = is_input ? options.from : options.to;
        const auto factory = catalogue.find_endpoint(type);
        const auto schema = config::read_schema(factory ? (*factory)->schema() : "{}");
        if (!factory || !schema || ((*factory)->sides() & which) == 0) {
            std::cerr << (is_input ? "--from: " : "--to: ")
                      << (!factory  ? factory.error().text
                          : !schema ? schema.error().text
                                    : type + " has no such side")
                      << '\n';
            return exit_bad_input;
        }
        text += (is_input ? "    input:\n" : "    output:\n") +
                starter_fields(**factory, **schema, type, options.name + (is_input ? "_in" : "_out"), which);
    }
    const std::string file = options.file.empty() ? options.name + ".yaml" : options.file;
    if (std::error_code unknown; std::filesystem::exists(file, unknown)) return std::cerr << file << ": is there already\n", exit_failed;
    if (!write_text(file, text + starter_rest)) return exit_failed;
    if (file != "-")
        std::cout << "made " << file << "; put your addresses into it, then:\n  mqbridge check " << file << " && mqbridge test " << file
                  << '\n';
    return exit_done;
}

}  // namespace mqb::host
