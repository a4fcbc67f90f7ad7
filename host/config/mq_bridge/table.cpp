#include "host/config/mq_bridge/table.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace mqb::config {

extern const std::string_view mq_bridge_table_json;

}  // namespace mqb::config

namespace mqb::config::mq_bridge {

namespace {

using component_map = std::map<std::string, component, std::less<>>;

constexpr std::uint32_t both_sides = core::consumer_side | core::publisher_side;
constexpr std::pair<std::string_view, conversion> conversion_keys[] = {{"keep", conversion::rename},
                                                                       {"rename", conversion::rename},
                                                                       {"credentials", conversion::credential},
                                                                       {"seconds", conversion::seconds},
                                                                       {"negate", conversion::negate},
                                                                       {"milliseconds", conversion::milliseconds},
                                                                       {"choose", conversion::choose},
                                                                       {"drop", conversion::drop},
                                                                       {"blocks", conversion::block},
                                                                       {"inputs", conversion::inputs},
                                                                       {"outputs", conversion::outputs},
                                                                       {"output_maps", conversion::output_map},
                                                                       {"conditions", conversion::condition},
                                                                       {"expressions", conversion::expression},
                                                                       {"message_keys", conversion::message_key}};

const boost::json::object& table_root() {
    static const boost::json::value root = boost::json::parse(mq_bridge_table_json);
    return root.as_object();
}

std::string string_at(const boost::json::object& map, std::string_view key) {
    const boost::json::value* const value = map.if_contains(key);
    return value ? value->as_string().c_str() : "";
}

const boost::json::array& array_at(const boost::json::object& map, std::string_view key) {
    static const boost::json::array none;
    const boost::json::value* const value = map.if_contains(key);
    return value ? value->as_array() : none;
}

void add_options(const boost::json::value& listed, conversion how, std::uint32_t sides, component& into) {
    if (listed.is_array()) {
        for (const boost::json::value& name : listed.get_array())
            into.options.push_back({name.as_string().c_str(), how, name.as_string().c_str(), sides});
        return;
    }
    const bool keeps_name = how == conversion::choose || how == conversion::block;
    for (const auto& member : listed.as_object()) {
        const std::string name{member.key()};
        into.options.push_back({name, how, keeps_name ? name : member.value().as_string().c_str(), sides, &member.value()});
    }
}

void add_section(const boost::json::object& section, std::uint32_t sides, component& into) {
    for (const boost::json::value& name : array_at(section, "include"))
        add_section(table_root().at("shared").at(name.as_string()).as_object(), sides, into);
    for (const auto& [key, how] : conversion_keys)
        if (const boost::json::value* const listed = section.if_contains(key)) add_options(*listed, how, sides, into);
    for (const boost::json::value& body : array_at(section, "rules")) into.rules.push_back({&body.as_object(), sides});
    for (option& known : into.options)
        known.is_structured |= known.how == conversion::block || std::ranges::contains(array_at(section, "structured"), known.name.c_str());
    into.needs_store |= section.contains("needs_store");
    if (const boost::json::value* const input = section.if_contains("input")) add_section(input->as_object(), core::consumer_side, into);
    if (const boost::json::value* const output = section.if_contains("output"))
        add_section(output->as_object(), core::publisher_side, into);
}

component read_component(const boost::json::object& section) {
    component result;
    add_section(section, both_sides, result);
    if (section.contains("holds")) result.held_side = string_at(section, "holds") == "inputs" ? core::consumer_side : core::publisher_side;
    result.shorthand = string_at(section, "shorthand");
    result.group_key = string_at(section, "group_key");
    result.position = string_at(section, "position");
    result.is_without_effect = section.contains("without_effect");
    return result;
}

component_map read_components(std::string_view kind) {
    component_map all;
    for (const auto& member : table_root().at(kind).as_object()) {
        const component& added = all[std::string{member.key()}] = read_component(member.value().as_object());
        for (const boost::json::value& alias : array_at(member.value().as_object(), "aliases")) all[alias.as_string().c_str()] = added;
    }
    return all;
}

const component* find_component(const component_map& all, std::string_view name) {
    const auto found = all.find(name);
    return found == all.end() ? nullptr : &found->second;
}

}  // namespace

std::vector<std::string> component::names() const {
    std::vector<std::string> all;
    all.reserve(options.size());
    for (const option& known : options) all.push_back(known.name);
    return all;
}

const option* component::find(std::string_view name) const noexcept {
    const auto found = std::ranges::find(options, name, &option::name);
    return found == options.end() ? nullptr : &*found;
}

const component& file_settings() {
    static const component settings = read_component(table_root().at("file").as_object());
    return settings;
}

const component& route_keys() {
    static const component keys = read_component(table_root().at("route").as_object());
    return keys;
}

const component& block_named(std::string_view name) {
    static const component_map blocks = read_components("blocks");
    return blocks.at(std::string{name});
}

const component* find_endpoint(std::string_view type) {
    static const component_map endpoints = read_components("endpoints");
    return find_component(endpoints, type);
}

const component* find_middleware(std::string_view type) {
    static const component_map middlewares = read_components("middlewares");
    return find_component(middlewares, type);
}

std::string with_replacements(std::string_view text, std::string_view name) {
    const boost::json::object& replacements = table_root().at("replacements").at(name).as_object();
    std::string result;
    for (const char& character : text) {
        const boost::json::value* const replacement = replacements.if_contains(std::string_view{&character, 1});
        if (replacement)
            result += replacement->as_string().c_str();
        else
            result += character;
    }
    return result;
}

}  // namespace mqb::config::mq_bridge
