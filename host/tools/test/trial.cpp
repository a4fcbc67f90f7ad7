#include "host/tools/test/trial.hpp"

#include "core/points/route_points.hpp"
#include "core/route/chain/stamp_roles.hpp"
#include "core/schema/component_description.hpp"
#include "core/structural/sequence.hpp"
#include "host/tools/test/passive_observer.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

namespace mqb::host {

namespace {

using namespace std::chrono_literals;

constexpr auto longest_trial = 60s;  // by the real clock
constexpr std::chrono::milliseconds endless_shutdown = 24h * 1000;
constexpr std::size_t most_log_lines = 20;
constexpr std::uint64_t max_scheduled_messages = 100'000;

struct no_marks final : core::phase_marks {
    std::string fault_of(const std::string&) const override { return {}; }
    core::result<std::optional<std::string>> load(const std::string&, const std::string&) override { return std::optional<std::string>{}; }
    core::result<void> save(const std::string&, const std::string&, const std::string&) override { return {}; }
};

struct seen_letters final : core::dead_letter_store {
    explicit seen_letters(test_stage& on) : stage(on) {}
    core::status bury(core::bury_call& c) override {
        for (const core::dead_letter& one : c.letters)
            stage.seen.dead_letters.push_back({core::owned_message{*one.what}, stage.clock.elapsed_ms(), one.note->error});
        return core::status::ok;
    }
    void cancel(core::call&) override {}
    test_stage& stage;
};

class witnessed_points final : public passive_observer {
public:
    witnessed_points(const core::route_definition& route, const std::shared_ptr<trial_witness>& witness) : points_(route) {
        points_.add_listener(witness, core::all_point_events);
    }
    core::route_points* points() noexcept override { return &points_; }

private:
    core::route_points points_;
};

class trial final : trial_log, core::dead_letter_stores {
public:
    trial(const test_case& test, const config::known_types& types, const std::shared_ptr<core::store_factory>& memory,
          const std::shared_ptr<trial_witness>& witness)
        : stage_{test}, witness_(witness) {
        stage_.reads_singly = witness != nullptr;
        endpoints_.add("mock", mocks_on(stage_));
        endpoints_.add("sequence", std::make_shared<core::sequence_factory>(std::make_shared<no_marks>()));
        for (const std::string& name : types.endpoints.names()) endpoints_.add(name, types.endpoints.find(name));
        core::route_definition made = without_steps(test.route->definition, test.skipped_steps);
        made.drain = false;
        // The mock input neither redelivers nor stamps, but a middleware that declares ids must still reject a missing one.
        if (core::stamping_middleware(made.input, types.middlewares) == nullptr) made.requires_exactly_once = false;
        made.shutdown_timeout = endless_shutdown;
        has_handler_ = !made.output.middlewares.empty() && made.output.middlewares.back().made_by;
        const auto mock = [&](core::endpoint_definition& e, mock_role role) {
            if (test.runs_clock_inputs && core::description_of(types.endpoints.find(e.type)).is_clock_driven) return;
            const bool has_reply =
                test.mocks.contains(e.path) && std::ranges::any_of(test.mocks.at(e.path), [](const auto& a) { return bool(a.reply); });
            e.type = "mock";
            e.config = has_reply || role == mock_role::asked ? "true" : "false";
        };
        std::map<std::string, std::uint64_t> table_numbers;  // equally configured stores share their keys
        each_mock(made, types, mock, [&](core::nested_definition& n) {
            static std::uint64_t tables = 0;
            if (memory) n.store = memory;
            const std::uint64_t table = table_numbers.try_emplace(n.endpoint.type + n.endpoint.config, ++tables).first->second;
            n.endpoint.config = R"({"table":")" + std::to_string(table) + "\"}";
        });
        const auto clocks = [this](core::mailbox& box) { return stage_.clock.timers_for(box); };
        core::logger& log = witness ? *witness : static_cast<core::logger&>(*this);
        core::route_environment environment{endpoints_, types.middlewares, log, io_.get_executor(), this, {}, clocks};
        if (witness) environment.observer = std::make_shared<witnessed_points>(made, witness);
        route_.emplace(std::move(made), environment);
    }

    observations run() {
        const auto work = boost::asio::make_work_guard(io_);
        route_->start([this] { has_ended_ = true; });
        // Plugins are made and freed by threads of their own.
        while (goes_on() && route_->snapshot().state == core::route_state::starting) io_.run_one_for(1ms);
        while (goes_on() && (io_.poll_one() || hears_from_handler() || advance_clock())) {}
        observations out = std::exchange(stage_.seen, {});
        out.end = route_->snapshot();
        if (has_too_many_messages()) {
            out.end.state = core::route_state::failed;
            out.end.cause = "the input created more than " + std::to_string(max_scheduled_messages) + " messages; lower \"until\"";
        }
        {
            std::lock_guard lock{mutex_};
            out.log = log_;
        }
        stage_.is_over = true;
        if (witness_) witness_->on_stop();
        route_->stop();
        // What never ends by itself is cancelled by the first deadline of the stop. The second one, for plugins that are slow to free, never comes.
        const auto half = static_cast<std::uint64_t>(endless_shutdown.count() / 2);
        for (int timers = 0; goes_on();) {
            if (io_.poll_one()) continue;
            if (!stage_.clock.advance(test_clock::ns_at(std::max(half, stage_.clock.elapsed_ms()))))
                io_.run_one_for(1ms);
            else if (++timers == 1000)
                stage_.clock.skip(2 * half);
        }
        if (route_->snapshot().state == core::route_state::failed) out.end = route_->snapshot();
        if (!has_ended_) out.end.state = core::route_state::failed, out.end.cause = "the test did not finish within one minute";
        return out;
    }
    [[nodiscard]] bool has_ended() const noexcept { return has_ended_; }

private:
    [[nodiscard]] bool goes_on() const { return !has_ended_ && std::chrono::steady_clock::now() < deadline_; }

    [[nodiscard]] bool has_too_many_messages() const {
        return stage_.test.runs_clock_inputs && route_->snapshot().totals.received > max_scheduled_messages;
    }
    bool advance_clock() { return !has_too_many_messages() && stage_.clock.advance(test_clock::ns_at(stage_.test.until_ms)); }

    // It may work on a thread of its own, of which the clock knows nothing. One that is silent gets less time each time.
    bool hears_from_handler() {
        if (!has_handler_ || route_->snapshot().totals.in_flight == 0) return false;
        if (io_.run_one_for(patience_) != 0) return true;
        patience_ = std::max(patience_ / 2, 2ms);
        return false;
    }

    core::log_level lowest() const noexcept override { return core::log_level::warning; }
    void write(core::log_level level, std::string_view, std::string_view endpoint, std::string_view text) noexcept override {
        std::lock_guard lock{mutex_};
        std::string line = std::string{endpoint}.append(endpoint.empty() ? "" : ": ").append(text);
        if (level >= lowest() && log_.size() < most_log_lines && std::ranges::count(log_, line) == 0) log_.push_back(std::move(line));
    }
    std::unique_ptr<core::dead_letter_store> open(const std::string&, std::uint64_t, core::mailbox&, core::logger&) override {
        return std::make_unique<seen_letters>(stage_);
    }

    test_stage stage_;
    const std::shared_ptr<trial_witness> witness_;
    std::mutex mutex_;
    std::vector<std::string> log_;
    core::CustomEndpointFactory endpoints_;
    boost::asio::io_context io_;
    std::optional<core::route> route_;
    const std::chrono::steady_clock::time_point deadline_ = std::chrono::steady_clock::now() + longest_trial;
    std::chrono::milliseconds patience_ = 1s;
    bool has_ended_ = false, has_handler_ = false;
};

}  // namespace

std::shared_ptr<core::store_factory> prepare_trials(const plugin_options& plugins) {
    ::setenv("OTEL_SDK_DISABLED", "true", 1);  // nothing of a test leaves the process
    ::setenv("MQB_SIMULATION", "1", 1);        // a step must wait for its own threads, because the clock does not
    loading::plugin_catalogue catalogue = open_catalogue(plugins);
    const auto memory = catalogue.find_store("memory");
    return memory ? *memory : nullptr;
}

observations run_trial(const test_case& test, const config::known_types& types, const std::shared_ptr<core::store_factory>& memory,
                       const std::shared_ptr<trial_witness>& witness) {
    auto one = std::make_unique<trial>(test, types, memory, witness);
    observations out = one->run();
    if (!one->has_ended()) (void)one.release();  // a plugin may still come back to it
    return out;
}

}  // namespace mqb::host
