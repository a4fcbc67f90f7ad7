#include "host/cli/routes/reloader.hpp"

#include "host/cli/env_files.hpp"
#include "host/cli/routes/route_exchange.hpp"
#include "host/config/env_file.hpp"

#include <fmt/format.h>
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

}  // namespace

struct reloader::attempt {
    reload_request request;
    route_files files;
    loaded_routes loaded;
    std::shared_ptr<const config::known_types> types;
    route_changes changes;
    std::set<std::string> changed_variables;
    std::map<std::string, route_report> before;
    std::optional<route_exchange> exchange;
    reload_outcome outcome;
};

std::vector<std::pair<std::string, std::string>> fixed_settings_of(const loaded_routes& loaded) {
    return {{"state_dir", loaded.set.state_dir},
            {"log", loaded.set.log_level + ' ' + loaded.set.log_format},
            {"admin or metrics_addr", loaded.helpers.admin ? loaded.helpers.admin->settings : ""}};
}

reloader::reloader(supervisor& routes, route_source source, host_configuration current, scrubber clean, core::logger& log,
                   const systemd_notifier& systemd)
    : routes_(routes), source_(std::move(source)), current_(std::move(current)), clean_(clean), log_(log), systemd_(systemd),
      last_tried_(current_.files), poll_timer_(routes.control()), watch_timer_(routes.control()) {}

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
    for (const std::string& file : one.request.files)
        if (!one.files.contains(file)) errors.push_back(file + ": the host was not started with this file, and reloads only its own");
    if (!errors.empty()) return;
    one.changed_variables = env_files::of_process().reload();
    one.loaded = source_.load(*current_.types);
    for (const std::string& name : one.files.unmentioned(one.changed_variables)) {
        if (name.starts_with("MQB__") || one.loaded.found.has_errors()) continue;
        one.loaded.warnings.push_back(
            fmt::format("the variable {} has changed, but no route file names it; a library that reads it may keep the old value until the "
                        "host is restarted",
                        name));
    }
    if (!one.files.has_same_contents(source_.examine())) errors.emplace_back("the files changed while they were being read; reload again");
}

void reloader::check(attempt& one) {
    if (routes_.is_stopping()) return;
    std::vector<std::string>&errors = one.outcome.errors, &warnings = one.outcome.warnings;
    last_tried_ = one.files;
    clean_.add(one.loaded.secrets);
    warnings = one.loaded.warnings;
    for (config::finding& found : one.loaded.found.sorted()) {
        const bool is_error = std::exchange(found.how, config::severity::error) == config::severity::error;  // only warnings have a label
        (is_error ? errors : warnings).push_back(found.line());
    }
    if (!errors.empty()) return finish(reload_result::invalid);

    for (const auto& setting : fixed_settings_of(one.loaded))
        if (std::ranges::count(current_.fixed_settings, setting) == 0)
            warnings.push_back(fmt::format("the change to {} takes effect when the host is restarted", setting.first));
    one.types = std::make_shared<const config::known_types>(std::move(one.loaded.types));
    std::vector<deployed_route> loaded = deployable(one.loaded.routes, one.types, one.loaded.helpers.leases);
    std::set<std::string> restarted = one.request.restarted;
    for (const std::string& name : restarted)
        if (std::ranges::count(loaded, name, &deployed_route::name) == 0)
            errors.push_back(fmt::format("--restart: there is no enabled route \"{}\"", name));
    for (const deployed_route& route : loaded)
        for (const std::string& name : one.changed_variables)
            if (reads_variable(route.plan, name)) restarted.insert(route.name());
    for (route_report& route : routes_.reports()) {
        if (has_failed(route)) restarted.insert(route.name);
        one.before.emplace(route.name, std::move(route));
    }
    std::vector<const deployed_route*> running = routes_.deployed();
    std::erase_if(running, [this](const deployed_route* route) { return routes_.is_retired(route->name()); });  // removed, but stuck
    one.changes = compare_routes(running, std::move(loaded), restarted);
    for (const std::string& channel : one.changes.orphaned_channels)
        errors.push_back(
            fmt::format("the {} would lose its last reader, and with it its messages; remove the routes that write to it too", channel));
    for (const deployed_route& route : one.changes.incoming) {
        const auto old = std::ranges::find(one.changes.outgoing, route.name(), &deployed_route::name);
        const bool is_new = old == one.changes.outgoing.end();
        if (!route.plan.broken.empty() && (is_new || old->plan.broken.empty()))
            errors.push_back(fmt::format("route \"{}\" cannot run: {}", route.name(), route.plan.broken));
        // This is what a file looks like that was cut off after an input.
        if (route.plan.lacks_output && (is_new || !old->plan.lacks_output))
            errors.push_back(
                fmt::format("route \"{}\" has no output; write `output: {{null: {{}}}}` to discard its messages", route.name()));
    }
    if (!errors.empty()) return finish(reload_result::invalid);
    apply(one);
}

void reloader::apply(attempt& one) {
    const route_changes& changes = one.changes;
    one.outcome.added = changes.added;
    one.outcome.changed = changes.changed;
    one.outcome.removed = changes.removed;
    one.outcome.unchanged = changes.unchanged;
    log_.write_uncollapsed(core::log_level::info, "", "",
                           fmt::format("reloading: {} added, {} changed, {} removed, {} unchanged", changes.added.size(),
                                       changes.changed.size(), changes.removed.size(), changes.unchanged));
    // The messages in such a channel are lost if the host stops before its reader is back.
    routes_.defer_stop(
        std::ranges::any_of(changes.outgoing, [&](const deployed_route& route) { return changes.reads_live_channel(route); }));
    one.exchange.emplace(routes_, changes, one.before);
    advance(one, [this, &one] { verify(one); });
}

// The reload is undone if it has made something worse. A route that did not work before may still not work.
void reloader::verify(attempt& one) {
    std::vector<std::string> failed, unconnected, warnings;
    for (const route_report& report : one.exchange->started()) {
        if (report.snapshot.abandoned) continue;  // a rollback could not start it either
        const auto old = one.before.find(report.name);
        const bool is_new = old == one.before.end();
        const std::string cause = report.snapshot.cause.empty() ? "no response" : report.snapshot.cause;
        if (has_failed(report)) {
            (is_new || !has_failed(old->second) ? failed : warnings).push_back(fmt::format("route \"{}\" failed: {}", report.name, cause));
        } else if (is_connecting(report)) {
            const bool worked = !is_new && !has_failed(old->second) && !is_connecting(old->second);
            (worked ? unconnected : warnings)
                .push_back(fmt::format("route \"{}\" has not connected{}: {}", report.name, worked ? "" : " and keeps trying", cause));
        } else if (report.is_standby) {
            warnings.push_back(fmt::format("route \"{}\" is on standby, so its new version has not been tried", report.name));
        }
    }
    one.outcome.errors = failed.empty() ? std::move(unconnected) : std::move(failed);
    if (!one.outcome.errors.empty()) return roll_back(one);
    if (!one.exchange->is_complete()) return advance(one, [this, &one] { verify(one); });  // the obstacle has just gone
    one.outcome.warnings.insert(one.outcome.warnings.end(), warnings.begin(), warnings.end());
    update_memory_shares(routes_, one.loaded.routes, one.outcome.warnings);
    current_.files = one.files;
    current_.types = one.types;
    env_files::of_process().commit();
    thread_.post(source_.on_applied);
    finish(reload_result::applied);
}

void reloader::roll_back(attempt& one) {
    env_files::of_process().restore();
    one.outcome.warnings.clear();
    one.exchange->reverse();
    advance(one, [this, &one] {
        for (const route_report& report : one.exchange->started())
            if (has_failed(report) && !report.snapshot.abandoned && !has_failed(one.before.at(report.name)))
                one.outcome.errors.push_back(
                    fmt::format("the previous version of route \"{}\" failed too: {}", report.name, report.snapshot.cause));
        finish(reload_result::rolled_back);
    });
}

// Gives up when the host stops, which then exits.
void reloader::advance(attempt& one, std::function<void()> then) {
    if (routes_.is_stopping()) return;
    if (one.exchange->advance()) return then();
    poll_timer_.expires_after(std::chrono::milliseconds{10});
    poll_timer_.async_wait([this, &one, then = std::move(then)](const boost::system::error_code& cancelled) {
        if (!cancelled) advance(one, then);
    });
}

void reloader::finish(reload_result result) {
    const std::shared_ptr<attempt> one = std::move(queue_.front());
    queue_.pop_front();
    reload_outcome& outcome = one->outcome;
    outcome.result = result;
    if (result == reload_result::invalid) env_files::of_process().restore();
    if (one->exchange)
        for (std::string& error : one->exchange->stop_errors()) outcome.errors.push_back(std::move(error));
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
    watch_timer_.expires_after(std::chrono::milliseconds{500});
    watch_timer_.async_wait([this](const boost::system::error_code& cancelled) {
        if (cancelled) return;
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
