#include "core/handlers/handler_stage.hpp"

#include "core/handlers/handling_publisher.hpp"
#include "core/handlers/whole_answers.hpp"
#include "core/reconnect/judging_publisher.hpp"
#include "core/route/chain/nested_chain.hpp"

#include <utility>

namespace mqb::core {

// What the handler publishes goes on in the order of the sends, whichever of them it has finished first.
result<promises> handler_stage::promise(std::string_view config, side, promises inner) const {
    const auto own = handler_->promise(config);
    if (!own) return own.error();
    inner.flags &= ~std::uint32_t{promises::transactional};  // part of a send may end above it
    if (!own->has(promises::idempotent)) inner.flags &= ~std::uint32_t{promises::idempotent};
    return inner;
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> handler_stage::wrap(instance_context context, std::string config,
                                                                               publisher& inner) {
    const auto promised = handler_->promise(config);
    if (!promised) co_return promised.error();
    const promises below = context.inner;
    context.inner = {};
    auto making = handler_->make(context, std::move(config));
    auto made = co_await std::move(making);
    if (!made) co_return made.error();
    const handling_publisher::rules rules{
        .handler_takes_several = promised->has(promises::concurrent),
        .output_takes_several = below.has(promises::concurrent | promises::ordered_retry),
        .keeps_order = below.has(promises::ordered_retry),
    };
    auto whole = std::make_unique<whole_answers>(std::move(*made), context.byte_budget);
    co_return std::unique_ptr<publisher>{std::make_unique<handling_publisher>(
        keep_connected(context, judging_suspects(std::move(whole), {.flags = context.input_flags})), inner, rules, context.box)};
}

middleware_definition handler_entry(std::shared_ptr<handler_factory> handler, std::string name, std::string config) {
    middleware_definition out{std::move(name), std::move(config), "handler", {}};
    out.made_by = std::make_shared<handler_stage>(std::move(handler));
    return out;
}

}  // namespace mqb::core
