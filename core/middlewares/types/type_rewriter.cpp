#include "core/middlewares/types/type_rewriter.hpp"

namespace mqb::core {

static_assert(types_entry_key == types::metadata_key);

const std::string& type_rewriter::result_for(std::string_view notation) {
    return *results_.get(notation, [this](std::string_view text) {
        std::string result = derive(text);
        result_bytes_ += result.size();
        if (result_bytes_ > 2 * types::max_cached_schema_bytes) {
            results_.clear();
            result_bytes_ = result.size();
        }
        return result;
    });
}

void type_rewriter::rewrite(message& subject, std::string_view notation, std::vector<counted_block>& blocks) {
    const std::string& result = result_for(notation);
    if (result == notation) return;
    const text_edit edit = types_edit(result);
    counted_block block = edited(subject.metadata, {&edit, 1});
    if (block.get().is_null()) throw types::type_error("the metadata has no room for mqb.types; remove other entries");
    subject.metadata = blocks.emplace_back(std::move(block)).get();
}

std::string type_rewriter::derive(std::string_view notation) {
    shapes::shape incoming;
    try {
        if (!notation.empty()) incoming = shapes::from_field(types::parse_passing_notation(notation, types_entry_key));
    } catch (const types::type_error&) { return std::string{notation}; }
    incoming.is_required = incoming.type.is_nested();
    const shapes::shape derived = derive_(std::move(incoming));
    if (shapes::may_lose_json_null(derived) && !std::exchange(has_warned_, true))
        warning_ =
            "a message has a JSON null that this step cannot tell from a missing value, so an output may store NULL; "
            "to keep it, pass on its field, list or map unchanged";
    const types::field result = shapes::to_field(derived);
    return result.type == types::value_type{} ? std::string{} : types::notation_of(result);
}

}  // namespace mqb::core
