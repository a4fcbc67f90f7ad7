#include "host/cli/commands.hpp"
#include "host/server/admin/admin_listener.hpp"
#include "host/server/admin/host_requests.hpp"
#include "host/server/admin/status_line.hpp"
#include "host/server/admin/step_metrics.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/fleet/balancer.hpp"
#include "host/server/logs/json_stderr.hpp"
#include "host/server/plans/env_files.hpp"
#include "host/server/plans/state_option.hpp"
#include "host/server/reloads/route_recovery.hpp"
#include "host/server/state/position_guard.hpp"
#include "host/server/supervisor/run_plan.hpp"
#include "host/state/disk_reserve.hpp"

#include <boost/asio/post.hpp>

#include <unistd.h>
#include <algorithm>
#include <chrono>
#include <iostream>
#include <optional>
#include <utility>

namespace mqb::host {

namespace {

// Reported like an invalid route file, because no route has started.
struct listen_error : std::runtime_error {
    using std::runtime_error::runtime_error;
};

// Everything that serves an operator while the routes run.
struct operator_interfaces {
    operator_interfaces(supervisor& all, route_source source, host_configuration current, const host_state& kept, const scrubber& clean,
                        line_logger& log, failure_action on_failure)
        : systemd(all.control()), reloads(all, std::move(source), std::move(current), clean, log, systemd),
          recovery(all, reloads, on_failure, kept.letters_location(), log),
          requests(all, reloads, kept, clean, log, {::getpid(), MQB_VERSION, std::chrono::system_clock::now()}),
          balancer(all, log, [this] { return !membership || membership->reaches_server(); }) {
        const auto published_status = [this] {
            reloads.survey_plugins();  // for the next time
            requests.survey_waiting();
            return requests.status();
        };
        if (kept.server) requests.share_pauses(membership.emplace(all, kept.server, kept.directory.path(), log, published_status));
        all.on_stopping([this] { systemd.stopping(); });
        boost::asio::post(all.control(), [this] { systemd.ready(); });
        systemd.report_status([this, &all] { return service_status_line(all.briefs(), reloads.was_last_applied()); });
        // Messages are worth more than the status: a file system without sockets is told and no more.
        if (auto opened = admin::server::open(all.control(), kept.directory.socket_file(), requests))
            server = std::move(*opened);
        else
            log.write(core::log_level::warning, "", "",
                      opened.error().text + "; status, pause, resume and dlq replay cannot reach this host");
    }

    systemd_notifier systemd;
    reloader reloads;
    route_recovery recovery;
    admin::host_requests requests;
    std::optional<deployment_member> membership;
    route_balancer balancer;
    std::unique_ptr<admin::server> server;
    std::optional<admin_listener> listener;
};

// A thread that hangs in a file system or a plugin must not keep the host from exiting, so then the object is leaked.
void close_interfaces(operator_interfaces* interfaces) {
    interfaces->listener.reset();
    interfaces->server.reset();
    const bool has_left_roster = interfaces->balancer.finish_io();
    const bool has_left_deployment = !interfaces->membership || interfaces->membership->finish_io();
    if (interfaces->reloads.finish_io() && interfaces->recovery.finish_io() && interfaces->requests.finish_io() && has_left_roster &&
        has_left_deployment)
        delete interfaces;
}

failure_action failure_action_of(const run_options& options) {
    if (options.on_route_failure == "exit") return failure_action::exit;
    return options.on_route_failure == "wait" ? failure_action::wait : failure_action::restart;
}

route_source source_of(const run_options& options) {
    std::shared_ptr<separate_files> separate;
    if (options.has_separate_files) separate = std::make_shared<separate_files>(options.files, options.state_dir);
    const auto load = [&options, separate](const config::known_types& known, const std::vector<loading::plugin_version>& plugins) {
        load_options loading{options.metrics_addr, &known, env_files::of_process().diagnostics()};
        loading.drain = options.drain;
        loading.state_dir = options.state_dir;
        loading.plugins = plugins;
        if (separate) loading.texts = separate->texts();
        return load_routes_with(options.files, options.plugins, loading);
    };
    const auto examine = [&options] { return route_files::examine(options.files, options.plugins.dirs); };
    return {.examine = examine, .load = load, .separate = separate};
}

// Makes reloads check and record their positions.
route_source guarded(route_source source, const std::shared_ptr<position_guard>& guard) {
    source.load = [guard, load = source.load](const config::known_types& known, const std::vector<loading::plugin_version>& plugins) {
        loaded_routes loaded = load(known, plugins);
        if (loaded.found.has_errors()) return loaded;
        for (const config::finding& finding : guard->check(loaded)) {
            if (finding.how == config::severity::error)
                loaded.found.error(finding.at, finding.path, finding.text);
            else
                loaded.found.warning(finding.at, finding.path, finding.text);
        }
        return loaded;
    };
    source.on_applied = [guard] { guard->commit(); };
    return source;
}

// Prints what the guard finds. Returns false if the routes must not start.
bool check_positions(position_guard& guard, const loaded_routes& loaded, const scrubber& clean) {
    const std::vector<config::finding> found = guard.check(loaded);
    for (const config::finding& finding : found) std::cerr << clean.clean(finding.line()) << '\n';
    return std::ranges::count(found, config::severity::error, &config::finding::how) == 0;
}

// Positions can be checked only once the state is open, so this chooses among the separate files again. False: no choice is valid.
bool refuse_abandoning_files(const route_source& source, const std::shared_ptr<position_guard>& guard, loaded_routes& loaded,
                             scrubber clean) {
    if (std::ranges::count(guard->check(loaded), config::severity::error, &config::finding::how) == 0) return true;
    loaded = guarded(source, guard).select(loaded.types, loaded.plugins);
    clean.add(loaded.secrets);
    return !loaded.found.has_errors() || tell_findings(loaded);
}

// They are the first lines of the log. Among the findings, a JSON log would show them as errors.
void log_dialect_notes(const run_options& options, loaded_routes& loaded) {
    line_logger log{STDERR_FILENO, log_level_of(options.log_level, loaded.set.log_level),
                    log_format_of(options.log_format, loaded.set.log_format)};
    for (const std::string& note : std::exchange(loaded.dialect_notes, {})) log.write_uncollapsed(core::log_level::info, "", "", note);
}

// Scripts around mq-bridge expect 0 after its `dlq` has taken a message.
bool is_all_translated(const loaded_routes& loaded) {
    return std::ranges::all_of(loaded.file_of_route, [&](const auto& route) { return loaded.translated_files.contains(route.second); });
}

bool has_ended_by_itself(const route_report& route) { return route.snapshot.state == core::route_state::completed; }

void prepare_state_disk(const std::filesystem::path& directory, core::logger& log) {
    state::keep_disk_reserve(directory);
    if (!state::is_disk_full(directory)) return;
    log.write(core::log_level::warning, "", "",
              "state directory " + directory.string() +
                  ": the file system is full, which affects the routes that write to it; free some space or purge dead letters");
}

}  // namespace

int run(const run_options& options) {
    const route_files files = route_files::examine(options.files, options.plugins.dirs);  // before anything reads them
    const route_source source = source_of(options);
    if (source.separate && !source.separate->has_directories()) {
        std::cerr << "mqbridge run: --separate-files applies to the files in a directory, but no argument is a directory\n";
        return exit_bad_input;
    }
    loaded_routes loaded = source.select({}, {});
    const json_stderr errors{log_format_of(options.log_format, loaded.set.log_format)};
    log_dialect_notes(options, loaded);
    if (!tell_findings(loaded)) return exit_bad_input;
    if (const auto why = why_no_summary(options.summary)) {
        std::cerr << "mqbridge run: " << *why << '\n';
        return exit_bad_input;
    }
    const scrubber clean{loaded.secrets};
    state::set_process_server(loaded.helpers.server);
    core::result<host_state> kept = core::failure{};
    std::string recovery;
    if (const auto place = find_state_directory(options.state_dir, loaded.set.state_dir))
        kept = open_host_state(*place, clean, &recovery);
    else
        kept = place.error();
    if (!kept) {
        std::cerr << "mqbridge run: " << clean.clean(kept.error().text) << '\n';
        return exit_bad_input;
    }
    line_logger log{STDERR_FILENO, log_level_of(options.log_level, loaded.set.log_level),
                    log_format_of(options.log_format, loaded.set.log_format)};
    log.set_scrubber(clean);
    if (!recovery.empty()) log.write(core::log_level::warning, "", "", recovery);
    prepare_state_disk(kept->directory.path(), log);
    const auto guard = std::make_shared<position_guard>(kept->directory, log);
    if (!guard->watch().refusal().empty()) {
        std::cerr << "mqbridge run: " << clean.clean(guard->watch().refusal()) << '\n';
        return exit_bad_input;
    }
    if (source.separate && !refuse_abandoning_files(source, guard, loaded, clean)) return exit_bad_input;
    if (!check_positions(*guard, loaded, clean)) return exit_bad_input;
    kept->routes_with_waiting = guard->watch().routes_with_waiting();
    guard->commit();
    loading::use_versions(loaded.plugins);
    if (source.separate) source.separate->commit(log);
    const bool is_partial_drain = options.drain && source.separate && !source.separate->refused().empty();
    const bool keeps_exit_codes = is_all_translated(loaded);
    operator_interfaces* interfaces = nullptr;
    const auto open_interfaces = [&](supervisor& all) {
        host_configuration current{files, std::make_shared<const config::known_types>(loaded.types), fixed_settings_of(loaded),
                                   loaded.plugin_search};
        std::shared_ptr<operator_interfaces> opened{
            new operator_interfaces{all, guarded(source, guard), std::move(current), *kept, clean, log, failure_action_of(options)},
            close_interfaces};
        if (loaded.helpers.admin) {
            const auto listening = opened->listener.emplace(std::move(loaded.helpers.admin), all.control(), opened->requests, log).listen();
            if (!listening) throw listen_error{listening.error().text};
            opened->requests.start_recording();
        } else {
            admin::warn_of_unserved_metrics(all, log);
        }
        if (options.watch) opened->reloads.watch();
        interfaces = opened.get();
        return opened;
    };
    plan_surroundings in{loaded.types, log, &*kept, open_interfaces, std::move(loaded.helpers.leases)};
    if (options.reload_on_sighup) in.on_hangup = [&] { interfaces->reloads.reload(); };
    try {
        return run_plan(std::move(loaded.routes), in, [&](const std::vector<route_report>& routes) {
            const bool is_job = !keeps_exit_codes && (options.drain || std::ranges::all_of(routes, has_ended_by_itself));
            const int code = tell_end(routes, {options.summary, options.strict, is_job}, clean, log);
            return is_partial_drain ? int{exit_failed} : code;
        });
    } catch (const listen_error& error) {
        std::cerr << "mqbridge run: " << clean.clean(error.what()) << '\n';
        return exit_bad_input;
    }
}

}  // namespace mqb::host
