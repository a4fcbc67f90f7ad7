// Makes a test without expectations from a sample and the options of `mqbridge try`.
#pragma once

#include "host/tools/test/test_case.hpp"
#include "host/tools/try/command.hpp"

namespace mqb::host {

// Appends a warning for each step that is left out, and for each request that gets an empty reply.
[[nodiscard]] test_case sample_case(const std::vector<written_message>& messages, const try_options& options,
                                    const config::planned_route& route, const config::known_types& types,
                                    std::vector<std::string>& warnings);

// The files that --reply names.
[[nodiscard]] std::vector<std::string> reply_files(const try_options& options);

}  // namespace mqb::host
