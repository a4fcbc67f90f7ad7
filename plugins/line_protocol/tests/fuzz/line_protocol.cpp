// Reads any bytes as line protocol and as JSON. Each point is written as one line, which is read as one point.
#include "tests/fuzz/check.hpp"
#include "tests/fuzz/conversion.hpp"

#include "json/tree.hpp"
#include "plugins/line_protocol/config.hpp"

#include <algorithm>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using converter = configured_converter<mqb::line_protocol::config>;
    static const converter decode(R"({"to":"json","array":true,"newlines":"escape"})");
    static const converter encode(R"({"to":"line_protocol","newlines":"escape","time_format":"ns"})");
    static const converter encode_flat(R"({"to":"line_protocol","measurement":"m","tags":["host"],"time_format":"ms"})");
    static mqb::json::tree_reader reader;
    const std::string_view payload(reinterpret_cast<const char*>(data), size);

    const auto check_lines = [](std::string_view json, const std::optional<std::string>& lines) {
        if (!lines || lines->empty()) return;
        const std::size_t points = std::max<std::size_t>(reader.read(json).items.size(), 1);
        check(static_cast<std::size_t>(std::ranges::count(*lines, '\n')) == points - 1);
        const std::string decoded = decode(*lines).value();
        check(reader.read(decoded).items.size() == points);
        check(decode(encode(decoded).value()) == decoded);
    };
    if (const auto json = decode(payload)) {
        check(reader.read(*json).is(mqb::sdk::json_kind::array));
        check_lines(*json, encode(*json));
    }
    check_lines(payload, encode(payload));
    check_lines(payload, encode_flat(payload));
    return 0;
}
