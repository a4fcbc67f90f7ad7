// The base of an endpoint factory that stands in for another one, and changes only part of what that creates.
#pragma once

#include "core/registry.hpp"

namespace mqb::host {

class passing_factory : public core::endpoint_factory {
public:
    explicit passing_factory(std::shared_ptr<core::endpoint_factory> inner) : inner_(std::move(inner)) {}

    [[nodiscard]] std::uint32_t sides() const noexcept override { return inner_->sides(); }
    [[nodiscard]] std::string_view schema() const noexcept override { return inner_->schema(); }
    [[nodiscard]] core::result<core::promises> promise(std::string_view config, core::side which) const override {
        return inner_->promise(config, which);
    }
    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context,
                                                                                          std::string config) override {
        return inner_->make_publisher(std::move(context), std::move(config));
    }

protected:
    const std::shared_ptr<core::endpoint_factory> inner_;
};

}  // namespace mqb::host
