// handler_stage: a handler as the outermost middleware of an output, above `retry` and `dlq`.
#pragma once

#include "core/handlers/handler_factory.hpp"
#include "core/middlewares/output_middleware.hpp"
#include "core/route.hpp"

#include <memory>
#include <string>

namespace mqb::core {

// Made by the planner of routes or by code, never under a name of its own: in a route file a handler has a key of its own.
class handler_stage final : public output_middleware {
public:
    explicit handler_stage(std::shared_ptr<handler_factory> handler) : output_middleware("handler"), handler_(std::move(handler)) {}
    [[nodiscard]] std::string_view schema() const noexcept override { return handler_->schema(); }
    [[nodiscard]] result<promises> promise(std::string_view config, side which, promises inner) const override;
    using output_middleware::wrap;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context context, std::string config,
                                                                    publisher& inner) override;

private:
    const std::shared_ptr<handler_factory> handler_;
};

// The last entry of the middlewares of an output: what is nested in its configuration is to be added. `name`: for texts.
[[nodiscard]] middleware_definition handler_entry(std::shared_ptr<handler_factory> handler, std::string name, std::string config = "{}");

}  // namespace mqb::core
