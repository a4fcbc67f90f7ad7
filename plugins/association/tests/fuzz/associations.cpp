// Reads any bytes as a QMB configuration file and as the correlation id of a reply. Accepted names and indexes must be valid.
#include "plugins/association/mapping.hpp"
#include "plugins/association/qmb/import/association_file.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::association;
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    for (const qmb::queue_association& one : qmb::parse_association_file(input, "REPLYQ").associations)
        if (!qmb::fault_of_name(one.local, one.is_local_in_messageq).empty() || (one.remote.empty() && !one.is_dynamic)) std::abort();

    mqb::sdk::metadata_block metadata;
    metadata.raw_bytes("id", input);
    mqb_message message{};
    message.metadata = metadata.buffer();
    try {
        const reply_reference found = make_standard_mapping("", "id", {})->read_reply(mqb::sdk::message_view(&message));
        if (found.index.size() != 24 || !input.ends_with(found.index) || found.slot >= 1U << 24U) std::abort();
    } catch (const mqb::sdk::failure&) { return 0; }
    return 0;
}
