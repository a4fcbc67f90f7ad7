#include "core/schema/component_traits.hpp"

#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::core {

namespace {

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

component_traits traits_for(const component_description& description, std::string_view config) {
    return description.written_traits ? read_traits(*description.written_traits, config) : component_traits{};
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
    traits.single_instance = holds("single_instance");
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
    traits.fails_temporarily = is_true("fails_temporarily");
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
    return traits_for(description_of(types.find(type)), "{}");
}

component_traits step_traits(const middleware_definition& step, const CustomMiddlewareFactory& types) {
    const auto factory = step.made_by ? step.made_by : types.find(step.type);
    return traits_for(description_of(factory), step.config);
}

component_traits endpoint_traits(const endpoint_definition& endpoint, const CustomEndpointFactory& types) {
    return traits_for(description_of(types.find(endpoint.type)), endpoint.config);
}

component_traits store_traits(const endpoint_definition& store, const store_factory& factory) {
    return traits_for(description_of(factory.schema()), store.config);
}

}  // namespace mqb::core
