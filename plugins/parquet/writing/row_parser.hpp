// Validates a JSON object with simdjson and lists its values in document order.
#pragma once

#include "writing/numbers.hpp"

#include <mqb/sdk/json.hpp>

#include <memory>

namespace mqb::parquet_format {

// The descendants of a value follow it in memory: its first child is `this + 1`, and a child's next sibling is that child's end().
struct row_value {
    std::string_view name = {};  // of a member
    std::string_view json = {};  // as written
    std::string_view text = {};  // a string's content; otherwise `json`
    exact_number number = {};
    std::size_t descendants = 0;
    sdk::json_kind kind = sdk::json_kind::null;

    const row_value* first_child() const noexcept { return this + 1; }
    const row_value* end() const noexcept { return this + 1 + descendants; }
};

// Threads: one at a time.
class row_parser {
public:
    row_parser();
    ~row_parser();

    // The result is valid until the next call. Throws misfit.
    const row_value& parse(std::string_view payload);

private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace mqb::parquet_format
