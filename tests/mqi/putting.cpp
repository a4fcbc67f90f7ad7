// putting: MQPUT, with segmentation, publications and reports.
#include "session.hpp"

#include <ctime>

namespace mqb::test_mqi {

namespace {

constexpr MQLONG any_report = MQRO_COA | MQRO_COD | MQRO_EXPIRATION | MQRO_EXCEPTION | MQRO_PAN | MQRO_NAN;

void check_descriptor(const MQMD& of) {
    demand(of.MsgType >= 1 && of.MsgType <= MQMT_APPL_LAST, MQRC_MSG_TYPE_ERROR);
    demand(of.Expiry == MQEI_UNLIMITED || (of.Expiry > 0 && of.Expiry <= 999'999'999), MQRC_EXPIRY_ERROR);
    demand(of.Feedback >= 0 && of.Feedback <= MQFB_APPL_LAST, MQRC_FEEDBACK_ERROR);
    demand(of.Priority >= MQPRI_PRIORITY_AS_Q_DEF, MQRC_PRIORITY_ERROR);
    demand(of.Persistence >= 0 && of.Persistence <= MQPER_PERSISTENCE_AS_Q_DEF, MQRC_PERSISTENCE_ERROR);
    demand(of.CodedCharSetId != MQCCSI_APPL, MQRC_MD_ERROR);
    demand(!(of.MsgFlags & 0xfe0), MQRC_MSG_FLAGS_ERROR);
    demand(!text_in(of.ReplyToQ).empty() || (of.MsgType != MQMT_REQUEST && !(of.Report & any_report)), MQRC_MISSING_REPLY_TO_Q);
}

// An MQXQH has the destination and version 1 of the descriptor.
message with_transmission_header(message original, const object& target) {
    constexpr std::size_t name_size = 48;
    MQMD inner = original.descriptor;
    inner.Version = 1;
    std::string header = "XQH ";
    header += text_at(&inner.Version, sizeof inner.Version);
    for (const std::string& name : {target.remote_queue, target.queue}) header.append(name).append(name_size - name.size(), ' ');
    header += text_at(&inner, static_cast<MQLONG>(size_of(inner)));
    original.data = header + original.data;
    fill(original.descriptor.Format, "MQXMIT");
    return original;
}

// Both end with a slash.
bool matches(std::string_view filter, std::string_view topic) {
    const auto rest = [](std::string_view levels) { return levels.substr(levels.find('/') + 1); };
    if (filter.starts_with("#/")) return matches(rest(filter), topic) || (!topic.empty() && matches(filter, rest(topic)));
    if (filter.empty() || topic.empty()) return filter == topic;
    return (filter.starts_with("+/") || topic.starts_with(filter.substr(0, filter.find('/') + 1))) && matches(rest(filter), rest(topic));
}

}  // namespace

void session::new_id(unsigned char (&field)[24]) {
    const std::int64_t unique = std::int64_t{id} << 32 | ++serial_;
    fill(field, ("AMQ " + manager_ + "            ").substr(0, 16).append(text_at(&unique, sizeof unique)));
}

void session::set_context(MQMD& descriptor) const {
    const std::int64_t ms = now_ms();
    const std::time_t seconds = ms / 1000;
    std::tm parts;
    char digits[15];
    std::strftime(digits, sizeof digits, "%Y%m%d%H%M%S", ::gmtime_r(&seconds, &parts));
    fill(descriptor.PutDate, {digits, 8});
    fill(descriptor.PutTime, digits + 8 + std::to_string(100 + ms % 1000 / 10).substr(1));
    fill(descriptor.UserIdentifier, user_.substr(0, 12));
    fill(descriptor.ApplIdentityData, "");
    fill(descriptor.ApplOriginData, "");
    fill(descriptor.PutApplName, application_);
    descriptor.PutApplType = MQAT_UNIX;
}

MQLONG session::depth_of(const std::string& queue) {
    return sql_("SELECT count(*) FROM messages WHERE unit >= 0 AND queue = ?", queue).number();
}

void session::store(const std::string& name, message one, bool is_in_unit) {
    MQMD& its = one.descriptor;
    const rows queue =
        sql_("SELECT inhibit_put, max_length, max_depth, owner != 0 AND name NOT LIKE 'SYSTEM.MANAGED.%' FROM queues WHERE name = ?", name);
    demand(static_cast<bool>(queue), MQRC_Q_DELETED);
    demand(queue.number(0) == 0, MQRC_PUT_INHIBITED);
    demand(queue.number(3) == 0 || its.Persistence != MQPER_PERSISTENT, MQRC_PERSISTENT_NOT_ALLOWED);
    const std::int64_t room = queue.wide(1) - std::ssize(one.folders);
    const bool is_cut = std::ssize(one.data) > room;
    demand(!is_cut || (its.MsgFlags & MQMF_SEGMENTATION_ALLOWED && room >= 16), MQRC_MSG_TOO_BIG_FOR_Q);
    std::string_view rest = one.data;
    do {
        const std::string_view part = rest.substr(0, is_cut ? static_cast<std::size_t>(room / 16 * 16) : rest.size());
        rest.remove_prefix(part.size());
        if (is_cut) its.MsgFlags |= MQMF_SEGMENT | (rest.empty() ? MQMF_LAST_SEGMENT : 0);
        if (its.MsgFlags & MQMF_SEGMENT) its.OriginalLength = static_cast<MQLONG>(part.size());
        demand(queue.number(2) == 0 || depth_of(name) < queue.number(2), MQRC_Q_FULL);
        if (is_in_unit) join_unit();
        sql_(
            "INSERT INTO messages (queue, unit, rank, is_persistent, expires, descriptor, properties, data) VALUES (?, ?, ?, ?, ?, ?, ?, "
            "?)",
            name, is_in_unit ? id : 0, 9 - std::min(its.Priority, 9), its.Persistence,
            its.Expiry > 0 ? now_ms() + std::int64_t{its.Expiry} * 100 : 0, blob{text_at(&its, sizeof its)}, blob{one.folders}, blob{part});
        its.Offset += static_cast<MQLONG>(part.size());
    } while (!rest.empty());
}

void session::report(const MQMD& about, MQLONG wanted, MQLONG feedback, bool is_in_unit) {
    if (!(about.Report & wanted)) return;
    MQMD made{.Version = 2,
              .MsgType = MQMT_REPORT,
              .Feedback = feedback,
              .CodedCharSetId = about.CodedCharSetId,
              .Priority = about.Priority,
              .Persistence = about.Persistence};
    about.Report& MQRO_PASS_MSG_ID ? void(fill(made.MsgId, bytes_in(about.MsgId))) : new_id(made.MsgId);
    fill(made.CorrelId, bytes_in(about.Report & MQRO_PASS_CORREL_ID ? about.CorrelId : about.MsgId));
    set_context(made);
    try {
        store(std::string(text_in(about.ReplyToQ)), {made, {}, {}}, is_in_unit);
    } catch (const refusal&) {}  // a real one has a dead-letter queue for it
}

MQLONG session::put(const object& to, MQMD& given, MQPMO& options, std::string_view data) {
    constexpr MQLONG syncpoints = MQPMO_SYNCPOINT | MQPMO_NO_SYNCPOINT;
    const MQLONG how = options.Options;
    check_head(given, "MD  ", 2, MQRC_MD_ERROR);
    check_head(options, "PMO ", 3, MQRC_PMO_ERROR);
    at_most_one(how, syncpoints);
    // With neither, a real one does what its platform does.
    demand(how & syncpoints && !(how & ~(syncpoints | MQPMO_NEW_MSG_ID | MQPMO_NEW_CORREL_ID | MQPMO_SET_ALL_CONTEXT |
                                         MQPMO_FAIL_IF_QUIESCING | MQPMO_SYNC_RESPONSE)),
           MQRC_OPTIONS_ERROR);
    demand(to.options & MQOO_OUTPUT, MQRC_NOT_OPEN_FOR_OUTPUT);
    demand(to.options & MQOO_SET_ALL_CONTEXT || !(how & MQPMO_SET_ALL_CONTEXT), MQRC_NOT_OPEN_FOR_SET_ALL);
    demand(std::ssize(data) <= channel_limit_, MQRC_DATA_LENGTH_ERROR);
    message one{{}, {}, std::string(data)};
    MQMD& its = one.descriptor;
    std::memcpy(static_cast<void*>(&its), &given, size_of(given));
    check_descriptor(its);
    if (how & MQPMO_NEW_MSG_ID || is_none(its.MsgId)) new_id(its.MsgId);
    if (how & MQPMO_NEW_CORREL_ID) new_id(its.CorrelId);
    if (its.MsgFlags != 0 && is_none(its.GroupId)) new_id(its.GroupId);
    if (!(how & MQPMO_SET_ALL_CONTEXT)) set_context(its);
    std::memcpy(static_cast<void*>(&given), &its, size_of(given));

    its.Priority = std::max(its.Priority, 0);
    if (its.Persistence == MQPER_PERSISTENCE_AS_Q_DEF) its.Persistence = MQPER_NOT_PERSISTENT;
    if (its.CodedCharSetId == MQCCSI_Q_MGR) its.CodedCharSetId = 819;
    if (its.MsgFlags & MQMF_LAST_MSG_IN_GROUP) its.MsgFlags |= MQMF_MSG_IN_GROUP;
    if (its.MsgFlags & MQMF_LAST_SEGMENT) its.MsgFlags |= MQMF_SEGMENT;
    if (text_in(its.ReplyToQMgr).empty()) fill(its.ReplyToQMgr, manager_);
    if (sql_("SELECT forces_rfh2 FROM queues WHERE name = ?", to.queue).number() == 0) take_rfh2(one);
    if (options.Version == 3 && options.OriginalMsgHandle != MQHM_NONE)
        one.folders += folders_of(properties(options.OriginalMsgHandle).all);
    if (!to.remote_queue.empty()) {
        store(to.queue, with_transmission_header(one, to), how & MQPMO_SYNCPOINT);
    } else if (to.topic.empty()) {
        store(to.queue, one, how & MQPMO_SYNCPOINT);
        report(its, MQRO_COA, MQFB_COA, how & MQPMO_SYNCPOINT);
    } else {
        one.folders += folders_of({{"mqps.Top", MQTYPE_STRING, to.topic}});
        for (rows each = sql_("SELECT topic, queue, selector FROM subscriptions LEFT JOIN queues ON queues.name = queue"); each;
             each.next())
            if (matches(each.text(0) + '/', to.topic + '/') && is_selected(each.text(2), its, one.folders))
                new_id(its.MsgId), fill(its.CorrelId, "of the subscription"), store(each.text(1), one, how & MQPMO_SYNCPOINT);
    }
    return its.Priority > 9 ? MQRC_PRIORITY_EXCEEDS_MAXIMUM : 0;
}

}  // namespace mqb::test_mqi
