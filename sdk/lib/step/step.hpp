// The base of a step that handles one message at a time, on an input or an output. docs/extend/writing-a-plugin.md is its guide.
#pragma once

#include "step/consumer.hpp"
#include "step/publisher.hpp"

#include <mqb/sdk.hpp>
#include <mqb/sdk/traits.hpp>

#include <concepts>
#include <memory>
#include <utility>

namespace mqb::sdk {

// If `Config` has a `child_field store`, that option names the store. Threads: one at a time; apply() must not wait.
template <class Config>
class simple_step : public step::processor {
public:
    using config_type = Config;
    using message = step::message;

    // Hide it with `true` in a step that calls add_part().
    static constexpr bool splits = false;

    simple_step(const context& context, Config settings) : processor(context), settings_(std::move(settings)) {}

    [[nodiscard]] const Config& settings() const noexcept { return settings_; }

private:
    Config settings_;
};

namespace detail {

template <class Config>
concept has_store_option = std::same_as<decltype(Config::store), child_field>;

template <fixed_text Name, class Step>
step::setup step_setup(const context& context, const typename Step::config_type& settings) {
    step::setup setup{.name = Name.data, .code = std::make_unique<Step>(context, settings), .may_split = Step::splits};
    if constexpr (has_store_option<typename Step::config_type>)
        if (settings.store) setup.store = context.store_child(settings.store.path);
    return setup;
}

template <fixed_text Name, class Step>
struct step_on_input : step::consumer {
    using config = typename Step::config_type;
    step_on_input(const context& context, const config& settings) : step::consumer(context, step_setup<Name, Step>(context, settings)) {}

    static void promise(const config& /*settings*/, promises& inner) {
        if (Step::splits) payload::expanding_consumer::drop_replies(inner);
    }
};

template <fixed_text Name, class Step>
struct step_on_output : step::publisher {
    using config = typename Step::config_type;
    step_on_output(const context& context, const config& settings) : step::publisher(context, step_setup<Name, Step>(context, settings)) {}

    static void promise(const config& /*settings*/, promises& inner) {
        inner.clear(MQB_CONCURRENT | MQB_ORDERED_RETRY | MQB_TRANSACTIONAL);
    }
};

template <class Step>
constexpr auto step_traits() {
    constexpr bool has_store = has_store_option<typename Step::config_type>;
    if constexpr (has_store && Step::splits)
        return fixed_text(R"({"writes_metadata":true,"counts":true,"single_writer":true,"single_instance":true,"splits":true})");
    else if constexpr (has_store)
        return fixed_text(R"({"writes_metadata":true,"counts":true,"single_writer":true,"single_instance":true})");
    else if constexpr (Step::splits)
        return fixed_text(R"({"writes_metadata":true,"splits":true})");
    else
        return fixed_text(R"({"writes_metadata":true})");
}

}  // namespace detail

// An argument of MQB_PLUGIN. `Step` derives from simple_step.
template <fixed_text Name, class Step>
using offer_step =
    with_traits<offer_middleware<Name, typename Step::config_type, detail::step_on_input<Name, Step>, detail::step_on_output<Name, Step>>,
                detail::step_traits<Step>()>;

}  // namespace mqb::sdk
