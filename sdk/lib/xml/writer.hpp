// Writes JSON as XML: a key is an element, `@name` an attribute and `#text` text, and an array repeats its element.
#pragma once

#include "xml/syntax.hpp"

#include <mqb/sdk/json.hpp>

#include <limits>

namespace mqb::xml {

struct write_options {
    std::string_view key_noun = "key";  // in errors
    bool (*accepts_name)(std::string_view) = is_name;
    bool accepts_content_list = true;  // the key `#content`
    bool escapes_line_feeds = true;
    int max_depth = std::numeric_limits<int>::max();
    // Of all elements together. An array repeats its key, so the size of the JSON does not bound this.
    std::uint64_t max_name_bytes = UINT64_MAX;
};

std::string declaration_for(std::string_view charset);

// Appends UTF-8. Throws sdk::rejected.
void append_document(std::string& output, const std::string& root, const sdk::json_value& content, const write_options& options);

}  // namespace mqb::xml
