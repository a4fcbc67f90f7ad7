// Notices state that has vanished, has no route, or is not where the routes will look for it (docs/operate/state.md).
#pragma once

#include "host/server/plans/loaded_routes.hpp"
#include "host/server/state/state_record.hpp"
#include "host/state/state_directory.hpp"
#include "host/state/waiting_archive.hpp"

#include <future>

namespace mqb::host {

// A store is recorded before its route creates it, because the host may be killed at any time. The destructor corrects that.
// Used by one thread at a time. Only the constructor, the first commit and the destructor wait for the server.
// A record that cannot be read or written stops no route.
class state_watch {
public:
    state_watch(const state::state_directory& directory, core::logger& log);
    ~state_watch();
    state_watch(const state_watch&) = delete;
    state_watch& operator=(const state_watch&) = delete;

    // Why no route may start with this state. Empty if they may.
    [[nodiscard]] const std::string& refusal() const noexcept { return refusal_; }
    // As the constructor found them. Empty if the store could not be read.
    [[nodiscard]] std::set<std::string> routes_with_waiting() const;
    void check(const loaded_routes& loaded, config::findings& found);
    // Refuses the routes whose change would reorder or strand their waiting messages. `places` numbers the files.
    void check_waiting(const loaded_routes& loaded, config::findings& places, config::findings& found) const;
    // Records the state of the last check, whose routes now run.
    void commit();

private:
    using route_path = std::pair<std::string, std::string>;
    struct records {
        state_record local;
        state_record shared;
        std::set<route_path> awaited;  // local paths that did not exist yet
        std::set<std::string> routes;
    };

    void read_records();
    void refuse_unfinished(const state_notes& notes);
    void check_item(const config::planned_route& route, const config::state_item& item, config::findings& found);
    void check_rename(const std::string& route, const config::state_item& item, config::findings& found) const;
    void write_shared_record();
    void report_orphans() const;
    void warn(const std::string& text) const;

    core::logger& log_;
    const std::filesystem::path letters_file_;
    const state_notes local_;
    const state_notes shared_;
    records current_;
    records proposed_;
    std::set<std::string> buffers_;              // of the last check
    std::vector<state::waiting_usage> waiting_;  // when the host started
    std::string refusal_;
    bool is_server_read_ = false;
    bool is_server_new_ = false;
    bool has_committed_ = false;
    std::future<void> upload_;
};

}  // namespace mqb::host
