#include "mapper.hpp"

#include "connect/hash_order.hpp"
#include "types/connect_types.hpp"
#include "types/notation.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::connect {

namespace {

namespace broker = sdk::broker;
namespace keys = broker::keys;

constexpr std::string_view key_form = "kafka.key_form";
constexpr std::string_view routed_topic = "mqb.src.connect_topic";
constexpr std::string_view escaped_header = "kafka.header.";
constexpr std::string_view key_order_warning =
    "a transformed key has several fields and no schema, so their order can differ from Kafka Connect's, and with it the partition or "
    "the document's id; compare the keys before you replace a connector";
constexpr std::string_view map_order_warning =
    "a key contains a map with several entries, whose order in Kafka Connect depends on the connector and the converter, and with it "
    "the partition or the document's id; compare the keys before you replace a connector";

// The kafka endpoint keeps a header of such a name as kafka.header.NAME.
bool is_reserved(std::string_view name) noexcept {
    return name == keys::key || name == keys::timestamp || name.starts_with("kafka.") || name.starts_with("mqb.");
}

bool is_header(const sdk::metadata_entry& entry) noexcept {
    return entry.type() < MQB_META_PRIVATE && (!is_reserved(entry.key()) || entry.key().starts_with(escaped_header));
}

mqb_buffer stored(std::string_view bytes, std::vector<payload::byte_block>& storage) {
    storage.emplace_back().append(bytes);
    return sdk::borrowed(storage.back().text());
}

void add_key(sdk::metadata_block& metadata, const std::optional<std::string>& key) {
    if (!key)
        metadata.null(keys::key).text(key_form, "null");
    else if (sdk::is_utf8(*key))
        metadata.text(keys::key, *key);
    else
        metadata.raw_bytes(keys::key, *key).text(key_form, "bytes");
}

void add_header(sdk::metadata_block& metadata, const header& entry) {
    const std::string name = sdk::join(is_reserved(entry.name) ? escaped_header : "", entry.name);
    if (entry.value)
        metadata.text(name, *entry.value);
    else
        metadata.null(name);
}

std::string_view label_of(record_parts part) noexcept { return part == record_parts::key ? "the key: " : "the value: "; }

}  // namespace

mapper::mapper(sdk::host_ref host, const config& options) : host_(host), config_(options), chain_(options.transforms) {
    config_.key_to = options.key_to.value_or(options.key);
    config_.value_to = options.value_to.value_or(options.value);
    maps_key_ = chain_.uses(access::key) || config_.key_to != config_.key || has_numeric_decimals(record_parts::key);
    const bool edits_value = config_.fill_defaults != fill_stage::never || has_numeric_decimals(record_parts::value);
    outdates_types_ = chain_.changes_value() || config_.value_to != config_.value;
    const bool reads_schema = config_.source_types && config_.value == form::connect_json;
    maps_value_ = chain_.uses(access::value) || outdates_types_ || edits_value || reads_schema;
}

bool mapper::map(mqb_message& message, std::vector<payload::byte_block>& storage) {
    record item = read_record(sdk::message_view(&message));
    const std::optional<std::int64_t> timestamp = item.timestamp;
    if (config_.fill_defaults == fill_stage::before) fill_all_defaults(item.value);
    const bool is_kept = chain_.apply(item);
    if (is_kept && has_uncertain_order(item.key)) item.warnings.push_back(key_order_warning);
    const bool has_map_order = is_kept && item.key.schema && order_maps(item.key.value, *item.key.schema);
    if (has_map_order) item.warnings.push_back(map_order_warning);
    for (const std::string_view warning : item.warnings)
        if (warnings_.insert(warning).second) host_.warning("connect: ", warning, " (logged once)");
    if (!is_kept) return false;
    if (config_.fill_defaults == fill_stage::after) fill_all_defaults(item.value);

    write_metadata(item, item.timestamp != timestamp);
    if (maps_value_) {
        const auto payload = write_part(item.value, record_parts::value);
        message.payload = payload ? stored(*payload, storage) : mqb_buffer{};
    }
    message.metadata = stored(sdk::view(metadata_.buffer()), storage);
    return true;
}

record mapper::read_record(sdk::message_view message) {
    record item;
    item.topic = std::string_view(config_.topic);
    const sdk::template_field topic{config_.topic.number};
    if (topic && !host_.render(topic, message.raw(), item.topic))
        throw sdk::rejected("topic: ", host_.why_not_rendered(topic, message.raw()));
    read_metadata(message.metadata(), item);
    if (maps_key_) item.key = read_key(message.metadata());
    if (!item.key.schema) order_all_members(item.key.value);
    if (maps_value_ && !broker::is_tombstone(message)) item.value = read_part(message.text(), record_parts::value);
    return item;
}

void mapper::read_metadata(sdk::metadata_view metadata, record& item) {
    entries_.clear();
    had_types_ = false;
    for (const sdk::metadata_entry entry : metadata) {
        std::string_view name = entry.key();
        // A capture's copies of single values would reveal a field that a transform masks or removes.
        if (name.starts_with("cdc.exact") && chain_.changes_value()) continue;
        if (name == "cdc.encodings" && chain_.redefines_fields()) continue;
        if (name == types::metadata_key) {
            had_types_ = !entry.value().empty();
            if (outdates_types_) continue;
        }
        if (name == "mqb.src.kafka_partition") item.partition = parse_number<std::int64_t>(sdk::text_form(entry));
        if (name == "mqb.src.kafka_offset") item.offset = parse_number<std::int64_t>(sdk::text_form(entry));
        if (const auto time = name == keys::timestamp ? broker::time_of(entry) : std::nullopt) item.timestamp = time->ms();
        if (name.starts_with(escaped_header)) name.remove_prefix(escaped_header.size());
        if (is_header(entry)) item.headers.push_back({std::string(name), std::nullopt, entries_.size()});
        entries_.push_back(entry);
    }
}

datum mapper::read_key(sdk::metadata_view metadata) {
    const auto key = metadata.get(keys::key);
    const std::string_view marker = metadata.get(key_form).value_or(sdk::metadata_entry()).value();
    if (!key || key->is_null() || (marker == "null" && key->value().empty())) return {};
    std::string bytes;
    if (marker == "bytes" && key->as_text() && broker::decode_base64(key->value(), bytes)) return read_part(bytes, record_parts::key);
    return read_part(broker::bytes_form(*key, bytes), record_parts::key);
}

datum mapper::read_part(std::optional<std::string_view> bytes, record_parts part) try {
    return reader_.read(bytes, part == record_parts::key ? config_.key : config_.value);
} catch (const sdk::failure& failure) { throw sdk::rejected(label_of(part), failure.what()); }

std::optional<std::string> mapper::write_part(datum& data, record_parts part) const try {
    if (data.is_null() && !config_.typed_nulls) return std::nullopt;
    if (has_numeric_decimals(part)) make_decimals_numeric(data);
    if (config_.named_map_entries && part == record_parts::value) name_map_entries(data);
    return write_datum(data, part == record_parts::key ? *config_.key_to : *config_.value_to);
} catch (const sdk::failure& failure) { throw sdk::rejected(label_of(part), failure.what()); }

bool mapper::has_numeric_decimals(record_parts part) const noexcept {
    return config_.numeric_decimals == part || config_.numeric_decimals == record_parts::both;
}

// Each of Connect's transforms sizes its hash table differently. Only that of ValueToKey is reproduced, and only in JSON.
bool mapper::has_uncertain_order(const datum& key) const {
    const bool is_uncertain = chain_.edits_key() || (chain_.uses(access::key) && config_.key_to == form::string);
    return is_uncertain && !key.schema && has_member_order(key.value);
}

void mapper::write_types(const datum& value) {
    const bool has_record = config_.value_to == form::connect_json;
    if (!value.schema || value.is_null() || (!has_record && config_.value_to != form::json)) return;
    if (value.schema != typed_schema_) {
        const types::field root = types::field_of(*value.schema);
        notation_ = types::notation_of(has_record ? types::connect_record_of(root) : root);
        typed_schema_ = value.schema;
    }
    metadata_.text(types::metadata_key, notation_);
}

void mapper::write_metadata(record& item, bool has_new_timestamp) {
    const bool has_new_topic = chain_.uses(access::writes_topic);
    metadata_.clear();
    for (const sdk::metadata_entry& entry : entries_) {
        if (is_header(entry)) continue;
        if (maps_key_ && (entry.key() == keys::key || entry.key() == key_form)) continue;
        if (maps_value_ && entry.key() == keys::tombstone) continue;
        if (has_new_timestamp && entry.key() == keys::timestamp) continue;
        if (has_new_topic && entry.key() == routed_topic) continue;
        metadata_.entry(entry);
    }
    if (has_new_timestamp) metadata_.time(keys::timestamp, sdk::time_point::from_ms(*item.timestamp));
    if (had_types_ ? outdates_types_ : config_.source_types) write_types(item.value);
    if (has_new_topic) metadata_.text(routed_topic, item.topic);
    if (maps_key_) add_key(metadata_, write_part(item.key, record_parts::key));
    for (const header& entry : item.headers) {
        if (entry.origin)
            metadata_.entry(entries_[*entry.origin]);
        else
            add_header(metadata_, entry);
    }
    const sdk::metadata_view result = metadata_.view();
    if (result.raw().size > MQB_META_MAX_SIZE || std::ranges::distance(result) > MQB_META_MAX_ENTRIES)
        throw sdk::rejected("the key and the headers exceed 16 MiB or 4096 entries");
}

}  // namespace mqb::connect
