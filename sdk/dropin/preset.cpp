#include "sdk/dropin/preset.hpp"

#include <mqb/support.h>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <memory>
#include <mutex>
#include <stdexcept>
#include <utility>

namespace mqb::dropin {

namespace {

namespace json = boost::json;

// The ABI gives a factory's functions no context, so each preset has a numbered slot with functions of its own.
constexpr std::size_t max_presets = 128;
constexpr std::size_t max_components = 2;

// Immutable and never freed once it is in a slot. The arrays follow `source.components`.
struct preset {
    manifest source;
    const void* support = nullptr;
    std::string support_id;
    std::array<mqb_factory, max_components> targets{};
    std::array<std::string, max_components> schemas;
    std::array<mqb_factory, max_components> factories{};
    std::array<const mqb_factory*, max_components> factory_list{};
    mqb_plugin descriptor{};
};

std::mutex slot_mutex;
std::array<const preset*, max_presets> preset_slots{};

mqb_text abi_text(std::string_view text) { return {text.data(), text.size()}; }
std::string_view text_view(mqb_text text) { return {text.data, text.size}; }

// A manifest writes the time limits as numbers of milliseconds.
std::string command_option(std::string_view key) {
    if (key == "connect_timeout_ms" || key == "request_timeout_ms") key = key.substr(0, key.rfind('_'));
    return std::string{key};
}

std::string wrapped_options(const component& part, std::uint32_t side, std::string_view text) {
    const auto found = part.roles.find(side);
    if (found == part.roles.end()) throw std::runtime_error("this direction (input or output) is not supported");
    if (text.empty()) text = "{}";
    json::parse_options limits;
    limits.max_depth = 256;
    boost::system::error_code error;
    const json::value options = json::parse(text, error, {}, limits);
    if (!options.is_object()) throw std::runtime_error("the options must be a map, with text in UTF-8");
    json::object settings;
    for (const auto& setting : found->second.settings) settings[command_option(setting.key())] = setting.value();
    for (const std::string& name : found->second.forwarded)
        if (const json::value* const value = options.get_object().if_contains(name); value && !value->is_null())
            settings[command_option(name)] = *value;
    // Inserted as text, so that numbers keep their digits.
    std::string wrapped = json::serialize(settings);
    wrapped.pop_back();
    wrapped.append(R"(,"options":)").append(text).append("}");
    return wrapped;
}

// `explain` finds its caller by the address of the call, so the call is changed in place and not copied.
template <class Call>
[[gnu::noinline]] mqb_status pass_on(std::size_t slot, std::size_t index, mqb_status (*mqb_factory::*function)(Call*), Call* call) {
    const preset& plugin = *preset_slots[slot];
    std::string config;
    try {
        config = wrapped_options(plugin.source.components[index], call->side, text_view(call->config));
    } catch (const std::exception& error) {
        call->call.explain(&call->call, MQB_WHOLE_CALL, abi_text(error.what()));
        return MQB_BAD_CONFIG;
    }
    const mqb_text original = std::exchange(call->config, abi_text(config));
    const mqb_status status = (plugin.targets[index].*function)(call);
    call->config = original;
    return status;
}

[[gnu::noinline]] const void* preset_table(std::size_t slot, mqb_text id) {
    const preset& plugin = *preset_slots[slot];
    return text_view(id) == plugin.support_id ? plugin.support : nullptr;
}

struct entry_points {
    mqb_status (*promises)(mqb_promise*);
    mqb_status (*create)(mqb_create*);
    const void* (*table)(mqb_text);
};

template <std::size_t Number>
struct numbered_entry {
    static constexpr std::size_t slot = Number / max_components;
    static constexpr std::size_t index = Number % max_components;
    static mqb_status promises(mqb_promise* call) { return pass_on(slot, index, &mqb_factory::promises, call); }
    static mqb_status create(mqb_create* call) { return pass_on(slot, index, &mqb_factory::create, call); }
    static const void* table(mqb_text id) { return preset_table(slot, id); }
};

template <std::size_t... Numbers>
constexpr std::array<entry_points, sizeof...(Numbers)> list_entries(std::index_sequence<Numbers...>) {
    return {{entry_points{&numbered_entry<Numbers>::promises, &numbered_entry<Numbers>::create, &numbered_entry<Numbers>::table}...}};
}

constexpr auto slot_entries = list_entries(std::make_index_sequence<max_presets * max_components>{});

mqb_factory target_factory(const runner& command, std::uint32_t kind) {
    for (const mqb_factory& factory : command.factories) {
        const bool has_protocol = text_view(factory.schema).find(R"("protocol")") != std::string_view::npos;
        if (factory.kind == kind && text_view(factory.name) == "command" && has_protocol && factory.promises) return factory;
    }
    throw std::runtime_error("needs the plugin command of mqbridge, but another plugin has taken that name; rename its file");
}

// Empty if the key has no object.
json::object object_under(const json::object& parent, const char* key) {
    const json::value* const value = parent.if_contains(key);
    return value && value->is_object() ? value->get_object() : json::object();
}

void check_settings(const component& part, const json::object& target_schema) {
    const json::object known = object_under(target_schema, "properties");
    for (const auto& entry : part.roles) {
        std::vector<std::string> names = entry.second.forwarded;
        for (const auto& setting : entry.second.settings) names.emplace_back(setting.key_c_str());
        for (const std::string& name : names)
            if (!known.contains(command_option(name)))
                throw std::runtime_error("a role has the unknown setting \"" + name + "\"; see docs/extend/drop-in-plugins.md");
    }
}

// What the host must assume of any program also holds for this one, unless its schema says otherwise.
std::string schema_with_traits(const component& part, const json::object& target_schema) {
    json::object schema = part.schema;
    json::object traits = object_under(schema, "x-mqb-traits");
    for (const auto& trait : object_under(target_schema, "x-mqb-traits")) traits.emplace(trait.key(), trait.value());
    if (part.kind == MQB_ENDPOINT && (part.sides() & MQB_SIDE_CONSUMER) != 0) traits["uses_state_directory"] = true;
    if (part.kind == MQB_MIDDLEWARE) traits.emplace("connects", true);
    if (!traits.empty()) schema["x-mqb-traits"] = std::move(traits);
    return json::serialize(schema);
}

void add_factory(preset& made, const runner& command, const entry_points& entries) {
    const std::size_t index = made.descriptor.factory_count++;
    const component& part = made.source.components.at(index);
    made.targets.at(index) = target_factory(command, part.kind);
    const json::value target_schema = json::parse(text_view(made.targets[index].schema));
    check_settings(part, target_schema.as_object());
    made.schemas[index] = schema_with_traits(part, target_schema.as_object());
    mqb_factory& factory = made.factories[index];
    factory.struct_size = sizeof factory;
    factory.kind = part.kind;
    factory.sides = part.sides();
    factory.name = abi_text(made.source.name);
    factory.schema = abi_text(made.schemas[index]);
    factory.promises = entries.promises;
    factory.create = entries.create;
    made.factory_list[index] = &factory;
}

std::unique_ptr<preset> make_preset(const manifest& plugin, const runner& command, std::size_t slot) {
    auto made = std::make_unique<preset>();
    made->source = plugin;
    made->support = command.table(MQB_SUPPORT_PREFIX "command");
    made->support_id = MQB_SUPPORT_PREFIX + plugin.name;
    mqb_plugin& descriptor = made->descriptor;
    descriptor.struct_size = sizeof descriptor;
    descriptor.draft = MQB_ABI_DRAFT;
    descriptor.name = abi_text(made->source.name);
    descriptor.version = abi_text(made->source.version);
    descriptor.licence = abi_text(made->source.licence);
    descriptor.factories = made->factory_list.data();
    descriptor.table = slot_entries.at(slot * max_components).table;
    for (std::size_t index = 0; index < plugin.components.size(); ++index)
        add_factory(*made, command, slot_entries.at(slot * max_components + index));
    return made;
}

}  // namespace

const mqb_plugin* make_plugin(const manifest& plugin, const runner& command) {
    const mqb_factory first_target = target_factory(command, plugin.components.at(0).kind);
    const std::lock_guard lock{slot_mutex};
    for (std::size_t slot = 0; slot < max_presets; ++slot) {
        const preset*& held = preset_slots[slot];
        if (!held) {
            held = make_preset(plugin, command, slot).release();
            return &held->descriptor;
        }
        if (held->source == plugin && held->targets[0].create == first_target.create) return &held->descriptor;
    }
    throw std::runtime_error("exceeds the limit of " + std::to_string(max_presets) + " manifests, each edit included; restart the host");
}

}  // namespace mqb::dropin
