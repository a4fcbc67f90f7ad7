// Valijson's adapter for nlohmann::json. Include this header instead of the library's.
#pragma once

#include <nlohmann/json.hpp>

namespace valijson::adapters {
class NlohmannJsonArray;
class NlohmannJsonObject;
}  // namespace valijson::adapters

// std::optional asks whether these classes can be copied, and their constructors make that ask whether they convert to JSON. The default
// serializer would inspect their iterators, which are still incomplete there. An empty serializer says no at once.
template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonArray> {};
template <>
struct nlohmann::adl_serializer<valijson::adapters::NlohmannJsonObject> {};

#include <valijson/adapters/nlohmann_json_adapter.hpp>
