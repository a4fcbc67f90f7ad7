// Reads any bytes as an AWS configuration file. No name or value spans lines.
#include "sdk/lib/aws/profile.hpp"

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto section = mqb::aws::read_section({reinterpret_cast<const char*>(data), size}, "default");
    for (const auto& [name, value] : section.value_or(mqb::aws::parameters{}))
        if ((name + value).find('\n') != std::string::npos) std::abort();
    return 0;
}
