// host_state: what a host keeps on disk: its state directory, locked, and the store of dead letters in it.
#pragma once

#include "core/result.hpp"
#include "core/route.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/state/letter_archive.hpp"
#include "host/state/sqlite_dead_letters.hpp"
#include "host/state/state_directory.hpp"
#include "host/state/state_server.hpp"

#include <filesystem>
#include <memory>
#include <set>

namespace mqb::host {

// The lock is held as long as this lives. Outlives the routes.
struct host_state {
    state::state_directory directory;
    state::text_filter clean;  // takes secrets out of a text
    std::unique_ptr<state::sqlite_dead_letters> letters;
    std::shared_ptr<state::state_server> server = state::process_server();  // null: the state is local
    std::set<std::string> routes_with_waiting = {};                         // when the host started; known only to `run`

    [[nodiscard]] state::letter_location letters_location() const { return {directory.letters_file(), server}; }
    [[nodiscard]] core::dead_letter_stores* letters_for(const core::route_definition& route) const noexcept {
        return route.requires_exactly_once ? letters->without_repeats() : letters.get();
    }
    // Warns if the route requires at_least_once, and its dead letters would be on a file system in memory.
    void warn_of_volatile_letters(const core::route_definition& route, core::logger& log) const;
    // Of each endpoint; what cannot be made is told to the log, and the endpoint goes without.
    [[nodiscard]] core::instance_directories instance_directories(const core::route_definition& route, core::logger& log) const;
};

// `clean` takes secrets out of the errors of dead letters. Fails with a text for people.
// With `recovery`, it rebuilds a damaged store of dead letters, and leaves a warning about that there.
[[nodiscard]] core::result<host_state> open_host_state(const std::filesystem::path& path, const scrubber& clean,
                                                       std::string* recovery = nullptr);
// The same in a child of the host that has the lock.
[[nodiscard]] core::result<host_state> join_host_state(const std::filesystem::path& path, const scrubber& clean);

}  // namespace mqb::host
