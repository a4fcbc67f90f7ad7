// Computes the metadata of a transformed message: the configured entries, and a content type that fits the new payload.
#pragma once

#include "core/expressions/evaluator.hpp"
#include "core/expressions/json_document.hpp"
#include "core/metadata_edit.hpp"
#include "core/middlewares/transform/payload_format.hpp"

#include <deque>
#include <optional>
#include <vector>

namespace mqb::core {

struct metadata_assignment {
    std::string key;
    expressions::program expression;
};

// For each message, call `evaluate`, then `describe_payload` if the payload may be of another type, then `write`.
// The input outlives these calls. Throws transform_failure. One thread.
class transform_metadata {
public:
    // `charset` is that of the new payloads, or empty if it is not known.
    transform_metadata(std::vector<metadata_assignment> assignments, std::string charset);

    void evaluate(const message& input, expressions::evaluator& evaluator);
    // Corrects a content type that the payload contradicts, unless an assignment sets it. No payload means a tombstone.
    void describe_payload(std::optional<std::string_view> payload, payload_format format);
    void remove_tombstone_marker();
    // Returns false if there is nothing to change.
    bool write(message& output, std::vector<counted_block>& blocks);

private:
    struct computed_value {
        std::string bytes;
        bool is_binary = false;
    };

    void correct_charset(std::string_view key, std::string_view payload);
    void add_implied_edit(text_edit edit);
    [[nodiscard]] bool is_json(std::string_view payload);

    const std::vector<metadata_assignment> assignments_;
    std::vector<computed_value> values_;  // one for each assignment
    std::vector<text_edit> edits_;        // those of the assignments come first
    const std::string charset_;
    std::deque<std::string> content_types_;  // that edits_ points to
    buffer input_metadata_;
    std::vector<std::string_view> input_keys_;
    expressions::json_document document_;
};

}  // namespace mqb::core
