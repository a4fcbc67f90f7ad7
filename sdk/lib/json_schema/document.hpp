// Parses a payload or a schema within fixed limits.
#pragma once

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string_view>

namespace mqb::json_schema {

using json = nlohmann::json;

struct document {
    json root;
    // The total size of the paths of all values. Valijson copies the path for each element of an array, and for each error.
    std::uint64_t path_bytes = 0;
};

// Throws std::runtime_error with a predicate such as "is not valid JSON: …", which never quotes the text.
[[nodiscard]] document read_document(std::string_view text);

}  // namespace mqb::json_schema
