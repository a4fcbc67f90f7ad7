// Notices when a change to the route files, or a new release, would abandon a saved position (docs/operate/checkpoints.md).
#pragma once

#include "core/route.hpp"
#include "host/server/plans/loaded_routes.hpp"
#include "host/server/plans/position_record.hpp"
#include "host/server/state/state_watch.hpp"
#include "host/server/state/step_guard.hpp"
#include "host/state/route_origins.hpp"
#include "host/state/state_directory.hpp"
#include "host/state/state_server.hpp"

namespace mqb::host {

// Why the route must not start, to follow its name. Empty if it may. The changelog's upgrade from 0.5.0 has the rules.
[[nodiscard]] std::string earlier_release_refusal(const config::planned_route& route, const state::route_origins& origins);
// Adds an error for each such route, for a command that connects without opening the state directory.
void refuse_routes_of_earlier_releases(loaded_routes& loaded, const std::filesystem::path& state_dir);

// Used by one thread at a time. All functions may block on I/O. A record that cannot be read or written stops no route.
class position_guard {
public:
    position_guard(const state::state_directory& directory, core::logger& log);

    // Returns an error for each position that a route would abandon, for each earlier_release_refusal, and those of step_guard.
    [[nodiscard]] std::vector<config::finding> check(const loaded_routes& loaded);
    // Records the positions of the last check, whose routes now run.
    void commit();
    // It takes part in each check and commit.
    [[nodiscard]] const state_watch& watch() const noexcept { return watch_; }

private:
    [[nodiscard]] core::result<position_record> read_record();
    void check_unrecorded(const config::planned_route& route, config::findings& found) const;

    const state::state_directory& directory_;
    core::logger& log_;
    state_watch watch_{directory_, log_};
    step_guard steps_{directory_, log_};
    state::route_origins origins_{directory_};
    std::vector<std::string> starting_routes_;  // of the last check
    position_record recorded_;
    position_record proposed_;
    bool is_record_lost_ = false;
    std::shared_ptr<state::state_server> server_;  // null unless it has answered, so that an unread record is not replaced
    bool is_missing_on_server_ = false;
};

}  // namespace mqb::host
