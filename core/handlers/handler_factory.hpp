// handler_factory: what the handler names of a route file stand for.
//
// A handler is a publisher whose answers are the messages to publish: for each message that it is sent, any number of calls of `answer`,
// then an outcome. Done without an answer publishes nothing and counts as filtered.
#pragma once

#include "core/registry.hpp"

#include <boost/asio/awaitable.hpp>

#include <memory>
#include <string>
#include <string_view>

namespace mqb::core {

// Makes the handlers of one name. Configurations are JSON texts that are valid against the schema. Thread-safe.
class handler_factory {
public:
    virtual ~handler_factory() = default;
    [[nodiscard]] virtual std::string_view schema() const noexcept = 0;
    // concurrent: it takes several sends at a time; idempotent: the same message again has no further effect, and gives the same answers.
    [[nodiscard]] virtual result<promises> promise(std::string_view config) const = 0;
    virtual boost::asio::awaitable<result<std::unique_ptr<publisher>>> make(instance_context context, std::string config) = 0;
};

using CustomHandlerFactory = factory_registry<handler_factory>;

}  // namespace mqb::core
