// The options of the commands that run routes, or address a running host or its dead letters and checkpoints.
#include "host/cli/command_options.hpp"
#include "host/cli/shared_options.hpp"
#include "host/config/environment.hpp"
#include "host/server/admin/tap_request.hpp"
#include "host/state/stored_letter.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr const char* files_help = "Route files; their state_dir applies unless --state-dir is given";
constexpr const char* names_or_files = "Route names, or route files whose state_dir applies unless --state-dir is given";
constexpr const char* ids_or_files = "Dead-letter ids, or route files whose state_dir applies unless --state-dir is given";

void add_place(CLI::App& command, place_options& into, const char* help = files_help) {
    add_state_dir_option(command, into.state_dir);
    command.add_option("files", into.files, help)->type_name("FILE");
}

void add_selection(CLI::App& command, letter_selection& into) {
    add_repeatable(command, "--id", into.ids, "Select the dead letter with this id", "ID");
    command.add_option("--route", into.route, "Select dead letters of this route")->type_name("ROUTE");
    command.add_option("--endpoint", into.endpoint, "Select by where the message failed: input or output")->type_name("PATH");
    command.add_option("--class", into.why, "Select by failure class")
        ->type_name("CLASS")
        ->check(CLI::IsMember({"refused", "exhausted", "max_deliveries", "skipped"}));
    command
        .add_option("--since", into.since,
                    "Select dead letters that last failed at or after this time: an age such as 2h, or 2026-01-31T12:00:00Z")
        ->type_name("TIME");
    command.add_option("--until", into.until, "Select dead letters that last failed before this time")->type_name("TIME");
    command.add_option("--error", into.error, "Select dead letters whose error contains this text (case-insensitive)")->type_name("TEXT");
    add_limit_option(command, into.limit, "Select only the oldest N matches", "N");
}

void add_checkpoint_selection(CLI::App& command, checkpoint_options& into) {
    into.request.action = command.get_name();
    command.add_option("--endpoint", into.endpoint, "Select one endpoint of a nested input by its path")->type_name("PATH");
    command.add_option("--name", into.request.name, "Select one of the checkpoints of an input by its name")->type_name("NAME");
    add_state_dir_option(command, into.state_dir);
    add_plugin_options(command, into.plugins);
    add_json_flag(command, into.json);
}

}  // namespace

bool has_route_variables() {
    return std::ranges::any_of(config::process_environment(), [](const auto& variable) {
        return base::lower_case(variable.first).starts_with("mqb__routes__") && !variable.second.empty();
    });
}

void add_run_options(CLI::App& command, run_options& into) {
    command.add_option("files", into.files, "Route files in YAML or JSON; none if MQB__ROUTES__ variables define the routes")
        ->required(!has_route_variables())
        ->type_name("FILE");
    add_plugin_options(command, into.plugins);
    command.add_flag("--drain", into.drain, "Stop each route when its input has no more messages");
    command.add_option("--summary", into.summary, "Write each route's final message counts as JSON to this file, or - for standard output")
        ->type_name("FILE");
    add_strict_flags(command, into.strict);
    add_state_dir_option(
        command, into.state_dir,
        "The directory for dead letters and endpoint state (default: state_dir in the route file, MQB_STATE_DIR, or a per-user "
        "directory)");
    command
        .add_option("--metrics-addr", into.metrics_addr,
                    "Serve metrics, health checks and the live page on this address, such as 127.0.0.1:9090")
        ->type_name("HOST:PORT");
    command.add_flag("--watch", into.watch, "Reload the routes whenever their files change");
    command.add_flag("--reload-on-sighup", into.reload_on_sighup, "Reload the routes on SIGHUP instead of stopping");
    command.add_flag("--separate-files", into.has_separate_files,
                     "Apply each file of a directory separately; a faulty one keeps its last valid version");
    command
        .add_option("--on-route-failure", into.on_route_failure,
                    "Restart a failed route (default), exit with code 1, or wait for resume or reload")
        ->type_name("ACTION")
        ->check(CLI::IsMember({"restart", "exit", "wait"}));
    add_log_options(command, into.log_level, into.log_format);
}

void add_check_options(CLI::App& command, check_options& into) {
    command.add_option("files", into.files, "Route files in YAML or JSON, or directories of them")
        ->required(!has_route_variables())
        ->type_name("FILE");
    add_plugin_options(command, into.plugins);
    add_json_flag(command, into.json, "Print the diagnostics, guarantees and connection results as JSON");
    command.add_flag("--connect", into.connect, "Also connect to the endpoints of each enabled route, without reading or sending messages");
    command.add_flag("--strict", into.strict, "Exit with code 2 if there is any warning");
    command.add_flag("--without-secrets", into.lacks_secrets, "Use placeholders for unset variables and missing secret files")
        ->excludes("--connect");
    command.add_flag("--separate-files", into.has_separate_files,
                     "Check each file of a directory separately, as run does with this option");
    add_state_dir_option(command, into.state_dir, "State directory of a running host, whose ports and files --connect does not try");
}

void add_status_options(CLI::App& command, status_options& into) {
    add_json_flag(command, into.json);
    command.add_flag("--points", into.shows_points, "Also show the guarantee, and the counts of each step and branch");
    add_repeatable(command, "--route", into.routes, "Show only this route", "ROUTE");
    add_place(command, into.place, names_or_files);
    command.callback([&into] { std::ranges::move(take_plain_words(into.place.files), std::back_inserter(into.routes)); });
}

void add_pause_options(CLI::App& command, pause_options& into) {
    add_route_argument(command, into.route);
    add_place(command, into.place);
}

void add_skip_options(CLI::App& command, skip_options& into) {
    add_route_argument(command, into.route);
    add_json_flag(command, into.json);
    add_place(command, into.place, "The id of the message to skip, or route files whose state_dir applies unless --state-dir is given");
    command.callback([&into] { into.ids = take_plain_words(into.place.files); });
}

void add_reload_options(CLI::App& command, reload_options& into) {
    add_repeatable(command, "--restart", into.restart, "Restart this route even if it is unchanged", "ROUTE");
    command.add_flag("--plugins", into.replaces_plugins, "Also replace loaded plugins with their installed versions");
    add_json_flag(command, into.json);
    add_place(command, into.place, "Route files of the host; their state_dir applies unless --state-dir is given");
}

void add_snapshot_options(CLI::App& command, snapshot_options& into) {
    add_route_argument(command, into.route);
    add_repeatable(command, "--table", into.tables, "Read only this table", "TABLE");
    add_place(command, into.place);
}

void add_top_options(CLI::App& command, top_options& into) {
    command.add_option("--interval", into.interval, "Time between updates (default: 1)")
        ->type_name("SECONDS")
        ->check(in_range(0.1, 3600.0));
    command.add_option("--count", into.count, "Exit after N updates")->type_name("N")->check(in_range(1, 1'000'000'000));
    add_place(command, into.place, names_or_files);
    command.callback([&into] { into.routes = take_plain_words(into.place.files); });
}

void add_tap_options(CLI::App& command, tap_options& into) {
    add_route_argument(command, into.route);
    command.add_option("--at", into.at, "Sample at this input, step or output: a path or a name from `status --points`")
        ->type_name("POINT");
    command
        .add_option("--show", into.show, "Print messages after the point (default), before it, both, or only the dropped and failed ones")
        ->type_name("VIEW")
        ->check(CLI::IsMember({"after", "before", "both", "dropped"}));
    command.add_option("--when", into.when, "Print only the messages that meet this condition")->type_name("EXPRESSION");
    add_limit_option(command, into.limit, "Exit after N messages (default: 10)", "N");
    command.add_option("--rate", into.rate, "Print at most N messages per second (default: 10, maximum: 100)")
        ->type_name("N")
        ->check(in_range(std::size_t{1}, admin::max_tap_messages));
    command.add_option("--max-bytes", into.max_bytes, "Print at most N bytes of each payload (default: 4096, maximum: 65536)")
        ->type_name("N")
        ->check(in_range(std::size_t{1}, admin::max_tap_bytes));
    add_timeout_option(command, into.timeout);
    add_json_flag(command, into.json, "Print JSON lines that include the id and the metadata");
    add_place(command, into.place);
}

void add_trace_options(CLI::App& command, trace_options& into) {
    command.add_option("value", into.value, "A sender's id, a correlation id, a message id or the value of a trace_key")
        ->required()
        ->type_name("VALUE");
    command.add_option("--route", into.route, "Search only this route")->type_name("ROUTE");
    add_json_flag(command, into.json);
    add_place(command, into.place);
}

void add_dlq_list_options(CLI::App& command, dlq_command<dlq_list_options>& into) {
    add_selection(command, into.options.which);
    command
        .add_option("--search", into.options.search,
                    "Select dead letters whose error, payload, id or metadata has this text (case-insensitive)")
        ->type_name("TEXT");
    add_json_flag(command, into.options.json);
    add_place(command, into.arguments, ids_or_files);
}

void add_dlq_show_options(CLI::App& command, dlq_command<dlq_show_options>& into) {
    const auto take_waiting_id = [&into](const std::string& word) {
        const std::optional<std::int64_t> id = state::waiting_id(word);
        if (!id) return word;
        into.options.is_waiting = true;
        return std::to_string(*id);
    };
    command.add_option("id", into.options.id, "Id of a dead letter or a waiting message, as printed by dlq list or dlq waiting")
        ->required()
        ->transform(take_waiting_id)
        ->type_name("ID");
    add_json_flag(command, into.options.json, "Print JSON, including the whole payload");
    command.add_flag("--reveal", into.options.reveal, "Do not mask the credentials in the metadata");
    command.add_flag("--original", into.options.original, "Show the payload from before any edit");
    add_place(command, into.arguments);
}

void add_dlq_edit_options(CLI::App& command, dlq_command<dlq_edit_options>& into) {
    dlq_edit_options& options = into.options;
    command.add_option("id", options.id, "Id of the dead letter, as printed by dlq list")->required()->type_name("ID");
    const auto set_text = [&options](const std::string& value) { options.payload = value; };
    const auto set_file = [&options](const std::string& value) { options.payload_file = value; };
    CLI::Option* text = command.add_option_function<std::string>("--payload", set_text, "The new payload")->type_name("TEXT");
    CLI::Option* file = command.add_option_function<std::string>("--payload-file", set_file,
                                                                 "Read the new payload from this file, or from standard input with -");
    file->type_name("FILE")->excludes(text);
    command.add_flag("--restore", options.restore, "Undo all edits")->excludes(text)->excludes(file);
    add_place(command, into.arguments);
}

void add_dlq_replay_options(CLI::App& command, dlq_command<dlq_replay_options>& into) {
    add_selection(command, into.options.which);
    CLI::Option* unchanged =
        command.add_flag("--unchanged", into.options.unchanged, "Send the stored bytes to the output, bypassing the input's steps");
    command.add_flag("--force", into.options.force, "Also replay the dead letters that would be skipped, such as unparsable records")
        ->excludes(unchanged);
    command.add_option("--rate", into.options.rate, "Send at most N dead letters of a route per second")
        ->type_name("N")
        ->check(in_range(1, 1'000'000'000));
    command.add_option("--to-route", into.options.target, "Send them through this route instead of their own")->type_name("ROUTE");
    add_plugin_options(command, into.options.plugins);
    add_json_flag(command, into.options.json);
    add_place(command, into.arguments, ids_or_files);
}

void add_dlq_purge_options(CLI::App& command, dlq_command<dlq_purge_options>& into) {
    add_selection(command, into.options.which);
    command.add_flag("--all", into.options.all, "Delete all dead letters; required if no filter is given");
    add_json_flag(command, into.options.json);
    add_place(command, into.arguments, ids_or_files);
}

void add_dlq_waiting_options(CLI::App& command, dlq_command<dlq_waiting_options>& into) {
    letter_selection& filter = into.options.filter;
    command.add_option("--route", filter.route, "Select waiting messages of this route")->type_name("ROUTE");
    command.add_option("--error", filter.error, "Select waiting messages whose error contains this text (case-insensitive)")
        ->type_name("TEXT");
    add_limit_option(command, filter.limit, "Select only the oldest N matches", "N");
    add_json_flag(command, into.options.json);
    add_place(command, into.arguments, "Ids such as w17, or route files whose state_dir applies unless --state-dir is given");
    command.callback([&into] { into.options.ids = take_plain_words(into.arguments.files); });
}

void add_dlq_waiting_change_options(CLI::App& command, dlq_command<dlq_waiting_options>& into) {
    command.add_flag("--all", into.options.all, "Select all waiting messages; required if no id or filter is given");
    add_dlq_waiting_options(command, into);
}

void add_checkpoint_show_options(CLI::App& command, checkpoint_options& into) {
    add_route_files(command, into.files, "Route files, and the names of the routes to show (default: all)");
    add_repeatable(command, "--route", into.routes, "Show only this route", "ROUTE");
    add_checkpoint_selection(command, into);
    command.callback([&into] { std::ranges::move(take_plain_words(into.files), std::back_inserter(into.routes)); });
}

void add_checkpoint_set_options(CLI::App& command, checkpoint_options& into) {
    command.add_option("--to", into.request.position, "The new position, in the form that checkpoint show prints")
        ->required()
        ->type_name("POSITION");
    add_checkpoint_reset_options(command, into);
}

void add_checkpoint_reset_options(CLI::App& command, checkpoint_options& into) {
    add_route_argument(command, into.routes.emplace_back());
    add_route_files(command, into.files);
    add_checkpoint_selection(command, into);
}

}  // namespace mqb::host
