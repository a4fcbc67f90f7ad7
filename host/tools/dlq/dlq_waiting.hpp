// The `dlq` commands for messages that wait for a later attempt. They work with or without a running host.
#pragma once

#include "host/tools/dlq/dlq.hpp"

namespace mqb::host {

struct dlq_waiting_options {
    dlq_place place;
    std::vector<std::string> ids;  // as typed: "w17"
    letter_selection filter;       // without ids
    bool all = false;              // a change needs it if nothing is selected
    bool json = false;
};

[[nodiscard]] int dlq_waiting(const dlq_waiting_options& options);
[[nodiscard]] int dlq_send_now(const dlq_waiting_options& options);
[[nodiscard]] int dlq_give_up(const dlq_waiting_options& options);
[[nodiscard]] int dlq_show_waiting(const dlq_show_options& options);

}  // namespace mqb::host
