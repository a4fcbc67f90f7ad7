#include "outline.hpp"

#include "property.hpp"

namespace mqb::amqp1::codec {

namespace {

// These describe a message's stay in the broker that it came from. The next broker would misreport or misroute it by them.
bool is_broker_annotation(std::string_view name) {
    constexpr std::string_view names[] = {
        jms_destination_annotation, jms_reply_to_annotation,
        // Artemis
        "x-opt-routing-type", "x-opt-ingress-time", "x-opt-delivery-delay",
        // RabbitMQ
        "x-exchange", "x-routing-key", "x-cc", "x-stream-offset", "x-delivery-count", "x-opt-deaths", "x-opt-rabbitmq-received-time",
        // Azure
        "x-opt-sequence-number", "x-opt-enqueue-sequence-number", "x-opt-enqueued-time", "x-opt-locked-until", "x-opt-lock-token",
        "x-opt-offset", "x-opt-message-state", "x-opt-deadletter-source"};
    return std::ranges::find(names, name) != std::end(names);
}

template <class Value>
bool assign(std::optional<Value>& field, const std::optional<Value>& content) {
    field = content;
    return field.has_value();
}

std::optional<std::int64_t> number_up_to(const sdk::metadata_entry& entry, std::int64_t max) {
    const auto number = broker::number_of(entry);
    if (!number || *number < 0 || *number > max) return std::nullopt;
    return number;
}

std::optional<sdk::metadata_entry> if_string(const sdk::metadata_entry& entry) {
    std::string scratch;
    if (entry.is_null() || !sdk::is_utf8(broker::bytes_form(entry, scratch))) return std::nullopt;
    return entry;
}

std::optional<sdk::metadata_entry> if_symbol(const sdk::metadata_entry& entry) {
    const bool is_ascii = std::ranges::all_of(entry.value(), [](char byte) { return static_cast<unsigned char>(byte) < 0x80; });
    return is_ascii ? if_string(entry) : std::nullopt;
}

}  // namespace

void outline::read(sdk::message_view message, const broker::header_settings& settings) {
    fields = {};
    properties.clear();
    annotations.clear();
    footer.clear();
    const auto read_field = [this](const sdk::metadata_entry& entry) {
        if (!entry.key().starts_with(dialect.prefix)) return read_canonical(entry);
        if (!read_prefixed(entry)) omissions_.add(entry.key(), "AMQP 1.0 has no such field, or the value does not fit it");
        return true;
    };
    const auto read_property = [this](std::string_view name, const sdk::metadata_entry& entry) { properties.push_back({name, entry}); };
    broker::each_header(settings, dialect, message, omissions_, read_field, read_property);
    if (!properties.empty() || settings.plain_headers) read_ibm_mq_fields(message.metadata());
    remove_repeated(properties);
    remove_repeated(annotations);
    remove_repeated(footer);
}

bool outline::read_canonical(const sdk::metadata_entry& entry) {
    const std::string_view key = entry.key();
    if (key == keys::persistent) return assign(fields.is_durable, broker::flag_of(entry));
    if (key == keys::priority) return assign(fields.priority, number_up_to(entry, UINT8_MAX));
    if (key == keys::timestamp) return assign(fields.creation_ms, milliseconds_of(entry));
    if (key == keys::expiry) return assign(fields.expiry_ms, milliseconds_of(entry));
    if (key == keys::type) return assign(fields.subject, if_string(entry));
    if (key == keys::reply_to) return assign(fields.reply_to, if_string(entry));
    if (key == keys::content_type) return assign(fields.content_type, if_symbol(entry));
    if (key == keys::content_encoding) return assign(fields.content_encoding, if_symbol(entry));
    fields.correlation_id = entry;
    return true;
}

bool outline::read_prefixed(const sdk::metadata_entry& entry) {
    const std::string_view key = entry.key();
    if (key == keys::to) return assign(fields.to, if_string(entry));
    if (key == keys::body) return assign(fields.body, find_name<body_type>(body_type_names, entry.value()));
    if (key == keys::jms) return assign(fields.is_jms, broker::flag_of(entry));
    if (key == keys::ttl) return assign(fields.ttl, number_up_to(entry, UINT32_MAX));
    if (key == keys::group_id) return assign(fields.group_id, if_string(entry));
    if (key == keys::group_sequence) return assign(fields.group_sequence, number_up_to(entry, UINT32_MAX));
    if (key == keys::reply_to_group_id) return assign(fields.reply_to_group_id, if_string(entry));
    if (key == keys::reply_to_type) return assign(fields.reply_to_type, find_name<destination_type>(destination_type_names, entry.value()));
    if (key == keys::message_id) {
        fields.message_id = entry;
    } else if (key == keys::types) {
        fields.types = entry.value();
    } else if (key == keys::body_shape) {
        fields.body_shape = entry.value();
    } else if (key == keys::sections) {
        fields.sections = entry.value();
    } else if (key.starts_with(keys::annotation_prefix)) {
        const std::string_view name = key.substr(keys::annotation_prefix.size());
        if (!name.starts_with("x-")) return false;  // other names are reserved, and a receiver may close the link over one
        if (!is_broker_annotation(name)) annotations.push_back({name, entry});
    } else if (key.starts_with(keys::footer_prefix)) {
        footer.push_back({key.substr(keys::footer_prefix.size()), entry});
    } else {
        // Never sent: a broker accepts only the user of the connection, and Artemis silently discards a duplicate id that it has seen.
        return key == keys::user_id || key == keys::duplicate_id;
    }
    return true;
}

// The body type and the group that a JMS application would have seen on IBM MQ.
void outline::read_ibm_mq_fields(sdk::metadata_view metadata) {
    const auto format = metadata.get("ibmmq.format");
    if (format && format->value() == "MQSTR") fields.ibm_mq_body = body_type::text;
    const auto domain = metadata.get("ibmmq.property.mcd.Msd");
    if (!domain) return;
    if (domain->value() == "jms_text") fields.ibm_mq_body = body_type::text;
    if (domain->value() == "jms_bytes") fields.ibm_mq_body = body_type::bytes;
    if (domain->value() == "jms_object") fields.ibm_mq_body = body_type::object;
    if (domain->value() == "jms_none") fields.ibm_mq_body = body_type::none;
    const auto group = metadata.get("JMSXGroupID");
    if (!group || fields.group_id) return;
    fields.group_id = if_string(*group);
    if (const auto sequence = metadata.get("JMSXGroupSeq")) fields.group_sequence = number_up_to(*sequence, UINT32_MAX);
}

// Keeps the last entry of each name, which is the one that templates and expressions see.
void outline::remove_repeated(std::vector<named_entry>& entries) {
    if (entries.size() < 2) return;
    names_.clear();
    for (const named_entry& named : entries) names_.push_back(named.name);
    std::ranges::sort(names_);
    if (std::ranges::adjacent_find(names_) == names_.end()) return;

    std::map<std::string_view, std::size_t> remaining;
    for (const std::string_view name : names_) ++remaining[name];
    for (const named_entry& named : std::exchange(entries, {})) {
        if (--remaining[named.name] == 0)
            entries.push_back(named);
        else
            omissions_.add(named.name, "AMQP 1.0 allows one value for each name, and the last one was sent");
    }
}

}  // namespace mqb::amqp1::codec
