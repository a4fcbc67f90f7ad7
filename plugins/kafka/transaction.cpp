#include "transaction.hpp"

#include "permissions.hpp"

#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::kafka {

namespace {

constexpr std::size_t max_suspects = 100'000;
constexpr std::size_t max_purged_suspects = 2000;  // each is then sent alone
constexpr std::size_t max_obstacles = 1000;
constexpr int abort_timeout_ms = 1000;
constexpr std::chrono::seconds overdue_time{4};
constexpr std::chrono::seconds reported_silence{12};
constexpr std::string_view silence_error =
    "the brokers do not confirm the transaction; check the topics' leaders, in-sync replicas and quotas";
constexpr std::hash<std::string_view> hash;

std::uint64_t fingerprint(std::string_view message_id, std::string_view topic) noexcept { return hash(message_id) * 31 + hash(topic); }

// librdkafka refuses timeouts above that of the transaction, whose end would cut them short in any case. Returns their names.
std::vector<std::string> shorten_timeouts(properties& options, std::int64_t transaction_timeout_ms) {
    const std::string_view configured = value_of(options, "transaction.timeout.ms").value_or("");
    const std::int64_t limit = broker::number_in<std::int64_t>(configured).value_or(transaction_timeout_ms);
    std::vector<std::string> shortened;
    for (auto& option : options) {
        const std::string& name = option[0];
        const bool is_limited =
            name.ends_with("delivery.timeout.ms") || name.ends_with("message.timeout.ms") || name == "socket.timeout.ms";
        if (!is_limited || broker::number_in<std::int64_t>(option[1]).value_or(0) <= limit) continue;
        option[1] = std::to_string(limit);
        shortened.push_back(name);
    }
    return shortened;
}

}  // namespace

std::shared_ptr<transaction> transaction::of_route(std::uint64_t route) {
    static std::mutex mutex;
    static std::map<std::uint64_t, std::weak_ptr<transaction>> all;
    const std::lock_guard lock(mutex);
    std::erase_if(all, [](const auto& entry) { return entry.second.expired(); });
    std::shared_ptr<transaction> found = all[route].lock();
    if (!found) all[route] = found = std::make_shared<transaction>();
    return found;
}

void transaction::require_cluster(const std::string& cluster) {
    if (cluster.empty()) throw sdk::retry_later("the brokers have not reported their cluster id");
    if (cluster_.empty()) cluster_ = cluster;
    if (cluster != cluster_)
        throw sdk::bad_config("exactly_once needs all kafka endpoints of the route in one cluster, but this one is in ", cluster,
                              " and another is in ", cluster_, "; to write to another cluster, set exactly_once_scope on the output");
}

void transaction::add_output(const std::string& path, const config& with, const std::string& cluster, std::optional<int> size_limit) {
    const std::lock_guard lock(mutex_);
    require_cluster(cluster);
    const auto rank = [](const std::string& of) { return std::pair(!of.starts_with("output"), of.size()); };
    if (!outermost_ || rank(path) <= rank(outermost_->path)) outermost_ = {path, with};
    smallest_limit_ = std::min(smallest_limit_, max_record_bytes(size_limit));
    largest_limit_ = std::max(largest_limit_, max_record_bytes(size_limit));
    if (!size_limit) knows_all_limits_ = false;
}

void transaction::open(sdk::host_ref host, const config& input, const std::string& cluster, const std::string& id,
                       const broker::doorbell& bell) {
    const auto timeout = input.transaction_timeout().count();
    const std::lock_guard lock(mutex_);
    has_input_ = true;
    require_cluster(cluster);
    producer_settings_ = outermost_ ? outermost_->settings : input;
    broker::reread_secrets(producer_settings_);
    const std::string owner = outermost_ ? outermost_->path : "input";
    const std::vector<std::string> shortened = shorten_timeouts(producer_settings_.producer_options, timeout);
    if (!std::exchange(has_reported_timeouts_, true)) {
        for (const std::string& name : shortened)
            host.warning("producer_options of ", owner, ": ", name,
                         " is shortened to the transaction's timeout; to wait longer, raise transaction_timeout on the input");
    }
    const properties ours{{"transactional.id", id},
                          {"transaction.timeout.ms", std::to_string(timeout)},
                          {"socket.timeout.ms", std::to_string(std::min<std::int64_t>(timeout, 20'000))},
                          {"compression.type", "lz4"},
                          {"linger.ms", "5"},
                          {"retry.backoff.ms", "20"},
                          {"allow.auto.create.topics", "false"},
                          {"queue.buffering.max.kbytes", std::to_string(queue_kbytes(largest_limit_))},
                          {"batch.size", std::to_string(smallest_limit_)},
                          {"message.max.bytes", std::to_string(largest_limit_)}};
    unconfirmed_ = unconfirmed_records(knows_all_limits_ || value_of(producer_settings_.producer_options, "queue.buffering.max.kbytes"));
    try {
        producer_.emplace(host, producer_settings_, RD_KAFKA_PRODUCER, ours, bell).assume_reached();
        producer_->tolerate_drops();
    } catch (const sdk::failure& error) {
        throw sdk::failure(error.answer,
                           sdk::join("exactly_once: cannot create a producer with the options of ", owner, ": ", error.what()));
    }
}

void transaction::watch_partitions(sdk::host_ref host, std::string_view directory) {
    if (ends_) return ends_->forget_producer();
    ends_.emplace(host, directory);
    ends_->resume(producer_settings_);
}

void transaction::close() noexcept {
    if (!producer_) return;
    note_unconfirmed_records();
    std::unique_lock lock(mutex_);
    const bool was_open = std::exchange(is_open_, false);
    const bool purges_all = purged_suspects_left_ != 0 || is_obstructed_;
    lock.unlock();
    int abort_wait = abort_timeout_ms;
    // The reports may name the record that caused the abort, and librdkafka aborts only after they have been read.
    rd_kafka_purge(producer(), RD_KAFKA_PURGE_F_QUEUE | (purges_all ? RD_KAFKA_PURGE_F_INFLIGHT : 0));
    try {
        for (broker::pace waited; rd_kafka_outq_len(producer()) != 0 && !waited.is_due(std::chrono::milliseconds(abort_timeout_ms / 2));)
            if (event reports{rd_kafka_queue_poll(producer_->events(), 10)}) note_reports(std::move(reports));
    } catch (const std::bad_alloc&) { abort_wait = 0; }
    if (was_open) rd_kafka_error_destroy(rd_kafka_abort_transaction(producer(), abort_wait));
    {
        const std::lock_guard relocked(mutex_);
        topics_.clear();
        failure_.reset();
        unconfirmed_ = unconfirmed_records();
        suspects_in_transaction_.clear();
        purged_suspects_left_ = 0;
        open_trials_.clear();
    }
    has_reported_silence_ = false;
    producer_.reset();
}

// The evidence may be in events that a blocking call has left unread.
void transaction::note_unconfirmed_records() noexcept try {
    if (!awaits_brokers()) return;
    producer_->mute();
    try {
        while (event reports = producer_->next_event()) note_reports(std::move(reports));
    } catch (const sdk::failure&) {}  // the producer is being closed in any case
    const std::lock_guard lock(mutex_);
    aborted_topics_.merge(unconfirmed_topics());
    if (silence() >= connection_drops::patience && producer_->drops().is_repeated(broker::clock::now()))
        purged_suspects_left_ = max_purged_suspects;
} catch (const std::bad_alloc&) { return; }

void transaction::begin() {
    require(rd_kafka_begin_transaction(producer()));
    if (std::exchange(has_reported_silence_, false)) producer_->recovered();
    const std::lock_guard lock(mutex_);
    is_obstructed_ = false;
    aborted_topics_.clear();
    is_open_ = true;
    has_rejection_ = false;
    has_held_message_ = false;
}

transaction::topic_state& transaction::topic_of(const destination& to) {
    if (const auto known = topics_.find(to.topic); known != topics_.end()) return known->second;
    const std::string name(to.topic);
    rd_kafka_topic_conf_t* const settings = rd_kafka_default_topic_conf_dup(producer());
    rd_kafka_topic_conf_set(settings, "partitioner", to.partitioner.c_str(), nullptr, 0);
    topic_handle handle(rd_kafka_topic_new(producer(), name.c_str(), settings));
    if (!handle) throw sdk::bad_config("topic \"", name, "\": ", rd_kafka_err2str(rd_kafka_last_error()));
    return topics_[name] = {std::move(handle)};
}

transaction::admission transaction::produce(record_writer& writer, const destination& to, sdk::message_view message,
                                            bool lacks_required_key) {
    const std::uint64_t mark = fingerprint(sdk::view(message.id()), to.topic);
    const std::lock_guard lock(mutex_);
    if (!has_input_) throw sdk::bad_config("exactly_once needs a kafka input in the same route");
    if (!is_open_ || failure_) return {record_state::dropped};
    if (const auto obstacle = obstacles_.find(to.topic); obstacle != obstacles_.end()) return {record_state::obstructed, obstacle->second};
    const auto found = suspects_.find(mark);
    const bool is_suspect = found != suspects_.end();
    if (unconfirmed_.is_full()) return {record_state::waiting};
    if (!unconfirmed_.is_empty() && (is_suspect || has_suspect_in_flight_)) return {record_state::waiting};
    if (is_suspect) {
        suspects_in_transaction_.push_back(mark);
        suspects_used_.restart();
        // Another record may have the same id. But a payload may also differ in each delivery, as an encrypted one does.
        const suspect& known = found->second;
        if (known.lone_failures >= 3 || (known.lone_failures > 0 && known.payload_hash == hash(message.text()))) {
            has_rejection_ = true;
            throw sdk::rejected(known.reason);
        }
    }
    if (lacks_required_key) throw sdk::rejected("topic \"", to.topic, "\" is compacted and refuses a record without a key");
    topic_state& target = topic_of(to);
    const rd_kafka_resp_err_t error = writer.produce(*producer_, target.handle.get(), message, nullptr, mark, to.partition);
    if (!error) {
        has_suspect_in_flight_ = is_suspect;
        if (unconfirmed_.is_empty()) last_progress_ = broker::clock::now();
        unconfirmed_.add(message.payload().size());
        ++target.unconfirmed;
        if (!is_suspect) return {record_state::added};
        open_trials_.insert(++last_trial_);
        return {.state = record_state::on_trial, .trial = last_trial_};
    }
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL && !unconfirmed_.is_empty()) return {record_state::waiting};
    const std::string text = sdk::join("topic \"", to.topic, "\": ", rd_kafka_err2str(error));
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL || is_fault_of_a_record(error)) throw sdk::rejected(text);
    failure_ = sdk::disconnected("the transaction is aborted: ", text);
    return {record_state::dropped};
}

transaction::admission transaction::follow_trial(std::uint64_t trial) {
    const std::lock_guard lock(mutex_);
    if (!is_open_ || failure_ || !open_trials_.contains(trial)) return {record_state::dropped};
    const bool is_in_flight = trial == last_trial_ && has_suspect_in_flight_ && !unconfirmed_.is_empty();
    if (is_in_flight) return {record_state::on_trial, std::string(is_dropped_ ? drop_error : silence_error)};
    open_trials_.erase(trial);
    return {record_state::added};
}

void transaction::require_finished_trials() {
    const std::lock_guard lock(mutex_);
    if (!open_trials_.empty() && !failure_) throw sdk::disconnected("the transaction is aborted: a send was cancelled");
}

bool transaction::awaits_brokers() {
    const std::lock_guard lock(mutex_);
    return !unconfirmed_.is_empty() || !aborted_topics_.empty();
}

// The caller holds the mutex.
broker::clock::duration transaction::silence() const {
    return unconfirmed_.is_empty() ? broker::clock::duration() : broker::clock::now() - last_progress_;
}

// The caller holds the mutex.
std::set<std::string> transaction::unconfirmed_topics() const {
    std::set<std::string> names;
    for (const auto& [name, state] : topics_)
        if (state.unconfirmed != 0) names.insert(name);
    return names;
}

std::set<std::string> transaction::overdue_topics() {
    const std::lock_guard lock(mutex_);
    if (!is_open_) return aborted_topics_;
    return !failure_ && silence() >= overdue_time ? unconfirmed_topics() : std::set<std::string>();
}

void transaction::set_obstacle(const std::string& topic, std::string obstacle) {
    const std::lock_guard lock(mutex_);
    obstacles_.erase(topic);
    if (obstacle.empty()) return;
    const auto written = topics_.find(topic);
    if (is_open_ && !failure_ && written != topics_.end() && written->second.unconfirmed != 0) {
        failure_ = sdk::disconnected("the transaction is aborted: ", obstacle);
        is_obstructed_ = true;
    }
    if (aborted_topics_.erase(topic) != 0) is_obstructed_ = true;
    if (obstacles_.size() >= max_obstacles) obstacles_.clear();
    obstacles_[topic] = std::move(obstacle);
}

bool transaction::take_obstructed_abort() {
    const std::lock_guard lock(mutex_);
    return std::exchange(is_obstructed_, false);
}

void transaction::report_unfinished_abort() {
    std::unique_lock lock(mutex_);
    if ((aborted_topics_.empty() && !is_obstructed_) || std::exchange(has_reported_silence_, true)) return;
    const std::string cause = obstacles_.empty() ? std::string(silence_error) : obstacles_.begin()->second;
    lock.unlock();
    producer_->set_trouble("no transaction can begin until the last one has ended: " + cause);
}

void transaction::note_held(std::string_view message_id) {
    const std::lock_guard lock(mutex_);
    last_held_ = message_id;
    has_held_message_ = true;
}

std::string transaction::last_held() {
    const std::lock_guard lock(mutex_);
    return last_held_;
}

void transaction::note_reports(event reports) {
    if (rd_kafka_event_type(reports.get()) != RD_KAFKA_EVENT_DR) return;
    const std::size_t size = rd_kafka_event_message_count(reports.get());
    std::size_t unread = size;
    const std::lock_guard lock(mutex_);
    last_progress_ = broker::clock::now();
    while (const rd_kafka_message_t* const record = rd_kafka_event_message_next(reports.get())) {
        const bool is_first = unread == size;  // an event is about one topic
        if (is_first) topics_.find(std::string_view(rd_kafka_topic_name(record->rkt)))->second.unconfirmed -= size;
        unconfirmed_.remove(record->len);
        --unread;
        if (record->err || is_only_inferred(*record))
            note_failure(*record, size == 1);
        else if (unread == 0)
            ends_->note_batch(*record, size);
    }
    reports.reset();  // frees their room in the queue before an output sees the count
}

void transaction::note_failure(const rd_kafka_message_t& record, bool was_alone) {
    const std::string text = sdk::join("topic \"", rd_kafka_topic_name(record.rkt),
                                       "\": ", record.err ? rd_kafka_err2str(record.err) : "the broker did not confirm a record");
    if (record.err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED)
        failure_ = sdk::bad_config(write_error(rd_kafka_topic_name(record.rkt), record.err));
    if (record.err == RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE)
        failure_ = sdk::bad_config(text, "; set another compression.type in producer_options of the output");
    if (!failure_ || is_fault_of_a_record(record.err)) failure_ = sdk::disconnected("the transaction is aborted: ", text);
    const bool is_purged_suspect = purged_suspects_left_ != 0;
    if (is_purged_suspect) --purged_suspects_left_;
    if (!is_fault_of_a_record(record.err) && !is_purged_suspect) return;
    const bool is_refused_alone = was_alone && is_fault_of_a_record(record.err);
    if (record.err == RD_KAFKA_RESP_ERR_INVALID_RECORD && !record.key) has_refused_keyless_record_ = true;
    if (is_refused_alone) refusing_topics_.insert(rd_kafka_topic_name(record.rkt));
    if (suspects_.size() >= max_suspects) suspects_.clear();
    suspects_used_.restart();
    suspect& one = suspects_[reinterpret_cast<std::uint64_t>(record._private)];
    if (is_refused_alone) one = {text, hash({static_cast<const char*>(record.payload), record.len}), one.lone_failures + 1};
}

// Those that another host has taken over never return.
bool transaction::has_suspects() {
    const std::lock_guard lock(mutex_);
    if (!suspects_.empty() && suspects_used_.is_due(std::chrono::minutes(2))) suspects_.clear();
    if (suspects_.empty()) refusing_topics_.clear();
    return !suspects_.empty();
}

bool transaction::is_refused(std::string_view message_id) {
    const std::lock_guard lock(mutex_);
    return std::ranges::any_of(refusing_topics_, [&](const std::string& topic) {
        const auto entry = suspects_.find(fingerprint(message_id, topic));
        return entry != suspects_.end() && entry->second.lone_failures > 0;
    });
}

// A record on trial is already alone, and its output reports the wait.
void transaction::watch_silence() {
    std::unique_lock lock(mutex_);
    if (!is_open_) return;
    is_dropped_ = producer_->drops().is_repeated(broker::clock::now());
    const broker::clock::duration waited = has_suspect_in_flight_ ? broker::clock::duration() : silence();
    if (is_dropped_ && waited >= connection_drops::patience && !failure_)
        failure_ = sdk::disconnected("the transaction is aborted: ", drop_error);
    lock.unlock();
    const bool is_silent = waited >= reported_silence;
    if (is_silent && !producer_->is_in_trouble()) producer_->set_trouble(silence_error);
    if (std::exchange(has_reported_silence_, is_silent) && !is_silent) producer_->recovered();
}

bool transaction::serve() {
    while (event reports = producer_->next_event()) note_reports(std::move(reports));
    watch_silence();
    std::unique_lock lock(mutex_);
    if (!failure_) return unconfirmed_.is_empty();
    const std::optional<std::string> denial = is_open_ ? transaction_denial(*producer_) : std::nullopt;
    if (!denial) throw sdk::failure(*failure_);
    lock.unlock();
    throw topic_denied(*denial);
}

sdk::failure transaction::topic_denied(std::string_view reason) {
    constexpr std::size_t max_list_size = 1000;
    const std::lock_guard lock(mutex_);
    std::string names;
    for (const auto& [name, state] : topics_) {
        if (names.size() < max_list_size) names += sdk::join(names.empty() ? "\"" : ", \"", name, '"');
    }
    return sdk::bad_config("exactly_once: ", reason, "; the user needs Write on the topic", topics_.size() == 1 ? " " : "s ", names);
}

void transaction::committed() {
    ends_->commit(*producer_, producer_settings_);
    const std::lock_guard lock(mutex_);
    is_open_ = false;
    for (const std::uint64_t mark : std::exchange(suspects_in_transaction_, {})) suspects_.erase(mark);
}

bool transaction::has_too_many_topics() {
    const std::lock_guard lock(mutex_);
    return topics_.size() > 2 * std::size_t{producer_settings_.max_destinations};
}

}  // namespace mqb::kafka
