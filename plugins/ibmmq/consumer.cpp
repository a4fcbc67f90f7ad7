#include "consumer.hpp"

namespace mqb::ibmmq {

namespace {

constexpr int longest_wait_ms = 2000;    // no call ends an MQGET that waits
constexpr int overlapping_wait_ms = 10;  // replies wait as long
constexpr std::chrono::seconds pause_after_refusal{1};

}  // namespace

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::batch).unsettled(0, 1).stable_identity().takes(MQB_REPLY);
    if (with.overlap_requests) all.takes(MQB_REPLY_MORE).unsettled(0, 0);
    if (with.browse) return with.marks_browsed() ? all : all.clear(MQB_ACKNOWLEDGES);
    all.takes(MQB_REJECT);
    // The queue manager backs out the batch of a dead connection only when it notices. A subscription has one reader at a time.
    if (!with.topic && !with.open_exclusive) all.redelivers_late();
    return with.topic && !with.subscription ? all.clear(MQB_ACKNOWLEDGES) : all.keeps_position().set(MQB_GIVES_STAMPS);
}

void consumer::open() {
    if (!stuck_.empty() && broker::clock::now() < not_before_) throw sdk::retry_later(stuck_);
    broker::reread_secrets(config_);
    connection_.emplace(host(), config_);
    if (is_lag_probe_) return open_attributes(config_.queue);
    if (config_.topic) {
        const completion subscribed = connection_->subscribe(queue_);
        if (is_check_ && subscribed.reason == MQRC_SUBSCRIPTION_IN_USE) return;
        require(subscribed, "MQSUB " + config_.target());
        if (!config_.disable_status_inq) attributes_ = queue_;
    } else {
        MQOD queue = queue_named(config_.queue);
        if (config_.selector) {
            queue.Version = 4;
            queue.SelectionString = variable(*config_.selector);
        }
        const MQLONG own_mode = config_.open_exclusive ? MQOO_INPUT_EXCLUSIVE : MQOO_INPUT_AS_Q_DEF;
        const MQLONG input_mode = is_check_ ? MQOO_INPUT_SHARED : own_mode;
        const completion opened = connection_->open(queue, MQOO_NO_READ_AHEAD | (config_.browse ? MQOO_BROWSE : input_mode), queue_);
        if (is_check_ && opened.reason == MQRC_OBJECT_IN_USE) return;
        require(opened, "MQOPEN " + config_.target());
        if (!config_.disable_status_inq && !config_.browse) open_attributes(text_in(queue.ResolvedQName));
    }
    threshold_ = attributes_ ? connection_->number_of(*attributes_, MQIA_BACKOUT_THRESHOLD).value_or(0) : 0;
    backout_queue_ = attributes_ ? connection_->name_of(*attributes_, MQCA_BACKOUT_REQ_Q_NAME) : std::nullopt;
    if (backout_queue_ == config_.queue) backout_queue_.reset();
}

// Of the queue that an alias stands for.
void consumer::open_attributes(std::string_view name) {
    MQOD queue = queue_named(name);
    const completion done = connection_->open(queue, MQOO_INQUIRE, attributes_.emplace());
    if (done.reason != MQRC_NOT_AUTHORIZED) return require(done, sdk::join("MQOPEN queue ", name));
    attributes_.reset();
    host().warning("without +inq for the queue ", name,
                   " there is no lag and no backout queue; set disable_status_inq: true to skip the inquiry");
}

void consumer::close() noexcept {
    connection_.reset();
    recent_stamps_.clear();
    attributes_.reset();
    ending_ = ending::none;
    unsettled_ = 0;
    is_inhibited_ = false;
}

// A message with a higher priority, or one that was committed late, appears before the browse cursor. So browsed messages are marked,
// and at the end of the queue the input looks for unmarked ones from its beginning.
MQGMO consumer::get_options(bool waits) const {
    const MQLONG marking = config_.marks_browsed() ? MQGMO_UNMARKED_BROWSE_MSG | MQGMO_MARK_BROWSE_HANDLE : 0;
    const MQLONG browsing = (rescans_ ? MQGMO_BROWSE_FIRST : MQGMO_BROWSE_NEXT) | marking | MQGMO_NO_SYNCPOINT;
    return {.Options = (config_.browse ? browsing : MQGMO_SYNCPOINT) | (waits && (rescans_ || marking == 0) ? MQGMO_WAIT : 0) |
                       (config_.logical_order ? MQGMO_LOGICAL_ORDER | MQGMO_ALL_MSGS_AVAILABLE : 0) |
                       (config_.complete_messages ? MQGMO_COMPLETE_MSG : 0),
            .WaitInterval = std::min(config_.wait_timeout_ms, unsettled_ == 0 ? longest_wait_ms : overlapping_wait_ms),
            .MatchOptions = MQMO_NONE};
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    is_empty_ = false;
    if (broker::clock::now() < not_before_) return;
    if (unsettled_ == 0)
        overlap_.start_unit();
    else if (ending_ == ending::back_out || !overlap_.allows_batch())
        return;
    hurry();
    taken_ = 0;
    // A group stays in one unit of work: nobody would get the rest of one whose beginning is gone.
    for (bool is_in_group = false, goes_on = true; is_in_group || goes_on; ++taken_) {
        if (is_in_group && to.size() == call.max_messages())
            throw sdk::bad_config("a group has more than ", to.size(), " messages: raise batch_size");
        MQGMO options = get_options(taken_ == 0 && !call.drains() && !is_inhibited_);
        const bool takes_any = to.size() == 0 || is_in_group || call.max_bytes() == 0;
        got_.descriptor = {.Version = 2, .CodedCharSetId = ccsid_utf8};
        const completion got =
            connection_->get(queue_, options, got_, exits_, takes_any ? largest_message : call.max_bytes() - to.payload_bytes());
        if (is_inhibited_ && got.reason != MQRC_GET_INHIBITED) is_inhibited_ = false, host().connected();
        if (got.has_failed()) {
            note_no_message(got.reason, is_in_group);
            if (is_empty_ && config_.marks_browsed()) is_empty_ = std::exchange(rescans_, true);
            break;
        }
        rescans_ = false;
        // One that was backed out goes without others, whose counts would grow with its own.
        const bool is_suspect = got_.descriptor.BackoutCount > 0 && (threshold_ > 0 || !stuck_.empty());
        add(to, receipts, options, got);
        if (config_.overlap_requests) overlap_.add_message(!text_in(got_.descriptor.ReplyToQ).empty());
        is_in_group = config_.logical_order && (options.GroupStatus == 'G' || options.SegmentStatus == 'S');
        const auto next_size = static_cast<std::size_t>(config_.manager_converts ? config_.max_message_bytes : 1);
        goes_on = !config_.logical_order && !is_suspect && to.takes(call, next_size) && taken_ + 1 < most_in_unit_;
    }
    unsettled_ += to.size();
    if (taken_ != 0 && unsettled_ == 0) connection_->commit();  // all of it was moved
}

void consumer::note_no_message(MQLONG reason, bool is_in_group) {
    is_empty_ = reason == MQRC_NO_MSG_AVAILABLE;
    const bool is_limit = reason == MQRC_SYNCPOINT_LIMIT_REACHED || reason == MQRC_DATA_LENGTH_ERROR;
    if (is_limit && unsettled_ != 0) return overlap_.close_unit();
    if (!is_in_group && (remedy_of(reason) == remedy::none || (is_limit && taken_ != 0))) return;
    const sdk::failure why = failure_of("MQGET " + config_.target(), reason);
    if (is_limit) throw sdk::bad_config(why.what());
    if (is_in_group || reason != MQRC_GET_INHIBITED) throw why;
    if (!std::exchange(is_inhibited_, true)) host().reconnecting(why.what());
    not_before_ = broker::clock::now() + pause_after_refusal;
}

void consumer::add(sdk::batch& to, std::vector<receipt>& receipts, const MQGMO& options, completion got) {
    const MQLONG backouts = got_.descriptor.BackoutCount;
    std::string broken;
    if (threshold_ > 0 && backouts >= threshold_) {
        const std::string why = move_to_backout_queue(got_);
        if (why.empty()) return;
        broken = sdk::join("it was backed out ", backouts, " times, and ", why);
    } else if (std::ssize(got_.data) > config_.max_message_bytes) {
        broken = sdk::join(got_.data.size(), " bytes exceed max_message_bytes (", config_.max_message_bytes, ')');
    }
    receipts.push_back(backout_queue_ ? receipt{got_.descriptor, got_.properties, std::string(got_.data)}
                                      : receipt{got_.descriptor, {}, {}});
    std::optional<sdk::stamp> stamp;  // of the message before an exit changes it
    if (stamper_.is_required()) stamp = stamper_.stamp_of(identity_of(got_.descriptor), got_.data);
    try {
        if (broken.empty()) exits_.after_get(got_, options);
    } catch (const sdk::failure& refused) { broken = refused.what(); }
    reader_.read(got_, got);
    if (stamp) add_stamp(*stamp);
    if (!broken.empty()) reader_.head.set_fault(broken);
    if (config_.source_metadata) reader_.head.any("mqb.src.ibmmq_queue", config_.topic ? text_in(options.ResolvedQName) : config_.queue);
    reader_.head.add_to(to, reader_.payload).delivery_count(static_cast<std::uint32_t>(backouts) + 1);
}

void consumer::add_stamp(const sdk::stamp& stamp) {
    stamper_.write(reader_.head, stamp);
    if (!recent_stamps_.add(stamp))
        reader_.head.set_fault(
            "another message has the same MsgId, put time and data, so exactly_once cannot tell them apart; "
            "the sender must use MQPMO_NEW_MSG_ID");
}

// For a put beside the gets. Throws where the unit of work cannot go on.
void consumer::require_unit_of_work(completion done) {
    if (done.reason == MQRC_SYNCPOINT_LIMIT_REACHED) most_in_unit_ = std::max(1u, taken_ / 2);
    if (remedy_of(done.reason) == remedy::reconnect) require(done, "MQPUT1");
}

// Why it cannot be moved; empty: it is. With its context, where the user may.
std::string consumer::move_to_backout_queue(const wire_message& message) {
    if (!backout_queue_) return "no backout queue (BOQNAME) of the " + config_.target() + " is known";
    const auto put = [&](MQLONG context) {
        wire_message copy = message;
        copy.descriptor.Expiry = MQEI_UNLIMITED;
        return connection_->put_one(queue_named(*backout_queue_), copy, put_options(context));
    };
    completion done = put(MQPMO_SET_ALL_CONTEXT);
    if (done.reason == MQRC_NOT_AUTHORIZED) done = put(0);
    require_unit_of_work(done);
    if (done.has_failed()) return failure_of("MQPUT1 queue " + *backout_queue_, done.reason).what();
    host().count("moved_to_backout_queue", 1);
    if (!std::exchange(has_moved_, true))
        host().warn("a message is moved to the backout queue " + *backout_queue_ + "; further ones are only counted");
    return {};
}

bool consumer::record(const receipt& of, const sdk::settle_entry& entry) {
    const bool is_rejected = entry.disposition() == MQB_REJECT;
    if (const std::string why = is_rejected ? move_to_backout_queue({of.descriptor, of.data, of.properties}) : ""; !why.empty()) {
        not_before_ = broker::clock::now() + pause_after_refusal;
        throw sdk::disconnected(stuck_ = sdk::join("a message that is rejected (", entry.reason(), ") stays first in its queue: ", why));
    }
    if (config_.action_reports && of.descriptor.Report & (is_rejected ? MQRO_NAN : MQRO_PAN)) report_action(of.descriptor, !is_rejected);
    --unsettled_;
    if (ending_ == ending::none) ending_ = ending::commit;
    return true;
}

void consumer::give_back(const receipt&) {
    --unsettled_;
    ending_ = ending::back_out;
}

void consumer::report_action(const MQMD& of, bool is_positive) try {
    wire_message report{{.Feedback = is_positive ? MQFB_PAN : MQFB_NAN, .CodedCharSetId = ccsid_utf8}, {}, {}};
    answer_to(of, MQMT_REPORT, report.descriptor);
    send_back(of, report, put_options());
} catch (const sdk::failure& failed) {
    if (failed.answer != sdk::status::rejected) throw;
    drop_reply(failed.what());
}

void consumer::reply(const receipt& of, sdk::message_view request, sdk::message_view answer) {
    if (text_in(of.descriptor.ReplyToQ).empty()) throw sdk::rejected(broker::no_reply_wanted);
    wire_message& made = writer_.of(answer, &of.descriptor, request.metadata());
    MQPMO options = put_options();
    if (config_.overlap_requests) options.Options = (options.Options & ~MQPMO_SYNCPOINT) | MQPMO_NO_SYNCPOINT;
    exits_.before_put(made, options);
    send_back(of.descriptor, made, options);
}

void consumer::send_back(const MQMD& question, wire_message& answer, const MQPMO& options) {
    if (text_in(question.ReplyToQ).empty()) throw sdk::rejected("its request has no ReplyToQ");
    const MQOD to = queue_named(text_in(question.ReplyToQ), text_in(question.ReplyToQMgr));
    completion done = connection_->put_one(to, answer, options);
    if (done.reason == MQRC_PERSISTENT_NOT_ALLOWED)
        answer.descriptor.Persistence = MQPER_NOT_PERSISTENT, done = connection_->put_one(to, answer, options);
    // Whatever an address can cause must not bring its question again and again. A connection that is gone fails the commit.
    if (done.reason == MQRC_SYNCPOINT_LIMIT_REACHED || done.reason == MQRC_BACKED_OUT || done.reason == MQRC_Q_MGR_QUIESCING ||
        done.reason == MQRC_CONNECTION_QUIESCING)
        require_unit_of_work(done);
    if (done.has_failed()) throw sdk::rejected(failure_of(sdk::join("MQPUT1 queue ", text_in(question.ReplyToQ)), done.reason).what());
}

void consumer::flush() {
    if (unsettled_ != 0) return;
    const ending now = std::exchange(ending_, ending::none);
    if (now == ending::commit) connection_->commit();
    if (now != ending::back_out) return;
    recent_stamps_.clear();
    connection_->back_out();
}

std::optional<std::uint64_t> consumer::lag() {
    if (config_.selector && !config_.topic) return {};  // the depth includes messages that the input will never read
    return attributes_ ? connection_->number_of(*attributes_, MQIA_CURRENT_Q_DEPTH) : std::nullopt;
}

}  // namespace mqb::ibmmq
