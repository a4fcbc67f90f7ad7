#include "jms.hpp"
#include "jms_synonyms.hpp"
#include "message.hpp"
#include "number_types.hpp"

#include <mqb/base/calendar.hpp>
#include <mqb/base/hex.hpp>

namespace mqb::ibmmq {

namespace {

void add_id(broker::arrival& to, std::string_view key, const unsigned char (&id)[24]) { to.text(key, id_text(id)); }

// YYYYMMDD and HHMMSSTH, in UTC.
std::optional<sdk::time_point> put_time(const MQMD& of) {
    const auto date = broker::number_in<unsigned>(text_in(of.PutDate)), time = broker::number_in<unsigned>(text_in(of.PutTime));
    if (!date || !time) return {};
    const base::civil_date day{*date / 10000, static_cast<int>(*date / 100 % 100), static_cast<int>(*date % 100)};
    if (!base::is_in_calendar(day)) return {};
    const std::int64_t minutes = (base::days_of(day) * 24 + *time / 1000000) * 60 + *time / 10000 % 100;
    return sdk::time_point::from_ms(minutes * 60'000 + *time % 10000 * 10);
}

// Many messages may have one MsgId: the parts of a group, and all of a program that uses its descriptor again.
sdk::message_id id_of(const wire_message& message) {
    const MQMD& from = message.descriptor;
    if (!bytes_in(from.MsgId).starts_with(id_mark) || from.MsgSeqNumber != 1 || from.Offset != 0)
        return sdk::id_from_text(sdk::join(from.MsgSeqNumber, '/', from.Offset, '/', bytes_in(from.MsgId), bytes_in(from.CorrelId),
                                           text_in(from.PutDate), text_in(from.PutTime), message.data));
    sdk::message_id id;
    std::memcpy(id.data(), from.MsgId + id_mark.size(), id.size());
    return id;
}

}  // namespace

std::string id_text(const unsigned char (&id)[24]) {
    std::string text;
    text.reserve(3 + 2 * sizeof id);
    base::append_hex(text.append("ID:"), id);
    return text;
}

void message_reader::read(const wire_message& message, completion got) {
    static constexpr MQMD initial;
    MQMD from = message.descriptor;
    head.clear();
    head.id = id_of(message);
    payload = message.data;
    properties_ = message.properties;
    read_headers(from);
    add_id(head, keys::message_id, from.MsgId);
    if (!is_none(from.GroupId)) add_id(head, keys::group_id, from.GroupId);
    read_correlation_id(from);
    add_jms_field(keys::type, jms_field(properties_, jms::type));
    head.number(keys::priority, from.Priority).flag(keys::persistent, from.Persistence == MQPER_PERSISTENT);
    read_times(from);
    read_body(from, got);
    for (const auto& [key, member] : number_fields)
        if (from.*member != initial.*member) head.number(key, from.*member);
    const std::string_view reply_to = text_in(from.ReplyToQ);
    for (const auto& [key, text] : {std::pair{keys::reply_to, reply_to},
                                    {keys::reply_manager, reply_to.empty() ? "" : text_in(from.ReplyToQMgr)},
                                    {keys::user, text_in(from.UserIdentifier)},
                                    {keys::application, text_in(from.PutApplName)},
                                    {keys::identity, text_in(from.ApplIdentityData)},
                                    {keys::origin, text_in(from.ApplOriginData)}})
        if (!text.empty()) head.any(key, text);
    if (from.BackoutCount != 0) head.number("ibmmq.backout_count", from.BackoutCount);
    // Last, since they have what a field could not take.
    for (const property& one : properties_) add_property(one, head, left_out_);
    record_number_types(properties_, head);
    add_jms_synonyms(properties_, head, left_out_);
    if (!reply_to.empty()) read_reply_context(from);
}

void message_reader::read_times(const MQMD& from) {
    if (const auto time = put_time(from)) head.time(keys::timestamp, *time);
    if (from.Expiry > 0)
        head.time(keys::expiry,
                  sdk::time_point::from_ms(static_cast<std::int64_t>(host_.wall() / 1'000'000) + std::int64_t{from.Expiry} * 100));
}

}  // namespace mqb::ibmmq
