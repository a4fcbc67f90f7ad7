// What a state directory or a state server records about the state itself.
#pragma once

#include "host/state/state_server.hpp"

#include <filesystem>
#include <set>

namespace mqb::host {

inline constexpr const char* state_notes_table = "host";
inline constexpr const char* state_record_note = "stores.json";
// Holds the words of a `mqbridge state` command from before its first change until after its last.
inline constexpr const char* unfinished_note = "unfinished";

struct state_record {
    std::map<std::string, std::set<std::string>> paths;  // of stores and files, as written, by route
    // Only a directory has these.
    std::string deployment;             // whose working copy it is
    bool is_moved = false;              // by `state move`
    std::set<std::string> moved_paths;  // of stores, and the tables in which it has parked files

    [[nodiscard]] bool has(const std::string& route, const std::string& path) const;
    // Whether the store is on this disk, and the route's table in it has not been moved to the server.
    [[nodiscard]] bool is_unmoved(const std::string& route, const std::string& path) const;

    friend bool operator==(const state_record&, const state_record&) = default;
};

// False for a missing path and for an empty directory, such as a mount point without its volume.
[[nodiscard]] bool path_has_state(const std::string& path);

// Short named texts: entries on the server if there is one, and otherwise files. An empty text is a missing one.
// The functions block, and throw std::runtime_error.
struct state_notes {
    std::filesystem::path directory;
    std::shared_ptr<state::state_server> server = {};

    [[nodiscard]] std::string read(const std::string& name) const;
    void write(const std::string& name, const std::string& text) const;
    [[nodiscard]] std::optional<state_record> read_record() const;
    void write_record(const state_record& record) const;
};

}  // namespace mqb::host
