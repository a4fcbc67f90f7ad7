// The command-line options of `upgrade` and `explain --resolved`.
#pragma once

#include "host/cli/shared_options.hpp"
#include "host/tools/upgrade/commands.hpp"

#include <memory>

namespace mqb::host {

// Returns the action of `explain`, with or without the flag.
inline command_action with_resolved_flag(CLI::App& command, const std::shared_ptr<outline_options>& options) {
    const CLI::Option* const flag = command.add_flag("--resolved")->description("Print the effective options as JSON, with secrets masked");
    return {&command, [options, flag] { return flag->count() == 0 ? explain(*options) : explain_resolved(*options); }};
}

inline void add_upgrade(CLI::App& app, command_actions& actions) {
    const auto options = std::make_shared<upgrade_options>();
    CLI::App& command = add_command(app, "upgrade", "Rewrite route files in edition 2 without changing their behaviour",
                                    "mqbridge upgrade routes.yaml --write");
    command.add_option("files", options->files, "Route files that run together, or directories of them")->required()->type_name("FILE");
    add_plugin_options(command, options->plugins);
    command.add_flag("--write", options->write, "Replace the files instead of printing a diff");
    actions.push_back({&command, [options] { return upgrade_files(*options); }});
}

}  // namespace mqb::host
