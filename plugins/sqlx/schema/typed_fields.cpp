#include "typed_fields.hpp"

#include "types/message_types.hpp"
#include "types/plain_values.hpp"
#include "types/time_offset.hpp"

#include <mqb/sdk/broker/destination.hpp>

namespace mqb::sqlx::schema {

namespace {

// Fields usually come in the order of their types.
const types::field* member_type(const types::field& root, std::string_view name, std::size_t position) {
    if (root.type.kind == types::type_kind::map) return &root.children.back();
    if (root.type.kind != types::type_kind::object) return nullptr;
    if (position < root.children.size() && root.children[position].name == name) return &root.children[position];
    return root.find(name);
}

// The server would take the time for UTC.
void require_offset(const json_field& field, const types::value_type& declared) {
    if (declared.kind != types::type_kind::timestamp || declared.form != types::encoding::plain) return;
    if (!types::lacks_offset(field.parsed.data)) return;
    throw sdk::rejected("the field '", field.name, "' of type ", declared.name(),
                        " has no offset from UTC; declare it as `timestamp as utc` or `local_timestamp` in a `types` step");
}

// The server would take 240102 for a date.
void require_unit(const json_field& field, const types::value_type& declared) {
    const bool is_temporal = declared.kind >= types::type_kind::date && declared.kind <= types::type_kind::local_timestamp;
    if (!is_temporal || declared.form != types::encoding::plain || !is_json_number(field.raw)) return;
    throw sdk::rejected("the field '", field.name, "' of type ", declared.name(),
                        " is a number without a unit; declare one such as `as ms` or `as days` in a `types` step");
}

// PostgreSQL would take Debezium's microseconds for seconds.
void require_interval_unit(const json_field& field, const types::value_type& declared, const table_description* table) {
    if (table == nullptr || declared != types::value_type{types::type_kind::signed_integer, 64}) return;
    const column* const target = table->find(field.name);
    if (target == nullptr || !target->base_type.starts_with("interval") || !is_json_number(field.raw)) return;
    throw sdk::rejected("the field '", field.name, "' of type int64 is a number without a unit; make it a string such as '5 microseconds'");
}

std::string type_note(std::string_view role, std::string_view name, std::string_view type_name) {
    return sdk::join(" (the ", role, ' ', sdk::broker::quoted(name), " has the type ", type_name, ')');
}

void keep_json_null(json_field& field, const table_description* table) {
    const column* const target = table != nullptr ? table->find(field.name) : nullptr;
    if (target != nullptr && target->kind == type::json) field.parsed = {type::json, "null"};
}

}  // namespace

std::string column_note(const column& target) { return type_note("column", target.name, target.declared_type); }

std::string message_types::field_note(std::string_view column_name, sdk::metadata_view metadata) try {
    const std::shared_ptr<const types::field> root = read(metadata);
    if (!root || column_name.empty()) return {};
    const std::string folded = lower_case(column_name);
    for (const types::field& member : root->children)
        if (lower_case(member.name) == folded) return type_note("field", member.name, member.type.name());
    return {};
} catch (const sdk::failure&) { return {}; }

std::shared_ptr<const types::field> message_types::read(sdk::metadata_view metadata) try {
    const std::string_view notation = types::notation_in(metadata);
    if (notation.empty()) return {};
    return roots_.get(notation, [](std::string_view text) { return types::parse_notation(text, "the metadata mqb.types"); });
} catch (const types::type_error& error) { throw sdk::rejected(error.what()); }

std::span<const json_field> typed_fields::apply(std::span<const json_field> fields, const types::field* root,
                                                const table_description* table) {
    if (root == nullptr) return fields;
    fields_.assign(fields.begin(), fields.end());
    texts_.clear();
    for (std::size_t position = 0; position < fields_.size(); ++position) {
        json_field& field = fields_[position];
        const types::field* const declared = member_type(*root, field.name, position);
        if (declared == nullptr || declared->type.kind == types::type_kind::unknown) continue;
        field.declared = declared;
        if (!field.parsed.is_null()) make_plain(field, table);
    }
    return fields_;
}

std::span<const json_field> typed_fields::apply_to_payload(std::span<const json_field> fields, const types::field* root,
                                                           const table_description* table) {
    if (root == nullptr) return fields;
    apply(fields, root, table);
    for (json_field& field : fields_)
        if (field.parsed.is_null() && field.declared != nullptr && types::has_null_as_value(*field.declared)) keep_json_null(field, table);
    return fields_;
}

void typed_fields::make_plain(json_field& field, const table_description* table) try {
    const types::field& declared = *field.declared;
    require_offset(field, declared.type);
    require_unit(field, declared.type);
    require_interval_unit(field, declared.type, table);
    // Sessions use UTC, so such a time is right with or without its offset.
    if (declared.type.form == types::encoding::utc || !types::has_encodings(declared)) return;
    if (keeps_encoding(field, table)) {
        field.declared = nullptr;
        return;
    }
    decode(field);
    if (field.parsed.is_null()) keep_json_null(field, table);
} catch (const sdk::failure& failed) {
    const column* const target = table != nullptr ? table->find(field.name) : nullptr;
    if (target == nullptr) throw;
    throw sdk::failure(failed.answer, failed.what() + column_note(*target));
}

// Whether the column was made for the encoded value: a number for a count since 1970, or text for hexadecimal digits.
bool typed_fields::keeps_encoding(const json_field& field, const table_description* table) const {
    const column* const target = table != nullptr ? table->find(field.name) : nullptr;
    if (target == nullptr) return false;
    const types::value_type& declared = field.declared->type;
    if (declared.kind == types::type_kind::binary) return target->kind == type::text;
    const bool is_numeric = target->kind == type::integer || (target->kind == type::number && language_.traits.enforces_types);
    return is_numeric && declared.kind != types::type_kind::decimal && is_json_number(field.parsed.data);
}

void typed_fields::decode(json_field& field) try {
    std::string& plain = texts_.emplace_back();
    if (field.declared->type.is_nested())
        types::append_plain(plain, field.raw, types::with_zoned_times_as_text(*field.declared));
    else
        types::append_plain(plain, field.raw, *field.declared);
    const value parsed = sql_value_of(document_.read(plain));
    field.raw = plain;
    field.parsed = {parsed.kind, texts_.emplace_back(parsed.data)};
} catch (const types::type_error& error) { throw sdk::rejected(error.what()); }

}  // namespace mqb::sqlx::schema
