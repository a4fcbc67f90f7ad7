// What the factories of `log` and `metric` have in common.
#pragma once

#include "core/middlewares/stage/stage_factory.hpp"

namespace mqb::core {

// `Stage` is constructed from a context and the result of Stage::read_options. It is not stateless, so it sees messages in their order.
template <class Stage>
class telemetry_factory final : public stage_factory {
public:
    telemetry_factory(std::string name, std::string_view schema) : stage_factory(std::move(name), removes::nothing), schema_(schema) {}

    [[nodiscard]] std::string_view schema() const noexcept override { return schema_; }
    // Outside a route there is nowhere to report to.
    [[nodiscard]] result<std::unique_ptr<message_stage>> make(std::string_view config, side) const override {
        const auto options = Stage::read_options(config);
        if (!options) return options.error();
        return std::unique_ptr<message_stage>{std::make_unique<silent_stage>()};
    }

private:
    struct silent_stage final : message_stage {
        staged apply(message&, std::vector<counted_block>&, std::string&) override { return staged::passes; }
    };

    result<std::unique_ptr<message_stage>> make_at(const instance_context& context, std::string_view config, side) override {
        auto options = Stage::read_options(config);
        if (!options) return options.error();
        return std::unique_ptr<message_stage>{std::make_unique<Stage>(context, std::move(*options))};
    }

    const std::string_view schema_;
};

}  // namespace mqb::core
