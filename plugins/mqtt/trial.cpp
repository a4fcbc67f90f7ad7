#include "trial.hpp"

namespace mqb::mqtt {

void open_trial(std::optional<session>& trial, const config& options, const broker::url& server, const std::string& route_id,
                broker::omissions& left_out, const std::function<bool()>& is_stopping) {
    config quiet = options.without_traces();
    quiet.live_only = true;
    const std::string id = route_id + "-check";
    try {
        trial.emplace(quiet, server, id, subscriptions{}, left_out, is_stopping);
    } catch (const refused_login& refused) {
        throw sdk::bad_config(refused.what(), ". The check connects as \"", id,
                              "\", because the route's own id would disconnect a running ",
                              "route; if the broker restricts client ids, allow this one too");
    }
    trial->announced().check_will(options, server.address());
}

}  // namespace mqb::mqtt
