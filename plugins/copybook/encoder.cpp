#include "encoder.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <strings.h>

#include <utility>

namespace mqb::copybook {

namespace {

bool is_json_object(const item& entry) { return entry.kind == item_kind::group && (!entry.key.empty() || !entry.parent); }

// A null stands for an empty object or array.
void require_container(const sdk::json_value* value, sdk::json_kind kind) {
    if (value && !value->is(kind) && !value->is(sdk::json_kind::null))
        throw sdk::rejected("expected ", sdk::name_of(kind), ", but found ", sdk::name_of(value->kind));
}

}  // namespace

encoder::encoder(std::string_view source, record_settings settings)
    : settings_(std::move(settings)), codec_(settings_), layout_(source, settings_), variants_(layout_, settings_.variants, codec_),
      cursor_(layout_), states_(layout_.items().size()) {
    for (const item* entry : layout_.items()) {
        const item* group = entry->parent;
        if (!group) continue;
        states_[entry->index].has_group_value = group->initial_value || states_[group->index].has_group_value;
        while (group->key.empty() && group->parent) group = group->parent;
        if (!entry->key.empty()) states_[group->index].members.emplace(entry->key, entry->index);
        try {
            if (entry->initial_value) codec_.write_literal(*entry, *entry->initial_value, bytes_at(0, entry->size));
        } catch (const sdk::failure& failure) { throw source_error(entry->line, sdk::join("VALUE: ", failure.what())); }
    }
}

void encoder::convert(std::string_view payload, std::string& record) {
    if (std::exchange(is_first_, false) && !layout_.root().source_warning.empty()) warn(layout_.root().source_warning);
    const sdk::json_value& object = reader_.read(payload);
    if (!object.is(sdk::json_kind::object)) throw sdk::rejected("the payload must be a JSON object, but is ", sdk::name_of(object.kind));
    record_.clear();
    definitions_.clear();
    try {
        cursor_.offset = 0;
        write_occurrence(layout_.root(), 0, &object);
        record_.resize(cursor_.offset, codec_.space());
        cursor_.offset = 0;
        std::size_t next_definition = 0;
        if (!settings_.variants.empty()) check_variants(layout_.root(), next_definition);
    } catch (const sdk::failure& failure) { throw cursor_.located(failure); }
    const std::size_t size = settings_.record_bytes.value_or(record_.size());
    if (record_.size() > size) throw sdk::rejected("the record has ", record_.size(), " bytes, but `record_bytes` is ", size);
    record = record_;
    record.resize(size, codec_.space());
}

std::span<char> encoder::bytes_at(std::size_t offset, std::size_t size) {
    if (record_.size() < offset + size) record_.resize(offset + size, codec_.space());
    return {record_.data() + offset, size};
}

void encoder::collect_members(const item& group, const sdk::json_value* object) {
    require_container(object, sdk::json_kind::object);
    const auto& members = states_[group.index].members;
    for (const auto& [key, index] : members) states_[index].value = nullptr;
    if (!object) return;
    const bool ignores_unknown = settings_.on_unknown_field == unknown_field_policy::ignore;
    for (const sdk::json_member& member : object->members) {
        const auto known = members.find(member.name);
        if (known != members.end())
            states_[known->second].value = &member.value;
        else if (!ignores_unknown)
            throw sdk::rejected("the copybook has no field ", sdk::broker::quoted(member.name),
                                " here; rename or remove the key, or set on_unknown_field: ignore");
    }
    if (ignores_unknown && !has_reported_keys_ && !object->members.empty()) report_ignored_keys(group, *object);
}

void encoder::report_ignored_keys(const item& group, const sdk::json_value& object) {
    bool has_known_key = false;
    for (const auto& [key, index] : states_[group.index].members) {
        if (states_[index].value) {
            has_known_key = true;
            continue;
        }
        for (const sdk::json_member& member : object.members) {
            if (member.name.size() != key.size() || strncasecmp(member.name.data(), key.data(), key.size()) != 0) continue;
            has_reported_keys_ = true;
            return warn(sdk::join("the key ", sdk::broker::quoted(member.name), " is ignored, because the field is spelled ", key));
        }
    }
    if (has_known_key) return;
    has_reported_keys_ = true;
    warn(sdk::join("no key of an object is in the copybook, so only defaults are written; its first key is ",
                   sdk::broker::quoted(object.members.front().name)));
}

void encoder::write_item(const item& entry) {
    const sdk::json_value* const value = states_[entry.index].value;
    if (entry.is_table()) return write_table(entry, value);
    write_occurrence(entry, 0, value);
}

void encoder::write_table(const item& table, const sdk::json_value* array) {
    cursor_.point_at(table);
    require_container(array, sdk::json_kind::array);
    const std::size_t given = array ? array->items.size() : 0;
    const bool is_filler = table.key.empty();
    if (given > table.max_occurs || (given < table.min_occurs && !is_filler))
        throw sdk::rejected("an array of ", given, " elements does not fit in a table of ", table.min_occurs, " to ", table.max_occurs);
    if (table.counter) set_counter(table, std::max(given, table.min_occurs));
    const std::size_t count = occurrences_of(table);
    if (table.counter && count != given && !is_filler)
        throw sdk::rejected("the array has ", given, " elements, but ", table.counter->name, " is ", count);
    for (std::size_t occurrence = 0; occurrence < count; ++occurrence)
        write_occurrence(table, occurrence, occurrence < given ? &array->items[occurrence] : nullptr);
    if (settings_.variable_tables == table_storage::padded) cursor_.skip_unused(table, count);
}

// A counter that the JSON or another table has set is left as it is.
void encoder::set_counter(const item& table, std::size_t count) {
    const item& counter = *table.counter;
    if (!std::exchange(states_[counter.index].is_unset, false)) return;
    codec_.write_number(counter, sdk::join(count), bytes_at(cursor_.offset_of(counter), counter.size));
}

std::size_t encoder::occurrences_of(const item& entry) {
    if (entry.counter) return codec_.read_count(entry, cursor_.bytes_of(*entry.counter, record_));
    return std::max<std::size_t>(entry.max_occurs, 1);
}

void encoder::write_occurrence(const item& entry, std::size_t occurrence, const sdk::json_value* value) {
    const std::size_t start = cursor_.enter(entry, occurrence);
    for (const item* field : entry.control_fields) states_[field->index].is_unset = field == &entry && !value;
    if (entry.initial_value) codec_.write_literal(entry, *entry.initial_value, bytes_at(start, entry.size));
    switch (entry.kind) {
        case item_kind::field: {
            const std::span<char> bytes = bytes_at(start, entry.size);
            if (value)
                codec_.write_json(entry, *value, bytes);
            else if (!entry.initial_value && !states_[entry.index].has_group_value)
                codec_.write_default(entry, bytes);
            break;
        }
        case item_kind::group:
            if (is_json_object(entry)) collect_members(entry, value);
            for (const item& child : entry.children) write_item(child);
            break;
        case item_kind::choice:
            definitions_.push_back(&given_definition(entry));
            write_item(*definitions_.back());
            break;
    }
    cursor_.leave(entry, start);
}

std::string_view encoder::given_key(const item& entry) const {
    if (!entry.key.empty()) return states_[entry.index].value ? std::string_view(entry.key) : std::string_view();
    for (const item& child : entry.children) {
        if (const std::string_view key = given_key(child); !key.empty()) return key;
    }
    return {};
}

const item& encoder::given_definition(const item& choice) const {
    const item* given = nullptr;
    for (const item& definition : choice.children) {
        if (given_key(definition).empty()) continue;
        if (given)
            throw sdk::rejected(given_key(*given), " and ", given_key(definition), " share their bytes, so only one of them can be given");
        given = &definition;
    }
    return given ? *given : choice.children.front();
}

// Walks the finished record, because a rule can test a field that follows its area.
void encoder::check_variants(const item& entry, std::size_t& next_definition) {
    const std::size_t count = occurrences_of(entry);
    for (std::size_t occurrence = 0; occurrence < count; ++occurrence) {
        const std::size_t start = cursor_.enter(entry, occurrence);
        if (entry.kind == item_kind::choice) {
            const item& written = *definitions_.at(next_definition++);
            const item& selected = variants_.has_rules(entry) ? variants_.select(entry, record_, cursor_) : written;
            if (&selected != &written)
                throw sdk::rejected("the record has ", first_key(written), ", but `variants` selects ", first_key(selected));
            check_variants(written, next_definition);
        } else {
            for (const item& child : entry.children) check_variants(child, next_definition);
        }
        cursor_.leave(entry, start);
    }
    if (settings_.variable_tables == table_storage::padded) cursor_.skip_unused(entry, count);
}

}  // namespace mqb::copybook
