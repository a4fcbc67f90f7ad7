#include "host/tools/state/command.hpp"

#include "host/server/exit_code.hpp"
#include "host/tools/common/terminal.hpp"
#include "host/tools/state/actions.hpp"

#include <iostream>

namespace mqb::host {

int run_state_tool(const state_tool_options& options) {
    const loaded_routes loaded = load_routes_with(options.files, options.plugins, {.state_dir = options.state_dir});
    if (loaded.found.has_errors() && !tell_findings(loaded)) return exit_bad_input;
    try {
        state_tools::workspace site{options, loaded};
        if (options.action == "list") return state_tools::list_state(site);
        if (options.action == "backup")
            state_tools::back_up_state(site);
        else if (options.action == "restore")
            state_tools::restore_state(site);
        else
            state_tools::move_state(site);
        return exit_done;
    } catch (const std::runtime_error& error) {
        const scrubber secrets{loaded.secrets};
        std::cerr << "mqbridge state: " << harmless(secrets.clean(error.what())) << '\n';
        const auto* const known = dynamic_cast<const checkpoint_error*>(&error);
        return known != nullptr ? known->exit_code : int{exit_failed};
    }
}

}  // namespace mqb::host
