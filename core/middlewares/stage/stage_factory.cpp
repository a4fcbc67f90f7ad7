#include "core/middlewares/stage/stage_factory.hpp"

#include "core/call.hpp"
#include "core/limits/chain_probes.hpp"
#include "core/load_snapshot.hpp"
#include "core/middlewares/absent_fields/absent_field_watch.hpp"
#include "core/middlewares/stage/parallel_stage.hpp"
#include "core/middlewares/stage/stage_chain.hpp"
#include "core/middlewares/stage/stage_consumer.hpp"
#include "core/middlewares/stage/stage_publisher.hpp"
#include "core/steps/keyed_stage.hpp"
#include "core/steps/step_keys.hpp"

#include <boost/asio/this_coro.hpp>

#include <algorithm>
#include <functional>
#include <utility>

namespace mqb::core {

namespace {

struct stage_recipe {
    stage_log::place place;
    std::function<result<std::unique_ptr<message_stage>>()> make;
    std::shared_ptr<absent_field_watch> watch;  // may be null
    step_cost* cost = nullptr;                  // null in a chain that is not measured
    point* observed = nullptr;
    std::shared_ptr<const step_keys> keys = {};
    std::shared_ptr<std::atomic<bool>> has_warned = std::make_shared<std::atomic<bool>>(false);
    std::shared_ptr<load_snapshot> snapshot = std::make_shared<load_snapshot>();
};
using stage_recipes = std::vector<stage_recipe>;  // in the order in which a message passes them

// A stage_consumer or stage_publisher of stateless stages. If another such stage wraps it, that one takes over its stages and its inner
// side, and this one is left idle.
template <class Wrapper, class Side>
struct fusable final : Wrapper {
    template <class... Rest>
    fusable(const instance_context& context, stage_recipes of, Side& inner, Rest&&... rest)
        : Wrapper(inner, std::forward<Rest>(rest)...), recipes(std::move(of)), below(inner), route_log(context.log), route(context.route) {}

    void listen(event_sink* sink) override { events = sink; }
    status close(call& closing) override {
        for (const stage_recipe& recipe : recipes) {
            if (!recipe.watch) continue;
            // The count changes the exit code, which a `middlewares` list with a rare field must keep.
            const std::string_view path = recipe.place.path;
            const bool is_step = path.substr(path.rfind('.') + 1).starts_with("steps[");
            recipe.watch->finish(is_step ? events : nullptr);
            if (const std::string text = recipe.watch->take_warning(); !text.empty())
                route_log.write(log_level::warning, route, recipe.place.path, recipe.place.name + ": " + text);
        }
        return Wrapper::close(closing);
    }

    const stage_recipes recipes;
    Side& below;
    logger& route_log;
    const std::string route;
    event_sink* events = nullptr;
};

// Finds the stages that `own` can take over, also behind a probe, and registers the fusion with that probe's meter.
template <class Wrapper, class Side>
const Wrapper* fuse_with(Side& inner, stage_recipe& own) {
    auto* const measured = dynamic_cast<probe<Side>*>(&inner);
    if (!measured) return dynamic_cast<Wrapper*>(&inner);
    own.cost = measured->wrapper_cost;
    const auto* const neighbour = dynamic_cast<Wrapper*>(&measured->target);
    if (neighbour)
        for (const stage_recipe& recipe : neighbour->recipes)
            if (recipe.cost) recipe.cost->is_fused = true;
    return neighbour;
}

std::string error_place(const std::shared_ptr<const step_keys>& keys) { return keys ? keys->place : std::string{}; }

result<std::unique_ptr<message_stage>> instance_of(const stage_recipes& recipes) {
    std::vector<stage_chain::member> members;
    for (const stage_recipe& one : recipes) {
        const load_snapshot::scope as_loaded(*one.snapshot);
        auto made = with_keys(one.make(), one.keys);
        if (!made) return made.error();
        (*made)->use_field_watch(one.watch);
        (*made)->use_warning_flag(one.has_warned);
        members.push_back({one.place.name, std::move(*made), one.cost, stage_tally{one.observed, error_place(one.keys)}});
    }
    if (members.size() == 1) return with_tally(std::move(members[0].stage), recipes[0].observed, error_place(recipes[0].keys));
    return std::unique_ptr<message_stage>{std::make_unique<stage_chain>(std::move(members))};
}

std::unique_ptr<message_stage> instance_or_null(result<std::unique_ptr<message_stage>> made) { return made ? std::move(*made) : nullptr; }

result<std::unique_ptr<message_stage>> on_threads(const stage_recipes& recipes, const boost::asio::any_io_executor& pool,
                                                  unsigned threads) {
    auto first = instance_of(recipes);
    if (!first || threads == 1) return first;
    const auto make_instance = [recipes] { return instance_or_null(instance_of(recipes)); };
    return std::unique_ptr<message_stage>{std::make_unique<parallel_stage>(std::move(*first), make_instance, work_sharing{pool, threads})};
}

stage_log log_of(const stage_recipes& recipes, const instance_context& context) {
    std::vector<stage_log::place> places;
    for (const stage_recipe& one : recipes) places.push_back(one.place);
    return {context.log, context.route, std::move(places)};
}

result<std::unique_ptr<consumer>> stateless_consumer(stage_recipe own, const instance_context& context, consumer& inner,
                                                     const boost::asio::any_io_executor& pool) {
    using wrapper = fusable<stage_consumer, consumer>;
    own.observed = context.observed;
    own.keys = context.keys;
    const auto* const previous = fuse_with<wrapper>(inner, own);
    consumer& source = previous ? previous->below : inner;
    stage_recipes recipes = previous ? previous->recipes : stage_recipes{};
    recipes.push_back(std::move(own));
    const unsigned threads = threads_per_step();
    auto stage = on_threads(recipes, pool, threads);
    if (!stage) return stage.error();
    stage_log log = log_of(recipes, context);
    std::unique_ptr<read_ahead> ahead;
    // A nested input has no ledger, and batches that are given back must be redelivered.
    const std::string list_path = context.path.substr(0, context.path.find('['));
    const bool is_input_list = list_path == "input.middlewares" || list_path == "input.steps" || list_path == "steps";
    const bool is_on_route_input = is_input_list && context.path.find(']') == context.path.size() - 1;
    if (threads > 1 && context.links && is_on_route_input && context.inner.has(promises::acknowledges)) {
        // With more threads than batches, each batch is shared too.
        const read_ahead::limits limits;
        const unsigned instances = std::min(threads, static_cast<unsigned>(limits.batches));
        const unsigned threads_per_batch = (threads + instances - 1) / instances;
        const auto make_instance = [recipes, pool, threads_per_batch] {
            return instance_or_null(on_threads(recipes, pool, threads_per_batch));
        };
        ahead = std::make_unique<read_ahead>(source, *context.links, make_instance, instances, log.name(), pool, limits);
    }
    return std::unique_ptr<consumer>{
        std::make_unique<wrapper>(context, std::move(recipes), source, std::move(*stage), context.box, std::move(log), std::move(ahead))};
}

result<std::unique_ptr<publisher>> stateless_publisher(stage_recipe own, const instance_context& context, publisher& inner,
                                                       const boost::asio::any_io_executor& pool) {
    using wrapper = fusable<stage_publisher, publisher>;
    own.observed = context.observed;
    own.keys = context.keys;
    const auto* const next = fuse_with<wrapper>(inner, own);
    stage_recipes recipes = next ? next->recipes : stage_recipes{};
    recipes.insert(recipes.begin(), std::move(own));
    auto stage = on_threads(recipes, pool, threads_per_step(context.concurrency));
    if (!stage) return stage.error();
    stage_log log = log_of(recipes, context);
    return std::unique_ptr<publisher>{
        std::make_unique<wrapper>(context, std::move(recipes), next ? next->below : inner, std::move(*stage), std::move(log))};
}

}  // namespace

stage_factory::stage_factory(std::string name, removes what) : name_(std::move(name)), removes_(what) {}

// After a reload, the watch of the previous route may still exist at the same place.
std::shared_ptr<absent_field_watch> stage_factory::watch_of_workers(instance_context context, const std::string& config,
                                                                    const message_stage& stage) {
    const auto own = stage.make_field_watch();
    if (!own) return nullptr;
    for (context.path += config;; context.path += '+')
        if (auto shared = watches_->get(context, own); !shared->has_finished()) return shared;
}

result<promises> stage_factory::promise(std::string_view config, side which, promises inner) const {
    if (const auto made = make(config, which); !made) return made.error();
    if (which == publisher_side && removes_ == removes::some)
        inner.flags &= ~std::uint32_t{promises::transactional};  // part of a send may end above it
    return inner;
}

boost::asio::awaitable<result<std::unique_ptr<consumer>>> stage_factory::wrap(instance_context context, std::string config,
                                                                              consumer& inner) {
    // Told by `check` already; this is for who makes chains in code.
    const bool has_ledger = context.inner.unit == settle_unit::message && (context.inner.dispositions & bit(disposition::reject)) != 0;
    if (needs_ledger() && !has_ledger)
        co_return failure{status::bad_config,
                          '"' + name_ + "\" needs an input that can settle messages in any order: configure it on the route's input"};
    const auto pool = co_await boost::asio::this_coro::executor;
    if (context.observed) context.observed->counts_itself = true;
    auto made = with_keys(make_at(context, config, consumer_side), context.keys);
    if (!made) co_return made.error();
    if ((*made)->is_stateless()) {
        stage_recipe own{{name_, context.path}, [this, config] { return make(config, consumer_side); }, (*made)->make_field_watch()};
        co_return stateless_consumer(std::move(own), context, inner, pool);
    }
    *made = with_tally(std::move(*made), context.observed, error_place(context.keys));
    co_return std::unique_ptr<consumer>{std::make_unique<stage_consumer>(
        inner, std::move(*made), context.box, stage_log{context.log, name_, std::move(context.route), std::move(context.path)})};
}

boost::asio::awaitable<result<std::unique_ptr<publisher>>> stage_factory::wrap(instance_context context, std::string config,
                                                                               publisher& inner) {
    const auto pool = co_await boost::asio::this_coro::executor;
    if (context.observed) context.observed->counts_itself = true;
    auto made = with_keys(make_at(context, config, publisher_side), context.keys);
    if (!made) co_return made.error();
    if ((*made)->is_stateless()) {
        stage_recipe own{
            {name_, context.path}, [this, config] { return make(config, publisher_side); }, watch_of_workers(context, config, **made)};
        co_return stateless_publisher(std::move(own), context, inner, pool);
    }
    *made = with_tally(std::move(*made), context.observed, error_place(context.keys));
    co_return std::unique_ptr<publisher>{std::make_unique<stage_publisher>(
        inner, std::move(*made), stage_log{context.log, name_, std::move(context.route), std::move(context.path)})};
}

}  // namespace mqb::core
