// Reads the bytes as a URI of `mqbridge transfer`: a mistake has a text; parts that were read, put together again, are read as the same parts; a part
// whose bytes are written as %XX is those bytes.
#include "host/config/uri_text.hpp"
#include "tests/fuzz/check.hpp"

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <utility>

using namespace mqb::host;

namespace {

// Every byte as %XX.
std::string coded(std::string_view text) {
    std::string to;
    char code[4];
    for (const char c : text) std::snprintf(code, sizeof code, "%%%02X", static_cast<unsigned>(static_cast<unsigned char>(c))), to += code;
    return to;
}

void put_parameters(std::string& to, const uri_parameters& from) {
    char before = '?';
    for (const auto& [name, value] : from) to.append(1, std::exchange(before, '&')).append(coded(name)).append("=").append(value);
}

std::string whole(const uri_text& from) {
    std::string to = from.endpoint.scheme;
    if (to != "-") to += ':';
    const bool would_be_dash = to == "stdio:" && from.endpoint.path.empty();
    if (!from.endpoint.authority.empty() || from.endpoint.path.starts_with("//") || would_be_dash) to += "//" + from.endpoint.authority;
    to += from.endpoint.path;
    put_parameters(to, from.endpoint.parameters);
    for (const uri_middleware& one : from.middlewares) put_parameters(to.append("|").append(one.name), one.parameters);
    return to;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view all{reinterpret_cast<const char*>(data), size};
    const auto parts = split_uri(all);
    if (parts) {
        const auto again = split_uri(whole(*parts));
        check(again.has_value() && whole(*again) == whole(*parts));
    } else {
        check(!parts.error().text.empty());
    }
    for (const auto& made : {percent_decoded(all), value_text(all)})
        if (!made) check(!made.error().text.empty());
    const auto decoded = percent_decoded(coded(all));
    check(decoded.has_value() && *decoded == all);
    return 0;
}
