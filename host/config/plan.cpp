#include "host/config/plan.hpp"
#include "host/config/change_flow.hpp"

#include "core/route/chain/stamp_roles.hpp"
#include "core/route/path/waiting_place.hpp"
#include "core/schema/component_description.hpp"
#include "core/schema/component_traits.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/declared_ids.hpp"
#include "host/config/default_order.hpp"
#include "host/config/duration.hpp"
#include "host/config/endpoint_planner.hpp"
#include "host/config/exactly_once.hpp"
#include "host/config/load_checks.hpp"
#include "host/config/metric_names.hpp"
#include "host/config/other_writers.hpp"
#include "host/config/replicas.hpp"
#include "host/config/send_window.hpp"
#include "host/config/shared_copies.hpp"
#include "host/config/shared_positions.hpp"
#include "host/config/state_placement.hpp"
#include "host/config/tracing.hpp"
#include "host/config/type_warnings.hpp"
#include "host/config/waiting_plan.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <utility>

namespace mqb::config {

namespace {

// Warns if the route starts although it does not keep the order that it asks for.
void warn_of_order(const route_options& options, const core::route_definition& definition, const guarantee& has, core::promises output,
                   const known_types& types, findings& to) {
    std::string text = "the route is not ordered: " + has.disorder;
    if (has.is_ordered_until_crash)
        text += ". An old value can then overwrite a newer one, unless the destination compares versions";
    else if (output.has(core::promises::ordered))
        text += ". Add require: [ordered] to send one message of each key at a time";
    const auto required = std::ranges::find(options.require, "ordered", &requirement::what);
    if (required != options.require.end() && has.is_ordered_until_crash) to.warning(required->at, required->path, text);
    if (!options.order_by) return;
    if (!definition.keep_order && !has.is_ordered) to.warning(options.order_by->at, options.order_by->path, text);
    if (core::first_long_retry(definition, types.middlewares) != nullptr) return;  // the key decides what waits behind a message
    const bool sends_by_lane = definition.sends_to(output).one_by_one && !has.is_by_key;
    if (sends_by_lane && !definition.order_by_is_lane && definition.concurrency == 1 && output.has(core::promises::concurrent))
        to.warning(
            options.order_by->at, options.order_by->path,
            "has no effect, because require: [ordered] keeps whole lanes in order; set concurrency above 1 to send keys in parallel");
}

// Warns if the route's own steps or workers undo the order that its output would keep.
void warn_of_stale_values(const route_shape& route, const planned_ends& ends, const guarantee& has, findings& to) {
    if (route.is_copy || !ends.facts.output.contains("overwrites_keys")) return;
    if (has.is_ordered || has.is_ordered_until_crash || !ends.output_chain.front().has.has(core::promises::ordered_retry)) return;
    const bool is_accepted = route.options.has_ordered && !route.definition.keep_order;
    const bool is_reported = route.options.order_by || std::ranges::count(route.options.require, "ordered", &requirement::what) != 0;
    if (is_accepted || is_reported) return;
    to.warning(route.at, route.path,
               "an old value can overwrite a newer one: " + has.disorder +
                   ". Use a remedy from docs/details/delivery-guarantees.md#order, or write ordered: false if no key repeats");
}

// An input that saves a position without acknowledging, as some cursors do, skips messages even if nothing fails.
void report_loss(const route_shape& route, const planned_ends& ends, const guarantee& has, findings& to) {
    if (route.is_copy || has.how != delivery::at_most_once) return;
    const core::promises& source = ends.input_chain.front().has;
    const bool has_durable_fact = ends.facts.input.contains("durable");
    const bool is_durable = has_durable_fact || source.has(core::promises::keeps_position);
    const bool is_decided = std::ranges::any_of(route.options.require, [](const requirement& each) { return each.what != "ordered"; });
    if (!is_durable || is_decided || ends.facts.output.contains("terminal")) return;
    const std::string text = "can lose messages of a durable source: " + has.weakness + ". Write require: [at_most_once] to accept that";
    const bool skips_messages = has_durable_fact && source.has(core::promises::keeps_position) && !source.has(core::promises::acknowledges);
    skips_messages ? to.error(route.at, route.path, text) : to.warning(route.at, route.path, text);
}

// Only the first window gets the source's events. If the source names no delay, nothing shows that its events come too late.
void warn_of_late_events(const route_shape& route, const core::endpoint_definition& input, const chain_link& source,
                         const known_types& types, findings& to) {
    const auto is_window = [&](const core::middleware_definition& step) {
        return core::step_traits(step, types.middlewares).holds_windows;
    };
    const auto window = std::find_if(input.middlewares.rbegin(), input.middlewares.rend(), is_window);
    if (!source.has.has(core::promises::redelivers_late) || window == input.middlewares.rend()) return;
    const boost::json::value options = boost::json::parse(window->config);
    const std::int64_t* const lateness_ms = core::lenient::member(options, "allowed_lateness").if_int64();
    const bool has_event_time = core::lenient::member(options, "time").is_string();
    if (lateness_ms == nullptr || !has_event_time || core::step_traits(*window, types.middlewares).in_memory) return;
    const auto delay_ms = static_cast<std::int64_t>(
        core::declared_duration_ms(input, types.endpoints, &core::component_description::redelivery_option).value_or(0));
    if (delay_ms == 0 || *lateness_ms > delay_ms) return;
    const char* const order = source.has.has(core::promises::orders_on_request) ? "add require: [ordered], or " : "";
    to.warning(route.at, joined(route.path, window->path),
               "can give results that are too low: after a crash, " + source.name + " redelivers events when their window has closed; " +
                   order + "set allowed_lateness well above " + duration_spelling(delay_ms));
}

// A pipe keeps its endpoint's promises only within the process. The endpoint's rules decide whether that satisfies `require`.
void weaken_by_pipes(const planned_ends& ends, guarantee& has) {
    const bool reads_pipe = ends.facts.input.contains("pipe");
    if (has.how == delivery::at_most_once || (!reads_pipe && !ends.facts.output.contains("pipe"))) return;
    has.how = delivery::at_most_once;
    has.is_weakened_by_pipe = true;
    has.weakness = reads_pipe ? ends.input_chain.front().name + " reads a pipe, which cannot redeliver"
                              : ends.output_chain.front().name + " writes to a pipe, which does not confirm delivery";
}

void weaken_by_nested(const route_options& options, const planned_ends& ends, guarantee& has, findings& to) {
    if (has.how == delivery::at_most_once || ends.nested_loss.empty()) return;
    has.how = delivery::at_most_once;
    has.is_weakened_by_pipe = true;  // as with a pipe, the route's own input still redelivers
    has.weakness = ends.nested_loss;
    for (const requirement& wanted : options.require)
        if (wanted.what != "at_most_once" && wanted.what != "ordered")
            to.error(wanted.at, wanted.path, "requires " + wanted.what + ", but the route is at most once: " + has.weakness);
}

// Such an output needs its sends in order, and therefore promises `ordered`.
void weaken_by_overlap(const planned_ends& ends, const core::route_definition& route, guarantee& has) {
    if (!has.is_ordered || route.keep_order || route.order_by || !ends.facts.output.contains("overlaps_keys")) return;
    has.is_ordered = false;
    has.disorder = ends.output_chain.front().name + " keeps only the order of each key, unless the route has require: [ordered]";
}

// An input that keeps order on request is a queue. It gives each message to any reader, whatever its key.
void weaken_by_replicas(const route_shape& route, const core::endpoint_definition& input, const known_types& types, guarantee& has,
                        findings& to) {
    const auto factory = types.endpoints.find(input.type);
    if (!route.is_replicated() || !factory || !input.nested.empty()) return;
    const auto declared = factory->promise(input.config, core::consumer_side);
    if (!declared || !declared->has(core::promises::orders_on_request)) return;
    has.is_ordered = false;
    has.is_ordered_until_crash = false;
    has.disorder = "replicas divide the messages of input." + input.type;
    const std::string text =
        "there is no order between replicas that divide the messages of input." + input.type + "; set exclusive: true on the route";
    const auto required = std::ranges::find(route.options.require, "ordered", &requirement::what);
    if (required != route.options.require.end())
        to.warning(required->at, required->path, text);
    else if (route.options.order_by)
        to.warning(route.options.order_by->at, route.options.order_by->path, text);
}

// What can be said once both ends are known.
void check_promises(const route_shape& from, const planned_ends& ends, const known_types& types, planned_route& route, findings& to) {
    const bool uses_stamps = core::uses_stamps(route.definition, types.endpoints, types.middlewares);
    const core::route_definition effective = core::effective_definition(route.definition, types.endpoints, types.middlewares);
    const auto promised = core::promises_of(effective, types.endpoints, types.middlewares);
    if (!promised) {
        // Only bad_config speaks of the file; anything else says that a plugin is not able to answer.
        if (promised.error().what == core::status::bad_config) return to.error(from.at, from.path, promised.error().text);
        route.broken = promised.error().text;
        return;
    }
    chain_promises output_chain = ends.output_chain;
    if (uses_stamps) output_chain.back().has = promised->output;  // it was planned for a shared transaction, which asks for no order
    route.has = guarantee_of(ends.input_chain, output_chain, effective);
    route.is_drained_at_stop = ends.input_chain.front().has.has(core::promises::emptied_at_stop);
    const core::promises& source = ends.input_chain.front().has;
    route.input_resumes = source.has(core::promises::keeps_position | core::promises::emptied_at_stop) ||
                          !source.has(core::promises::acknowledges) || ends.input_chain.back().has.has(core::promises::keeps_position);
    if (route.isolated)
        route.isolated->input_resumes =
            ends.input_chain.front().has.has(core::promises::keeps_position) || route.has->how == delivery::at_most_once;
    std::string obstacle;
    if (route.definition.requires_exactly_once) {
        obstacle = route.has->how == delivery::at_most_once ? route.has->weakness : exactly_once_obstacle(route.definition, types);
        if (obstacle.empty()) obstacle = shared_id_obstacle(route.definition.input, types);
        if (obstacle.empty()) {
            route.has->how = delivery::exactly_once;
            route.has->weakness.clear();
            add_declared_id_limits(route.definition, types, route.limits);
            if (uses_stamps) add_stamp_limits(route.definition.input, types, route.limits);
        }
    }
    for (const requirement& wanted : from.options.require) {
        if (wanted.what == "exactly_once" && !obstacle.empty()) to.error(wanted.at, wanted.path, "requires exactly_once, but " + obstacle);
        const std::string text = shortfall(wanted.what, *route.has);
        if (!text.empty()) to.error(wanted.at, wanted.path, text);
    }
    if (const std::string text = exactly_once_warning(route.definition, types); obstacle.empty() && !text.empty())
        to.warning(from.at, from.path, text);
    report_loss(from, ends, *route.has, to);
    warn_of_stale_values(from, ends, *route.has, to);
    warn_of_late_events(from, route.definition.input, ends.input_chain.front(), types, to);
    weaken_by_nested(from.options, ends, *route.has, to);
    weaken_by_pipes(ends, *route.has);
    weaken_by_overlap(ends, effective, *route.has);
    warn_of_order(from.options, effective, *route.has, output_chain.back().has, types, to);
    weaken_by_replicas(from, route.definition.input, types, *route.has, to);
    plan_step_order(from, ends, types, route);
    if (!from.options.reject) return;
    const core::promises& input = ends.input_chain.back().has;
    if ((input.dispositions & core::bit(core::disposition::reject)) == 0)
        to.error(from.options.reject->at, from.options.reject->path,
                 "reject needs an input that can reject messages permanently; " + ends.input_chain.back().name + " cannot");
}

bool refuses_replies(const chain_link& link) { return (link.has.dispositions & core::bit(core::disposition::reply)) == 0; }

void refuse_unanswerable_responses(const planned_ends& ends, findings& to) {
    const auto source = std::ranges::find_if(ends.input_chain, refuses_replies);
    if (source == ends.input_chain.end()) return;
    for (const response_place& one : ends.responses)
        to.error(one.at, one.path,
                 "would discard every message, because " + source->name +
                     R"( does not accept replies; use an output that keeps the messages, or write "null: {}" to discard them)");
}

// Returns null unless a rule of the option's schema has a default at `pointer`, and applies to these options.
const boost::json::value* late_default_of(const boost::json::value& option, const boost::json::object& options, std::string_view pointer) {
    boost::system::error_code absent;
    const auto is_given = [&](const boost::json::value& name) { return name.is_string() && options.contains(name.get_string()); };
    for (const boost::json::value& rule : core::lenient::items(option, "x-mqb-warnings")) {
        const boost::json::value* const others = rule.find_pointer("/without", absent);
        if (others != nullptr && (others->is_array() ? std::ranges::any_of(others->get_array(), is_given) : is_given(*others))) continue;
        if (const boost::json::value* const value = rule.find_pointer(pointer, absent)) return value;
    }
    return nullptr;
}

// For the defaults that depend on the route's promises, which a surface cannot read.
void apply_late_defaults(core::endpoint_definition& input, const known_types& types, std::string_view pointer) {
    for (core::nested_definition& nested : input.nested)
        if (!nested.store) apply_late_defaults(nested.endpoint, types, pointer);
    boost::json::value options = core::lenient::parse(input.config);
    if (!options.is_object()) return;
    for (const auto& option : core::description_of(types.endpoints.find(input.type)).options()) {
        const boost::json::value* const value = late_default_of(option.value(), options.get_object(), pointer);
        if (value != nullptr && options.get_object().emplace(option.key(), *value).second) input.config = boost::json::serialize(options);
    }
}

// Every HTTP or gRPC call has a response, which alone does not make the route a service.
void plan_replies(planned_route& route, const planned_ends& ends, const known_types& types) {
    const route_facts& facts = ends.facts;
    const bool is_asked = !facts.output.contains("unasked_response") || !ends.responses.empty() || route.definition.sends_requests;
    const bool overhears = facts.input.contains("reply_address") || facts.input.contains("broadcast");
    // Without a cookie_jar, the surface of such an output has already turned its responses off.
    route.definition.may_reply = is_asked || !overhears || !facts.steps.contains("cookie_jar");
    const bool has_responses = route.definition.may_reply && ends.output_chain.back().has.has(core::promises::responds);
    route.replies = has_responses && std::ranges::none_of(ends.input_chain, refuses_replies);
    if (route.replies && is_asked) apply_late_defaults(route.definition.input, types, "/reply_default");
}

// An adaptive window takes a middleware that waits for further messages for a stalled route, and stays below the limit that it promises.
void fix_window_if_held(core::route_definition& route, const known_types& types) {
    if (route.input.middlewares.empty()) return;
    const auto promised = core::promises_of(route, types.endpoints, types.middlewares);
    if (promised && promised->input.holds_messages != 0) apply_late_defaults(route.input, types, "/held_default");
}

bool contains_fanout(const core::endpoint_definition& output) {
    const auto is_inside = [](const core::nested_definition& part) { return contains_fanout(part.endpoint); };
    return output.type == "fanout" || std::ranges::any_of(output.nested, is_inside);
}

void set_replay_default(planned_route& route) {
    core::dead_letters_definition& letters = route.definition.dead_letters;
    if (letters.replays_to_failed_branches.has_value() || letters.endpoint || !contains_fanout(route.definition.output)) return;
    letters.replays_to_failed_branches = true;
}

// While a route is paused, an input that cannot wait loses the good messages of all its senders.
void avoid_lossy_pauses(planned_route& route, const planned_ends& ends) {
    if (!ends.facts.input.contains("cannot_wait") || ends.input_chain.front().has.has(core::promises::acknowledges)) return;
    if (!route.definition.input.nested.empty()) return;  // some of them may be able to wait
    const boost::json::value options = core::lenient::parse(route.options_json);
    core::dead_letters_definition& letters = route.definition.dead_letters;
    if (!core::lenient::members(options, "dead_letters").contains("stop_after")) letters.stop_after = 0;
    letters.discards_unstored = letters.stop_after == 0;
}

planned_route plan(const route_shape& from, endpoint_planner& each, const known_types& types, findings& to,
                   std::vector<route_shape>& forwarders) {
    planned_route out;
    out.definition = from.definition;
    out.is_enabled = from.options.enabled;
    const std::size_t earlier_errors = to.error_count();
    planned_ends ends = each.plan_ends(from);
    out.feeder = from.feeder;
    out.is_exclusive = from.options.exclusive.has_value();
    out.has_shutdown_timeout = from.options.has_shutdown_timeout;
    out.has_max_in_flight_bytes = from.options.has_max_in_flight_bytes;
    out.options_json = from.options.json;
    out.states_edition = from.states_edition;
    out.has_verifiable_input = ends.facts.input.contains("verifiable");
    out.removes_messages = ends.facts.input.contains("removes_messages");
    out.has_mirror_output = ends.facts.output.contains("mirror") && ends.forwarded.empty();
    out.positions = std::move(ends.positions);
    out.inventory = std::move(ends.inventory);
    out.definition.keep_order = ends.facts.is_ordered;
    if (ends.facts.is_ordered && !from.definition.keep_order && !out.options_json.empty()) out.options_json.insert(1, R"("ordered":true,)");
    if (ends.lacks_output)
        to.error(from.output.what.at, from.output.path,
                 R"(is missing or empty; name an endpoint, or write "null: {}" to discard the messages)");
    out.definition.input = std::move(ends.input);
    out.definition.output = std::move(ends.output);
    out.definition.dead_letters.endpoint = std::move(ends.dead_letters);
    set_replay_default(out);
    out.max_letter_age = from.options.max_letter_age;
    out.definition.sends_requests = ends.facts.output.contains("sends_requests");
    out.definition.trace.input_gives_source = ends.facts.input.contains("gives_source");
    out.definition.has_one_stack = ends.has_one_stack;
    plan_send_window(from.options, ends, types, out, to);
    out.broken = std::move(ends.broken);
    out.limits = std::move(ends.limits);
    out.crash_notes = std::move(ends.crash_notes);
    out.listeners = std::move(ends.listeners);
    if (const auto& isolate = from.options.isolate) {
        out.isolated = from.options.limits;
        if (const std::string obstacle = isolation_obstacle(out.definition, types); !obstacle.empty())
            to.error(isolate->at, isolate->path, obstacle);
    }
    if (!ends.input_chain.empty() && !ends.output_chain.empty()) {
        plan_change_flow(from, out.definition, ends, types, to);
        avoid_lossy_pauses(out, ends);
        fix_window_if_held(out.definition, types);
        plan_replies(out, ends, types);
        order_replaced_keys(from, ends, types, out, to);
        check_promises(from, ends, types, out, to);
        check_load(from, out, ends, types, to);
        if (!from.is_publisher) refuse_unanswerable_responses(ends, to);
        warn_of_types(from, out.definition, ends, types, to);
    }
    if (to.error_count() == earlier_errors)  // a forwarder would repeat them
        for (route_shape& forwarder : forwarders_of(from, ends, to)) forwarders.push_back(std::move(forwarder));
    return out;
}

void refuse_split_resources(const std::vector<process_resource>& resources, const std::vector<planned_route>& routes, findings& to) {
    for (const planned_route& route : routes)
        for (const process_resource& own : resources) {
            if (!route.isolated || own.route != route.definition.name) continue;
            const auto other = std::ranges::find_if(resources, [&](const process_resource& one) {
                return one.option == own.option && one.value == own.value && one.route != own.route;
            });
            if (other != resources.end())
                to.error(own.at, own.path, "is shared with the route " + other->route + ", so this route cannot be isolated: " + own.why);
        }
}

bool has_loop_guard(const core::endpoint_definition& endpoint) {
    const auto is_guard = [](const core::middleware_definition& one) {
        const bool sees_all = one.when.empty() && one.on_error != core::step_error_policy::pass;
        return sees_all && (one.type == "echo_guard" || one.type == "hop_limit");
    };
    return std::ranges::any_of(endpoint.middlewares, is_guard);
}

// A route settles a message only after all its writes, including those of its steps and of its dead letters.
void refuse_deadlocks(std::vector<endpoint_address> addresses, findings& to) {
    std::erase_if(addresses, [](const endpoint_address& one) { return one.which == core::publisher_side && !one.awaits_reader; });
    for (const route_cycle& cycle : find_cycles(addresses))
        to.error(cycle.output->at, cycle.output->path,
                 R"(closes a cycle in which each route would wait for the next; set "ack: false" on one of its outputs)");
}

// A guard marks a message in its metadata. The other direction of a bridge may run on another host, so a guarded route that copies
// between servers of one type counts without a cycle.
void warn_of_blind_guards(const std::vector<endpoint_address>& addresses, const std::vector<planned_route>& routes, findings& to) {
    std::set<std::string> guarded;
    for (const planned_route& route : routes)
        if (has_loop_guard(route.definition.input) || has_loop_guard(route.definition.output)) guarded.insert(route.definition.name);
    if (guarded.empty()) return;
    std::set<const endpoint_address*> outputs;
    for (const route_cycle& cycle : find_cycles(addresses))
        if (std::ranges::any_of(cycle.routes, [&](const std::string& name) { return guarded.contains(name); }))
            outputs.insert(cycle.lossy_outputs.begin(), cycle.lossy_outputs.end());
    std::map<std::string, std::string> copying_outputs;  // the end of their paths, by route
    for (const planned_route& route : routes) {
        const core::route_definition& definition = route.definition;
        if (guarded.contains(definition.name) && definition.input.type == definition.output.type)
            copying_outputs.emplace(definition.name, "output." + definition.output.type);
    }
    for (const endpoint_address& one : addresses) {
        const auto output = copying_outputs.find(one.route);
        if (output != copying_outputs.end() && one.path.ends_with(output->second) && one.lacks_metadata() && !one.servers.empty())
            outputs.insert(&one);
    }
    for (const endpoint_address* output : outputs)
        to.warning(output->at, output->path,
                   "passes no metadata to its reader, so echo_guard and hop_limit cannot recognize a message that returns; " +
                       (output->metadata_hint.empty() ? "use different names for the two directions" : output->metadata_hint));
}

// Warns of each cycle that no route guards, and gives its routes a hop limit.
void limit_cycles(std::vector<endpoint_address> addresses, std::vector<planned_route>& routes, const known_types& types, findings& to) {
    std::map<std::string, core::route_definition*> unguarded;
    for (planned_route& route : routes)
        if (!has_loop_guard(route.definition.input) && !has_loop_guard(route.definition.output))
            unguarded.emplace(route.definition.name, &route.definition);
    std::erase_if(addresses, [&](const endpoint_address& one) { return !unguarded.contains(one.route); });
    for (const route_cycle& cycle : find_cycles(addresses)) {
        std::string names;
        for (const std::string& name : cycle.routes) {
            names += (names.empty() ? "" : ", ") + name;
            std::vector<core::middleware_definition>& middlewares = unguarded.at(name)->input.middlewares;
            if (!types.middlewares.find("hop_limit")) continue;
            core::middleware_definition& added = *middlewares.emplace(middlewares.begin());
            added.type = "hop_limit";
            added.config = "{}";
            added.path = "input.hop_limit";
        }
        to.in_route(cycle.output->route);
        to.warning(cycle.output->at, cycle.output->path,
                   (cycle.routes.size() == 1 ? "the route " + names + " feeds its own input" : "the routes " + names + " form a cycle") +
                       ": add the step echo_guard to a two-way bridge, or hop_limit to an intended loop");
    }
    to.in_route("");
}

}  // namespace

std::vector<planned_route> plan_routes(const route_set& set, const known_types& types, findings& to, std::vector<std::string>& secrets) {
    std::vector<planned_route> out;
    endpoint_planner each{types, set.names, to, secrets};
    const settings shared_settings = set.all_settings();
    if (shared_settings.state.value) each.use_state_server();
    std::vector<route_shape> forwarders;
    scope_owners scopes;
    const tracing_plan tracing = plan_tracing(set.all_settings(), each, to);
    metric_names metrics;
    const auto add_route = [&](const route_shape& route) {
        to.in_route(route.definition.name);
        planned_route& planned = out.emplace_back(plan(route, each, types, to, forwarders));
        place_state(planned, route, shared_settings, types, to);
        plan_waiting(planned, route, shared_settings, types);
        check_replicas(planned, route, forwarders, types, to);
        apply_tracing(tracing, planned.definition);
        if (!planned.is_enabled || !planned.has) return;
        if (const std::string text = scopes.claim(planned.definition, types); !text.empty()) to.error(route.at, route.path, text);
        for (const declared_metric& metric : metrics_of(planned.definition, types.middlewares))
            if (const std::string text = metrics.claim(metric); !text.empty()) to.error(route.at, joined(route.path, metric.path), text);
    };
    for (const route_file& file : set.files)
        for (const route_shape& route : file.routes) add_route(route);
    for (const route_shape& forwarder : forwarders) {  // these have none of their own, so the list does not grow
        const std::string& name = forwarder.definition.name;
        if (std::ranges::any_of(out, [&](const planned_route& other) { return other.definition.name == name; }))
            to.error(forwarder.at, forwarder.input.what.path, "adds the route " + name + R"(, which already exists; set another "name")");
        else
            add_route(forwarder);
    }
    to.in_route("");
    each.plan_unused();
    refuse_shared(each.exclusive_uses(), to);
    refuse_split_resources(each.process_resources(), out, to);
    check_shared_positions(out, to);
    const shared_copy_guard copies{out};
    const table_writers writers = table_writers_of(out);
    auto planned = out.begin();
    for (const route_file& file : set.files)
        for (const route_shape& route : file.routes) {
            to.in_route(route.definition.name);
            copies.guard(*planned, route, to);
            name_other_writers(*planned++, route, writers, types, to);
        }
    to.in_route("");
    warn_of_local_dead_letters(set, to);
    if (to.has_errors()) return out;
    refuse_deadlocks(each.addresses(), to);
    if (!to.has_errors()) warn_of_blind_guards(each.addresses(), out, to);
    if (!to.has_errors()) limit_cycles(each.addresses(), out, types, to);
    return out;
}

}  // namespace mqb::config
