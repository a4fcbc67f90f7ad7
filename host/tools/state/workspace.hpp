// The state directory and the state server of some route files, as `mqbridge state` reaches them.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/server/plans/loaded_routes.hpp"
#include "host/server/state/state_record.hpp"
#include "host/state/route_origins.hpp"
#include "host/state/state_directory.hpp"
#include "host/tools/state/command.hpp"
#include "host/tools/state/idle_route.hpp"

namespace mqb::host::state_tools {

// The regular files in a directory and below it. A missing directory has none.
[[nodiscard]] std::vector<std::filesystem::path> files_below(const std::filesystem::path& folder);
// The file that an option names, or the SQLite files in the directory that it names, which may hold unrelated files too.
[[nodiscard]] std::vector<std::filesystem::path> files_of_option(const std::filesystem::path& path);

// Errors: std::runtime_error.
class workspace {
public:
    workspace(const state_tool_options& given, const loaded_routes& routes);

    // Creates and locks the directory. Returns why that is not possible, or an empty string.
    [[nodiscard]] std::string try_lock();
    // Also fails while a host of the deployment runs.
    void lock();
    void require_directory() const;

    // The command that has begun a change and not finished it. Empty if there is none.
    [[nodiscard]] std::string unfinished() const;
    void require_finished() const;
    // No host starts between these two, even if this process dies.
    void begin_change(const std::string& command) const;
    void end_change() const;

    [[nodiscard]] const config::planned_route* find_route(const std::string& name) const;
    // The embedded stores, by their table on the server.
    [[nodiscard]] std::map<std::string, const config::state_item*> stores() const;
    // For these two, the directory must exist.
    [[nodiscard]] state::route_origins origins() const;
    [[nodiscard]] std::filesystem::path folder_of(const std::string& route) const;
    // Routes that have files in the directory, whether they are loaded or not.
    [[nodiscard]] std::map<std::string, std::filesystem::path> route_folders() const;
    [[nodiscard]] std::filesystem::path letters_file() const { return local.directory / "letters.db"; }

    void print(const std::string& text) const;
    void warn(const std::string& text) const;

    const state_tool_options& options;
    const loaded_routes& loaded;
    const scrubber secrets;
    const std::shared_ptr<state::state_server> server;  // null without `state`
    const state_notes local;
    const state_notes active;  // on the server if there is one
    idle_route store_host;

private:
    std::optional<state::state_directory> directory_;
};

}  // namespace mqb::host::state_tools
