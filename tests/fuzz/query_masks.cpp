// Masks any bytes as a query. Masking keeps every parameter, changes nothing the second time, and is undone by keeping all names.
#include "net/credential_names.hpp"

#include <algorithm>
#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view query{reinterpret_cast<const char*>(data), size};
    const std::string masked = mqb::net::masked_query(query);
    const std::string all_names[] = {"*"};
    if (std::ranges::count(masked, '&') != std::ranges::count(query, '&')) std::abort();
    if (mqb::net::masked_query(masked) != masked || mqb::net::masked_query(query, all_names) != query) std::abort();
    if (("&" + mqb::net::without_masked_parameters(masked) + "&").find("&token=***&") != std::string::npos) std::abort();
    return 0;
}
