// Finds a field or a metadata key without a value that went into the result of an evaluation as the word null.
// Keys that are built from such a field are equal for unrelated messages.
#pragma once

#include "core/expressions/machine.hpp"

namespace mqb::core::expressions {

enum class embedding : std::uint8_t { none, in_text, in_structure };

struct embedded_null {
    const node* field = nullptr;  // null if there is none
    embedding place = embedding::none;
};

// For the latest evaluation in `work`. A null in a text takes precedence over one in an array or an object.
[[nodiscard]] embedded_null find_embedded_null(const code& program_code, const workspace& work);

}  // namespace mqb::core::expressions
