// How the engine has a step created together with its keys `name`, `when` and `on_error`, which need the expressions.
#pragma once

#include "core/route.hpp"

namespace mqb::core {

[[nodiscard]] inline bool has_flow_keys(const middleware_definition& step) noexcept {
    return !step.when.empty() || step.on_error != step_error_policy::fail;
}

// As in a route file.
[[nodiscard]] constexpr std::string_view to_text(step_error_policy policy) noexcept {
    if (policy == step_error_policy::fail) return "fail";
    return policy == step_error_policy::drop ? "drop" : "pass";
}

// Appends the step and the adapters around it to `chain`, innermost first. After a failure, the caller closes what was appended.
class step_builder {
public:
    virtual ~step_builder() = default;
    virtual boost::asio::awaitable<result<void>> build(const middleware_definition& step, const CustomMiddlewareFactory& types,
                                                       instance_context context, consumer& inner,
                                                       std::vector<std::unique_ptr<consumer>>& chain) const = 0;
    virtual boost::asio::awaitable<result<void>> build(const middleware_definition& step, const CustomMiddlewareFactory& types,
                                                       instance_context context, publisher& inner,
                                                       std::vector<std::unique_ptr<publisher>>& chain) const = 0;
};

}  // namespace mqb::core
