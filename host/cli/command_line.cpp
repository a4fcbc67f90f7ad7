#include "host/cli/command_line.hpp"

#include "host/cli/command_options.hpp"
#include "host/cli/command_table.hpp"
#include "host/cli/mistyped.hpp"
#include "host/loading/describe.hpp"
#include "host/loading/drop_in.hpp"
#include "host/runtime/scrubber.hpp"
#include "host/server/exit_code.hpp"
#include "host/server/isolation/child_main.hpp"
#include "host/server/logs/journal.hpp"
#include "host/server/plans/dialect_flag.hpp"
#include "host/server/plans/env_files.hpp"
#include "host/server/services/state_flags.hpp"
#include "sdk/dropin/file_name.hpp"

#include <mqb/status.h>

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <iostream>
#include <optional>
#include <ranges>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

namespace mqb::host {

namespace {

// Adds --env-file to every command that loads plugins or finds a state directory.
// The files are read before the parser checks for required arguments.
void add_env_file_options(CLI::App& command) {
    for (CLI::App* subcommand : command.get_subcommands([](CLI::App*) { return true; })) add_env_file_options(*subcommand);
    if (command.get_option_no_throw("--plugin-dir") == nullptr && command.get_option_no_throw("--state-dir") == nullptr) return;
    const auto open_files = [&command](const std::vector<std::string>& files) {
        env_files::of_process().open(files);
        const bool accepts_route_variables = command.get_name() == "run" || command.get_name() == "check";
        if (accepts_route_variables && has_route_variables()) command.get_option("files")->required(false);
    };
    command
        .add_option_function<std::vector<std::string>>("--env-file", open_files,
                                                       "Read environment variables from this file, in systemd's syntax (repeatable)")
        ->type_name("FILE")
        ->take_all()
        ->allow_extra_args(false);
}

// Adds --dialect to every command that reads route files.
void add_dialect_options(CLI::App& command) {
    for (CLI::App* subcommand : command.get_subcommands([](CLI::App*) { return true; })) add_dialect_options(*subcommand);
    if (command.get_option_no_throw("files") == nullptr && command.get_name() != "try") return;
    const auto set_dialect = [](const std::string& name) { dialect_flag() = config::dialect_named(name).value(); };
    command.add_option_function<std::string>("--dialect", set_dialect, "Read the route files as those of mq-bridge")
        ->type_name("DIALECT")
        ->check(CLI::IsMember({std::string{config::mq_bridge_dialect_name}}));
}

void add_state_server_options(CLI::App& command) {
    const std::vector<CLI::App*> subcommands = command.get_subcommands([](CLI::App*) { return true; });
    for (CLI::App* subcommand : subcommands) add_state_server_options(*subcommand);
    if (!subcommands.empty()) return;
    state_flags& flags = state_flags::of_process();
    const auto refuse_empty = [](const std::string& text) { return std::string{text.empty() ? "must not be empty" : ""}; };
    command.add_option("--state-url", flags.url, "URL of the state server (default: state.url in the route file)")
        ->type_name("URL")
        ->check(refuse_empty);
    command.add_option("--state-deployment", flags.deployment, "Name of the deployment on the state server")
        ->type_name("NAME")
        ->check(refuse_empty);
}

bool uses_state_server(CLI::App* command) {
    constexpr std::string_view names[] = {"run", "check", "status", "pause", "resume", "verify", "dlq", "checkpoint", "state"};
    return std::ranges::count(names, std::string_view{command->get_name()}) != 0;
}

// False after an error.
bool print_env_file_diagnostics() {
    const config::findings& diagnostics = env_files::of_process().diagnostics();
    for (const config::finding& diagnostic : diagnostics.sorted()) std::cerr << diagnostic.line() << '\n';
    return !diagnostics.has_errors();
}

// The last one first, as the parser takes them. "-?…" and "-|…" are URIs of a standard stream, and no options.
std::vector<std::string> arguments_of(int count, char** arguments) {
    std::vector<std::string> out;
    for (int i = count - 1; i > 0; --i) {
        const std::string_view text = arguments[i];
        const bool is_stream = text.starts_with("-?") || text.starts_with("-|");
        out.push_back((is_stream ? "stdio:" : "") + std::string{is_stream ? text.substr(1) : text});
    }
    return out;
}

// Replaces this process with the suite's program, which is installed beside this one. Returns only if that fails.
int run_conformance(int count, char** arguments) {
    std::error_code error;
    std::string program = std::filesystem::read_symlink("/proc/self/exe", error).replace_filename("mqbridge-conformance");
    std::vector<char*> command{program.data()};
    std::string runner_flag = "--runner";
    std::string runner;
    if (std::any_of(arguments, arguments + count, dropin::is_manifest)) {
        runner = loading::find_runner(loading::search_options::from_environment()).string();
        command.push_back(runner_flag.data());
        command.push_back(runner.data());
    }
    command.insert(command.end(), arguments, arguments + count);
    command.push_back(nullptr);
    if (!error) {
        ::execv(program.c_str(), command.data());
        error.assign(errno, std::generic_category());
    }
    const bool is_missing = error == std::errc::no_such_file_or_directory;
    std::cerr << fmt::format("conformance: {}cannot start {}: {}\n",
                             is_missing ? "this build does not include the conformance suite; " : "", program, error.message());
    return exit_failed;
}

// Accepts `mqbridge --plugin FILE COMMAND …` by moving the options that several commands share behind the command's own arguments.
void move_leading_options(int count, char** arguments) {
    constexpr std::string_view shared[] = {"--plugin",   "--plugin-dir", "--state-dir",        "--log-level", "--log-format",
                                           "--env-file", "--state-url",  "--state-deployment", "--dialect"};
    int command = 1;
    while (command < count) {
        const std::string_view word = arguments[command], name = word.substr(0, word.find('='));
        if (std::ranges::count(shared, name) == 0) break;
        command += name == word ? 2 : 1;
    }
    if (command < count)
        std::rotate(arguments + 1, arguments + command, std::find(arguments + command, arguments + count, std::string_view{"--"}));
}

// Accepts `help [COMMAND]`, `version` and `validate`, which other tools have, for `[COMMAND] --help`, `--version` and `check`.
void replace_command_aliases(int count, char** arguments) {
    static char help[] = "--help", version[] = "--version", check[] = "check";
    if (count > 1 && arguments[1] == std::string_view{"help"}) {
        arguments[1] = help;
        std::rotate(arguments + 1, arguments + 2, arguments + count);
    }
    if (count > 1 && arguments[1] == std::string_view{"version"}) arguments[1] = version;
    if (count > 1 && arguments[1] == std::string_view{"validate"}) arguments[1] = check;
}

}  // namespace

int run_command_line(int count, char** arguments) {
    move_leading_options(count, arguments);
    replace_command_aliases(count, arguments);
    const std::string_view first = count > 1 ? arguments[1] : "";
    if (first == loading::describe_argument) {
        if (count != 3) return exit_bad_input;
        loading::describe_main(arguments[2]);
    }
    if (first == isolated_route_argument) return run_isolated_route();
    if (first == "conformance") return run_conformance(count - 2, arguments + 2);  // its options are its own

    CLI::App app{"Moves messages between messaging systems, databases, files and processes.", "mqbridge"};
    app.footer(
        "Example:\n  mqbridge run routes.yaml\nExit codes: 0 success; 1 failure or unsettled messages; 2 invalid configuration or command "
        "line; 3 a drain or a transfer had a dead letter, a gap or a discarded message.");
    app.set_version_flag("--version", fmt::format("mqbridge {} (plugin ABI {})", MQB_VERSION, MQB_ABI_DRAFT));
    app.require_subcommand(1);
    const std::vector<command_action> actions = add_commands(app, first);
    for (CLI::App* command : app.get_subcommands(uses_state_server)) add_state_server_options(*command);
    add_env_file_options(app);
    add_dialect_options(app);
    std::vector<std::string> given = arguments_of(count, arguments);
    try {
        app.parse(given);
    } catch (const CLI::ParseError& e) {
        const scrubber clean;  // what is quoted may be a URL with a password
        if (const std::string text = mistyped(app, e); !text.empty()) {
            std::cerr << clean.clean(text);
            return exit_bad_input;
        }
        std::ostringstream told;
        const int code = app.exit(e, std::cout, told);
        std::cerr << clean.clean(told.str());
        return code == 0 ? exit_done : exit_bad_input;
    }
    const std::string command = app.get_subcommands().front()->get_name();
    std::optional<journal_stderr> journal;
    if (command == "run" || command == "reload") journal.emplace();
    const bool reports_env_files = command == "run" || command == "check";  // in its own output format
    if (!reports_env_files && !print_env_file_diagnostics()) return exit_bad_input;
    for (const command_action& a : std::views::reverse(actions))  // a subcommand before its parent
        if (a.command->parsed()) return a.run();
    return exit_bad_input;
}

}  // namespace mqb::host
