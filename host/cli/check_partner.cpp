#include "host/cli/check_partner.hpp"

#include "core/passing.hpp"
#include "host/server/routes/passing_factory.hpp"

#include <utility>

namespace mqb::host {

namespace {

class partner_log final : public core::logger {
public:
    [[nodiscard]] core::log_level lowest() const noexcept override { return core::log_level::error; }
    void write(core::log_level, std::string_view, std::string_view, std::string_view) noexcept override {}
};

// A trial receives nothing, so only close() reaches the partner.
class partner_holder final : public core::passing_consumer {
public:
    explicit partner_holder(std::unique_ptr<core::consumer> partner) : passing_consumer(*partner), partner_(std::move(partner)) {}

    core::status control(core::control_call&) override { return core::status::unsupported; }
    core::status close(core::call& call) override { return partner_->close(call); }

private:
    std::unique_ptr<core::consumer> partner_;
};

class partner_factory final : public passing_factory {
public:
    partner_factory(std::shared_ptr<core::endpoint_factory> placeholder, std::shared_ptr<core::endpoint_factory> partner,
                    std::string options)
        : passing_factory(std::move(placeholder)), partner_(std::move(partner)), options_(std::move(options)) {}

    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context,
                                                                                        std::string /*config*/) override {
        static partner_log silence;
        core::instance_context unlogged{context.box, context.clock, silence, context.route, context.path, context.instance, {}};
        auto creation = partner_->make_consumer(std::move(unlogged), options_);
        auto partner = co_await std::move(creation);
        if (!partner) co_return partner.error();
        co_return std::unique_ptr<core::consumer>{std::make_unique<partner_holder>(std::move(*partner))};
    }

private:
    const std::shared_ptr<core::endpoint_factory> partner_;
    const std::string options_;
};

}  // namespace

std::shared_ptr<core::endpoint_factory> holding_partner(std::shared_ptr<core::endpoint_factory> placeholder,
                                                        std::shared_ptr<core::endpoint_factory> partner, std::string partner_options) {
    return std::make_shared<partner_factory>(std::move(placeholder), std::move(partner), std::move(partner_options));
}

}  // namespace mqb::host
