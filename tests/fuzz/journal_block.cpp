// Decodes any bytes as a block of the journal. The entries survive another encoding.
#include "host/state/journal_block.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::state;
    std::vector<journal_entry> entries;
    journal_encoder encoder;
    (void)decode_journal_block({reinterpret_cast<const char*>(data), size}, [&](const journal_entry& entry) {
        if (encoder.is_full()) return;
        entries.push_back(entry);
        encoder.add(entry);
    });
    std::vector<journal_entry> decoded;
    const bool is_valid = decode_journal_block(encoder.take().bytes, [&](const journal_entry& entry) { decoded.push_back(entry); });
    if (!is_valid || decoded != entries) std::abort();
    return 0;
}
