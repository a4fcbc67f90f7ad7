#include "properties.hpp"

#include "support/expired_message.hpp"
#include "support/prefixed_headers.hpp"
#include "support/repeated_headers.hpp"

namespace mqb::amqp {

namespace {

namespace keys = broker::keys;
using basic = amqp_basic_properties_t;

constexpr std::string_view message_id_key = "amqp_message_id", expiration_key = "amqp.expiration", original_key = "amqp.headers";
constexpr std::string_view fields[] = {keys::content_type, keys::content_encoding, keys::correlation_id, keys::reply_to,   keys::type,
                                       keys::timestamp,    keys::expiry,           keys::priority,       keys::persistent, message_id_key};
constexpr broker::dialect dialect{"amqp.", fields};
constexpr std::size_t longest_short_text = 255;

struct text_property {
    std::string_view key;
    amqp_flags_t flag;
    amqp_bytes_t basic::*member;
};
constexpr text_property text_properties[] = {
    {keys::content_type, AMQP_BASIC_CONTENT_TYPE_FLAG, &basic::content_type},
    {keys::content_encoding, AMQP_BASIC_CONTENT_ENCODING_FLAG, &basic::content_encoding},
    {keys::correlation_id, AMQP_BASIC_CORRELATION_ID_FLAG, &basic::correlation_id},
    {keys::reply_to, AMQP_BASIC_REPLY_TO_FLAG, &basic::reply_to},
    {keys::type, AMQP_BASIC_TYPE_FLAG, &basic::type},
    {message_id_key, AMQP_BASIC_MESSAGE_ID_FLAG, &basic::message_id},
    {expiration_key, AMQP_BASIC_EXPIRATION_FLAG, &basic::expiration},
    {"amqp.app_id", AMQP_BASIC_APP_ID_FLAG, &basic::app_id},
};

std::int64_t now_ms(sdk::host_ref host) { return static_cast<std::int64_t>(host.wall() / 1'000'000); }

void read_headers(amqp_table_t table, std::size_t most_bytes, broker::arrival& to, broker::omissions& left_out) {
    bool is_exact = true;
    for (const auto& [name, field] : entries_of(table)) {
        const std::string_view key =
            to.key_of(dialect, view_of(name), field.kind == AMQP_FIELD_KIND_UTF8 ? view_of(field.value.bytes) : "", left_out);
        if (!key.empty() && !put_field(to, key, field)) is_exact = false;
    }
    if (is_exact) return;
    std::string encoded(most_bytes, '\0');
    std::size_t size = 0;
    if (amqp_encode_table(bytes_of(encoded), &table, &size) == AMQP_STATUS_OK)
        to.put_entry(MQB_META_PRIVATE, original_key, {encoded.data(), size});
}

}  // namespace

void read_properties(const basic& from, std::size_t encoded_size, sdk::host_ref host, broker::arrival& to, broker::omissions& left_out) {
    const auto has = [&](amqp_flags_t flag) { return (from._flags & flag) != 0; };
    if (const auto ms = has(AMQP_BASIC_EXPIRATION_FLAG) ? broker::number_in<std::uint32_t>(view_of(from.expiration)) : std::nullopt)
        to.time(keys::expiry, sdk::time_point::from_ms(now_ms(host) + *ms));
    for (const text_property& one : text_properties)
        if (has(one.flag)) to.any(one.key, view_of(from.*one.member));
    if (has(AMQP_BASIC_USER_ID_FLAG)) to.any("amqp.user_id", view_of(from.user_id));  // never published: the broker takes only our own
    if (has(AMQP_BASIC_MESSAGE_ID_FLAG) && from.message_id.len != 0) to.id = sdk::id_from_text(view_of(from.message_id));
    if (has(AMQP_BASIC_TIMESTAMP_FLAG)) to.time(keys::timestamp, {static_cast<std::int64_t>(from.timestamp), 0});
    if (has(AMQP_BASIC_PRIORITY_FLAG)) to.number(keys::priority, from.priority);
    if (has(AMQP_BASIC_DELIVERY_MODE_FLAG)) to.flag(keys::persistent, from.delivery_mode == AMQP_DELIVERY_PERSISTENT);
    if (has(AMQP_BASIC_HEADERS_FLAG)) read_headers(from.headers, encoded_size, to, left_out);
}

property_writer::property_writer(sdk::host_ref host, const config& with, broker::omissions& left_out)
    : host_(host), config_(with), left_out_(left_out) {
    init_amqp_pool(&pool_, 4096);
}

basic& property_writer::of(sdk::message_view message, const broker::addressing* address) {
    made_ = {};
    made_._flags = AMQP_BASIC_DELIVERY_MODE_FLAG;
    made_.delivery_mode = config_.persistent ? AMQP_DELIVERY_PERSISTENT : AMQP_DELIVERY_NONPERSISTENT;
    headers_.clear();
    passed_expiry_ms_.reset();
    texts_.clear();
    recycle_amqp_pool(&pool_);
    const auto kept = message.metadata().get(original_key);
    std::size_t at = 0;
    if (!kept || kept->type() != MQB_META_PRIVATE || amqp_decode_table(bytes_of(kept->value()), &pool_, &original_, &at) != AMQP_STATUS_OK)
        original_ = {};

    if (broker::carries_id(message, config_.message_id_header))
        set_text(message_id_key, texts_.emplace_back(sdk::uuid_text(message.id().data())));
    const std::string_view sender_id = broker::plain_id_of(config_, message, config_.message_id_header);
    if (!sender_id.empty()) set_text(message_id_key, sender_id);
    support::each_header_with_prefixed(
        config_, dialect, message, left_out_,
        [&](const sdk::metadata_entry& entry) {
            if (address && address->replaces(entry.key())) return true;
            return support::is_replaced_field(message, entry, left_out_) || set_property(entry);
        },
        [&](std::string_view name, const sdk::metadata_entry& entry) { add_header(name, entry); });
    if (passed_expiry_ms_ && (made_._flags & AMQP_BASIC_EXPIRATION_FLAG) == 0) {
        if (!address) support::refuse_expired(message, *passed_expiry_ms_);
        set_text(expiration_key, "0");
    }
    if (address && address->reply_to) set_text(keys::reply_to, *address->reply_to);
    if (address && address->correlation_id) set_text(keys::correlation_id, *address->correlation_id);
    if (broker::is_tombstone(message)) headers_.push_back({bytes_of(keys::tombstone), {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of("true")}}});
    if (!headers_.empty()) made_._flags |= AMQP_BASIC_HEADERS_FLAG;
    made_.headers = {static_cast<int>(headers_.size()), headers_.data()};
    return made_;
}

bool property_writer::set_text(std::string_view key, std::string_view value) {
    const auto* const found = std::ranges::find(text_properties, key, &text_property::key);
    if (found == std::end(text_properties) || value.size() > longest_short_text) return false;
    made_._flags |= found->flag;
    made_.*found->member = bytes_of(value);
    return true;
}

// The broker closes the channel for a value that it does not take, and the same message would come again: such a one is a header.
bool property_writer::set_property(const sdk::metadata_entry& entry) {
    const std::string_view key = entry.key();
    if (key == keys::persistent) {
        if (broker::flag_of(entry) == false) made_.delivery_mode = AMQP_DELIVERY_NONPERSISTENT;
        return broker::flag_of(entry).has_value();
    }
    if (key == keys::priority) {
        const std::int64_t priority = broker::number_of(entry).value_or(-1);
        if (priority < 0 || priority > 255) return false;
        made_.priority = static_cast<std::uint8_t>(priority);
        return made_._flags |= AMQP_BASIC_PRIORITY_FLAG, true;
    }
    if (key == keys::timestamp) {
        const auto time = entry.as_time() ? entry.as_time() : broker::time_of(entry);
        if (!time || time->seconds < 0) return false;
        made_.timestamp = static_cast<std::uint64_t>(time->seconds);
        return made_._flags |= AMQP_BASIC_TIMESTAMP_FLAG, true;
    }
    if (key == keys::expiry) {
        const auto time = broker::time_of(entry);
        const std::int64_t left = time ? time->ms() - now_ms(host_) : INT64_MAX;
        if (left <= 0) return passed_expiry_ms_ = time->ms(), true;  // the sender's own expiration may still apply
        return left <= UINT32_MAX && set_text(expiration_key, texts_.emplace_back(std::to_string(left)));
    }
    const std::string_view value = broker::bytes_form(entry, texts_.emplace_back());
    if (key == expiration_key && !broker::number_in<std::uint32_t>(value)) return false;
    return (key != keys::reply_to || value != "amq.rabbitmq.reply-to") && set_text(key, value);
}

void property_writer::add_header(std::string_view name, const sdk::metadata_entry& entry) {
    if (name.size() > longest_short_text) return left_out_.add(name, "an AMQP header name has at most 255 bytes");
    if (name == "CC" || name == "BCC") return left_out_.add(name, "the broker would route the message to these queues once more");
    // RabbitMQ 4 and the usual clients keep only one value of a name.
    if (std::erase_if(headers_, [name](const amqp_table_entry_t& earlier) { return view_of(earlier.key) == name; }) != 0)
        left_out_.add(name, support::repeated_name_reason);
    for (const amqp_table_entry_t& was : entries_of(original_)) {
        if (view_of(was.key) != name) continue;
        broker::arrival as_read;
        put_field(as_read, entry.key(), was.value);
        const auto then = as_read.metadata().get(entry.key());
        if (then && then->type() == entry.type() && then->value() == entry.value()) return headers_.push_back(was);
    }
    headers_.push_back({bytes_of(name), field_of(entry, texts_.emplace_back())});
}

}  // namespace mqb::amqp
