// Reads any bytes as a stored checkpoint. A valid one is the same after it has been written and read again.
#include "sdk/lib/support/checkpoint_record.hpp"

#include "check.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using mqb::support::checkpoint_record;
    checkpoint_record record;
    try {
        record = checkpoint_record::parse(std::string(data, data + size));
    } catch (const mqb::support::damaged_checkpoint&) { return 0; }
    if (!mqb::sdk::is_utf8(record.position)) return 0;
    const checkpoint_record copy = checkpoint_record::parse(record.text());
    check(copy.position == record.position && copy.source.text() == record.source.text());
    return 0;
}
