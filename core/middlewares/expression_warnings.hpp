// Passes the warnings from compiling and evaluating a step's expressions to its log.
#pragma once

#include "core/expressions/evaluator.hpp"

#include <string>
#include <utility>

namespace mqb::core {

inline void add_warning(std::string& pending, std::string_view text) {
    if (!pending.empty() && !text.empty()) pending += "; ";
    pending += text;
}

inline void add_warnings(std::string& pending, const expressions::program& expression) {
    for (const expressions::mistake& warning : expression.warnings()) add_warning(pending, warning.text);
}

[[nodiscard]] inline std::string take_warnings(std::string& pending, expressions::evaluator& evaluator) {
    if (!pending.empty()) return std::exchange(pending, {});
    const expressions::mistake* warning = evaluator.take_warning();
    return warning ? warning->text : std::string{};
}

}  // namespace mqb::core
