#include "row_format.hpp"

#include "dialects/dialects.hpp"
#include "dialects/logical_types.hpp"
#include "table_metadata.hpp"
#include "types/notation.hpp"

namespace mqb::sqlx::events {

namespace {

// No field is required, because a delete or an update can omit columns.
types::field captured_row_type(const table_definition& table, server_kind server, timestamp_format timestamps) {
    const dialect& language = server == server_kind::postgres ? postgres_dialect() : mariadb_dialect();
    std::vector<types::field> members;
    members.reserve(table.columns.size());
    for (const column_definition& column : table.columns)
        members.push_back({column.name, payload_type_of(language, column.resolved_type(), timestamps == timestamp_format::rfc3339)});
    return types::object_of(std::move(members));
}

}  // namespace

void add_plain_log_message(message_writer& writer, std::string_view prefix, std::string_view content, const log_position& position) {
    sdk::metadata_block& metadata = writer.begin_log_message(position);
    metadata.text("postgres.operation", "message").text("postgres.prefix", prefix).text("postgres.lsn", position.text);
    if (writer.settings().transaction_id && position.transaction != 0)
        metadata.text("postgres.transaction", std::to_string(position.transaction));
    writer.push({.position = position}, message_part::row, content.empty() ? "" : content);
}

row_format::row_format(std::shared_ptr<message_writer> writer, table_definition definition)
    : table_encoder(std::move(definition)), writer_(std::move(writer)), settings_(writer_->settings()),
      names_(writer_->stream().server == server_kind::postgres ? metadata_names{"postgres.", "postgres.lsn"}
                                                               : metadata_names{"mysql.", "mysql.gtid"}),
      key_(table().key) {
    std::ranges::sort(key_);
    table_metadata_.text(names_.prefix + "schema", table().schema).text(names_.prefix + "table", table().name);
    if (!table().root_name.empty())
        table_metadata_.text(names_.prefix + "root_schema", table().root_schema).text(names_.prefix + "root_table", table().root_name);
    table_metadata_.append(table_metadata(settings_, writer_->stream(), table()).view());
    if (!settings_.source_types) return;
    row_type_ = captured_row_type(table(), writer_->stream().server, settings_.timestamps);
    notation_ = types::notation_of(row_type_);
}

void row_format::add(const change& event) {
    if (event.what == operation::alter) {
        begin_message(event, event.what, {});
        return writer_->push(event, message_part::row, "{}");
    }
    if (event.what == operation::truncate)
        add_truncate(event);
    else if (event.what == operation::remove)
        add_removal(event);
    else
        add_new_row(event);
}

void row_format::add_truncate(const change& event) {
    if (!writer_->admits_truncate(table())) return;
    sdk::metadata_block& metadata = begin_message(event, operation::truncate, {});
    if (!table().root_name.empty()) metadata.text(names_.prefix + "partition", "true");
    writer_->push(event, message_part::row, "{}");
}

// Without a key, only the payload can say which row was deleted.
void row_format::add_removal(const change& event) {
    if (settings_.has_delete_events() || key_.empty()) {
        begin_message(event, operation::remove, event.before);
        const bool has_whole_row = event.what == operation::remove && table().has_full_old_rows;
        if (has_whole_row) add_json_nulls(keys::json_nulls, event.before);
        writer_->push(event, message_part::removal, has_whole_row ? encode_row(event.before) : encode_key(event.before));
    }
    if (settings_.has_tombstones() && !key_.empty()) {
        begin_message(event, operation::remove, event.before);
        writer_->push(event, message_part::tombstone);
    }
}

void row_format::add_new_row(const change& event) {
    const bool has_new_key = changes_key(table(), event);
    const bool deletes_old_key = has_new_key && (settings_.split_key_change || settings_.has_tombstones());
    if (deletes_old_key) add_removal(event);
    sdk::metadata_block& metadata = begin_message(event, event.what, event.after);
    if (has_new_key) metadata.text(names_.old_key, encode_key(event.before));
    if (deletes_old_key) metadata.text(names_.old_key_deleted, "true");
    writer_->add_column_names(names_.unchanged, table(), event.unchanged);
    add_json_nulls(keys::json_nulls, event.after);
    const std::string_view payload = encode_row(event.after, event.unchanged);
    if (event.what == operation::read) {
        metadata.text(names_.snapshot, "true");
        writer_->identify_snapshot_row(table(), event, writer_->row_buffer().identity());
    }
    writer_->push(event, message_part::row, payload);
}

sdk::metadata_block& row_format::begin_message(const change& event, operation what, values row) {
    const std::string_view key = key_.empty() || row.empty() ? std::string_view() : encode_key(row);
    sdk::metadata_block& metadata = writer_->begin(table(), what, event.position, key.empty() ? key : writer_->row_buffer().identity());
    metadata.text(names_.operation, operation_name(what)).append(table_metadata_.view()).text(names_.position, event.position.text);
    if (settings_.source_types) add_types(metadata, row);
    if (!key.empty()) metadata.text(names_.key, key).text(broker::keys::key, key);
    if (settings_.transaction_id && what != operation::read) {
        if (writer_->stream().server == server_kind::postgres)
            metadata.text(names_.transaction, std::to_string(event.position.transaction));
        else
            metadata.text(names_.transaction, event.position.text);
    }
    if (what == operation::remove && event.what == operation::update) metadata.text(names_.new_key, encode_key(event.after));
    const bool wants_old_row = settings_.old_row && (what == operation::update || what == operation::remove);
    const bool mirror_needs_old_row = settings_.column_types && key_.empty() && what == operation::update;
    if (wants_old_row || mirror_needs_old_row) add_old_row(metadata, event.before);
    return metadata;
}

void row_format::add_old_row(sdk::metadata_block& metadata, values row) {
    if (!table().has_full_old_rows || row.empty()) {
        writer_->warn_once(sdk::join("old_row: the server does not log the old rows of ", table().schema, '.', table().name,
                                     "; set REPLICA IDENTITY FULL on the table"));
        return;
    }
    const std::string_view json = encode_row(row);
    if (json.size() > max_row_in_metadata)
        throw sdk::bad_config("an old row of ", table().schema, '.', table().name, " exceeds the 15 MiB that metadata can hold; ",
                              settings_.old_row ? "remove old_row" : "add a primary key", ", or set format: debezium");
    metadata.text(names_.old_row, json);
    add_json_nulls(keys::old_json_nulls, row);
}

void row_format::add_types(sdk::metadata_block& metadata, values row) {
    find_json_nulls(row);
    if (json_nulls_.empty()) {
        metadata.text(types::metadata_key, notation_);
        return;
    }
    types::field marked = row_type_;
    for (const std::size_t index : json_nulls_) marked.children[index].is_required = true;
    metadata.text(types::metadata_key, types::notation_of(marked));
}

void row_format::find_json_nulls(values row) {
    json_nulls_.clear();
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (row[i].kind != type::json) continue;
        if (base::trim(row[i].data).starts_with('n')) json_nulls_.push_back(i);
    }
}

void row_format::add_json_nulls(std::string_view name, values row) {
    find_json_nulls(row);
    writer_->add_column_names(name, table(), json_nulls_);
}

std::string_view row_format::encode_key(values row) {
    row_encoder& json = writer_->row_buffer();
    json.clear();
    for (const std::size_t index : key_) json.add(table().columns[index].name, row[index]);
    return json.finish();
}

std::string_view row_format::encode_row(values row, std::span<const std::size_t> omitted) {
    row_encoder& json = writer_->row_buffer();
    json.clear();
    for (std::size_t i = 0; i < row.size(); ++i)
        if (std::ranges::find(omitted, i) == omitted.end()) json.add(table().columns[i].name, row[i]);
    return json.finish();
}

}  // namespace mqb::sqlx::events
