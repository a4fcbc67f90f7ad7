#include "incoming.hpp"

namespace mqb::clickhouse::mirroring {

namespace {

sdk::name_field table_field_of(const config& settings) {
    sdk::name_field field = settings.table_template;
    if (!field.is_set()) field.assign(settings.table.text);
    return field;
}

}  // namespace

incoming::incoming(sdk::host_ref host, const config& settings)
    : settings_(settings), configured_key_(settings.key_columns()), names_(host, "table", table_field_of(settings)),
      reader_(settings.format, [host](const std::string& text) { host.warn(text); },
              {.captured_values = changes::decoding::all, .guesses = changes::guess_policy::reject}) {}

void incoming::read(sdk::message_view message) {
    message_ = message;
    schema_ = nullptr;
    fields_ = nullptr;
    old_fields_ = nullptr;
    message_key_.clear();
    source_ = &undeclared_;
    change_ = &reader_.read(message);
    const auto from_schema = [this](std::string_view) { return source_table::from_connect_schema(change_->columns); };
    if (const std::string_view definition = metadata("cdc.columns"); !definition.empty())
        source_ = definitions_.get(definition, source_table::parse).get();
    else if (!change_->definition.empty())
        source_ = connect_schemas_.get(change_->definition, from_schema).get();
}

std::string_view incoming::metadata(std::string_view key) const {
    const auto entry = message_->metadata().get(key);
    return entry ? entry->value() : std::string_view();
}

// The name of a captured table may have any characters, so only a dot before it ends a database.
table_name incoming::target() {
    const std::string& text = names_.of(*message_);
    const std::size_t captured_at = names_.is_templated() && !table().empty() ? text.rfind(table()) : std::string::npos;
    const std::size_t dot = std::string_view(text).substr(0, captured_at).find('.');
    table_name name{dot == std::string::npos ? "" : text.substr(0, dot), text.substr(dot + 1)};
    if (name.name.empty() || name.name.starts_with("mqb_") || name.database == "system" || !sdk::is_utf8(text))
        names_.reject("is not a valid table name, or is reserved");
    return name;
}

bool incoming::is_removal() const noexcept {
    return change_->action == changes::operation::remove || change_->action == changes::operation::tombstone;
}

std::string_view incoming::sql_type_of(std::string_view column, const stored_table* destination) {
    if (const types::field* const declared = source_->row.find(column))
        return source_->sql_types[static_cast<std::size_t>(declared - source_->row.children.data())];
    const stored_column* const stored = destination != nullptr ? destination->find(column) : nullptr;
    if (stored == nullptr) return {};
    if (stored->type.kind == type_kind::timestamp) return stored->type.scale <= 3 ? "timestamp(3)" : "timestamp";
    if (stored->type.kind == type_kind::date) return "date";
    return stored->type.name;
}

// A value of PostgreSQL's type `json` can have repeated keys.
const sdk::json_value& incoming::read_object(json::tree_reader& reader, std::string_view text) {
    const sdk::json_value& object = reader.read_with_repeated_keys(schema_ != nullptr ? schema_->plain_payload(text, scratch_) : text);
    if (!object.is(sdk::json_kind::object)) throw sdk::rejected("the row is not a JSON object");
    return object;
}

void incoming::decode(const stored_table* destination) try {
    changes::target shape;
    shape.type_of = [this, destination](std::string_view column) { return sql_type_of(column, destination); };
    if (destination != nullptr && destination->key.size() == 1) shape.key_column = destination->key.front();
    values_ = reader_.values(shape);
    const std::string_view notation = settings_.format == changes::format::row ? metadata(types::metadata_key) : "";
    if (!notation.empty()) schema_ = schemas_.get(notation, [](std::string_view text) { return types::schema(text); }).get();
    fields_ = &read_object(row_reader_, values_.row);
    const bool needs_old_row = !configured_key_.empty() && !values_.before.empty();
    const std::string_view old_text = needs_old_row ? values_.before : values_.old_key;
    if (!old_text.empty() && !is_removal() && !change_->is_old_key_deleted) old_fields_ = &read_object(old_reader_, old_text);
    message_key_.clear();
    if (source_->key || values_.key.empty() || change_->action == changes::operation::record) return;
    for (const json::node& member : key_reader_.read(values_.key, "the key")) message_key_.emplace_back(member.name);
} catch (const types::type_error& error) { throw sdk::rejected(error.what()); }

// The types of a message follow its steps. They call MySQL's TINYINT(1) a boolean, although it holds other numbers too.
const types::field* incoming::type_of(std::string_view column, std::size_t likely_index) const {
    const types::field* const declared = member_type(&source_->row, column, likely_index);
    if (schema_ == nullptr) return declared != nullptr ? declared : member_type(change_->row_types, column, likely_index);
    const types::field* const given = member_type(&schema_->root(), column, likely_index);
    if (given == nullptr || given->type.kind == types::type_kind::unknown) return nullptr;
    const bool is_flag = given->type.kind == types::type_kind::boolean && declared != nullptr && declared->type.is_integer();
    return is_flag ? declared : given;
}

const std::vector<std::string>& incoming::key() const {
    if (!configured_key_.empty()) return configured_key_;
    const std::vector<std::string>& names = source_->key ? source_->key.value() : message_key_;
    if (names.empty() && source_->key)
        throw sdk::rejected(
            "the source table has no primary key, which ClickHouse needs to replace and delete rows; add one, or list the "
            "table in the capture's exclude_tables");
    return names;
}

std::vector<new_column> incoming::columns() const {
    if (fields_ == nullptr) return columns_for(&source_->row, {});
    types::field row = types::object_of({});
    for (const sdk::json_member& field : fields_->members) {
        const types::field* const type = type_of(field.name, row.children.size());
        row.children.push_back(type != nullptr ? *type : types::field());
        row.children.back().name = field.name;
    }
    return columns_for(&row, *fields_);
}

}  // namespace mqb::clickhouse::mirroring
