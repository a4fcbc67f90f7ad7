// tool_words: the options of state, verify, copy, peek, test, try, explain, graph, new route, eval, schema and completion.
#include "host/cli/shared_options.hpp"
#include "host/tools/authoring/commands.hpp"
#include "host/tools/completion/completion.hpp"
#include "host/tools/copy/copy.hpp"
#include "host/tools/eval/eval.hpp"
#include "host/tools/explain/commands.hpp"
#include "host/tools/peek/command.hpp"
#include "host/tools/state/command.hpp"
#include "host/tools/try/command.hpp"
#include "host/tools/upgrade/words.hpp"
#include "host/tools/verify/commands.hpp"

#include <memory>

namespace mqb::host {

namespace {

void add_state_tools(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<state_tool_options>();
    CLI::App& tools = add_command(app, "state", "List, back up, restore or move the state of routes", "mqbridge state list routes.yaml");
    tools.require_subcommand(1);
    CLI::App& list = add_command(tools, "list", "Show where the state is, and what has vanished or has no route",
                                 "mqbridge state list routes.yaml --json");
    list.add_flag("--json", into->json, "Print JSON");
    CLI::App& backup = add_command(tools, "backup", "Write the state to one file", "mqbridge state backup routes.yaml --to state.backup");
    backup.add_option("--to", into->backup, "The backup to create")->required()->type_name("FILE");
    CLI::App& restore =
        add_command(tools, "restore", "Restore a backup while no host runs", "mqbridge state restore routes.yaml --from state.backup");
    restore.add_option("--from", into->backup, "The backup to read")->required()->type_name("FILE");
    CLI::App& move = add_command(tools, "move", "Move the state to or from the state server, or to a renamed route",
                                 "mqbridge state move routes.yaml --to server");
    CLI::Option* place = move.add_option("--to", into->destination, "The destination");
    place->type_name("PLACE")->check(CLI::IsMember({"server", "directory"}));
    CLI::Option* old_route = move.add_option("--from-route", into->old_route, "The former name of a renamed route");
    CLI::Option* new_route = move.add_option("--to-route", into->new_route, "Its name in the route file");
    old_route->type_name("NAME")->needs(new_route)->excludes(place);
    new_route->type_name("NAME")->needs(old_route);
    for (CLI::App* command : {&restore, &move}) command->add_flag("--force", into->force, "Replace the state that the destination has");
    for (CLI::App* command : {&list, &backup, &restore, &move}) {
        command->add_option("files", into->files, "Route files, or directories of them")->required()->type_name("FILE");
        command->add_option("--state-dir", into->state_dir, "State directory of the host")->type_name("DIR");
        add_plugin_options(*command, into->plugins);
        to.push_back({command, [into, command] {
                          into->action = command->get_name();
                          return run_state_tool(*into);
                      }});
    }
}

void add_verify(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<verify_options>();
    CLI::App& command = add_command(app, "verify", "Compare the tables of a mirror with their source, and repair them",
                                    "mqbridge verify mirror.yaml --table orders --repair");
    command.add_option("files", into->files, "Route files, or directories of them")->required()->type_name("FILE");
    command.add_option("--route", into->routes, "Compare only this route (repeatable)")->type_name("ROUTE")->allow_extra_args(false);
    CLI::Option* table = command.add_option("--table", into->tables, "Compare only this table (repeatable)");
    table->type_name("TABLE")->allow_extra_args(false);
    CLI::Option* repair = command.add_flag("--repair", into->repair, "Insert, update and delete the rows that differ");
    command.add_flag("--allow-mass-delete", into->allow_mass_delete, "Let the repair delete more than half of a table")->needs(repair);
    command.add_flag("--no-save-rows", into->skips_saving, "Repair without saving the rows that are deleted or overwritten")->needs(repair);
    command.add_flag("--cut-over", into->cut_over, "Drain first; if the tables are equal, set the target's sequences")->excludes(table);
    command.add_option("--state-dir", into->state_dir, "State directory of the host")->type_name("DIR");
    add_plugin_options(command, into->plugins);
    command.add_flag("--json", into->json, "Print JSON");
    to.push_back({&command, [into] { return verify_mirrors(*into); }});
}

void add_copy(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<copy_options>();
    CLI::App& command =
        add_command(app, "copy", "Copy messages between files or endpoints without a route file",
                    "mqbridge copy orders.csv orders.jsonl\n  mqbridge copy orders.jsonl 'SCHEME://HOST:PORT?topic=orders'");
    command.add_option("source", into->source, "A file path, an endpoint URI, or - for standard input")->required()->type_name("SOURCE");
    command.add_option("target", into->target, "A file path, an endpoint URI, or - for standard output")->required()->type_name("TARGET");
    add_plugin_options(command, into->plugins);
    const auto set_filter = [into](const std::string& expression) { into->filter = expression; };  // also an empty one
    command.add_option_function<std::string>("--filter", set_filter, "Copy only the messages for which this expression is true")
        ->type_name("EXPRESSION");
    add_limit_option(command, into->limit, "Stop after reading this many messages", "COUNT");
    command.add_flag("--drain", into->drain, "Stop when the source has no more messages (the default for a file path)");
    command.add_flag("--append", into->append, "Add to the target path if the file already has content");
    command.add_option("--wait", into->wait, "Stop when the connected source has been idle for this long")
        ->type_name("SECONDS")
        ->check(CLI::Range(0.1, 1e9).description(""));
    command.add_option("--concurrency", into->concurrency, "The number of batches processed in parallel (default: 1)")->type_name("COUNT");
    command.add_option("--batch-size", into->batch_size, "The maximum number of messages in a batch (default: 512)")->type_name("COUNT");
    command.add_option("--summary", into->summary, "Write the final message counts as JSON to this file, or - for standard output")
        ->type_name("FILE");
    command
        .add_option("--state-dir", into->state_dir,
                    "Store dead letters and endpoint state here; without it, an undeliverable message stops the copy")
        ->type_name("DIR");
    command.add_flag(
        "--strict", into->strict,
        "Exit with code 3 if a message was dead-lettered, a CSV row lost cells, or a filter under steps read a field that no message had");
    add_edition_option(command, into->edition, "Use the option names and defaults of this edition");
    command.add_flag("--quiet", into->quiet, "Do not show progress on a terminal");
    add_log_options(command, into->log_level, into->log_format);
    to.push_back({&command, [into] { return copy(*into); }});
}

void add_peek(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<peek_options>();
    CLI::App& command = add_command(app, "peek", "Print the messages of a source without consuming them",
                                    "mqbridge peek 'SCHEME://HOST:PORT?topic=orders' --when 'id == 4711'");
    command.add_option("source", into->source, "A file path or an endpoint URI, as for copy")->required()->type_name("SOURCE");
    add_plugin_options(command, into->plugins);
    add_limit_option(command, into->limit, "Exit after printing N messages (default: 10, or no limit with --follow)", "N");
    const auto set_condition = [into](const std::string& expression) { into->condition = expression; };
    command.add_option_function<std::string>("--when", set_condition, "Print only the messages for which this expression is true")
        ->type_name("EXPRESSION");
    command.add_option("--scan", into->scan, "Search at most N messages (default: all, or 100 of a queue)")
        ->type_name("N")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{INT64_MAX}).description(""));
    command.add_flag("--follow", into->follows, "Wait for new messages at the end of the source");
    command.add_option("--timeout", into->timeout, "Exit after about this time, even with fewer messages")
        ->type_name("SECONDS")
        ->check(CLI::Range(0.1, 1e9).description(""));
    command.add_flag("--allow-effects", into->allows_effects, "Read even if that has an effect, such as a redelivery flag");
    command.add_option("--max-bytes", into->max_bytes, "Print at most N bytes of each payload (default: 4096)")
        ->type_name("N")
        ->check(CLI::Range(1, 1 << 30).description(""));
    command.add_flag("--json", into->json, "Print JSON lines that include the id and the metadata");
    add_edition_option(command, into->edition, "Use the option names and defaults of this edition");
    to.push_back({&command, [into] { return peek(*into); }});
}

void add_test(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<test_options>();
    CLI::App& command = add_command(app, "test", "Run route tests against mock endpoints", "mqbridge test routes.yaml --junit report.xml");
    command.add_option("files", into->files, "Route files or directories; each argument is loaded as a separate set of routes")
        ->required()
        ->type_name("FILE");
    add_plugin_options(command, into->plugins);
    command.add_option("--only", into->only, "Run only the tests whose name contains this text")->type_name("TEXT");
    command.add_option("--junit", into->junit, "Also write the results to this file as JUnit XML")->type_name("FILE");
    to.push_back({&command, [into] { return run_tests(*into); }});
}

void add_try(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<try_options>();
    CLI::App& command = add_command(app, "try", "Show what each step of a route does to sample messages, without connecting",
                                    "mqbridge try routes.yaml orders.jsonl");
    command.add_option("file", into->file, "A route file, or a directory of them")->required()->type_name("FILE");
    command.add_option("sample", into->sample, "JSON, CSV, text, the output of tap --json or peek --json, or - for standard input")
        ->required()
        ->type_name("SAMPLE");
    command.add_option("--route", into->route, "The route to try, if there are several")->type_name("NAME");
    command.add_option("--format", into->format, "Read the sample as json, lines, whole, csv or another file format")->type_name("FORMAT");
    command.add_option("--limit", into->limit, "Try at most this many messages (default: 100)")
        ->type_name("COUNT")
        ->check(CLI::Range(1, 10'000).description(""));
    command.add_option("--metadata", into->metadata, "Add a metadata entry to each message (repeatable)")
        ->type_name("KEY=VALUE")
        ->allow_extra_args(false);
    command
        .add_option("--reply", into->replies, "Answer lookups and requests with PAYLOAD or @FILE; STEP=PAYLOAD answers one (repeatable)")
        ->type_name("PAYLOAD")
        ->allow_extra_args(false);
    command.add_option("--skip", into->skipped_steps, "Leave out the step with this name or path (repeatable)")
        ->type_name("STEP")
        ->allow_extra_args(false);
    CLI::Option* watch = command.add_flag("--watch", into->watch, "Run again whenever the route or the sample changes");
    const auto set_name = [into](const std::string& name) { into->test_name = name; };
    command.add_option_function<std::string>("--save", set_name, "Add the result to the route's test file, as a test of this name")
        ->type_name("TEXT")
        ->excludes(watch);
    command.add_flag("--full", into->full, "Print the whole message after each change, and shorten nothing");
    command.add_flag("--json", into->json, "Print JSON");
    add_plugin_options(command, into->plugins);
    to.push_back({&command, [into] { return try_route(*into); }});
}

void add_outlines(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<outline_options>();
    CLI::App& in_words = add_command(app, "explain", "Show each route's guarantee, pipeline, memory limit and behaviour after a crash",
                                     "mqbridge explain routes.yaml");
    CLI::App& drawn = add_command(app, "graph", "Draw routes as DOT, Mermaid or SVG", "mqbridge graph routes.yaml --output routes.svg");
    for (CLI::App* command : {&in_words, &drawn}) {
        command->add_option("files", into->files, "Route files, or directories of them")->required()->type_name("FILE");
        add_plugin_options(*command, into->plugins);
        command->add_option("--route", into->route, "Show only this route")->type_name("NAME");
    }
    in_words.add_flag("--json", into->json, "Print the explanation as JSON");
    drawn.add_option("--format", into->format, "The output format (default: svg for a .svg file, mermaid for .mmd, otherwise dot)")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"dot", "mermaid", "svg"}));
    drawn.add_option("--output", into->output, "Write to this file instead of standard output")->type_name("FILE");
    to.push_back(with_resolved_flag(in_words, into));
    to.push_back({&drawn, [into] { return graph(*into); }});
}

void add_new_route(CLI::App& beginnings, command_actions& to) {
    const auto into = std::make_shared<new_route_options>();
    CLI::App& command =
        add_command(beginnings, "route", "Create a route file with a test", "mqbridge new route orders --from dir_spool --to file");
    command.add_option("name", into->name, "The name of the route")->required()->type_name("NAME");
    command.add_option("file", into->file, "The file to create, or - for standard output (default: NAME.yaml)")->type_name("FILE");
    command.add_option("--from", into->from, "The endpoint type of the input (default: file); `mqbridge plugins` lists the types")
        ->type_name("TYPE");
    command.add_option("--to", into->to, "The endpoint type of the output (default: file)")->type_name("TYPE");
    add_edition_option(command, into->edition, "Write a file of this edition");
    add_plugin_options(command, into->plugins);
    to.push_back({&command, [into] { return new_route(*into); }});
}

void add_eval(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<eval_options>();
    CLI::App& command = add_command(app, "eval", "Evaluate an expression against a message and print the result as JSON",
                                    "mqbridge eval 'round(price * 1.19, 2)' '{\"price\": 9.99}'");
    command.add_option("expression", into->expression, "A filter or transform expression; put -- before one that starts with -")
        ->required()
        ->type_name("EXPRESSION");
    const CLI::Option* message =
        command.add_option("message", into->message, "The payload: text, @FILE, or - for standard input (default: a tombstone)")
            ->type_name("MESSAGE");
    command.add_option("--metadata", into->metadata, "Add a metadata entry to the message (repeatable)")
        ->type_name("KEY=VALUE")
        ->allow_extra_args(false);
    CLI::Option* filter = command.add_flag("--filter", into->is_filter, "Evaluate the expression as a filter, which yields true or false");
    command.add_flag("--template", into->is_template, "Render EXPRESSION as a template, such as 'order ${payload:id}'")->excludes(filter);
    command.add_option("--format", into->format, "Write the result as the transform option of this name does (default: json)")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"json", "text", "bytes"}))
        ->excludes("--filter", "--template");
    command.add_flag("--lines", into->by_line, "Take each line of MESSAGE as a message (the default for JSON Lines)")->needs("message");
    command.add_option("--id", into->id, "The message id (default: a new one)")->type_name("UUID");
    to.push_back({&command, [into, message] {
                      into->has_message = message->count() != 0;
                      return evaluate(*into);
                  }});
}

void add_schema(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<schema_options>();
    CLI::App& command = add_command(app, "schema", "Print the JSON Schema for route files, including all installed plugins",
                                    "mqbridge schema --output mqbridge.schema.json");
    add_plugin_options(command, into->plugins);
    command.add_option("--output", into->output, "Write to this file instead of standard output")->type_name("FILE");
    to.push_back({&command, [into] { return print_schema(*into); }});
}

void add_completion(CLI::App& app, command_actions& to) {
    const auto into = std::make_shared<completion_options>();
    CLI::App& command = add_command(app, "completion", "Print a shell completion script", "source <(mqbridge completion bash)");
    command.add_option("shell", into->shell, "The shell")->required()->type_name("SHELL")->check(CLI::IsMember({"bash", "zsh", "fish"}));
    to.push_back({&command, [into, &app] { return print_completion(*into, app); }});

    // For the build: hidden from help, completion and manual.
    const auto pages = std::make_shared<manual_options>();
    CLI::App& manual = *app.add_subcommand("manual", "Write man pages and completion scripts, or print the command reference");
    manual.group("");
    manual.add_option("form", pages->form, "files or markdown")->required()->check(CLI::IsMember({"files", "markdown"}));
    manual.add_option("--output", pages->output, "The output directory for the form files")->type_name("DIR");
    to.push_back({&manual, [pages, &app] { return write_manual(*pages, app); }});
}

}  // namespace

void add_tool_commands(CLI::App& app, command_actions& to) {
    add_state_tools(app, to);
    add_verify(app, to);
    add_copy(app, to);
    add_peek(app, to);
    add_test(app, to);
    add_try(app, to);
    add_outlines(app, to);
    add_upgrade(app, to);
    add_new_route(*app.get_subcommand("new"), to);
    add_eval(app, to);
    add_schema(app, to);
    add_completion(app, to);
}

}  // namespace mqb::host
