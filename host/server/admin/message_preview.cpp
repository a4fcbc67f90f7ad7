#include "host/server/admin/message_preview.hpp"

#include "core/text/encoding.hpp"
#include "host/server/admin/credential_mask.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/metadata_entry.hpp"
#include "host/state/utf8.hpp"

#include <mqb/base/utf8.hpp>

#include <boost/json/array.hpp>

namespace mqb::host::admin {

namespace {

void add_payload(const sampled_message& message, std::size_t max_bytes, const scrubber& clean, boost::json::object& to) {
    std::string bytes = clean.clean(*message.payload);
    const bool is_partial = message.size > message.payload->size();
    if (is_partial) bytes.resize(bytes.size() - std::min(bytes.size(), preview_margin));
    const bool is_truncated = is_partial || bytes.size() > max_bytes;
    bytes.resize(std::min(bytes.size(), max_bytes));
    to["truncated"] = is_truncated;
    // The cut may have split a character.
    for (std::size_t dropped = 0; dropped <= std::min<std::size_t>(is_truncated ? 3 : 0, bytes.size()); ++dropped) {
        const std::string text = bytes.substr(0, bytes.size() - dropped);
        if (base::is_utf8(text) && (dropped == 0 || !text.empty())) return void(to["payload"] = text);
    }
    to["payload_base64"] = state::base64(bytes);
}

// A binary value is masked before it is encoded, because base64 has three forms of a secret.
std::string previewed_value(state::metadata_entry entry, const scrubber& clean) {
    const bool is_binary = entry.type == state::metadata_type::bytes || entry.type > state::metadata_type::json;
    if (!is_binary) return state::value_text(entry);
    const std::string bytes = clean.clean(entry.value);
    entry.value = bytes;
    return state::value_text(entry);
}

}  // namespace

boost::json::object preview_of(const sampled_message& message, std::size_t max_bytes, const scrubber& clean) {
    std::string id;
    core::encode_uuid(id, message.id);
    boost::json::object out{{"id", id}, {"size", message.size}, {"truncated", false}};
    if (message.payload)
        add_payload(message, max_bytes, clean, out);
    else
        out["payload"] = nullptr;
    const auto printable = [&](std::string_view text) { return state::storable_text(clean.clean(text), 4096); };
    boost::json::array metadata;
    const std::string masked = masked_metadata(message.metadata);
    state::metadata_walk walk{masked};
    while (const auto entry = walk.next())
        metadata.push_back(boost::json::object{
            {"key", printable(entry->key)}, {"type", state::type_name(*entry)}, {"value", printable(previewed_value(*entry, clean))}});
    out["metadata"] = std::move(metadata);
    return out;
}

boost::json::object preview_of(const state::letter_content& letter, std::size_t max_bytes, const scrubber& clean) {
    constexpr std::size_t max_metadata_bytes = 32 << 10;
    sampled_message message{letter.message_id, 0, std::nullopt, letter.metadata.substr(0, max_metadata_bytes)};
    if (letter.payload) {
        message.size = letter.payload->size();
        message.payload = letter.payload->substr(0, max_bytes + preview_margin);
    }
    return preview_of(message, max_bytes, clean);
}

}  // namespace mqb::host::admin
