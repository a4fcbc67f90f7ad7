// A file in the state directory names the server on which its host keeps dead letters, for commands that were not told of that server.
#pragma once

#include "host/state/state_server.hpp"

#include <filesystem>
#include <fstream>

namespace mqb::host {

inline constexpr const char* letter_hint_file = "letters.server";

// Empty without a server.
[[nodiscard]] inline std::string letter_hint_for(const state::state_server* server) {
    return server == nullptr ? std::string{} : server->address() + " (deployment " + server->deployment() + ')';
}

[[nodiscard]] inline std::string read_letter_hint(const std::filesystem::path& directory) {
    std::ifstream file{directory / letter_hint_file};
    std::string hint;
    std::getline(file, hint);
    return hint;
}

// A failure is ignored, because the routes do not need the file.
inline void write_letter_hint(const std::filesystem::path& directory, const state::state_server* server) {
    std::error_code ignored;
    std::filesystem::remove(directory / letter_hint_file, ignored);
    if (server != nullptr) std::ofstream{directory / letter_hint_file} << letter_hint_for(server) << '\n';
}

}  // namespace mqb::host
