#include "host/cli/command_options.hpp"

#include "host/cli/shared_options.hpp"
#include "host/server/admin/tap_request.hpp"
#include "host/tools/control/status.hpp"
#include "host/tools/dlq/dlq_text.hpp"

#include <fmt/format.h>

#include <charconv>
#include <filesystem>
#include <iostream>

namespace mqb::host {

namespace {

constexpr const char* files_help = "Route files; their state_dir applies unless --state-dir is given";

void add_place(CLI::App& command, place_options& into, const char* help = files_help) {
    command.add_option("--state-dir", into.state_dir, "State directory of the host")->type_name("DIR");
    command.add_option("files", into.files, help)->type_name("FILE");
}

void add_selection(CLI::App& command, letter_selection& into) {
    command.add_option("--id", into.ids, "Select the dead letter with this id (repeatable)")->type_name("ID")->allow_extra_args(false);
    command.add_option("--route", into.route, "Select dead letters of this route")->type_name("ROUTE");
    command.add_option("--endpoint", into.endpoint, "Select by where the message failed: input or output")->type_name("PATH");
    command.add_option("--class", into.why, "Select by failure class")
        ->type_name("CLASS")
        ->check(CLI::IsMember({"refused", "exhausted", "max_deliveries"}));
    command
        .add_option("--since", into.since,
                    "Select dead letters that last failed at or after this time: an age such as 2h, or 2026-01-31T12:00:00Z")
        ->type_name("TIME");
    command.add_option("--until", into.until, "Select dead letters that last failed before this time")->type_name("TIME");
    command.add_option("--error", into.error, "Select dead letters whose error contains this text (case-insensitive)")->type_name("TEXT");
    add_limit_option(command, into.limit, "Select only the oldest N matches", "N");
}

constexpr const char* for_scripts = "Print JSON";

void add_dlq_edit(CLI::App& dlq, state_words& into) {
    dlq_edit_options& options = into.edit;
    CLI::App& edit = add_command(dlq, "edit", "Correct the payload of a dead letter, by default in $EDITOR; the original is kept",
                                 "mqbridge dlq edit 17 --payload-file corrected.json");
    edit.add_option("id", options.id, "Id of the dead letter, as printed by dlq list")->required()->type_name("ID");
    const auto set_text = [&options](const std::string& value) { options.payload = value; };
    const auto set_file = [&options](const std::string& value) { options.payload_file = value; };
    CLI::Option* text = edit.add_option_function<std::string>("--payload", set_text, "The new payload")->type_name("TEXT");
    CLI::Option* file = edit.add_option_function<std::string>("--payload-file", set_file,
                                                              "Read the new payload from this file, or from standard input with -");
    file->type_name("FILE")->excludes(text);
    edit.add_flag("--restore", options.restore, "Undo all edits")->excludes(text)->excludes(file);
    add_place(edit, into.letters);
}

void add_dlq(CLI::App& app, state_words& into) {
    CLI::App& dlq =
        add_command(app, "dlq", "List, show, edit, replay or delete dead letters", "mqbridge dlq list --route orders --since 2h");
    dlq.require_subcommand(1);
    CLI::App& list = add_command(dlq, "list", "List dead letters, oldest first", "mqbridge dlq list --class refused --json");
    add_selection(list, into.list.which);
    list.add_option("--search", into.list.search,
                    "Select dead letters whose error, payload, id or metadata has this text (case-insensitive)")
        ->type_name("TEXT");
    list.add_flag("--json", into.list.json, for_scripts);
    CLI::App& show = add_command(dlq, "show", "Show one dead letter with its metadata and payload", "mqbridge dlq show 17");
    show.add_option("id", into.show.id, "Id of the dead letter, as printed by dlq list")->required()->type_name("ID");
    show.add_flag("--json", into.show.json, "Print JSON, including the whole payload");
    show.add_flag("--reveal", into.show.reveal, "Do not mask the credentials in the metadata");
    show.add_flag("--original", into.show.original, "Show the payload from before any edit");
    add_place(show, into.letters);
    add_dlq_edit(dlq, into);
    CLI::App& replay = add_command(dlq, "replay", "Send dead letters through their routes again",
                                   "mqbridge dlq replay --route orders --error \"no such column\" orders.yaml");
    add_selection(replay, into.replay.which);
    CLI::Option* unchanged =
        replay.add_flag("--unchanged", into.replay.unchanged, "Send the stored bytes to the output, bypassing the input middlewares");
    replay.add_flag("--force", into.replay.force, "Also replay the dead letters that would be skipped, such as unparsable records")
        ->excludes(unchanged);
    replay.add_option("--rate", into.replay.rate, "Send at most N dead letters of a route per second")
        ->type_name("N")
        ->check(CLI::Range(1, 1'000'000'000).description(""));
    replay.add_option("--to-route", into.replay.target, "Send them through this route instead of their own")->type_name("ROUTE");
    add_plugin_options(replay, into.replay.plugins);
    replay.add_flag("--json", into.replay.json, for_scripts);
    CLI::App& purge = add_command(dlq, "purge", "Delete dead letters permanently", "mqbridge dlq purge --route orders --until 30d");
    add_selection(purge, into.purge.which);
    purge.add_flag("--all", into.purge.all, "Delete all dead letters; required if no filter is given");
    purge.add_flag("--json", into.purge.json, for_scripts);
    for (CLI::App* command : {&list, &replay, &purge})
        add_place(*command, into.letters, "Dead-letter ids, or route files whose state_dir applies unless --state-dir is given");
}

void add_checkpoint(CLI::App& app, state_words& into) {
    checkpoint_options& options = into.checkpoint;
    CLI::App& checkpoint = add_command(app, "checkpoint", "Show, set or reset the positions that mqbridge saves for inputs",
                                       "mqbridge checkpoint show routes.yaml");
    checkpoint.require_subcommand(1);
    CLI::App& show = add_command(checkpoint, "show", "Show the saved positions", "mqbridge checkpoint show orders routes.yaml --json");
    show.add_option("files", options.files, "Route files, and the names of the routes to show (default: all)")
        ->required()
        ->type_name("FILE");
    show.add_option("--route", options.routes, "Show only this route (repeatable)")->type_name("ROUTE")->allow_extra_args(false);
    CLI::App& set = add_command(checkpoint, "set", "Replace the saved position of a route that is not running",
                                "mqbridge checkpoint set orders routes.yaml --to 1500");
    set.add_option("--to", options.request.position, "The new position, in the form that checkpoint show prints")
        ->required()
        ->type_name("POSITION");
    CLI::App& reset = add_command(checkpoint, "reset", "Remove the saved positions of a route that is not running",
                                  "mqbridge checkpoint reset orders routes.yaml");
    for (CLI::App* command : {&set, &reset}) {
        command->add_option("route", into.checkpoint_route, "Name of the route")->required()->type_name("ROUTE");
        command->add_option("files", options.files, "Route files, or directories of them")->required()->type_name("FILE");
    }
    for (CLI::App* command : {&show, &set, &reset}) {
        command->add_option("--endpoint", options.endpoint, "Select one endpoint of a nested input by its path")->type_name("PATH");
        command->add_option("--name", options.request.name, "Select one of the checkpoints of an input by its name")->type_name("NAME");
        command->add_option("--state-dir", options.state_dir, "State directory of the host")->type_name("DIR");
        add_plugin_options(*command, options.plugins);
        command->add_flag("--json", options.json, for_scripts);
    }
}

void add_live_commands(CLI::App& app, state_words& into) {
    CLI::App& reload = add_command(app, "reload", "Apply the changes in the route files of a running host", "mqbridge reload");
    reload.add_option("--restart", into.reload.restart, "Restart this route even if it is unchanged (repeatable)")
        ->type_name("ROUTE")
        ->allow_extra_args(false);
    reload.add_flag("--json", into.reload.json, for_scripts);
    add_place(reload, into.reload.place, "Route files of the host; their state_dir applies unless --state-dir is given");
    CLI::App& snapshot = add_command(app, "snapshot", "Make a running change capture read the rows of its tables again",
                                     "mqbridge snapshot mirror --table orders");
    snapshot.add_option("route", into.snapshot.route, "Name of the route")->required()->type_name("ROUTE");
    snapshot.add_option("--table", into.snapshot.tables, "Read only this table (repeatable)")->type_name("TABLE")->allow_extra_args(false);
    add_place(snapshot, into.snapshot.place);
    CLI::App& top = add_command(app, "top", "Show the rates, lag and latency of the routes of a running host", "mqbridge top --interval 2");
    top.add_option("--interval", into.top.interval, "Time between updates (default: 1)")
        ->type_name("SECONDS")
        ->check(CLI::Range(0.1, 3600.0).description(""));
    top.add_option("--count", into.top.count, "Exit after N updates")->type_name("N")->check(CLI::Range(1, 1'000'000'000).description(""));
    add_place(top, into.top.place, "Route names, or route files whose state_dir applies unless --state-dir is given");
    CLI::App& tap =
        add_command(app, "tap", "Print a sample of the messages that pass through a route", "mqbridge tap orders --limit 5 --json");
    tap.add_option("route", into.tap.route, "Name of the route")->required()->type_name("ROUTE");
    tap.add_option("--at", into.tap.at, "Sample at this input, step or output: a path or a name from `status --points`")
        ->type_name("POINT");
    tap.add_option("--show", into.tap.show,
                   "Print messages after the point (default), before it, both, or only the dropped and failed ones")
        ->type_name("VIEW")
        ->check(CLI::IsMember({"after", "before", "both", "dropped"}));
    tap.add_option("--when", into.tap.when, "Print only the messages that meet this condition")->type_name("EXPRESSION");
    add_limit_option(tap, into.tap.limit, "Exit after N messages (default: 10)", "N");
    tap.add_option("--rate", into.tap.rate, "Print at most N messages per second (default: 10, maximum: 100)")
        ->type_name("N")
        ->check(CLI::Range(std::size_t{1}, admin::max_tap_messages).description(""));
    tap.add_option("--max-bytes", into.tap.max_bytes, "Print at most N bytes of each payload (default: 4096, maximum: 65536)")
        ->type_name("N")
        ->check(CLI::Range(std::size_t{1}, admin::max_tap_bytes).description(""));
    tap.add_option("--timeout", into.tap.timeout, "Exit after about this time, even with fewer messages")
        ->type_name("SECONDS")
        ->check(CLI::Range(0.1, 1e9).description(""));
    tap.add_flag("--json", into.tap.json, "Print JSON lines that include the id and the metadata");
    add_place(tap, into.tap.place);
}

void add_trace(CLI::App& app, trace_options& into) {
    CLI::App& trace = add_command(app, "trace", "Show what happened to a message, from the journal", "mqbridge trace order-4711");
    trace.add_option("value", into.value, "A sender's id, a correlation id, a message id or the value of a trace_key")
        ->required()
        ->type_name("VALUE");
    trace.add_option("--route", into.route, "Search only this route")->type_name("ROUTE");
    trace.add_flag("--json", into.json, for_scripts);
    add_place(trace, into.place);
}

// Removes and returns the arguments that name no file and do not look like a path.
std::vector<std::string> take_plain_words(std::vector<std::string>& arguments) {
    std::vector<std::string> words;
    std::erase_if(arguments, [&](const std::string& argument) {
        const std::filesystem::path path{argument};
        const std::string suffix = path.extension().string();
        std::error_code ignored;
        const bool is_path = argument.empty() || argument == "-" || path.has_parent_path() || suffix == ".yaml" || suffix == ".yml" ||
                             suffix == ".json" || suffix == ".toml" || std::filesystem::exists(path, ignored);
        if (!is_path) words.push_back(argument);
        return !is_path;
    });
    return words;
}

// Moves the dead-letter ids among the arguments to the selection. Returns false, after printing the error, for any other plain word.
bool take_ids(std::vector<std::string>& arguments, letter_selection& into) {
    for (const std::string& word : take_plain_words(arguments)) {
        std::int64_t id = 0;
        const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), id);
        if (error != std::errc{} || end != word.data() + word.size()) {
            std::cerr << fmt::format(
                "mqbridge dlq: \"{0}\" is neither a route file nor a dead-letter id; to select a route, use --route {0}\n", harmless(word));
            return false;
        }
        into.ids.push_back(id);
    }
    return true;
}

int run_checkpoint(const CLI::App& command, state_words& given) {
    checkpoint_options& options = given.checkpoint;
    options.request.action = command.get_subcommands().front()->get_name();
    if (options.request.action == "show")
        std::ranges::move(take_plain_words(options.files), std::back_inserter(options.routes));
    else
        options.routes = {given.checkpoint_route};
    return run_checkpoint_command(options);
}

template <class Options>
int with_place(const place_options& from, Options options, int (*run)(const Options&)) {
    std::optional<dlq_place> found = find_dlq_place(from);
    if (!found) return exit_bad_input;
    options.place = std::move(*found);
    return run(options);
}

}  // namespace

void add_state_commands(CLI::App& app, state_words& into) {
    CLI::App& status =
        add_command(app, "status", "Show the state and counters of the routes of a running host", "mqbridge status orders --json");
    status.add_flag("--json", into.status.json, for_scripts);
    status.add_flag("--points", into.status.shows_points, "Also show the guarantee, and the counts of each step and branch");
    status.add_option("--route", into.status_routes, "Show only this route (repeatable)")->type_name("ROUTE")->allow_extra_args(false);
    add_place(status, into.status.place, "Route names, or route files whose state_dir applies unless --state-dir is given");
    CLI::App& pause = add_command(app, "pause", "Pause a route of a running host", "mqbridge pause orders");
    pause.add_option("route", into.pause.route, "Name of the route")->required()->type_name("ROUTE");
    add_place(pause, into.pause.place);
    CLI::App& resume = add_command(app, "resume", "Resume a paused route, or restart a failed one", "mqbridge resume orders");
    resume.add_option("route", into.resume.route, "Name of the route")->required()->type_name("ROUTE");
    add_place(resume, into.resume.place);
    add_live_commands(app, into);
    add_trace(app, into.trace);
    add_dlq(app, into);
    add_checkpoint(app, into);
}

std::optional<int> run_state_command(const CLI::App& app, state_words& given) {
    if (app.got_subcommand("status")) {
        for (std::string& name : take_plain_words(given.status.place.files)) given.status_routes.push_back(std::move(name));
        return status_of_routes(given.status, given.status_routes);
    }
    if (app.got_subcommand("pause")) return pause(given.pause);
    if (app.got_subcommand("resume")) return resume(given.resume);
    if (app.got_subcommand("reload")) return reload(given.reload);
    if (app.got_subcommand("snapshot")) return request_snapshot(given.snapshot);
    if (app.got_subcommand("top")) {
        given.top.routes = take_plain_words(given.top.place.files);
        return top(given.top);
    }
    if (app.got_subcommand("tap")) return tap(given.tap);
    if (app.got_subcommand("trace")) return trace_message(given.trace);
    if (app.got_subcommand("checkpoint")) return run_checkpoint(*app.get_subcommand("checkpoint"), given);
    if (!app.got_subcommand("dlq")) return std::nullopt;
    const CLI::App& dlq = *app.get_subcommand("dlq");
    if (dlq.got_subcommand("show")) return with_place(given.letters, given.show, &dlq_show);
    if (dlq.got_subcommand("edit")) return with_place(given.letters, given.edit, &dlq_edit);
    letter_selection* which = &given.replay.which;
    if (dlq.got_subcommand("list")) which = &given.list.which;
    if (dlq.got_subcommand("purge")) which = &given.purge.which;
    if (!take_ids(given.letters.files, *which)) return exit_bad_input;
    if (dlq.got_subcommand("list")) return with_place(given.letters, given.list, &dlq_list);
    if (dlq.got_subcommand("purge")) return with_place(given.letters, given.purge, &dlq_purge);
    given.replay.place = given.letters;
    return dlq_replay(given.replay);
}

}  // namespace mqb::host
