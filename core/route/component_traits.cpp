#include "core/route/component_traits.hpp"

#include "core/route/component_description.hpp"
#include "core/text/lenient_json.hpp"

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

bool has_options(const boost::json::value& expected, std::string_view config) {
    const boost::json::value options = lenient::parse(config);
    return expected.is_object() && std::ranges::all_of(expected.get_object(), [&](const boost::json::key_value_pair& option) {
               const boost::json::value* const actual = options.is_object() ? options.get_object().if_contains(option.key()) : nullptr;
               return actual != nullptr && *actual == option.value();
           });
}

bool condition_holds(const boost::json::value& condition, std::string_view config) {
    if (!condition.is_object()) return condition == true;
    const boost::json::value* const required = condition.get_object().if_contains("if");
    const boost::json::value* const excluded = condition.get_object().if_contains("unless");
    return (required == nullptr || has_options(*required, config)) && (excluded == nullptr || !has_options(*excluded, config));
}

component_traits traits_for(std::string_view type, const component_description& description, std::span<const released_traits> released,
                            std::string_view config) {
    if (description.written_traits) return read_traits(*description.written_traits, config);
    const auto entry = std::ranges::find(released, type, &released_traits::type);
    return entry == released.end() ? component_traits{} : read_traits(lenient::parse(entry->traits), config);
}

}  // namespace

component_traits read_traits(const boost::json::value& written, std::string_view config) {
    const auto holds = [&](std::string_view key) { return condition_holds(lenient::member(written, key), config); };
    const auto is_true = [&](std::string_view key) { return lenient::member(written, key) == true; };
    const auto text = [&](std::string_view key) { return lenient::text(written, key); };
    component_traits traits;
    traits.sides_differ = text("sides_differ");
    traits.warning = text("warning");
    traits.keeps_payload = holds("keeps_payload");
    traits.filters = holds("filters");
    traits.transforms = holds("transforms");
    if (const std::string option = text("enriches"); !option.empty() || holds("enriches")) traits.enriches = option;
    traits.writes_metadata = holds("writes_metadata");
    traits.splits = holds("splits");
    traits.retries = holds("retries");
    traits.takes_failures = holds("takes_failures");
    traits.counts = holds("counts");
    traits.single_writer = holds("single_writer");
    traits.holds_windows = holds("holds_windows");
    if (const boost::json::value& options = lenient::member(written, "replay_options"); options.is_object())
        traits.replay_options = boost::json::serialize(options);
    traits.id_option = text("id_option");
    traits.lease_option = text("lease_option");
    traits.process_scope_option = text("process_scope_option");
    traits.holds_messages = holds("holds_messages");
    traits.refuses_when = text("refuses_when");
    traits.refuses_on_error = text("refuses_on_error");
    traits.takes_span_attributes = is_true("takes_span_attributes");
    traits.connects = is_true("connects");
    traits.in_comparison = text("in_comparison");
    traits.in_memory = holds("in_memory");
    traits.channel_option = text("channel_option");
    traits.channel_scheme = text("channel_scheme");
    traits.broadcasts = holds("broadcasts");
    traits.pair_option = text("pair_option");
    if (lenient::member(written, "forwards").is_array()) traits.forwards = lenient::texts(written, "forwards");
    traits.uses_state_directory = is_true("uses_state_directory");
    return traits;
}

component_traits step_traits(std::string_view type, const CustomMiddlewareFactory& types) {
    return traits_for(type, description_of(types.find(type)), released_steps, "{}");
}

component_traits step_traits(const middleware_definition& step, const CustomMiddlewareFactory& types) {
    const auto factory = step.made_by ? step.made_by : types.find(step.type);
    return traits_for(step.type, description_of(factory), released_steps, step.config);
}

component_traits endpoint_traits(const endpoint_definition& endpoint, const CustomEndpointFactory& types) {
    return traits_for(endpoint.type, description_of(types.find(endpoint.type)), released_endpoints, endpoint.config);
}

component_traits store_traits(const endpoint_definition& store, const store_factory& factory) {
    return traits_for(store.type, description_of(factory.schema()), released_stores, store.config);
}

}  // namespace mqb::core
