// Writes the report of `mqbridge try`.
#pragma once

#include "host/tools/try/step_recorder.hpp"

namespace mqb::host {

// For standard output. `is_full` adds the whole message after each change, and shortens nothing.
[[nodiscard]] std::string try_report_text(const try_report& report, bool is_full);
// One line.
[[nodiscard]] std::string try_report_json(const try_report& report);

}  // namespace mqb::host
