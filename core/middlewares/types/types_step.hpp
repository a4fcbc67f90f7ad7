// The step `types`: declares the types of payload fields for every typed output.
#pragma once

#include "core/middlewares/stage/stage_factory.hpp"

namespace mqb::core {

class types_factory final : public stage_factory {
public:
    types_factory() : stage_factory("types") {}
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] std::vector<failure> mistakes(std::string_view config) const override;
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const override;
};

// Whether the name stands for this step, and not for a plugin.
[[nodiscard]] bool is_types_step(std::string_view name, const CustomMiddlewareFactory& steps);

}  // namespace mqb::core
