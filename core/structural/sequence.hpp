// sequence: an input that reads one endpoint after the other, each to its end but the last.
#pragma once

#include "core/registry.hpp"
#include "core/structural/phase_marks.hpp"

#include <memory>

namespace mqb::core {

class sequence_factory final : public endpoint_factory {
public:
    // marks: null: none can be kept.
    explicit sequence_factory(std::shared_ptr<phase_marks> marks) : marks_(std::move(marks)) {}
    [[nodiscard]] std::uint32_t sides() const noexcept override { return consumer_side; }
    [[nodiscard]] std::string_view schema() const noexcept override;
    [[nodiscard]] result<promises> promise(std::string_view config, side which) const override;
    [[nodiscard]] result<promises> promise_over(std::string_view config, side which, const nested_promises& inside) const override;
    [[nodiscard]] std::vector<failure> mistakes(std::string_view config, side which) const override;
    boost::asio::awaitable<result<std::unique_ptr<consumer>>> make_consumer(instance_context context, std::string config) override;
    boost::asio::awaitable<result<std::unique_ptr<publisher>>> make_publisher(instance_context context, std::string config) override;

private:
    const std::shared_ptr<phase_marks> marks_;
};

}  // namespace mqb::core
