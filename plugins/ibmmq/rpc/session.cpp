#include "session.hpp"

#include "../jms.hpp"
#include "parameters.hpp"
#include "record.hpp"

#include <mqb/base/utf8.hpp>

#include <sys/random.h>

namespace mqb::ibmmq::rpc {

namespace {

constexpr std::chrono::milliseconds wait_slice{200};  // no call interrupts an MQGET that waits

// A full or inhibited queue leaves the connection and its unit of work intact.
void require_success(completion done, const std::string& doing) {
    if (done.has_failed() && remedy_of(done.reason) == remedy::wait) throw sdk::retry_later(failure_of(doing, done.reason).what());
    require(done, doing);
}

bool is_unreachable(MQLONG reason) {
    constexpr MQLONG reasons[] = {MQRC_Q_DELETED,      MQRC_XMIT_Q_TYPE_ERROR, MQRC_XMIT_Q_USAGE_ERROR, MQRC_CLUSTER_RESOLUTION_ERROR,
                                  MQRC_UNKNOWN_XMIT_Q, MQRC_UNKNOWN_DEF_XMIT_Q};
    return std::ranges::count(reasons, reason) != 0;
}

// JMS puts the first 24 bytes of such an id in CorrelId, and all of it in a property.
bool is_long_id(std::string_view id) {
    MQMD descriptor;
    return id.size() > sizeof descriptor.CorrelId && !fill_id(descriptor.CorrelId, id);
}

void write_correlation_id(wire_message& message, const std::string& id, bool is_for_jms) {
    if ((is_for_jms || is_long_id(id)) && set_jms_correlation_id(message, id)) return;
    if (!fill_id(message.descriptor.CorrelId, id))
        throw sdk::rejected(
            "correlation_id must have at most 24 bytes, or be ID: and 48 hexadecimal digits, or be printable text that does not start with "
            "ID:");
}

MQMD match_for(const request& call, const config& options) {
    wire_message match{{.Version = 2}, {}, {}};
    if (call.correlation_id) write_correlation_id(match, *call.correlation_id, options.targets_jms());
    return match.descriptor;
}

// A JMS service returns either the message id or the correlation id, so both get the same value.
void set_equal_ids(MQMD& descriptor) {
    if (::getrandom(descriptor.MsgId, sizeof descriptor.MsgId, 0) != std::ssize(descriptor.MsgId))
        throw sdk::retry_later("the system provides no random bytes");
    fill(descriptor.CorrelId, bytes_in(descriptor.MsgId));
}

std::string message_type_name(MQLONG type) {
    switch (type) {
        case MQMT_DATAGRAM: return "datagram";
        case MQMT_REQUEST: return "request";
        case MQMT_REPLY: return "reply";
        case MQMT_REPORT: return "report";
        default: return sdk::join(type);
    }
}

reply_address reply_address_of(const MQMD& descriptor, sdk::metadata_view metadata) {
    reply_address address{.queue = std::string(text_in(descriptor.ReplyToQ)),
                          .queue_manager = std::string(text_in(descriptor.ReplyToQMgr)),
                          .message_id = id_text(descriptor.MsgId),
                          .correlation_id = id_text(descriptor.CorrelId),
                          .report = descriptor.Report,
                          .priority = descriptor.Priority,
                          .persistence = descriptor.Persistence,
                          .expiry = descriptor.Expiry};
    for (const sdk::metadata_entry& entry : metadata)
        if (entry.key().starts_with("ibmmq.property.jms.")) address.is_jms = true;
    const auto id = metadata.get(keys::correlation_id);
    if (id && (address.is_jms || is_long_id(id->value()))) address.correlation_id = id->value();
    return address;
}

answer abandoned() {
    answer result("abandoned");
    result.is_abandoned = true;
    return result;
}

}  // namespace

void session::connect() {
    broker::reread_secrets(config_);
    browsed_input_.reset();
    connection& made = connection_.emplace(host_, config_);
    const auto open = [&](const std::optional<std::string>& name, MQLONG options, MQHOBJ& handle) {
        if (!name) return;
        MQOD queue = queue_named(*name);
        const completion done = made.open(queue, options, handle);
        if (done.has_failed()) connection_.reset();
        require(done, "MQOPEN queue " + *name);
    };
    open(config_.output_queue, MQOO_OUTPUT, output_);
    open(config_.input_queue, MQOO_INPUT_SHARED | MQOO_NO_READ_AHEAD, input_);
}

int session::inquire_ccsid() {
    MQOD manager = queue_named("");
    manager.ObjectType = MQOT_Q_MGR;
    MQHOBJ handle = MQHO_NONE;
    const completion opened = connection_->open(manager, MQOO_INQUIRE, handle);
    require(opened, "MQOPEN of the queue manager to read its code page (set ccsid to avoid this)");
    const int ccsid = connection_->number_of(handle, MQIA_CODED_CHAR_SET_ID).value_or(0);
    if (!is_known_ccsid(ccsid)) throw sdk::bad_config("this system does not know the queue manager's code page ", ccsid, "; set ccsid");
    return ccsid;
}

answer session::execute(const request& call, const std::atomic<bool>& is_cancelled) {
    if (!call.conversation.empty() && !connection_) return {errors::conversation_ended, "the conversation was backed out after a failure"};
    // An idle connection may have broken unnoticed. Before a commit nothing has taken effect, so one more attempt is safe.
    for (bool may_retry = call.conversation.empty() && connection_;; may_retry = false) {
        may_have_committed_ = false;
        try {
            answer result = attempt(call, is_cancelled);
            result.depends_on_length_unit = depends_on_length_unit_;
            return result;
        } catch (const sdk::failure& why) {
            if (why.answer == sdk::status::disconnected) connection_.reset();
            if (connection_ || !may_retry || may_have_committed_) return failed(call, why);
        }
    }
}

answer session::failed(const request& call, const sdk::failure& why) {
    if (may_have_committed_) return {errors::outcome_unknown, sdk::join(why.what(), "; the operation may have taken effect")};
    if (!call.conversation.empty() && !connection_)
        return {errors::conversation_ended, sdk::join(why.what(), "; the conversation was backed out")};
    if (why.answer == sdk::status::rejected) return {errors::rejected, why.what()};
    return {why.answer == sdk::status::bad_config ? errors::misconfigured : errors::unavailable, why.what()};
}

// Outside a conversation each put and get is committed at once, so a get that is cancelled can still be backed out.
answer session::attempt(const request& call, const std::atomic<bool>& is_cancelled) {
    if (is_cancelled) throw sdk::disconnected("the call was cancelled");
    if (!connection_) connect();
    answer result;
    if (call.what == operation::commit) commit();
    if (call.what == operation::backout) connection_.reset();
    if (call.what == operation::receive) return get(call, match_for(call, config_), is_cancelled).value_or(answer("empty"));
    if (call.what == operation::reply) return result.text("message_id", id_text(put_reply(call).MsgId));
    if (call.what != operation::send && call.what != operation::call) return result;
    const MQMD sent = put(call);
    if (call.what == operation::send) return result.text("message_id", id_text(sent.MsgId));
    MQMD match{.Version = 2};
    fill(match.CorrelId, bytes_in(sent.CorrelId));
    if (auto reply = get(call, match, is_cancelled)) return std::move(*reply);
    return answer(errors::timeout, "the request was sent, but no reply arrived in time").text("correlation_id", id_text(sent.CorrelId));
}

void session::note_record(std::string_view utf8, std::size_t encoded_size) {
    if (config_.fields.empty() || config_.unit || config_.counts_bytes() || !sdk::is_utf8(utf8)) return;
    const std::size_t characters = base::count_characters(utf8);
    if (characters != utf8.size() && characters != encoded_size) depends_on_length_unit_ = true;
}

wire_message& session::message_for(const request& call) {
    sdk::metadata_block metadata;
    if (config_.counts_bytes()) metadata.number(keys::ccsid, config_.ccsid.value_or(ccsid_utf8));  // it is converted already
    mqb_message message{};
    message.payload = sdk::borrowed(call.body);
    message.metadata = metadata.buffer();
    wire_message& written = writer_.of(sdk::message_view(&message));
    note_record(call.body, written.data.size());
    return written;
}

MQMD session::put(const request& call) {
    wire_message& made = message_for(call);
    if (call.correlation_id) write_correlation_id(made, *call.correlation_id, config_.targets_jms());
    MQPMO options = put_options(MQPMO_NEW_MSG_ID);
    if (call.what == operation::call) {
        made.descriptor.MsgType = MQMT_REQUEST;
        made.descriptor.Report = MQRO_PASS_CORREL_ID;
        fill(made.descriptor.ReplyToQ, config_.input_queue.value_or(""));
        if (config_.targets_jms()) {
            set_equal_ids(made.descriptor);
            options = put_options();
        } else {
            options.Options |= MQPMO_NEW_CORREL_ID;
        }
    }
    exits_.before_put(made, options);
    require_success(connection_->put(output_, made, options), "MQPUT queue " + config_.output_queue.value_or(""));
    if (call.conversation.empty()) commit();
    return made.descriptor;
}

MQMD session::put_reply(const request& call) {
    const reply_address& requester = call.requester;
    MQMD question{
        .Report = requester.report, .Expiry = requester.expiry, .Priority = requester.priority, .Persistence = requester.persistence};
    if (!fill_id(question.MsgId, requester.message_id)) throw sdk::rejected("reply_address.message_id is not a message id");
    wire_message& reply = message_for(call);
    answer_to(question, MQMT_REPLY, reply.descriptor);
    if (call.correlation_id || (requester.report & MQRO_PASS_CORREL_ID) != 0)
        write_correlation_id(reply, call.correlation_id.value_or(requester.correlation_id), requester.is_jms);
    MQPMO options = put_options();
    exits_.before_put(reply, options);
    const MQOD queue = queue_named(requester.queue, requester.queue_manager);
    completion done = connection_->put_one(queue, reply, options);
    if (done.reason == MQRC_PERSISTENT_NOT_ALLOWED) {  // by a temporary queue
        reply.descriptor.Persistence = MQPER_NOT_PERSISTENT;
        done = connection_->put_one(queue, reply, options);
    }
    const std::string doing = "MQPUT1 queue " + requester.queue;
    if (done.has_failed() && (remedy_of(done.reason) == remedy::configure || is_unreachable(done.reason))) {
        host_.count("replies_undeliverable", 1);
        throw sdk::rejected(failure_of(doing, done.reason).what());
    }
    require_success(done, doing);
    if (call.conversation.empty()) commit();
    return reply.descriptor;
}

// Its CorrelId matches. That is enough for a message from a program that copies only this field.
bool session::has_long_id(const wire_message& message, completion got, std::string_view id) {
    reader_.read(message, got);
    const auto found = reader_.head.metadata().get(keys::correlation_id);
    return !found || found->value() == id || !is_long_id(found->value());
}

// Ids that differ only after byte 24 share a CorrelId. Browsing leaves the messages of other callers and their backout counts untouched.
completion session::get_by_long_id(std::string_view id, MQGMO& options, wire_message& message) {
    if (!browsed_input_) {
        MQOD queue = queue_named(config_.input_queue.value_or(""));
        MQHOBJ handle = MQHO_NONE;
        const completion opened = connection_->open(queue, MQOO_BROWSE | MQOO_NO_READ_AHEAD, handle);
        if (opened.has_failed()) return opened;
        browsed_input_ = handle;
    }
    const MQMD match = message.descriptor;
    for (MQLONG step = MQGMO_BROWSE_FIRST;; step = MQGMO_BROWSE_NEXT) {
        MQGMO browsing{.Options = step, .MatchOptions = MQMO_MATCH_CORREL_ID};
        wire_message candidate{match, {}, {}};
        completion got = connection_->get(*browsed_input_, browsing, candidate, exits_);
        if (got.reason == MQRC_NO_MSG_AVAILABLE && options.WaitInterval != 0) {  // one wait, so that the caller checks its deadline
            browsing = {
                .Options = step | MQGMO_WAIT, .WaitInterval = std::exchange(options.WaitInterval, 0), .MatchOptions = MQMO_MATCH_CORREL_ID};
            candidate.descriptor = match;
            got = connection_->get(*browsed_input_, browsing, candidate, exits_);
        }
        if (got.has_failed()) return got;
        if (!has_long_id(candidate, got, id)) continue;
        message.descriptor = match;
        fill(message.descriptor.MsgId, bytes_in(candidate.descriptor.MsgId));
        options = {.Options = MQGMO_SYNCPOINT, .MatchOptions = MQMO_MATCH_MSG_ID | MQMO_MATCH_CORREL_ID};
        got = connection_->get(input_, options, message, exits_);
        if (got.reason == MQRC_NO_MSG_AVAILABLE) continue;  // another program has taken it
        if (!got.has_failed() && !has_long_id(message, got, id))
            throw sdk::disconnected("an earlier message has the same MsgId and CorrelId, but another correlation id");
        return got;
    }
}

std::optional<answer> session::get(const request& call, const MQMD& match, const std::atomic<bool>& is_cancelled) {
    const auto deadline = call.what == operation::call ? broker::clock::now() + call.wait : call.deadline;
    const std::string id = call.correlation_id.value_or("");
    for (;;) {
        if (*call.is_caller_gone) return abandoned();
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - broker::clock::now());
        MQGMO options{.Options = MQGMO_SYNCPOINT | MQGMO_WAIT,
                      .WaitInterval = static_cast<MQLONG>(std::clamp(left, {}, wait_slice).count()),
                      .MatchOptions = is_none(match.CorrelId) ? MQMO_NONE : MQMO_MATCH_CORREL_ID};
        wire_message message{match, {}, {}};
        completion got;
        try {
            got = is_long_id(id) ? get_by_long_id(id, options, message) : connection_->get(input_, options, message, exits_);
        } catch (const sdk::failure& why) { throw sdk::disconnected(why.what()); }  // the message is in the unit of work, but unread
        if (is_cancelled) throw sdk::disconnected("the call was cancelled");
        if (got.reason == MQRC_NO_MSG_AVAILABLE && broker::clock::now() < deadline && !*call.is_wait_ended) continue;
        if (got.reason == MQRC_NO_MSG_AVAILABLE) return {};
        require_success(got, "MQGET queue " + config_.input_queue.value_or(""));
        answer result = describe(message, options, got);
        if (!call.conversation.empty()) return result;  // if its caller has gone, the server backs the conversation out
        if (*call.is_caller_gone) {
            connection_->back_out();
            return abandoned();
        }
        commit();
        result.consumed_id = id_text(message.descriptor.MsgId);
        return result;
    }
}

// Maps the message that the reader holds.
std::string session::read_parameters(std::size_t received_size) {
    const sdk::metadata_view metadata = reader_.head.metadata();
    const auto number_at = [&](std::string_view key) {
        const auto entry = metadata.get(key);
        return entry ? static_cast<MQLONG>(broker::number_of(*entry).value_or(0)) : 0;
    };
    const auto format_entry = metadata.get(keys::format);
    const std::string_view format = format_entry ? format_entry->value() : "";
    const bool is_mqstr = format == "MQSTR";
    encoded_text body{reader_.payload, number_at(keys::ccsid), (number_at(keys::encoding) & MQENC_INTEGER_MASK) == MQENC_INTEGER_REVERSED};
    const auto cause = metadata.get("ibmmq.unconverted_reason");
    if (is_mqstr && cause) throw sdk::rejected("the message is not valid in its code page: ", cause->value());
    if (!is_mqstr && !format.empty()) body.ccsid = ccsid_utf8;  // another format may have binary parts, which conversion would change
    note_record(body.bytes, received_size);
    return parameters_of(body, format, config_);
}

// A message that cannot be mapped has left the queue all the same, so the error carries its body.
answer session::describe(wire_message& message, const MQGMO& options, completion got) {
    const std::string_view received = message.data;
    answer result;
    reader_.head.clear();
    try {
        exits_.after_get(message, options);
        reader_.read(message, got);
        if (!reader_.head.fault().empty()) throw sdk::rejected(reader_.head.fault());
        result.json("parameters", read_parameters(received.size()));
    } catch (const sdk::failure& why) {
        std::string body;
        sdk::append_base64(body, received);
        result = answer(errors::unreadable_message, why.what()).text("body_base64", body);
    }
    if (const auto id = reader_.head.metadata().get(keys::correlation_id)) result.text("correlation_id", id->value());
    result.text("message_type", message_type_name(message.descriptor.MsgType));
    if (const std::string_view queue = text_in(message.descriptor.ReplyToQ); !queue.empty()) {
        result.text("reply_to", queue);
        result.json("reply_address", json_of(reply_address_of(message.descriptor, reader_.head.metadata())));
    }
    return result.text("message_id", id_text(message.descriptor.MsgId)).json("backout_count", sdk::join(message.descriptor.BackoutCount));
}

void session::commit() {
    may_have_committed_ = true;
    connection_->commit();
}

}  // namespace mqb::ibmmq::rpc
