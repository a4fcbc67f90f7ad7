// Masks any bytes as a metadata block. The result has the same keys in the same order, and masking it again changes nothing.
#include "host/server/admin/credential_mask.hpp"
#include "host/state/metadata_entry.hpp"

#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view block{reinterpret_cast<const char*>(data), size};
    const std::string masked = mqb::host::masked_metadata(block);
    if (mqb::host::masked_metadata(masked) != masked) std::abort();
    mqb::state::metadata_walk before{block};
    mqb::state::metadata_walk after{masked};
    while (const auto original = before.next()) {
        const auto shown = after.next();
        if (!shown || shown->key != original->key) std::abort();
        if (shown->key == "cookie" && shown->value != "***") std::abort();
    }
    return 0;
}
