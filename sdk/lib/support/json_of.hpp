// Serializes a parsed JSON value. Numbers keep their text.
#pragma once

#include <mqb/sdk/json.hpp>

namespace mqb::support {

inline std::string json_of(const sdk::json_value& value) {
    std::string json;
    switch (value.kind) {
        case sdk::json_kind::null: return "null";
        case sdk::json_kind::boolean: return value.boolean ? "true" : "false";
        case sdk::json_kind::number: return value.text;
        case sdk::json_kind::text: sdk::append_json_text(json, value.text); break;
        case sdk::json_kind::array:
            for (const sdk::json_value& item : value.items) {
                if (!json.empty()) json += ',';
                json += json_of(item);
            }
            return '[' + json + ']';
        case sdk::json_kind::object:
            for (const sdk::json_member& member : value.members) {
                if (!json.empty()) json += ',';
                sdk::append_json_text(json, member.name);
                json += ':';
                json += json_of(member.value);
            }
            return '{' + json + '}';
    }
    return json;
}

}  // namespace mqb::support
