#include "change_mapper.hpp"

#include "extended_json.hpp"
#include "row_document.hpp"

#include <map>

namespace mqb::mongodb {

namespace {

// Stands for the column of a tombstone's key that is a single value.
constexpr const char* single_key = "mqb:key";

// With $eq, an id cannot act as an operator or a pattern.
document filter_by_id(const document& id) { return {{"_id", document{{"$eq", id["_id"]}}}}; }

bool has_any_field(const document& content, std::span<const std::string> names) {
    bool is_found = false;
    value(content).each([&](std::string_view name, value) { is_found = is_found || std::ranges::find(names, name) != names.end(); });
    return is_found;
}

}  // namespace

change_mapper::change_mapper(sdk::host_ref host, const config& settings, key_change_journal& journal)
    : host_(host), config_(settings), journal_(journal),
      reader_(
          settings.format == form::debezium ? changes::format::debezium : changes::format::row,
          [this](const std::string& text) { warn_once(text); },
          changes::event_settings::for_documents(settings.flattened, settings.decode_values)) {}

void change_mapper::warn_once(const std::string& text) {
    if (warnings_.insert(text).second) host_.warn(text);
}

std::string change_mapper::source_table() const {
    if (!change_.root_table.empty()) return sdk::join(change_.root_schema, '.', change_.root_table);
    return sdk::join(change_.schema, '.', change_.table);
}

bool change_mapper::read(sdk::message_view message) {
    follows_delete_ = change_.action == changes::operation::remove;
    change_ = reader_.read(message);
    if (change_.action == changes::operation::none || (config_.mirror && change_.table.starts_with("mqb_"))) return false;
    check_source(message);
    if (change_.action == changes::operation::tombstone) return admits_tombstone();
    if (change_.action == changes::operation::truncate) return admits_truncate();
    return change_.action != changes::operation::remove || config_.on_delete != "ignore";
}

bool change_mapper::admits_tombstone() const {
    if (config_.on_delete) return config_.on_delete == "delete";
    if (config_.format != form::debezium) throw sdk::rejected("the message is a tombstone; set on_delete to delete or ignore");
    return !follows_delete_;  // in a compacted topic, only the tombstone may be left
}

bool change_mapper::admits_truncate() const {
    const std::string policy = config_.on_truncate.value_or(config_.mirror ? "delete" : "reject");
    if (policy == "reject") throw sdk::rejected("the source table was truncated; set on_truncate to delete or ignore");
    if (policy == "ignore") return false;
    if (change_.is_partition_truncate)
        throw sdk::rejected("a partition of the source table was truncated, and its documents cannot be told from the others");
    return true;
}

void change_mapper::check_source(sdk::message_view message) {
    const auto definition = change_.server == changes::origin::mysql ? message.metadata().get("cdc.columns") : std::nullopt;
    if (definition && definition.value().value().find("\"foreign_keys\":") != std::string_view::npos)
        warn_once("a source table has a cascading foreign key; MySQL does not log its changes, so they do not reach the collection");
}

void change_mapper::check_collection(const std::string& collection) {
    constexpr std::size_t max_remembered = 10'000;
    if (change_.table.empty()) return;
    if (source_tables_.size() == max_remembered) source_tables_.clear();
    const std::string table = source_table();
    const auto [entry, is_new] = source_tables_.try_emplace(collection, table);
    // Earlier runs are not remembered. Of two tables with one name, at least one is outside the usual schema.
    const bool has_usual_schema = change_.schema == (change_.server == changes::origin::postgres ? "public" : config_.database);
    if (is_new && config_.mirror && config_.collection.has_tokens() && !has_usual_schema &&
        collection.find(change_.schema) == std::string::npos)
        warn_once(
            "`collection` omits the source's schema, so tables with one name in two schemas would overwrite each other; add "
            "${metadata:cdc.schema} if the capture has several");
    const std::string& first = entry->second;
    // A template may include the table, but a mirror also applies truncates.
    if (first == table || (config_.key.is(sdk::json_kind::number) && !config_.mirror)) return;
    throw sdk::rejected("changes of several tables would overwrite or delete each other's documents; use a template in `collection`",
                        config_.mirror ? "" : " or `key`", " that tells ", first, " from ", table);
}

// The rows of SQL tables are plain JSON, in which {"$date": …} is data.
document change_mapper::parse(std::string_view json) {
    const bool is_event = config_.format == form::debezium;
    if (is_event && change_.server == changes::origin::mongodb) return document_of_legacy_json(json);
    const bool is_sql = change_.server == changes::origin::postgres || change_.server == changes::origin::mysql;
    return is_event || is_sql ? document_of_row(json_, json) : document::copy_of(parsed_json(json).object());
}

// The order of fields matters in an `_id` and differs between producers, so they are sorted.
document change_mapper::id_of_key(const document& key) const {
    if (config_.key.is(sdk::json_kind::text)) return {{"_id", key[config_.key.text.c_str()]}};
    std::map<std::string_view, value> fields;
    value(key).each([&](std::string_view name, value field) { fields.emplace(name, field); });
    if (fields.empty()) return {};
    if (fields.size() == 1) return {{"_id", fields.begin()->second}};
    document sorted;
    for (const auto& field : fields) sorted.add(field.first, field.second);
    return {{"_id", sorted}};
}

document change_mapper::id_of(sdk::message_view message, const document& row, std::string_view key) {
    constexpr std::uint32_t max_id_bytes = 8 << 10;  // a write repeats it in its filter, and may exceed a document by only 16 KiB
    document id;
    if (const auto number = config_.key.as_integer<std::uint32_t>()) {
        std::string text;
        if (!host_.render({number}, message.raw(), text)) throw sdk::rejected("key: ", host_.why_not_rendered({number}, message.raw()));
        id.add("_id", text);
    } else if (config::is_set(config_.key)) {
        id = id_of_key(row);
    } else if (key.empty() || change_.server == changes::origin::mongodb) {
        id.add("_id", row["_id"]);
    } else {
        id = id_of_key(parse(key));
        if (row["_id"].exists() && id != document{{"_id", row["_id"]}})
            throw sdk::rejected("the field _id differs from the message's key; set the option key, or rename the field");
    }
    if (id.get()->len > max_id_bytes) throw sdk::rejected("the _id exceeds ", max_id_bytes, " bytes");
    if (!id.is_empty() && !id["_id"].is(BSON_TYPE_NULL)) return id;
    if (config::is_set(config_.key)) throw sdk::rejected("key: the change has no \"", config_.key.text, '"');
    throw sdk::rejected("the change has no key and no _id; give the source table a primary key, or set the option key");
}

// Empty if the `_id` does not depend on the key, or the key has not changed.
document change_mapper::old_id_of(std::string_view old_key) {
    if (old_key.empty()) return {};
    if (!config_.key.is(sdk::json_kind::number)) return id_of_key(parse(old_key));
    if (change_.is_old_key_deleted) return {};
    throw sdk::rejected("key: a template cannot name the old document of a key change; set split_key_change on the capture");
}

document change_mapper::deletion_filter(sdk::message_view message, const changes::row_values& values) {
    const document row = parse(values.row);
    const value key = row[single_key];
    const bool is_single_value = change_.action == changes::operation::tombstone && key.exists() && !key.is(BSON_TYPE_REGEX);
    if (!is_single_value || config_.key.is(sdk::json_kind::number)) return filter_by_id(id_of(message, row, values.key));
    if (key.is(BSON_TYPE_UTF8)) return filter_by_id({{"_id", key}});
    // The key 7 does not say whether the id is a number or a string.
    const std::string_view digits = json_.read(values.row).first_child().raw;
    return {{"_id", document{{"$in", document::array({key, digits})}}}};
}

// If the new id exists already, this is a replay, and the old id may belong to another row by now.
document change_mapper::previous_version(const document& id, const document& old_id, const finder& find) const {
    document stored = find(filter_by_id(id));
    if (!stored.is_empty() || old_id.is_empty()) return stored;
    if (moved_table_ == source_table() && old_id == document{{"_id", moved_["_id"]}}) return document::copy_of(moved_);
    return find(filter_by_id(old_id));
}

// Empty unless the event is from Debezium for PostgreSQL. Our own capture reads the omitted values of a key change from its table.
document change_mapper::journal_id_of(sdk::message_view message, value old_id) {
    const bool is_from_debezium = config_.format == form::debezium && change_.source.empty();
    if (!is_from_debezium || change_.server != changes::origin::postgres || !old_id.exists() || message.is_null()) return {};
    json::nodes fields = children_of(json_.try_read(message.text()));
    if (const json::node payload = json::member(fields, "payload"); payload.is_object()) fields = children_of(payload);
    const json::nodes source = children_of(json::member(fields, "source"));
    const json::node position = json::member(source, "lsn");
    if (position.is_null()) return {};
    return {{"collection", collection_}, {"source", json::member(source, "name").string()}, {"lsn", position.text}, {"old_id", old_id}};
}

// The document that has the values which a change omits. The new row of a key change saves it too, because it can overtake the delete.
document change_mapper::unchanged_source(sdk::message_view message, const document& id, const document& old_id,
                                         std::span<const std::string> unchanged, const finder& find) {
    const document entry_id = change_.is_old_key_deleted ? journal_id_of(message, old_id["_id"]) : document();
    if (entry_id.is_empty()) return previous_version(id, old_id, find);
    document saved = journal_.load(entry_id);
    if (has_any_field(saved, unchanged)) return saved;
    document previous = previous_version(id, old_id, find);
    if (!previous.is_empty()) journal_.save(entry_id, previous);
    return previous;
}

std::vector<change_write> change_mapper::replacement_writes(sdk::message_view message, const changes::row_values& values,
                                                            const finder& find) {
    const document row = parse(values.row);
    const document id = id_of(message, row, values.key);
    const bool has_old_field = config_.key.is(sdk::json_kind::text) && !values.before.empty();
    const document old_id = old_id_of(has_old_field ? values.before : values.old_key);
    document replacement = document::copy_of(id);
    std::optional<document> typed;
    if (config_.format != form::debezium) typed = types_.apply(message, values.row, [this](std::string_view json) { return parse(json); });
    value(typed ? *typed : row).each([&](std::string_view name, value field) {
        if (name != "_id") replacement.add(name, field);
    });
    if (!values.unchanged.empty()) {
        const document previous = unchanged_source(message, id, old_id, values.unchanged, find);
        value(previous).each([&](std::string_view name, value field) {
            if (std::ranges::find(values.unchanged, name) != values.unchanged.end()) replacement.add(name, field);
        });
        if (previous.is_empty()) {
            host_.count("rows_with_lost_cells", 1);
            warn_once(
                "an update omits unchanged values, and its document does not exist, so it is stored without them; set REPLICA "
                "IDENTITY FULL on the source table. Further ones are counted as rows_with_lost_cells");
        }
    }
    require_storable(replacement);

    std::vector<change_write> result;
    const bool deletes_old = !old_id.is_empty() && old_id != id && !change_.is_old_key_deleted && config_.on_delete != "ignore";
    if (deletes_old) result.push_back({filter_by_id(old_id)});
    // The delete comes first for the sake of unique indexes, unless the old document holds the only copy of a value.
    result.insert(values.unchanged.empty() ? result.end() : result.begin(), change_write{filter_by_id(id), std::move(replacement)});
    return result;
}

std::vector<change_write> change_mapper::writes(sdk::message_view message, const std::string& collection, const finder& find) {
    collection_ = collection;
    std::vector<change_write> result;
    if (change_.action == changes::operation::truncate) {
        result.push_back({document()});
        return result;
    }
    json_.clear();
    const changes::row_values& values = reader_.values({{}, single_key, changes::origin::mongodb});
    if (change_.action != changes::operation::remove && change_.action != changes::operation::tombstone)
        return replacement_writes(message, values, find);
    result.push_back({deletion_filter(message, values)});
    if (!change_.is_key_change_delete) return result;
    if (document stored = find(result.front().filter); !stored.is_empty()) {
        const document entry_id = journal_id_of(message, stored["_id"]);
        if (!entry_id.is_empty()) journal_.save(entry_id, stored);
        moved_ = std::move(stored);
        moved_table_ = source_table();
    }
    return result;
}

}  // namespace mqb::mongodb
