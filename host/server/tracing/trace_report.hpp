// Answers a search of the journal, for `mqbridge trace` and for the host request `trace`. docs/operate/tracing-a-message.md describes the
// JSON.
#pragma once

#include "host/runtime/scrubber.hpp"

#include <filesystem>

namespace mqb::host {

// An empty `route` means all. It blocks for a few seconds at most.
[[nodiscard]] std::string trace_report(const std::filesystem::path& state_directory, const std::string& value, const std::string& route,
                                       const scrubber& clean);

}  // namespace mqb::host
