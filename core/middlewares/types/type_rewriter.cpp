#include "core/middlewares/types/type_rewriter.hpp"

#include <algorithm>

namespace mqb::core {

static_assert(types_entry_key == types::metadata_key);

namespace {

// Empty if no value has lost its encoding.
std::string path_of_lost_encoding(const shapes::shape& value, const std::string& path) {
    if (value.has_lost_encoding && value.is(types::type_kind::unknown)) return path;
    for (const shapes::shape& child : value.children) {
        std::string found = path_of_lost_encoding(child, value.type.is_repeated() ? path + "[*]" : path + '.' + child.name);
        if (!found.empty()) return found;
    }
    return {};
}

bool has_any_loss(const shapes::shape& value) { return value.has_lost_encoding || std::ranges::any_of(value.children, has_any_loss); }

}  // namespace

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
        if (!notation.empty()) incoming = shapes::from_field(types::parse_notation(notation, types_entry_key));
    } catch (const types::type_error&) { return std::string{notation}; }
    incoming.is_required = incoming.type.is_nested();
    const shapes::shape derived = derive_(std::move(incoming));
    const std::string lost = path_of_lost_encoding(derived, "$");
    if (!lost.empty() && !std::exchange(has_warned_, true))
        warning_ = lost +
                   " is either an encoded value or one of another type, so an output cannot decode it; "
                   "declare the same type for both, or put the step `types` after this one";
    if (has_any_loss(derived) && !std::exchange(has_warned_, true))
        warning_ =
            "a message has a JSON null that this step cannot tell from a missing value, so an output may store NULL; "
            "to keep it, pass on its field, list or map unchanged";
    const types::field result = shapes::to_field(derived);
    return result.type.kind == types::type_kind::unknown ? std::string{} : types::notation_of(result);
}

}  // namespace mqb::core
