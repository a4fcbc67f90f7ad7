// Any reply of a child is either refused as malformed, or has valid metadata and a result for each message.
#include "frames.hpp"
#include "tests/fuzz/check.hpp"

namespace {

void check_records(const std::vector<mqb::command::record>& records) {
    for (const mqb::command::record& one : records)
        check(mqb::sdk::is_utf8(one.error) && (!one.metadata || one.metadata->view().is_valid()));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::sdk::metadata_block metadata;
    metadata.time("time", {}).json("json", "[]");
    std::array<mqb_message, 3> sent{};
    sent[0].metadata = metadata.buffer();
    try {
        const mqb::command::reply parsed = mqb::command::parse_reply({reinterpret_cast<const char*>(data), size}, sent);
        check_records(parsed.batch.records);
        if (!parsed.results) return 0;
        check(parsed.results->size() == sent.size());
        for (const mqb::command::result& one : *parsed.results) check_records(one.records);
    } catch (const mqb::command::malformed_frame&) {}
    return 0;
}
