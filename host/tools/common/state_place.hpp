// state_place: the state directory that a command means, by its options or by the route files that it was given.
#pragma once

#include "core/result.hpp"
#include "host/config/route_file.hpp"
#include "host/state/state_directory.hpp"
#include "host/state/state_server.hpp"

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

struct place_options {
    std::string state_dir;           // --state-dir
    std::vector<std::string> files;  // route files: their key state_dir counts, and their secrets are taken out of what is printed
};

struct state_place {
    std::string from_files;  // the key state_dir; empty: none
    std::vector<std::string> secrets;
    config::settings set = {};
    config::findings found = {};  // knows the files of the positions in `set`
};

// Reads the files, without their plugins. Prints what is wrong with them; false: a file cannot be used.
[[nodiscard]] bool read_state_place(const std::vector<std::string>& files, const std::string& state_option, state_place& into);

// The server that the files, MQB__STATE__URL or --state-url name; null: the state is local. It does not connect.
[[nodiscard]] core::result<std::shared_ptr<state::state_server>> find_state_server(const state_place& from);

// Why nobody can be asked on a directory whose socket takes no connection: no host runs there, or one that has lost its socket.
[[nodiscard]] std::string why_nobody_answers(const state::state_directory& directory);

// Asks the host that runs on that directory. It reads the route files once.
class host_client {
public:
    host_client(const place_options& options, const char* command);
    // Returns an exit code, and prints a failure after `mqbridge COMMAND: `. `answer` is the JSON text of an answer that is no refusal.
    // Without `patience` it waits as long as the host takes.
    [[nodiscard]] int ask(const std::string& request, std::string& answer,
                          std::optional<std::chrono::milliseconds> patience = std::chrono::seconds{10}) const;
    // Calls `on_host` if the command has --state-dir or knows no state server, and otherwise `on_deployment`. Returns the exit code.
    [[nodiscard]] int dispatch(const std::function<int()>& on_host,
                               const std::function<core::result<void>(state::state_server&)>& on_deployment) const;

private:
    const place_options& options_;
    const char* command_;
    state_place from_;
    bool is_valid_;
};

// Removes and returns the arguments that name no file and do not look like a path.
[[nodiscard]] std::vector<std::string> take_plain_words(std::vector<std::string>& arguments);

}  // namespace mqb::host
