// What the steps of both sides make of a child's record.
#pragma once

#include "child.hpp"

#include "payload/markers.hpp"

namespace mqb::command {

// Declared types do not outlast a changed payload, unless the child has set them.
template <class Writer>
void add_step_metadata(Writer& target, sdk::message_view original, const record& made) {
    constexpr std::string_view types_key = "mqb.types";
    const sdk::metadata_view metadata = made.metadata ? made.metadata->view() : original.metadata();
    for (const sdk::metadata_entry entry : metadata) {
        if (entry.key() == types_key && (!made.payload || *made.payload != original.text())) {
            const auto before = original.metadata().get(types_key);
            if (before && before->value() == entry.value()) continue;
        }
        target.entry(entry);
    }
}

inline record unchanged_record(sdk::message_view original) {
    record copy;
    if (!original.is_null()) copy.payload.emplace(original.text());
    if (payload::is_marker(original.raw())) copy.metadata = payload::reshaped_metadata(original.raw());
    return copy;
}

}  // namespace mqb::command
