// Reads the records of a backup, whatever its checksum.
#include "host/tools/state/backup_file.hpp"

#include <sstream>
#include <stdexcept>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    std::istringstream stream{std::string(data, data + size)};
    try {
        mqb::host::state_tools::backup_reader backup{stream};
        while (backup.next()) {}
    } catch (const std::runtime_error&) {}
    return 0;
}
