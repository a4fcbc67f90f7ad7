// The options that several commands have.
#pragma once

#include "host/runtime/type_lookup.hpp"
#include "host/server/exit_code.hpp"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace mqb::host {

void add_plugin_options(CLI::App& command, plugin_options& into);
// From 1 on: no number stands for "no limit".
void add_limit_option(CLI::App& command, std::uint64_t& into, const std::string& text, const std::string& type);
void add_log_options(CLI::App& command, std::string& level, std::string& format);
void add_route_files(CLI::App& command, std::vector<std::string>& into, const std::string& text = "Route files, or directories of them");
void add_route_argument(CLI::App& command, std::string& into);
void add_state_dir_option(CLI::App& command, std::string& into, const std::string& text = "State directory of the host");
void add_json_flag(CLI::App& command, bool& into, const std::string& text = "Print JSON");
void add_strict_flags(CLI::App& command, strictness& into);
void add_output_option(CLI::App& command, std::string& into);

// Each occurrence takes one value, so that the next word is a positional argument.
template <class Value>
CLI::Option* add_repeatable(CLI::App& command, const char* name, std::vector<Value>& into, const std::string& text, const char* type) {
    return command.add_option(name, into, text + " (repeatable)")->type_name(type)->allow_extra_args(false);
}

// The help does not show the range.
template <class Number>
CLI::Validator in_range(Number lowest, Number highest) {
    return CLI::Range(lowest, highest).description("");
}

template <class Seconds>
void add_timeout_option(CLI::App& command, Seconds& into) {
    command.add_option("--timeout", into, "Exit after about this time, even with fewer messages")
        ->type_name("SECONDS")
        ->check(in_range(0.1, 1e9));
}

}  // namespace mqb::host
