#include "json_fields.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::sqlx {

value sql_value_of(const json::node& source) noexcept {
    switch (source.kind) {
        case sdk::json_kind::null: return {};
        case sdk::json_kind::boolean: return {type::boolean, source.text};
        case sdk::json_kind::number: return {type::number, source.text};
        case sdk::json_kind::text: return {type::text, source.text};
        default: return {type::json, source.text};
    }
}

std::span<const json_field> json_fields::read_object(std::string_view json) try {
    constexpr std::size_t max_kept_capacity = 1 << 20;
    text_ = json;
    fields_.clear();
    if (text_.capacity() > std::max(max_kept_capacity, 4 * json.size())) {
        text_.shrink_to_fit();
        fields_.shrink_to_fit();
    }
    const json::node root = document_.try_read(text_);
    if (!root.exists()) throw sdk::rejected("the payload is not a JSON object: ", document_.fault());
    if (root.is_array()) throw sdk::rejected("the payload is a JSON array; the `split` step makes a message of each element");
    if (!root.is_object()) throw sdk::rejected("the payload is not a JSON object");
    for (const json::node& field : root) fields_.push_back({field.name, sql_value_of(field), field.raw});
    return fields_;
} catch (const std::bad_alloc&) { json::rethrow_lack_of_memory(json.size()); }

}  // namespace mqb::sqlx
