// A host's part in a deployment with a state server: it registers the host, follows pauses, and raises the fences of its leases.
#pragma once

#include "host/server/fleet/background_calls.hpp"
#include "host/server/fleet/pause_copy.hpp"
#include "host/server/fleet/registry.hpp"
#include "host/server/supervisor/supervisor.hpp"

namespace mqb::host {

// One round runs at a time. An exclusive route starts only after a round that began in its term: that round has locked out the former
// holder, and has read every pause that was requested before. If the round fails, only a route without state starts.
// It gets its term's ticket, so it writes nothing until a later round has raised the fence. On the supervisor's thread.
class deployment_member {
public:
    // Before the routes start. It blocks while it reads the pauses, in an outage from their copy in the state directory.
    deployment_member(supervisor& routes, std::shared_ptr<state::state_server> server, const std::filesystem::path& directory,
                      core::logger& log, std::function<std::string()> status_text);

    // Pauses or resumes the route on all hosts. `done` is called once.
    void request_pause(const std::string& route, bool is_pause, const std::function<void(const core::result<void>&)>& done);
    [[nodiscard]] bool reaches_server() const noexcept { return outage_.empty(); }
    // Removes the registration.
    [[nodiscard]] bool finish_io();

private:
    struct admission {
        std::shared_ptr<const lease_term> term;
        std::uint64_t ticket = 0;
        bool is_tried = false;
        bool is_fenced = false;
    };
    using admissions = std::map<std::string, admission>;  // by route
    struct round_outcome {
        admissions tried;
        core::result<pause_orders> orders;
        std::string outage = {};
    };

    [[nodiscard]] std::string start_obstacle(const deployed_route& route, const std::shared_ptr<const lease_term>& term);
    void schedule(std::chrono::milliseconds delay);
    void begin_round();
    void watch_record();
    // Blocks.
    [[nodiscard]] round_outcome visit_server(admissions pending, const std::string& report) const;
    void end_round(const round_outcome& outcome);
    void follow(const pause_orders& orders);
    void copy_pauses();

    supervisor& routes_;
    const std::shared_ptr<state::state_server> server_;
    core::logger& log_;
    const std::function<std::string()> status_text_;
    const std::string name_;
    admissions admissions_;
    pause_orders followed_;
    pause_copy pause_copy_;  // after the start, used only through `calls_`
    std::string outage_;     // why the last round failed
    bool is_in_round_ = false;
    bool has_record_ = false;  // whether the server last had the deployment's state record
    std::chrono::steady_clock::time_point next_report_, next_lag_question_;
    boost::asio::steady_timer timer_;
    background_calls calls_;
};

}  // namespace mqb::host
