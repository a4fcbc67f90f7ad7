// The options of the commands that need no running host.
#include "host/cli/command_options.hpp"
#include "host/cli/shared_options.hpp"

namespace mqb::host {

namespace {

constexpr const char* force_help = "Replace the state that the destination has";

void add_state_place(CLI::App& command, state_tool_options& into) {
    into.action = command.get_name();
    add_route_files(command, into.files);
    add_state_dir_option(command, into.state_dir);
    add_plugin_options(command, into.plugins);
}

void add_outline_selection(CLI::App& command, outline_options& into) {
    add_route_files(command, into.files);
    add_plugin_options(command, into.plugins);
    command.add_option("--route", into.route, "Show only this route")->type_name("NAME");
}

void add_filter_option(CLI::App& command, copy_options& into) {
    const auto set_filter = [&into](const std::string& expression) { into.filter = expression; };  // also an empty one
    command.add_option_function<std::string>("--filter", set_filter, "Copy only the messages for which this expression is true")
        ->type_name("EXPRESSION");
}

void add_copy_run_options(CLI::App& command, copy_options& into) {
    command.add_option("--concurrency", into.concurrency, "The number of batches processed in parallel (default: 1)")->type_name("COUNT");
    command.add_option("--batch-size", into.batch_size, "The maximum number of messages in a batch (default: 512)")->type_name("COUNT");
    command.add_option("--summary", into.summary, "Write the final message counts as JSON to this file, or - for standard output")
        ->type_name("FILE");
    add_state_dir_option(command, into.state_dir,
                         "Store dead letters and endpoint state here; without it, an undeliverable message stops the copy");
    add_strict_flags(command, into.strict);
    command.add_flag("--quiet", into.quiet, "Do not show progress on a terminal");
    add_log_options(command, into.log_level, into.log_format);
}

}  // namespace

void add_plugins_options(CLI::App& command, plugins_options& into) {
    add_plugin_options(command, into.plugins);
    command.add_flag("--all", into.all, "List the plugin files instead, with their versions, checksums and every name");
    add_json_flag(command, into.json, "Print the list of plugin files as JSON");
    command.add_flag("--verify", into.verify, "Load each plugin, and exit with code 1 if one is unusable");
}

void add_install_options(CLI::App& command, install_options& into) {
    command.add_option("archive", into.archive, "A plugin's .tar.gz archive")->required()->type_name("FILE");
    command.add_option("--sha256", into.sha256, "The archive's checksum (default: the one in FILE.sha256)")->type_name("HEX");
    command.add_option("--to", into.directory, "The plugin directory (default: the user's, or for root the installation's)")
        ->type_name("DIR");
    command.add_option("--max-size", into.max_size, "Refuse an archive that expands to more than this (default: 1GiB)")->type_name("SIZE");
    CLI::App& listing = *command.get_parent();
    for (CLI::Option* const option : listing.get_options())
        if (option != listing.get_help_ptr()) command.excludes(option);
}

void add_describe_options(CLI::App& command, describe_options& into) {
    command.add_option("name", into.name, "The component's name, as written in a route file, or `route`")->required()->type_name("NAME");
    add_plugin_options(command, into.plugins);
    command.add_flag_callback(
        "--input", [&into] { into.sides = core::consumer_side; }, "Show only the input side");
    command
        .add_flag_callback(
            "--output", [&into] { into.sides = core::publisher_side; }, "Show only the output side")
        ->excludes("--input");
    command.add_flag("--all", into.all, "Show every option instead of the common ones");
    add_json_flag(command, into.json, "Print the JSON Schema and the capabilities as JSON");
}

void add_new_plugin_options(CLI::App& command, new_plugin_options& into) {
    command.add_option("name", into.name, "The name that route files will use for the endpoint or step")->required()->type_name("NAME");
    command.add_option("directory", into.directory, "A new or empty directory for the project (default: NAME)")->type_name("DIR");
    command.add_option("--language", into.language, "The language of the plugin (default: cpp)")
        ->type_name("LANGUAGE")
        ->check(CLI::IsMember({"cpp", "python"}));
    command.add_flag("--input", into.is_input, "Start from an input with acknowledgements (the default)");
    command.add_flag("--output", into.is_output, "Start from an output");
    command.add_flag("--step", into.is_step, "Start from a step with a store");
    command.add_flag("--network", into.is_network, "Start from an input and an output that implement a TCP protocol, with TLS");
}

void add_state_list_options(CLI::App& command, state_tool_options& into) {
    add_json_flag(command, into.json);
    add_state_place(command, into);
}

void add_state_backup_options(CLI::App& command, state_tool_options& into) {
    command.add_option("--to", into.backup, "The backup to create")->required()->type_name("FILE");
    add_state_place(command, into);
}

void add_state_restore_options(CLI::App& command, state_tool_options& into) {
    command.add_option("--from", into.backup, "The backup to read")->required()->type_name("FILE");
    command.add_flag("--force", into.force, force_help);
    add_state_place(command, into);
}

void add_state_move_options(CLI::App& command, state_tool_options& into) {
    CLI::Option* place = command.add_option("--to", into.destination, "The destination");
    place->type_name("PLACE")->check(CLI::IsMember({"server", "directory"}));
    CLI::Option* old_route = command.add_option("--from-route", into.old_route, "The former name of a renamed route");
    CLI::Option* new_route = command.add_option("--to-route", into.new_route, "Its name in the route file");
    old_route->type_name("NAME")->needs(new_route)->excludes(place);
    new_route->type_name("NAME")->needs(old_route);
    command.add_flag("--force", into.force, force_help);
    add_state_place(command, into);
}

void add_verify_options(CLI::App& command, verify_options& into) {
    add_route_files(command, into.files);
    add_repeatable(command, "--route", into.routes, "Compare only this route", "ROUTE");
    CLI::Option* table = add_repeatable(command, "--table", into.tables, "Compare only this table", "TABLE");
    CLI::Option* repair = command.add_flag("--repair", into.repair, "Insert, update and delete the rows that differ");
    command.add_flag("--allow-mass-delete", into.allow_mass_delete, "Let the repair delete more than half of a table")->needs(repair);
    command.add_flag("--no-save-rows", into.skips_saving, "Repair without saving the rows that are deleted or overwritten")->needs(repair);
    command.add_flag("--cut-over", into.cut_over, "Drain first; if the tables are equal, set the target's sequences")->excludes(table);
    add_state_dir_option(command, into.state_dir);
    add_plugin_options(command, into.plugins);
    add_json_flag(command, into.json);
}

void add_transfer_options(CLI::App& command, copy_options& into) {
    command.add_option("source", into.source, "A file path, an endpoint URI, or - for standard input")->required()->type_name("SOURCE");
    command.add_option("target", into.target, "A file path, an endpoint URI, or - for standard output")->required()->type_name("TARGET");
    add_plugin_options(command, into.plugins);
    add_filter_option(command, into);
    command.add_flag("--discard-unmatched", into.discards_unmatched,
                     "Allow a filter on a source that removes what is read, such as a queue; the other messages are deleted");
    add_limit_option(command, into.limit, "Stop after reading this many messages", "COUNT");
    command.add_flag("--drain", into.drain, "Stop when the source has no more messages (the default for a file path)");
    command.add_flag("--append", into.append, "Add to the target path if the file already has content");
    command.add_option("--wait", into.wait, "Stop when the connected source has been idle for this long")
        ->type_name("SECONDS")
        ->check(in_range(0.1, 1e9));
    add_copy_run_options(command, into);
}

void add_copy_options(CLI::App& command, copy_options& into) {
    into.is_of_mq_bridge = true;
    CLI::Option* source = command.add_option("source", into.source, "A URI of mq-bridge, or - for standard input")->type_name("SOURCE");
    command.add_option("target", into.target, "A URI of mq-bridge, or - for standard output")->type_name("TARGET");
    command.add_option("--from", into.source, "The source, in place of the argument")->type_name("SOURCE")->excludes(source);
    command.add_option("--to", into.target, "The target, in place of the argument")->type_name("TARGET")->excludes(source);
    add_plugin_options(command, into.plugins);
    add_filter_option(command, into);
    add_limit_option(command, into.limit, "Stop after this many messages have passed the filter", "COUNT");
    command.add_flag("--drain", into.drain, "Stop when the source has no more messages");
    command.add_option("--wait", into.wait, "Wait up to this long for the first message, and then drain")
        ->type_name("SECONDS")
        ->check(in_range(0.0, 1e9));
    CLI::Option* resume = command.add_flag("--resume", into.resume, "Fail unless the source names a position at which it resumes");
    command.add_flag("--no-resume", into.no_resume, "Ignore the source's cursor_id and checkpoint_store")->excludes(resume);
    command.add_flag_callback(
        "-v,--verbose", [&into] { into.log_level = "info"; }, "The same as --log-level info");
    command.add_option("--color")->description("Has no effect")->type_name("WHEN")->check(CLI::IsMember({"auto", "always", "never"}));
    add_copy_run_options(command, into);
}

void add_import_options(CLI::App& command, import_options& into) {
    command.add_option("source", into.file, "A route file of mq-bridge, in YAML or JSON")->required()->type_name("FILE");
}

void add_peek_options(CLI::App& command, peek_options& into) {
    command.add_option("source", into.source, "A file path or an endpoint URI, as for transfer")->required()->type_name("SOURCE");
    add_plugin_options(command, into.plugins);
    add_limit_option(command, into.limit, "Exit after printing N messages (default: 10, or no limit with --follow)", "N");
    const auto set_condition = [&into](const std::string& expression) { into.condition = expression; };
    command.add_option_function<std::string>("--when", set_condition, "Print only the messages for which this expression is true")
        ->type_name("EXPRESSION");
    command.add_option("--scan", into.scan, "Search at most N messages (default: all, or 100 of a queue)")
        ->type_name("N")
        ->check(in_range(std::int64_t{1}, std::int64_t{INT64_MAX}));
    command.add_flag("--follow", into.follows, "Wait for new messages at the end of the source");
    add_timeout_option(command, into.timeout);
    command.add_flag("--allow-effects", into.allows_effects, "Read even if that has an effect, such as a redelivery flag");
    command.add_option("--max-bytes", into.max_bytes, "Print at most N bytes of each payload (default: 4096)")
        ->type_name("N")
        ->check(in_range(1, 1 << 30));
    add_json_flag(command, into.json, "Print JSON lines that include the id and the metadata");
}

void add_test_options(CLI::App& command, test_options& into) {
    add_route_files(command, into.files, "Route files or directories; each argument is loaded as a separate set of routes");
    add_plugin_options(command, into.plugins);
    command.add_option("--only", into.only, "Run only the tests whose name contains this text")->type_name("TEXT");
    command.add_option("--junit", into.junit, "Also write the results to this file as JUnit XML")->type_name("FILE");
}

void add_try_options(CLI::App& command, try_options& into) {
    command.add_option("file", into.file, "A route file, or a directory of them")->required()->type_name("FILE");
    command.add_option("sample", into.sample, "JSON, CSV, text, the output of tap --json or peek --json, or - for standard input")
        ->required()
        ->type_name("SAMPLE");
    command.add_option("--route", into.route, "The route to try, if there are several")->type_name("NAME");
    command.add_option("--format", into.format, "Read the sample as json, lines, whole, csv or another file format")->type_name("FORMAT");
    command.add_option("--limit", into.limit, "Try at most this many messages (default: 100)")
        ->type_name("COUNT")
        ->check(in_range(1, 10'000));
    add_repeatable(command, "--metadata", into.metadata, "Add a metadata entry to each message", "KEY=VALUE");
    add_repeatable(command, "--reply", into.replies, "Answer lookups and requests with PAYLOAD or @FILE; STEP=PAYLOAD answers one",
                   "PAYLOAD");
    add_repeatable(command, "--skip", into.skipped_steps, "Leave out the step with this name or path", "STEP");
    CLI::Option* watch = command.add_flag("--watch", into.watch, "Run again whenever the route or the sample changes");
    const auto set_name = [&into](const std::string& name) { into.test_name = name; };
    command.add_option_function<std::string>("--save", set_name, "Add the result to the route's test file, as a test of this name")
        ->type_name("TEXT")
        ->excludes(watch);
    command.add_flag("--full", into.full, "Print the whole message after each change, and shorten nothing");
    add_json_flag(command, into.json);
    add_plugin_options(command, into.plugins);
}

void add_explain_options(CLI::App& command, outline_options& into) {
    add_outline_selection(command, into);
    add_json_flag(command, into.json, "Print the explanation as JSON");
    const CLI::Option* resolved = command.add_flag("--resolved")->description("Print the effective options as JSON, with secrets masked");
    command.callback([&into, resolved] { into.is_resolved = resolved->count() != 0; });
}

void add_graph_options(CLI::App& command, outline_options& into) {
    add_outline_selection(command, into);
    command.add_option("--format", into.format, "The output format (default: svg for a .svg file, mermaid for .mmd, otherwise dot)")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"dot", "mermaid", "svg"}));
    add_output_option(command, into.output);
}

void add_new_route_options(CLI::App& command, new_route_options& into) {
    command.add_option("name", into.name, "The name of the route")->required()->type_name("NAME");
    command.add_option("file", into.file, "The file to create, or - for standard output (default: NAME.yaml)")->type_name("FILE");
    command.add_option("--from", into.from, "The endpoint type of the input (default: file); `mqbridge plugins` lists the types")
        ->type_name("TYPE");
    command.add_option("--to", into.to, "The endpoint type of the output (default: file)")->type_name("TYPE");
    add_plugin_options(command, into.plugins);
}

void add_eval_options(CLI::App& command, eval_options& into) {
    command.add_option("expression", into.expression, "A filter or transform expression; put -- before one that starts with -")
        ->required()
        ->type_name("EXPRESSION");
    const CLI::Option* message =
        command.add_option("message", into.message, "The payload: text, @FILE, or - for standard input (default: a tombstone)")
            ->type_name("MESSAGE");
    add_repeatable(command, "--metadata", into.metadata, "Add a metadata entry to the message", "KEY=VALUE");
    CLI::Option* filter = command.add_flag("--filter", into.is_filter, "Evaluate the expression as a filter, which yields true or false");
    command.add_flag("--template", into.is_template, "Render EXPRESSION as a template, such as 'order ${payload:id}'")->excludes(filter);
    command.add_option("--format", into.format, "Write the result as the transform option of this name does (default: json)")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"json", "text", "bytes"}))
        ->excludes("--filter", "--template");
    command.add_flag("--lines", into.by_line, "Take each line of MESSAGE as a message (the default for JSON Lines)")->needs("message");
    command.add_option("--id", into.id, "The message id (default: a new one)")->type_name("UUID");
    command.callback([&into, message] { into.has_message = message->count() != 0; });
}

void add_schema_options(CLI::App& command, schema_options& into) {
    add_plugin_options(command, into.plugins);
    add_output_option(command, into.output);
}

void add_completion_options(CLI::App& command, completion_options& into) {
    into.program = command.get_parent();
    command.add_option("shell", into.shell, "The shell")->required()->type_name("SHELL")->check(CLI::IsMember({"bash", "zsh", "fish"}));
}

void add_manual_options(CLI::App& command, manual_options& into) {
    into.program = command.get_parent();
    command.group("");  // it is for the build: hidden from help, completion and manual
    command.add_option("form", into.form, "files or markdown")->required()->check(CLI::IsMember({"files", "markdown"}));
    command.add_option("--output", into.output, "The output directory for the form files")->type_name("DIR");
}

}  // namespace mqb::host
