// Reads the members of a JSON object or array without converting its numbers.
#pragma once

#include "value.hpp"

#include <memory>

namespace mqb::sqlx {

struct json_field {
    std::string_view name;  // empty in an array
    value parsed;           // a nested object or array has the type `json`
    std::string_view raw;   // as written
};

// Threads: one.
class json_fields {
public:
    json_fields();
    ~json_fields();

    // The result is valid until the next call. Throws rejected unless `json` is one object or array.
    std::span<const json_field> read(std::string_view json);
    // The same, but it rejects an array.
    std::span<const json_field> read_object(std::string_view json);
    bool is_object() const noexcept { return is_object_; }

private:
    struct parser;
    std::unique_ptr<parser> parser_;
    std::vector<json_field> fields_;
    bool is_object_ = false;
};

}  // namespace mqb::sqlx
