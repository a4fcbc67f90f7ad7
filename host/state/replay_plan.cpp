#include "host/state/replay_plan.hpp"

#include "core/departed_senders.hpp"
#include "core/ledger/branch_receipts.hpp"
#include "core/released_texts.hpp"
#include "core/route/chain/dead_letter_expiry.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "core/schema/component_traits.hpp"
#include "host/state/letter_stamp.hpp"
#include "host/state/state_server.hpp"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <utility>

namespace mqb::state {

namespace {

// The maximum number of deliveries of a record if the route sets no limit, so that a replay ends.
constexpr std::uint32_t most_presentations = 5;

// A replay drains, but its end is not the end of the route's input, so a step such as `window` must keep its stored state open.
void apply_replay_options(core::middleware_definition& middleware, const core::component_traits& traits) {
    if (traits.replay_options.empty() || traits.in_memory) return;
    boost::system::error_code invalid;
    boost::json::value config = boost::json::parse(middleware.config, invalid);
    if (!config.is_object()) return;
    const boost::json::value replacements = boost::json::parse(traits.replay_options);
    for (const boost::json::key_value_pair& replacement : replacements.get_object()) {
        boost::json::value* const option = config.get_object().if_contains(replacement.key());
        if (option != nullptr && !option->is_null()) *option = replacement.value();
    }
    middleware.config = boost::json::serialize(config);
}

}  // namespace

replay_screen::replay_screen(const core::route_definition& route, const core::CustomEndpointFactory& endpoints,
                             const core::CustomMiddlewareFactory& middlewares, bool is_route_running, const letter_filter& which)
    : route_(route.name), is_exactly_once_(route.requires_exactly_once),
      has_handler_(std::ranges::any_of(route.output.middlewares, [](const auto& one) { return one.path == "handler"; })),
      uses_receipts_(route.dead_letters.replays_to_failed_branches.value_or(true)),
      branches_(core::branch_fingerprints{route, endpoints}.all()) {
    if (which.is_past_input_steps == true) return;
    for (const core::middleware_definition& middleware : route.input.middlewares) {
        const core::component_traits traits = core::step_traits(middleware, middlewares);
        stages_.push_back({middleware.type + ": ", traits.counts, traits.splits});
        if (traits.single_writer && is_route_running) has_other_writer_ = true;
        if (traits.holds_windows && !traits.in_memory && is_route_running) has_running_windows_ = true;
        if (traits.holds_windows && traits.in_memory) has_unstored_windows_ = true;
    }
}

bool replay_screen::admits(const letter& record) {
    const std::string_view reason = why_skipped(record);
    if (reason.empty()) return true;
    const std::lock_guard lock{mutex_};
    ++skipped_.try_emplace(reason, tally{record.id, 0}).first->second.count;
    return false;
}

replay_screen::summary replay_screen::summarize() const {
    const std::lock_guard lock{mutex_};
    summary out;
    for (const auto& [reason, records] : skipped_) {
        out.reasons += (out.skipped == 0 ? "skipped dead letter " : "; skipped dead letter ") + std::to_string(records.first_id);
        if (records.count > 1) out.reasons += " and " + std::to_string(records.count - 1) + " more";
        out.reasons.append(": ").append(reason);
        out.skipped += records.count;
    }
    return out;
}

bool replay_screen::has_only_unknown_receipts(const letter& record) const {
    if (!uses_receipts_ || record.route != route_) return false;
    const std::vector<core::branch_receipt> receipts = core::parse_receipts(stored_receipts(record));
    return !receipts.empty() && std::ranges::none_of(receipts, [&](const auto& receipt) { return branches_.contains(receipt.branch); });
}

std::string_view replay_screen::why_skipped(const letter& record) const {
    if (record.endpoint == core::undeliverable_reply_path)
        return "it is a reply whose caller had gone, not a request (read it with `mqbridge dlq show`)";
    if (!has_handler_ && needs_handler(record))
        return "its route had an application's handler, which this replay would bypass (replay it from that application; --force and "
               "--unchanged send it without the handler)";
    if (!stages_.empty() && is_past_input_steps(record))
        return "it was a waiting message, and must not pass the input's steps again (replay it with `mqbridge dlq replay`)";
    using core::released::meaning;
    const auto error_means = [&](meaning code) { return core::released::means(record.error, code); };
    const bool is_at_input = record.endpoint == "input";
    // If two middlewares have the same name, the message may have reached the later one, which this finds.
    const auto failed =
        std::ranges::find_if(stages_, [&](const stage& s) { return is_at_input && record.error.starts_with(s.error_prefix); });
    const bool names_stage = failed != stages_.end();
    if (is_at_input) {
        const std::optional<bool> unreadable = is_unreadable(record);
        if (unreadable.value_or(error_means(meaning::unreadable_file_record)))
            return "the input could not parse the record, so it is not a complete message (correct it with `mqbridge dlq edit`, or "
                   "send the stored bytes with --unchanged)";
        if (!unreadable && !names_stage && !error_means(meaning::part_failed) && record.why == core::death::refused)
            return "it was stored by an earlier version and may be a record that the input could not parse (inspect it with `mqbridge "
                   "dlq show`, then use --force or --unchanged)";
    }
    if (is_exactly_once_ && record.route != route_ && has_any_stamp(record))
        return "only its own route can tell whether it was already written (use --force to write it as a new message, or `mqbridge "
               "state move` if the route was renamed)";
    if (has_only_unknown_receipts(record))
        return "some branches of the fanout already have it, but their addresses have changed or an earlier release stored it, so they "
               "would get it again (use --force to send it to all branches)";
    const auto passed = names_stage ? std::next(failed) : stages_.begin();
    if (has_position_stamp(record)) {
        if (error_means(meaning::part_failed) || std::any_of(passed, stages_.end(), [](const stage& s) { return s.splits; }))
            return "other parts of the message may be committed, and would be written again (remove them with `mqbridge dlq edit`, then "
                   "use --force)";
        if (error_means(meaning::route_crashed))
            return "the output may have committed it before the route crashed (look for it at the destination, then use --force)";
    }
    if (std::any_of(passed, stages_.end(), [](const stage& s) { return s.counts; }))
        return "the input's aggregate step may have counted it already (use --force to count it again, or --unchanged to bypass "
               "the input's steps)";
    if (has_unstored_windows_)
        return "the route keeps its windows in memory, so a replay would send a second, partial result (use --force to send it)";
    if (has_running_windows_) return "the running route is the only writer of its windows (stop the host and replay with the route file)";
    if (has_other_writer_)
        return "the running route is the single_writer of its aggregate state (stop the host and replay with the route file)";
    return {};
}

letter_filter first_replay_pass(const letter_location& location, letter_filter which) {
    auto archive = location.open();
    const auto has_records = [&](bool is_past_input_steps) {
        letter_filter part = which;
        part.is_past_input_steps = is_past_input_steps;
        const auto first = archive->list(part, 0, 1);
        return first && !first->empty();
    };
    if (archive && !has_records(false) && has_records(true)) which.is_past_input_steps = true;
    return which;
}

std::string replay_name(const std::string& route) { return route + " (replay)"; }

core::route_definition replay_of(const core::route_definition& route, letter_filter which,
                                 std::shared_ptr<dead_letter_source_factory> source, const core::CustomMiddlewareFactory& middlewares,
                                 core::CustomEndpointFactory& endpoints, replay_rules rules) {
    const std::string type = "dead letters of " + route.name;  // cannot collide with a plugin's names, which have no spaces
    if (which.route.empty()) which.route = route.name;
    rules.is_redirected = which.route != route.name;
    rules.expiry_keys = core::expiry_keys_within(route.output, endpoints, core::letter_path::replay);
    rules.skips_delivered_branches = route.dead_letters.replays_to_failed_branches.value_or(false);
    rules.branches = core::branch_fingerprints{route, endpoints}.all();
    rules.fence_name = replay_name(route.name);
    if (rules.server) rules.server->adopt_fence({rules.fence_name, 0});  // forgets that of an earlier replay
    source->follow(std::move(rules));
    endpoints.add(type, std::move(source));
    core::route_definition replay = route;
    replay.name = replay_name(route.name);
    replay.replayed_route = route.name;
    replay.input = {type, to_config(which), "input", route.input.middlewares, {}};
    if (which.is_past_input_steps == true) replay.input.middlewares.clear();
    for (core::middleware_definition& middleware : replay.input.middlewares)
        apply_replay_options(middleware, core::step_traits(middleware, middlewares));
    replay.drain = true;
    replay.has_stored_messages = false;
    // The store takes no part in a shared transaction.
    replay.requires_exactly_once = core::uses_stamps(route, endpoints, middlewares);
    replay.on_error = core::error_policy::reject;
    replay.dead_letters = {};
    replay.counts_source_deliveries = false;
    if (replay.max_deliveries == 0) replay.max_deliveries = most_presentations;
    return replay;
}

}  // namespace mqb::state
