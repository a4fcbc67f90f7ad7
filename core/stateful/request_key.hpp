// Builds the key under which a lookup caches a response, from all parts of the request that can affect it.
#pragma once

#include "core/stateful/request_parts.hpp"
#include "core/templates/renderer.hpp"

namespace mqb::core {

// Appends a text with its size, so that different sequences of texts never give the same key.
void append_key_text(std::string& key, std::string_view text);

// Threads: one.
class request_key_builder {
public:
    // False if a token cannot be evaluated. The key is then unusable.
    [[nodiscard]] bool append(std::string& key, const request_parts& parts, const message& request);

private:
    [[nodiscard]] bool append_token(std::string& key, const templates::text_template& token, const message& request);
    // Appends the field as it is written, because an endpoint may tell "7" from 7. A payload that is not JSON counts as a whole.
    void append_field(std::string& key, const templates::template_part& token, std::string_view payload);

    templates::renderer renderer_;
    expressions::json_document document_;
    std::string text_;
};

// The names of the metadata entries that are part of the key.
[[nodiscard]] std::vector<std::string> keyed_metadata(const request_parts& parts, const message& request);

}  // namespace mqb::core
