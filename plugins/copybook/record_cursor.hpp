// The position of a walk through one record, for both reading and writing.
#pragma once

#include "layout.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::copybook {

// Tables move the items in and after them. Entering an item therefore updates the offsets of the control fields within it, and the layout
// admits only control fields whose offset is then right when they are needed.
class record_cursor {
public:
    explicit record_cursor(const layout& record) : offsets_(record.items().size()), occurrences_(record.items().size()) {}

    std::size_t offset = 0;

    // Errors now concern this item as a whole.
    void point_at(const item& entry) noexcept {
        current_ = &entry;
        current_offset_ = offset;
        occurrences_[entry.index].reset();
    }

    // Starts one occurrence and returns its offset.
    std::size_t enter(const item& entry, std::size_t occurrence) noexcept {
        if (entry.kind == item_kind::field) offset = aligned(offset, entry.alignment);
        point_at(entry);
        if (entry.is_table()) occurrences_[entry.index] = occurrence;
        for (const item* field : entry.control_fields) offsets_[field->index] = offset + (field->offset - entry.offset);
        return offset;
    }

    void leave(const item& entry, std::size_t start) noexcept {
        if (entry.kind != item_kind::group && !entry.is_record_choice())
            offset = start + entry.size;
        else if (entry.is_table())
            offset = start + aligned(offset - start, entry.alignment);
    }

    // Moves past the elements of a padded table that follow the first `count`.
    void skip_unused(const item& table, std::size_t count) noexcept {
        if (!table.counter) return;
        if (table.kind == item_kind::field) offset = aligned(offset, table.alignment);
        offset += (table.max_occurs - count) * table.size;
    }

    // The bytes of a control field, or nothing if the record is too short.
    std::string_view bytes_of(const item& field, std::string_view record) const {
        return offset_of(field) + field.size <= record.size() ? record.substr(offset_of(field), field.size) : std::string_view();
    }
    std::size_t offset_of(const item& field) const noexcept { return offsets_[field.index]; }

    // Adds the place to an error, as in "field ITEM[2].PRICE at byte 40: …".
    sdk::failure located(const sdk::failure& failure) const {
        std::string path = current_->kind == item_kind::field && current_->key.empty() ? ".FILLER" : "";
        for (const item* entry = current_; entry; entry = entry->parent) {
            if (entry->key.empty()) continue;
            const std::optional<std::size_t> occurrence = occurrences_[entry->index];
            path = sdk::join('.', entry->key, occurrence ? sdk::join('[', *occurrence, ']') : std::string(), path);
        }
        if (path.empty()) return failure;
        return sdk::rejected("field ", path.substr(1), " at byte ", current_offset_, ": ", failure.what());
    }

private:
    const item* current_ = nullptr;
    std::size_t current_offset_ = 0;
    std::vector<std::size_t> offsets_;  // both by item::index
    std::vector<std::optional<std::size_t>> occurrences_;
};

}  // namespace mqb::copybook
