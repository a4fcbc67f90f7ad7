// What a component declares in its schema (docs/extend/plugin-abi.md#traits and docs/extend/plugin-surface.md). Each schema is parsed once
// for the process.
#pragma once

#include "core/schema/component_traits.hpp"

#include <boost/json/value.hpp>

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {

// A declaration of the wrong type counts as absent. Members from the surface are named after their keys.
struct component_description {
    // Applies to an input whose options each have one of the values that `allowed` lists. A null in `changes` removes an option.
    struct lag_rule {
        boost::json::object allowed;
        boost::json::object changes;
    };
    // `check --connect` does not try an input whose options each have one of the values that `allowed` lists.
    struct untried_rule {
        boost::json::object allowed;
        std::string reason;
    };
    // The output commits only at the end of its input if `option` has one of these values.
    struct commit_rule {
        std::string option;
        boost::json::array values;
    };

    boost::json::value schema;  // null if the text is not JSON

    std::optional<boost::json::value> written_traits;  // with their conditions
    component_traits traits;                           // for a configuration without options

    bool has_surface = false;
    std::string summary;
    std::vector<std::string> source_keys;
    std::vector<std::string> expiry_keys;
    std::string exact_copy_option;
    std::string redelivery_option;
    std::string max_age_option;
    commit_rule commits_at_end;
    std::vector<lag_rule> early_lag;
    std::vector<untried_rule> untried;
    std::optional<boost::json::value> peek;
    bool format_first = false;

    bool is_clock_driven = false;       // one of its options has x-mqb-clock-driven
    bool has_exclusive_option = false;  // one of its options, at any depth, has x-mqb-exclusive
    bool locates_its_position = false;  // its rules say where it saves a position
    bool answers_tables = false;        // it has the option `repair`, so it answers the control `tables`

    // The schemas of its top-level options, by name.
    [[nodiscard]] const boost::json::object& options() const;
};

// The result lives as long as the process. Any thread.
[[nodiscard]] const component_description& description_of(std::string_view schema);

// A missing factory declares nothing.
template <class Factory>
[[nodiscard]] const component_description& description_of(const std::shared_ptr<Factory>& factory) {
    return description_of(factory ? factory->schema() : std::string_view{});
}

// The value of the duration option that this member of the description names. Of nested endpoints, the longest.
[[nodiscard]] std::optional<std::uint64_t> declared_duration_ms(const endpoint_definition& endpoint, const CustomEndpointFactory& types,
                                                                std::string component_description::*option);

// The option that makes this output commit a whole run at the control `input.ended`, or an empty string.
[[nodiscard]] std::string final_commit_option(const endpoint_definition& output, const CustomEndpointFactory& types);

}  // namespace mqb::core
