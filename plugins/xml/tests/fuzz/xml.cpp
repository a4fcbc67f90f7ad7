// Reads any bytes as XML and as JSON. What is read survives a round trip, and what is written is well-formed.
#include "tests/fuzz/check.hpp"
#include "tests/fuzz/conversion.hpp"

#include "json/tree.hpp"
#include "plugins/xml/config.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using converter = configured_converter<mqb::xml::config>;
    static const converter decode(R"({"to":"json","mixed_content":"keep"})");
    static const converter simplify(R"({"to":"json","namespaces":"strip","trim":true,"ignore_doctype":true,"arrays":["a/b"]})");
    static const converter encode(R"({"to":"xml"})");
    static mqb::json::tree_reader reader;
    const std::string_view payload(reinterpret_cast<const char*>(data), size);

    if (const auto json = decode(payload)) check(decode(encode(*json).value()) == json);
    if (const auto json = simplify(payload)) check(reader.read(*json).members.size() == 1);
    if (const auto document = encode(payload)) check(decode(*document).has_value());
    return 0;
}
