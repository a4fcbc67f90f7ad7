#include "core/steps/keyed_step_builder.hpp"

#include "core/schema/component_traits.hpp"
#include "core/steps/step_adapter.hpp"
#include "core/steps/step_keys.hpp"

namespace mqb::core {

namespace {

result<std::shared_ptr<const step_keys>> compile_step_keys(const middleware_definition& step, const component_traits& traits,
                                                           const instance_context& context) {
    auto keys = std::make_shared<step_keys>(step, context);
    if (!step.when.empty()) {
        auto condition = expressions::compile(step.when, expressions::purpose::filter);
        if (!condition) return failure{status::bad_config, "when: " + condition.error().text};
        keys->condition = std::move(*condition);
    }
    keys->splits = traits.splits;
    // Such a step may choose the target table, so a marker has to go the way of its rows.
    keys->tests_markers = traits.writes_metadata && traits.keeps_payload;
    return std::shared_ptr<const step_keys>{std::move(keys)};
}

std::shared_ptr<middleware_factory> factory_of_step(const middleware_definition& step, const CustomMiddlewareFactory& types) {
    return step.made_by ? step.made_by : types.find(step.type);
}

step_adapters<consumer> gate_around(step_parts, const CustomMiddlewareFactory&, consumer& inner, instance_context& context) {
    return input_gate_adapters(inner, context);
}

// The gate takes any number of sends from the step, whatever the output does.
step_adapters<publisher> gate_around(step_parts parts, const CustomMiddlewareFactory& types, publisher& inner, instance_context& context) {
    promises of_gate = context.inner;
    of_gate.flags |= promises::concurrent;
    const auto is_concurrent = [&](const middleware_definition& part) {
        const auto promised = factory_of_step(part, types)->promise(part.config, publisher_side, of_gate);
        return promised && promised->has(promises::concurrent);
    };
    auto adapters = output_gate_adapters(inner, context, !context.keys->splits && std::ranges::all_of(parts, is_concurrent));
    context.inner = of_gate;
    return adapters;
}

template <class Side>
boost::asio::awaitable<result<void>> build_keyed_step(const middleware_definition& step, const CustomMiddlewareFactory& types,
                                                      instance_context context, Side& inner, std::vector<std::unique_ptr<Side>>& chain) {
    const std::shared_ptr<middleware_factory> factory = factory_of_step(step, types);
    const component_traits traits = step_traits(step, types);
    const auto keys = compile_step_keys(step, traits, context);
    if (!keys) co_return keys.error();
    context.keys = *keys;

    Side* below = &inner;
    std::vector<std::function<std::unique_ptr<Side>(Side&)>> outer_parts;
    const auto add = [&](step_adapters<Side> adapters) {
        below = chain.emplace_back(std::move(adapters.inner)).get();
        outer_parts.insert(outer_parts.begin(), std::move(adapters.make_outer));
    };
    if (!factory->applies_step_keys()) {
        if (has_flow_keys(step)) add(gate_around(step_parts{&step, 1}, types, *below, context));
        const bool only_relays_errors = traits.retries || traits.takes_failures || factory->stands_next_to_source();
        if (!context.keys->place.empty() && !only_relays_errors) add(naming_adapters(*below, context));
    }
    auto wrapping = factory->wrap(std::move(context), step.config, *below);
    auto created = co_await std::move(wrapping);
    if (!created) co_return created.error();
    chain.push_back(std::move(*created));
    for (const auto& make_outer : outer_parts) chain.push_back(make_outer(*chain.back()));
    co_return result<void>{};
}

// One gate encloses the parts, which have neither keys nor points of their own.
template <class Side>
boost::asio::awaitable<result<void>> build_compound_step(step_parts parts, const CustomMiddlewareFactory& types, instance_context context,
                                                         Side& inner, std::vector<std::unique_ptr<Side>>& chain) {
    constexpr side which = std::is_same_v<Side, consumer> ? consumer_side : publisher_side;
    const auto keys = compile_step_keys(parts.back(), step_traits(parts.back(), types), context);
    if (!keys) co_return keys.error();
    context.keys = *keys;
    step_adapters<Side> gate = gate_around(parts, types, inner, context);
    chain.push_back(std::move(gate.inner));
    context.observed = nullptr;
    for (std::size_t depth = 0; depth < parts.size(); ++depth) {
        middleware_definition part = parts[which == consumer_side ? parts.size() - 1 - depth : depth];
        part.when.clear();
        part.on_error = step_error_policy::fail;
        const std::shared_ptr<middleware_factory> factory = factory_of_step(part, types);
        instance_context part_context = context;
        if (factory->applies_step_keys()) part_context.links = nullptr;  // with them, a stage would read ahead of the gate
        auto building = build_keyed_step(part, types, std::move(part_context), *chain.back(), chain);
        const auto built = co_await std::move(building);
        if (!built) co_return built.error();
        const auto promised = factory->promise(part.config, which, context.inner);
        if (!promised) co_return promised.error();
        context.inner = *promised;
    }
    chain.push_back(gate.make_outer(*chain.back()));
    co_return result<void>{};
}

class keyed_step_builder final : public step_builder {
public:
    boost::asio::awaitable<result<void>> build(step_parts parts, const CustomMiddlewareFactory& types, instance_context context,
                                               consumer& inner, std::vector<std::unique_ptr<consumer>>& chain) const override {
        if (parts.size() > 1) return build_compound_step(parts, types, std::move(context), inner, chain);
        return build_keyed_step(parts.back(), types, std::move(context), inner, chain);
    }
    boost::asio::awaitable<result<void>> build(step_parts parts, const CustomMiddlewareFactory& types, instance_context context,
                                               publisher& inner, std::vector<std::unique_ptr<publisher>>& chain) const override {
        if (parts.size() > 1) return build_compound_step(parts, types, std::move(context), inner, chain);
        return build_keyed_step(parts.back(), types, std::move(context), inner, chain);
    }
};

}  // namespace

std::shared_ptr<const step_builder> make_keyed_step_builder() { return std::make_shared<keyed_step_builder>(); }

}  // namespace mqb::core
