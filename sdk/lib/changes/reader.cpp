#include "reader.hpp"

#include "json/text.hpp"
#include "loose_json.hpp"
#include "markers.hpp"
#include "metadata_types.hpp"
#include "placeholder.hpp"
#include "row_decoder.hpp"
#include "row_schema.hpp"

#include <mqb/sdk/broker/headers.hpp>
#include <mqb/sdk/status.hpp>

namespace mqb::changes {

namespace {

origin origin_of(std::string_view connector) noexcept {
    if (connector == "postgresql") return origin::postgres;
    if (connector == "mysql" || connector == "mariadb") return origin::mysql;
    return connector == "mongodb" ? origin::mongodb : origin::unknown;
}

// Any other name, such as MongoDB's `replace`, comes with a whole new row.
operation captured_operation(std::string_view name) noexcept {
    if (name == "insert") return operation::insert;
    if (name == "delete") return operation::remove;
    if (name == "alter") return operation::none;
    return name == "truncate" ? operation::truncate : operation::update;
}

operation debezium_operation(std::string_view code) {
    if (code == "c" || code == "r") return operation::insert;
    if (code == "u") return operation::update;
    if (code == "d") return operation::remove;
    if (code == "t") return operation::truncate;
    if (code == "m") return operation::none;
    throw sdk::rejected("the Debezium event has the unknown operation \"", excerpt(code), '"');
}

bool is_envelope(const json::nodes& fields) noexcept {
    const auto has_object = [&](std::string_view name) { return member(fields, name).is_object(); };
    return member(fields, "op").is_string() && (has_object("source") || has_object("after") || has_object("before"));
}

bool is_notice(const json::nodes& fields) noexcept {
    const bool is_heartbeat = fields.size() == 1 && fields[0].name == "ts_ms";
    const bool is_transaction_marker = member(fields, "status").exists() && member(fields, "data_collections").exists();
    const bool is_schema_change = member(fields, "source").is_object() && member(fields, "ddl").exists();
    return is_heartbeat || is_transaction_marker || is_schema_change;
}

// A key or a value, without the {schema, payload} that may surround it.
struct connect_record {
    json::node schema, payload;
    json::nodes fields;
};

connect_record unwrap(const json::node& root) {
    json::nodes members = children_of(root);
    const json::node schema = member(members, "schema");
    const json::node payload = member(members, "payload");
    const bool is_wrapped = members.size() == 2 && payload.exists() && (schema.is_object() || schema.raw == "null");
    if (!is_wrapped) return {{}, root, std::move(members)};
    return {schema, payload, children_of(payload)};
}

}  // namespace

class reader::state {
public:
    state(format expected, std::function<void(const std::string&)> warn, event_settings settings)
        : warn_(std::move(warn)), settings_(settings), format_(expected) {}

    const change& read(sdk::message_view message) {
        json_.clear();
        schemas_.trim();
        change_ = {};
        known_ = {};
        payload_ = message.text();
        read_metadata(message.metadata());
        if (is_marker(message))
            change_.action = operation::none;
        else if (sdk::broker::is_tombstone(message))
            change_.action = operation::tombstone;
        else if (format_ == format::debezium)
            read_event();
        if (format_ == format::debezium) read_debezium_headers();
        return change_;
    }

    const row_values& values(const target& table) {
        values_ = {};
        row_ = {};
        before_ = {};
        if (change_.action == operation::truncate || change_.action == operation::none) return values_;
        row_decoder decoder(change_.server, table, settings_, assumptions_);
        if (change_.action == operation::tombstone)
            decode_tombstone(decoder, table.key_column);
        else if (format_ == format::debezium)
            decode_event(decoder);
        else
            take_captured_row(decoder);
        values_.unchanged = row_.unavailable;
        values_.json_nulls = row_.json_nulls;
        values_.old_json_nulls = before_.json_nulls;
        return values_;
    }

    std::string_view tombstone_key(std::string_view column) {
        const target table;
        row_decoder decoder(change_.server, table, settings_, assumptions_);
        tombstone_key_ = decode_key(decoder, message_key_, column);
        return tombstone_key_;
    }

private:
    // The last entry that is named `prefix` + `name`.
    std::string_view entry(std::string_view prefix, std::string_view name) const noexcept {
        for (auto found = metadata_.rbegin(); found != metadata_.rend(); ++found) {
            const std::string_view key = found->key();
            if (key.size() == prefix.size() + name.size() && key.starts_with(prefix) && key.ends_with(name)) return found->value();
        }
        return {};
    }
    std::string_view captured(std::string_view name) const noexcept { return prefix_.empty() ? "" : entry(prefix_, name); }

    void read_metadata(sdk::metadata_view metadata) {
        constexpr std::pair<std::string_view, origin> captures[] = {
            {"postgres.", origin::postgres}, {"mysql.", origin::mysql}, {"mongodb.", origin::mongodb}};
        metadata_.clear();
        message_key_.clear();
        for (const sdk::metadata_entry item : metadata) {
            metadata_.push_back(item);
            if (item.key() == sdk::broker::keys::key) message_key_ = item.as_bytes() ? std::string(item.value()) : sdk::text_form(item);
        }
        if (const std::string_view form = entry("kafka.", "key_form"); form == "null" || form == "bytes") message_key_.clear();
        prefix_ = {};
        for (const auto& [prefix, server] : captures) {
            const std::string_view name = entry(prefix, "operation");
            if (name.empty()) continue;
            prefix_ = prefix;
            change_.server = server;
            change_.action = captured_operation(name);
            break;
        }
        const std::string_view table_prefix = captured("table").empty() ? "cdc." : prefix_;
        change_.schema = entry(table_prefix, "schema");
        change_.table = entry(table_prefix, "table");
        change_.root_schema = captured("root_schema");
        change_.root_table = captured("root_table");
        change_.source = entry("cdc.", "source");
        change_.position = entry("cdc.", "position");
        change_.is_snapshot = !captured("snapshot").empty();
        change_.is_partition_truncate = !entry("postgres.", "partition").empty();
        change_.is_old_key_deleted = !captured("old_key_deleted").empty();
        change_.is_key_change_delete = !captured("new_key").empty();
    }

    void read_debezium_headers() {
        change_.is_key_change_delete = !entry("__debezium.", "newkey").empty();
        change_.is_old_key_deleted = !entry("__debezium.", "oldkey").empty();
        if (change_.server == origin::unknown) change_.server = origin_of(entry("__debezium.", "context.connectorName"));
        if (payload_.empty() && change_.action == operation::none) return;  // `event_` is that of an earlier message
        const bool is_tombstone = change_.action == operation::tombstone;
        known_.is_flattened = change_.action == operation::record || (is_tombstone && settings_.accepts_flattened);
        known_.declared =
            metadata_types_.declared_row(entry("", types::metadata_key), change_.action, !is_tombstone && event_.schema.exists());
        known_.captured = metadata_types_.captured_row(entry("cdc.", "encodings"));
        if (known_.schema == nullptr) known_.source_table = metadata_types_.source_row(entry("cdc.", "columns"));
        if (known_.declared != nullptr) change_.row_types = known_.declared->declaration;
    }

    void read_event() {
        event_ = unwrap(json_.read(payload_, "format: debezium: the payload"));
        if (event_.payload.raw == "null") {
            change_.action = operation::tombstone;
            return;
        }
        if (!event_.payload.is_object()) throw sdk::rejected("format: debezium: the payload is not a JSON object");
        if (is_envelope(event_.fields)) {
            read_envelope();
            return;
        }
        const bool has_schema = event_.schema.is_object();
        const bool has_row = has_schema ? !adopt_schema(false).is_notice : !is_notice(event_.fields);
        if (has_row && !has_schema && !settings_.accepts_flattened)
            throw sdk::rejected(
                "format: debezium: the payload is neither an event with `op` nor a record with `schema` and `payload`; for the rows of "
                "ExtractNewRecordState, set flattened: true");
        change_.action = has_row ? operation::record : operation::none;
        if (has_row) return;
        change_.ddl = member(event_.fields, "ddl").string();
        read_source();
    }

    void read_envelope() {
        const std::string_view code = member(event_.fields, "op").text;
        change_.action = debezium_operation(code);
        change_.is_snapshot = code == "r";
        read_source();
        if (change_.server == origin::mongodb && code == "u" && member(event_.fields, "after").is_null()) {
            assumptions_.report(
                "after",
                "is null, so the update is skipped: its document has been deleted, or capture.mode is not change_streams_update_full");
            change_.action = operation::none;
        }
        if (event_.schema.is_object() && change_.action != operation::none && change_.server != origin::mongodb) adopt_schema(true);
    }

    void read_source() {
        const json::nodes source = children_of(member(event_.fields, "source"));
        if (source.empty()) return;
        change_.server = origin_of(member(source, "connector").text);
        change_.schema = member(source, member(source, "schema").is_string() ? "schema" : "db").string();
        change_.table = member(source, change_.server == origin::mongodb ? "collection" : "table").string();
        if (const std::string_view root = entry("cdc.", "table"); !root.empty() && root != change_.table) {
            change_.root_schema = entry("cdc.", "schema");
            change_.root_table = root;
        }
    }

    const row_schema& adopt_schema(bool has_envelope) {
        const row_schema& schema = schemas_.get(event_.schema, has_envelope, change_.server);
        known_.schema = &schema.row;
        change_.definition = event_.schema.raw;
        change_.columns = schema.columns;
        return schema;
    }

    std::vector<std::string> names_in(std::string_view list) {
        if (list.empty()) return {};
        const json::node array = json_.try_read(list);
        if (!array.is_array()) throw sdk::rejected("the metadata that lists unchanged or null columns is not a JSON array");
        std::vector<std::string> names;
        for (const json::node& name : array) names.emplace_back(name.text);
        return names;
    }

    std::string captured_key() const {
        if (const std::string_view id = captured("document_id"); !id.empty()) return sdk::join(R"({"_id":)", id, '}');
        return captured("key").empty() ? message_key_ : std::string(captured("key"));
    }

    void take_captured_row(row_decoder& decoder) {
        const bool may_be_flattened = warn_ && change_.action == operation::record;
        if (may_be_flattened && placeholders_.is_first_in(payload_)) warn_(std::string(placeholder_watch::warning));
        key_ = captured_key();
        if (key_.starts_with(R"({"schema":{"type":"struct")")) key_ = decode_key(decoder, key_);
        if (key_.starts_with('{') && key_.ends_with('}')) values_.key = key_;
        values_.row = payload_;
        values_.before = captured("old_row");
        values_.old_key = captured("old_key");
        values_.new_key = captured("new_key");
        row_.unavailable = names_in(captured("unchanged"));
        row_.json_nulls = names_in(entry("cdc.", "json_nulls"));
        if (!values_.before.empty()) before_.json_nulls = names_in(entry("cdc.", "old_json_nulls"));
    }

    // Empty unless the key is an object, or a single value and `column` is set.
    std::string decode_key(row_decoder& decoder, std::string_view text, std::string_view column = {}) {
        if (text.empty()) return {};
        const connect_record key = unwrap(read_key(json_, text));
        const bool has_schema = key.schema.is_object();
        row_description known = known_;
        if (has_schema) known.schema = &schemas_.get(key.schema, false, change_.server).row;
        if (key.payload.is_object()) {
            if (format_ == format::row && !has_schema) return std::string(key.payload.raw);
            if (change_.server != origin::mongodb) return decoder.decode_row(key.fields, known, false).json;
            const json::node id = json_.try_read(member(key.fields, "id").text);
            return id.exists() ? sdk::join(R"({"_id":)", id.raw, '}') : "";
        }
        // A binary key, such as Avro or a big-endian integer, would match no row.
        if (column.empty() || !sdk::is_utf8(text) || text.find('\0') != std::string_view::npos) return {};
        std::string json = "{";
        json::begin_member(json, column);
        if (has_schema)
            json += decoder.decode_value(key.payload, *known.schema);
        else if (key.payload.raw == text && (key.payload.is_number() || key.payload.is_string()))
            json += text;
        else
            sdk::append_json_text(json, text);
        return json + '}';
    }

    void decode_tombstone(row_decoder& decoder, std::string_view key_column) {
        key_ = decode_key(decoder, format_ == format::row ? captured_key() : message_key_, key_column);
        if (key_.empty())
            throw sdk::rejected(
                "the tombstone identifies no row: its metadata `key` must be a JSON object, or text for a key of one column");
        new_key_ = decode_key(decoder, json_of_header(entry("__debezium.", "newkey")));
        values_.row = key_;
        values_.key = key_;
        values_.new_key = format_ == format::row ? captured("new_key") : new_key_;
    }

    // MongoDB's connector writes a document as a string of Extended JSON.
    decoded_row decode_image(row_decoder& decoder, std::string_view name) {
        const json::node image = member(event_.fields, name);
        if (image.is_null()) return {};
        if (change_.server == origin::mongodb) {
            std::string document = json_of_document(image.text);
            if (json_.try_read(document).is_object()) return {std::move(document), {}, {}};
        }
        if (!image.is_object()) throw sdk::rejected("`", name, "` of the Debezium event is not an object");
        return decoder.decode_row(children_of(image), known_, !change_.is_snapshot,
                                  exact_values(name == "after" ? "exact" : "exact_before"));
    }

    json::nodes exact_values(std::string_view name) {
        const std::string_view exact = entry("cdc.", name);
        return exact.empty() ? json::nodes() : children_of(json_.read(exact, "the metadata cdc.exact"));
    }

    void decode_event(row_decoder& decoder) {
        key_ = decode_key(decoder, message_key_);
        old_key_ = decode_key(decoder, json_of_header(entry("__debezium.", "oldkey")));
        new_key_ = decode_key(decoder, json_of_header(entry("__debezium.", "newkey")));
        if (change_.action != operation::record) before_ = decode_image(decoder, "before");
        if (change_.action == operation::record) {
            row_ = decoder.decode_row(event_.fields, known_, true, known_.schema == nullptr ? exact_values("exact") : json::nodes());
        } else if (change_.action == operation::remove) {
            // Debezium fills the columns that PostgreSQL did not send with zeros and defaults.
            const bool prefers_key = before_.json.empty() || (change_.server == origin::postgres && !key_.empty());
            row_.json = prefers_key ? key_ : before_.json;
            row_.json_nulls = before_.json_nulls;
            if (row_.json.empty()) throw sdk::rejected("the Debezium delete has neither `before` nor a key");
        } else {
            row_ = decode_image(decoder, "after");
            if (row_.json.empty()) throw sdk::rejected("the Debezium event has no row in `after`");
            // Our captures list the unchanged columns, because not every type has a placeholder.
            if (const std::string_view listed = entry("cdc.", "unchanged"); !listed.empty()) row_.unavailable = names_in(listed);
        }
        if (change_.action == operation::insert && !row_.unavailable.empty() && old_key_.empty())
            throw sdk::rejected("the new row has Debezium's placeholder in \"", excerpt(row_.unavailable.front()),
                                "\", and no old key; set REPLICA IDENTITY FULL on the source table");
        values_ = {row_.json, before_.json, key_, old_key_, new_key_, {}, {}};
    }

    std::function<void(const std::string&)> warn_;
    assumption_log assumptions_{warn_};
    placeholder_watch placeholders_;
    json::document_pool json_;
    row_schema_cache schemas_;
    metadata_types metadata_types_;

    // Set by `read`.
    std::vector<sdk::metadata_entry> metadata_;
    std::string_view payload_;
    std::string_view prefix_;  // of the capture's metadata
    std::string message_key_;
    connect_record event_;
    row_description known_;
    change change_;

    // Set by `values`.
    decoded_row row_, before_;
    std::string key_, old_key_, new_key_;
    row_values values_;

    std::string tombstone_key_;
    event_settings settings_;
    format format_;
};

reader::reader(format expected, std::function<void(const std::string&)> warn, event_settings settings)
    : state_(std::make_unique<state>(expected, std::move(warn), settings)) {}
reader::~reader() = default;

const change& reader::read(sdk::message_view message) { return state_->read(message); }
const row_values& reader::values(const target& table) { return state_->values(table); }
std::string_view reader::tombstone_key(std::string_view column) { return state_->tombstone_key(column); }

}  // namespace mqb::changes
