// Refuses an edit by which a step would lose its state, or get that of another step (docs/operate/state.md#the-state-of-steps).
#pragma once

#include "host/server/plans/loaded_routes.hpp"
#include "host/server/state/state_record.hpp"
#include "host/server/state/step_record.hpp"
#include "host/state/state_directory.hpp"

namespace mqb::host {

// Used by one thread at a time. All functions may block on I/O. A record that cannot be read or written stops no route.
class step_guard {
public:
    step_guard(const state::state_directory& directory, core::logger& log);

    // `places` numbers the files of the errors.
    void check(const loaded_routes& loaded, config::findings& places, config::findings& found);
    // Records the steps of the last check, whose routes now run.
    void commit();

private:
    [[nodiscard]] bool has_files(const std::string& route, const std::string& identity) const;

    const state::state_directory& directory_;
    core::logger& log_;
    const state_notes local_;
    state_notes shared_;  // without a server unless it has answered, so that an unread record is not replaced
    step_record recorded_;
    step_record proposed_;
};

}  // namespace mqb::host
