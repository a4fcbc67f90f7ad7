// Parses the bytes as an environment file. The variables, written back in double quotes, parse to the same values without a diagnostic.
#include "host/config/env_file.hpp"
#include "tests/fuzz/check.hpp"

#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::config::findings ignored;
    const auto variables = mqb::config::parse_env_file({reinterpret_cast<const char*>(data), size}, "input", ignored);
    std::string text;
    for (const auto& [name, value] : variables) {
        text.append(name).append("=\"");
        for (const char character : value) {
            if (character == '"' || character == '\\') text += '\\';
            text += character;
        }
        text += "\"\n";
    }
    mqb::config::findings diagnostics;
    check(mqb::config::parse_env_file(text, "output", diagnostics) == variables);
    check(diagnostics.sorted().empty());
    return 0;
}
