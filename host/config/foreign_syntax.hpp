// Finds the templates, variables and wildcards of other tools in the values of options, and writes those values in our syntax.
#pragma once

#include "host/config/endpoint_shape.hpp"
#include "host/config/finding.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace mqb::core {
struct component_description;
}

namespace mqb::config {

// The text with our tokens in place of `{{ id }}`, `%{id}` and `${! this.id }`. Empty if it has none, or one without an equivalent.
[[nodiscard]] std::string as_our_template(std::string_view text);
// The same with `${row:id}` for all tokens, and then for each one alone.
[[nodiscard]] std::vector<std::string> row_templates(std::string_view text);
// The same for an expression, which takes no tokens at all: `${payload:total} > 1` becomes `total > 1`.
[[nodiscard]] std::string as_our_expression(std::string_view text);

// The URL with `***` for its password, and for the parameters whose names suggest a secret. Variables and other text stay as they are.
[[nodiscard]] std::string with_hidden_url_secrets(std::string url);

// The part of an error that proposes this value, in the quotes that YAML needs.
[[nodiscard]] std::string advice_to_write(const std::string& value);

struct text_option {
    std::string_view name;  // or a path of keys that ends with it
    bool takes_template = false;
    bool is_secret = false;
};

// Each returns the error, or nothing. Code, payloads and secrets can contain anything.
[[nodiscard]] std::string foreign_template_error(std::string_view text, const text_option& option);
// `text` is as written, and has a `$` without braces at `offset`.
[[nodiscard]] std::string bare_variable_error(std::string_view text, std::size_t offset, bool is_set, std::string_view option);

// Checks the options that the component lists under `wildcards` in its surface.
void refuse_foreign_wildcards(const typed_config& component, const schema& options, findings& to);
// Warns if a component reads `meta.KEY` where the input of its route offers `mqb.src.KEY`.
void warn_of_foreign_metadata(const typed_config& component, const core::component_description& input, findings& to);

}  // namespace mqb::config
