#include "host/tools/copy/copy.hpp"

#include "host/server/exit_code.hpp"
#include "host/server/logs/json_stderr.hpp"
#include "host/server/supervisor/run_plan.hpp"
#include "host/server/timers.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/copy/copy_meter.hpp"
#include "host/tools/copy/copy_plan.hpp"
#include "host/tools/copy/copy_progress.hpp"

#include <fmt/format.h>
#include <boost/asio/steady_timer.hpp>

#include <unistd.h>

#include <cstdio>
#include <iostream>

namespace mqb::host {

namespace {

using clock = std::chrono::steady_clock;
constexpr auto pace = std::chrono::milliseconds{100};
constexpr unsigned looks_between_questions = 5;  // to the source, how much is left

// Shows how far the copy is, and ends it when nothing has come for so long.
class copy_watch {
public:
    copy_watch(supervisor& all, const copy_meter& meter, progress_line& line, std::optional<double> wait)
        : all_(all), meter_(meter), line_(line), wait_(wait), timer_(all.control()) {
        look_again();
    }

private:
    [[nodiscard]] bool is_connected(core::route_state state) const {
        return state == core::route_state::running || (meter_.waits_for_first_message && state == core::route_state::draining);
    }
    void look_again() {
        call_after(timer_, pace, [this] { look(); });
    }
    void look() {
        const clock::time_point now = clock::now();
        const std::uint64_t messages = meter_.messages.load(std::memory_order_relaxed);
        const std::vector<route_report> routes = all_.reports();
        const auto left = routes.empty() ? std::nullopt : routes.front().snapshot.lag;
        line_.show(rate_.line(messages, meter_.payload_bytes.load(std::memory_order_relaxed), now - began_) + left_text(left));
        if (line_.is_shown() && looks_++ % looks_between_questions == 0) all_.ask_lags([] {});
        const bool is_idle = !routes.empty() && is_connected(routes.front().snapshot.state) &&
                             routes.front().snapshot.totals.in_flight == 0 && messages == (meter_.waits_for_first_message ? 0 : messages_);
        idle_looks_ = is_idle ? idle_looks_ + 1 : 0;
        messages_ = messages;
        if (wait_ && std::chrono::duration<double>{idle_looks_ * pace}.count() >= *wait_) return all_.stop_all();
        look_again();
    }

    supervisor& all_;
    const copy_meter& meter_;
    progress_line& line_;
    std::optional<double> wait_;
    copy_rate rate_;
    std::uint64_t messages_ = 0;
    unsigned looks_ = 0;
    clock::time_point began_ = clock::now();
    std::int64_t idle_looks_ = 0;  // counted, because time in which the process is suspended is not idle time of the source
    boost::asio::steady_timer timer_;
};

std::string result_text(const core::route_snapshot& s) {
    char text[160];
    const double rate = s.seconds > 0 ? static_cast<double>(s.totals.delivered) / s.seconds : 0;
    std::snprintf(text, sizeof text, "copied %llu messages in %.3f s (%.0f messages/s)\n",
                  static_cast<unsigned long long>(s.totals.delivered), s.seconds, rate);
    return text;
}

// The metered source stands in the place of the plain one.
config::known_types with_meter(const config::known_types& from, const std::string& input, copy_meter& meter) {
    config::known_types out;
    for (const std::string& name : from.endpoints.names()) {
        const auto factory = from.endpoints.find(name);
        out.endpoints.add(name, name == input ? metered(factory, meter) : factory);
    }
    out.middlewares = from.middlewares;
    return out;
}

int run_copy(planned_copy& plan, const copy_options& options, const scrubber& clean, const host_state* kept) {
    core::route_definition& route = plan.routes.front().definition;
    const bool is_data_on_output = is_to_standard_output(route.output);
    copy_meter meter, after_steps;
    meter.limit = options.limit;
    meter.waits_for_first_message = options.is_of_mq_bridge && options.wait > 0.0;
    if (options.is_of_mq_bridge && options.limit != 0 && !route.input.middlewares.empty()) {
        add_counting_step(route.input, after_steps);
        meter.limited = &after_steps;
    }
    const config::known_types types = with_meter(plan.types, route.input.type, meter);
    line_logger lines{STDERR_FILENO, log_level_of(options.log_level, "warning"), log_format_of(options.log_format, "")};
    lines.set_scrubber(clean);
    if (options.log_level.empty()) lines.include_endpoint_info();
    const bool is_json = lines.format() == log_format::json;
    progress_line progress{STDERR_FILENO, !options.quiet && !is_json && !is_data_on_output && is_terminal(STDERR_FILENO), lines};
    const std::optional<double> wait = options.wait > 0.0 ? options.wait : std::nullopt;
    const auto watch = [&](supervisor& all) { return std::make_shared<copy_watch>(all, meter, progress, wait); };
    return run_plan(std::move(plan.routes), {types, progress, kept, watch}, [&](const std::vector<route_report>& routes) {
        progress.clear();
        const core::cause_code cause = routes.front().snapshot.code;
        const bool is_refused = cause == core::cause_code::message_refused;
        if (!kept && (is_refused || cause == core::cause_code::record_unreadable))
            lines.write(core::log_level::warning, "copy", "",
                        "pass --state-dir DIR to store such records as dead letters and copy the others");
        if (is_refused)
            lines.write(core::log_level::warning, "copy", "",
                        "the target may also have stored later messages, which are not counted as copied");
        const bool is_cut_short = plan.converts_files && routes.front().snapshot.state == core::route_state::stopped;
        if (is_cut_short)
            lines.write(core::log_level::error, "copy", "", "stopped before the end of the source, so the target is incomplete");
        int code =
            tell_end(routes, {.summary = options.summary, .strict = options.strict, .is_job = !options.is_of_mq_bridge}, clean, lines);
        if (is_cut_short) code = exit_failed;
        const bool is_output_taken = is_data_on_output || options.summary == "-";
        if (!is_output_taken || !is_json) (is_output_taken ? std::cerr : std::cout) << result_text(routes.front().snapshot) << std::flush;
        return code;
    });
}

int plan_and_run(const copy_options& options) {
    const auto refuse = [&options](const std::string& text, int code = exit_bad_input) {
        std::cerr << options.command() << ": " << text << '\n';
        return code;
    };
    const json_stderr errors{log_format_of(options.log_format, "")};
    if (options.is_of_mq_bridge && (options.source.empty() || options.target.empty()))
        return refuse("needs SOURCE and TARGET, either as arguments or with --from and --to");
    planned_copy loaded = plan_copy(options);
    if (!tell_findings(loaded) || loaded.routes.empty()) return exit_bad_input;
    config::planned_route& route = loaded.routes.front();
    const scrubber clean{loaded.secrets};
    if (!route.broken.empty()) return refuse(clean.clean(route.broken), exit_failed);
    if (options.summary == "-" && is_to_standard_output(route.definition.output))
        return refuse("--summary - and the target both write to standard output");
    if (const auto why = why_no_summary(options.summary)) return refuse(*why);
    if (options.state_dir.empty()) return run_copy(loaded, options, clean, nullptr);
    const auto kept = open_host_state(options.state_dir, clean);
    if (!kept) return refuse(clean.clean(kept.error().text));
    return run_copy(loaded, options, clean, &*kept);
}

}  // namespace

int copy(const copy_options& options) {
    const int code = plan_and_run(options);
    // mq-bridge exits with 2 only for an invalid flag.
    return options.is_of_mq_bridge && code == exit_bad_input ? exit_failed : code;
}

}  // namespace mqb::host
