// transform: the middleware that makes another payload of each message.
#pragma once

#include "core/middlewares/stage/stage_factory.hpp"

namespace mqb::core {

namespace shapes {
struct shape;
}

class transform_factory final : public stage_factory {
public:
    transform_factory() : stage_factory("transform") {}
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] std::vector<failure> mistakes(std::string_view config) const override;
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const override;
};

// A warning that lists the keywords of the configured schema that are not enforced. Its text is empty if there are none.
[[nodiscard]] failure unenforced_schema_keywords(std::string_view transform_config);
// What the step makes of a payload of this shape.
[[nodiscard]] shapes::shape transformed_shape(std::string_view config, const shapes::shape& payload);

}  // namespace mqb::core
