#include "core/schema/component_description.hpp"

#include "core/route/chain/asked_endpoint.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>
#include <map>
#include <mutex>

namespace mqb::core {

namespace {

void read_surface(const boost::json::value& surface, component_description& description) {
    description.has_surface = !surface.is_null();
    description.summary = lenient::text(surface, "summary");
    description.source_keys = lenient::texts(surface, "source_keys");
    description.expiry_keys = lenient::texts(surface, "expiry_keys");
    description.exact_copy_option = lenient::text(surface, "exact_copy_option");
    description.redelivery_option = lenient::text(surface, "redelivery_option");
    description.max_age_option = lenient::text(surface, "max_age_option");
    description.format_first = lenient::member(surface, "format_first") == true;

    const boost::json::value& commit = lenient::member(surface, "commits_at_end");
    description.commits_at_end = {lenient::text(commit, "option"), lenient::items(commit, "values")};
    for (const boost::json::value& rule : lenient::items(surface, "early_lag"))
        description.early_lag.push_back({lenient::members(rule, "if"), lenient::members(rule, "set")});
    for (const boost::json::value& rule : lenient::items(surface, "untried"))
        description.untried.push_back({lenient::members(rule, "if"), lenient::text(rule, "reason")});
    if (const boost::json::value& peek = lenient::member(surface, "peek"); !peek.is_null()) description.peek.emplace(peek);
}

// With the trait `uses_state_directory`, the rules do not cover every position, so only the fact `position_at_source` counts.
bool has_position_rule(std::string_view schema, const boost::json::value& surface, const component_traits& traits) {
    const bool has_complete_rules = !traits.uses_state_directory;
    if (has_complete_rules && schema.find(R"("local_state")") != std::string_view::npos) return true;
    return std::ranges::any_of(lenient::items(surface, "rules"), [&](const boost::json::value& rule) {
        return (has_complete_rules && lenient::member(rule, "position").is_string()) || lenient::text(rule, "fact") == "position_at_source";
    });
}

component_description read_description(std::string_view schema) {
    component_description description;
    description.schema = lenient::parse(schema);

    if (const boost::json::value& traits = lenient::member(description.schema, "x-mqb-traits"); traits.is_object()) {
        description.written_traits.emplace(traits);
        description.traits = read_traits(traits, "{}");
    }

    const boost::json::value& surface = lenient::member(description.schema, "x-mqb-surface");
    read_surface(surface, description);
    description.locates_its_position = has_position_rule(schema, surface, description.traits);

    description.is_clock_driven = std::ranges::any_of(description.options(), [](const boost::json::key_value_pair& option) {
        return lenient::member(option.value(), "x-mqb-clock-driven") == true;
    });
    description.has_exclusive_option = schema.find(R"("x-mqb-exclusive")") != std::string_view::npos;
    description.answers_tables = lenient::member(lenient::member(description.schema, "properties"), "repair").is_object();
    return description;
}

}  // namespace

const boost::json::object& component_description::options() const { return lenient::members(schema, "properties"); }

const component_description& description_of(std::string_view schema) {
    static std::mutex mutex;
    static auto& descriptions = *new std::map<std::string, component_description, std::less<>>;  // a thread may outlive main
    const std::scoped_lock lock{mutex};
    if (const auto known = descriptions.find(schema); known != descriptions.end()) return known->second;
    return descriptions.emplace(schema, read_description(schema)).first->second;
}

const boost::json::value& declared_request(const component_description& description) {
    return lenient::member(lenient::member(description.schema, "x-mqb-surface"), "request");
}

std::optional<std::uint64_t> declared_duration_ms(const endpoint_definition& endpoint, const CustomEndpointFactory& types,
                                                  std::string component_description::*option) {
    std::optional<std::uint64_t> longest;
    for (const nested_definition& part : endpoint.nested)
        if (!part.store) longest = std::max(longest, declared_duration_ms(part.endpoint, types, option));
    const std::string& name = description_of(types.find(endpoint.type)).*option;
    if (name.empty()) return longest;
    const boost::json::value options = lenient::parse(endpoint.config);
    const boost::json::value& value = lenient::member(options, name);
    if (!value.is_int64()) return longest;
    // A duration arrives in milliseconds. Only a released plugin has an integer that counts seconds.
    return value.get_int64() * (name.ends_with("_seconds") ? 1000 : 1);
}

std::string final_commit_option(const endpoint_definition& output, const CustomEndpointFactory& types) {
    const auto& [option, values] = description_of(types.find(output.type)).commits_at_end;
    if (values.empty()) return {};
    const boost::json::value options = lenient::parse(output.config);
    const bool commits_at_end = std::find(values.begin(), values.end(), lenient::member(options, option)) != values.end();
    return commits_at_end ? option : std::string{};
}

}  // namespace mqb::core
