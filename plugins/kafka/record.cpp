#include "record.hpp"

#include "mirror/origin.hpp"
#include "support/prefixed_headers.hpp"
#include "support/repeated_headers.hpp"

#include <mqb/sdk/broker/association.hpp>

namespace mqb::kafka {

namespace {

namespace keys = broker::keys;

// The host records the time of a dead letter under the first key. The second keeps any other time that a record cannot have.
constexpr std::string_view letter_timestamp_key = "mq_bridge.dlq.original.timestamp";
constexpr std::string_view original_timestamp_key = "mq_bridge.original.timestamp";
constexpr std::string_view fields[] = {keys::key, keys::timestamp};
constexpr broker::dialect dialect{"kafka.", fields};
// Beside a key that is no text, so that it is the same after a way through files and brokers that have nothing else (C007).
constexpr std::string_view key_form = "kafka.key_form";

std::string_view view_of(const void* data, std::size_t size) { return {static_cast<const char*>(data), data ? size : 0}; }

bool needs_escape(std::string_view name) {
    if (name.empty() || name == broker::id_header || name == keys::tombstone) return true;
    return name.starts_with(keys::source_prefix) && name.size() <= 65000 && sdk::is_utf8(name);
}

}  // namespace

bool is_fault_of_a_record(rd_kafka_resp_err_t error) noexcept {
    constexpr int invalid_different_record = -138;  // for the rest of a refused batch; headers before librdkafka 2.4 do not name it
    if (static_cast<int>(error) == invalid_different_record) return true;
    return error == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE || error == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE ||
           error == RD_KAFKA_RESP_ERR_INVALID_RECORD || error == RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP;
}

std::string_view read_record(const rd_kafka_message_t& from, header_style style, broker::arrival& to, broker::omissions& left_out,
                             bool is_verbatim) {
    to.clear();
    const std::string_view key = view_of(from.key, from.key_len);
    if (!from.key)
        to.null(keys::key).text(key_form, "null");
    else if (sdk::is_utf8(key))
        to.text(keys::key, key);
    else
        to.raw_bytes(keys::key, key).text(key_form, "bytes");
    if (const std::int64_t ms = rd_kafka_message_timestamp(&from, nullptr); ms >= 0) to.time(keys::timestamp, sdk::time_point::from_ms(ms));
    rd_kafka_headers_t* headers = nullptr;
    const rd_kafka_resp_err_t error = rd_kafka_message_headers(&from, &headers);
    if (error && error != RD_KAFKA_RESP_ERR__NOENT) to.set_fault(sdk::join("its headers cannot be read: ", rd_kafka_err2str(error)));
    const char* name = nullptr;
    const void* value = nullptr;
    for (std::size_t i = 0, size = 0; !error && !rd_kafka_header_get_all(headers, i, &name, &value, &size); ++i) {
        if (is_verbatim && needs_escape(name)) {
            to.any(sdk::join(dialect.prefix, "header.", name), view_of(value, size));
            continue;
        }
        if (!is_verbatim && !to.id && size != 0 && name == std::string_view("message_id")) to.id = sdk::id_from_text(view_of(value, size));
        const std::string_view renamed = style == header_style::spring ? key_of_spring_header(headers, name) : name;
        if (renamed.data() == name)
            to.header(dialect, renamed, view_of(value, size), left_out);
        else
            to.any(renamed, view_of(value, size));
    }
    if (!error && style == header_style::spring) add_reply_context(headers, to);
    if (!from.payload) to.is_tombstone = true;
    return view_of(from.payload, from.len);
}

// data null: no key.
std::string_view record_writer::key_of(sdk::message_view message, std::optional<sdk::metadata_entry> key, std::string_view form) {
    const std::optional<sdk::name_field>& selector = config_.key_selector();
    const bool uses_id = config_.on_missing_key == missing_key_policy::message_id;
    lacks_selected_key_ = false;
    if (selector && selector->has_tokens()) {
        if (host_.render({selector->number}, message.raw(), key_)) return key_;
        if (uses_id) throw sdk::rejected(config_.key_option(), ": ", missing_key_reason(message));
        // A tombstone has no fields, and deletes nothing without the key that it came with.
        lacks_selected_key_ = !broker::is_tombstone(message) || !key || key->is_null();
    } else if (const auto named = selector ? message.metadata().get(*selector) : std::nullopt) {
        key = named;
        form = {};
    } else {
        lacks_selected_key_ = selector && !selector->empty();
    }
    if (uses_id) return key ? bytes_of_key(*key, form) : sdk::view(message.id());
    const std::string_view bytes = key && !lacks_selected_key_ ? bytes_of_key(*key, form) : std::string_view();
    if (!bytes.data() && config_.on_missing_key == missing_key_policy::fail)
        throw sdk::rejected(config_.key_option(), ": ", missing_key_reason(message), "; on_missing_key: no_key writes a null key instead");
    return bytes;
}

std::string record_writer::missing_key_reason(sdk::message_view message) const {
    const std::optional<sdk::name_field>& selector = config_.key_selector();
    if (!selector || !selector->is_set()) return "the message has no key";
    if (!selector->has_tokens())
        return sdk::join("the message has no metadata \"", *selector, "\" (for a field of the payload, write key: ", *selector, ")");
    const std::string why = host_.why_not_rendered({selector->number}, message.raw());
    return sdk::join("the message has no value for the template", why.empty() ? "" : ": ", why);
}

void record_writer::note_missing_key(sdk::message_view message) {
    host_.count("keys_missing", 1);
    if (std::exchange(has_reported_missing_key_, true)) return;
    const bool uses_id = config_.on_missing_key == missing_key_policy::message_id;
    host_.warn(sdk::join("a record gets ", uses_id ? "the message's own key or its id as the key" : "a null key", ", because ",
                         missing_key_reason(message), "; such records can be read out of order, and are counted as keys_missing"));
}

std::string_view record_writer::bytes_of_key(const sdk::metadata_entry& key, std::string_view form) {
    if (key.is_null() || (form == "null" && key.value().empty())) return {};
    if (form == "bytes" && key.as_text() && broker::decode_base64(key.value(), key_)) return key_;
    return broker::bytes_form(key, key_);
}

std::string_view record_writer::key_of(sdk::message_view message) {
    const auto form = message.metadata().get(key_form);
    return key_of(message, message.metadata().get(keys::key), form ? form->value() : std::string_view());
}

rd_kafka_resp_err_t record_writer::produce(const client& to, rd_kafka_topic_t* topic, sdk::message_view message,
                                           const broker::addressing* address, std::uint64_t mark, std::int32_t partition,
                                           std::optional<header_style> reply_style, payload_mode mode) {
    std::optional<sdk::metadata_entry> own_key;
    std::string_view form;
    std::optional<std::int64_t> ms;
    const auto field = [&](const sdk::metadata_entry& entry) {
        if (entry.key() == keys::key) return own_key = entry, true;
        if (entry.key() == key_form) return form = entry.value(), true;
        const auto time = entry.key() == keys::timestamp ? broker::time_of(entry) : std::nullopt;
        return time && (ms = time->ms(), true);
    };
    bool is_associated = false;
    bool has_original_time = false;  // from an earlier route, which had the real one
    std::optional<sdk::time_point> letter_time;
    bool has_only_fields = true;  // as a record without headers has
    for (const sdk::metadata_entry& entry : message.metadata()) {
        if (own_key && entry.key() == keys::key && entry.value() != own_key->value())
            left_out_.add(keys::key, support::repeated_name_reason);
        if (entry.type() < MQB_META_PRIVATE && field(entry)) continue;
        has_only_fields = false;
        is_associated |= entry.key() == broker::association::role_key;
        has_original_time |= entry.key() == original_timestamp_key;
        if (entry.key() == letter_timestamp_key) letter_time = broker::time_of(entry);
    }
    if (is_associated && !address) reply_style = requested_style(message);
    const header_style style = reply_style.value_or(config_.reply_headers);
    // Spring headers that are still in the metadata belong to another leg of the exchange.
    const bool omits_spring_headers = style == header_style::spring && (address || is_associated);
    broker::owned<rd_kafka_headers_t, rd_kafka_headers_destroy> headers;
    const auto add = [&](std::string_view name, std::string_view value) {
        if (!headers) headers.reset(rd_kafka_headers_new(8));
        rd_kafka_header_add(headers.get(), name.data(), std::ssize(name), value.data(), std::ssize(value));
    };
    const broker::header_settings naming{config_.plain_headers && !config_.mirror};
    const auto header = [&](std::string_view name, const sdk::metadata_entry& entry) {
        if (omits_spring_headers && spring::is_reply_header(name)) return;
        if (!origin_.empty() && name == mirror::origin_header) return;
        const bool is_escaped = name.size() != entry.key().size();  // kafka.header.NAME
        const bool is_plain_header = is_escaped && style == header_style::spring;
        if (address && address->replaces(name) && !is_plain_header) return;
        if (is_associated && is_escaped && broker::addressing::replaces(name) && !is_plain_header) return;
        add(is_escaped ? name : header_name_of(name, style), entry.is_null() ? std::string_view() : broker::bytes_form(entry, value_));
    };
    if (!has_only_fields) {
        ms.reset();  // another entry can mark the timestamp as a header
        support::each_header_with_prefixed(naming, dialect, message, left_out_, field, header);
    }
    const bool is_replay = letter_time && letter_time->ms() == ms;
    const bool is_too_old = ms > 0 && !config_.mirror && expiry_.is_too_old(to, topic, *ms, is_replay);
    const bool is_replaced = ms ? is_too_old || *ms == 0 : config_.mirror.has_value();
    if (ms && is_replaced && !is_replay && !has_original_time) {
        std::string time;
        sdk::append_rfc3339(time, sdk::time_point::from_ms(*ms));
        add(original_timestamp_key, time);
    }
    if (is_replaced) ms.reset();
    if (!origin_.empty()) add(mirror::origin_header, origin_);
    if (address && address->reply_to) add(header_name_of(keys::reply_to, style), *address->reply_to);
    if (address && address->correlation_id) add(header_name_of(keys::correlation_id, style), *address->correlation_id);
    const bool needs_no_id = has_only_fields && naming.plain_headers && config_.message_id_header == broker::id_policy::automatic;
    if (!needs_no_id) broker::each_id_header(naming, message, config_.message_id_header, add);

    const std::string_view key = key_of(message, own_key, form),
                           value = broker::is_tombstone(message) ? std::string_view() : message.text();
    const int flags = mode == payload_mode::copied ? RD_KAFKA_MSG_F_COPY : 0;
    const rd_kafka_resp_err_t error = rd_kafka_producev(
        to.get(), RD_KAFKA_VTYPE_RKT, topic, RD_KAFKA_VTYPE_PARTITION, partition, RD_KAFKA_VTYPE_MSGFLAGS, flags, RD_KAFKA_VTYPE_KEY,
        key.data(), key.size(), RD_KAFKA_VTYPE_VALUE, value.data(), value.size(), RD_KAFKA_VTYPE_TIMESTAMP, ms.value_or(0),
        RD_KAFKA_VTYPE_HEADERS, headers.get(), RD_KAFKA_VTYPE_OPAQUE, reinterpret_cast<void*>(mark), RD_KAFKA_VTYPE_END);
    if (!error) (void)headers.release();  // the record has them
    if (!error && lacks_selected_key_) note_missing_key(message);
    if (!error && is_replaced) note_replaced_timestamp(topic, is_too_old);
    return error;
}

// librdkafka takes 0 as "now". It would write -1, but in a batch dated 1970, which a broker that trusts that date expires at once.
void record_writer::note_replaced_timestamp(const rd_kafka_topic_t* topic, bool was_too_old) {
    host_.count("timestamps_replaced", 1);
    if (std::exchange(has_replaced_timestamp_, true)) return;
    const std::string_view reason = was_too_old ? "the topic's retention.ms would soon delete it, and a header keeps its own time"
                                                : "its timestamp is missing, 0 or out of range";
    host_.warning("topic \"", rd_kafka_topic_name(topic), "\": a record gets the current time, because ", reason,
                  "; further ones are only counted, as timestamps_replaced");
}

}  // namespace mqb::kafka
