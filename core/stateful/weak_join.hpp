// weak_join: makes one message of those that belong together and come within a time.
#pragma once

#include "core/stateful/stateful_factory.hpp"

namespace mqb::core {

class weak_join_factory final : public stateful_factory {
public:
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] std::vector<failure> mistakes(std::string_view config) const override;
    [[nodiscard]] result<promises> promise(std::string_view config, side which, promises inner) const override;
    [[nodiscard]] footprint footprint_of(std::string_view config) const override;
    using stateful_factory::wrap;
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> wrap(instance_context context, std::string config, consumer& inner) override;
};

}  // namespace mqb::core
