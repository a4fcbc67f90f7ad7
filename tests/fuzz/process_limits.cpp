// Reads any bytes as a process's list of groups, its mounts and its limits. The result is always usable.
#include "host/runtime/process_limits.hpp"

#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::string directory = std::filesystem::temp_directory_path() / "mqb-limits-XXXXXX";
    if (::mkdtemp(directory.data()) == nullptr) std::abort();
    const std::filesystem::path root{directory};
    std::filesystem::create_directories(root / "proc/self");
    std::istringstream input{std::string(data, data + size)};
    for (const char* const name : {"proc/self/cgroup", "proc/self/mountinfo", "cpu.max", "memory.max"}) {
        std::string content;
        std::getline(input, content, '|');
        std::ofstream{root / name} << content;
    }
    const mqb::host::process_limits limits = mqb::host::read_process_limits(root, 8);
    std::filesystem::remove_all(root);
    if (limits.cores < 1 || limits.cores > 8 || limits.memory_bytes.value_or(1) == 0) std::abort();
    return 0;
}
