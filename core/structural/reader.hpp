// reader: the output that answers each message with one that it reads from an input.
#pragma once

#include "core/registry.hpp"

namespace mqb::core {

class reader_factory final : public endpoint_factory {
public:
    [[nodiscard]] std::uint32_t sides() const noexcept override { return publisher_side; }
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<promises> promise(std::string_view config, side which) const override;
    [[nodiscard]] result<promises> promise_over(std::string_view config, side which, const nested_promises& inside) const override;
    [[nodiscard]] bool only_responds() const noexcept override { return true; }
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context context, std::string config) override;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context context, std::string config) override;
};

}  // namespace mqb::core
