// The input is a Protobuf schema from a registry: a .proto file, possibly of an edition, or a file descriptor in base64.
#include "protobuf_codec.hpp"

#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) try {
    const auto converter = mqb::schema_registry::make_protobuf_codec({{"", {reinterpret_cast<const char*>(data), size}}}, "");
    std::string json;
    converter->decode(std::string(1, '\0'), json);
    converter->result_types();
    return 0;
} catch (const mqb::schema_registry::invalid&) { return 0; }
