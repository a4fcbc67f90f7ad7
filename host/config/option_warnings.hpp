// Warnings about options that are valid but have no effect or weaken delivery, as their schemas declare them.
#pragma once

#include "host/config/state_inventory.hpp"
#include "host/config/validation.hpp"

namespace mqb::config {

// The input of a route, for the rules of its outputs.
struct input_options {
    std::string type;
    node options;
    std::shared_ptr<const schema> against;
};

struct route_traits {
    bool is_exclusive = false;
    const input_options* input = nullptr;
};

// `options` is the map of one endpoint or middleware.
void warn_of_options(const node& options, const schema& against, const place& where, route_traits route, findings& to);

// Adds what the options keep on the local disk.
void add_local_state(const node& options, const schema& against, const place& where, std::vector<state_item>& inventory);

// `options` are those of a `filter` in the route of `input`.
void warn_of_filter(const node& options, const place& where, const input_options& input, findings& to);

// The limits of an endpoint that qualify its route's guarantee, as sentences.
[[nodiscard]] std::vector<std::string> limit_notes(const node& options, const schema& against, std::uint32_t side,
                                                   const input_options* input = nullptr);
// The limits that concern a crash, which limit_notes leaves out.
[[nodiscard]] std::vector<std::string> crash_notes(const node& options, const schema& against, std::uint32_t side);

// The host and port that an endpoint listens on.
[[nodiscard]] std::optional<std::string> listening_address(const node& options, const schema& against, std::uint32_t side);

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
