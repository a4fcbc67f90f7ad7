#include "output.hpp"

#include <random>

namespace mqb::kafka::stamps {

namespace {

// Short enough that the input has not used up its window, and reads on during the commit.
constexpr std::chrono::milliseconds max_collecting_time{15};

std::uint64_t wall_clock_ms() {
    const auto elapsed = std::chrono::system_clock::now().time_since_epoch();
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(elapsed).count());
}

}  // namespace

output::output(const sdk::context& context, const config& settings, std::string_view topic)
    : host_(context.host()), config_(settings),
      state_topic_(state_topic_name(settings.exactly_once_scope.value_or(std::string(context.route())), topic)),
      ends_(host_, context.directory()), state_(std::string(context.directory()), state_topic_), topic_memory_(context, state_topic_),
      logs_(context, settings, state_topic_, state_) {
    if (context.input_promises(MQB_REDELIVERS_REFUSED)) state_.retry_refused();
}

void output::open(producer::limits limits, const broker::doorbell& bell) {
    limits_ = std::move(limits);
    bell_ = &bell;
}

void output::note_created_topic() {
    if (!topic_memory_.is_empty()) report_loss();
}

void output::report_loss() {
    host_.warning("exactly_once: the topic \"", state_topic_, "\" was deleted or has lost records, so messages may be written again. ",
                  "If the whole cluster was replaced, rewind the input");
    logs_.note_lost_records();
    topic_memory_.forget();
    state_.ids().open();
    cursor_.start_over();
}

void output::close() noexcept {
    stand_by();
    cursor_.rewind();
    finished_.clear();
    suspects_.clear();
    lone_refusals_.clear();
    try {
        state_.ids().save();
    } catch (const std::exception& error) { host_.warning(error.what()); }
}

void output::stand_by() noexcept {
    reader_.reset();
    producer_.reset();
    state_.roll_back();
    logs_.roll_back();
    held_.clear();
    floor_skips_.roll_back();
    reuse_error_.clear();
    has_waiting_message_ = false;
    stage_ = stage::standby;
}

void output::enter(stage next) {
    stage_ = next;
    stage_began_ = broker::clock::now();
}

// Later marks of other hosts are ignored, because they can be newer than the state of a producer that is fenced and does not know it.
std::optional<std::string> output::compare_positions(const sdk::position_report& request, const client& cluster) {
    sdk::position_witness& witness = logs_.witness();
    if (request.is_start && !is_verified_) {
        ends_.resume(config_);
        witness.adopt(request.marks);
        wants_state_ = !witness.is_empty() && !request.is_dry_run;
        if (wants_state_) return std::nullopt;
    }
    if (is_verified_ && !witness.is_empty() && has_shrunk(cluster)) {
        stand_by();
        wants_state_ = true;
    }
    return witness.respond(request);
}

// Only a hint, because a new leader can report an old end. The takeover decides.
bool output::has_shrunk(const client& cluster) {
    constexpr int timeout_ms = 1500;
    const bool is_idle = stage_ == stage::standby || (stage_ == stage::collecting && held_.empty());
    if (!is_idle || !idle_time_.is_due(std::chrono::seconds(5))) return false;
    std::int64_t first = 0;
    std::int64_t end = 0;
    const auto error = rd_kafka_query_watermark_offsets(cluster.get(), state_topic_.c_str(), 0, &first, &end, timeout_ms);
    return error == RD_KAFKA_RESP_ERR_NO_ERROR && topic_memory_.is_reused(end);
}

output::admission output::admit(broker::ticket number, sdk::stamp& stamp) {
    if (stage_ != stage::collecting || !reuse_error_.empty()) {
        has_waiting_message_ = true;
        return admission::later;
    }
    logs_.witness().require_intact();
    stamp = logs_.resolve(stamp);
    if (held_.empty()) state_.expire(wall_clock_ms());
    switch (const verdict result = state_.judge(stamp)) {
        case verdict::reused_position:
            reuse_error_ = sdk::reuse_error(state_.mark_reused(stamp), stamp);
            hold({number, outcome::kind::aborted});
            return admission::decided;
        case verdict::below_floor: floor_skips_.note(stamp); [[fallthrough]];
        case verdict::duplicate: skip(number, stamp); return admission::decided;
        case verdict::fresh_unproven:
            if (!std::exchange(has_logged_unproven_, true)) host_.warning(sdk::unproven_replay_warning);
            break;
        case verdict::fresh: break;
        default: refuse(number, stamp, "exactly_once: " + sdk::refusal_text(result)); return admission::decided;
    }
    if (const auto refusal = lone_refusals_.find(number); refusal != lone_refusals_.end()) {
        refuse(number, stamp, refusal->second);
        return admission::decided;
    }
    return admission::granted;
}

// The state counts skipped positions, in case their log turns out to be restored.
void output::skip(broker::ticket number, const sdk::stamp& stamp) {
    if (!stamp.is_replay() && (stamp.time != 0 || stamp.fingerprint != 0)) state_.add(stamp, logs_.progress_of(stamp));
    hold({number, outcome::kind::skipped});
}

void output::refuse(broker::ticket number, const sdk::stamp& stamp, std::string reason) {
    state_.add_refusal(stamp, logs_.progress_of(stamp));
    hold({number, outcome::kind::refused, std::move(reason)});
}

bool output::write(record_writer& writer, broker::ticket number, const sdk::stamp& stamp, sdk::message_view message, std::string_view topic,
                   std::int32_t partition) {
    if (topic == state_topic_) throw sdk::rejected("exactly_once: the topic \"", topic, "\" is reserved for the route's state");
    const bool is_suspect = suspects_.contains(number);
    if (!producer_->is_confirmed() && (is_suspect || has_suspect_in_flight_)) return false;
    if (!producer_->write(writer, number, message, topic, partition)) return false;
    has_suspect_in_flight_ = is_suspect;
    if (state_.is_new_incarnation(stamp))
        host_.warning("exactly_once: the source ", broker::quoted(stamp.log),
                      " was recreated or rotated, so its messages are written as new ones");
    state_.add(stamp, logs_.progress_of(stamp));
    hold({number, outcome::kind::written});
    return true;
}

void output::hold(outcome pending) {
    if (held_.empty()) stage_began_ = broker::clock::now();
    held_.push_back(std::move(pending));
}

void output::serve() {
    if (producer_) producer_->serve();
    if (stage_ == stage::standby || (stage_ == stage::collecting && held_.empty())) save_index();
}

// An idle route would learn of the failure only at its next message.
void output::save_index() {
    try {
        state_.ids().save_if_due();
    } catch (const sdk::failure& error) {
        host_.warning(error.what());
        throw;
    }
}

bool output::advance() {
    if (producer_ && producer_->failure()) return recover();
    check_timeout();
    switch (stage_) {
        case stage::standby: return take_over();
        case stage::initialising: return initialise();
        case stage::marking: return mark();
        case stage::reading: return read_state();
        case stage::indexing: return index_ids();
        case stage::collecting: return seal();
        case stage::committing: return commit();
    }
    return false;
}

void output::check_timeout() const {
    if (stage_ == stage::standby || stage_ == stage::indexing || stage_ == stage::collecting) return;
    if (broker::clock::now() - stage_began_ < producer_->timeout()) return;
    if (stage_ == stage::initialising)
        throw sdk::disconnected(
            "no transaction coordinator answered; a cluster with fewer than three brokers needs a lower "
            "transaction.state.log.replication.factor and transaction.state.log.min.isr");
    if (stage_ == stage::reading) throw sdk::disconnected("timed out reading the topic \"", state_topic_, '"');
    throw sdk::disconnected("the brokers did not confirm a transaction within transaction.timeout.ms");
}

bool output::take_over() {
    const bool is_needed = std::exchange(has_waiting_message_, false) || wants_state_;
    if (!is_needed || broker::clock::now() < next_takeover_) return false;
    producer_.emplace(host_, config_, state_topic_, limits_, *bell_, ends_);
    ++fruitless_takeovers_;
    enter(stage::initialising);
    return true;
}

bool output::initialise() {
    if (!producer_->initialise()) return false;
    if (producer_->write({std::string(takeover_key), ""})) enter(stage::marking);
    return true;
}

bool output::mark() {
    if (!producer_->commit()) return false;
    const std::int64_t offset = producer_->last_state_offset();
    if (!topic_memory_.note_id(producer_->state_topic_id()) || topic_memory_.is_reused(offset)) report_loss();
    if (!cursor_.begin_reading(offset)) discard_index();
    topic_memory_.note_commit(offset);
    progress_report_.restart();
    enter(stage::reading);
    return true;
}

// The topic lacks the anchor, which is no loss if that has expired.
void output::discard_index() {
    reader_.reset();
    if (state_.ids().anchor().value_or(id_anchor()).group.expiry_ms >= wall_clock_ms()) return report_loss();
    cursor_.start_over();
}

bool output::read_state() {
    constexpr std::chrono::milliseconds max_turn_time{50};
    report_progress();
    for (broker::pace turn; cursor_.next_offset() <= producer_->last_state_offset();) {
        if (turn.is_due(max_turn_time)) return true;
        if (!reader_) reader_.emplace(host_, config_, state_topic_, cursor_.next_offset(), *bell_);
        const std::optional<state_cursor::result> result = reader_->read_into(cursor_);
        if (!result) {
            if (reader_->has_advanced()) stage_began_ = broker::clock::now();
            return false;
        }
        if (result == state_cursor::result::other_history) discard_index();
        state_.ids().save_if_due();
        stage_began_ = broker::clock::now();
    }
    reader_.reset();
    enter(stage::indexing);
    return true;
}

void output::report_progress() {
    if (!progress_report_.is_due(std::chrono::seconds(30))) return;
    if (stage_ == stage::indexing) return host_.info("exactly_once: indexing the ids of the topic \"", state_topic_, '"');
    host_.info("exactly_once: reading the topic \"", state_topic_, "\", at offset ", std::max<std::int64_t>(cursor_.next_offset(), 0),
               " of ", producer_->last_state_offset());
}

bool output::index_ids() {
    report_progress();
    state_.ids().save_if_due();
    if (!state_.ids().finish_loading()) return true;
    logs_.verify(topic_memory_.topic_id());
    is_verified_ = true;
    wants_state_ = false;
    enter(stage::collecting);
    if (producer_->is_spent()) stand_by();
    return true;
}

// An idle route deletes its ids too.
bool output::has_expired_ids() {
    return expiry_check_.is_due(std::chrono::seconds(1)) && !state_.ids().expired_groups(wall_clock_ms(), 1).empty();
}

// A transaction collects messages for as long as it has to wait for the brokers in any case.
bool output::seal() {
    if (held_.empty() && !has_expired_ids()) return false;
    if (!producer_->is_confirmed() && broker::clock::now() - stage_began_ < max_collecting_time) return false;
    changes_ = state_.changes(wall_clock_ms());
    changes_written_ = 0;
    enter(stage::committing);
    return true;
}

bool output::commit() {
    for (; changes_written_ < changes_.size(); ++changes_written_) {
        if (!producer_->write(changes_[changes_written_])) return false;
    }
    if (!producer_->commit()) return false;
    state_.roll_back();
    apply_changes();
    logs_.commit();
    idle_time_.restart();
    fruitless_takeovers_ = 0;
    if (!reuse_error_.empty()) throw sdk::bad_config(reuse_error_);
    count_commit();
    floor_skips_.commit();
    if (!held_.empty()) {
        suspects_.erase(suspects_.begin(), suspects_.upper_bound(held_.back().number));
        lone_refusals_.erase(lone_refusals_.begin(), lone_refusals_.upper_bound(held_.back().number));
    }
    finished_ = std::exchange(held_, {});
    enter(stage::collecting);
    if (producer_->is_spent()) stand_by();
    return true;
}

void output::apply_changes() {
    if (changes_.empty()) return;
    const std::int64_t offset = producer_->last_state_offset();
    if (topic_memory_.is_reused(offset - std::ssize(changes_) + 1)) {
        report_loss();
        throw sdk::disconnected("exactly_once: the topic \"", state_topic_, "\" must be read again");
    }
    topic_memory_.note_commit(offset);
    cursor_.commit(changes_, offset);
}

void output::count_commit() {
    if (!changes_.empty()) host_.count("transactions_committed", 1);
    const auto duplicates = std::ranges::count(held_, outcome::kind::skipped, &outcome::result);
    if (duplicates == 0) return;
    host_.count("duplicates_skipped", static_cast<std::uint32_t>(duplicates));
    if (!std::exchange(has_logged_duplicate_, true))
        host_.info("exactly_once: skipped a message that was already written; further ones are only counted, as duplicates_skipped");
}

bool output::recover() {
    // The report that names the cause may follow those of the records that were dropped because of it.
    constexpr std::chrono::milliseconds report_time{20};
    std::this_thread::sleep_for(report_time);
    producer_->serve();
    const fault cause = *producer_->failure();
    if (!held_.empty()) host_.count("transactions_aborted", 1);
    if (cause.refused_batch.empty()) back_off();
    if (cause.refused_batch.empty() && !cause.is_fenced) throw sdk::disconnected("the transaction has failed: ", cause.reason);
    if (cause.is_fenced && !std::exchange(has_logged_fencing_, true))
        host_.info("exactly_once: the producer was fenced; hosts that share \"", state_topic_, "\" take turns to write");

    if (cause.lacks_key) has_refused_keyless_record_ = true;
    suspects_.insert(cause.refused_batch.begin(), cause.refused_batch.end());
    if (cause.refused_batch.size() == 1) lone_refusals_[cause.refused_batch[0]] = cause.reason;
    for (const outcome& pending : held_) finished_.push_back({pending.number, outcome::kind::aborted});
    stand_by();
    return true;
}

// The wait doubles until hosts leave each other enough time to commit.
void output::back_off() {
    constexpr int max_doublings = 5;
    const int shortest_ms = 500 << std::min(fruitless_takeovers_, max_doublings);
    std::random_device entropy;
    const int wait_ms = std::uniform_int_distribution(shortest_ms, 2 * shortest_ms)(entropy);
    next_takeover_ = broker::clock::now() + std::chrono::milliseconds(wait_ms);
}

}  // namespace mqb::kafka::stamps
