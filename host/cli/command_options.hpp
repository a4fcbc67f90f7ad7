// command_line_state: the words that are about a state directory and the host that runs on it: status, pause, resume, reload, top,
// tap, trace, snapshot, dlq, checkpoint.
#pragma once

#include "host/cli/commands.hpp"
#include "host/tools/control/commands.hpp"
#include "host/tools/dlq/dlq.hpp"
#include "host/tools/dlq/dlq_edit.hpp"
#include "host/tools/state/checkpoint.hpp"
#include "host/tools/watch/commands.hpp"

#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace mqb::host {

// What their options are read into; outlives the parsing.
struct state_words {
    status_options status;
    std::vector<std::string> status_routes;
    pause_options pause;
    pause_options resume;
    reload_options reload;
    snapshot_options snapshot;
    top_options top;
    tap_options tap;
    trace_options trace;
    place_options letters;  // of every word behind dlq
    dlq_list_options list;
    dlq_show_options show;
    dlq_edit_options edit;
    dlq_purge_options purge;
    dlq_replay_options replay;
    checkpoint_options checkpoint;
    std::string checkpoint_route;  // of set and reset
};

void add_state_commands(CLI::App& app, state_words& into);
// Runs the one that was given and answers its exit code; none: another word was given.
[[nodiscard]] std::optional<int> run_state_command(const CLI::App& app, state_words& given);

}  // namespace mqb::host
