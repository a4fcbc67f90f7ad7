#include "host/tools/completion/completion.hpp"

#include "host/server/exit_code.hpp"
#include "host/tools/common/files.hpp"
#include "host/tools/completion/manual.hpp"
#include "host/tools/completion/shells.hpp"

#include <filesystem>
#include <iostream>

namespace mqb::host {

int print_completion(const completion_options& options) {
    const command_node root = read_command_tree(*options.program);
    std::cout << (options.shell == "bash" ? bash_completion(root) : options.shell == "zsh" ? zsh_completion(root) : fish_completion(root));
    return std::cout.flush() ? exit_done : exit_failed;
}

int write_manual(const manual_options& options) {
    const command_node root = read_command_tree(*options.program);
    if (options.form == "markdown") return std::cout << markdown(root) << std::flush ? exit_done : exit_failed;
    try {
        const std::filesystem::path to = options.output.empty() ? "." : options.output;
        for (const command_node* c : all_commands(root)) create_file(to / "man" / man_page_name(*c), man_page(*c, root, MQB_VERSION));
        create_file(to / "completion" / root.name, bash_completion(root));
        create_file(to / "completion" / ('_' + root.name), zsh_completion(root));
        create_file(to / "completion" / (root.name + ".fish"), fish_completion(root));
    } catch (const std::exception& e) {
        std::cerr << "manual: " << e.what() << '\n';
        return exit_failed;
    }
    return exit_done;
}

}  // namespace mqb::host
