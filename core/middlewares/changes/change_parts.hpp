// What the rules for both formats of changes need.
#pragma once

#include "core/expressions/code.hpp"
#include "core/middlewares/stage/message_stage.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>

namespace mqb::core {

// Empty if that step of the path is missing or an index.
[[nodiscard]] inline std::string_view name_at(const expressions::path& field, std::size_t step) noexcept {
    const std::string* const name = step < field.steps.size() ? std::get_if<std::string>(&field.steps[step]) : nullptr;
    return name != nullptr ? std::string_view{*name} : std::string_view{};
}

[[nodiscard]] inline bool has_member(const boost::json::value& object, std::string_view name) {
    return object.is_object() && object.get_object().contains(name);
}

// False if the metadata has no room for the result.
inline bool edit_metadata(message& subject, std::span<const text_edit> edits, std::vector<counted_block>& blocks) {
    counted_block block = edited(subject.metadata, edits);
    if (block.get().is_null()) return false;
    subject.metadata = blocks.emplace_back(std::move(block)).get();
    return true;
}

// An output can take the delete of a key change for a move to the key in `entry`. If that key is not this route's, the row must go.
inline staged without_new_key(message& removal, std::string_view entry, std::vector<counted_block>& blocks) {
    const text_edit edits[] = {{entry}};
    return edit_metadata(removal, edits, blocks) ? staged::changed : staged::passes;
}

inline void replace_payload(message& subject, std::string_view payload, std::vector<counted_block>& blocks) {
    const counted_block& block = blocks.emplace_back(payload.size());
    std::ranges::copy(payload, block.bytes());
    subject.payload = block.get();
}

}  // namespace mqb::core
