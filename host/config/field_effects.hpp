// What a middleware does to the fields of a JSON payload, as far as its options show.
#pragma once

#include "core/schema/component_traits.hpp"
#include "host/config/endpoint_shape.hpp"

#include <string>
#include <vector>

namespace mqb::config {

// Fields are dotted paths.
struct field_effect {
    enum class others { kept, removed, unknown };
    others rest = others::unknown;           // what happens to the fields that are neither written nor omitted
    std::vector<std::string> written = {};   // they may exist afterwards
    std::vector<std::string> computed = {};  // those of `written` that get a new value which depends on the message
    std::vector<std::string> omitted = {};
    std::vector<std::string> read = {};
    std::string_view option = {};  // the option that has this effect
    bool tests_for_null = false;   // the expression may be meant for messages that lack a field
};

// In the order in which they apply. Empty if the middleware neither reads fields in an expression nor changes the payload.
[[nodiscard]] std::vector<field_effect> field_effects_of(const typed_config& step, const core::component_traits& traits);

// Of a step's `when`.
[[nodiscard]] field_effect effect_of_condition(const node& source);

}  // namespace mqb::config
