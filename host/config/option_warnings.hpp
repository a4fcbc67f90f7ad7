// Warnings about options that are valid but have no effect or weaken delivery, as their schemas declare them.
#pragma once

#include "host/config/validation.hpp"

namespace mqb::config {

struct route_traits {
    bool accepts_loss = false;  // it has `required_delivery: at_most_once`
    bool is_exclusive = false;
};

// `options` is the map of one endpoint or middleware.
void warn_of_options(const node& options, const schema& against, const place& where, route_traits route, findings& to);

// The option that makes an endpoint at most once, as a clause such as "qos is 0". Empty if the schema names none.
[[nodiscard]] std::string loss_cause(const node& options, const schema& against, std::uint32_t side);

// Something that routes can share only within one process, such as a listening port.
struct process_resource {
    const property* option = nullptr;
    std::string value, why, route, path;
    position at;
};
void add_process_resources(const node& options, const schema& against, const place& where, const std::string& route,
                           std::vector<process_resource>& to);

}  // namespace mqb::config
