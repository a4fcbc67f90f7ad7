// The middleware `metadata`: removes, renames and sets metadata entries.
#pragma once

#include "core/middlewares/stage/stage_factory.hpp"

namespace mqb::core {

class metadata_factory final : public stage_factory {
public:
    metadata_factory() : stage_factory("metadata") {}
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const override;
};

}  // namespace mqb::core
