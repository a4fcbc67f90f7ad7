#include "host/cli/command_table.hpp"

#include "host/cli/built_tools.hpp"
#include "host/cli/command_options.hpp"
#include "host/server/exit_code.hpp"

#include <CLI/CLI.hpp>

#include <algorithm>
#include <iostream>
#include <memory>

namespace mqb::host {

namespace {

using command_function = std::function<int()>;
// Gives a command its options, and returns what runs it, if anything.
using command_definition = std::function<command_function(CLI::App&)>;

struct table_entry {
    std::string name;  // "GROUP NAME" for a subcommand, which follows its group
    std::string summary;
    std::string example;  // empty for a hidden command
    command_definition define;
};

struct command_section {
    std::string heading;
    std::vector<table_entry> entries;
};

template <class Options>
int run_if_built(int (*function)(const Options&), const Options& options) {
    if (function != nullptr) return function(options);
    std::cerr << "mqbridge: the quick start's build does not include this command; ./dev install builds the whole program\n";
    return exit_failed;
}

template <class Options>
command_definition bind_command(void (*add_options)(CLI::App&, Options&), int (*function)(const Options&)) {
    return [add_options, function](CLI::App& command) -> command_function {
        const auto options = std::make_shared<Options>();
        add_options(command, *options);
        return [function, options] { return run_if_built(function, *options); };
    };
}

command_function has_subcommands(CLI::App& command) {
    command.require_subcommand(1);
    return {};
}

// It is listed only for the help: run_command_line starts it before the parsing.
command_function is_another_program(CLI::App& /*command*/) { return {}; }

int explain_or_resolve(const outline_options& options) {
    return run_if_built(options.is_resolved ? in_tool("explain", explain_resolved) : in_tool("explain", explain), options);
}

std::vector<table_entry> everyday_commands() {
    return {
        {"run", "Run the routes in one or more route files", "mqbridge run orders.yaml --drain --summary summary.json",
         bind_command(add_run_options, run)},
        {"check", "Validate route files and show each route's delivery guarantee", "mqbridge check routes/ --connect",
         bind_command(add_check_options, check)},
        {"try", "Show what each step of a route does to sample messages, without connecting", "mqbridge try routes.yaml orders.jsonl",
         bind_command(add_try_options, in_tool("try", try_route))},
        {"transfer", "Copy messages between files or endpoints without a route file",
         "mqbridge transfer orders.csv orders.jsonl\n  mqbridge transfer orders.jsonl 'SCHEME://HOST:PORT?topic=orders'",
         bind_command(add_transfer_options, in_tool("copy", copy))},
        {"peek", "Print the messages of a source without consuming them",
         "mqbridge peek 'SCHEME://HOST:PORT?topic=orders' --when 'id == 4711'", bind_command(add_peek_options, in_tool("peek", peek))},
        {"describe", "Show an example and the options of a component, or of a route", "mqbridge describe file",
         bind_command(add_describe_options, in_tool("describe", describe))},
        {"plugins", "List the built-in and installed components", "mqbridge plugins --verify",
         bind_command(add_plugins_options, in_tool("describe", list_plugins))},
        {"plugins install", "Verify a plugin's archive, and install or upgrade the plugin",
         "mqbridge plugins install mqbridge-plugin-jobs-1.2.0-linux-x86_64.tar.gz",
         bind_command(add_install_options, in_tool("install", install_plugin))},
    };
}

std::vector<table_entry> writing_commands() {
    return {
        {"new", "Create a route file or a plugin project", "mqbridge new plugin pulsar", has_subcommands},
        {"new plugin", "Create a plugin project that is ready to build", "mqbridge new plugin pulsar ~/src/mqb-pulsar",
         bind_command(add_new_plugin_options, in_tool("new-plugin", new_plugin))},
        {"new route", "Create a route file with a test", "mqbridge new route orders --from dir_spool --to file",
         bind_command(add_new_route_options, in_tool("authoring", new_route))},
        {"test", "Run route tests against mock endpoints", "mqbridge test routes.yaml --junit report.xml",
         bind_command(add_test_options, in_tool("test", run_tests))},
        {"eval", "Evaluate an expression against a message and print the result as JSON",
         "mqbridge eval 'round(price * 1.19, 2)' '{\"price\": 9.99}'", bind_command(add_eval_options, in_tool("eval", evaluate))},
        {"explain", "Show each route's guarantee, pipeline, memory limit and behaviour after a crash", "mqbridge explain routes.yaml",
         bind_command(add_explain_options, explain_or_resolve)},
        {"graph", "Draw routes as DOT, Mermaid or SVG", "mqbridge graph routes.yaml --output routes.svg",
         bind_command(add_graph_options, in_tool("explain", graph))},
        {"schema", "Print the JSON Schema for route files, including all installed plugins",
         "mqbridge schema --output mqbridge.schema.json", bind_command(add_schema_options, in_tool("authoring", print_schema))},
        {"conformance", "Run the conformance suite against a plugin", "mqbridge conformance ./libmqb_pulsar.so", is_another_program},
    };
}

std::vector<table_entry> watching_commands() {
    return {
        {"status", "Show the state and counters of the routes of a running host", "mqbridge status orders --json",
         bind_command(add_status_options, in_tool("control", show_status))},
        {"top", "Show the rates, lag and latency of the routes of a running host", "mqbridge top --interval 2",
         bind_command(add_top_options, in_tool("watch", top))},
        {"tap", "Print a sample of the messages that pass through a route", "mqbridge tap orders --limit 5 --json",
         bind_command(add_tap_options, in_tool("watch", tap))},
        {"trace", "Show what happened to a message, from the journal", "mqbridge trace order-4711",
         bind_command(add_trace_options, in_tool("watch", trace_message))},
    };
}

std::vector<table_entry> control_commands() {
    return {
        {"pause", "Pause a route of a running host", "mqbridge pause orders", bind_command(add_pause_options, in_tool("control", pause))},
        {"resume", "Resume a paused route, or restart a failed one", "mqbridge resume orders",
         bind_command(add_pause_options, in_tool("control", resume))},
        {"reload", "Apply the changes in the route files of a running host", "mqbridge reload",
         bind_command(add_reload_options, in_tool("control", reload))},
        {"skip", "Show the message that blocks a route, or with its id, make it a dead letter",
         "mqbridge skip orders\n  mqbridge skip orders 0194f3c2-7a10-7000-8a5e-3b1c9d2e4f60",
         bind_command(add_skip_options, in_tool("control", skip_message))},
        {"snapshot", "Make a running change capture read the rows of its tables again", "mqbridge snapshot mirror --table orders",
         bind_command(add_snapshot_options, in_tool("control", request_snapshot))},
    };
}

std::vector<table_entry> stored_data_commands() {
    return {
        {"dlq", "List, show, edit, replay or delete dead letters, and manage waiting messages",
         "mqbridge dlq list --route orders --since 2h", has_subcommands},
        {"dlq list", "List dead letters, oldest first", "mqbridge dlq list --class refused --json",
         bind_command(add_dlq_list_options, in_tool("dlq", run_dlq<dlq_list_options, dlq_list>))},
        {"dlq show", "Show one dead letter with its metadata and payload", "mqbridge dlq show 17",
         bind_command(add_dlq_show_options, in_tool("dlq", run_dlq<dlq_show_options, dlq_show>))},
        {"dlq edit", "Correct the payload of a dead letter, by default in $EDITOR; the original is kept",
         "mqbridge dlq edit 17 --payload-file corrected.json",
         bind_command(add_dlq_edit_options, in_tool("dlq", run_dlq<dlq_edit_options, dlq_edit>))},
        {"dlq replay", "Send dead letters through their routes again",
         "mqbridge dlq replay --route orders --error \"no such column\" orders.yaml",
         bind_command(add_dlq_replay_options, in_tool("dlq", run_dlq<dlq_replay_options, dlq_replay>))},
        {"dlq purge", "Delete dead letters permanently", "mqbridge dlq purge --route orders --until 30d",
         bind_command(add_dlq_purge_options, in_tool("dlq", run_dlq<dlq_purge_options, dlq_purge>))},
        {"dlq waiting", "List the messages that wait in the store for a later attempt", "mqbridge dlq waiting --route orders",
         bind_command(add_dlq_waiting_options, in_tool("dlq", run_dlq<dlq_waiting_options, dlq_waiting>))},
        {"dlq send-now", "Make waiting messages due, so that their route sends them now", "mqbridge dlq send-now w17",
         bind_command(add_dlq_waiting_change_options, in_tool("dlq", run_dlq<dlq_waiting_options, dlq_send_now>))},
        {"dlq give-up", "Turn waiting messages into dead letters, so that later ones of their keys continue", "mqbridge dlq give-up w17",
         bind_command(add_dlq_waiting_change_options, in_tool("dlq", run_dlq<dlq_waiting_options, dlq_give_up>))},
        {"checkpoint", "Show, set or reset the positions that mqbridge saves for inputs", "mqbridge checkpoint show routes.yaml",
         has_subcommands},
        {"checkpoint show", "Show the saved positions", "mqbridge checkpoint show orders routes.yaml --json",
         bind_command(add_checkpoint_show_options, in_tool("state", run_checkpoint_command))},
        {"checkpoint set", "Replace the saved position of a route that is not running",
         "mqbridge checkpoint set orders routes.yaml --to 1500",
         bind_command(add_checkpoint_set_options, in_tool("state", run_checkpoint_command))},
        {"checkpoint reset", "Remove the saved positions of a route that is not running", "mqbridge checkpoint reset orders routes.yaml",
         bind_command(add_checkpoint_reset_options, in_tool("state", run_checkpoint_command))},
        {"state", "List, back up, restore or move the state of routes", "mqbridge state list routes.yaml", has_subcommands},
        {"state list", "Show where the state is, and what has vanished or has no route", "mqbridge state list routes.yaml --json",
         bind_command(add_state_list_options, in_tool("state", run_state_tool))},
        {"state backup", "Write the state to one file", "mqbridge state backup routes.yaml --to state.backup",
         bind_command(add_state_backup_options, in_tool("state", run_state_tool))},
        {"state restore", "Restore a backup while no host runs", "mqbridge state restore routes.yaml --from state.backup",
         bind_command(add_state_restore_options, in_tool("state", run_state_tool))},
        {"state move", "Move the state to or from the state server, or to a renamed route", "mqbridge state move routes.yaml --to server",
         bind_command(add_state_move_options, in_tool("state", run_state_tool))},
        {"verify", "Compare the tables of a mirror with their source, and repair them",
         "mqbridge verify mirror.yaml --table orders --repair", bind_command(add_verify_options, in_tool("verify", verify_mirrors))},
    };
}

std::vector<table_entry> migration_commands() {
    return {
        {"import", "Print a route file of mq-bridge as one of mqbridge", "mqbridge import old.yaml > routes.yaml",
         bind_command(add_import_options, in_tool("import", import_file))},
        {"copy", "Run mq-bridge's copy command, with its URIs, flags and exit codes",
         "mqbridge copy 'file://orders.csv?format=csv' 'file://orders.jsonl?format=raw' --drain",
         bind_command(add_copy_options, in_tool("copy", copy))},
    };
}

std::vector<table_entry> other_commands() {
    return {
        {"completion", "Print a shell completion script", "source <(mqbridge completion bash)",
         bind_command(add_completion_options, in_tool("completion", print_completion))},
        {"manual", "Write man pages and completion scripts, or print the command reference", "",
         bind_command(add_manual_options, in_tool("completion", write_manual))},
    };
}

// In the order of the help.
std::vector<command_section> command_table() {
    return {
        {"Everyday commands", everyday_commands()},     {"Write routes and plugins", writing_commands()},
        {"Watch a running host", watching_commands()},  {"Control a running host", control_commands()},
        {"Manage stored data", stored_data_commands()}, {"Migration from mq-bridge", migration_commands()},
        {"Other commands", other_commands()},
    };
}

CLI::App& add_command(CLI::App& program, const table_entry& entry, const std::string& heading) {
    const std::size_t space = entry.name.find(' ');
    if (space == std::string::npos) return *program.add_subcommand(entry.name, entry.summary)->group(heading);
    CLI::App* const parent = program.get_subcommand(entry.name.substr(0, space));
    return *parent->add_subcommand(entry.name.substr(space + 1), entry.summary)->group("Commands");
}

}  // namespace

std::vector<command_action> add_commands(CLI::App& program, std::string_view first_argument) {
    const std::vector<command_section> table = command_table();
    const auto is_named = [&](const table_entry& entry) { return entry.name.substr(0, entry.name.find(' ')) == first_argument; };
    const auto has_named = [&](const command_section& section) { return std::ranges::any_of(section.entries, is_named); };
    const bool needs_all = first_argument == "completion" || first_argument == "manual" || std::ranges::none_of(table, has_named);

    std::vector<command_action> actions;
    for (const command_section& section : table) {
        for (const table_entry& entry : section.entries) {
            if (!needs_all && !is_named(entry)) continue;
            CLI::App& command = add_command(program, entry, section.heading);
            if (!entry.example.empty()) command.footer("Example:\n  " + entry.example);
            if (command_function function = entry.define(command)) actions.push_back({&command, std::move(function)});
        }
    }
    return actions;
}

}  // namespace mqb::host
