// Reads JSON into a tree that owns its values. Numbers keep their text, and objects keep their order.
#pragma once

#include "json/document.hpp"

namespace mqb::json {

// Keeps repeated keys. Throws sdk::rejected, also for more than max_converted_values.
sdk::json_value read_tree(std::string_view text, std::string_view subject = "the payload");

// The same with reused memory. A result is valid until the next call. Threads: one at a time.
class tree_reader {
public:
    // Rejects a repeated key.
    const sdk::json_value& read(std::string_view text);
    const sdk::json_value& read_with_repeated_keys(std::string_view text, std::string_view subject = "the payload");

private:
    void require_distinct_keys(const sdk::json_value& value);

    document document_{{.max_values = max_converted_values}};
    sdk::json_value tree_;
    std::vector<std::string_view> keys_;
    std::size_t bytes_read_ = 0;  // into this tree; the memory that it keeps is proportional to that
};

}  // namespace mqb::json
