#include "session.hpp"

#include "parameters.hpp"

namespace mqb::ibmmq::rpc {

namespace {

constexpr std::chrono::milliseconds wait_slice{200};  // no call interrupts an MQGET that waits

// A full or inhibited queue leaves the connection and its unit of work intact.
void require_success(completion done, const std::string& doing) {
    if (done.has_failed() && remedy_of(done.reason) == remedy::wait) throw sdk::retry_later(failure_of(doing, done.reason).what());
    require(done, doing);
}

MQMD with_correlation_id(const request& call) {
    MQMD descriptor{.Version = 2};
    if (call.correlation_id && !fill_id(descriptor.CorrelId, *call.correlation_id))
        throw sdk::rejected("correlation_id must have at most 24 bytes, or be ID: and 48 hexadecimal digits");
    return descriptor;
}

answer abandoned() {
    answer result("abandoned");
    result.is_abandoned = true;
    return result;
}

}  // namespace

void session::connect() {
    broker::reread_secrets(config_);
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

answer session::execute(const request& call, const std::atomic<bool>& is_cancelled) {
    if (!call.conversation.empty() && !connection_) return {errors::conversation_ended, "the conversation was backed out after a failure"};
    // An idle connection may have broken unnoticed. Before a commit nothing has taken effect, so one more attempt is safe.
    for (bool may_retry = call.conversation.empty() && connection_;; may_retry = false) {
        may_have_committed_ = false;
        try {
            return attempt(call, is_cancelled);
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
    if (call.what == operation::receive) return get(call, with_correlation_id(call), is_cancelled).value_or(answer("empty"));
    if (call.what != operation::send && call.what != operation::call) return result;
    const MQMD sent = put(call);
    if (call.what == operation::send) return result.text("message_id", id_text(sent.MsgId));
    MQMD match{.Version = 2};
    fill(match.CorrelId, bytes_in(sent.CorrelId));
    if (auto reply = get(call, match, is_cancelled)) return std::move(*reply);
    return answer(errors::timeout, "the request was sent, but no reply arrived in time").text("correlation_id", id_text(sent.CorrelId));
}

MQMD session::put(const request& call) {
    mqb_message message{};
    message.payload = sdk::borrowed(call.body);
    wire_message& made = writer_.of(sdk::message_view(&message));
    fill(made.descriptor.CorrelId, bytes_in(with_correlation_id(call).CorrelId));
    MQPMO options = put_options(MQPMO_NEW_MSG_ID);
    if (call.what == operation::call) {
        made.descriptor.MsgType = MQMT_REQUEST;
        made.descriptor.Report = MQRO_PASS_CORREL_ID;
        fill(made.descriptor.ReplyToQ, config_.input_queue.value_or(""));
        options.Options |= MQPMO_NEW_CORREL_ID;
    }
    exits_.before_put(made, options);
    require_success(connection_->put(output_, made, options), "MQPUT queue " + config_.output_queue.value_or(""));
    if (call.conversation.empty()) commit();
    return made.descriptor;
}

std::optional<answer> session::get(const request& call, const MQMD& match, const std::atomic<bool>& is_cancelled) {
    for (;;) {
        if (*call.is_caller_gone) return abandoned();
        const auto left = std::chrono::ceil<std::chrono::milliseconds>(call.deadline - broker::clock::now());
        MQGMO options{.Options = MQGMO_SYNCPOINT | MQGMO_WAIT,
                      .WaitInterval = static_cast<MQLONG>(std::clamp(left, {}, wait_slice).count()),
                      .MatchOptions = is_none(match.CorrelId) ? MQMO_NONE : MQMO_MATCH_CORREL_ID};
        wire_message message{match, {}, {}};
        completion got;
        try {
            got = connection_->get(input_, options, message, exits_);
        } catch (const sdk::failure& why) { throw sdk::disconnected(why.what()); }  // the message is in the unit of work, but unread
        if (is_cancelled) throw sdk::disconnected("the call was cancelled");
        if (got.reason == MQRC_NO_MSG_AVAILABLE && left > wait_slice) continue;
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

// A message that cannot be mapped has left the queue all the same, so the error carries its body.
answer session::describe(wire_message& message, const MQGMO& options, completion got) {
    const std::string_view received = message.data;
    answer result;
    try {
        exits_.after_get(message, options);
        reader_.read(message, got);
        if (!reader_.head.fault().empty()) throw sdk::rejected(reader_.head.fault());
        const sdk::metadata_view metadata = reader_.head.metadata();
        const auto format = metadata.get(keys::format);
        const bool is_text = format && format->value() == "MQSTR";
        if (is_text && metadata.get("ibmmq.unconverted")) throw sdk::rejected("the message is not valid in its code page");
        result.json("parameters", parameters_of(reader_.payload, is_text, config_));
        if (const auto id = metadata.get(keys::correlation_id)) result.text("correlation_id", id->value());
    } catch (const sdk::failure& why) {
        std::string body;
        sdk::append_base64(body, received);
        result = answer(errors::unreadable_message, why.what()).text("body_base64", body);
    }
    return result.text("message_id", id_text(message.descriptor.MsgId)).json("backout_count", sdk::join(message.descriptor.BackoutCount));
}

void session::commit() {
    may_have_committed_ = true;
    connection_->commit();
}

}  // namespace mqb::ibmmq::rpc
