// The options --state-url and --state-deployment, which override the setting `state` wherever this process reads it.
#pragma once

#include "host/config/route_file.hpp"

namespace mqb::host {

struct state_flags {
    std::string url, deployment;  // empty: not given

    // Set while the command line is parsed.
    [[nodiscard]] static state_flags& of_process();
    [[nodiscard]] config::service_setting applied_to(config::service_setting setting, config::findings& found) const;
};

}  // namespace mqb::host
