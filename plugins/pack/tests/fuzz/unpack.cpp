// Reads a payload as packed messages of each form. What is wrong is said; of what is not, every message borrows from the payload, and its metadata
// are a block as a message may have one.
#include "plugins/pack/reader.hpp"

#include <cstdint>
#include <cstdlib>

using namespace mqb::packing;

namespace {

bool is_inside(std::string_view part, std::string_view whole) {
    return part.empty() || (part.data() >= whole.data() && part.data() + part.size() <= whole.data() + whole.size());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view all{reinterpret_cast<const char*>(data), size};
    for (const form format : {form::mqb, form::benthos_binary}) {
        reader one;
        const std::string why = one.open(format, all, UINT64_MAX);
        if (!why.empty()) {
            if (one.left() != 0) std::abort();
            continue;
        }
        const std::uint64_t count = one.left();
        if (count > size) std::abort();
        std::uint64_t bytes = 0;
        for (std::uint64_t i = 0; i < count; ++i) {
            const member m = one.next();
            bytes += m.bytes();
            if (!is_inside(m.payload, all) || !is_inside(m.metadata, all) || one.left() != count - i - 1) std::abort();
            mqb::sdk::metadata_block block;
            m.add_metadata(block);
            if (!block.view().is_valid() || (m.is_null() && !m.payload.empty())) std::abort();
        }
        if (bytes > size) std::abort();
        if (count > 0 && one.open(format, all, count - 1).empty()) std::abort();
    }
    return 0;
}
