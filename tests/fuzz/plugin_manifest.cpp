// Parses the bytes as the manifest of a drop-in plugin. An accepted one has a role, and none of its files depends on the working directory.
#include "sdk/dropin/manifest.hpp"
#include "tests/fuzz/check.hpp"

#include <cstdint>
#include <stdexcept>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    try {
        const auto plugin = mqb::dropin::parse_manifest({reinterpret_cast<const char*>(data), size}, "jobs", "/plugins");
        check(!plugin.components.empty());
        for (const auto& part : plugin.components) check(part.sides() != 0);
        for (const auto& file : plugin.files) check(file.is_absolute());
    } catch (const std::runtime_error&) {}
    return 0;
}
