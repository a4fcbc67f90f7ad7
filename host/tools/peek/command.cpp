#include "host/tools/peek/command.hpp"

#include "core/schema/component_description.hpp"
#include "core/text/lenient_json.hpp"
#include "host/config/route_text.hpp"
#include "host/config/text_expressions.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/supervisor/run_plan.hpp"
#include "host/server/timers.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/copy/copy_meter.hpp"
#include "host/tools/copy/copy_plan.hpp"
#include "host/tools/peek/printer.hpp"
#include "host/tools/peek/rules.hpp"
#include "host/tools/peek/unsettled_input.hpp"

#include <mqb/base/log_labels.hpp>

#include <fmt/format.h>
#include <boost/asio/steady_timer.hpp>

#include <unistd.h>

#include <cerrno>
#include <iostream>

namespace mqb::host {

namespace {

// Adapts a route's warnings: a peek has no guarantee to weaken, and moves no malformed message to the dead letters.
class peek_log final : public core::logger {
public:
    explicit peek_log(core::logger& lines) : lines_(lines) {}

    [[nodiscard]] core::log_level lowest() const noexcept override { return lines_.lowest(); }
    [[nodiscard]] std::string without_secrets(std::string_view text) const override { return lines_.without_secrets(text); }
    void write(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text) noexcept override {
        if (text.starts_with(base::lossy_delivery_label)) return;
        lines_.write(level, route, endpoint, text);
    }
    void write_dead_letters(std::string_view route, std::string_view endpoint, const core::dead_letter_summary& summary) override {
        core::dead_letter_summary shown = summary;
        shown.fate = "not valid";
        lines_.write_dead_letters(route, endpoint, shown);
    }

private:
    core::logger& lines_;
};

// Runs the planned copy of the source, with the printer as its output and its dead-letter endpoint, and without a state directory.
// Threads: the supervisor's control thread.
class peek_run {
public:
    peek_run(const peek_options& options, planned_copy& plan) : options_(options), plan_(plan), clean_(plan.secrets) {}

    int run() {
        if (const std::string& fault = plan_.routes.front().broken; !fault.empty()) return fail(fault, exit_failed);
        const auto method = apply_peek_rules(route().input, plan_.types, {options_.follows, max_held()});
        if (!method) return fail(method.error().text, exit_bad_input);
        method_ = *method;
        if (const std::string error = create_printer(); !error.empty()) return fail(error, exit_bad_input);
        if (const std::string error = set_read_limit(); !error.empty()) return fail(error, exit_bad_input);
        for (const std::string& effect : method_.effects) note("looking has an effect: " + effect);
        if (!method_.effects.empty() && !options_.allows_effects)
            return fail("nothing was read; add --allow-effects to accept that", exit_bad_input);
        return run_route();
    }

private:
    static constexpr std::uint64_t default_limit = 10;
    static constexpr std::uint64_t default_search = 100;  // of held messages
    static constexpr std::uint64_t max_held_messages = 10'000;
    static constexpr std::uint64_t max_held_bytes = std::uint64_t{256} << 20;
    static constexpr std::chrono::seconds max_held_silence{5};
    static constexpr std::chrono::seconds max_first_wait{15};
    static constexpr std::chrono::milliseconds tick{50};
    static constexpr const char* printer_type = "(printer)";

    [[nodiscard]] core::route_definition& route() const { return plan_.routes.front().definition; }
    void note(const std::string& text) const { std::cerr << "peek: " + harmless(clean_.clean(text)) + '\n'; }

    [[nodiscard]] int fail(const std::string& text, int code) const {
        note(text);
        return code;
    }

    [[nodiscard]] std::uint64_t limit() const {
        if (options_.limit != 0) return options_.limit;
        return options_.follows ? UINT64_MAX : default_limit;
    }

    [[nodiscard]] bool prints_each_message() const { return !options_.condition && route().input.middlewares.empty(); }

    // 0: no limit.
    [[nodiscard]] std::uint64_t max_read() const {
        if (!prints_each_message()) return options_.scan;
        return options_.scan == 0 ? limit() : std::min(options_.scan, limit());
    }

    [[nodiscard]] std::uint64_t max_held() const {
        const std::uint64_t wanted = max_read() != 0 ? max_read() : std::max(limit(), default_search);
        return std::min(wanted, max_held_messages);
    }

    // These two return an error, or an empty string.
    std::string create_printer() {
        peek_printer::settings settings{{}, limit(), options_.max_bytes, options_.json, !method_.settles};
        if (options_.condition) {
            const auto condition = core::expressions::compile(*options_.condition, core::expressions::purpose::filter);
            if (!condition) return "--when: " + condition.error().text;
            settings.condition = config::adapted_condition(*condition, config::text_source_of(route(), plan_.types));
        }
        // At a terminal, the lines would be out of place if their payloads go to a pipe or a file.
        if (is_terminal(STDOUT_FILENO) || !is_terminal(STDERR_FILENO)) settings.positions.emplace(route(), plan_.types.endpoints);
        printer_.emplace(std::move(settings), clean_);
        return {};
    }

    std::string set_read_limit() {
        const auto promises = plan_.types.endpoints.find(route().input.type)->promise(route().input.config, core::consumer_side);
        if (!promises) return promises.error().text;
        meter_.limit = max_read();
        if (method_.settles) return {};
        if (options_.follows) return "--follow would keep the messages of this source from its readers; use `mqbridge tap` on its route";
        if (!promises->has(core::promises::acknowledges)) return "this input cannot return the messages that it has read";
        meter_.limit = max_held();
        if (promises->max_unsettled_messages != 0) meter_.limit = std::min<std::uint64_t>(meter_.limit, promises->max_unsettled_messages);
        return {};
    }

    config::known_types route_types() {
        config::known_types types;
        const auto source = plan_.types.endpoints.find(route().input.type);
        types.endpoints.add(route().input.type, metered(method_.settles ? source : never_settling(source), meter_));
        types.endpoints.add(printer_type, printing_output(*printer_));
        for (const std::string& type : plan_.types.endpoints.names())
            if (type != route().input.type) types.endpoints.add(type, plan_.types.endpoints.find(type));
        types.middlewares = plan_.types.middlewares;
        return types;
    }

    void shape_route() const {
        core::route_definition& definition = route();
        definition.name = "peek";
        definition.output = {printer_type, "{}", "output", {}, {}};
        definition.dead_letters.endpoint = core::endpoint_definition{printer_type, "{}", "dead_letters", {}, {}};
        definition.dead_letters.stop_after = 0;
        definition.drain = !options_.follows && !method_.is_live;
        definition.keep_order = false;
        definition.requires_at_least_once = false;
        definition.startup_timeout = max_first_wait;
    }

    int run_route() {
        shape_route();
        const config::known_types types = route_types();
        line_logger lines{STDERR_FILENO, core::log_level::warning, log_format::human};
        lines.set_scrubber(clean_);
        peek_log log{lines};
        const auto start_watch = [this](supervisor& routes) {
            auto timer = std::make_shared<boost::asio::steady_timer>(routes.control());
            watch(routes, *timer);
            return timer;
        };
        return run_plan(plan_.routes, {types, log, nullptr, start_watch}, [&](const std::vector<route_report>& reports) {
            lines.flush();
            return finish(reports.front());
        });
    }

    void watch(supervisor& routes, boost::asio::steady_timer& timer) {
        call_after(timer, tick, [this, &routes, &timer] {
            const std::vector<route_report> reports = routes.reports();
            if (!reports.empty()) count_tick(reports.front().snapshot.state);
            stop_reason_ = reason_to_stop();
            if (!stop_reason_.empty() && method_.settles) printer_->finish();
            const bool is_over = printer_->is_finished() || !stop_reason_.empty();
            if (is_over && !printer_->is_busy()) return routes.stop_all();
            watch(routes, timer);
        });
    }

    void count_tick(core::route_state state) {
        const bool is_reading = state == core::route_state::running || state == core::route_state::draining || meter_.messages != 0;
        if (is_reading && !has_connected_) {
            has_connected_ = true;
            if (method_.is_live) note("waiting for new messages; press Ctrl+C to stop");
        }
        elapsed_ += tick;
        const std::uint64_t messages = meter_.messages;
        silence_ = has_connected_ && messages == last_messages_ ? silence_ + tick : std::chrono::milliseconds{};
        last_messages_ = messages;
    }

    [[nodiscard]] std::string reason_to_stop() const {
        if (options_.timeout && elapsed_ >= std::chrono::duration<double>{*options_.timeout}) return "stopped at --timeout";
        if (method_.settles) return {};
        if (meter_.payload_bytes >= max_held_bytes) return "stopped, because it holds " + size_in_words(max_held_bytes);
        const std::chrono::seconds patience = last_messages_ == 0 ? max_first_wait : max_held_silence;
        return silence_ >= patience ? "the source gives this reader no more, but it may have further messages" : "";
    }

    [[nodiscard]] std::string ending(core::route_state state) const {
        if (printer_->printed() >= limit()) return "stopped at --limit";
        if (meter_.limit != 0 && meter_.messages >= meter_.limit) return "stopped at --scan";
        if (!stop_reason_.empty()) return stop_reason_;
        return state == core::route_state::completed ? "no more are available" : "interrupted";
    }

    // Some servers answer for an unknown name as they do for an empty source.
    void note_empty_source() const {
        namespace lenient = core::lenient;
        const boost::json::value options = lenient::parse(route().input.config);
        for (const auto& property : core::description_of(plan_.types.endpoints.find(route().input.type)).options()) {
            const std::string name = lenient::text(options, property.key());
            if (name.empty() || !lenient::text(property.value(), "x-mqb-address").starts_with("name")) continue;
            return note(fmt::format("\"{}\" has no messages to read, or does not exist", name));
        }
    }

    int finish(const route_report& report) {
        if (printer_->is_busy()) return exit_failed;  // the route was abandoned
        printer_->flush();
        if (printer_->write_error() == EPIPE) return exit_done;
        if (printer_->write_error() != 0) return fail("standard output cannot be written", exit_failed);
        if (const std::string warning = printer_->condition_warning(); !warning.empty()) note(warning);
        if (const std::string warning = printer_->take_field_warning(); !warning.empty()) note("--when: " + warning);
        const core::route_state state = report.snapshot.state;
        if (state != core::route_state::completed && state != core::route_state::stopped) return exit_failed;  // the log has the cause
        if (!stop_reason_.empty() && !has_connected_ && meter_.messages == 0) return fail("not connected within --timeout", exit_failed);
        if (state == core::route_state::completed && meter_.messages == 0 && printer_->printed() == 0) note_empty_source();
        note(fmt::format("{} shown, {} read; {}", printer_->printed(), meter_.messages.load(), ending(state)));
        return exit_done;
    }

    const peek_options& options_;
    planned_copy& plan_;
    const scrubber clean_;
    peek_method method_;
    std::optional<peek_printer> printer_;
    copy_meter meter_;
    std::chrono::milliseconds elapsed_{}, silence_{};  // sums of ticks, so they stand still while the process is suspended
    std::uint64_t last_messages_ = 0;
    bool has_connected_ = false;
    std::string stop_reason_;
};

}  // namespace

int peek(const peek_options& options) {
    copy_options as_copy;
    as_copy.source = options.source;
    as_copy.target = "null:";
    as_copy.plugins = options.plugins;
    planned_copy plan = plan_copy(as_copy);
    // The warnings of a valid plan concern positions and guarantees, which a peek does not have.
    if (!plan.found.has_errors() && !plan.routes.empty()) return peek_run{options, plan}.run();
    (void)tell_findings(plan);
    return exit_bad_input;
}

}  // namespace mqb::host
