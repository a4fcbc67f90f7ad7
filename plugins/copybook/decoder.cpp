#include "decoder.hpp"

#include "record_types.hpp"

#include <mqb/sdk/utf8.hpp>

#include <algorithm>
#include <utility>

namespace mqb::copybook {

namespace {

bool starts_with_descriptor_word(std::string_view bytes) {
    if (bytes.size() <= 4 || bytes[2] != '\0' || bytes[3] != '\0') return false;
    const std::size_t length = std::size_t{256} * static_cast<unsigned char>(bytes[0]) + static_cast<unsigned char>(bytes[1]);
    return length > 4 && length <= bytes.size();
}

}  // namespace

decoder::decoder(std::string_view source, record_settings settings)
    : settings_(std::move(settings)), codec_(settings_), layout_(source, settings_), variants_(layout_, settings_.variants, codec_),
      cursor_(layout_) {
    for (const item* entry : layout_.items()) {
        if (entry->kind == item_kind::choice && !variants_.has_rules(*entry)) require_rules(*entry);
        const bool is_text = entry->usage == storage::display && entry->format.type != category::national_text;
        if (entry->kind == item_kind::field && !is_text) is_all_text_ = false;
    }
    if (settings_.source_types) notation_ = record_notation(layout_, variants_, codec_.floats());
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
    payload_ = payload;
    record_ = payload;
    has_short_table_ = false;
    moved_field_ = nullptr;
    if (std::exchange(is_first_, false) && !layout_.root().source_warning.empty()) warn(layout_.root().source_warning);
    if (!settings_.encoding && !has_seen_ebcdic_) check_default_encoding();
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
    report_multibyte_text();
    check_table_storage();
    check_remainder();
}

// Letters and digits of EBCDIC are all outside ASCII. After one record with such a byte, a record without one is no sign of ASCII.
void decoder::check_default_encoding() {
    if (!codec_.is_ebcdic() || payload_.find_first_not_of(codec_.space()) == std::string_view::npos) return;
    has_seen_ebcdic_ = !std::ranges::all_of(payload_, [](char byte) { return byte >= ' ' && byte <= '~'; });
    if (!has_seen_ebcdic_ && is_all_text_) throw sdk::rejected("the record looks like ASCII, but the default is EBCDIC; set `encoding`");
}

// A record of exactly the right length shows that its writer counted bytes.
void decoder::report_multibyte_text() {
    if (has_reported_multibyte_ || !is_all_text_ || codec_.is_ebcdic()) return;
    if (payload_.size() == cursor_.offset && !settings_.pad_short_records) return;
    if (std::ranges::all_of(payload_, [](unsigned char byte) { return byte < 0x80; }) || !sdk::is_utf8(payload_)) return;
    has_reported_multibyte_ = true;
    warn(
        "a record has multibyte UTF-8 characters, and widths are bytes. Its fields are shifted if the writer counted characters, "
        "or if the input converted it; set `encoding` only on this step");
}

bool decoder::has_blank_remainder() const {
    const auto is_padding = [this](char byte) { return byte == codec_.space() || byte == '\0' || byte == '\r' || byte == '\n'; };
    return payload_.size() <= cursor_.offset || std::ranges::all_of(payload_.substr(cursor_.offset), is_padding);
}

void decoder::check_table_storage() {
    if (!moved_field_ || settings_.variable_tables || record_.size() == cursor_.offset) return;
    const bool loses_data = !has_blank_remainder();
    if (!loses_data && has_reported_tables_) return;
    const std::string problem =
        sdk::join("field ", moved_field_->key,
                  " follows a table that may be padded to its maximum size; set `variable_tables` to `padded` or `compact`");
    if (loses_data) throw sdk::rejected(problem);
    has_reported_tables_ = true;
    warn(problem);
}

// A record of the full length may have stale bytes after its last table element.
void decoder::check_remainder() const {
    if (payload_.size() == layout_.root().size || payload_.size() == settings_.record_bytes || has_blank_remainder()) return;
    throw sdk::rejected("the record has ", payload_.size(), " bytes, but the copybook describes ", cursor_.offset,
                        starts_with_descriptor_word(payload_)
                            ? "; it looks like a block of records, so transfer the file without block descriptor words"
                            : "; set `record_bytes` if the rest is padding");
}

// Only one-byte characters are read from padding. Elsewhere, spaces would pass for a value.
void decoder::read_field(const item& field, std::size_t start, std::string& json) {
    const std::size_t end = start + field.size;
    const auto too_short = [&] {
        return sdk::rejected("the record is too short: it has ", payload_.size(), " bytes, and this field needs ", end);
    };
    if (end > record_.size()) throw too_short();
    if (field.key.empty()) return;
    if (has_short_table_ && !moved_field_) moved_field_ = &field;
    const bool is_national = field.format.type == category::national_text;
    if (end <= payload_.size() || (field.usage == storage::display && !is_national))
        return codec_.append_json(field, record_.substr(start, field.size), json);
    if (start < payload_.size() || !settings_.blank_as_null) throw too_short();
    json += "null";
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
    const std::string_view source = entry.counter && entry.counter->usage == storage::display ? record_ : payload_;
    const std::size_t count = entry.counter ? codec_.read_count(entry, cursor_.bytes_of(*entry.counter, source)) : entry.max_occurs;
    if (has_key) json += '[';
    for (std::size_t occurrence = 0; occurrence < count; ++occurrence) {
        if (has_key && occurrence > 0) json += ',';
        read_occurrence(entry, occurrence, json);
        if (json.size() > max_json_size) throw sdk::rejected("the JSON would be larger than 64 MiB");
    }
    if (has_key) json += ']';
    if (count < entry.max_occurs) has_short_table_ = true;
    if (settings_.variable_tables == table_storage::padded) cursor_.skip_unused(entry, count);
}

void decoder::read_occurrence(const item& entry, std::size_t occurrence, std::string& json) {
    const std::size_t start = cursor_.enter(entry, occurrence);
    const bool has_key = !entry.key.empty();
    switch (entry.kind) {
        case item_kind::field: read_field(entry, start, json); break;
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
