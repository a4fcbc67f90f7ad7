#include "table_mapper.hpp"

#include "drivers/mariadb_errors.hpp"

#include <mqb/sdk/broker/start_position.hpp>
#include <mqb/sdk/broker/url.hpp>

#include <chrono>

namespace mqb::sqlx {

namespace {

void append_array_literal(std::string& to, std::string_view json, std::size_t depth) {
    constexpr std::size_t max_dimensions = 6;
    if (depth >= max_dimensions) throw sdk::rejected("an array has more than 6 dimensions");
    json_fields reader;
    to += '{';
    for (const json_field& element : reader.read(json)) {
        if (to.back() != '{') to += ',';
        if (element.raw.starts_with('[')) {
            append_array_literal(to, element.raw, depth + 1);
        } else if (element.parsed.is_null()) {
            to += "NULL";
        } else {
            to += '"';
            for (const char c : element.parsed.data) to.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
            to += '"';
        }
    }
    to += '}';
}

// MariaDB accepts no UTC offset. Nothing: the text has none, or is invalid.
std::optional<std::string> as_utc_datetime(std::string_view text) {
    std::string written(text);
    if (written.size() > 10) written[10] = 'T';
    const auto time = broker::parse_rfc3339(written);
    if (!time) return {};
    // parse_rfc3339 takes 30 February for a day in March.
    const auto number_at = [text](std::size_t offset, std::size_t size) {
        return broker::number_in<int>(text.substr(offset, size)).value_or(0);
    };
    if (!(std::chrono::year(number_at(0, 4)) / number_at(5, 2) / number_at(8, 2)).ok()) return {};
    std::string out;
    sdk::append_rfc3339(out, *time);
    out.pop_back();
    std::ranges::replace(out, 'T', ' ');
    return out;
}

bool has_no_empty_value(const column& one) {
    if (one.kind == type::text)
        return one.declared_type.starts_with("date") || one.declared_type.starts_with("time") || one.declared_type == "uuid";
    return one.kind != type::binary && one.kind != type::json && !one.declared_type.empty();
}

std::string_view metadata_text(sdk::message_view message, std::string_view key) {
    const auto entry = message.metadata().get(key);
    return entry ? entry->value() : "";
}

}  // namespace

table_mapper::table_mapper(sdk::host_ref host, const config& with, const connection& database, std::function<table_description()> describe)
    : host_(host), config_(with), database_(database), describe_(std::move(describe)) {
    adopt(describe_());
}

std::size_t table_mapper::index_of(std::string_view option, std::string_view name) const {
    const column* const found = table_.find(name);
    if (found == nullptr) throw sdk::bad_config("the table ", table_.sql_name, " has no column ", broker::quoted(name), option);
    return static_cast<std::size_t>(found - table_.columns.data());
}

void table_mapper::adopt(table_description table) {
    table_ = std::move(table);
    shapes_.clear();
    key_.clear();
    cells_.resize(table_.columns.size());
    scratch_.resize(table_.columns.size());
    if (!config_.insert_query.text.empty()) return;
    if (!config_.columns) payload_ = index_of("; set `columns: auto` to write JSON fields to the columns of the same names", "payload");
    if (config_.extra_column) extra_ = index_of(", which extra_column names", *config_.extra_column);
    if (!config_.key) return;
    std::vector<std::string> names;
    for (const std::string& name : config_.key_columns())
        names.push_back(table_.columns[key_.emplace_back(index_of(", which key names", name))].name);
    if (std::ranges::none_of(table_.unique_keys, [&](const auto& unique) { return std::ranges::is_permutation(unique, names); }))
        throw sdk::bad_config("key: the table ", table_.sql_name, " has no primary key or unique index on exactly (", joined(names), ')');
    if (!config_.version_column) return;
    version_ = index_of(", which version_column names", *config_.version_column);
    if (std::ranges::count(key_, *version_) != 0 || version_ == extra_ || table_.columns[*version_].is_generated)
        throw sdk::bad_config("version_column: must not be a column of the key, a generated column or extra_column");
}

// Fields usually come in the order of the columns.
const column* table_mapper::column_for(std::string_view name, std::size_t position) const {
    return position < table_.columns.size() && table_.columns[position].name == name ? &table_.columns[position] : table_.find(name);
}

std::span<const json_field> table_mapper::read_object(std::string_view json) {
    const std::span<const json_field> fields = reader_.read(json);
    if (!reader_.is_object()) throw sdk::rejected("the payload is a JSON array; the `split` middleware makes a message of each element");
    return fields;
}

// A field without a column may belong to one that was added since the table was described.
void table_mapper::notice_new_columns(std::span<const json_field> fields) {
    constexpr std::size_t max_remembered = 256, max_name_size = 64;
    bool has_unknown = false, has_new = false;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        if (column_for(fields[i].name, i) != nullptr || fields[i].name.size() > max_name_size) continue;
        has_unknown = true;
        if (unknown_names_.size() < max_remembered && !unknown_names_.contains(fields[i].name))
            has_new = unknown_names_.emplace(fields[i].name).second;
    }
    if (!has_new && !(has_unknown && described_.is_due(std::chrono::seconds(1)))) return;
    if (table_description current = describe_(); current != table_) adopt(std::move(current));
}

void table_mapper::drop_field(std::string_view name) {
    if (config_.on_unknown_field == "reject")
        throw sdk::rejected("the table ", table_.sql_name, " has no column for the field ", broker::quoted(name));
    if (std::exchange(has_warned_, true)) return;
    host_.warn(sdk::join("the field ", broker::quoted(name), " is dropped because the table ", table_.sql_name,
                         " has no such column; further ones are only counted. Set extra_column to keep them, or on_unknown_field: reject"));
}

value table_mapper::convert(const json_field& field, const column& to, std::string& scratch) const {
    const value given = field.parsed;
    if (given.is_null()) return given;
    if (given.kind == type::text && given.data.empty() && has_no_empty_value(to)) return {};  // an empty CSV cell
    if (const std::string word = to.kind == type::boolean ? lower_case(given.data) : ""; word == "true" || word == "false")
        return {type::boolean, word == "true" ? "true" : "false"};
    if (to.kind == type::json) return {type::json, field.raw};
    if (to.kind == type::text) return {type::text, given.data};
    if (to.kind == type::binary) {
        scratch.clear();
        if (given.kind != type::text || (!given.data.empty() && !broker::decode_base64(given.data, scratch)))
            throw sdk::rejected("the field ", broker::quoted(field.name), " must be a base64 string, because its column is binary");
        return {type::binary, scratch};
    }
    if (to.kind == type::array && field.raw.starts_with('[')) {
        scratch.clear();
        append_array_literal(scratch, field.raw, 0);
        return {type::text, scratch};
    }
    if (to.kind == type::timestamp && database_.language == dialect::mariadb)
        if (auto converted = as_utc_datetime(given.data)) return {type::text, scratch = std::move(*converted)};
    return given;
}

void table_mapper::assign(std::span<const json_field> fields, bool only_key) {
    is_present_.assign(table_.columns.size(), '\0');
    std::string extra;
    bool has_dropped = false;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        const column* const target = column_for(fields[i].name, i);
        const std::size_t at = target != nullptr ? static_cast<std::size_t>(target - table_.columns.data()) : SIZE_MAX;
        if (only_key && at != version_ && std::ranges::find(key_, at) == key_.end()) continue;
        if (target != nullptr && at != extra_) {
            if (target->is_generated) continue;
            cells_[at] = convert(fields[i], *target, scratch_[at]);
            is_present_[at] = 1;
        } else if (extra_) {
            extra += extra.empty() ? '{' : ',';
            append_json_string(extra, fields[i].name);
            extra.append(":").append(fields[i].raw);
        } else {
            drop_field(fields[i].name);
            has_dropped = true;
        }
    }
    if (has_dropped) host_.count("rows_with_lost_cells", 1);
    if (extra_ && !extra.empty()) {
        cells_[*extra_] = {type::json, scratch_[*extra_] = extra + '}'};
        is_present_[*extra_] = 1;
    }
    for (const std::size_t at : key_)
        if (is_present_[at] == 0 || cells_[at].is_null())
            throw sdk::rejected("the message has no value for the key column ", broker::quoted(table_.columns[at].name));
    if (is_present_.find('\1') == std::string::npos)
        throw sdk::rejected("no field of the message matches a column of the table ", table_.sql_name);
}

// A delete needs no version, because a captured one usually has only the key.
void table_mapper::assign_payload(sdk::message_view message, bool only_key) {
    const std::span<const json_field> fields = read_object(message.text());
    notice_new_columns(fields);
    assign(fields, only_key);
    if (version_ && !only_key) require_version();
}

void table_mapper::require_version() const {
    const column& version = table_.columns[*version_];
    if (!has_version()) throw sdk::rejected("the message has no value for the version column ", broker::quoted(version.name));
    if (version.kind == type::text && is_json_number(cells_[*version_].data))
        throw sdk::rejected("the version column ", broker::quoted(version.name),
                            " is text, in which 9 sorts after 10; give it a numeric type");
}

bool table_mapper::map(std::uint64_t ticket, sdk::message_view message, bulk& to) {
    if (payload_) {
        map_payload(ticket, message, to);
        return true;
    }
    const std::string_view operation = metadata_text(message, "postgres.operation");
    if (operation == "truncate") return map_truncate(ticket, message, to);

    if (operation.empty() || key_.empty()) {
        const bool needs_key = operation == "update" || operation == "delete";
        if (needs_key && !std::exchange(has_warned_of_changes_, true))
            host_.warn("captured updates and deletes are inserted as new rows; set `key` to apply them");
        if (!has_warned_of_deletes_ && !key_.empty() && metadata_text(message, "mongodb.operation") == "delete") {
            has_warned_of_deletes_ = true;
            host_.warn(
                "a delete from a MongoDB capture is written as an upsert, so its row stays; to apply deletes, copy the metadata "
                "mongodb.operation to postgres.operation");
        }
        assign_payload(message, false);
        add_row(ticket, action::insert, to);
        return true;
    }

    notice_source_table(message);
    if (operation != "delete") {
        map_new_row(ticket, message, to);
        if (config_.on_truncate == "delete" && !has_warned_of_sources_ && metadata_text(message, "postgres.snapshot").empty())
            truncates_.note_change(metadata_text(message, "postgres.lsn"));
        return true;
    }
    if (config_.on_delete == "ignore") return false;
    assign_payload(message, true);
    add_row(ticket, action::remove, to);
    return true;
}

void table_mapper::map_payload(std::uint64_t ticket, sdk::message_view message, bulk& to) {
    const type kind = table_.columns[*payload_].kind == type::binary ? type::binary : type::text;
    is_present_.assign(table_.columns.size(), '\0');
    is_present_[*payload_] = 1;
    cells_[*payload_] = message.is_null() ? value{} : value{kind, message.text()};
    add_row(ticket, action::insert, to);
}

bool table_mapper::map_truncate(std::uint64_t ticket, sdk::message_view message, bulk& to) {
    if (config_.on_truncate.value_or("reject") == "reject") throw sdk::rejected("the source table was truncated; set on_truncate to delete or ignore");
    if (config_.on_truncate == "ignore") return false;
    if (!metadata_text(message, "postgres.partition").empty()) {
        std::string name = lower_case(table_.sql_name.substr(table_.sql_name.find('.') + 1));
        std::erase_if(name, [](char c) { return c == '"' || c == '`'; });
        const std::string partition = lower_case(metadata_text(message, "postgres.table"));
        // A template may add a prefix or suffix to the name of the partition.
        const bool mirrors_partition = config_.table.has_tokens() ? name.find(partition) != std::string::npos : name == partition;
        if (!mirrors_partition)
            throw sdk::rejected("a partition of the source table was truncated, and its rows cannot be told from the others");
    }
    notice_source_table(message);
    if (!has_warned_of_sources_) truncates_.admit_truncate(metadata_text(message, "postgres.lsn"));
    is_present_.assign(table_.columns.size(), '\0');
    add_row(ticket, action::remove_all, to);
    return true;
}

// For a captured insert or update.
void table_mapper::map_new_row(std::uint64_t ticket, sdk::message_view message, bulk& to) {
    const std::string_view old_key = metadata_text(message, "postgres.old_key");
    // After a separate delete, which may travel in another partition, the old key can already belong to a new row.
    if (!old_key.empty() && config_.on_delete != "ignore" && metadata_text(message, "postgres.old_key_deleted").empty()) {
        const std::span<const json_field> old_fields = read_object(old_key);
        if (names_key(old_fields)) {
            assign(old_fields, true);
            add_row(ticket, action::remove, to);
        }
    }
    assign_payload(message, false);
    // An INSERT that lacks a NOT NULL column fails even if it would end as an update.
    const bool is_complete = metadata_text(message, "postgres.unchanged").empty();
    const bool has_more_than_key = std::cmp_greater(std::ranges::count(is_present_, '\1'), key_.size());
    if (is_complete)
        add_row(ticket, action::insert, to);
    else if (has_more_than_key)
        add_row(ticket, action::update, to);
}

// The partitions of one table count as one source.
void table_mapper::notice_source_table(sdk::message_view message) {
    if (has_warned_of_sources_) return;
    const std::string_view root = metadata_text(message, "postgres.root_table");
    const std::string_view table = root.empty() ? metadata_text(message, "postgres.table") : root;
    const std::string_view schema = metadata_text(message, root.empty() ? "postgres.schema" : "postgres.root_schema");
    if (source_table_.empty()) {
        source_schema_ = schema;
        source_table_ = table;
    }
    if (table.empty() || (table == source_table_ && schema == source_schema_)) return;
    has_warned_of_sources_ = true;
    host_.warn(sdk::join("changes of both ", source_schema_, '.', source_table_, " and ", schema, '.', table, " are applied to the table ",
                         table_.sql_name,
                         ", where they can overwrite or delete each other's rows; capture one table, or use a template in `table`"));
}

// The old key of a captured update identifies a row only if it has all columns of this table's key.
bool table_mapper::names_key(std::span<const json_field> fields) const {
    return std::ranges::all_of(key_, [&](std::size_t at) {
        return std::ranges::any_of(fields, [&](const json_field& field) { return table_.find(field.name) == &table_.columns[at]; });
    });
}

void table_mapper::add_row(std::uint64_t ticket, action what, bulk& to) {
    constexpr std::size_t max_shapes = 256;
    if (version_ && !has_version()) is_present_[*version_] = 0;
    signature_.assign(1, static_cast<char>(what)).append(is_present_);
    auto shape = shapes_.find(signature_);
    if (shape == shapes_.end()) {
        if (shapes_.size() >= max_shapes) shapes_.clear();
        shape = shapes_.emplace(signature_, std::make_shared<const row_shape>(make_shape(what))).first;
    }
    ordered_.clear();
    std::size_t bytes = 0, key_hash = 0;
    for (std::size_t at = 0; at < is_present_.size(); ++at) {
        const bool is_written = what == action::insert || (what == action::update && std::ranges::find(key_, at) == key_.end());
        if (is_present_[at] != 0 && is_written) bytes += ordered_.emplace_back(cells_[at]).data.size();
    }
    if (bytes > database_.max_statement_bytes())
        throw sdk::rejected("the row has ", bytes, " bytes, and the server accepts ", database_.max_statement_bytes());
    for (const std::size_t at : key_) {
        if (what == action::insert) key_hash = (key_hash * 31 + std::hash<std::string_view>{}(cells_[at].data)) | 1;
        if (what == action::update || what == action::remove) ordered_.push_back(cells_[at]);
    }
    if (what != action::insert && has_version()) ordered_.push_back(cells_[*version_]);
    to.add(ticket, shape->second, ordered_, key_hash);
}

// An equal version is applied, because two changes can share a timestamp.
std::string table_mapper::upsert_clause(std::span<const std::string> key, std::span<const std::string> others) const {
    const dialect language = database_.language;
    const std::string version = version_ ? quote(language, table_.columns[*version_].name) : "";
    if (language != dialect::mariadb) {
        if (!version_) return database_.upsert_clause(key, others);
        const std::string stored = language == dialect::postgres ? sdk::join(table_.sql_name, '.', version) : version;
        return sdk::join(database_.upsert_clause(key, others), " WHERE ", stored, " IS NULL OR ", stored, " <= excluded.", version);
    }
    // MariaDB would also update a row that collides on another unique index. Assigning the version does not change the condition.
    std::string clause = " ON DUPLICATE KEY UPDATE " + same_key_assertion(key);
    for (const std::string& name : others) {
        std::string assigned = sdk::join("VALUES(", name, ')');
        if (version_) assigned = sdk::join("IF(", version, " > VALUES(", version, "), ", name, ", ", assigned, ')');
        clause += sdk::join(", ", name, " = ", assigned);
    }
    return clause;
}

row_shape table_mapper::make_shape(action what) const {
    const dialect language = database_.language;
    std::vector<std::string> present, key, others;
    for (const std::size_t at : key_) key.push_back(quote(language, table_.columns[at].name));
    for (std::size_t at = 0; at < is_present_.size(); ++at) {
        if (is_present_[at] == 0) continue;
        present.push_back(quote(language, table_.columns[at].name));
        if (std::ranges::find(key_, at) == key_.end()) others.push_back(present.back());
    }
    if (what == action::insert) {
        const std::string target = sdk::join(table_.sql_name, " (", joined(present), ')');
        if (config_.bulk_copy && key.empty()) return {row_shape::form::copy, sdk::join("COPY ", target, " FROM STDIN")};
        return {row_shape::form::multi,
                sdk::join("INSERT INTO ", target, language == dialect::postgres ? " OVERRIDING SYSTEM VALUE" : "", " VALUES "),
                key.empty() ? "" : upsert_clause(key, others)};
    }
    statement text = database_.sql(what == action::update ? "UPDATE " : "DELETE FROM ");
    text << table_.sql_name;
    for (std::size_t i = 0; i < others.size() && what == action::update; ++i)
        text << (i == 0 ? " SET " : ", ") << others[i] << " = " << value{};
    for (std::size_t i = 0; i < key.size() && what != action::remove_all; ++i)
        text << (i == 0 ? " WHERE " : " AND ") << key[i] << " = " << value{};
    if (has_version()) {
        const std::string version = quote(language, table_.columns[*version_].name);
        text << " AND (" << version << " IS NULL OR " << version << " <= " << value{} << ")";
    }
    return {row_shape::form::single, text.sql};
}

std::string table_mapper::permission_probe() const {
    const auto writable = std::ranges::find(table_.columns, false, &column::is_generated);
    const std::string name = quote(database_.language, (payload_ ? table_.columns[*payload_] : *writable).name);
    const bool is_postgres = database_.language == dialect::postgres;
    return sdk::join("INSERT INTO ", table_.sql_name, " (", name, ')', is_postgres ? " OVERRIDING SYSTEM VALUE" : "", " SELECT NULL",
                     database_.language == dialect::mariadb ? " FROM DUAL" : "", " WHERE 1 = 0");
}

}  // namespace mqb::sqlx
