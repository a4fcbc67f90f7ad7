#include "core/route/chain/route_chain.hpp"

#include "core/callbacks.hpp"
#include "core/limits/chain_probes.hpp"
#include "core/points/route_points.hpp"
#include "core/reconnect/isolating_publisher.hpp"
#include "core/reconnect/judging_publisher.hpp"
#include "core/route/chain/dead_letter_expiry.hpp"
#include "core/route/chain/delete_guard.hpp"
#include "core/route/chain/message_expiry.hpp"
#include "core/route/chain/nested_chain.hpp"
#include "core/route/chain/request_deadlines.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "core/route/chain/state_path.hpp"
#include "core/route/chain/step_identity.hpp"
#include "core/route/controls/position_exchange.hpp"
#include "core/route/path/send_plan.hpp"
#include "core/schema/component_description.hpp"
#include "core/schema/component_traits.hpp"
#include "core/step_builder.hpp"
#include "core/text/lenient_json.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <span>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::uint32_t redelivers_refused = 524288;  // MQB_REDELIVERS_REFUSED
constexpr std::uint32_t route_saves_state = 1048576;  // MQB_ROUTE_SAVES_STATE

bool has_dlq(const endpoint_definition& output, const CustomMiddlewareFactory& types) {
    const auto takes_failures = [&](const middleware_definition& step) { return step_traits(step, types).takes_failures; };
    if (std::ranges::any_of(output.middlewares, takes_failures)) return true;
    return std::ranges::any_of(output.nested, [&](const nested_definition& branch) { return has_dlq(branch.endpoint, types); });
}

// The checkpoint of a sequence can be a file instead of a store.
bool saves_state(const endpoint_definition& endpoint) {
    if (endpoint.type == "sequence" && !lenient::text(lenient::parse(endpoint.config), "group").empty()) return true;
    const auto has_state = [](const nested_definition& part) { return part.store != nullptr || saves_state(part.endpoint); };
    const auto step_has_state = [&](const middleware_definition& step) { return std::ranges::any_of(step.nested, has_state); };
    return std::ranges::any_of(endpoint.nested, has_state) || std::ranges::any_of(endpoint.middlewares, step_has_state);
}

failure no_such(std::string_view kind, const std::string& type, const std::string& path) {
    return {status::bad_config, path + ": no plugin offers the " + std::string{kind} + " \"" + type + "\""};
}

failure no_such_side(const std::string& type, const std::string& path, side which) {
    return {status::bad_config, path + ": \"" + type + "\" cannot be used as an " + (which == consumer_side ? "input" : "output")};
}

std::shared_ptr<middleware_factory> factory_of(const middleware_definition& m, const CustomMiddlewareFactory& in) {
    return m.made_by ? m.made_by : in.find(m.type);
}

failure at(const std::string& path, failure f) {
    f.text = path + ": " + f.text;
    return f;
}

// A message passes the list from the last entry to the first: on an input the last one is next to the leaf, on an output the first.
std::vector<const middleware_definition*> innermost_first(const endpoint_definition& e, side which) {
    std::vector<const middleware_definition*> out;
    for (const middleware_definition& m : e.middlewares) out.push_back(&m);
    if (which == consumer_side) std::ranges::reverse(out);
    return out;
}

point* point_at(const chain_parts& parts, const std::string& path, const std::string& type) {
    route_points* const points = parts.probes ? parts.probes->points() : nullptr;
    return points ? points->find(path, type) : nullptr;
}

instance_context context_for(const chain_parts& parts, const std::string& path, const std::string& type,
                             const std::vector<nested_definition>& nested, const promises& inner = {}) {
    static std::atomic<std::uint64_t> instances{0};
    const auto& d = parts.definition;
    instance_context out{parts.box, parts.clock, parts.log, d.name, path, d.name + "." + path + "." + type + "#", {}};
    out.instance += std::to_string(++instances);
    if (d.connect_only) out.instance += "#check";
    out.drain = d.drain;
    out.concurrency = d.concurrency;
    out.batch_messages = d.batch_size;
    out.byte_budget = d.max_in_flight_bytes;
    out.byte_share = d.byte_share;
    out.longest_pause_ns = to_ns(d.reconnect_interval);
    out.inner = inner;
    chain_parts inner_parts = parts;
    // A request decides at its first failure what it forwards, and would be repeated for a message that comes back.
    if (type == "request" || parts.dead_letters != dead_letter_role::none) inner_parts.notes = nullptr;
    out.nested = nested_of(inner_parts, path, nested);
    out.notes = inner_parts.notes;
    out.serves_step = parts.serves_step;
    const std::string identity = state_path(d, path);
    // What workers have of their own has a folder of its own too.
    const std::string worker = parts.worker == 0 ? std::string{} : '#' + std::to_string(parts.worker);
    if (parts.directories && *parts.directories) out.directory = (*parts.directories)(d.name, directory_name(d, path) + worker);
    out.links = parts.links;
    if (point* const own = point_at(parts, path, type); own && own->role == point_role::step) out.observed = own;
    out.keeps_order = d.keep_order || d.order_by;
    out.max_deliveries = d.max_deliveries;
    out.requires_at_least_once = d.requires_at_least_once;
    out.shutdown_timeout_ms = static_cast<std::uint32_t>(std::min<std::int64_t>(d.shutdown_timeout.count(), UINT32_MAX));
    out.send_window = d.send_window;
    out.plugin_route = d.replayed_route;
    if (identity != path) out.plugin_path = identity;
    if (!d.replayed_route.empty()) out.plugin_path = "replay." + identity;
    if (const auto input =
            promise_of_chain(d.input, consumer_side, parts.endpoints, parts.middlewares, parts.definition.asks_for_order(consumer_side)))
        out.input_flags = input->top.flags & ~gives_stamps;
    if (saves_state(d.input) || saves_state(d.output)) out.input_flags |= route_saves_state;
    // The loader asks an instance to take its role if its input gives stamps. Destinations of dead letters have no role.
    if (parts.uses_stamps && handles_stamps(d, nested, parts.middlewares)) out.input_flags |= gives_stamps;
    if (parts.uses_stamps && d.on_error == error_policy::stop && !has_dlq(d.output, parts.middlewares))
        out.input_flags |= redelivers_refused;
    // The counters belong to one running route and outlive its instances, so their address identifies it.
    if (d.requires_exactly_once) out.transaction = reinterpret_cast<std::uintptr_t>(&parts.counters);
    return out;
}

// The ledger takes settlements in any order, presents again what is nacked, and knows what to do with what is rejected.
promises promise_above_ledger(promises leaf) {
    leaf.unit = settle_unit::message;
    if (leaf.has(promises::acknowledges)) leaf.dispositions |= bit(disposition::ack);
    leaf.dispositions |= bit(disposition::nack) | bit(disposition::reject);
    return leaf;
}

// Worked out when somebody asks.
class defined_promises final : public nested_promises {
public:
    defined_promises(const endpoint_definition& e, const CustomEndpointFactory& endpoints, const CustomMiddlewareFactory& middlewares,
                     bool asks_for_order)
        : of_(e), endpoints_(endpoints), middlewares_(middlewares), asks_for_order_(asks_for_order) {}
    std::vector<std::string> all() const override { return places_of_endpoints(of_.nested); }
    result<promises> promise(std::string_view where, side which) const override {
        return promise_of_nested(of_.nested, of_.path, where, which, endpoints_, middlewares_, asks_for_order_);
    }
    std::string type(std::string_view where) const override {
        const auto found = std::ranges::find(of_.nested, where, &nested_definition::where);
        return found == of_.nested.end() ? std::string{} : found->endpoint.type;
    }

private:
    const endpoint_definition& of_;
    const CustomEndpointFactory& endpoints_;
    const CustomMiddlewareFactory& middlewares_;
    const bool asks_for_order_;
};

// Not of the middlewares over it.
result<promises> promise_of_leaf(const endpoint_factory& factory, const endpoint_definition& e, side which,
                                 const CustomEndpointFactory& endpoints, const CustomMiddlewareFactory& middlewares, bool asks_for_order) {
    auto declared = factory.promise_over(e.config, which, defined_promises{e, endpoints, middlewares, asks_for_order});
    if (!declared || !asks_for_order) return declared;
    return with_order_requested(*declared, which);
}

// The search for a failing message divides sends. An output that recognizes repeats may depend on their boundaries, and the success of
// an unconfirmed one proves nothing, so these have to ask for it. One that keeps order unasked can make its own trials.
// A route without a limit on attempts waits longer, so that a short outage leaves its order as it is.
std::unique_ptr<publisher> with_isolation(std::unique_ptr<publisher> leaf, const promises& promised, const chain_parts& parts,
                                          const endpoint_definition& e) {
    const route_definition& route = parts.definition;
    if (route.requires_exactly_once || promised.has(promises::transactional)) return leaf;
    if (promised.has(promises::ordered_retry) && !promised.has(promises::order_granted)) return leaf;
    const auto retries = [&](const middleware_definition& step) { return step_traits(step, parts.middlewares).retries; };
    const bool limits_attempts = route.max_deliveries != 0 || std::ranges::any_of(route.output.middlewares, retries);
    isolating_publisher::settings settings;
    settings.keeps_order = route.asks_for_order(publisher_side);
    settings.patience_ns = limits_attempts || settings.keeps_order ? 0 : to_ns(std::chrono::seconds{5});
    settings.is_concurrent = promised.has(promises::concurrent | promises::ordered_retry);
    settings.needs_marks = promised.has(promises::idempotent | promises::unconfirmed);
    if (!settings.is_concurrent && is_destination_of(route.output, e))
        settings.has_other_messages = [&counters = parts.counters] { return counters.in_flight.get() > 1; };
    return std::make_unique<isolating_publisher>(std::move(leaf), std::move(settings), parts.box, parts.clock);
}

// Whether the link may divide a send to locate the message that loses the connection. Without order, the search above needs no help,
// except from the outputs that it leaves out.
bool may_divide_sends(const route_definition& route, const promises& promised) {
    if (route.requires_exactly_once || promised.has(promises::transactional) || may_collect_messages(route)) return false;
    return route.asks_for_order(publisher_side) || promised.has(promises::ordered_retry | promises::idempotent | promises::unconfirmed);
}

// Puts a probe on each part of one chain, from the endpoint outward.
template <class Stage>
class probe_placer {
public:
    probe_placer(const chain_parts& parts, const endpoint_definition& e, std::vector<std::unique_ptr<Stage>>& chain)
        : probes_(parts.probes), is_nested_(&e != &parts.definition.input && &e != &parts.definition.output), chain_(chain) {}

    // Returns what the next part wraps. `where` may be null.
    Stage& add(Stage& part, std::size_t depth, point* where) {
        if (!probes_ || (is_nested_ && !probes_->points())) return part;
        probe<Stage>& added = is_nested_ ? attach_nested_probe(part, chain_) : probes_->attach(part, depth);
        const bool is_counted_by_route = depth == 0 && !is_nested_ && probes_->is_of_worker();
        if (!is_counted_by_route) added.watch_target(where, last_);
        last_ = &added;
        return added;
    }

private:
    chain_probes* const probes_;
    const bool is_nested_;
    std::vector<std::unique_ptr<Stage>>& chain_;
    probe<Stage>* last_ = nullptr;
};

template <class Stage>
boost::asio::awaitable<result<void>> add_step(step_parts parts, const CustomMiddlewareFactory& types, instance_context context,
                                              Stage& inner, std::vector<std::unique_ptr<Stage>>& into) {
    if (types.builder) {
        auto building = types.builder->build(parts, types, std::move(context), inner, into);
        auto built = co_await std::move(building);
        co_return built;
    }
    const middleware_definition& step = parts.back();
    if (has_flow_keys(step)) co_return failure{status::bad_config, R"("when" and "on_error" need the built-in middlewares)"};
    auto wrapping = factory_of(step, types)->wrap(std::move(context), step.config, inner);
    auto made = co_await std::move(wrapping);
    if (!made) co_return made.error();
    into.push_back(std::move(*made));
    co_return result<void>{};
}

// Over and over: the next middleware sees the one before.
template <class Stage>
boost::asio::awaitable<result<promises>> wrap(chain_parts parts, const endpoint_definition& e, side which, promises inner, Stage& base,
                                              std::vector<std::unique_ptr<Stage>>& into) {
    probe_placer<Stage> probes{parts, e, into};
    std::size_t depth = 0;
    Stage* below = &probes.add(base, depth, point_at(parts, e.path, e.type));
    for (const middleware_definition* next : innermost_first(e, which)) {
        const auto middleware = factory_of(*next, parts.middlewares);
        if (!middleware) co_return no_such("middleware", next->type, next->path);
        if (which == consumer_side && depth != 0 && middleware->stands_next_to_source())
            co_return failure{status::bad_config,
                              next->path + ": \"" + next->type + "\" must be next to the source: make it the first step of the input"};
        if (middleware->injects_faults(next->config) && !parts.definition.allows_faults)
            co_return failure{status::bad_config, next->path + ": \"" + next->type + "\" injects faults, which the route does not allow"};
        const step_parts whole = parts_of_step(*next, e.middlewares);
        const middleware_definition& step = whole.back();
        const bool is_innermost_part = next == (which == consumer_side ? &whole.back() : &whole.front());
        ++depth;
        if (is_innermost_part) {
            chain_parts own_parts = parts;
            if (!step.nested.empty() && step_traits(step, parts.middlewares).takes_failures)
                own_parts.dead_letters = dead_letter_role::destination;
            if (!step.nested.empty()) own_parts.serves_step = true;
            instance_context context = context_for(own_parts, step.path, step.type, step.nested, inner);
            context.send_window = std::max(context.send_window, parts.definition.send_window_ceiling);  // a step divides its budget by it
            if (which == consumer_side && parts.definition.steps_keep_order) context.keeps_order = true;
            auto adding = add_step(whole, parts.middlewares, std::move(context), *below, into);
            const auto added = co_await std::move(adding);
            if (!added) co_return at(step.path, added.error());
            below = &probes.add(*into.back(), depth, point_at(parts, step.path, step.type));
        } else {
            below = &probes.add(*below, depth, nullptr);  // the meter expects a probe for each definition
        }
        const auto changed = middleware->promise(next->config, which, inner);
        if (!changed) co_return at(next->path, changed.error());
        inner = *changed;
    }
    co_return inner;
}

}  // namespace

promises with_order_requested(promises declared, side which) noexcept {
    const bool is_offered = declared.has(promises::orders_on_request);
    declared.flags &= ~std::uint32_t{promises::orders_on_request};
    if (which == consumer_side) {
        if (is_offered) declared.flags &= ~std::uint32_t{promises::redelivers_late};
    } else if (declared.has(promises::ordered)) {
        if (is_offered) declared.flags |= promises::ordered_retry | promises::order_granted;
    } else {
        declared.flags |= promises::needs_serial_sends;
        if (is_offered) declared.flags |= promises::ordered;
    }
    return declared;
}

std::vector<std::string> places_of_endpoints(const std::vector<nested_definition>& all) {
    std::vector<std::string> out;
    for (const nested_definition& n : all)
        if (!n.store) out.push_back(n.where);
    return out;
}

result<promises> promise_of_nested(const std::vector<nested_definition>& all, const std::string& path, std::string_view where, side which,
                                   const CustomEndpointFactory& endpoints, const CustomMiddlewareFactory& middlewares,
                                   bool asks_for_order) {
    const auto found = std::ranges::find(all, where, &nested_definition::where);
    if (found == all.end()) return failure{status::bad_config, path + ": has no endpoint at " + std::string{where}};
    const auto promised = promise_of_chain(found->endpoint, which, endpoints, middlewares, asks_for_order);
    if (!promised) return promised.error();
    promises out = promised->top;
    if (which == consumer_side) {  // there is no ledger over it
        out.unit = promised->leaf.unit;
        out.dispositions = promised->leaf.dispositions;
    }
    return out;
}

result<promised_chain> promise_of_chain(const endpoint_definition& e, side which, const CustomEndpointFactory& endpoints,
                                        const CustomMiddlewareFactory& middlewares, bool asks_for_order) {
    const auto factory = endpoints.find(e.type);
    if (!factory) return no_such("endpoint", e.type, e.path);
    if (!(factory->sides() & which)) return no_such_side(e.type, e.path, which);
    const auto leaf = promise_of_leaf(*factory, e, which, endpoints, middlewares, asks_for_order);
    if (!leaf) return at(e.path, leaf.error());
    promises now = which == consumer_side ? promise_above_ledger(*leaf) : *leaf;
    std::uint64_t holds_messages = 0;
    std::uint64_t holds_batches = 0;
    for (const middleware_definition* next : innermost_first(e, which)) {
        const auto middleware = factory_of(*next, middlewares);
        if (!middleware) return no_such("middleware", next->type, next->path);
        if (!(middleware->sides() & which)) return no_such_side(next->type, next->path, which);
        now.holds_messages = now.holds_batches = 0;
        const auto changed = middleware->promise(next->config, which, now);
        if (!changed) return at(next->path, changed.error());
        now = *changed;
        if (which == publisher_side && has_flow_keys(*next)) now.flags &= ~std::uint32_t{promises::transactional};
        holds_messages += now.holds_messages;
        holds_batches += now.holds_batches;
    }
    now.holds_messages = static_cast<std::uint32_t>(std::min<std::uint64_t>(holds_messages, UINT32_MAX));
    now.holds_batches = static_cast<std::uint32_t>(std::min<std::uint64_t>(holds_batches, UINT32_MAX));
    auto too_much = [](std::uint64_t holds, std::uint32_t limit) { return limit != 0 && holds >= limit; };
    if (which == consumer_side &&
        (too_much(holds_messages, leaf->max_unsettled_messages) || too_much(holds_batches, leaf->max_unsettled_batches)))
        return failure{status::bad_config, e.path + ": its steps hold more unsettled messages than \"" + e.type + "\" allows"};
    return promised_chain{*leaf, now};
}

result<route_promises> promises_of(const route_definition& definition, const CustomEndpointFactory& endpoints,
                                   const CustomMiddlewareFactory& middlewares) {
    const auto input = promise_of_chain(definition.input, consumer_side, endpoints, middlewares, definition.asks_for_order(consumer_side));
    if (!input) return input.error();
    const auto output =
        promise_of_chain(definition.output, publisher_side, endpoints, middlewares, definition.asks_for_order(publisher_side));
    if (!output) return output.error();
    return route_promises{input->top, output->top};
}

boost::asio::awaitable<result<std::unique_ptr<reconnecting_consumer>>> make_input_link(chain_parts parts, const endpoint_definition& e,
                                                                                       bool is_lag_probe) {
    const auto factory = parts.endpoints.find(e.type);
    if (!factory) co_return no_such("endpoint", e.type, e.path);
    instance_context context = context_for(parts, e.path, e.type, e.nested);
    if (is_lag_probe) context.instance += "#lag";
    auto making = factory->make_consumer(std::move(context), e.config);
    auto leaf = co_await std::move(making);
    if (!leaf) co_return at(e.path, leaf.error());
    auto link =
        std::make_unique<reconnecting_consumer>(std::move(*leaf), parts.box, parts.clock, to_ns(parts.definition.reconnect_interval));
    link->set_name(e.path + '.' + e.type);
    co_return link;
}

boost::asio::awaitable<result<std::unique_ptr<reconnecting_publisher>>> make_output_link(chain_parts parts, const endpoint_definition& e) {
    const auto factory = parts.endpoints.find(e.type);
    if (!factory) co_return no_such("endpoint", e.type, e.path);
    const auto promised =
        promise_of_leaf(*factory, e, publisher_side, parts.endpoints, parts.middlewares, parts.definition.asks_for_order(publisher_side));
    if (!promised) co_return at(e.path, promised.error());
    instance_context context = context_for(parts, e.path, e.type, e.nested);
    const bool keeps_lanes = parts.definition.keep_order && promised->has(promises::ordered_retry);
    context.requires_ordered_retry = keeps_lanes || promised->has(promises::order_granted);
    const promises of_input{.flags = context.input_flags};
    auto making = factory->make_publisher(std::move(context), e.config);
    auto leaf = co_await std::move(making);
    if (!leaf) co_return at(e.path, leaf.error());
    if (e.nested.empty() && promised->has(promises::responds)) *leaf = judging_suspects(std::move(*leaf), of_input);
    if (parts.dead_letters != dead_letter_role::none)
        *leaf = removing_recorded_expiry(std::move(*leaf), expiry_keys_of(e, parts.endpoints, letter_path::to_destination));
    else if (!parts.definition.replayed_route.empty())
        *leaf = removing_recorded_expiry(std::move(*leaf), expiry_keys_of(e, parts.endpoints, letter_path::replay));
    else if (parts.definition.sends_requests && e.nested.empty() && promised->has(promises::responds))
        *leaf = std::make_unique<request_deadlines>(std::move(*leaf), parts.clock, parts.links ? &parts.links->expired : nullptr);
    if (e.nested.empty()) *leaf = with_isolation(std::move(*leaf), *promised, parts, e);
    if (!e.refused_deletes.empty()) *leaf = refusing_deletes(std::move(*leaf), e.refused_deletes);
    if (is_destination_of(parts.definition.output, e))
        if (const auto max_age_ms = declared_duration_ms(parts.definition.input, parts.endpoints, &component_description::max_age_option))
            *leaf = std::make_unique<message_expiry>(std::move(*leaf), *max_age_ms, parts.clock);
    auto link = std::make_unique<reconnecting_publisher>(
        std::move(*leaf), parts.box, parts.clock, to_ns(parts.definition.reconnect_interval), promised->has(promises::ordered_retry));
    link->set_name(e.path + '.' + e.type);
    if (parts.positions) parts.positions->add_output(parts.definition.output, e, *link, promised->has(commits_stamps));
    if (parts.links) link->report_losses_to(*parts.links, may_divide_sends(parts.definition, *promised));
    if (parts.links && promised->has(promises::responds)) link->forward_departures(parts.links->departed);
    co_return link;
}

boost::asio::awaitable<result<std::unique_ptr<reconnecting_store>>> make_store_link(chain_parts parts, const nested_definition& n) {
    const endpoint_definition& e = n.endpoint;
    auto making = n.store->make(context_for(parts, e.path, e.type, e.nested), e.config);
    auto leaf = co_await std::move(making);
    if (!leaf) co_return at(e.path, leaf.error());
    auto link = std::make_unique<reconnecting_store>(std::move(*leaf), parts.box, parts.clock, to_ns(parts.definition.reconnect_interval));
    link->set_name(e.path + '.' + e.type);
    co_return link;
}

boost::asio::awaitable<result<promises>> wrap_input(chain_parts parts, const endpoint_definition& e, promises inner, consumer& base,
                                                    std::vector<std::unique_ptr<consumer>>& into) {
    return wrap<consumer>(parts, e, consumer_side, inner, base, into);
}

boost::asio::awaitable<result<promises>> wrap_output(chain_parts parts, const endpoint_definition& e, promises inner, publisher& base,
                                                     std::vector<std::unique_ptr<publisher>>& into) {
    return wrap<publisher>(parts, e, publisher_side, inner, base, into);
}

boost::asio::awaitable<made_input> make_input(chain_parts parts) {
    const endpoint_definition& e = parts.definition.input;
    made_input out;
    const auto promised =
        promise_of_chain(e, consumer_side, parts.endpoints, parts.middlewares, parts.definition.asks_for_order(consumer_side));
    if (!promised) {
        out.why = promised.error();
        co_return out;
    }
    input_chain& chain = out.chain;
    chain.leaf = promised->leaf;
    auto making = make_input_link(parts, e);
    auto link = co_await std::move(making);
    if (!link) {
        out.why = link.error();
        co_return out;
    }
    chain.link = link->get();
    chain.book = std::make_unique<ledger>(std::move(*link), chain.leaf, parts.counters, parts.box, parts.clock,
                                          std::max(parts.definition.commit_concurrency_limit, 1u));
    if (parts.links) chain.book->report_departures_to(parts.links->departed);
    if (parts.links) parts.links->more_will_come = [book = chain.book.get()] { return book->has_waiting(); };
    if (parts.links) parts.links->note_failure = std::bind_front(&ledger::note, chain.book.get());
    auto wrapping = wrap_input(parts, e, promise_above_ledger(chain.leaf), *chain.book, chain.middlewares);
    const auto top = co_await std::move(wrapping);
    if (!top) out.why = top.error();
    co_return out;
}

boost::asio::awaitable<made_output> make_output(chain_parts parts) {
    const endpoint_definition& e = parts.definition.output;
    made_output out;
    const auto promised =
        promise_of_chain(e, publisher_side, parts.endpoints, parts.middlewares, parts.definition.asks_for_order(publisher_side));
    if (!promised) {
        out.why = promised.error();
        co_return out;
    }
    output_chain& chain = out.chain;
    chain.leaf_promises = promised->leaf;
    chain.top_promises = promised->top;
    auto making = make_output_link(parts, e);
    auto link = co_await std::move(making);
    if (!link) {
        out.why = link.error();
        co_return out;
    }
    chain.link = std::move(*link);
    auto wrapping = wrap_output(parts, e, promised->leaf, *chain.link, chain.middlewares);
    const auto top = co_await std::move(wrapping);
    if (!top) out.why = top.error();
    co_return out;
}

}  // namespace mqb::core
