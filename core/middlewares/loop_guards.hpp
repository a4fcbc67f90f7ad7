// The middlewares that end message loops: `echo_guard` for two-way bridges, and `hop_limit` for any cycle of routes.
#pragma once

#include "core/middlewares/stage/stage_factory.hpp"

namespace mqb::core {

class echo_guard_factory final : public stage_factory {
public:
    echo_guard_factory() : stage_factory("echo_guard") {}
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const override;
};

class hop_limit_factory final : public stage_factory {
public:
    static constexpr std::uint64_t default_limit = 10'000;

    hop_limit_factory() : stage_factory("hop_limit") {}
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const override;
};

}  // namespace mqb::core
