// Recognizes an output that commits a whole run at the control `input.ended`: `commits_at_end` in docs/surface.md.
#pragma once

#include "core/route.hpp"
#include "core/route/parsed_schema.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>

namespace mqb::core {

// The name of the option that makes it such an output, or an empty string.
inline std::string final_commit_option(const endpoint_definition& output, const CustomEndpointFactory& types) {
    constexpr std::string_view key = "commits_at_end";
    const auto factory = types.find(output.type);
    if (!factory || factory->schema().find(key) == std::string_view::npos) return {};
    const boost::json::value& surface = lenient::member(parsed_schema(factory->schema()), "x-mqb-surface");
    const boost::json::value& rule = lenient::member(surface, key);
    const boost::json::array& values = lenient::items(rule, "values");
    const boost::json::value options = lenient::parse(output.config);
    std::string name = lenient::text(rule, "option");
    if (std::find(values.begin(), values.end(), lenient::member(options, name)) == values.end()) return {};
    return name;
}

}  // namespace mqb::core
