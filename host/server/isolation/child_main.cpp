#include "host/server/isolation/child_main.hpp"

#include "core/middlewares/telemetry/metric_registry.hpp"
#include "host/config/order_key.hpp"
#include "host/config/rotated_secrets.hpp"
#include "host/loading/crash_naming.hpp"
#include "host/loading/watchdog.hpp"
#include "host/runtime/process_limits.hpp"
#include "host/runtime/thread_pool.hpp"
#include "host/runtime/type_lookup.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/isolation/quarantine.hpp"
#include "host/server/isolation/wire.hpp"
#include "host/server/routes/shared_files.hpp"
#include "host/server/services/plugin_state_server.hpp"
#include "host/server/tracing/route_tracing.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <iostream>
#include <mutex>
#include <thread>

namespace mqb::host {

namespace {

// The connection to the host. The process ends when it breaks.
class host_link final : public core::logger {
public:
    // The next line if one is complete, after waiting for input once. `wake` is an eventfd that ends the wait.
    std::optional<std::string> read_line(int timeout_ms, int wake) {
        if (received_.find('\n', searched_) == std::string::npos) {
            searched_ = received_.size();
            std::array<pollfd, 2> ready{{{control_descriptor, POLLIN, 0}, {wake, POLLIN, 0}}};
            ::poll(ready.data(), ready.size(), timeout_ms);
            if (eventfd_t count = 0; ready[1].revents != 0) ::eventfd_read(wake, &count);
            if (ready[0].revents != 0) read_some();
        }
        const std::size_t end = received_.find('\n', searched_);
        if (end == std::string::npos) return std::nullopt;
        std::string line = received_.substr(0, end);
        received_.erase(0, end + 1);
        searched_ = 0;
        return line;
    }
    void send(const child_event& event) noexcept {
        const std::string line = encode(event);
        const std::lock_guard lock{mutex_};
        for (std::string_view rest = line; !rest.empty();) {
            const ssize_t size = ::send(control_descriptor, rest.data(), rest.size(), MSG_NOSIGNAL);
            if (size < 0 && errno != EINTR) std::_Exit(exit_failed);
            if (size > 0) rest.remove_prefix(static_cast<std::size_t>(size));
        }
    }

    [[nodiscard]] core::log_level lowest() const noexcept override { return level; }
    void write(core::log_level of, std::string_view, std::string_view endpoint, std::string_view text) noexcept override {
        if (of >= level) send({child_log_line{of, true, std::string{endpoint}, std::string{text}}, {}});
    }
    void write_uncollapsed(core::log_level of, std::string_view, std::string_view endpoint, std::string_view text) noexcept override {
        if (of >= level) send({child_log_line{of, false, std::string{endpoint}, std::string{text}}, {}});
    }
    void write_recovery(std::string_view, std::string_view text) noexcept override {
        child_log_line line;
        line.text = text;
        line.is_recovery = true;
        send({std::move(line), {}});
    }
    [[nodiscard]] std::string without_secrets(std::string_view text) const override { return clean.clean(text); }

    // Both are set before the first thread starts.
    core::log_level level = core::log_level::info;
    scrubber clean;

private:
    void read_some() {
        std::array<char, 64 << 10> part;
        const ssize_t size = ::read(control_descriptor, part.data(), part.size());
        if (size == 0 || (size < 0 && errno != EINTR)) std::_Exit(exit_failed);
        if (size > 0) received_.append(part.data(), static_cast<std::size_t>(size));
    }

    std::string received_;
    std::size_t searched_ = 0;
    std::mutex mutex_;
};

template <class T>
T required(core::result<T> made) {
    if (!made) throw std::runtime_error(made.error().text);
    return std::move(*made);
}

config::known_types types_for(child_order& order) {
    config::known_types types;
    add_built_in(types);
    loading::plugin_catalogue catalogue = open_catalogue({order.options.plugin_dirs, order.options.plugin_files}, order.plugins);
    look_up(type_names_of(order.route), catalogue, types);
    for (const auto* problems : {&types.broken_endpoints, &types.broken_middlewares, &types.broken_handlers, &types.broken_stores,
                                 &types.missing_endpoints, &types.missing_middlewares, &types.missing_handlers, &types.missing_stores})
        if (!problems->empty()) throw std::runtime_error(problems->begin()->first + ": " + problems->begin()->second.text);
    resolve(order.route, types);
    if (!order.options.order_by.empty()) order.route.order_by = required(config::read_order_key(order.options.order_by));
    return types;
}

void join_state_server(const child_order& order) {
    if (order.state_config.empty()) return;
    loading::plugin_catalogue catalogue = open_catalogue({order.options.plugin_dirs, order.options.plugin_files}, order.plugins);
    const auto server = required(reopen_state_server(order.state_config, catalogue));
    server->adopt_fence({order.route.name, order.fence_epoch});
    state::set_process_server(server);
}

// It is never destroyed: the process ends with the route.
class child_route {
public:
    child_route(child_order order, host_link& link)
        : link_(link), types_(types_for(order)), kept_(required(join_host_state(order.state_directory, link.clean))),
          memory_(map_shared_memory(memory_descriptor)), pool_(own_process_limits().pool_threads()),
          watchdog_({[this] { pool_.add_thread(); }, [this] { pool_.retire_thread(); },
                     [this](std::string_view, std::string_view cause) { update([&] { status_.blocked = cause; }); },
                     [this](std::string_view route, std::string_view endpoint, std::string_view text) {
                         link_.write(core::log_level::warning, route, endpoint, text);
                     }}) {
        if (order.replay) {
            planned_replay planned = plan_replay(order.route, order.replay->options, order.replay->is_route_running, kept_,
                                                 types_.middlewares, types_.endpoints);
            order.route = std::move(planned.definition);
            order.route.borrows_output = order.replay->borrows_output;
            screen_ = std::move(planned.screen);
        }
        name_ = order.route.name;
        const core::route_definition planned_points = order.route;  // the host does not know of the quarantine
        if (order.suspects) add_quarantine(order.route, types_.middlewares, std::move(*order.suspects), *memory_);
        if (order.command.lease_duration.count() != 0) term_ = std::make_shared<lease_term>(order.command.lease_duration);
        core::route_environment in{types_.endpoints,
                                   types_.middlewares,
                                   link,
                                   pool_.executor(),
                                   kept_.letters_for(order.route),
                                   kept_.instance_directories(order.route, link)};
        kept_.letters->set_order_by(order.route.name, order.options.order_by);
        in.waiting = kept_.letters.get();
        stop_hooks hooks;
        if (order.may_extend_stop) hooks.on_extended = [this] { update([&] { ++status_.stop_extensions; }); };
        in.observer = monitor_ = std::make_shared<route_monitor>(
            std::shared_ptr<route_probes>{memory_, new (&memory_->probes) route_probes}, term_, std::move(hooks));
        monitor_->observe_points(planned_points);
        const core::route_environment with_files = with_shared_files(in, order.route, order.options.shared_files, &kept_);
        route_.emplace(with_tracing(std::move(order.route), in, *monitor_, &kept_), with_files);
        obey(order.command);
        (void)memory_->probes.tap.supply(command_.taps);
        route_->start([this] { update([&] { status_.has_ended = true; }); });
    }

    // Reports at each turn, which also shows the host that the process responds.
    [[noreturn]] void serve() {
        for (;;) {
            for (auto line = link_.read_line(report_interval_ms, wake_); line; line = link_.read_line(0, -1))
                obey(decode<child_command>(*line));
            if (monitor_->is_losing_lease()) route_->stop();  // also if the host itself is frozen
            config::rotated_secrets::of_process().refresh();
            const child_event event{{}, current_status()};
            if (event.status->has_ended) close_journal();
            link_.send(event);
            if (!event.status->has_ended) continue;
            (void)std::fflush(nullptr);
            std::_Exit(exit_done);
        }
    }

private:
    static constexpr int report_interval_ms = 50;

    // Any thread.
    template <class Change>
    void update(Change change) {
        const std::lock_guard lock{mutex_};
        change();
        ::eventfd_write(wake_, 1);
    }

    void obey(const child_command& next) {
        if (term_) term_->extend_from(next.lease_extended_from);
        if (!next.drains_at_stop) monitor_->skip_drain();
        monitor_->set_byte_share(next.byte_share);
        if (next.is_paused != command_.is_paused || next.resumptions != command_.resumptions)
            next.is_paused ? route_->pause() : route_->resume();
        if (next.is_stopping && !command_.is_stopping) route_->stop();
        if (next.lag_questions != command_.lag_questions)
            route_->ask_lag(
                [this, number = next.lag_questions] { update([&] { status_.lag_answers = std::max(status_.lag_answers, number); }); });
        if (next.controls != command_.controls) control_input(next);
        command_ = next;
    }

    void control_input(const child_command& command) {
        const auto report = [this, number = command.controls](const core::control_outcome& outcome) {
            update([&] {
                status_.controls = number;
                status_.control = outcome;
            });
        };
        route_->control_input(command.control_name, command.control_request, report);
    }

    child_status current_status() {
        std::unique_lock lock{mutex_};
        child_status out = status_;
        lock.unlock();
        route_->set_blocked(out.blocked);
        route_report report{{}, route_->snapshot()};
        add_skipped(screen_.get(), report);
        out.snapshot = std::move(report.snapshot);
        if (out.has_ended && out.snapshot.state == core::route_state::failed)
            out.snapshot.cause = loading::with_busy_function(out.snapshot.cause, name_);
        out.skipped = report.skipped;
        out.metrics = core::metric_registry::of_process().take_changes();
        if (std::string tables = monitor_->tables(); tables != reported_tables_) {
            reported_tables_ = tables;
            out.tables = std::move(tables);
        }
        out.samples = memory_->probes.tap.supply(command_.taps);
        return out;
    }

    host_link& link_;
    const int wake_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    std::mutex mutex_;
    child_status status_;
    config::known_types types_;
    host_state kept_;
    std::shared_ptr<shared_memory> memory_;
    thread_pool pool_;
    loading::watchdog watchdog_;
    std::shared_ptr<replay_screen> screen_;
    std::shared_ptr<lease_term> term_;
    std::shared_ptr<route_monitor> monitor_;
    std::string name_, reported_tables_;
    std::optional<core::route> route_;
    child_command command_;
};

void prepare_process() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::prctl(PR_SET_NAME, "mqbridge-route");
    for (int inherited = control_descriptor; ::fcntl(inherited, F_SETFD, FD_CLOEXEC) == 0; ++inherited) {}
    sigset_t none;
    sigemptyset(&none);
    for (const int signal : signals_for_the_host) (void)::signal(signal, SIG_IGN);
    ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
    loading::crash_report_descriptor = crash_descriptor;
    loading::install_crash_naming();
}

}  // namespace

int run_isolated_route() {
    if (::fcntl(memory_descriptor, F_GET_SEALS) < 0) {
        std::cerr << "mqbridge: " << isolated_route_argument << " is internal; set isolate: true on a route instead\n";
        return exit_bad_input;
    }
    prepare_process();
    core::metric_registry::of_process().start_keeping();
    host_link link;
    std::optional<std::string> line;
    while (!line) line = link.read_line(-1, -1);
    try {
        auto order = decode<child_order>(*line);
        link.level = order.log_level;
        link.clean.add(order.options.secrets);
        for (const std::string& path : order.secret_files) config::rotated_secrets::of_process().watch(path, {});
        join_state_server(order);
        (new child_route{std::move(order), link})->serve();
    } catch (const std::exception& error) {
        const std::string report = std::string{"mqbridge: its process cannot run it: "} + error.what() + '\n';
        [[maybe_unused]] const ssize_t size = ::write(crash_descriptor, report.data(), report.size());
        std::_Exit(exit_failed);
    }
}

}  // namespace mqb::host
