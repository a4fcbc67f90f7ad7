// How the engine has a step created together with its keys `name`, `when` and `on_error`, which need the expressions.
#pragma once

#include "core/route.hpp"

#include <algorithm>
#include <span>

namespace mqb::core {

[[nodiscard]] inline bool has_flow_keys(const middleware_definition& step) noexcept {
    return !step.when.empty() || step.on_error != step_error_policy::fail;
}

// As in a route file.
[[nodiscard]] constexpr std::string_view to_text(step_error_policy policy) noexcept {
    if (policy == step_error_policy::fail) return "fail";
    return policy == step_error_policy::drop ? "drop" : "pass";
}

// The definitions that run as one step, in the order of their list. A message enters the last one, which gives the step its type.
using step_parts = std::span<const middleware_definition>;

// One written step can have several definitions with its path and keys. A message that bypasses it must bypass all of them.
// `step` is an element of `list`.
[[nodiscard]] inline step_parts parts_of_step(const middleware_definition& step, step_parts list) {
    if (step.path.empty() || (step.when.empty() && step.on_error != step_error_policy::pass)) return {&step, 1};
    const auto is_part = [&](const middleware_definition& other) {
        return other.path == step.path && other.when == step.when && other.on_error == step.on_error;
    };
    auto first = list.begin() + (&step - list.data());
    while (first != list.begin() && is_part(*std::prev(first))) --first;
    return {first, std::find_if_not(first, list.end(), is_part)};
}

// Appends the step and the adapters around it to `chain`, innermost first. After a failure, the caller closes what was appended.
class step_builder {
public:
    virtual ~step_builder() = default;
    virtual boost::asio::awaitable<result<void>> build(step_parts parts, const CustomMiddlewareFactory& types, instance_context context,
                                                       consumer& inner, std::vector<std::unique_ptr<consumer>>& chain) const = 0;
    virtual boost::asio::awaitable<result<void>> build(step_parts parts, const CustomMiddlewareFactory& types, instance_context context,
                                                       publisher& inner, std::vector<std::unique_ptr<publisher>>& chain) const = 0;
};

}  // namespace mqb::core
