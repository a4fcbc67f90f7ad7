// The options of every component that decodes Protobuf. Its configuration derives from json_style.
#pragma once

#include "protobuf_json/json_style.hpp"

#include <mqb/sdk/option.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::protobuf_json {

// `restricted` returns an option with the component's rule for where it applies.
constexpr auto style_options(json_style defaults, auto restricted) {
    using sdk::option;
    return sdk::options(restricted(option("default_values", &json_style::default_values))
                            .by_default(defaults.default_values)
                            .doc("Includes decoded Protobuf fields that have their default value, such as 0, `false` or an empty list. "
                                 "An unset field that has presence, as in proto2, is always omitted."),
                        restricted(option("proto_names", &json_style::proto_names))
                            .by_default(defaults.proto_names)
                            .doc("Names decoded Protobuf fields as the `.proto` file does, instead of in lowerCamelCase."),
                        restricted(option("int64_numbers", &json_style::int64_numbers))
                            .by_default(defaults.int64_numbers)
                            .doc("Decodes Protobuf's 64-bit integers to JSON numbers instead of strings."));
}

inline void check_style(const json_style& style, bool source_types) {
    if (!source_types || style.default_values) return;
    throw sdk::bad_config(
        "default_values: a typed output would store each omitted 0, false and \"\" as null; "
        "set `default_values: true`, or `source_types: false`");
}

}  // namespace mqb::protobuf_json
