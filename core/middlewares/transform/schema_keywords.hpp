// Lists the JSON Schema keywords that a `transform` schema uses and that would not reject a message.
#pragma once

#include "core/middlewares/json_view.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string>
#include <string_view>

namespace mqb::core {

// `validates`: the option `validate` is set, which enforces or refuses every keyword except `format`.
// The recursion is bounded by the nesting limit of json_document.
inline void collect_unenforced_keywords(const json_view& schema, bool validates, std::set<std::string>& to) {
    if (!schema.is_object()) return;
    for (const auto& member : schema.members()) {
        const std::string& keyword = member.first;
        const json_view& value = member.second;
        const auto is_one_of = [&](std::initializer_list<std::string_view> all) { return std::ranges::find(all, keyword) != all.end(); };
        const bool has_schemas = is_one_of({"additionalItems", "additionalProperties", "allOf", "anyOf", "contains", "else", "if", "not",
                                            "oneOf", "prefixItems", "propertyNames", "then", "unevaluatedItems", "unevaluatedProperties"});
        const bool has_named_schemas = is_one_of({"dependencies", "dependentSchemas", "patternProperties"});
        const bool is_assertion = is_one_of({"$dynamicRef",      "$recursiveRef",    "$ref",        "const",    "dependentRequired",
                                             "exclusiveMaximum", "exclusiveMinimum", "maxContains", "maxItems", "maxLength",
                                             "maxProperties",    "maximum",          "minContains", "minItems", "minLength",
                                             "minProperties",    "minimum",          "multipleOf",  "pattern",  "uniqueItems"});
        const bool allows_everything = value.is_true() && is_one_of({"additionalItems", "additionalProperties"});
        if (keyword == "format" || (!validates && !allows_everything && (has_schemas || has_named_schemas || is_assertion)))
            to.insert(keyword);

        if (has_named_schemas || is_one_of({"$defs", "definitions", "properties"})) {
            if (!value.is_object()) continue;
            for (const auto& named : value.members()) collect_unenforced_keywords(named.second, validates, to);
        } else if (has_schemas || is_one_of({"contentSchema", "items"})) {
            for (const json_view& one : value.is_list() ? value.elements() : std::vector{value})
                collect_unenforced_keywords(one, validates, to);
        }
    }
}

}  // namespace mqb::core
