#include "decoder.hpp"

#include <algorithm>

namespace mqb::copybook {

decoder::decoder(std::string_view source, record_settings settings)
    : settings_(std::move(settings)), codec_(settings_), layout_(source, settings_), variants_(layout_, settings_.variants, codec_),
      cursor_(layout_) {
    for (const item* entry : layout_.items()) {
        if (entry->kind == item_kind::choice && !variants_.has_rules(*entry)) require_rules(*entry);
        const bool is_text = entry->usage == storage::display && entry->format.type != category::national_text;
        if (entry->kind == item_kind::field && !is_text) is_all_text_ = false;
    }
}

// The default definition is used only where it leaves out no data.
void decoder::require_rules(const item& entry) const {
    if (entry.is_record_choice() && entry.children[1].redefines.empty())
        throw source_error(entry.line, "the copybook has several level-01 records; choose with `record` or `variants`");
    const item& definition = default_definition(entry);
    const std::size_t end = definition.offset + definition.size * std::max<std::size_t>(definition.max_occurs, 1);
    if (end < entry.offset + entry.size)
        throw source_error(entry.line,
                           sdk::join(first_key(definition), " is shorter than another definition of its bytes; choose with `variants`"));
}

void decoder::convert(std::string_view payload, std::string& json) {
    // The CR of a short line would fall into a field. In a packed number, the same byte is a digit and a sign.
    if (settings_.pad_short_records && is_all_text_ && payload.ends_with('\r')) payload.remove_suffix(1);
    record_ = payload;
    if (settings_.pad_short_records && payload.size() < layout_.root().size) {
        padded_ = payload;
        padded_.resize(layout_.root().size, codec_.space());
        record_ = padded_;
    }
    cursor_.offset = 0;
    json += '{';
    try {
        read_item(layout_.root(), json);
    } catch (const sdk::failure& failure) { throw cursor_.located(failure); }
    json += '}';
    record_ = payload;
    check_remainder();
}

// A record of the full length may have stale bytes after its last table element.
void decoder::check_remainder() const {
    if (record_.size() <= cursor_.offset || record_.size() == layout_.root().size || record_.size() == settings_.record_bytes) return;
    const auto is_padding = [this](char byte) { return byte == codec_.space() || byte == '\0' || byte == '\r' || byte == '\n'; };
    if (std::ranges::all_of(record_.substr(cursor_.offset), is_padding)) return;
    throw sdk::rejected("the record has ", record_.size(), " bytes, but the copybook describes ", cursor_.offset,
                        "; set `record_bytes` if the rest is padding");
}

void decoder::read_item(const item& entry, std::string& json) {
    const bool has_key = !entry.key.empty();
    if (has_key) {
        if (json.back() != '{') json += ',';
        sdk::append_json_text(json, entry.key);
        json += ':';
    }
    if (!entry.is_table()) return read_occurrence(entry, 0, json);

    constexpr std::size_t max_json_size = 64 << 20;
    cursor_.point_at(entry);
    const std::size_t count = entry.counter ? codec_.read_count(entry, cursor_.bytes_of(*entry.counter, record_)) : entry.max_occurs;
    if (has_key) json += '[';
    for (std::size_t occurrence = 0; occurrence < count; ++occurrence) {
        if (has_key && occurrence > 0) json += ',';
        read_occurrence(entry, occurrence, json);
        if (json.size() > max_json_size) throw sdk::rejected("the JSON would be larger than 64 MiB");
    }
    if (has_key) json += ']';
}

void decoder::read_occurrence(const item& entry, std::size_t occurrence, std::string& json) {
    const std::size_t start = cursor_.enter(entry, occurrence);
    const bool has_key = !entry.key.empty();
    switch (entry.kind) {
        case item_kind::field:
            if (start + entry.size > record_.size())
                throw sdk::rejected("the record is too short: it has ", record_.size(), " bytes, and this field needs ",
                                    start + entry.size);
            if (has_key) codec_.append_json(entry, record_.substr(start, entry.size), json);
            break;
        case item_kind::group:
            if (has_key) json += '{';
            for (const item& child : entry.children) read_item(child, json);
            if (has_key) json += '}';
            break;
        case item_kind::choice: read_item(variants_.select(entry, record_, cursor_), json); break;
    }
    cursor_.leave(entry, start);
}

}  // namespace mqb::copybook
