// The edits that write the user's own field, column or default with our tokens.
#pragma once

#include "host/config/repair/tree_edits.hpp"
#include "host/config/repair/tree_paths.hpp"

namespace mqb::config::repair {

// Appends its proposals for the last member of `way`, or for the values directly under it.
void rewrite_tokens(const trail& way, const finding& error, std::vector<tree_edit>& edits);

// The token for a field that is written bare, as in `order_id` or `.order.id`. Empty for other text.
[[nodiscard]] std::string as_field_token(const std::string& text);

// The text of an error without the advice or the example that follows.
[[nodiscard]] std::string without_advice(const std::string& error);

}  // namespace mqb::config::repair
