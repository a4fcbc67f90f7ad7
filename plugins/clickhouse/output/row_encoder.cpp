#include "row_encoder.hpp"

#include "types/value_writer.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::clickhouse {

namespace {

constexpr std::string_view debezium_placeholder = "__debezium_unavailable_value";

// Such a message has only a key, so its row would consist of defaults.
void refuse_deletion(sdk::message_view message) {
    constexpr std::string_view advice = " cannot be inserted; filter it out, or record it with the option columns";
    if (message.is_null()) throw sdk::rejected("a tombstone", advice);
    for (const sdk::metadata_entry entry : message.metadata()) {
        if (entry.value() != "delete" && entry.value() != "truncate") continue;
        const std::string_view key = entry.key();
        if (key == "postgres.operation" || key == "mysql.operation" || key == "mongodb.operation")
            throw sdk::rejected("a captured ", entry.value(), advice);
    }
}

bool is_container(type_kind kind) {
    return kind == type_kind::array || kind == type_kind::map || kind == type_kind::tuple || kind == type_kind::json;
}

// Whether a text quotes a token that reads this field or a part of it.
bool names_payload_field(std::string_view text, std::string_view field) {
    const auto has_token = [&](char next) { return text.find(sdk::join("${payload:", field, next)) != std::string_view::npos; };
    return std::ranges::any_of(std::string_view("}. |"), has_token);
}

// Name, type and kind of default.
std::vector<sdk::json_value> described_column(std::string_view line) {
    try {
        sdk::json_value fields = sdk::parse_json(line, {.bytes = line.size()});
        if (fields.items.size() >= 3) return std::move(fields.items);
    } catch (const sdk::json_error&) {}
    throw sdk::retry_later("the server's description of a column is malformed: ", sdk::broker::quoted(line));
}

}  // namespace

row_encoder::row_encoder(sdk::host_ref host, const config& settings, std::string_view description, std::string_view server_zone)
    : host_(host), settings_(settings) {
    rendered_.kind = sdk::json_kind::text;
    std::string names;
    std::string types;
    while (!description.empty()) {
        const std::vector<sdk::json_value> fields = described_column(take_until(description, '\n'));
        const std::string& name = fields[0].text;
        const std::string& default_kind = fields[2].text;
        const auto mapping = settings.columns.find(name);
        const bool is_mapped = mapping != settings.columns.end();
        if (default_kind == "MATERIALIZED" || default_kind == "ALIAS" || (!settings.columns.empty() && !is_mapped)) continue;

        column added{name, {}, parse_type(fields[1].text, server_zone), is_mapped ? &mapping->second : nullptr, !default_kind.empty()};
        if (!added.type.is_fully_checked())
            host.warn(sdk::join("column \"", name, "\": values of the type ", added.type.name,
                                " are not checked, so the server may change them"));
        sdk::append_json_text(added.json_key, name);
        const std::string_view separator = columns_.empty() ? "" : ",";
        names += sdk::join(separator, quoted_name(name));
        types += sdk::join(separator, R"({"name":)", added.json_key, R"(,"type":)");
        sdk::append_json_text(types, fields[1].text);
        types += '}';
        added.json_key += ':';
        indexes_[name] = columns_.size();
        columns_.push_back(std::move(added));
    }
    for (const auto& [name, source] : settings.columns)
        if (!indexes_.contains(name))
            throw sdk::retry_later("columns: the table ", settings.table, " has no writable column \"", name, '"');
    if (columns_.empty()) throw sdk::retry_later("the server has described no columns of the table ", settings.table);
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
    refuse_deletion(message);
    const sdk::json_value& payload = reader_.read(message.text());
    if (!payload.is(sdk::json_kind::object)) throw sdk::rejected("the payload is not a JSON object; set columns to store other payloads");
    std::size_t matches = 0;
    for (const sdk::json_member& field : payload.members) {
        if (const column* const target = find_column(field.name, matches)) {
            append_field(body, *target, field.value);
            ++matches;
        } else if (!settings_.skip_unknown_fields) {
            throw sdk::rejected("the table ", settings_.table, " has no writable column ", sdk::broker::quoted(field.name),
                                "; add it, or set skip_unknown_fields");
        }
    }
    if (matches == 0) throw sdk::rejected("no field of the payload is a column of the table ", settings_.table);
    for (const std::string& name : unchanged_fields(message))
        if (indexes_.contains(name) && payload.find(name) == nullptr) has_lost_cell_ = true;
    return matches == payload.members.size();
}

void row_encoder::append_mapped_field(std::string& body, const column& target, sdk::message_view message) {
    const auto refusal = [&target](const auto&... reason) { return sdk::rejected("column \"", target.name, "\": ", reason...); };
    const sdk::template_field tokens{target.source->number};
    if (!tokens) {
        rendered_.text = std::string_view(*target.source);
    } else if (!host_.render(tokens, message.raw(), rendered_.text)) {
        const std::string reason = host_.why_not_rendered(tokens, message.raw());
        const bool is_missing = reason.ends_with("} has no value") || message.is_null();
        if (!is_missing) throw refusal(reason);
        for (const std::string& name : unchanged_fields(message))
            if (names_payload_field(reason, name)) has_lost_cell_ = true;
        if (target.type.is_nullable) return append_field(body, target, {});
        if (target.has_default || settings_.null_as_default) return;
        throw refusal(reason, "; make the column Nullable, give it a DEFAULT, or set null_as_default");
    }
    const sdk::json_value* value = &rendered_;
    try {
        if (is_container(target.type.kind)) value = &reader_.read(rendered_.text);
    } catch (const sdk::failure&) { throw refusal(sdk::broker::quoted(rendered_.text), " is not JSON"); }
    append_field(body, target, *value);
}

void row_encoder::append_field(std::string& body, const column& target, const sdk::json_value& value) {
    if (value.text == debezium_placeholder) has_lost_cell_ = true;
    if (value.is(sdk::json_kind::null) && !target.type.is_nullable && settings_.null_as_default) return;
    if (body.back() != '{') body += ',';
    body += target.json_key;
    append_value(body, target.name, target.type, value, settings_.allow_precision_loss ? excess_digits::drop : excess_digits::reject);
}

}  // namespace mqb::clickhouse
