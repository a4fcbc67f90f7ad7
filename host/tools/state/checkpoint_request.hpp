// The request and the response of the control `checkpoint`.
#pragma once

#include "host/server/exit_code.hpp"

#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

namespace mqb::host {

struct checkpoint_request {
    std::string action = "show";  // or set, or reset
    std::string position = {};    // for set
    std::string name = {};        // empty: all checkpoints of the endpoint
};

struct checkpoint_report {
    std::string name, location;
    std::optional<std::string> position, source, problem;
};
using checkpoint_reports = std::vector<checkpoint_report>;

// Ends the command with this text and exit code.
struct checkpoint_error : std::runtime_error {
    explicit checkpoint_error(const std::string& text, int code = exit_failed) : std::runtime_error(text), exit_code(code) {}
    int exit_code;
};

}  // namespace mqb::host
