// The rules by which `check` warns of a filter that would drop captured deletes. They belong to the option `format`.
#pragma once

#include <string_view>

namespace mqb::sqlx {

#define MQB_FILTER_RULE(condition)                                                                                       \
    "{" condition R"(,"payload_filter":true,"text":"a captured delete may have only the key, and an update can stop )"   \
    R"(matching, so this filter can leave outdated rows in a copy; filter at the source, or test the operation in the )" \
    R"(metadata too"})"

// clang-format off
inline constexpr std::string_view capture_filter_warning = "["
    MQB_FILTER_RULE(R"("is":"row")") ","
    MQB_FILTER_RULE(R"("unset":true,"without":["consume"])") "]";
// clang-format on
inline constexpr std::string_view publication_filter_warning = "[" MQB_FILTER_RULE(R"("unset":true,"with":{"publication":"*"})") "]";

#undef MQB_FILTER_RULE

}  // namespace mqb::sqlx
