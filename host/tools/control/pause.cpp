#include "host/server/admin/host_requests.hpp"
#include "host/server/exit_code.hpp"
#include "host/tools/common/state_place.hpp"
#include "host/tools/control/commands.hpp"
#include "host/tools/control/deployment.hpp"

#include <iostream>

namespace mqb::host {

namespace {

int ask_for(const pause_options& options, const char* what, const char* done) {
    const host_client client{options.place, what};
    const auto on_host = [&]() -> int {
        std::string answer;
        const int code = client.ask(admin::route_request(what, options.route), answer);
        if (code == exit_done) std::cout << options.route << ": " << done << '\n';
        return std::cout.flush() || code != exit_done ? code : exit_failed;
    };
    return client.dispatch(on_host, [&](state::state_server& server) -> core::result<void> {
        const auto confirmation = pause_in_deployment(server, options.route, std::string_view{what} == "pause");
        if (!confirmation) return confirmation.error();
        std::cout << options.route << ": " << *confirmation << '\n';
        return {};
    });
}

}  // namespace

int pause(const pause_options& options) { return ask_for(options, "pause", "pausing"); }

int resume(const pause_options& options) { return ask_for(options, "resume", "resuming"); }

}  // namespace mqb::host
