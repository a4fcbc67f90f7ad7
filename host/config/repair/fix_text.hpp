// Turns the edits of a document into lines of YAML that can replace lines of its file.
#pragma once

#include "host/config/node.hpp"
#include "host/config/repair/text_edits.hpp"

#include <span>
#include <string>
#include <vector>

namespace mqb::config::repair {

inline constexpr std::string_view hidden_secret = "***";

// One step from the document as it was read to a valid one.
struct applied_edit {
    node_ptr result;               // null for an edit of the text, which is already part of the document
    std::uint32_t first_line = 0;  // of an edit of the text
    std::uint32_t last_line = 0;
};

struct replacement {
    std::uint32_t first_line = 0;
    std::uint32_t last_line = 0;
    std::string text;                // with the file's indentation; empty: the lines are removed
    std::vector<std::size_t> edits;  // that it carries out; edits of the same lines share one replacement
};

struct secret_values {
    std::span<const std::string> known;
    bool is_complete = false;  // every option has been validated, so that all secrets are known
};

// `lines` are the text of `document`. An edit of lines that cannot be written back, or of very many, gets no replacement.
[[nodiscard]] std::vector<replacement> replacements(const source_lines& lines, const node& document, std::span<const applied_edit> edits,
                                                    const secret_values& secrets);

// In quotes that need no escapes, if there are such.
[[nodiscard]] std::string quoted_text(const std::string& text);
// On one line, as `{a: 1, b: [2]}`, and with double quotes only.
[[nodiscard]] std::string flow_text(const node& value);

}  // namespace mqb::config::repair
