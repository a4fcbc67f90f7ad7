// Base64: bytes come back from their text; a text that is read is the one that its bytes have;
// a key is read where there are just so many bytes.
#include "codec/base64_key.hpp"
#include "tests/fuzz/check.hpp"

#include <mqb/sdk/base64.hpp>

#include <cstdint>
#include <cstdlib>
#include <string>
#include <vector>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::sdk;
    const std::string_view all{reinterpret_cast<const char*>(data), size};
    std::vector<char> text(base64_size(size));
    check(put_base64(text.data(), all) == text.data() + text.size());
    std::string of_sdk;
    mqb::sdk::append_base64(of_sdk, all);
    check(std::string_view(text.data(), text.size()) == of_sdk);
    std::vector<char> back(of_sdk.size() / 4 * 3);
    const auto count = read_base64(back.data(), of_sdk);
    check(count == size && std::string_view(back.data(), size) == all);
    check(mqb::codec::key_from_base64(of_sdk).has_value() == (size == mqb::codec::key_size));

    std::vector<char> bytes(size / 4 * 3 + 3);
    const auto read = read_base64(bytes.data(), all);
    if (!read) return 0;
    std::string again;
    mqb::sdk::append_base64(again, {bytes.data(), *read});
    check(again == all);
    return 0;
}
