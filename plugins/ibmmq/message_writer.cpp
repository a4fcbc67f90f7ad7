#include "jms.hpp"
#include "message.hpp"
#include "support/expired_message.hpp"
#include "support/repeated_headers.hpp"

#include <mqb/base/hex.hpp>

namespace mqb::ibmmq {

namespace {

constexpr std::string_view fields[] = {keys::correlation_id, keys::reply_to,  keys::priority,        keys::persistent,
                                       keys::expiry,         keys::timestamp, keys::original_format, keys::role};
constexpr broker::dialect dialect{"ibmmq.", fields};
// The first hop has sent these: who has asked for one report gets one.
constexpr MQLONG reports_of_a_hop = MQRO_COA_WITH_FULL_DATA | MQRO_COD_WITH_FULL_DATA;

void fill_put_time(MQMD& to, sdk::time_point time) {
    std::string digits;
    sdk::append_rfc3339(digits, time);
    std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
    digits.resize(16, '0');
    fill(to.PutDate, digits.substr(0, 8));
    fill(to.PutTime, digits.substr(8));
}

}  // namespace

bool fill_id(unsigned char (&id)[24], std::string_view text) {
    const auto bytes = text.starts_with("ID:") && text.size() == 51 ? base::from_hex(text.substr(3)) : std::nullopt;
    return bytes ? fill(id, *bytes) : !text.empty() && !text.ends_with('\0') && fill(id, text);
}

bool has_reply_role(sdk::message_view message) {
    const auto role = message.metadata().get(keys::role);
    return role && (role->value().ends_with("reply") || role->value() == "returned");
}

// The MessageQ mapping does not mark its replies, but it addresses them.
bool is_association_reply(sdk::message_view message) {
    return has_reply_role(message) && message.metadata().get("mqb.src.association_to").has_value();
}

wire_message& message_writer::of(sdk::message_view message, const MQMD* question, sdk::metadata_view reply_context) {
    if (!question && is_association_reply(message)) reply_context = message.metadata();
    MQMD& to = made_.descriptor = {
        .Version = 2, .CodedCharSetId = ccsid_utf8, .Persistence = config_.persistent ? MQPER_PERSISTENT : MQPER_NOT_PERSISTENT};
    made_.properties.clear();
    made_.data = message.text();
    if (config_.format) fill(to.Format, *config_.format);
    if (!config_.format && !config_.reply_format && !config_.targets_jms() && question && text_in(question->Format) == "MQSTR")
        fill(to.Format, "MQSTR");
    if (message.has_id()) fill(to.MsgId, id_mark), std::ranges::copy(message.id(), to.MsgId + id_mark.size());
    if (config_.pass_context) fill_put_time(to, sdk::time_point::from_ns(static_cast<std::int64_t>(host_.wall())));
    const bool is_from_mq = message.metadata().get(keys::message_id).has_value(), is_addressed = question || config_.request_reply;
    const bool is_publication = config_.topic && !question;
    const auto field = [&](const sdk::metadata_entry& entry) {
        if (entry.key().starts_with(dialect.prefix)) return take_own(entry), true;
        // A message from IBM MQ can have a field and a property of one name, and both are sent.
        if (!is_from_mq && support::is_replaced_field(message, entry, left_out_)) return true;
        if (const auto time = entry.key() == keys::expiry && !is_addressed ? broker::time_of(entry) : std::nullopt)
            check_expiry(time->ms(), message);
        // A subscriber's copy has a new MsgId and the CorrelId of its subscription, so both travel as properties.
        if (is_publication && entry.key() == keys::correlation_id) return take_canonical(entry, is_from_mq), false;
        return (is_addressed && broker::addressing::replaces(entry.key())) || take_canonical(entry, is_from_mq);
    };
    broker::each_header(config_, dialect, message, left_out_, field, [&](std::string_view name, const sdk::metadata_entry& entry) {
        if (!config_.properties) return;
        property added = property_of(name, entry);
        const auto earlier = std::ranges::find(made_.properties, added.name, &property::name);
        if (earlier != made_.properties.end()) left_out_.add(name, support::repeated_name_reason);  // MQSETMP replaces it
        made_.properties.push_back(std::move(added));
    });
    const sdk::metadata_block id_header = broker::plain_id_header(config_, message);
    for (const sdk::metadata_entry id : id_header.view())
        if (config_.properties && !is_from_mq) made_.properties.push_back(property_of(broker::keys::plain_id, id));
    if (config_.properties && broker::is_tombstone(message))
        made_.properties.push_back(
            property_of(keys::tombstone, *sdk::metadata_block().text(keys::tombstone, "true").view().get(keys::tombstone)));
    if (config_.properties && is_publication && !config_.new_message_id && broker::carries_id(message, broker::id_policy::always)) {
        sdk::metadata_block id;
        id.text(broker::id_header, broker::hex_of(message.id().data()));
        made_.properties.push_back(property_of(broker::id_header, *id.view().get(broker::id_header)));
    }
    // Responders return either the MsgId or the CorrelId, so both carry the correlation id.
    if (const auto role = message.metadata().get(keys::role); role && role->value() == "request" && !is_from_mq && !is_none(to.CorrelId))
        fill(to.MsgId, bytes_in(to.CorrelId)), to.Report |= MQRO_PASS_CORREL_ID;
    if (config_.reply_queue) fill(to.ReplyToQ, *config_.reply_queue), fill(to.ReplyToQMgr, "");
    if (config_.reply_queue_manager) fill(to.ReplyToQMgr, *config_.reply_queue_manager);
    to.Report = (to.Report & ~reports_of_a_hop) | reports_;
    if (config_.segmentation) to.MsgFlags |= MQMF_SEGMENTATION_ALLOWED;
    choose_format(message.metadata(), reply_context);
    convert_text();
    if (std::ssize(made_.data) > config_.max_message_bytes)
        throw sdk::rejected(made_.data.size(), " bytes exceed max_message_bytes (", config_.max_message_bytes, ')');
    if (question) answer_to(*question, MQMT_REPLY, to);
    write_jms_fields(message, question != nullptr, reply_context);
    return made_;
}

// False: its field does not take the value.
bool message_writer::take_canonical(const sdk::metadata_entry& entry, bool is_from_mq) {
    MQMD& to = made_.descriptor;
    const std::string_view key = entry.key();
    if (key == keys::original_format) return true;  // no reason for an MQRFH2
    if (key == keys::role) return take_role(entry.value());
    if (std::string scratch; key == keys::correlation_id) return fill_id(to.CorrelId, broker::bytes_form(entry, scratch));
    if (key == keys::reply_to) return is_object_name(entry.value()) && fill(to.ReplyToQ, entry.value());
    if (key == keys::priority) {
        const std::int64_t priority = broker::number_of(entry).value_or(-1);
        if (priority >= 0) to.Priority = static_cast<MQLONG>(std::min<std::int64_t>(priority, 9));
        return priority >= 0 && priority <= 9;
    }
    if (key == keys::persistent) {
        const auto flag = broker::flag_of(entry);
        if (flag) to.Persistence = *flag ? MQPER_PERSISTENT : MQPER_NOT_PERSISTENT;
        return flag.has_value();
    }
    const auto time = broker::time_of(entry);
    if (!time) return false;
    if (key == keys::timestamp) return config_.pass_context ? (fill_put_time(to, *time), true) : is_from_mq;
    return take_expiry(time->ms());
}

void message_writer::check_expiry(std::int64_t ms, sdk::message_view of) const {
    if (ms <= static_cast<std::int64_t>(host_.wall() / 1'000'000)) support::refuse_expired(of, ms);
}

bool message_writer::take_expiry(std::int64_t ms) {
    constexpr std::int64_t max_tenths = 999'999'999;
    const std::int64_t tenths = (ms - static_cast<std::int64_t>(host_.wall() / 1'000'000)) / 100;
    if (tenths > max_tenths) return false;  // the message would expire early, so the time travels as a property
    made_.descriptor.Expiry = static_cast<MQLONG>(std::max<std::int64_t>(tenths, 1));
    return true;
}

// False: MsgType cannot express all of it, so it is also sent as a property.
bool message_writer::take_role(std::string_view role) {
    constexpr std::pair<std::string_view, MQLONG> types[] = {{"datagram", MQMT_DATAGRAM},
                                                             {"request", MQMT_REQUEST},
                                                             {"reply", MQMT_REPLY},
                                                             {"partial_reply", MQMT_REPLY},
                                                             {"returned", MQMT_APPL_FIRST + 1}};
    for (const auto& [name, type] : types)
        if (name == role) return made_.descriptor.MsgType = type, role != "partial_reply";
    return false;
}

void message_writer::take_own(const sdk::metadata_entry& entry) {
    MQMD& to = made_.descriptor;
    const std::string_view key = entry.key(), text = entry.value();
    const auto set = [&](MQLONG& field) {
        const auto number = broker::number_of(entry);
        return number && std::in_range<MQLONG>(*number) && (field = static_cast<MQLONG>(*number), true);
    };
    bool fits = true;
    if (const auto* found = std::ranges::find(number_fields, key, &number_field::key); found != std::end(number_fields))
        fits = set(to.*found->member);
    if (key == keys::ccsid) fits = set(to.CodedCharSetId);
    if (key == keys::encoding) fits = set(to.Encoding);
    if (key == keys::message_id) fits = fill_id(to.MsgId, text);
    if (key == keys::group_id) fits = fill_id(to.GroupId, text);
    if (key == keys::format) fits = text.empty() || fill(to.Format, text);
    if (key == keys::reply_manager) fits = fill(to.ReplyToQMgr, text);
    if (key == keys::user) fits = fill(to.UserIdentifier, text);
    if (key == keys::application) fits = fill(to.PutApplName, text);
    if (key == keys::identity) fits = fill(to.ApplIdentityData, text);
    if (key == keys::origin) fits = fill(to.ApplOriginData, text);
    const bool is_jms_field = key.starts_with("ibmmq.property.jms.") || key.starts_with("ibmmq.property.mcd.");
    const bool is_sent = is_jms_field ? writes_jms_fields() : config_.properties;
    if (key.starts_with(folder_prefix) && is_sent) made_.properties.push_back(property_of(key, entry));
    if (!fits) throw sdk::rejected("the MQMD field cannot hold the value of the metadata ", key);
}

void message_writer::convert_text() {
    MQMD& to = made_.descriptor;
    if (!config_.ccsid) return;
    if (to.CodedCharSetId != ccsid_utf8 || text_in(to.Format) != "MQSTR") {
        const bool is_for_jms = config_.targets_jms() || !jms_field(made_.properties, jms::body_type).empty();
        const bool is_bytes_message = is_for_jms && text_in(to.Format).empty();
        if (to.CodedCharSetId == *config_.ccsid || is_bytes_message) return;
        const std::string why = to.CodedCharSetId != ccsid_utf8 ? sdk::join("it is in the code page ", to.CodedCharSetId, ", not in UTF-8")
                                : text_in(to.Format).empty()
                                    ? "it is binary; if it is text, set format: MQSTR"
                                    : sdk::join("its format is ", broker::quoted(text_in(to.Format)), ", not MQSTR");
        throw sdk::rejected("it cannot be converted to the code page ", *config_.ccsid, ": ", why);
    }
    const conversion request{.from = ccsid_utf8, .to = *config_.ccsid, .newline = config_.newline_rule(config_.targets_jms())};
    const auto text = converter_.convert(made_.data, request);
    if (!text) throw sdk::rejected("it cannot be converted to the code page ", *config_.ccsid, ": ", converter_.error());
    if (converter_.depended_on_newline() && !config_.newline && !config_.targets_jms())
        newline_notice_.warn(
            "a line feed is sent as EBCDIC 0x25, but JMS and z/OS UNIX use 0x15; set ebcdic_newline: lf to send that, or nel to keep this");
    made_.data = *text;
    to.CodedCharSetId = *config_.ccsid;
    to.Encoding = MQENC_NATIVE;
}

void answer_to(const MQMD& question, MQLONG type, MQMD& answer) {
    const bool passes_expiry = (question.Report & MQRO_PASS_DISCARD_AND_EXPIRY) != 0;
    MQMD made{.Version = 2,
              .Report = passes_expiry ? question.Report & MQRO_DISCARD_MSG : 0,
              .MsgType = type,
              .Expiry = passes_expiry ? question.Expiry : MQEI_UNLIMITED,
              .Feedback = answer.Feedback,
              .Encoding = answer.Encoding,
              .CodedCharSetId = answer.CodedCharSetId,
              .Priority = question.Priority,
              .Persistence = question.Persistence};
    fill(made.Format, text_in(answer.Format));
    if (question.Report & MQRO_PASS_MSG_ID) fill(made.MsgId, bytes_in(question.MsgId));
    fill(made.CorrelId, bytes_in(question.Report & MQRO_PASS_CORREL_ID ? question.CorrelId : question.MsgId));
    answer = made;
}

}  // namespace mqb::ibmmq
