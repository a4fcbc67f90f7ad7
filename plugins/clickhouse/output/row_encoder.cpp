#include "row_encoder.hpp"

#include "types/description.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::clickhouse {

namespace {

constexpr std::string_view debezium_placeholder = "__debezium_unavailable_value";

// A released phrase that ends the host's reason for not rendering a template, after the token. The C ABI reports that reason only as text.
constexpr std::string_view missing_value_phrase = "} has no value";

// Whether a text quotes a token that reads this field or a part of it.
bool names_payload_field(std::string_view text, std::string_view field) {
    const auto has_token = [&](char next) { return text.find(sdk::join("${payload:", field, next)) != std::string_view::npos; };
    return std::ranges::any_of(std::string_view("}. |"), has_token);
}

}  // namespace

row_encoder::row_encoder(sdk::host_ref host, const config& settings, std::string_view description, std::string_view server_zone)
    : host_(host), settings_(settings), key_(settings.key_columns()) {
    rendered_.kind = sdk::json_kind::text;
    std::string names;
    std::string types;
    for (const auto& [name, type, default_kind] : parse_description(description)) {
        const auto mapping = settings.columns.find(name);
        const bool is_mapped = mapping != settings.columns.end();
        if (default_kind == "MATERIALIZED" || default_kind == "ALIAS" || (!settings.columns.empty() && !is_mapped)) continue;

        column added{name,
                     {},
                     parse_type(type, server_zone),
                     is_mapped ? &mapping->second : nullptr,
                     !default_kind.empty(),
                     settings.rules_of(name)};
        if (!added.type.is_fully_checked())
            host.warn(sdk::join("column \"", name, "\": values of the type ", added.type.name,
                                " are not checked, so the server may change them"));
        sdk::append_json_text(added.json_key, name);
        const std::string_view separator = columns_.empty() ? "" : ",";
        names += sdk::join(separator, quoted_name(name));
        types += sdk::join(separator, R"({"name":)", added.json_key, R"(,"type":)");
        sdk::append_json_text(types, type);
        types += '}';
        added.json_key += ':';
        indexes_[name] = columns_.size();
        columns_.push_back(std::move(added));
    }
    for (const auto& [name, source] : settings.columns)
        if (!indexes_.contains(name))
            throw sdk::retry_later("columns: the table ", settings.table.text, " has no writable column \"", name, '"');
    for (const std::string& name : settings.round_columns)
        if (!indexes_.contains(name))
            host.warn(sdk::join("round_columns: the table ", settings.table.text, " has no writable column \"", name, '"'));
    if (columns_.empty()) throw sdk::retry_later("the server has described no columns of the table ", settings.table.text);
    insert_clause_ = sdk::join("INSERT INTO ", settings.quoted_table(), " (", names, ")");
    insert_start_ = sdk::join(insert_clause_, " FORMAT JSON\n", R"({"meta":[)", types, R"(],"data":[)");
}

bool row_encoder::append_row(std::string& body, sdk::message_view message) {
    bool is_complete = true;
    has_lost_cell_ = false;
    body += '{';
    if (settings_.columns.empty())
        is_complete = append_payload_fields(body, message);
    else
        for (const column& target : columns_) append_mapped_field(body, target, message);
    body += '}';
    return is_complete;
}

const row_encoder::column* row_encoder::find_column(std::string_view name, std::size_t likely_index) const {
    if (likely_index < columns_.size() && columns_[likely_index].name == name) return &columns_[likely_index];
    const auto found = indexes_.find(name);
    return found == indexes_.end() ? nullptr : &columns_[found->second];
}

std::vector<std::string> row_encoder::unchanged_fields(sdk::message_view message) {
    std::vector<std::string> names;
    const auto entry = message.metadata().get("postgres.unchanged");
    if (!entry) return names;
    try {
        for (const sdk::json_value& name : names_reader_.read(entry.value().value()).items) names.push_back(name.text);
    } catch (const sdk::failure&) { throw sdk::rejected("the metadata postgres.unchanged is not a JSON array"); }
    return names;
}

bool row_encoder::append_payload_fields(std::string& body, sdk::message_view message) {
    const auto [payload, row_type] = rows_.read(message);
    bool is_complete = true;
    std::size_t matches = 0;
    for (const sdk::json_member& field : payload.members) {
        if (const column* const target = find_column(field.name, matches)) {
            append_field(body, *target, field.value, member_type(row_type, field.name, matches));
            ++matches;
        } else if (field.value.is(sdk::json_kind::null) && settings_.allows_change("add_columns")) {
            continue;  // the column comes with its first value
        } else if (settings_.ignores_unknown_fields()) {
            is_complete = false;
        } else {
            throw sdk::rejected("the table ", settings_.table.text, " has no writable column ", sdk::broker::quoted(field.name),
                                "; add it, or set on_unknown_field: ignore");
        }
    }
    // Rows with the default key would replace each other.
    for (const std::string& name : key_) {
        const sdk::json_value* const value = payload.find(name);
        if (value == nullptr || value->is(sdk::json_kind::null))
            throw sdk::rejected("key: the payload has no value for ", sdk::broker::quoted(name));
    }
    if (matches == 0) throw sdk::rejected("no field of the payload is a column of the table ", settings_.table.text);
    for (const std::string& name : unchanged_fields(message))
        if (indexes_.contains(name) && payload.find(name) == nullptr) has_lost_cell_ = true;
    return is_complete;
}

void row_encoder::append_mapped_field(std::string& body, const column& target, sdk::message_view message) {
    const auto refusal = [&target](const auto&... reason) { return sdk::rejected("column \"", target.name, "\": ", reason...); };
    const sdk::template_field tokens{target.source->number};
    if (!tokens) {
        rendered_.text = std::string_view(*target.source);
    } else if (!host_.render(tokens, message.raw(), rendered_.text)) {
        const std::string reason = host_.why_not_rendered(tokens, message.raw());
        const bool is_missing = reason.ends_with(missing_value_phrase) || message.is_null();
        if (!is_missing) throw refusal(reason);
        for (const std::string& name : unchanged_fields(message))
            if (names_payload_field(reason, name)) has_lost_cell_ = true;
        if (target.type.is_nullable) return append_field(body, target, {});
        if (target.has_default || settings_.null_as_default) return;
        throw refusal(reason, "; make the column Nullable, give it a DEFAULT, or set null_as_default");
    }
    const sdk::json_value* value = &rendered_;
    try {
        if (target.type.is_container()) value = &reader_.read(rendered_.text);
    } catch (const sdk::failure&) { throw refusal(sdk::broker::quoted(rendered_.text), " is not JSON"); }
    append_field(body, target, *value);
}

void row_encoder::append_field(std::string& body, const column& target, const sdk::json_value& value, const types::field* source) {
    if (value.text == debezium_placeholder) has_lost_cell_ = true;
    if (value.is(sdk::json_kind::null) && !target.type.is_nullable && settings_.null_as_default) return;
    if (body.back() != '{') body += ',';
    body += target.json_key;
    const bool has_emptied_null = append_value(body, target.name, target.type, value, source, target.rules);
    if (has_emptied_null) report_emptied_null(target);
}

void row_encoder::report_emptied_null(const column& target) {
    host_.count("nulls_stored_as_empty", 1);
    if (std::exchange(has_reported_nulls_, true)) return;
    host_.warn(sdk::join("column \"", target.name,
                         "\": a null is stored as an empty value, because an Array, Map or Tuple cannot be Nullable; "
                         "set null_as_default to accept that. Such values are counted as nulls_stored_as_empty"));
}

}  // namespace mqb::clickhouse
