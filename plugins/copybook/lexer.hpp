// Splits the text of a copybook into tokens, without sequence numbers and comments.
#pragma once

#include <mqb/sdk/text.hpp>

#include <stdexcept>
#include <vector>

namespace mqb::copybook {

class source_error : public std::runtime_error {
public:
    source_error(std::size_t line, const std::string& problem) : std::runtime_error(sdk::join("line ", line, ": ", problem)) {}
};

struct token {
    enum class kind { word, text, hex, period, end };
    kind type;
    std::string text;
    std::size_t line;
};

// The columns that hold the indicator and the code.
struct margins {
    std::size_t skipped;
    std::size_t width;
};

// The ways in which the source may have to be read, with the most likely first.
std::vector<margins> possible_margins(std::string_view source);
// The last token is `end`. Throws source_error.
std::vector<token> tokenize(std::string_view source, margins columns);
// A warning about the first word that the right margin cuts, or nothing.
std::string margin_warning(std::string_view source, margins columns);

bool is_digits(std::string_view text) noexcept;

}  // namespace mqb::copybook
