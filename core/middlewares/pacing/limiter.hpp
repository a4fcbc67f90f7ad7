// limiter: lets so many messages a second through.
#pragma once

#include "core/middlewares/pacing/paced_factory.hpp"
#include "core/middlewares/shared_by_place.hpp"

namespace mqb::core {

class rate_limit;

// For inputs and outputs. The workers of a route have one limit together.
class limiter_factory final : public middleware_factory {
public:
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<promises> promise(std::string_view config, side which, promises inner) const override;
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> wrap(instance_context context, std::string config, consumer& inner) override;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context context, std::string config,
                                                                    publisher& inner) override;

private:
    shared_by_place<rate_limit> limits_;
};

}  // namespace mqb::core
