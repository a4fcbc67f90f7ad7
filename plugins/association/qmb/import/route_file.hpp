// Writes the route file for a list of queue associations.
#pragma once

#include "association_file.hpp"
#include "header_numbers.hpp"

#include <cstdint>
#include <optional>

namespace mqb::association::qmb {

struct import_settings {
    std::string reply_name = "REPLYQ", store = "sqlite://qmb-index.db?table=qmb&durable=true", priorities = "0-99";
    std::optional<std::string> control_queue;
    std::uint32_t purge_interval_s = 600, ccsid = 1208;
    bool is_binary = false;
    bool requires_remote_queues = false;
    std::vector<number_setting> numbers = placeholder_numbers();
};

std::string route_file_of(const std::vector<queue_association>& associations, const import_settings& with);

}  // namespace mqb::association::qmb
