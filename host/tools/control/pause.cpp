#include "host/server/admin/host_requests.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/route_selection.hpp"
#include "host/tools/common/state_place.hpp"
#include "host/tools/control/commands.hpp"
#include "host/tools/control/deployment.hpp"

#include <iostream>

namespace mqb::host {

namespace {

int ask_for(const pause_options& options, const char* what, const char* done) {
    const host_client client{options.place, what};
    const auto on_route = [&](const std::string& route) -> int {
        std::string answer;
        const int code = client.ask(admin::route_request(what, route), answer);
        if (code == exit_done) std::cout << route << ": " << done << '\n';
        return std::cout.flush() || code != exit_done ? code : exit_failed;
    };
    const auto on_host = [&] { return for_selected_routes(client, options.route, what, on_route); };
    return client.dispatch(on_host, [&](state::state_server& server) -> core::result<void> {
        const auto routes = routes_in_deployment(server, options.route);
        if (!routes) return routes.error();
        for (const std::string& route : *routes) {
            const auto confirmation = pause_in_deployment(server, route, std::string_view{what} == "pause");
            if (!confirmation) return confirmation.error();
            std::cout << route << ": " << *confirmation << '\n';
        }
        return {};
    });
}

}  // namespace

int pause(const pause_options& options) { return ask_for(options, "pause", "pausing"); }

int resume(const pause_options& options) { return ask_for(options, "resume", "resuming"); }

}  // namespace mqb::host
