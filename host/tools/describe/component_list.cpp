#include "host/tools/describe/component_list.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/option_text.hpp"
#include "host/runtime/type_lookup.hpp"
#include "host/tools/describe/examples.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace mqb::host {

namespace {

using loading::offer_kind;

struct listed_component {
    loading::offer offer;
    std::string summary;
    std::vector<std::string> aliases = {};
};

std::string component_summary(std::string_view schema) {
    const core::component_description& description = core::description_of(schema);
    if (!description.summary.empty()) return description.summary;
    std::string text = config::member_text(description.schema, "description");
    if (const std::size_t stop = text.find(". "); stop != std::string::npos) text.resize(stop + 1);
    return text.substr(0, text.find('\n'));
}

template <class Factory>
void list_built_in(const core::factory_registry<Factory>& registry, offer_kind kind, std::vector<listed_component>& components) {
    for (const std::string& name : registry.names()) {
        const auto factory = registry.find(name);
        components.push_back({{kind, name, factory->sides()}, component_summary(factory->schema())});
    }
}

// Empty if the name cannot be used, as when two files offer it.
std::string offered_schema(const loading::offer& offer, loading::plugin_catalogue& catalogue) {
    const auto schema_of = [](const auto& factory) { return factory ? std::string{(*factory)->schema()} : std::string{}; };
    switch (offer.kind) {
        case offer_kind::endpoint: return schema_of(catalogue.find_endpoint(offer.name));
        case offer_kind::middleware: return schema_of(catalogue.find_middleware(offer.name));
        case offer_kind::handler: return schema_of(catalogue.find_handler(offer.name));
        case offer_kind::store: return schema_of(catalogue.find_store(offer.name));
        case offer_kind::format: break;
    }
    return {};
}

// Names that share a surface are aliases, and so are stores with the same options.
void list_offers(const loading::catalogue_entry& file, loading::plugin_catalogue& catalogue, std::vector<listed_component>& components) {
    std::map<std::pair<offer_kind, std::string>, std::size_t> index_by_schema;
    for (loading::offer offer : file.offers) {
        const std::string schema = offered_schema(offer, catalogue);
        if (offer.kind == offer_kind::store) offer.name += "://";
        const bool may_be_alias = offer.kind == offer_kind::store || core::description_of(schema).has_surface;
        const auto [first, is_new] = index_by_schema.try_emplace(std::pair{offer.kind, schema}, components.size());
        if (may_be_alias && !is_new)
            components[first->second].aliases.push_back(offer.name);
        else
            components.push_back({offer, offer.kind == offer_kind::format ? offer.extensions : component_summary(schema)});
    }
}

void list_standard_streams(std::vector<listed_component>& components) {
    const auto has_endpoint = [&](std::string_view name) {
        return std::ranges::any_of(
            components, [&](const listed_component& each) { return each.offer.kind == offer_kind::endpoint && each.offer.name == name; });
    };
    for (const char* const name : {"stdin", "stdout"}) {
        const std::uint32_t side = standard_stream_side(name);
        if (has_endpoint("file") && !has_endpoint(name))
            components.push_back({{offer_kind::endpoint, name, side}, standard_stream_summary(side)});
    }
}

std::string component_lines(const std::vector<listed_component>& components, offer_kind kind) {
    constexpr std::array sides{"", "in", "out", "in out"};
    std::string lines;
    for (const listed_component& component : components) {
        if (component.offer.kind != kind) continue;
        lines += fmt::format("  {:20} {:7} {}", component.offer.name, sides.at(component.offer.sides & 3U), component.summary);
        if (!component.aliases.empty())
            lines += fmt::format("{}(also {})", component.summary.empty() ? "" : " ", fmt::join(component.aliases, ", "));
        lines.erase(lines.find_last_not_of(' ') + 1);
        lines += '\n';
    }
    return lines;
}

std::string titled_lines(std::string_view title, const std::string& lines) {
    return lines.empty() ? "" : fmt::format("{}:\n{}\n", title, lines);
}

std::string test_statement(const std::string& tested) {
    if (tested == "real_server") return "tested against a real server";
    if (tested == "partly") return "tested against real servers of only some of its systems";
    if (tested == "stand_in") return "tested only against a stand-in";
    if (tested == "never") return "never tested against a real server";
    if (tested == "not_applicable") return "needs no server";
    return tested.empty() ? "tests not stated" : "tested: " + tested;
}

}  // namespace

std::string plugin_statements(const loading::catalogue_entry& file) {
    const std::string host = file.oldest_host.empty() ? "oldest host not stated" : "host " + file.oldest_host + " or later";
    return host + ", " + test_statement(file.tested);
}

std::string component_list(const std::vector<loading::catalogue_entry>& files, loading::plugin_catalogue& catalogue) {
    config::known_types built_in;
    add_built_in(built_in);
    for (const char* name : replaceable_endpoints)
        if (!catalogue.find_endpoint(name)) look_up({{name}, {}, {}}, catalogue, built_in);
    for (const char* name : replaceable_steps)
        if (!catalogue.find_middleware(name)) look_up({{}, {name}, {}}, catalogue, built_in);
    std::vector<listed_component> components;
    list_built_in(built_in.endpoints, offer_kind::endpoint, components);
    list_built_in(built_in.middlewares, offer_kind::middleware, components);
    std::string plugins;
    std::string problems;
    for (const loading::catalogue_entry& file : files) {
        if (file.state == loading::file_state::shadowed) {
            problems += fmt::format("  {}: {}\n", file.file.string(), file.why);
            continue;
        }
        if (file.state != loading::file_state::ok)
            problems += fmt::format("  {}: {}: {}\n", file.file.string(), loading::to_text(file.state), file.why);
        if (file.state == loading::file_state::unusable) continue;
        list_offers(file, catalogue, components);
        plugins += fmt::format("  {:28} {}\n", file.name + ' ' + file.version, plugin_statements(file));
    }
    list_standard_streams(components);
    std::ranges::sort(components, {}, [](const listed_component& each) { return each.offer.name; });
    std::string text = titled_lines("Endpoints", component_lines(components, offer_kind::endpoint));
    text += titled_lines("Steps", component_lines(components, offer_kind::middleware));
    text += titled_lines("Handlers", component_lines(components, offer_kind::handler));
    text += titled_lines("Stores", component_lines(components, offer_kind::store));
    text += titled_lines("Format plugins", component_lines(components, offer_kind::format));
    text += titled_lines("Plugins", plugins);
    text += titled_lines("Problems", problems);
    return text + "`mqbridge describe NAME` shows an example and the options. --all lists the plugin files.\n";
}

}  // namespace mqb::host
