#include "publisher.hpp"

#include "jms.hpp"

namespace mqb::ibmmq {

namespace {

constexpr int answer_wait_ms = 10;  // new questions wait as long
constexpr std::size_t most_ended = 4096, most_answers_at_once = 1024;

bool is_missing_queue(MQLONG reason) {
    return reason == MQRC_UNKNOWN_OBJECT_NAME || reason == MQRC_Q_DELETED || reason == MQRC_UNKNOWN_ALIAS_BASE_Q;
}

}  // namespace

// Points into the name.
MQOD publisher::target_named(const std::string& name, std::string_view manager) const {
    return config_.topic ? MQOD{.Version = 4, .ObjectType = MQOT_TOPIC, .ObjectString = variable(name)} : queue_named(name, manager);
}

const std::string& publisher::manager_for(sdk::message_view message) {
    const std::string& name = managers_.of(message);
    if (managers_.is_templated() && !name.empty() && !is_object_name(name)) managers_.reject("is not a valid queue manager name");
    return name;
}

// A requester chooses the destination of its reply, so that destination must not hold up the replies to others.
completion publisher::put_reply(const MQOD& target, wire_message& message, const MQPMO& options) {
    constexpr MQLONG unroutable[] = {MQRC_XMIT_Q_TYPE_ERROR,  MQRC_XMIT_Q_USAGE_ERROR, MQRC_CLUSTER_RESOLUTION_ERROR, MQRC_UNKNOWN_XMIT_Q,
                                     MQRC_UNKNOWN_DEF_XMIT_Q, MQRC_Q_DELETED,          MQRC_CLUSTER_PUT_INHIBITED};
    completion done = connection_->put_one(target, message, options);
    if (done.reason == MQRC_PERSISTENT_NOT_ALLOWED) {  // by a temporary queue
        message.descriptor.Persistence = MQPER_NOT_PERSISTENT;
        done = connection_->put_one(target, message, options);
    }
    if (done.reason == MQRC_Q_FULL || done.reason == MQRC_PUT_INHIBITED || std::ranges::count(unroutable, done.reason) != 0)
        throw sdk::rejected(failure_of(sdk::join("MQPUT1 of a reply to the queue ", text_in(target.ObjectName)), done.reason).what());
    return done;
}

const std::string& publisher::name_for(sdk::message_view message) {
    constexpr std::size_t max_topic_size = 10240;
    const std::string& name = names_.of(message);
    if (!names_.is_templated()) return name;
    if (config_.topic && (name.size() > max_topic_size || name.find_first_of("#+") != name.npos))
        names_.reject("has a wildcard or is too long");
    if (!config_.topic && (!is_object_name(name) || name.starts_with("SYSTEM.")))
        names_.reject("is not a valid queue name, or is reserved");
    return name;
}

// A templated destination is opened and closed by each MQPUT1, so no handles accumulate.
void publisher::open() {
    broker::reread_secrets(config_);
    connection_.emplace(host(), config_);
    if (!opens_for_each_put()) {
        MQOD target =
            target_named(config_.topic ? *config_.topic : config_.queue, config_.target_queue_manager.value_or(sdk::name_field{}));
        require(connection_->open(target, MQOO_OUTPUT | (config_.pass_context ? MQOO_SET_ALL_CONTEXT : 0), target_),
                "MQOPEN " + config_.target());
    }
    if (!config_.request_reply) return;
    const std::string name = config_.reply_queue.value_or("SYSTEM.DEFAULT.MODEL.QUEUE");
    MQOD queue = queue_named(name);
    require(connection_->open(queue, MQOO_INPUT_SHARED | MQOO_NO_READ_AHEAD, answers_), "MQOPEN reply_queue " + name);
    reply_queue_ = text_in(queue.ObjectName);
    owns_reply_queue_ = reply_queue_ != name;  // that was a model
}

void publisher::close() noexcept {
    connection_.reset();
    uncommitted_.clear();
    is_held_up_ = false;
}

// It lives no longer than somebody waits for it, and nor does its answer. A temporary queue takes no persistent answer.
void publisher::make_question(MQMD& descriptor, MQPMO& options) const {
    const bool by_correlation = config_.correlation == correlation_by::correlation_id;
    const auto life = static_cast<MQLONG>(config_.request_timeout_ms / 100 + 1);
    descriptor.MsgType = MQMT_REQUEST;
    descriptor.Report =
        (descriptor.Report & ~MQRO_PASS_CORREL_ID) | MQRO_PASS_DISCARD_AND_EXPIRY | (by_correlation ? MQRO_PASS_CORREL_ID : 0);
    descriptor.Expiry = descriptor.Expiry == MQEI_UNLIMITED ? life : std::min(descriptor.Expiry, life);
    if (owns_reply_queue_) descriptor.Persistence = MQPER_NOT_PERSISTENT;
    fill(descriptor.ReplyToQ, reply_queue_);
    fill(descriptor.ReplyToQMgr, config_.reply_queue_manager.value_or(""));
    options.Options |= MQPMO_NEW_MSG_ID | (by_correlation ? MQPMO_NEW_CORREL_ID : 0);
}

bool publisher::publish(broker::ticket number, sdk::message_view message) {
    // Each send is a unit of work, but requests come one to a send, and share theirs.
    if (message.index() == 0 && !uncommitted_.empty() && !config_.request_reply) return hurry(), false;
    const std::string& name = name_for(message);
    wire_message& made = writer_.of(message);
    MQPMO options = put_options((config_.new_message_id ? MQPMO_NEW_MSG_ID : 0) | (config_.pass_context ? MQPMO_SET_ALL_CONTEXT : 0));
    if (config_.request_reply) make_question(made.descriptor, options);
    if (owns_reply_queue_) erase_property(made.properties, jms::delivery_mode);
    exits_.before_put(made, options);
    const bool is_routed_reply = names_.is_templated() && has_reply_role(message);
    const completion done = !opens_for_each_put() ? connection_->put(target_, made, options)
                            : is_routed_reply     ? put_reply(target_named(name, manager_for(message)), made, options)
                                                  : connection_->put_one(target_named(name, manager_for(message)), made, options);
    const bool has_to_wait = done.has_failed() && remedy_of(done.reason) == remedy::wait;
    const auto why = [&] {
        return failure_of(sdk::join("MQPUT of ", made.data.size(), " bytes to the ", config_.topic ? "topic " : "queue ", name),
                          done.reason);
    };
    if (!uncommitted_.empty() && (has_to_wait || done.reason == MQRC_SYNCPOINT_LIMIT_REACHED)) return hurry(), false;
    if (has_to_wait && names_.is_templated() && done.reason != MQRC_Q_SPACE_NOT_AVAILABLE) {
        put_off(number, why().what());
        if (is_order_required()) throw why();  // returns the later messages unsent
        return true;
    }
    if (std::exchange(is_held_up_, has_to_wait) != has_to_wait) has_to_wait ? host().reconnecting(why().what()) : host().connected();
    if (has_to_wait) return false;
    const bool reports_no_target = config_.reject_if_missing || broker::association::is_request(message);
    if (is_missing_queue(done.reason) && opens_for_each_put() && reports_no_target)
        throw sdk::rejected(broker::association::no_target, why().what());
    if (done.has_failed() && names_.is_templated() && remedy_of(done.reason) == remedy::configure) throw sdk::rejected(why().what());
    if (done.has_failed()) throw why();
    uncommitted_.push_back(number);
    if (config_.request_reply) remember(number, made.descriptor);
    return true;
}

void publisher::remember(broker::ticket number, const MQMD& question) {
    tickets_[unanswered_.emplace_back(
        bytes_in(config_.correlation == correlation_by::correlation_id ? question.CorrelId : question.MsgId))] = number;
}

void publisher::flush() {
    if (!unanswered_.empty()) hurry();
    if (uncommitted_.empty()) return;
    connection_->commit();
    for (const broker::ticket number : uncommitted_) confirmed(number);
    uncommitted_.clear();
}

// From a queue that others read too, only by CorrelId: the oldest as they come, and now and then each.
void publisher::serve() {
    if (!config_.request_reply) return;
    if (owns_reply_queue_) {
        for (std::size_t n = 0; n < most_answers_at_once && take_answer({}, n == 0 && !unanswered_.empty());) ++n;
    } else {
        const bool sweeps = swept_.is_due(tick);
        for (std::size_t i = 0; i < unanswered_.size() && (take_answer(unanswered_[i], i == 0) || sweeps);) ++i;
    }
    std::erase_if(unanswered_, [&](const std::string& key) { return !message_of(tickets_[key]) && (ended_.push_back(key), true); });
    for (; ended_.size() > most_ended; ended_.pop_front()) tickets_.erase(ended_.front());
}

// False: none is there.
bool publisher::take_answer(std::string_view correlation, bool waits) {
    MQGMO options{.Options = MQGMO_NO_SYNCPOINT | (waits ? MQGMO_WAIT : 0),
                  .WaitInterval = answer_wait_ms,
                  .MatchOptions = correlation.empty() ? MQMO_NONE : MQMO_MATCH_CORREL_ID};
    wire_message answer;
    fill(answer.descriptor.CorrelId, correlation);
    const completion got = connection_->get(answers_, options, answer, exits_);
    if (got.reason == MQRC_NO_MSG_AVAILABLE) return false;
    require(got, "MQGET reply_queue " + reply_queue_);
    const auto found = tickets_.find(bytes_in(answer.descriptor.CorrelId));
    if (found == tickets_.end()) return host().count("answers_unknown", 1), true;
    if (const MQLONG feedback = answer.descriptor.Feedback; answer.descriptor.MsgType == MQMT_REPORT) {
        if (feedback == MQFB_NAN) refused(found->second, "the responder has rejected it (MQFB_NAN)");
        if (feedback != MQFB_COA && feedback != MQFB_COD && feedback != MQFB_PAN)
            put_off(found->second, sdk::join("a report arrived instead of its response, with the feedback ", feedback));
        return true;
    }
    try {
        exits_.after_get(answer, options);
        reader_.read(answer, got);
        answered(found->second, reader_.head, reader_.payload);
    } catch (const sdk::failure& why) { refused(found->second, why.what()); }
    return true;
}

}  // namespace mqb::ibmmq
