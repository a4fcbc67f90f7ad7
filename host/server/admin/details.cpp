#include "host/server/admin/details.hpp"

#include "host/server/admin/stage_notes.hpp"
#include "host/server/plans/memory_budget.hpp"
#include "host/server/routes/station.hpp"

#include <boost/json/array.hpp>

#include <set>

namespace mqb::host::admin {

namespace {

boost::json::object histogram_json(const histogram& values) {
    boost::json::array buckets;
    for (const core::counter& bucket : values.buckets) buckets.emplace_back(bucket.get());
    return {{"buckets", std::move(buckets)}, {"sum", values.sum_seconds.load()}};
}

boost::json::array stages_json(const station_line& line, const stage_notes& notes, const scrubber& clean, bool has_details) {
    constexpr std::array kinds{"endpoint", "step", "store"};
    constexpr std::array flows{"away", "toward", "both", "failure"};
    boost::json::array out;
    for (const station& stage : line.stations) {
        boost::json::array branches;
        for (const station_line& branch : stage.branches)
            branches.push_back(boost::json::object{{"label", has_details || branch.how == station_line::flow::failure ? branch.label : ""},
                                                   {"flow", flows.at(static_cast<std::size_t>(branch.how))},
                                                   {"stages", stages_json(branch, notes, clean, has_details)}});
        boost::json::array texts;
        if (has_details && !stage.when.empty()) texts.emplace_back("when " + stage.when);
        if (!stage.on_error.empty()) texts.emplace_back("on error: " + stage.on_error);
        if (notes.contains(stage.path))
            for (const std::string& note : notes.at(stage.path)) texts.emplace_back(note);
        out.push_back(boost::json::object{{"kind", kinds.at(static_cast<std::size_t>(stage.what))},
                                          {"type", stage.type},
                                          {"path", clean.clean(stage.path)},
                                          {"detail", has_details ? stage.detail : ""},
                                          {"notes", std::move(texts)},
                                          {"branches", std::move(branches)}});
    }
    return out;
}

boost::json::array orphaned_letters_json(const supervisor& routes, const std::vector<state::letter_archive::usage>& stored) {
    std::set<std::string> names;
    for (const deployed_route* route : routes.deployed()) names.insert(route->name());
    boost::json::array orphans;
    for (const state::letter_archive::usage& usage : stored)
        if (!names.contains(usage.route)) orphans.push_back(boost::json::object{{"route", usage.route}, {"count", usage.letters}});
    return orphans;
}

}  // namespace

void add_details(boost::json::object& status, const supervisor& routes, const reloader& reloads, const letter_retention& retention,
                 const std::vector<state::letter_archive::usage>* stored) {
    boost::json::object counts;
    for (std::size_t i = 0; i < reload_result_names.size(); ++i)
        counts[reload_result_names[i]] = reloads.count(static_cast<reload_result>(i));
    const double now = std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
    status["host"].as_object()["details"] = {
        {"clock_seconds", now},
        {"resident_bytes", routes.resident_bytes()},
        {"reloads", std::move(counts)},
        {"last_reload_applied", reloads.was_last_applied()},
        {"health_values", boost::json::array(health_value_names.begin(), health_value_names.end())},
        {"bucket_bounds", boost::json::array(histogram::bounds_seconds.begin(), histogram::bounds_seconds.end())}};
    if (stored != nullptr) status["host"].at("details").as_object()["orphaned_dead_letters"] = orphaned_letters_json(routes, *stored);
    for (const deployed_route* route : routes.deployed()) {
        const core::route_definition& definition = route->plan.definition;
        const route_metrics& metrics = routes.probes_of(route->name()).value()->metrics;
        boost::json::object details{{"input", definition.input.type},
                                    {"output", definition.output.type},
                                    {"exclusive", route->plan.is_exclusive},
                                    {"in_flight_limit_bytes", in_flight_limit(definition)},
                                    {"retries", metrics.retries.load()},
                                    {"reconnects", metrics.reconnects.get()},
                                    {"latency", histogram_json(metrics.latency)},
                                    {"send_duration", histogram_json(metrics.send_duration)}};
        if (route->plan.memory_limit != 0) status["host"].at("details").as_object()["memory_limit"] = route->plan.memory_limit;
        if (route->plan.max_letter_age.count() != 0) details["expired_dead_letters"] = retention.expired(route->name());
        if (stored != nullptr) {
            const auto usage = std::ranges::find(*stored, route->name(), &state::letter_archive::usage::route);
            details["dead_letters"] = {{"count", usage == stored->end() ? 0 : usage->letters},
                                       {"bytes", usage == stored->end() ? 0 : usage->bytes},
                                       {"max_bytes", definition.dead_letters.max_bytes}};
        }
        if (boost::json::value* const listed = status["routes"].as_object().if_contains(route->name()))
            listed->as_object()["details"] = std::move(details);
    }
}

boost::json::object topology_of(const supervisor& routes, const scrubber& clean, bool has_details) {
    boost::json::object out;
    for (const deployed_route* route : routes.deployed()) {
        boost::json::array& stages = out[route->name()].emplace_array();
        if (!route->plan.broken.empty()) continue;
        const stage_notes notes = has_details ? notes_of_stages(route->plan.definition, route->types->middlewares, clean) : stage_notes{};
        stages = stages_json(outline_of(route->plan, *route->types, clean).main, notes, clean, has_details);
    }
    return out;
}

}  // namespace mqb::host::admin
