// Tells the routes that last ran under a release with other defaults from those that did not.
// The changelog's upgrade from 0.5.0 has the rules.
#pragma once

#include "host/state/state_directory.hpp"
#include "host/state/state_server.hpp"

#include <set>

namespace mqb::state {

// The folder of the state directory, and the prefix of the keys on a state server, that hold a mark for each route.
inline constexpr const char* route_origins_folder = "route-origins";

enum class route_origin : std::uint8_t { this_release, earlier_release };

// This release marks a route before it gives the route any state. A route that has a folder or an entry in readers.json, but no mark, is
// therefore of an earlier release. What the server knows overrides the directory.
// Used by one thread at a time. All functions may block on I/O.
class route_origins {
public:
    explicit route_origins(const state_directory& directory) : directory_(directory) {}

    // Without a successful call, only the directory counts. `server` may be null.
    [[nodiscard]] core::result<void> read_server(std::shared_ptr<state_server> server);

    [[nodiscard]] bool is_earlier(std::string_view route) const;
    // Also gives the server the marks that only the directory has.
    [[nodiscard]] core::result<void> mark(const std::vector<std::string>& routes, route_origin origin);

    // Marks the directory's routes of earlier releases, whose only sign may be an empty folder that no copy preserves.
    [[nodiscard]] core::result<void> mark_earlier_routes();
    // With `replaces`, the routes of earlier releases in the directory override the server's marks.
    [[nodiscard]] core::result<void> copy_to_server(bool replaces);
    // These two need the server.
    [[nodiscard]] core::result<void> copy_to_directory() const { return write_locally(server_marks_); }
    [[nodiscard]] core::result<void> remove_from_server();

private:
    using mark_map = std::map<std::string, route_origin>;  // by the name of the route's folder

    [[nodiscard]] std::string key_of(std::string_view route) const;
    [[nodiscard]] std::set<std::string> keys_in_readers(std::string_view text) const;
    [[nodiscard]] std::optional<route_origin> local_mark(const std::string& key) const;
    [[nodiscard]] mark_map local_marks() const;
    [[nodiscard]] const std::set<std::string>& local_readers() const;
    [[nodiscard]] core::result<void> write_locally(const mark_map& marks) const;
    [[nodiscard]] core::result<void> write_to_server(mark_map marks);
    [[nodiscard]] core::result<void> transact_in_parts(const std::vector<server_operation>& operations) const;

    const state_directory& directory_;
    mutable std::optional<std::set<std::string>> local_readers_;  // read when first needed
    std::shared_ptr<state_server> server_;
    mark_map server_marks_;
};

}  // namespace mqb::state
