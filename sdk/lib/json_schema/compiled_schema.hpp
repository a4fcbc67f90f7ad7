// A schema in the form that Valijson runs, and the limits of one validation.
#pragma once

#include "document.hpp"
#include "keywords.hpp"
#include "valijson_adapter.hpp"

#include <valijson/schema.hpp>
#include <valijson/validation_results.hpp>

#include <deque>
#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

namespace mqb::json_schema {

// A value that is being validated.
struct target {
    const adapter& value;
    const std::vector<std::string>& path;  // as Valijson writes it: "<root>", "[key]", "[0]"
    valijson::ValidationResults* errors;   // null: only the verdict is wanted

    // Records the error, and returns false.
    [[nodiscard]] bool fail(const std::string& text) const {
        if (errors) errors->pushError(path, text);
        return false;
    }
};

// A keyword that the plugin evaluates itself.
using keyword_check = std::function<bool(const target&)>;

// Valijson never sees a $ref. Each referenced schema is a separate unit, which is entered through `run`, where depth and work are
// counted. Checks point to this object, so it must not move. One thread.
struct compiled_schema {
    std::deque<valijson::Schema> units;    // the first is the root
    std::deque<valijson::Schema> members;  // for the members of objects, within the units
    std::deque<std::vector<keyword_check>> checks;
    std::uint64_t steps_left = 0;
    std::size_t depth = 0;

    // These validate `value`, which is `at` or its member `key`, and throw std::runtime_error at a limit.
    // `levels` is how deep the caller is in its own unit.
    bool run(std::size_t unit, std::size_t levels, const target& at, const adapter& value);
    bool run_member(const valijson::Schema& schema, const target& at, const std::string& key, const adapter& value);
    void spend(std::uint64_t steps) {
        if (steps > steps_left) throw std::runtime_error("needs too many steps to validate against this schema");
        steps_left -= steps;
    }

private:
    bool matches(const valijson::Schema& schema, const target& at, const adapter& value, const std::string* key);
};

// Throws std::runtime_error with the JSON pointer of a keyword that is malformed or not supported.
void compile_schema(const json& schema, bool decoded_content, compiled_schema& to);

}  // namespace mqb::json_schema
