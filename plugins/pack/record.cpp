#include "record.hpp"

#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/utf8.hpp>

namespace mqb::packing {
namespace {

bool crosses(const sdk::metadata_entry& entry, bool is_null) noexcept {
    if (entry.type() >= MQB_META_PRIVATE || entry.key().starts_with(source_prefix)) return false;
    return !is_null || entry.key() != tombstone_key;
}

void append_text(std::string& to, std::string_view text) {
    if (sdk::is_utf8(text)) {
        append_number(to, text.size());
        to += text;
        return;
    }
    std::string repaired;
    sdk::append_as_utf8(text, repaired);
    append_number(to, repaired.size());
    to += repaired;
}

}  // namespace

void append_number(std::string& to, std::uint64_t number) {
    for (; number >= 0x80; number >>= 7) to += static_cast<char>(0x80 | (number & 0x7f));
    to += static_cast<char>(number);
}

std::uint64_t append_metadata(std::string& to, const mqb_message& of) {
    const bool is_null = of.payload.data == nullptr;
    const sdk::metadata_view all(of.metadata);
    std::uint64_t count = is_null ? 1 : 0;
    for (const sdk::metadata_entry& entry : all) count += crosses(entry, is_null) ? 1 : 0;
    append_number(to, count);
    std::string text;
    for (const sdk::metadata_entry& entry : all) {
        if (!crosses(entry, is_null)) continue;
        text.clear();
        sdk::append_text_form(text, entry);
        append_text(to, entry.key());
        append_text(to, text);
    }
    if (is_null) {
        append_text(to, tombstone_key);
        append_text(to, tombstone_value);
    }
    return count;
}

}  // namespace mqb::packing
