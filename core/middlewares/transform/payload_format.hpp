// Turns the result of an expression into a payload of JSON, text or bytes.
#pragma once

#include "core/expressions/evaluator.hpp"

namespace mqb::core {

enum class payload_format : std::uint8_t { json, text, bytes };

[[nodiscard]] payload_format payload_format_named(std::string_view name) noexcept;

// The result is valid until the next evaluation.
[[nodiscard]] expressions::outcome<std::string_view> evaluate_payload(expressions::evaluator& evaluator,
                                                                      const expressions::program& expression, const message& input,
                                                                      payload_format format);

}  // namespace mqb::core
