#include "host/server/reloads/reloader.hpp"

#include "host/config/distinct_findings.hpp"
#include "host/config/env_file.hpp"
#include "host/loading/rehearsal.hpp"
#include "host/route_pattern.hpp"
#include "host/server/plans/env_files.hpp"
#include "host/server/reloads/route_exchange.hpp"
#include "host/server/timers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/asio/post.hpp>

#include <algorithm>
#include <utility>

namespace mqb::host {

namespace {

// Templates and expressions read a variable when their route starts, so its value is not part of the route's configuration.
bool reads_variable(std::string_view options, const std::string& name) {
    return options.find("env") != std::string_view::npos && config::mentions_variable(options, name);
}

bool reads_variable(const core::endpoint_definition& endpoint, const std::string& name) {
    const auto in_nested = [&](const core::nested_definition& nested) { return reads_variable(nested.endpoint, name); };
    const auto in_middleware = [&](const core::middleware_definition& middleware) {
        return reads_variable(middleware.config, name) || std::ranges::any_of(middleware.nested, in_nested);
    };
    return reads_variable(endpoint.config, name) || std::ranges::any_of(endpoint.nested, in_nested) ||
           std::ranges::any_of(endpoint.middlewares, in_middleware);
}

bool reads_variable(const config::planned_route& route, const std::string& name) {
    const auto& dead_letters = route.definition.dead_letters.endpoint;
    if (dead_letters && reads_variable(*dead_letters, name)) return true;
    return reads_variable(route.options_json, name) || reads_variable(route.definition.input, name) ||
           reads_variable(route.definition.output, name);
}

void update_memory_shares(supervisor& routes, const std::vector<config::planned_route>& plan, std::vector<std::string>& warnings) {
    std::string options;
    for (const config::planned_route& route : plan)
        if (route.is_enabled && !routes.update_memory(route)) options += " --restart " + route.definition.name;
    if (options.empty()) return;
    warnings.push_back(fmt::format(
        "the host may exceed memory_limit, because running inputs still read ahead for a larger share; run `mqbridge reload{}`", options));
}

using route_faults = std::multimap<std::string, std::string>;  // errors by route

// Without the routes that are removed, but stuck.
std::vector<const deployed_route*> unretired_routes(const supervisor& routes) {
    std::vector<const deployed_route*> running = routes.deployed();
    std::erase_if(running, [&](const deployed_route* route) { return routes.is_retired(route->name()); });
    return running;
}

route_faults faults_in_changes(const route_changes& changes) {
    route_faults faults;
    for (const std::string& channel : changes.orphaned_channels) {
        const auto reader =
            std::ranges::find_if(changes.outgoing, [&](const deployed_route& route) { return reads_channel(route, channel); });
        faults.emplace(
            reader->name(),
            fmt::format("the {} would lose its last reader, and with it its messages; remove the routes that write to it too", channel));
    }
    for (const deployed_route& route : changes.incoming) {
        const auto old = std::ranges::find(changes.outgoing, route.name(), &deployed_route::name);
        const bool is_new = old == changes.outgoing.end();
        if (!route.plan.broken.empty() && (is_new || old->plan.broken.empty()))
            faults.emplace(route.name(), fmt::format("route \"{}\" cannot run: {}", route.name(), route.plan.broken));
    }
    return faults;
}

void note_route_changes(const route_changes& changes, reload_outcome& outcome) {
    outcome.added = changes.added;
    outcome.changed = changes.changed;
    outcome.removed = changes.removed;
    outcome.unchanged = changes.unchanged;
}

// The messages in such a channel are lost if the host stops before its reader is back.
bool stops_channel_reader(const route_changes& changes) {
    return std::ranges::any_of(changes.outgoing, [&](const deployed_route& route) { return changes.reads_live_channel(route); });
}

void note_failed_rollback(const route_exchange& rollback, const std::map<std::string, route_report>& before, reload_outcome& outcome) {
    for (const route_report& report : rollback.started()) {
        const bool had_failed = before.contains(report.name) && has_failed(before.at(report.name));
        if (has_failed(report) && !report.snapshot.abandoned && !had_failed)
            outcome.errors.push_back(
                fmt::format("the previous version of route \"{}\" failed too: {}", report.name, report.snapshot.cause));
    }
}

}  // namespace

loaded_routes route_source::select(const config::known_types& known, const std::vector<loading::plugin_version>& plugins) const {
    if (!separate) return load(known, plugins);
    return separate->select([&] { return load(known, plugins); });
}

struct reloader::attempt {
    reload_request request;
    route_files files;
    loaded_routes loaded;
    std::shared_ptr<const config::known_types> types;
    std::vector<loading::plugin_version> previous_plugins;
    plugin_changes plugins;
    route_changes changes;
    std::set<std::string> changed_variables;
    std::map<std::string, route_report> before;
    std::optional<route_exchange> exchange;
    reload_outcome outcome;
    std::set<std::string> restarted;
    route_faults faults;  // of the new versions
    // With separate files only:
    std::vector<deployed_route> previous;  // the routes before the reload
    route_changes correction;              // restores the files whose routes have faults
    std::optional<route_exchange> partial_rollback;
};

std::vector<std::pair<std::string, std::string>> fixed_settings_of(const loaded_routes& loaded) {
    return {{"state_dir", loaded.set.state_dir},
            {"state", loaded.helpers.server_settings},
            {"log", loaded.set.log_level + ' ' + loaded.set.log_format},
            {"admin or metrics_addr", loaded.helpers.admin ? loaded.helpers.admin->settings : ""}};
}

reloader::reloader(supervisor& routes, route_source source, host_configuration current, scrubber clean, core::logger& log,
                   const systemd_notifier& systemd)
    : routes_(routes), source_(std::move(source)), current_(std::move(current)), clean_(clean), log_(log), systemd_(systemd),
      last_tried_(current_.files), poll_timer_(routes.control()), watch_timer_(routes.control()), survey_(routes.control(), thread_) {
    log_new_plugins();
    if (source_.separate) refused_ = source_.separate->refused();
    for (const refused_file& file : refused_)
        for (const std::string& line : file.lines()) log_.write_uncollapsed(core::log_level::error, "", "", line);
}

void reloader::log_new_plugins() {
    const std::vector<loading::plugin_version> logged = std::exchange(logged_plugins_, loading::versions_in_use());
    std::vector<std::string> versions;
    for (const loading::plugin_version& plugin : logged_plugins_) {
        const auto is_same = [&](const auto& old) { return old.main == plugin.main && old.about.version == plugin.about.version; };
        if (std::ranges::any_of(logged, is_same)) continue;
        versions.push_back(plugin.about.name + ' ' + plugin.about.version);
        if (plugin.exposure.empty()) continue;
        log_.write(core::log_level::warning, "", "",
                   fmt::format("plugin {}: overwriting {} would crash the host, because {}; replace it only by renaming", plugin.about.name,
                               plugin.file, plugin.exposure));
    }
    if (!versions.empty()) log_.write_uncollapsed(core::log_level::info, "", "", fmt::format("plugins: {}", fmt::join(versions, ", ")));
}

void reloader::reload(reload_request request) {
    queue_.push_back(std::make_shared<attempt>());
    queue_.back()->request = std::move(request);
    if (queue_.size() == 1) begin();
}

void reloader::begin() {
    routes_.keep_running(true);
    if (!routes_.is_stopping()) systemd_.reloading();
    thread_.post([this, one = queue_.front().get()] {
        try {
            load(*one);
        } catch (const std::exception& error) { one->outcome.errors.emplace_back(error.what()); }
        boost::asio::post(routes_.control(), [this, one] { check(*one); });
    });
}

// On the reloader's thread. `current_` changes only at the end of an attempt.
void reloader::load(attempt& one) const {
    std::vector<std::string>& errors = one.outcome.errors;
    one.files = source_.examine();
    errors = one.files.defects(current_.files);
    if (source_.separate) source_.separate->read(errors, one.request.files);
    for (const std::string& file : one.request.files)
        if (!one.files.contains(file)) errors.push_back(file + ": the host was not started with this file, and reloads only its own");
    if (!errors.empty()) return;
    one.changed_variables = env_files::of_process().reload();
    one.previous_plugins = loading::versions_in_use();
    one.loaded = source_.select(*current_.types, one.previous_plugins);
    review_plugins(one);
    for (const std::string& name : one.files.unmentioned(one.changed_variables)) {
        if (name.starts_with("MQB__") || one.loaded.found.has_errors()) continue;
        one.loaded.warnings.push_back(
            fmt::format("the variable {} has changed, but no route file names it; a library that reads it may keep the old value until the "
                        "host is restarted",
                        name));
    }
    if (!one.files.has_same_contents(source_.examine())) errors.emplace_back("the files changed while they were being read; reload again");
}

// On the reloader's thread. The route files say where the plugins are, so they are loaded a second time if one is replaced.
void reloader::review_plugins(attempt& one) const {
    const bool may_lack_plugin_files = one.loaded.found.has_errors() && one.loaded.set.plugins.empty();
    const std::vector<plugin_comparison> plugins =
        compare_plugins(may_lack_plugin_files ? current_.plugin_search : one.loaded.plugin_search);
    if (!one.request.replaces_plugins) return one.plugins.keep_old_versions(plugins);
    one.plugins.load_new_versions(plugins);
    one.outcome.errors = one.plugins.errors;
    if (!one.plugins.errors.empty() || one.plugins.affected.empty()) return;
    std::vector<std::string> defects = one.files.defects(current_.files);
    if (source_.separate) source_.separate->read(defects, one.request.files);
    const loading::rehearsal_scope rehearsal{one.plugins.affected};
    one.loaded = source_.select(one.plugins.unaffected_types(*current_.types), one.plugins.versions);
}

// The routes that use a plugin which is being replaced. It is an error if one of them would have to keep the old version.
std::set<std::string> reloader::upgraded_routes(attempt& one, const std::vector<const deployed_route*>& running) const {
    std::set<std::string> names;
    for (const deployed_route* route : running)
        if (one.plugins.affects(*route)) names.insert(route->name());
    const auto frozen =
        std::ranges::find_if(names, [&](const std::string& name) { return source_.separate && source_.separate->is_frozen(name); });
    if (frozen == names.end()) return names;
    for (const refused_file& file : source_.separate->refused())
        for (const std::string& error : file.errors) one.outcome.errors.push_back(error);
    one.outcome.errors.push_back(
        fmt::format("route \"{}\" cannot get the new version of its plugin, because its file is refused", *frozen));
    return names;
}

// Restoring only some files would not restore a plugin.
bool reloader::is_refusable(const attempt& one, const std::string& route) const {
    return source_.separate && one.plugins.affected.empty() && source_.separate->is_refusable(route);
}

void reloader::select_again(attempt& one, std::function<void()> then) {
    thread_.post([this, &one, then = std::move(then)] {
        try {
            one.loaded = source_.select(*one.types, one.loaded.plugins);
        } catch (const std::exception& error) { one.loaded.found.error({}, "", error.what()); }
        boost::asio::post(routes_.control(), then);
    });
}

// The routes that are to run after the reload.
std::vector<deployed_route> reloader::take_routes(attempt& one) {
    one.types = std::make_shared<const config::known_types>(std::move(one.loaded.types));
    std::vector<deployed_route> loaded = deployable(one.loaded.routes, one.types, one.loaded.helpers.leases);
    for (const deployed_route& route : one.previous)
        if (source_.separate->is_frozen(route.name())) loaded.push_back(route);
    return loaded;
}

void reloader::check(attempt& one) {
    if (routes_.is_stopping()) return;
    std::vector<std::string>&errors = one.outcome.errors, &warnings = one.outcome.warnings;
    last_tried_ = one.files;
    clean_.add(one.loaded.secrets);
    warnings = one.loaded.warnings;
    warnings.insert(warnings.end(), one.plugins.warnings.begin(), one.plugins.warnings.end());
    for (config::finding& found : config::distinct_findings(one.loaded.found)) {
        const bool is_error = std::exchange(found.how, config::severity::error) == config::severity::error;  // only warnings have a label
        (is_error ? errors : warnings).push_back(found.line());
    }
    if (errors.empty() && (one.loaded.helpers.server == nullptr) != (state::process_server() == nullptr))
        errors.emplace_back("state: a reload cannot add or remove this setting; stop the host, and run `mqbridge state move`");
    if (!errors.empty()) return finish(reload_result::invalid);

    for (const auto& setting : fixed_settings_of(one.loaded))
        if (std::ranges::count(current_.fixed_settings, setting) == 0)
            warnings.push_back(fmt::format("the change to {} takes effect when the host is restarted", setting.first));
    const std::vector<const deployed_route*> running = unretired_routes(routes_);
    if (source_.separate && one.previous.empty())
        for (const deployed_route* route : running) one.previous.push_back(*route);
    std::vector<deployed_route> loaded = take_routes(one);
    std::set<std::string>& restarted = one.restarted;
    restarted.clear();
    for (const std::string& name : one.request.restarted) {
        const auto is_selected = [&](const deployed_route& route) { return selects_route(name, route.name()); };
        if (std::ranges::none_of(loaded, is_selected)) errors.push_back(fmt::format("--restart: there is no enabled route \"{}\"", name));
        for (const deployed_route& route : loaded)
            if (is_selected(route)) restarted.insert(route.name());
    }
    for (const deployed_route& route : loaded)
        for (const std::string& name : one.changed_variables)
            if (reads_variable(route.plan, name)) restarted.insert(route.name());
    one.before.clear();
    for (route_report& route : routes_.reports()) {
        if (has_failed(route)) restarted.insert(route.name);
        one.before.emplace(route.name, std::move(route));
    }
    one.changes = compare_routes(running, std::move(loaded), restarted, upgraded_routes(one, running));
    const route_faults faults = faults_in_changes(one.changes);
    if (errors.empty() && source_.separate && source_.separate->refuse(faults)) return select_again(one, [this, &one] { check(one); });
    for (const auto& fault : faults) errors.push_back(fault.second);
    if (!errors.empty()) return finish(reload_result::invalid);
    apply(one);
}

void reloader::apply(attempt& one) {
    const route_changes& changes = one.changes;
    note_route_changes(changes, one.outcome);
    log_.write_uncollapsed(core::log_level::info, "", "",
                           fmt::format("reloading: {} added, {} changed, {} removed, {} unchanged", changes.added.size(),
                                       changes.changed.size(), changes.removed.size(), changes.unchanged));
    routes_.defer_stop(stops_channel_reader(changes));
    loading::use_versions(one.loaded.plugins);
    one.exchange.emplace(routes_, changes, one.before);
    for (const deployed_route& route : changes.incoming)
        if (is_refusable(one, route.name())) one.exchange->tolerate(route.name());
    advance(one, [this, &one] { verify(one); });
}

// The reload is undone if it has made something worse. A route that did not work before may still not work.
void reloader::verify(attempt& one) {
    std::vector<std::string> failed, unconnected, warnings;
    one.faults.clear();
    for (const route_report& report : one.exchange->started()) {
        if (report.snapshot.abandoned) continue;  // a rollback could not start it either
        const auto old = one.before.find(report.name);
        const bool is_new = old == one.before.end();
        const std::string cause = report.snapshot.cause.empty() ? "no response" : report.snapshot.cause;
        if (has_failed(report)) {
            const bool is_worse = is_new || !has_failed(old->second);
            (is_worse ? failed : warnings).push_back(fmt::format("route \"{}\" failed: {}", report.name, cause));
            if (is_worse) one.faults.emplace(report.name, failed.back());
        } else if (is_connecting(report)) {
            const bool worked = !is_new && !has_failed(old->second) && !is_connecting(old->second);
            (worked ? unconnected : warnings)
                .push_back(fmt::format("route \"{}\" has not connected{}: {}", report.name, worked ? "" : " and keeps trying", cause));
            if (worked) one.faults.emplace(report.name, unconnected.back());
        } else if (report.is_standby) {
            warnings.push_back(fmt::format("route \"{}\" is on standby, so its new version has not been tried", report.name));
        }
    }
    one.outcome.errors = failed.empty() ? std::move(unconnected) : std::move(failed);
    if (!std::ranges::all_of(one.faults, [&](const auto& fault) { return is_refusable(one, fault.first); })) return roll_back(one);
    if (!one.exchange->is_complete()) return advance(one, [this, &one] { verify(one); });  // the obstacle has just gone
    one.outcome.warnings.insert(one.outcome.warnings.end(), warnings.begin(), warnings.end());
    if (source_.separate && source_.separate->refuse(one.faults)) return select_again(one, [this, &one] { roll_back_files(one); });
    commit(one);
}

// Restores the routes of the files that have just been refused, and leaves the others alone. If that cannot work, it restores all.
void reloader::roll_back_files(attempt& one) {
    if (routes_.is_stopping()) return;
    if (one.loaded.found.has_errors()) return roll_back(one);
    clean_.add(one.loaded.secrets);
    const std::vector<deployed_route> loaded = take_routes(one);
    one.correction = compare_routes(unretired_routes(routes_), loaded, {});
    const auto is_undone = [&](const auto& fault) {
        return std::ranges::count(one.correction.outgoing, fault.first, &deployed_route::name) != 0;
    };
    if (!std::ranges::all_of(one.faults, is_undone) || !one.correction.orphaned_channels.empty()) return roll_back(one);

    std::vector<const deployed_route*> previous;
    previous.reserve(one.previous.size());
    for (const deployed_route& route : one.previous) previous.push_back(&route);
    note_route_changes(compare_routes(previous, loaded, one.restarted), one.outcome);
    one.outcome.errors.clear();  // the refused files have them now
    std::map<std::string, route_report> reports;
    for (const route_report& route : routes_.reports()) reports.emplace(route.name, route);
    if (stops_channel_reader(one.correction)) routes_.defer_stop(true);
    one.partial_rollback.emplace(routes_, one.correction, reports);
    one.partial_rollback->undo_part_of(*one.exchange);
    advance(one, [this, &one] {
        note_failed_rollback(*one.partial_rollback, one.before, one.outcome);
        for (std::string& error : one.partial_rollback->stop_errors()) one.outcome.errors.push_back(std::move(error));
        commit(one);
    });
}

void reloader::commit(attempt& one) {
    if (source_.separate) refused_ = source_.separate->refused();
    for (const refused_file& file : refused_) {
        one.outcome.refused_files.push_back(file.name);
        for (std::string& line : file.lines()) (file.is_requested ? one.outcome.errors : one.outcome.warnings).push_back(std::move(line));
    }
    update_memory_shares(routes_, one.loaded.routes, one.outcome.warnings);
    current_.files = one.files;
    current_.types = one.types;
    current_.plugin_search = one.loaded.plugin_search;
    one.outcome.plugins = one.plugins.replaced;
    log_new_plugins();
    env_files::of_process().commit();
    thread_.post(source_.on_applied);
    if (!source_.separate) return finish(reload_result::applied);
    // The answer waits for the record, because a restart may follow it at once.
    thread_.post([this] {
        source_.separate->commit(log_);
        boost::asio::post(routes_.control(), [this] { finish(reload_result::applied); });
    });
}

void reloader::roll_back(attempt& one) {
    env_files::of_process().restore();
    loading::use_versions(one.previous_plugins);
    one.outcome.warnings.clear();
    one.exchange->reverse();
    advance(one, [this, &one] {
        note_failed_rollback(*one.exchange, one.before, one.outcome);
        finish(reload_result::rolled_back);
    });
}

// Gives up when the host stops, which then exits.
void reloader::advance(attempt& one, std::function<void()> then) {
    if (routes_.is_stopping()) return;
    route_exchange& exchange = one.partial_rollback ? *one.partial_rollback : *one.exchange;
    if (exchange.advance()) return then();
    call_after(poll_timer_, std::chrono::milliseconds{10}, [this, &one, then = std::move(then)] { advance(one, then); });
}

void reloader::finish(reload_result result) {
    const std::shared_ptr<attempt> one = std::move(queue_.front());
    queue_.pop_front();
    reload_outcome& outcome = one->outcome;
    outcome.result = result;
    if (result == reload_result::invalid) env_files::of_process().restore();
    if (one->exchange)
        for (std::string& error : one->exchange->stop_errors()) outcome.errors.push_back(std::move(error));
    outcome.errors.insert(outcome.errors.end(), one->plugins.pending.begin(), one->plugins.pending.end());
    if (result != reload_result::applied)
        for (const replaced_plugin& plugin : one->plugins.replaced) outcome.warnings.push_back(plugin.failure_notice());
    routes_.forget_retired();
    for (const route_report& route : routes_.reports())
        if (has_failed(route)) outcome.failed.push_back(route.name);
    ++counts_[static_cast<std::size_t>(result)];
    was_last_applied_ = result == reload_result::applied;
    for (std::string& text : outcome.warnings) log_.write(core::log_level::warning, "", "", text = clean_.clean(text));
    for (std::string& text : outcome.errors) log_.write_uncollapsed(core::log_level::error, "", "", text = clean_.clean(text));
    if (was_last_applied_)
        log_.write_uncollapsed(core::log_level::info, "", "", "reloaded");
    else if (result == reload_result::invalid)
        log_.write_uncollapsed(core::log_level::error, "", "", "reload refused: the routes are unchanged");
    else if (outcome.failed.empty())
        log_.write_uncollapsed(core::log_level::error, "", "", "reload rolled back: the previous routes were restarted");
    else
        log_.write_uncollapsed(core::log_level::error, "", "", fmt::format("reload rolled back; failed routes: {}", outcome.failed.size()));
    if (one->request.on_done) one->request.on_done(outcome);
    if (!routes_.is_stopping()) systemd_.ready();
    routes_.keep_running(std::ranges::all_of(routes_.reports(), has_failed));  // the next reload can still fix them
    routes_.defer_stop(false);
    if (!queue_.empty()) begin();
}

// Polling, unlike inotify, works through any chain of symbolic links and on network file systems.
void reloader::watch() {
    call_after(watch_timer_, std::chrono::milliseconds{500}, [this] {
        thread_.post([this, tried = last_tried_] {
            route_files seen = source_.examine();
            const bool is_being_written = !seen.has_same_contents(tried) && seen.is_being_written();
            boost::asio::post(routes_.control(), [this, seen = std::move(seen), is_being_written] { on_watched(seen, is_being_written); });
        });
    });
}

void reloader::on_watched(route_files seen, bool is_being_written) {
    if (queue_.empty() && !is_being_written && seen.has_same_contents(last_seen_) && !seen.has_same_contents(last_tried_)) reload();
    last_seen_ = std::move(seen);
    watch();
}

}  // namespace mqb::host
