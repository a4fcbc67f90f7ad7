// lookup: asks endpoints about each message, and puts their answers into its payload.
#pragma once

#include "core/stateful/batch_stage.hpp"

namespace mqb::core {

class lookup_factory final : public batch_stage_factory {
public:
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] std::vector<failure> mistakes(std::string_view config) const override;
    [[nodiscard]] bool asks() const noexcept override { return true; }
    [[nodiscard]] footprint footprint_of(std::string_view config) const override;

private:
    boost::asio::awaitable<result<std::unique_ptr<batch_stage>>> make(const instance_context& context, const std::string& config,
                                                                      attachments& with) override;
};

}  // namespace mqb::core
