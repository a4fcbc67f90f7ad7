// `mqbridge dlq edit`: corrects the payload of a dead letter.
#pragma once

#include "host/tools/dlq/dlq.hpp"

#include <optional>

namespace mqb::host {

// Without a payload, a file or `restore`, the user's editor is opened.
struct dlq_edit_options {
    dlq_place place;
    std::int64_t id = 0;
    std::optional<std::string> payload;
    std::optional<std::string> payload_file;  // "-" is standard input
    bool restore = false;
};

[[nodiscard]] int dlq_edit(const dlq_edit_options& options);

}  // namespace mqb::host
