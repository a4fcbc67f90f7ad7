// The part of message_writer that chooses the format and keeps the JMS fields consistent with the MQMD.
#include "jms.hpp"
#include "jms_synonyms.hpp"
#include "message.hpp"
#include "number_types.hpp"

namespace mqb::ibmmq {

namespace {

std::string metadata_bytes(sdk::metadata_view metadata, std::string_view key) {
    const auto entry = metadata.get(key);
    if (!entry || entry->is_null()) return {};
    std::string scratch;
    return std::string(broker::bytes_form(*entry, scratch));
}

bool is_declared_binary(sdk::metadata_view metadata) {
    if (metadata.get(keys::format)) return true;                              // it was read from IBM MQ without a format
    if (metadata_bytes(metadata, "amqp1.body_type") == "bytes") return true;  // a BytesMessage of another JMS provider
    const std::string media_type = metadata_bytes(metadata, keys::content_type);
    if (media_type.empty() || media_type.starts_with("text/")) return false;
    return media_type.find("json") == std::string::npos && media_type.find("xml") == std::string::npos;
}

// The form is queue://MANAGER/QUEUE?OPTIONS.
std::string_view queue_in_uri(std::string_view uri) {
    constexpr std::string_view scheme = "queue://";
    if (!uri.starts_with(scheme)) return {};
    uri.remove_prefix(scheme.size());
    uri = uri.substr(0, uri.find('?'));
    return uri.substr(uri.find('/') + 1);
}

std::string_view manager_in_uri(std::string_view uri) {
    uri.remove_prefix(std::string_view("queue://").size());
    return uri.contains('/') ? uri.substr(0, uri.find('/')) : std::string_view();
}

void take_jms_reply_to(MQMD& descriptor, sdk::metadata_view metadata) {
    const std::string uri = given_jms_value(metadata, "JMSReplyTo", keys::reply_to);
    const std::string_view queue = queue_in_uri(uri);
    if (!is_object_name(queue)) return;
    fill(descriptor.ReplyToQ, queue);
    fill(descriptor.ReplyToQMgr, is_object_name(manager_in_uri(uri)) ? manager_in_uri(uri) : "");
    if (descriptor.MsgType == MQMT_DATAGRAM && !metadata.get(keys::role)) descriptor.MsgType = MQMT_REQUEST;
}

void take_jms_group(MQMD& descriptor, sdk::metadata_view metadata) {
    const bool has_id = fill_jms_id(descriptor.GroupId, given_jms_value(metadata, "JMSXGroupID", keys::group_id));
    const MQLONG sequence = broker::number_in<MQLONG>(given_jms_value(metadata, "JMSXGroupSeq", "ibmmq.sequence_number")).value_or(0);
    if (sequence > 0) descriptor.MsgSeqNumber = sequence;
    if (has_id || sequence > 0) descriptor.MsgFlags |= MQMF_MSG_IN_GROUP;
}

void update_if_present(std::vector<property>& properties, std::string_view name, MQLONG value) {
    if (!jms_field(properties, name).empty()) set_jms_field(properties, name, std::to_string(value));
}

// The message group of another JMS provider. IBM reserves "ID:" for its own ids, and its sequence numbers start at 1.
void write_foreign_group(std::vector<property>& properties, sdk::metadata_view metadata) {
    const std::string group = metadata_bytes(metadata, "amqp1.group_id");
    if (group.empty() || group.starts_with("ID:") || !is_printable(group) || !jms_field(properties, "jms.Gid").empty()) return;
    set_jms_field(properties, "jms.Gid", group);
    const std::string sequence = metadata_bytes(metadata, "amqp1.group_sequence");
    if (broker::number_in<MQLONG>(sequence).value_or(0) > 0) set_jms_field(properties, "jms.Seq", sequence);
}

}  // namespace

void message_writer::choose_format(sdk::metadata_view metadata, sdk::metadata_view reply_context) {
    MQMD& descriptor = made_.descriptor;
    if (config_.format || !text_in(descriptor.Format).empty()) return;
    const auto request_format = reply_context.get(keys::request_format);
    if (config_.ccsid && !(request_format && config_.targets_jms())) {
        if (is_declared_binary(metadata) && !request_format) return;
    } else if (request_format) {
        if (request_format->value() != "MQSTR" || config_.reply_format == reply_format_from::none) return;
    } else if (!config_.targets_jms() || is_declared_binary(metadata)) {
        return;
    }
    if (!jms_field(made_.properties, jms::body_type).empty()) return;
    if (descriptor.CodedCharSetId == ccsid_utf8 && !sdk::is_utf8(made_.data)) return;
    fill(descriptor.Format, "MQSTR");
}

// Sets the MQMD from the JMS names as IBM's classes do. The correlation id follows in write_correlation.
void message_writer::take_jms_names(sdk::message_view message, bool is_addressed) {
    const sdk::metadata_view metadata = message.metadata();
    MQMD& descriptor = made_.descriptor;
    const auto number = [&](std::string_view synonym, std::string_view canonical_key) {
        return broker::number_in<std::int64_t>(given_jms_value(metadata, synonym, canonical_key)).value_or(-1);
    };
    if (const auto priority = number("JMSPriority", keys::priority); priority >= 0 && priority <= 9)
        descriptor.Priority = static_cast<MQLONG>(priority);
    if (const auto mode = number("JMSDeliveryMode", keys::persistent); mode == 1 || mode == 2)
        descriptor.Persistence = mode == 2 ? MQPER_PERSISTENT : MQPER_NOT_PERSISTENT;
    const std::int64_t expiration_ms = number("JMSExpiration", keys::expiry);
    if (expiration_ms == 0) descriptor.Expiry = MQEI_UNLIMITED;
    if (expiration_ms > 0) {
        if (!is_addressed) check_expiry(expiration_ms, message);
        take_expiry(expiration_ms);
    }
    take_jms_group(descriptor, metadata);
    if (!is_addressed && !config_.reply_queue) take_jms_reply_to(descriptor, metadata);
}

void message_writer::write_jms_fields(sdk::message_view message, bool is_direct_reply, sdk::metadata_view reply_context) {
    const sdk::metadata_view metadata = message.metadata();
    const bool is_reply = is_direct_reply || is_association_reply(message);
    const bool is_indexed_request = broker::association::is_request(message);
    const bool is_readdressed = is_reply || is_indexed_request || config_.request_reply;
    if (!is_direct_reply) take_jms_names(message, is_readdressed);
    apply_removed_synonyms(made_.properties, metadata);
    erase_unchanged_synonyms(made_.properties, metadata);
    if (is_readdressed || config_.targets_jms()) {
        apply_changed_synonyms(made_.properties);
        std::ranges::for_each(made_.properties, normalize_jms_field);  // other brokers' headers can be synonyms
    }
    const std::string named_id = is_readdressed ? "" : given_jms_value(metadata, "JMSCorrelationID", keys::correlation_id);
    if (is_indexed_request) erase_property(made_.properties, jms::correlation_id);
    if (config_.request_reply)
        erase_property(made_.properties, jms::correlation_id);  // the queue manager generates the id
    else if (is_direct_reply)
        write_reply_correlation(metadata_bytes(reply_context, broker::association::reply_correlation_key), reply_context);
    else if (is_reply)
        write_reply_correlation(metadata_bytes(metadata, keys::correlation_id), reply_context);
    else if (!named_id.empty())
        write_named_correlation(named_id);
    else if (is_indexed_request || !metadata.get(keys::correlation_id_is_property))
        write_correlation(metadata);

    if (is_readdressed || has_stale_reply_to()) erase_property(made_.properties, jms::reply_to);
    const MQMD& descriptor = made_.descriptor;
    if (descriptor.Priority >= 0) update_if_present(made_.properties, jms::priority, descriptor.Priority);
    update_if_present(made_.properties, jms::delivery_mode, descriptor.Persistence == MQPER_PERSISTENT ? 2 : 1);
    if (is_direct_reply) erase_property(made_.properties, jms::expiration);
    write_types(metadata);
    if (config_.targets_jms()) {
        restore_number_types(made_.properties, metadata);
        write_foreign_group(made_.properties, metadata);
    }
    apply_changed_synonyms(made_.properties);
    if (!writes_jms_fields()) made_.properties.clear();
}

bool message_writer::has_stale_reply_to() const {
    if (reports_ != 0) return false;  // `reply_queue` collects the reports, and JMS replies still go to the requester
    const std::string_view jms_queue = queue_in_uri(jms_field(made_.properties, jms::reply_to));
    const std::string_view queue = text_in(made_.descriptor.ReplyToQ);
    return !jms_queue.empty() && !queue.empty() && jms_queue != queue;
}

void message_writer::write_correlation(sdk::metadata_view metadata) {
    const std::string id = metadata_bytes(metadata, keys::correlation_id);
    if (id.empty()) return;
    MQMD& descriptor = made_.descriptor;
    const bool fits = fill_id(descriptor.CorrelId, id);
    const std::string jms_id = metadata_bytes(metadata, keys::jms_correlation_id);
    const bool is_from_jms = !jms_id.empty();
    const bool is_unchanged = id == jms_id;
    if (is_from_jms && fits && !is_unchanged) {
        const bool copies_agree = spells_correl_id(jms_id, descriptor) || starts_with_correl_id(jms_id, descriptor);
        if (copies_agree) return;
    }
    if ((is_from_jms || config_.targets_jms()) && set_jms_correlation_id(made_, id)) {
        if (is_unchanged) fill_id(descriptor.CorrelId, metadata_bytes(metadata, keys::correl_id));
        if (!fits) report_cut_correlation_id();
        return;
    }
    if (is_from_jms) erase_property(made_.properties, jms::correlation_id);
    if (!fits) report_unfit_correlation_id();
}

// For the metadata JMSCorrelationID.
void message_writer::write_named_correlation(std::string_view id) {
    erase_property(made_.properties, "JMSCorrelationID");
    erase_property(made_.properties, jms::correlation_id);
    std::ranges::fill(made_.descriptor.CorrelId, 0);
    const bool fits = fill_id(made_.descriptor.CorrelId, id);
    const bool is_jms_id = set_jms_correlation_id(made_, id);
    if (fits) return;
    if (is_jms_id) return report_cut_correlation_id();
    if (config_.properties && is_printable(id)) set_jms_field(made_.properties, keys::correlation_id, id);
    report_unfit_correlation_id();
}

void message_writer::report_unfit_correlation_id() {
    if (config_.targets_jms())
        left_out_.add(
            "JMSCorrelationID",
            "IBM's JMS accepts neither long binary ids nor \"ID:\" without hexadecimal digits, so this one is at most a property");
    else if (!config_.properties)
        left_out_.add(keys::correlation_id, "it does not fit CorrelId and properties is false; target: jms sends text of any length");
}

void message_writer::report_cut_correlation_id() {
    if (writes_jms_fields()) return;
    left_out_.add(jms::correlation_id, "with properties: false, only 24 bytes of a correlation id are sent; set target: jms to send all");
}

// An empty `id` leaves CorrelId as the request's report options have set it.
void message_writer::write_reply_correlation(std::string_view id, sdk::metadata_view reply_context) {
    MQMD& descriptor = made_.descriptor;
    const std::string jms_id = metadata_bytes(reply_context, keys::request_jms_correlation_id);
    const bool fits = id.empty() || fill_id(descriptor.CorrelId, id);
    const bool needs_jms_id = id == jms_id || (!fits && config_.targets_jms());
    if (needs_jms_id && set_jms_correlation_id(made_, id)) {
        fill_id(descriptor.CorrelId, metadata_bytes(reply_context, keys::request_correl_id));
        if (!fits) report_cut_correlation_id();
        return;
    }
    if (!fits && config_.properties && is_printable(id)) set_jms_field(made_.properties, keys::correlation_id, id);
    if (!fits && !config_.properties) left_out_.add(keys::correlation_id, "it does not fit CorrelId and properties is false");
    const bool echoes_jms_id = !jms_id.empty() && jms_field(made_.properties, jms::correlation_id) == jms_id;
    if (echoes_jms_id) return;
    erase_property(made_.properties, jms::correlation_id);
    if (jms_id.empty()) return;
    correlation_notice_.warn(
        "a request has a JMSCorrelationID, but its reply carries its MsgId; on the input, "
        "set reply_correlation: correlation_id to return that id, or report_options to keep this");
}

void message_writer::write_types(sdk::metadata_view metadata) {
    std::vector<property>& properties = made_.properties;
    if (config_.targets_jms() && jms_field(properties, jms::body_type).empty()) {
        const std::string_view format = text_in(made_.descriptor.Format);
        if (format == "MQSTR") set_jms_field(properties, jms::body_type, "jms_text");
        if (format.empty()) set_jms_field(properties, jms::body_type, "jms_bytes");
    }
    const std::string type = metadata_bytes(metadata, keys::type);
    if (type.empty() || metadata.get(keys::type_is_property)) return;
    if (config_.targets_jms() && is_printable(type)) set_jms_field(properties, jms::type, type);
    if (jms_field(properties, jms::type) == type) erase_property(properties, keys::type);
}

}  // namespace mqb::ibmmq
