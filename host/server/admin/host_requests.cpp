#include "host/server/admin/host_requests.hpp"

#include "core/middlewares/telemetry/metric_registry.hpp"
#include "core/text/lenient_json.hpp"
#include "core/wall_time.hpp"
#include "host/config/route_text.hpp"
#include "host/config/scalar.hpp"
#include "host/loading/library.hpp"
#include "host/server/admin/details.hpp"
#include "host/server/admin/message_preview.hpp"
#include "host/server/admin/route_links.hpp"
#include "host/server/admin/step_metrics.hpp"
#include "host/server/plans/local_files.hpp"
#include "host/state/dead_letter_source.hpp"
#include "host/state/utf8.hpp"
#include "host/state/waiting_json.hpp"

#include <mqb/base/hex.hpp>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <array>
#include <map>

namespace mqb::host::admin {

namespace {

namespace json = boost::json;
using config::json_string;

constexpr std::array<std::string_view, 3> mode_names{"checked", "forced", "unchanged"};  // by replay_mode

std::string text_at(const json::object& in, const char* key) {
    const json::value* found = in.if_contains(key);
    return found && found->is_string() ? std::string{found->get_string().data(), found->get_string().size()} : std::string{};
}

template <class Number>
Number number_at(const json::object& in, const char* key) {
    const json::value* found = in.if_contains(key);
    return found && found->is_int64() ? static_cast<Number>(std::max<std::int64_t>(found->get_int64(), 0)) : 0;
}

template <class Container>
Container strings_at(const json::object& in, const char* key) {
    Container out;
    if (const json::value* found = in.if_contains(key); found && found->is_array())
        for (const json::value& item : found->get_array())
            if (item.is_string()) out.insert(out.end(), std::string{item.get_string().c_str()});
    return out;
}

config::text_fields text_source_of(const supervisor& routes, const std::string& name) {
    for (const deployed_route* route : routes.deployed())
        if (route->name() == name && route->plan.broken.empty()) return config::text_source_of(route->plan.definition, *route->types);
    return {};
}

tap_request tap_request_of(const json::object& request) {
    return {.at = text_at(request, "at"),
            .show = text_at(request, "show"),
            .when = text_at(request, "when"),
            .count = number_at<std::size_t>(request, "count"),
            .max_bytes = number_at<std::size_t>(request, "max_bytes"),
            .session = number_at<std::uint64_t>(request, "session")};
}

std::string outcome_json(const reload_outcome& outcome, bool lists_plugins) {
    const auto array_of = [](const std::vector<std::string>& texts) {
        json::array out;
        for (const std::string& text : texts) out.emplace_back(state::storable_text(text, 1 << 16));
        return out;
    };
    json::object fields{{"result", reload_result_names.at(static_cast<std::size_t>(outcome.result))},
                        {"added", array_of(outcome.added)},
                        {"changed", array_of(outcome.changed)},
                        {"removed", array_of(outcome.removed)},
                        {"unchanged", outcome.unchanged},
                        {"errors", array_of(outcome.errors)},
                        {"warnings", array_of(outcome.warnings)},
                        {"failed", array_of(outcome.failed)}};
    if (!outcome.refused_files.empty()) fields["refused_files"] = array_of(outcome.refused_files);
    if (lists_plugins) {
        json::array& plugins = fields["plugins"].emplace_array();
        for (const replaced_plugin& plugin : outcome.plugins)
            plugins.push_back({{"name", plugin.name}, {"from", plugin.from}, {"to", plugin.to}});
    }
    return json::serialize(fields);
}

// Adds a member to the JSON object `status`.
std::string with_plugins(std::string status, const std::vector<plugin_comparison>& plugins, const scrubber& clean) {
    const auto text_or_null = [&](const std::string& text) {
        return text.empty() ? json::value{} : json::value(state::storable_text(clean.clean(text), 1 << 16));
    };
    json::object by_name;
    for (const plugin_comparison& plugin : plugins)
        by_name[plugin.loaded.about.name] = {{"file", text_or_null(plugin.loaded.file)},
                                             {"loaded", plugin.loaded.about.version},
                                             {"installed", plugin.installed ? json::value(plugin.installed->about.version) : json::value{}},
                                             {"state", plugin_state_names.at(static_cast<std::size_t>(plugin.state))},
                                             {"notice", text_or_null(plugin.notice())}};
    status.insert(status.size() - 1, ",\"plugins\":" + json::serialize(by_name));
    return status;
}

// Adds a member to the JSON object `status`.
std::string with_refused_files(std::string status, const std::vector<refused_file>& files, const scrubber& clean) {
    if (files.empty()) return status;
    json::object by_name;
    for (const refused_file& file : files) {
        json::array& lines = by_name[state::storable_text(file.name, 1 << 16)].emplace_array();
        for (const std::string& line : file.lines()) lines.emplace_back(state::storable_text(clean.clean(line), 1 << 16));
    }
    status.insert(status.size() - 1, ",\"refused_files\":" + json::serialize(by_name));
    return status;
}

bool may_have_waiting(const deployed_route* route) {
    const std::optional<config::long_backoff_plan>& backoff = route->plan.long_backoff;
    return route->plan.definition.has_stored_messages || (backoff && backoff->place == core::waiting_place::store);
}

void add_memory_waits(const core::memory_waits& waits, const std::string& endpoint, state::waiting_usage& usage) {
    usage.count += waits.count;
    usage.behind += waits.behind;
    usage.in_memory = waits.count;
    if (waits.due_at == 0 || (usage.next && usage.next->due_at <= waits.due_at)) return;
    state::waiting_head& next = usage.next.emplace();
    next.due_at = waits.due_at;
    next.record.attempts = waits.attempts;
    next.record.endpoint = endpoint;
    next.masked_error = waits.error;
}

// What waits in the store and in memory, for each route that can have waiting messages. `stored` is empty if the store was not read.
std::vector<state::waiting_usage> waiting_by_route(const std::optional<std::vector<state::waiting_usage>>& stored, const supervisor& routes,
                                                   const std::vector<route_report>& reports) {
    std::map<std::string_view, const core::memory_waits*> in_memory;
    for (const route_report& report : reports)
        if (report.snapshot.in_memory.count != 0) in_memory[report.name] = &report.snapshot.in_memory;
    std::vector<state::waiting_usage> all;
    for (const deployed_route* route : routes.deployed()) {
        state::waiting_usage usage{route->name()};
        if (stored) {
            const auto found = std::ranges::find(*stored, route->name(), &state::waiting_usage::route);
            if (found != stored->end()) usage = *found;
        }
        if (const auto waits = in_memory.find(route->name()); waits != in_memory.end())
            add_memory_waits(*waits->second, route->plan.definition.output.path, usage);
        const std::optional<config::long_backoff_plan>& backoff = route->plan.long_backoff;
        const bool waits_in_memory = backoff && backoff->place == core::waiting_place::memory;
        if (usage.count != 0 || waits_in_memory || (stored && may_have_waiting(route))) all.push_back(std::move(usage));
    }
    return all;
}

void add_waiting(const std::vector<state::waiting_usage>& usages, const scrubber& clean, std::vector<route_report>& reports) {
    const state::text_filter filter = [&clean](std::string_view text) { return clean.clean(text); };
    for (const state::waiting_usage& usage : usages) {
        const auto report = std::ranges::find(reports, usage.route, &route_report::name);
        if (report != reports.end()) report->waiting = state::waiting_json(usage, filter, core::wall_time_ns());
    }
}

// Null if the host lacks the route. This and the next two come after add_details.
json::value* details_of_route(const std::string& name, json::object& status) {
    json::value* const route = status.at("routes").as_object().if_contains(name);
    return route != nullptr ? route->as_object().if_contains("details") : nullptr;
}

void add_next_attempts(const std::vector<state::waiting_usage>& usages, json::object& status) {
    for (const state::waiting_usage& usage : usages) {
        json::value* const details = details_of_route(usage.route, status);
        if (details != nullptr && usage.next)
            details->as_object()["next_attempt_seconds"] = usage.next->next_attempt(core::wall_time_ns()) / 1'000'000'000;
    }
}

void add_orphaned_waiting(const std::vector<state::waiting_usage>& stored, json::object& status) {
    json::array orphans;
    for (const state::waiting_usage& usage : stored)
        if (details_of_route(usage.route, status) == nullptr)
            orphans.push_back(json::object{{"route", usage.route}, {"count", usage.count}});
    status.at("host").at("details").as_object()["orphaned_waiting"] = std::move(orphans);
}

std::string open_files_json(const supervisor& routes) {
    const std::vector<const deployed_route*> deployed = routes.deployed();
    const std::vector<route_report> reports = routes.reports();  // in the same order
    json::array files;
    for (std::size_t i = 0; i < reports.size(); ++i) {
        if (!reports[i].snapshot.has_connected || reports[i].is_standby || reports[i].has_ended) continue;
        for (const std::string& file : local_files_of(deployed[i]->plan.definition, *deployed[i]->types)) files.emplace_back(file);
    }
    return json::serialize(json::object{{"files", std::move(files)}});
}

void delete_letters(letter_queries& letters, const json::object& request, const requests::answer& give) {
    const json::value* const selection = request.if_contains("filter");
    auto filter = state::filter_of(selection ? json::serialize(*selection) : "{}");
    if (!filter) return give("{\"error\":" + json_string("filter: " + filter.error().text) + '}');
    filter->route = text_at(request, "route");
    if (filter->route.empty()) return give(R"({"error":"name the route whose dead letters are to be deleted"})");
    letters.remove(*filter, give);
}

// False if the request is not one for the dead-letter store.
bool handle_letter_request(letter_queries& letters, const json::object& request, const requests::answer& give) {
    const std::string action = text_at(request, "do");
    const std::string route = text_at(request, "route");
    const auto id = number_at<std::int64_t>(request, "id");
    const letter_search search{.route = route,
                               .text = text_at(request, "search"),
                               .group = text_at(request, "group"),
                               .after = number_at<std::int64_t>(request, "after"),
                               .place = text_at(request, "at"),
                               .has_previews = request.contains("with_previews")};
    if (action == "letters")
        letters.list(search, give);
    else if (action == "groups")
        letters.group(search, text_at(request, "error"), give);
    else if (action == "letter")
        letters.show(id, give);
    else if (action == "edit")
        letters.edit(id, text_at(request, "payload"), text_at(request, "version"), give);
    else if (action == "restore")
        letters.restore(id, text_at(request, "version"), give);
    else if (action == "trace")
        letters.trace(text_at(request, "value"), route, give);
    else if (action == "delete")
        delete_letters(letters, request, give);
    else
        return false;
    return true;
}

// Keeps only the member `tables`, and only its strings.
json::object table_list(const json::object& message) {
    json::array tables;
    for (const std::string& table : strings_at<std::vector<std::string>>(message, "tables")) tables.emplace_back(table);
    return {{"tables", std::move(tables)}};
}

std::string snapshot_response(const std::string& route, const core::control_outcome& outcome, const scrubber& clean) {
    if (outcome.answer == core::status::ok) {
        boost::system::error_code malformed;
        const json::value response = json::parse(outcome.text, malformed);
        return json::serialize(table_list(response.is_object() ? response.get_object() : json::object{}));
    }
    const std::string input = "the input of route \"" + route + '"';
    std::string reason = outcome.text;
    if (outcome.answer == core::status::unsupported) reason = input + " takes no snapshots on request";
    if (reason.empty()) reason = input + " is not connected or is busy; try again";
    return "{\"error\":" + json_string(clean.clean(reason)) + '}';
}

// A route takes no requests before it has connected, or while it serves another.
std::string unanswered_skip_reason(const std::string& route, const std::vector<route_report>& reports) {
    const auto report = std::ranges::find(reports, route, &route_report::name);
    if (report == reports.end() || report->snapshot.has_connected) return "the route is restarting, or is busy with another request";
    const std::string& cause = report->snapshot.cause;
    return "the route has no message, because it has not connected yet" + (cause.empty() ? "" : ": " + cause);
}

// The members are those of message_skipper, but with a preview of the message, and with `last_error` because `error` means a refusal.
std::string skip_response(const core::control_outcome& outcome, const scrubber& clean) {
    namespace lenient = core::lenient;
    constexpr std::size_t max_preview_bytes = 2048;
    if (outcome.answer != core::status::ok) return "{\"error\":" + json_string(clean.clean(outcome.text)) + '}';
    const json::value front = lenient::parse(outcome.text);
    sampled_message sample;
    sample.size = lenient::number(front, "message_size");
    sample.metadata = base::from_hex(lenient::text(front, "metadata")).value_or("");
    if (lenient::member(front, "payload").is_string()) sample.payload = base::from_hex(lenient::text(front, "payload"));
    json::object preview = preview_of(sample, max_preview_bytes, clean);
    preview["id"] = lenient::text(front, "message_id");
    json::object response;
    for (const char* key : {"skipped", "waits_for", "can_skip"}) response[key] = lenient::member(front, key);
    response["last_error"] = clean.clean(lenient::text(front, "error"));
    response["remedy"] = clean.clean(lenient::text(front, "remedy"));
    response["message"] = std::move(preview);
    return json::serialize(response);
}

}  // namespace

std::string status_request() { return R"({"do":"status"})"; }

std::string route_request(std::string_view what, std::string_view route) {
    return "{\"do\":" + json_string(what) + ",\"route\":" + json_string(route) + '}';
}

std::string replay_request(std::string_view route, const replay_options& options) {
    const std::string& origin = options.which.route;
    // An older host must refuse a rate or another route's dead letters, and would ignore unknown members of `replay`.
    const bool is_plain = options.rate == 0 && (origin.empty() || origin == route);
    return fmt::format(R"({{"do":"{}","route":{},"filter":{},"mode":{},"rate":{}}})", is_plain ? "replay" : "replay_with",
                       json_string(route), state::to_config(options.which),
                       json_string(mode_names.at(static_cast<std::size_t>(options.mode))), options.rate);
}

std::string host_requests::status() const {
    std::vector<route_report> routes = all_.all_reports();
    for (route_report& route : routes) route.warnings = log_.recent_warnings(route.name);
    add_waiting(waiting_by_route(letters_.waiting(), all_, routes), clean_, routes);
    health_.add_verdicts(routes);
    const std::string text = status_json(host_, routes, clean_, std::chrono::system_clock::now());
    return with_refused_files(with_plugins(text, reloads_.plugins(), clean_), reloads_.refused_files(), clean_);
}

void host_requests::survey_waiting(const std::function<void()>& then) {
    const bool had_some = letters_.waiting() && !letters_.waiting()->empty();
    if (!had_some && std::ranges::none_of(all_.deployed(), may_have_waiting)) return then();
    letters_.read_usage([then](const letter_queries::usage*) { then(); });
}

void host_requests::start_recording() {
    history_.start();
    core::metric_registry::of_process().start_keeping();
}

void host_requests::send_details(const answer& give, bool has_step_metrics) {
    reloads_.survey_plugins();  // for the next request
    letters_.read_usage([this, give, has_step_metrics](const letter_queries::usage* stored) {
        all_.ask_lags([this, give, has_step_metrics, usage = stored ? std::optional{*stored} : std::nullopt] {
            const std::string text = status();
            json::value all = json::parse(state::storable_text(text, text.size() * 3));  // a plugin's error may not be UTF-8
            add_details(all.as_object(), all_, reloads_, retention_, usage ? &*usage : nullptr);
            all.at("host").at("details").as_object()["start_seconds"] =
                std::chrono::duration<double>(host_.since.time_since_epoch()).count();
            json::object& versions = all.at("host").at("details").as_object()["plugin_versions"].emplace_object();
            for (const loading::plugin_version& plugin : loading::versions_in_use()) versions[plugin.about.name] = plugin.about.version;
            add_next_attempts(waiting_by_route(letters_.waiting(), all_, all_.reports()), all.as_object());
            if (const auto& usages = letters_.waiting()) add_orphaned_waiting(*usages, all.as_object());
            history_.note_fresh_lags();
            history_.add_rates(all.as_object());
            if (has_step_metrics) all.as_object()["step_metrics"] = step_metrics_json(all_, clean_);
            give(json::serialize(all));
        });
    });
}

// For /healthz and /readyz, which follow the states of the routes. Asks neither the sources nor the disk.
std::string host_requests::probe_facts() const {
    const std::vector<const deployed_route*> deployed = all_.deployed();
    const std::vector<route_report> reports = all_.reports();  // in the same order
    json::object states;
    json::array listeners, bound, uncoordinated, stuck;
    for (std::size_t i = 0; i < reports.size(); ++i) {
        const route_report& route = reports[i];
        states[route.name] = std::string{route.state_text()};
        if (route.snapshot.abandoned) stuck.emplace_back(route.name);
        if (route.is_uncoordinated) uncoordinated.emplace_back(route.name);
        if (!deployed[i]->plan.listeners.empty()) listeners.emplace_back(route.name);
        const bool holds_ports = route.snapshot.has_connected && !route.is_standby && !route.has_ended;
        for (const auto& [path, address] : deployed[i]->plan.listeners)
            if (holds_ports && !address.ends_with(":0")) bound.emplace_back(address);
    }
    return json::serialize(json::object{{"stopping", all_.is_stopping()},
                                        {"routes", std::move(states)},
                                        {"listeners", std::move(listeners)},
                                        {"bound", std::move(bound)},
                                        {"uncoordinated", std::move(uncoordinated)},
                                        {"stuck", std::move(stuck)}});
}

std::function<void()> host_requests::handle(std::string_view request, answer give) {
    const auto refuse = [&](const std::string& text) { give("{\"error\":" + json_string(clean_.clean(text)) + '}'); };
    boost::system::error_code failed;
    const json::value read = json::parse({request.data(), request.size()}, failed);
    if (failed || !read.is_object()) return refuse("a request must be a JSON object"), nullptr;
    const json::object& asked = read.get_object();
    const std::string what = text_at(asked, "do");
    const std::string route = text_at(asked, "route");
    if (what == "status") {
        const auto respond = [this, give] { all_.ask_lags([this, give] { give(status()); }); };
        reloads_.survey_plugins([this, respond] { survey_waiting(respond); });
        return nullptr;
    }
    if (what == "details") return send_details(give, asked.contains("with_step_metrics")), nullptr;
    if (what == "history") {
        give(json::serialize(history_.samples_json(route)));
        return nullptr;
    }
    if (what == "health") return give(probe_facts()), nullptr;
    if (what == "open_files") {
        give(open_files_json(all_));
        return nullptr;
    }
    if (what == "topology") {
        give(json::serialize(
            json::object{{"routes", topology_of(all_, clean_, asked.contains("with_details"))}, {"feeds", route_links(all_)}}));
        return nullptr;
    }
    if (handle_letter_request(letters_, asked, give)) return nullptr;
    if (what == "tap") {
        const auto probes = all_.probes_of(route);
        if (!probes) return refuse(probes.error().text), nullptr;
        tap_request tap = tap_request_of(asked);
        if (!tap.when.empty()) tap.text = text_source_of(all_, route);
        if (const auto served = taps_.serve(*probes, tap, give); !served) refuse(served.error().text);
        return nullptr;
    }
    if (what == "reload") {
        if (all_.is_stopping()) return refuse("the host is stopping"), nullptr;
        const bool replaces_plugins = core::lenient::member(read, "plugins") == true;
        reloads_.reload({strings_at<std::set<std::string>>(asked, "restart"), strings_at<std::vector<std::string>>(asked, "files"),
                         [give, replaces_plugins](const reload_outcome& outcome) { give(outcome_json(outcome, replaces_plugins)); },
                         replaces_plugins});
        return nullptr;
    }
    if (what == "snapshot") {
        all_.control_input(route, what, json::serialize(table_list(asked)),
                           [this, route, give](const core::control_outcome& outcome) { give(snapshot_response(route, outcome, clean_)); });
        return nullptr;
    }
    if (what == "skip") {
        all_.control_input(route, std::string{core::skip_control}, json::serialize(json::object{{"id", text_at(asked, "message_id")}}),
                           [this, route, give](core::control_outcome outcome) {
                               if (outcome.text.empty()) outcome.text = unanswered_skip_reason(route, all_.reports());
                               give(skip_response(outcome, clean_));
                           });
        return nullptr;
    }
    if (what == "repair") {
        request_repair(all_, read, clean_, give);
        return nullptr;
    }
    if (what == "replay" || what == "replay_with") return replay(route, asked, give);
    if (what == "progress") {
        const auto progress = replays_.describe(number_at<std::uint64_t>(asked, "replay"), all_.all_reports());
        if (!progress) return refuse(progress.error().text), nullptr;
        give(*progress);
        return nullptr;
    }
    if (what != "pause" && what != "resume") return refuse("the host does not support the request \"" + what + '"'), nullptr;
    const auto respond = [this, give](const core::result<void>& done) {
        give(done ? "{}" : "{\"error\":" + json_string(clean_.clean(done.error().text)) + '}');
    };
    if (member_ != nullptr)
        member_->request_pause(route, what == "pause", respond);
    else
        respond(what == "pause" ? all_.pause(route) : all_.resume(route));
    return nullptr;
}

std::function<void()> host_requests::replay(const std::string& route, const json::object& request, const answer& give) {
    const auto refuse = [&](const std::string& text) { give("{\"error\":" + json_string(clean_.clean(text)) + '}'); };
    const json::value* const filter = request.if_contains("filter");
    auto which = state::filter_of(filter ? json::serialize(*filter) : "{}");
    if (!which) return refuse("filter: " + which.error().text), nullptr;
    if (text_at(request, "do") == "replay") which->route = route;
    const auto rate = static_cast<std::uint32_t>(std::min<std::uint64_t>(number_at<std::uint64_t>(request, "rate"), UINT32_MAX));
    const std::string mode = text_at(request, "mode");
    const auto* const named = mode.empty() ? mode_names.begin() : std::ranges::find(mode_names, mode);
    if (named == mode_names.end()) return refuse("mode: must be checked, forced or unchanged"), nullptr;
    const auto chosen = static_cast<replay_mode>(named - mode_names.begin());
    const bool is_awaited = !request.contains("wait") || request.at("wait") != false;
    const auto begin = [this, route, give, chosen, rate, is_awaited](state::letter_filter pass) {
        return begin_replay(route, {std::move(pass), chosen, rate}, is_awaited, give);
    };
    const auto is_waiting_route = [&](const deployed_route* one) { return one->name() == route && may_have_waiting(one); };
    if (!which->is_past_input_steps && std::ranges::any_of(all_.deployed(), is_waiting_route)) {
        // Null once the client has left; otherwise, whether its replay has begun.
        const auto has_begun = std::make_shared<std::optional<bool>>(false);
        letters_.choose_replay_pass(*which, [begin, has_begun](state::letter_filter pass) {
            if (has_begun->has_value()) *has_begun = begin(std::move(pass));
        });
        return [this, route, has_begun] {
            if (std::exchange(*has_begun, std::nullopt) == true) all_.stop_replay(route);
        };
    }
    if (!begin(std::move(*which))) return nullptr;
    return [this, route] { all_.stop_replay(route); };
}

// Returns whether a replay has begun whose end the client awaits.
bool host_requests::begin_replay(const std::string& route, replay_options options, bool is_awaited, const answer& give) {
    const auto refuse = [&](const core::failure& why) { give("{\"error\":" + json_string(clean_.clean(why.text)) + '}'); };
    if (is_awaited) {
        const auto begun = all_.replay(route, std::move(options), [this, give](const route_report& end) { give(summary_of(end, clean_)); });
        if (!begun) refuse(begun.error());
        return begun.has_value();
    }
    const std::uint64_t number = replays_.add(route);
    const auto begun = all_.replay(route, std::move(options), [this, number](const route_report& end) { replays_.finish(number, end); });
    if (begun) {
        give(fmt::format(R"({{"replay":{}}})", number));
    } else {
        replays_.forget(number);
        refuse(begun.error());
    }
    return false;
}

void request_repair(supervisor& routes, const boost::json::value& request, const scrubber& clean,
                    const std::function<void(std::string)>& respond) {
    const boost::json::object control{{"action", "repair"},
                                      {"tables", core::lenient::items(request, "tables")},
                                      {"allows_mass_delete", core::lenient::member(request, "allows_mass_delete") == true},
                                      {"skips_saving", core::lenient::member(request, "skips_saving") == true}};
    const auto on_outcome = [clean, respond](const core::control_outcome& outcome) {
        if (outcome.answer == core::status::ok) return respond(boost::json::serialize(core::lenient::parse(outcome.text)));
        const bool is_transient = outcome.answer == core::status::retry || outcome.answer == core::status::disconnected;
        std::string reason = clean.clean(outcome.text);
        if (reason.empty()) reason = is_transient ? "the route's input is not connected or is busy" : "the route's input repairs no tables";
        respond(boost::json::serialize(boost::json::object{{"error", reason}, {"is_transient", is_transient}}));
    };
    routes.control_input(core::lenient::text(request, "route"), "tables", boost::json::serialize(control), on_outcome);
}

}  // namespace mqb::host::admin
