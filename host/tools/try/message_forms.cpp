#include "host/tools/try/message_forms.hpp"

#include "host/server/admin/credential_mask.hpp"
#include "host/state/letter_json.hpp"
#include "host/state/metadata_entry.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::host {

namespace {

template <class Filter>
written_message filtered_form(const core::buffer& payload, std::string_view metadata, Filter filter) {
    written_message written;
    if (!payload.is_null()) written.payload = filter(payload.text());
    state::metadata_walk walk{metadata};
    while (auto entry = walk.next()) {
        const std::string value = filter(entry->value);
        entry->value = value;
        if (entry->type == state::metadata_type::text && !base::is_utf8(value)) entry->type = state::metadata_type::bytes;
        written.set({filter(entry->key), state::value_text(*entry), state::type_name(*entry)});
    }
    return written;
}

}  // namespace

written_message written_form(const core::message& message) {
    return filtered_form(message.payload, message.metadata.text(), [](std::string_view text) { return std::string{text}; });
}

written_message masked_form(const core::message& message, const scrubber& secrets) {
    return filtered_form(message.payload, masked_metadata(message.metadata.text()),
                         [&](std::string_view text) { return secrets.clean(text); });
}

}  // namespace mqb::host
