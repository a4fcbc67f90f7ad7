// Reads bytes as a metadata block, as a plugin does and as core does. Both see the same entries; a block that is valid is the same bytes again when
// it is written entry by entry, and core's edits leave all others as they were.
#include "core/metadata_edit.hpp"

#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/metadata_writer.hpp>

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string>

namespace core = mqb::core;
namespace sdk = mqb::sdk;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const mqb_buffer block{data, size, nullptr};
    const sdk::metadata_view all(block);
    sdk::metadata_block again;
    std::string text;
    for (const sdk::metadata_entry& entry : all) {
        text.clear();
        sdk::append_text_form(text, entry);
        again.entry(entry);
        if (!all.is_valid()) continue;
        const auto last = all.get(entry.key());
        if (!last || last->key() != entry.key()) std::abort();
        core::buffer same;
        same.data = data;
        same.size = size;
        const core::metadata_entry in_core = core::last_entry(same, entry.key());
        if (in_core.type < 0 || !core::has_key(same, entry.key())) std::abort();
    }
    const mqb_buffer written = again.buffer();
    if (written.size > size || (written.size != 0 && std::memcmp(written.data, data, written.size) != 0)) std::abort();
    if (all.is_valid() != (written.size == size)) std::abort();

    core::buffer from;
    from.data = data;
    from.size = size;
    const core::text_edit edits[] = {{"added", "value"}, {"gone"}};
    const core::counted_block made = core::edited(from, edits);
    const core::buffer& after = made.get();
    if (after.is_null()) return 0;
    if (after.size > MQB_META_MAX_SIZE || core::has_key(after, "gone")) std::abort();
    if (all.is_valid() && (core::text_of(after, "added") != "value" || !sdk::metadata_view({after.data, after.size, nullptr}).is_valid()))
        std::abort();
    return 0;
}
