#include "event_format.hpp"

#include "connect_schema.hpp"
#include "event_types.hpp"
#include "events/json_text.hpp"
#include "events/table_metadata.hpp"

#include <mqb/base/hex.hpp>
#include <mqb/base/utf8.hpp>

namespace mqb::sqlx::events::debezium {

namespace {

void append_code_unit(std::string& to, unsigned unit) {
    if (unit == '\b' || unit == '\f') return append(to, unit == '\b' ? "\\b" : "\\f");
    to += "\\u";
    base::append_hex_number(to, unit, 4, base::letter_case::upper);
}

// Kafka partitions and compacts by the bytes of a key, so its escapes must be those of Connect's JSON library.
void escape_like_connect(std::string& json) {
    constexpr unsigned four_byte_lead = 0xf0;
    if (std::ranges::none_of(sdk::bytes_of(json), [](unsigned byte) { return byte == '\\' || byte >= four_byte_lead; })) return;
    const std::string original = std::exchange(json, {});
    for (std::string_view rest = original; !rest.empty();) {
        std::size_t size = rest[0] == '\\' ? 2 : 1;
        if (rest.starts_with("\\u")) {
            size = 6;
            append_code_unit(json, broker::number_in<unsigned>(rest.substr(2, 4), 16).value());
        } else if (base::utf8_character(rest) == 4) {
            size = 4;
            std::string_view character = rest;
            const char32_t code = base::take_code_point(character);
            append_code_unit(json, base::high_surrogate(code));
            append_code_unit(json, base::low_surrogate(code));
        } else {
            json += rest.substr(0, size);
        }
        rest.remove_prefix(std::min(size, rest.size()));
    }
}

void begin_field(std::string& to, const column_field& field) {
    separate(to);
    append(to, field.name, ':');
}

bool rounds_more(const field_type& chosen, const field_type& usual) {
    if (chosen.kind == encoding::real) return usual.kind != encoding::real;
    return (chosen.kind == encoding::time || chosen.kind == encoding::timestamp) && chosen.scale < usual.scale;
}

// The types of messages cannot describe these encodings.
void warn_of_untyped_encoding(message_writer& writer, encoding kind, const std::string& column) {
    if (kind != encoding::duration && kind != encoding::postgres_bits && kind != encoding::mysql_bits) return;
    const std::string_view form =
        kind == encoding::duration ? "microseconds; set `interval_handling: string` or" : "bytes, the lowest first; set";
    writer.warn_once(sdk::join("an output without `format: debezium` gets ", column, " as ", form, " `format: row` for such an output"));
}

}  // namespace

void add_log_message(message_writer& writer, std::string_view prefix, std::string_view content, const log_position& position) {
    const bool has_schema = writer.settings().connect_schema;
    const field_type binary = field_type_of({"content", "bytea"}, server_kind::postgres, writer.settings());
    const change event{.position = position};
    const auto now_us = static_cast<std::int64_t>(writer.host().wall() / 1000);

    std::string key = sdk::join(has_schema ? log_message_key_prefix() : "", "{\"prefix\":", json_string(prefix), has_schema ? "}}" : "}");
    escape_like_connect(key);
    writer.begin_log_message(position).text(broker::keys::key, key);

    std::string payload = sdk::join(has_schema ? log_message_prefix(binary) : "", R"({"op":"m","ts_ms":)", now_us / 1000);
    source_block(writer.stream(), writer.topic_prefix(), {}).append_to(payload, event, now_us);
    append(payload, R"(,"transaction":null,"message":{"prefix":)", json_string(prefix), R"(,"content":)");
    value_writer(has_schema).append_value(payload, binary, {type::binary, content});
    payload += has_schema ? "}}}" : "}}";
    writer.push(event, message_part::row, payload);
}

event_format::event_format(std::shared_ptr<message_writer> writer, table_definition definition)
    : table_encoder(std::move(definition)), writer_(std::move(writer)), settings_(writer_->settings()),
      source_(writer_->stream(), writer_->topic_prefix(), table()), values_(settings_.connect_schema),
      table_metadata_(table_metadata(settings_, writer_->stream(), table())) {
    const server_kind server = writer_->stream().server;
    for (const column_definition& column : table().columns) fields_.emplace_back(column, server, settings_);
    for (const std::size_t index : table().key) {
        fields_[index].is_key = true;
        if (rounds_more(fields_[index].type, field_type_of(table().columns[index], server, format_settings{})))
            writer_->host().warning("decimal_handling or time_precision can round the key in ", column_name(fields_[index]),
                                    ", so that two rows share a key; their defaults keep it exact");
    }
    table_metadata_.text("__debezium.context.connectorLogicalName", writer_->topic_prefix())
        .text("__debezium.context.taskId", "0")
        .text("__debezium.context.connectorName", connector_name(server))
        .text("__debezium.context.runId", writer_->run_id())
        .text(keys::encodings, encodings_of(fields_));
    if (settings_.source_types)
        table_metadata_.text(types::metadata_key, event_notation(table(), fields_, server, settings_.connect_schema));
    if (settings_.encoding_warnings)
        for (const column_field& field : fields_) warn_of_untyped_encoding(*writer_, field.type.kind, column_name(field));
    if (!settings_.connect_schema) return;
    const std::string_view topic = table_metadata_.view().get(keys::topic).value().value();
    key_prefix_ = types::connect_record_prefix(key_schema(topic, fields_, table().key));
    event_prefix_ = types::connect_record_prefix(event_schema(topic, fields_, server));
    suffix_ = '}';
}

void event_format::add(const change& event) {
    if (event.what == operation::truncate && !writer_->admits_truncate(table())) return;
    if (event.what == operation::remove) {
        add_removal(event);
    } else if (changes_key(table(), event)) {
        add_removal(event);
        add_event(event, operation::insert);
    } else {
        add_event(event, event.what);
    }
}

void event_format::add_removal(const change& event) {
    const bool has_key = !table().key.empty();
    if (settings_.has_delete_events() || !has_key) add_event(event, operation::remove);
    if (!settings_.has_tombstones() || !has_key) return;
    begin_message(event, operation::remove);
    writer_->push(event, message_part::tombstone);
}

void event_format::add_event(const change& event, operation what) {
    constexpr std::string_view codes = "rcudt";
    sdk::metadata_block& metadata = begin_message(event, what);
    std::string& payload = writer_->payload_buffer();
    payload = event_prefix_;

    payload += "{\"before\":";
    const bool has_before = what == operation::remove || (what == operation::update && table().has_full_old_rows);
    if (has_before && !event.before.empty())
        append_before(payload, event.before, metadata);
    else
        payload += "null";

    payload += ",\"after\":";
    if (what == operation::remove || what == operation::truncate)
        payload += "null";
    else
        append_after(payload, event, metadata);

    const auto now_ns = static_cast<std::int64_t>(writer_->host().wall());
    source_.append_to(payload, event, now_ns / 1000);
    append(payload, R"(,"transaction":null,"op":")", codes[static_cast<std::size_t>(what)]);
    append(payload, R"(","ts_ms":)", now_ns / 1'000'000, R"(,"ts_us":)", now_ns / 1000, R"(,"ts_ns":)", now_ns, '}', suffix_);
    writer_->push(event, what == operation::remove ? message_part::removal : message_part::row, payload);
}

sdk::metadata_block& event_format::begin_message(const change& event, operation what) {
    const bool is_removal = what == operation::remove;
    const values row = is_removal ? event.before : event.after;
    key_.clear();
    if (!table().key.empty() && !row.empty()) append_key(key_, row, false);
    sdk::metadata_block& metadata = writer_->begin(table(), what, event.position, key_);
    metadata.append(table_metadata_.view());
    if (what == operation::truncate && !table().root_name.empty()) metadata.text("postgres.partition", "true");
    if (key_.empty()) return metadata.null(broker::keys::key);

    escape_like_connect(key_);
    metadata.text(broker::keys::key, key_.insert(0, key_prefix_).append(suffix_));
    if (what == event.what) return metadata;
    key_.clear();
    append_key(key_, is_removal ? event.after : event.before, true);
    return metadata.text(is_removal ? "__debezium.newkey" : "__debezium.oldkey", key_);
}

// Connect's converter for headers writes a decimal as a number.
void event_format::append_key(std::string& to, values row, bool is_header) {
    to += '{';
    for (const std::size_t index : table().key) {
        const column_field& field = fields_[index];
        if (is_header && field.type.kind == encoding::decimal && is_json_number(row[index].data)) {
            begin_field(to, field);
            to += row[index].data;
        } else {
            append_key_field(to, field, row[index]);
        }
    }
    to += '}';
}

// A substitute can be the key of another row, which a consumer or a compacted topic would then overwrite or delete.
// PostgreSQL treats the same time of day with two offsets as two keys.
void event_format::append_key_field(std::string& to, const column_field& field, value cell) {
    if (cell.is_null()) {
        append_field(to, field, cell);
        return;
    }
    begin_field(to, field);
    const encoding kind = field.type.kind;
    const fidelity required = kind == encoding::zoned_time ? fidelity::exact : fidelity::equivalent;
    if (values_.append_value(to, field.type, cell) <= required) return;
    std::string_view remedy = "format: row";
    if (kind == encoding::decimal || kind == encoding::variable_decimal) remedy = "decimal_handling: string";
    if (kind == encoding::duration) remedy = "interval_handling: string";
    throw sdk::bad_config("Debezium's format cannot hold the key ", broker::quoted(cell.data), " in ", column_name(field),
                          ", so its event could replace another row. The position is kept: set ", remedy, ", or leave the table out");
}

void event_format::append_before(std::string& to, values row, sdk::metadata_block& metadata) {
    row_encoder& exact = writer_->row_buffer();
    exact.clear();
    to += '{';
    for (std::size_t i = 0; i < row.size(); ++i) {
        if (table().has_full_old_rows || fields_[i].is_key) {
            if (append_field(to, fields_[i], row[i]) != fidelity::exact) exact.add(table().columns[i].name, row[i]);
        } else {
            begin_field(to, fields_[i]);
            to += fields_[i].filler;
        }
    }
    to += '}';
    add_exact_values(metadata, keys::exact_before, exact.finish());
}

void event_format::append_after(std::string& to, const change& event, sdk::metadata_block& metadata) {
    const std::size_t start = to.size();
    row_encoder& exact = writer_->row_buffer();
    exact.clear();
    to += '{';
    for (std::size_t i = 0; i < event.after.size(); ++i) {
        if (std::ranges::find(event.unchanged, i) != event.unchanged.end())
            append_unchanged(to, fields_[i]);
        else if (append_field(to, fields_[i], event.after[i]) != fidelity::exact)
            exact.add(table().columns[i].name, event.after[i]);
    }
    to += '}';
    if (event.what == operation::read) writer_->identify_snapshot_row(table(), event, std::string_view(to).substr(start));

    writer_->add_column_names(keys::unchanged, table(), event.unchanged);
    add_exact_values(metadata, keys::exact, exact.finish());
}

void event_format::add_exact_values(sdk::metadata_block& metadata, std::string_view name, std::string_view json) const {
    if (json.size() > max_row_in_metadata)
        throw sdk::bad_config("a row of ", table().schema, '.', table().name,
                              " has more than 15 MiB of values that Debezium's format cannot hold; set format: row");
    if (json != "{}") metadata.text(name, json);
}

void event_format::append_unchanged(std::string& to, const column_field& field) {
    if (field.placeholder.empty()) {
        writer_->warn_once(sdk::join("an event lacks ", column_name(field),
                                     ", because the server did not send the unchanged value; set REPLICA IDENTITY FULL on the table"));
        return;
    }
    begin_field(to, field);
    to += field.placeholder;
}

// A required field can be null in a change that is older than its NOT NULL constraint.
fidelity event_format::append_field(std::string& to, const column_field& field, value cell) {
    begin_field(to, field);
    if (cell.is_null() && (field.is_optional || !settings_.connect_schema)) {
        to += "null";
        return fidelity::exact;
    }
    const fidelity result = cell.is_null() ? fidelity::impossible : values_.append_value(to, field.type, cell);
    if (result <= fidelity::equivalent) return result;
    if (result == fidelity::impossible) to += field.filler;
    writer_->host().count("inexact_values", 1);
    writer_->warn_once(sdk::join("Debezium's format cannot hold a value of ", column_name(field), ", so the event has ",
                                 result == fidelity::impossible ? field.filler : "an approximation",
                                 "; the metadata cdc.exact has the values of the new row"));
    return result;
}

std::string event_format::column_name(const column_field& field) const {
    return sdk::join("the column ", field.name, " of ", table().schema, '.', table().name);
}

}  // namespace mqb::sqlx::events::debezium
