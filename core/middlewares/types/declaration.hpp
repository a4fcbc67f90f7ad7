// The options of the step `types`: the notation of types, in which a key may also be a dotted path.
#pragma once

#include "core/middlewares/types/shape.hpp"
#include "core/result.hpp"

namespace mqb::core::shapes {

// Adds one failure for each wrong entry.
[[nodiscard]] shape read_declaration(std::string_view config, std::vector<failure>& mistakes);
// Throws type_error if a declared type would change what an encoded value means.
[[nodiscard]] shape with_declaration(shape incoming, const shape& declared);

}  // namespace mqb::core::shapes
