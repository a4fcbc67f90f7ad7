#include "write_mapper.hpp"

#include "document_id.hpp"
#include "json/text.hpp"

#include "aws/signature.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/uuid_text.hpp>

#include <algorithm>
#include <charconv>

namespace mqb::elasticsearch {

using effect = document_write::effect;

namespace {

// Either fault would fail the whole request.
void check_document_id(std::string_view id) {
    constexpr std::size_t max_bytes = 512;
    if (id.size() > max_bytes) throw sdk::rejected("the document's id has ", id.size(), " bytes, and the limit is ", max_bytes);
    if (!sdk::is_utf8(id)) throw sdk::rejected("the document's id is not UTF-8");
}

// A Debezium event, with or without its schema, whose `after` is `row`.
std::string event_with_row(json::document_pool& json, std::string_view event, std::string_view row) {
    const json::nodes top = children_of(json.read(event));
    const json::node wrapped = member(top, "payload");
    std::string result = "{";
    for (const json::node& field : wrapped.is_object() ? children_of(wrapped) : top) {
        json::begin_member(result, field.name);
        if (field.name == "after")
            result += row.empty() ? "null" : row;
        else
            result += field.raw;
    }
    result += '}';
    return wrapped.is_object() ? sdk::join(R"({"payload":)", result, '}') : result;
}

}  // namespace

write_mapper::write_mapper(sdk::host_ref host, const config& settings, fraction_handler on_fraction)
    : host_(host), config_(settings), id_path_(settings.key.empty() ? "id" : settings.key.c_str()), indexes_(host, "index", settings.index),
      reader_(
          settings.format, [this](const std::string& text) { warn_once(text); },
          changes::event_settings::for_documents(settings.flattened, settings.decode_values)),
      scanner_(id_path_, std::string(std::string_view(settings.version_field)), [this, on_fraction](std::string_view path) {
          if (write_.kind == effect::store) on_fraction(write_.index, path);
      }) {}

void write_mapper::warn_once(const std::string& text) {
    if (warnings_.insert(text).second) host_.warn(text);
}

void write_mapper::render(std::string_view option, const sdk::name_field& field, sdk::message_view message, std::string& text) const {
    if (!field.has_tokens())
        text = std::string_view(field);
    else if (!host_.render({field.number}, message.raw(), text))
        throw sdk::rejected(option, ": ", host_.why_not_rendered({field.number}, message.raw()));
}

const document_write& write_mapper::map(sdk::message_view message) {
    follows_delete_ = change_.action == changes::operation::remove;
    change_ = reader_.read(message);
    if (config_.operation.is_set()) apply_operation_option(message);
    write_.kind = effect_of_change();
    if (write_.kind == effect::none) return write_;
    write_.index = indexes_.of(message);
    if (indexes_.is_templated() && !is_index_name(write_.index)) indexes_.reject(index_name_rule);
    if (!change_.table.empty()) check_source_table(message);
    if (write_.kind != effect::truncate) map_document(message);
    return write_;
}

void write_mapper::apply_operation_option(sdk::message_view message) {
    if (change_.action == changes::operation::tombstone || change_.action == changes::operation::none) return;
    operation_ = std::string_view(config_.operation);
    if (config_.operation.has_tokens() && !host_.render({config_.operation.number}, message.raw(), operation_))
        warn_once("operation: the template has no value for some messages, which are handled as without this option");
    const auto matches = [&](std::string_view value) { return base::equals_ignoring_case(operation_, value); };
    if (std::ranges::any_of(config_.delete_values, matches)) change_.action = changes::operation::remove;
    if (matches("truncate")) change_.action = changes::operation::truncate;
}

effect write_mapper::effect_of_change() {
    if (config_.mirror && change_.table.starts_with("mqb_")) return effect::none;
    if (config_.mode == action::create && change_.action == changes::operation::update)
        throw sdk::rejected("mode: create cannot apply a captured update; set mode: index");
    switch (change_.action) {
        case changes::operation::none: return effect::none;
        case changes::operation::truncate: return admits_truncate() ? effect::truncate : effect::none;
        case changes::operation::tombstone: return admits_tombstone() ? effect::remove : effect::none;
        case changes::operation::remove: return config_.on_delete == "ignore" ? effect::none : effect::remove;
        default: return effect::store;
    }
}

bool write_mapper::admits_tombstone() const {
    if (config_.on_delete) return config_.on_delete == "delete";
    if (config_.format != changes::format::debezium) throw sdk::rejected("the message is a tombstone; set on_delete to delete or ignore");
    // In a compacted topic, only the tombstone may be left. It has no version, and no generated id.
    return !follows_delete_ && !config_.version_field.is_set() && !config_.generate_ids;
}

bool write_mapper::admits_truncate() const {
    const std::string policy = config_.on_truncate.value_or(config_.mirror ? "delete" : "reject");
    if (policy == "reject") throw sdk::rejected("the source table was truncated; set on_truncate to delete or ignore");
    if (policy == "ignore") return false;
    if (config_.version_field.is_set())
        throw sdk::rejected("a truncate has no version, so it cannot be applied with version_field; set on_truncate: ignore");
    if (change_.is_partition_truncate)
        throw sdk::rejected("a partition of the source table was truncated, and its documents cannot be told from the others");
    return true;
}

void write_mapper::check_source_table(sdk::message_view message) {
    constexpr std::size_t max_remembered = 10'000;
    const auto definition = change_.server == changes::origin::mysql ? message.metadata().get("cdc.columns") : std::nullopt;
    if (definition && definition.value().value().find("\"foreign_keys\":") != std::string_view::npos)
        warn_once("a source table has a cascading foreign key; MySQL does not log its changes, so they do not reach the index");

    const std::string_view schema = change_.root_table.empty() ? change_.schema : change_.root_schema;
    const std::string_view table = change_.root_table.empty() ? change_.table : change_.root_table;
    const auto entry = source_tables_.find(write_.index);
    if (entry == source_tables_.end()) {
        if (source_tables_.size() == max_remembered) source_tables_.clear();
        source_tables_.try_emplace(std::string(write_.index), schema, table);
        return;
    }
    const auto& [first_schema, first_table] = entry->second;
    if (first_schema == schema && first_table == table) return;
    if (config_.key.has_tokens() && !config_.mirror) return;  // it may include the table, but a mirror also applies truncates
    if (config_.generate_ids && !config_.mirror) return;
    throw sdk::rejected("changes of several tables would overwrite or delete each other's documents; use a template in `index`",
                        config_.mirror ? "" : " or `key`", " that tells ", first_schema, '.', first_table, " from ", schema, '.', table);
}

void write_mapper::map_document(sdk::message_view message) {
    json_.clear();
    const changes::row_values& values = reader_.values({{}, id_path_});
    const bool needs_payload = write_.kind == effect::store || !config_.key.has_tokens() || !config_.version_field.empty();
    const scanned_document document = needs_payload ? scanner_.scan(values.row) : scanned_document();
    assign_id(message, values, document);
    check_document_id(write_.id);
    if (config_.version_field.is_set()) assign_version(message, document);
    render("routing", config_.routing, message, write_.routing);
    if (config_.routing.is_set() && (write_.routing.empty() || !sdk::is_utf8(write_.routing)))
        throw sdk::rejected("routing: the value is empty or not UTF-8");
    write_.precedes_new_key = change_.is_key_change_delete;
    write_.journal_id.clear();
    if (write_.precedes_new_key) write_.journal_id = journal_id_of(message, write_.id);
    if (write_.kind == effect::remove) return;

    if (change_.server != changes::origin::unknown && !config_.generate_ids && !config_.key.has_tokens()) check_id_source(values);
    check_template("index", config_.index, write_.index, message, values);
    check_template("key", config_.key, write_.id, message, values);
    check_template("routing", config_.routing, write_.routing, message, values);
    const bool is_keyed_by_id_member = config_.key.is_set() ? id_path_ == "_id" : change_.server == changes::origin::mongodb;
    write_.document = is_keyed_by_id_member ? without_id_member(document.line) : document.line;
    write_.unchanged = values.unchanged;
    write_.old_id = old_id_of(values);
    if (write_.old_id == write_.id) write_.old_id.clear();
    check_document_id(write_.old_id);
    write_.deletes_old_id = !write_.old_id.empty() && !change_.is_old_key_deleted && config_.on_delete != "ignore";
    if (!write_.old_id.empty() && !write_.unchanged.empty()) assign_journal_id(message);
}

void write_mapper::assign_journal_id(sdk::message_view message) {
    write_.journal_id = journal_id_of(message, write_.old_id);
    if (!write_.journal_id.empty()) return;
    warn_once(
        "a key change omits unchanged values and has no position, so a repeat can lose them or take those of another row; keep the "
        "metadata cdc.position or Debezium's source.lsn, or set REPLICA IDENTITY FULL on the source table");
}

// Only the source's whole key is known to be unique, and to have its old value in an update.
void write_mapper::check_id_source(const changes::row_values& values) {
    if (config_.key.empty()) {
        if (values.key.empty() && config_.mirror && change_.server != changes::origin::mongodb)
            warn_once(
                "a change has no key, so rows with the same `id` overwrite and delete each other's document; add a primary key, or set "
                "key to a unique column");
        return;
    }
    const std::string id_in_key = id_at_path(json_, values.key, id_path_);
    if (id_in_key == write_.id && json_.try_read(values.key).size() > 1)
        warn_once("key: it is only a part of the source's key, so rows that share it overwrite and delete each other's document");
    if (id_in_key.empty() && values.before.empty() && change_.action == changes::operation::update)
        warn_once(
            "key: it is not in the source's key, so an update that changes it leaves the old document; set old_row: true on the "
            "capture");
}

// Renders the template for what is known of the row before an update.
void write_mapper::check_template(std::string_view option, const sdk::name_field& field, std::string_view current,
                                  sdk::message_view message, const changes::row_values& values) {
    if (!field.has_tokens() || change_.action != changes::operation::update || change_.is_old_key_deleted) return;
    const std::string_view old_key = values.old_key.empty() ? values.key : values.old_key;
    const std::string_view old_row = values.before.empty() ? old_key : values.before;
    mqb_message old_message = message.raw();
    const bool is_event = config_.format == changes::format::debezium;
    const std::string old_event = is_event ? event_with_row(json_, sdk::view(old_message.payload), old_row) : "";
    old_message.payload = sdk::borrowed(is_event ? std::string_view(old_event) : old_row);
    if (host_.render({field.number}, old_message, old_name_) && old_name_ == current) return;
    warn_once(sdk::join(option,
                        ": an update can change the template's value, which leaves the old document; use only columns that never change"));
}

// Only PostgreSQL omits unchanged values. The last character of cdc.position numbers the messages of one change.
std::string write_mapper::journal_id_of(sdk::message_view message, std::string_view old_id) {
    if (change_.server != changes::origin::postgres) return {};
    std::string position(change_.position);
    if (!position.empty()) position.pop_back();
    for (const std::string_view path : {"source.lsn", "payload.source.lsn"})
        if (position.empty() && config_.format == changes::format::debezium)
            position = id_at_path(json_, sdk::view(message.raw().payload), path);
    if (position.empty()) return {};
    return aws::sha256_hex(sdk::join(write_.index, '\n', change_.source, '\n', position, '\n', old_id));
}

// A key that is not a change's may only select a partition. It identifies the document where tombstones delete by it.
std::string write_mapper::id_of_message_key(std::string_view key) {
    const bool is_change = change_.server != changes::origin::unknown || config_.format == changes::format::debezium;
    const bool deletes_by_key = config_.on_delete == "delete";
    if (deletes_by_key && key.empty()) key = reader_.tombstone_key(id_path_);
    return key.empty() || !(is_change || deletes_by_key) ? "" : id_of_key(json_, key);
}

void write_mapper::assign_id(sdk::message_view message, const changes::row_values& values, const scanned_document& document) {
    std::string& id = write_.id;
    write_.has_inferred_id = false;
    write_.has_key = !config_.generate_ids;
    write_.is_change = change_.action != changes::operation::record;
    if (config_.key.has_tokens()) {
        render("key", config_.key, message, id);
        if (id.empty()) throw sdk::rejected("key: the template is empty for this message");
        return;
    }
    const bool is_new = change_.action == changes::operation::record || change_.action == changes::operation::insert;
    id.clear();
    if (config_.generate_ids) {
        if (!is_new) throw sdk::rejected("generate_ids: an update or a delete cannot name its document");
        return;
    }
    if (config_.key.empty()) id += id_of_message_key(values.key);
    const bool reads_field = config_.infer_id || !config_.key.empty();
    const bool has_field = reads_field && document.id;
    if (id.empty() && has_field) {
        id = document.id.value_or("");
        if (id.empty()) id = id_at_path(json_, values.row, id_path_);
        write_.has_inferred_id = is_new && !config_.needs_document_ids();
    }
    if (id.empty() && config_.key.empty() && change_.server == changes::origin::mongodb) id = id_at_path(json_, values.row, "_id");
    if (!id.empty()) return;

    const bool needs_key = !is_new || config_.needs_document_ids();
    if (needs_key && !reads_field) throw sdk::rejected("the document has no id; set key to the field that identifies it");
    if (needs_key || has_field)
        throw sdk::rejected("the document has no id: the field \"", id_path_, "\" is missing, null or empty; `key` selects another");
    write_.has_key = false;
    if (!message.has_id()) return;
    id.resize(sdk::uuid_text_size);
    sdk::put_uuid(id.data(), message.id().data());
}

std::string write_mapper::old_id_of(const changes::row_values& values) {
    if (config_.key.has_tokens()) {
        if (values.old_key.empty() || change_.is_old_key_deleted) return {};
        throw sdk::rejected("key: a template cannot name the old document of a key change; set split_key_change on the capture");
    }
    if (config_.key.empty() && !values.key.empty()) return values.old_key.empty() ? "" : id_of_key(json_, values.old_key);
    if (config_.key.empty() && !config_.infer_id) return {};
    const std::string_view old_row = values.before.empty() ? values.old_key : values.before;
    return old_row.empty() ? "" : id_at_path(json_, old_row, id_path_);
}

void write_mapper::assign_version(sdk::message_view message, const scanned_document& document) {
    std::string& text = write_.version;
    if (config_.version_field.has_tokens())
        render("version_field", config_.version_field, message, text);
    else
        text = document.version.value_or("");
    std::optional<std::int64_t> version = sdk::broker::number_in<std::int64_t>(text);
    if (!version) {
        const base::scanned_time time = base::scan_time(text);
        if (time && time.has_clock) version = time.utc_ticks(9);
    }
    if (version.value_or(-1) < 0)
        throw sdk::rejected(
            "version_field: each message, also a delete, needs an integer from 0 to 2^63-1 or a time from 1970 to 2261, not ",
            sdk::broker::quoted(text));
    text = std::to_string(version.value());
}

// The server refuses `_id` inside a document.
std::string_view write_mapper::without_id_member(std::string_view document) {
    stripped_ = '{';
    for (const json::node& field : json_.read(document)) {
        if (field.name == "_id") continue;
        json::begin_member(stripped_, field.name);
        stripped_ += field.raw;
    }
    stripped_ += '}';
    return stripped_;
}

}  // namespace mqb::elasticsearch
