// Reads the resident memory of a process.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <fstream>
#include <string>

namespace mqb::host {

// `process` is an id or "self". Returns 0 if it cannot be read.
[[nodiscard]] inline std::uint64_t resident_bytes_of(const std::string& process) {
    std::uint64_t total_pages = 0;
    std::uint64_t resident_pages = 0;
    std::ifstream{"/proc/" + process + "/statm"} >> total_pages >> resident_pages;
    return resident_pages * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

}  // namespace mqb::host
