// The running hosts and the paused routes of a deployment, on its state server. All functions block.
#pragma once

#include "host/state/state_server.hpp"

namespace mqb::host {

inline constexpr std::string_view host_table = "hosts";    // by host; the entries expire, and are no part of the state
inline constexpr std::string_view pause_table = "pauses";  // by route

struct registered_host {
    std::string name = {};
    std::string status = {};  // as status_json writes it
    std::uint64_t age_seconds = 0;
};

[[nodiscard]] core::result<void> register_host(state::state_server& server, const std::string& name, std::string status_text);
// A host that was killed is listed for up to 15 seconds.
[[nodiscard]] core::result<std::vector<registered_host>> running_hosts(state::state_server& server);

// An operator's latest request for a route. A resumption is kept for a minute, because it also restarts a route that nobody has paused.
struct pause_order {
    std::string text = {};  // unique to the request

    [[nodiscard]] bool is_pause() const noexcept { return text.starts_with("pause"); }
};
using pause_orders = std::map<std::string, pause_order>;  // by route

[[nodiscard]] core::result<pause_order> write_pause_order(state::state_server& server, const std::string& route, bool is_pause);
[[nodiscard]] core::result<pause_orders> read_pause_orders(state::state_server& server);

}  // namespace mqb::host
