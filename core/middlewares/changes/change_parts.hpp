// What the rules for both formats of changes need.
#pragma once

#include "core/expressions/code.hpp"
#include "core/metadata_edit.hpp"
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

inline void replace_payload(message& subject, std::string_view payload, std::vector<counted_block>& blocks) {
    const counted_block& block = blocks.emplace_back(payload.size());
    std::ranges::copy(payload, block.bytes());
    subject.payload = block.get();
}

}  // namespace mqb::core
