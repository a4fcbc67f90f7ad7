// Reads and writes the files that are named on the command line.
#pragma once

#include <filesystem>
#include <istream>
#include <string>
#include <string_view>

namespace mqb::host {

// Reads to the end or to an error, or until it has more than `max_bytes`. The state of the stream tells which.
[[nodiscard]] std::string read_stream(std::istream& source, std::size_t max_bytes);
// file: "-" for standard output. False: it cannot be written, which has been told.
[[nodiscard]] bool write_text(const std::string& file, std::string_view text);
// Also creates its directory. Throws std::runtime_error.
void create_file(const std::filesystem::path& path, std::string_view text);

}  // namespace mqb::host
