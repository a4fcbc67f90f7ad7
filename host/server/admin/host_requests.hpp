// host_requests: what the commands status, pause, resume and dlq replay ask of a running host, and what it answers.
//
// A request is a JSON object: {"do": "status"}, {"do": "pause" | "resume", "route": NAME} or {"do": "replay", "route": NAME, "filter": {…},
// "mode": "checked" | "forced" | "unchanged"} with a filter as
// the source of dead letters takes it. The answer to status is that of status_json; to the others {}, or for a replay, when it has
// ended, what the summary says of its route. {"error": TEXT}: refused. docs/extend/plugin-abi.md lists the other requests, which the admin
// plugin uses too.
#pragma once

#include "host/server/admin/health_survey.hpp"
#include "host/server/admin/letter_queries.hpp"
#include "host/server/admin/letter_retention.hpp"
#include "host/server/admin/replay_results.hpp"
#include "host/server/admin/route_history.hpp"
#include "host/server/admin/server.hpp"
#include "host/server/admin/tap_request.hpp"
#include "host/server/fleet/member.hpp"
#include "host/server/logs/line_logger.hpp"
#include "host/server/reloads/reloader.hpp"
#include "host/server/supervisor/supervisor.hpp"

#include <boost/json/object.hpp>

namespace mqb::host::admin {

class host_requests final : public requests {
public:
    host_requests(supervisor& all, reloader& reloads, const host_state& kept, const scrubber& clean, line_logger& log, host_facts host)
        : all_(all), reloads_(reloads), clean_(clean), log_(log), host_(std::move(host)),
          letters_(all.control(), kept.letters_location(), clean), retention_(all, kept.letters_location(), log) {}
    std::function<void()> handle(std::string_view request, answer give) override;
    [[nodiscard]] bool finish_io() { return letters_.finish_io() && retention_.finish_io(); }
    // Keeps what only the listener serves: the history and the values of `metric` steps. Call it before the routes start.
    void start_recording();
    // From then on, pause and resume apply to all hosts.
    void share_pauses(deployment_member& member) noexcept { member_ = &member; }
    [[nodiscard]] std::string status() const;
    // Reads what the next status says about waiting messages, if a route can have some. Then it calls `then`.
    void survey_waiting(const std::function<void()>& then = [] {});

private:
    void send_details(const answer& give, bool has_step_metrics);
    [[nodiscard]] std::string probe_facts() const;
    std::function<void()> replay(const std::string& route, const boost::json::object& request, const answer& give);
    bool begin_replay(const std::string& route, replay_options options, bool is_awaited, const answer& give);

    supervisor& all_;
    reloader& reloads_;
    const scrubber& clean_;
    line_logger& log_;
    const host_facts host_;
    deployment_member* member_ = nullptr;
    route_history history_{all_};
    letter_queries letters_;
    letter_retention retention_;
    health_survey health_{all_, letters_};
    replay_results replays_{clean_};
    tap_sessions taps_{all_.control(), clean_};
};

[[nodiscard]] std::string status_request();
[[nodiscard]] std::string route_request(std::string_view what, std::string_view route);
[[nodiscard]] std::string replay_request(std::string_view route, const replay_options& options);

// The request has `route`, `tables` and `allows_mass_delete`. The response is that of the route's input, or has `error` and `is_transient`.
void request_repair(supervisor& routes, const boost::json::value& request, const scrubber& clean,
                    const std::function<void(std::string)>& respond);

}  // namespace mqb::host::admin
