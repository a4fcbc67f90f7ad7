#include "host/cli/shared_options.hpp"

namespace mqb::host {

void add_plugin_options(CLI::App& command, plugin_options& into) {
    command.add_option("--plugin-dir", into.dirs, "Search this directory for plugins first (repeatable, or separated by colons)")
        ->type_name("DIR")
        ->delimiter(':')
        ->check(CLI::ExistingDirectory)
        ->take_all()
        ->allow_extra_args(false);  // what stands behind its value is a route file
    command.add_option("--plugin", into.files, "Load this plugin library (repeatable)")
        ->type_name("FILE")
        ->take_all()
        ->allow_extra_args(false);
}

void add_limit_option(CLI::App& command, std::uint64_t& into, const std::string& text, const std::string& type) {
    command.add_option("--limit", into, text)->type_name(type)->check(in_range(std::uint64_t{1}, std::uint64_t{1} << 62));
}

void add_log_options(CLI::App& command, std::string& level, std::string& format) {
    command.add_option("--log-level", level, "The minimum level to log")
        ->type_name("LEVEL")
        ->check(CLI::IsMember({"debug", "info", "warning", "error"}));
    command.add_option("--log-format", format, "The format of log lines")->type_name("FORMAT")->check(CLI::IsMember({"human", "json"}));
}

void add_route_files(CLI::App& command, std::vector<std::string>& into, const std::string& text) {
    command.add_option("files", into, text)->required()->type_name("FILE");
}

void add_route_argument(CLI::App& command, std::string& into) {
    command.add_option("route", into, "Name of the route, or a pattern such as 'orders-*'")->required()->type_name("ROUTE");
}

void add_state_dir_option(CLI::App& command, std::string& into, const std::string& text) {
    command.add_option("--state-dir", into, text)->type_name("DIR");
}

void add_json_flag(CLI::App& command, bool& into, const std::string& text) { command.add_flag("--json", into, text); }

void add_strict_flags(CLI::App& command, strictness& into) {
    command.add_flag_callback(
        "--strict", [&into] { into = strictness::strict; },
        "Exit with code 3 after any dead letter, gap or discarded message, and also if a row lost cells or a filter under steps read a "
        "field that no message had");
    command
        .add_flag_callback(
            "--no-strict", [&into] { into = strictness::lenient; },
            "Exit with code 0 even after a dead letter, a gap or a discarded message")
        ->excludes("--strict");
}

void add_output_option(CLI::App& command, std::string& into) {
    command.add_option("--output", into, "Write to this file instead of standard output")->type_name("FILE");
}

}  // namespace mqb::host
