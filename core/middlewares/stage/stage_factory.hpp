// stage_factory: what the factories of stages have in common.
#pragma once

#include "core/middlewares/shared_by_place.hpp"
#include "core/middlewares/stage/message_stage.hpp"
#include "core/registry.hpp"

#include <memory>
#include <string>

namespace mqb::core {

// For inputs and outputs.
class stage_factory : public middleware_factory {
public:
    // Whether a stage may keep messages from going on. On an input only the ledger of a route takes that.
    enum class removes { some, nothing };
    // name: as in a route file.
    explicit stage_factory(std::string name, removes what = removes::some);
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side | publisher_side; }
    [[nodiscard]] bool applies_step_keys() const noexcept final { return true; }
    [[nodiscard]] bool needs_ledger() const noexcept final { return removes_ == removes::some; }
    [[nodiscard]] result<promises> promise(std::string_view config, side which, promises inner) const override;
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> wrap(instance_context context, std::string config, consumer& inner) override;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> wrap(instance_context context, std::string config,
                                                                    publisher& inner) override;
    // config: JSON that is valid against the schema. The failure is one of the configuration.
    [[nodiscard]] virtual result<std::unique_ptr<message_stage>> make(std::string_view config, side which) const = 0;

protected:
    // That of one instance.
    [[nodiscard]] virtual result<std::unique_ptr<message_stage>> make_at(const instance_context& context, std::string_view config,
                                                                         side which) {
        return (void)context, make(config, which);
    }

private:
    [[nodiscard]] std::shared_ptr<absent_field_watch> watch_of_workers(instance_context context, const std::string& config,
                                                                       const message_stage& stage);

    const std::string name_;
    const removes removes_;
    std::shared_ptr<shared_by_place<absent_field_watch>> watches_ = std::make_shared<shared_by_place<absent_field_watch>>();
};

}  // namespace mqb::core
