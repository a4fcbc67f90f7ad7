// dlq: what the words `mqbridge dlq …` do. Each answers the exit code: 0 done, 1 failed or no such letter, 2 a filter that cannot be read.
// They work beside a host that runs on the same state directory, and without one.
#pragma once

#include "host/runtime/type_lookup.hpp"
#include "host/server/exit_code.hpp"
#include "host/state/state_server.hpp"
#include "host/tools/common/state_place.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::host {

// Where the letters are.
struct dlq_place {
    std::string state_dir;                             // --state-dir; empty: not given
    std::string state_dir_of_file;                     // the key state_dir of a route file that was given; empty: none
    std::vector<std::string> secrets;                  // of such a file: taken out of what is printed
    std::shared_ptr<state::state_server> server = {};  // null: they are in the state directory
};
// Prints the error if there is none.
[[nodiscard]] std::optional<dlq_place> find_dlq_place(const place_options& options);

// Which letters, as on the command line; all that is set has to be met.
struct letter_selection {
    std::vector<std::int64_t> ids;
    std::string route;
    std::string endpoint;  // "output", "output.middlewares[0]"
    std::string why;       // --class: refused, exhausted, max_deliveries
    std::string since;     // the last failure: "2h" ago, or 2026-01-31T12:00:00Z
    std::string until;
    std::string error;        // a part of the error
    std::uint64_t limit = 0;  // 0: all
};

struct dlq_list_options {
    dlq_place place;
    letter_selection which;
    bool json = false;
    std::string search = {};  // in the error or the payload
};
[[nodiscard]] int dlq_list(const dlq_list_options& options);

struct dlq_show_options {
    dlq_place place;
    std::int64_t id = 0;
    bool json = false;
    bool reveal = false;      // credentials in the metadata are not masked
    bool original = false;    // the payload from before any edit
    bool is_waiting = false;  // the id is that of a waiting message
};
[[nodiscard]] int dlq_show(const dlq_show_options& options);

struct dlq_purge_options {
    dlq_place place;
    letter_selection which;
    bool all = false;  // needed where nothing is selected
    bool json = false;
};
[[nodiscard]] int dlq_purge(const dlq_purge_options& options);

struct dlq_replay_options {
    place_options place;  // its files are needed where no host runs: they have the routes
    plugin_options plugins;
    letter_selection which;
    bool json = false;
    bool force = false;       // also replay the records that would be skipped
    bool unchanged = false;   // bypass the input middlewares
    std::uint32_t rate = 0;   // messages per second; 0: no limit
    std::string target = {};  // the route that sends them; empty: their own
};
// Sends letters through their routes again: the host that runs on the directory does it, and where none runs, this
// process. 1: letters are left, or it could not be done; 2: no host runs and no usable route file was given.
[[nodiscard]] int dlq_replay(const dlq_replay_options& options);

// Moves the dead-letter ids among the arguments to the selection. Returns false, after printing the error, for any other plain word.
[[nodiscard]] bool take_ids(std::vector<std::string>& arguments, letter_selection& into);

// A command as it was typed, before the place of its dead letters is known.
template <class Options>
struct dlq_command {
    place_options arguments;
    Options options;
};

template <class Options, int (*Run)(const Options&)>
int run_dlq(const dlq_command<Options>& given) {
    place_options arguments = given.arguments;
    Options options = given.options;
    if constexpr (requires { options.which; })
        if (!take_ids(arguments.files, options.which)) return exit_bad_input;
    if constexpr (std::is_same_v<Options, dlq_replay_options>) {
        options.place = std::move(arguments);
    } else {
        std::optional<dlq_place> found = find_dlq_place(arguments);
        if (!found) return exit_bad_input;
        options.place = std::move(*found);
    }
    return Run(options);
}

}  // namespace mqb::host
