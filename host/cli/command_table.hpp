// The table of the program's commands.
#pragma once

#include <functional>
#include <vector>

namespace CLI {
class App;
}

namespace mqb::host {

struct command_action {
    CLI::App* command = nullptr;
    std::function<int()> run;  // after the parsing; it returns the exit code, and owns what the options are read into
};

// Adds every command of the table to the parser, and returns those that run in this program.
[[nodiscard]] std::vector<command_action> add_commands(CLI::App& program);

}  // namespace mqb::host
