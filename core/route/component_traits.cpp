#include "core/route/component_traits.hpp"

#include "core/route/parsed_schema.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <span>

namespace mqb::core {

namespace {

struct released_traits {
    std::string_view type;
    std::string_view traits;
};

// The plugins that were released before the keyword existed. Their binaries keep working, so these tables never change.
constexpr auto released_steps = std::to_array<released_traits>({
    {"cache", R"({"enriches": "get"})"},
    {"compression", R"({"sides_differ": "decompresses on an input and compresses on an output"})"},
    {"connect", R"({"writes_metadata": true})"},
    {"encryption", R"({"sides_differ": "decrypts on an input and encrypts on an output"})"},
    {"json_schema", R"({"keeps_payload": true})"},
    {"otel", R"({"keeps_payload": true})"},
    {"schema_registry", R"({"sides_differ": "decodes on an input and encodes on an output"})"},
    {"split", R"({"splits": true})"},
    {"unique_id", R"({"id_option": "id"})"},
    {"unpack", R"({"splits": true, "writes_metadata": true})"},
    {"window", R"({"holds_windows": true, "in_memory": {"if": {"in_memory": true}}, "replay_options": {"on_drain": "keep"}})"},
});
constexpr std::string_view released_channel =
    R"({"channel_option": "topic", "channel_scheme": "memory", "broadcasts": {"if": {"subscribe_mode": true}}})";
constexpr auto released_endpoints = std::to_array<released_traits>({{"memory", released_channel}, {"stream_buffer", released_channel}});
constexpr auto released_stores = std::to_array<released_traits>({{"memory", R"({"in_memory": true})"}});

boost::json::object object_in(std::string_view json) {
    boost::system::error_code invalid;
    boost::json::value parsed = boost::json::parse(json, invalid);
    return parsed.is_object() ? std::move(parsed.get_object()) : boost::json::object{};
}

boost::json::object declared_traits(std::string_view type, std::string_view schema, std::span<const released_traits> released) {
    if (const boost::json::object* const keywords = parsed_schema(schema).if_object()) {
        const boost::json::value* const traits = keywords->if_contains("x-mqb-traits");
        if (traits != nullptr && traits->is_object()) return traits->get_object();
    }
    const auto entry = std::ranges::find(released, type, &released_traits::type);
    return entry == released.end() ? boost::json::object{} : object_in(entry->traits);
}

// A trait whose value has the wrong type counts as absent, like an unknown keyword.
class trait_reader {
public:
    trait_reader(boost::json::object traits, std::string_view config) : traits_(std::move(traits)), config_(config) {}

    [[nodiscard]] std::string text(std::string_view key) const {
        const boost::json::value* const trait = traits_.if_contains(key);
        return trait != nullptr && trait->is_string() ? std::string{trait->get_string()} : std::string{};
    }

    [[nodiscard]] std::string object_text(std::string_view key) const {
        const boost::json::value* const trait = traits_.if_contains(key);
        return trait != nullptr && trait->is_object() ? boost::json::serialize(*trait) : std::string{};
    }

    [[nodiscard]] bool holds(std::string_view key) const {
        const boost::json::value* const trait = traits_.if_contains(key);
        if (trait == nullptr || !trait->is_object()) return trait != nullptr && *trait == true;
        const boost::json::value* const required = trait->get_object().if_contains("if");
        const boost::json::value* const excluded = trait->get_object().if_contains("unless");
        return (required == nullptr || has_options(*required)) && (excluded == nullptr || !has_options(*excluded));
    }

private:
    [[nodiscard]] bool has_options(const boost::json::value& expected) const {
        const boost::json::object options = object_in(config_);
        return expected.is_object() && std::ranges::all_of(expected.get_object(), [&](const boost::json::key_value_pair& option) {
                   const boost::json::value* const actual = options.if_contains(option.key());
                   return actual != nullptr && *actual == option.value();
               });
    }

    boost::json::object traits_;
    std::string_view config_;
};

component_traits read_traits(boost::json::object declared, std::string_view config) {
    const trait_reader reader{std::move(declared), config};
    component_traits traits;
    traits.sides_differ = reader.text("sides_differ");
    traits.warning = reader.text("warning");
    traits.keeps_payload = reader.holds("keeps_payload");
    traits.filters = reader.holds("filters");
    traits.transforms = reader.holds("transforms");
    if (const std::string option = reader.text("enriches"); !option.empty() || reader.holds("enriches")) traits.enriches = option;
    traits.writes_metadata = reader.holds("writes_metadata");
    traits.splits = reader.holds("splits");
    traits.retries = reader.holds("retries");
    traits.takes_failures = reader.holds("takes_failures");
    traits.counts = reader.holds("counts");
    traits.single_writer = reader.holds("single_writer");
    traits.holds_windows = reader.holds("holds_windows");
    traits.replay_options = reader.object_text("replay_options");
    traits.id_option = reader.text("id_option");
    traits.lease_option = reader.text("lease_option");
    traits.process_scope_option = reader.text("process_scope_option");
    traits.holds_messages = reader.holds("holds_messages");
    traits.refuses_when = reader.text("refuses_when");
    traits.refuses_on_error = reader.text("refuses_on_error");
    traits.in_memory = reader.holds("in_memory");
    traits.channel_option = reader.text("channel_option");
    traits.channel_scheme = reader.text("channel_scheme");
    traits.broadcasts = reader.holds("broadcasts");
    traits.pair_option = reader.text("pair_option");
    return traits;
}

}  // namespace

component_traits step_traits(std::string_view type, const CustomMiddlewareFactory& types) {
    const auto factory = types.find(type);
    return read_traits(declared_traits(type, factory ? factory->schema() : "", released_steps), "{}");
}

component_traits step_traits(const middleware_definition& step, const CustomMiddlewareFactory& types) {
    const auto factory = step.made_by ? step.made_by : types.find(step.type);
    return read_traits(declared_traits(step.type, factory ? factory->schema() : "", released_steps), step.config);
}

component_traits endpoint_traits(const endpoint_definition& endpoint, const CustomEndpointFactory& types) {
    const auto factory = types.find(endpoint.type);
    return read_traits(declared_traits(endpoint.type, factory ? factory->schema() : "", released_endpoints), endpoint.config);
}

component_traits store_traits(const endpoint_definition& store, const store_factory& factory) {
    return read_traits(declared_traits(store.type, factory.schema(), released_stores), store.config);
}

std::optional<std::uint64_t> declared_duration_ms(const endpoint_definition& endpoint, const CustomEndpointFactory& types,
                                                  const std::string& key) {
    std::optional<std::uint64_t> longest;
    for (const nested_definition& part : endpoint.nested)
        if (!part.store) longest = std::max(longest, declared_duration_ms(part.endpoint, types, key));
    const auto factory = types.find(endpoint.type);
    boost::system::error_code absent;
    const boost::json::value* const name = parsed_schema(factory ? factory->schema() : "").find_pointer("/x-mqb-surface/" + key, absent);
    if (name == nullptr || !name->is_string()) return longest;
    const boost::json::object options = object_in(endpoint.config);
    const boost::json::value* const value = options.if_contains(name->get_string());
    if (value == nullptr || !value->is_int64()) return longest;
    return value->get_int64() * (name->get_string().ends_with("_seconds") ? 1000 : 1);
}

}  // namespace mqb::core
