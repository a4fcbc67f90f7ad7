#include "consumer.hpp"

#include "admin.hpp"
#include "fetch_limits.hpp"
#include "group_lag.hpp"
#include "login/diagnosis.hpp"
#include "permissions.hpp"
#include "support/connect_check.hpp"
#include "writers/decisions.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::kafka {

consumer::consumer(const sdk::context& made, config with)
    : broker::log_consumer<receipt>(made), config_(std::move(with)), topics_(config_.topics()), drains_(made.drains()),
      names_source_(config_.source_metadata || config_.mirror || sdk::environment_asks_for_source()), byte_budget_(made.byte_budget()),
      registration_(made, config_), reports_retention_(made.requires_at_least_once() && !config_.mirror),
      gaps_(made, config_.group.value_or("")) {
    warn_of_login_risks(host(), config_, RD_KAFKA_CONSUMER);
    if (!is_library_patched())
        host().warning("librdkafka ", rd_kafka_version_str(),
                       " lacks mqbridge's patches, so this input can skip or repeat records after a rebalance; use a release of mqbridge, "
                       "or patch the library (see docs/start/installing.md)");
    if (!config_.group && !config_.start) config_.start = "earliest";
    if (config_.mirror) mirror_.emplace(made, config_);
    if (sdk::must_give_stamps(made)) stamper_.emplace(config_);
    if (config_.detect_replacement && names_source_) replaced_.emplace(made, config_.connect_timeout_ms);
    if (made.transaction() != 0)
        transaction_.emplace(made, config_);
    else if (config_.transactional_id || config_.transaction_interval_ms || config_.transaction_timeout_ms)
        host().warning("the transaction options have no effect ",
                       stamper_ ? "when the output stores the positions" : "without require: [exactly_once] on the route");
    if (transaction_ && config_.commit_interval_ms)
        host().warning("commit_interval has no effect, because transactions commit the offsets; set transaction_interval");
    for (const std::string& topic : topics_)
        if (drains_ && !mirror_ && !support::is_connect_check(made) && topic.starts_with('^'))
            throw sdk::bad_config("topic: a pattern cannot be drained; list the topics by name");
}

sdk::promises consumer::promise(const config& with) {
    sdk::promises all;
    all.acknowledges(sdk::settles::prefix).stable_identity().takes(MQB_REPLY).takes(MQB_REPLY_MORE);
    if (with.group && value_of(with.consumer_options, "isolation.level") != "read_uncommitted") {
        all.exactly_once();
        if (record_stamper::is_supported) all.set(MQB_GIVES_STAMPS);
    }
    return with.group ? all.keeps_position() : all.clear(MQB_ACKNOWLEDGES);
}

void consumer::open() {
    broker::reread_secrets(config_);
    properties ours{{"auto.offset.reset", "earliest"},
                    {"partition.assignment.strategy", "cooperative-sticky"},
                    {"enable.partition.eof", "true"},
                    // 7 % of the rate; a damaged record would leave with a new checksum.
                    {"check.crcs", "true"},
                    // So long the partitions of a member that was killed lie idle; 45 s by default.
                    {"session.timeout.ms", "10000"},
                    {"heartbeat.interval.ms", "1000"},
                    {"fetch.wait.max.ms", std::to_string(short_fetch_wait_ms)}};
    if (config_.group) ours.push_back({"group.id", *config_.group});
    std::ranges::copy(fetch_limits(config_, byte_budget_), std::back_inserter(ours));
    bell_.emplace();
    client_.emplace(host(), config_, RD_KAFKA_CONSUMER, ours, *bell_).reach([this] { return is_stopping(); });
    host().debug("librdkafka ", rd_kafka_version_str(), " with ", client_->property("builtin.features"));
    records_ = client_->new_queue();
    commits_ = client_->new_queue();
    if (mirror_) mirror_->open(*client_);
    require_group_protocol(*client_, config_);
    if (!config_.group) selection_.emplace(*client_, topics_);
    require_topics();
    if (std::exchange(reports_retention_, false)) {
        for (const std::string& topic : topics_)
            if (!topic.starts_with('^'))
                report_retention(host(), topic, describe_topic(*client_, topic, config_.connect_timeout_ms).settings);
    }
    if (transaction_) transaction_->open(*client_, *bell_);
}

void consumer::require_topics() {
    std::vector<std::string> patterns;
    for (const std::string& topic : topics_) {
        if (topic.starts_with('^')) {
            patterns.push_back(topic);
        } else if (count_partitions(*client_, topic, config_.connect_timeout_ms) == 0) {
            const std::string text = sdk::join("the topic \"", topic, "\" does not exist; create it, or correct its name");
            throw sdk::failure(drains_ ? sdk::status::bad_config : sdk::status::retry, text);
        }
    }
    if (patterns.empty() || mirror_) return;
    try {
        const topic_selection selection(*client_, patterns);
        const std::vector<std::string> unmatched = selection.unmatched_patterns(selection.look_up(config_.connect_timeout_ms));
        has_no_topic_ = unmatched.size() == topics_.size();
        for (const std::string& pattern : unmatched)
            host().warning("no topic matches ", broker::quoted(pattern),
                           ", so the input waits for one; check the pattern, and that the user has Read on the topics");
    } catch (const sdk::failure& failed) {
        host().debug(failed.what());  // with group.protocol=consumer, the brokers interpret the pattern
    }
}

// The named topics, and some of those that the patterns select now.
std::vector<std::string> consumer::topics_to_read() {
    constexpr std::size_t max_matches = 20;
    std::vector<std::string> topics;
    std::vector<std::string> patterns;
    for (const std::string& topic : topics_) (topic.starts_with('^') ? patterns : topics).push_back(topic);
    if (patterns.empty() || mirror_ || uses_consumer_protocol(config_)) return topics;
    const std::size_t max_size = topics.size() + max_matches;
    for (const auto& [topic, partitions] : topic_selection(*client_, patterns).look_up(config_.connect_timeout_ms))
        if (topics.size() < max_size && std::ranges::find(topics, topic) == topics.end()) topics.push_back(topic);
    return topics;
}

void consumer::free_batch(void* raw) {
    origins_.forget(raw);
    broker::log_consumer<receipt>::free_batch(raw);
    if (transaction_) post([this] { transaction_->batch_freed(); });
}

void consumer::close() noexcept {
    fetched_.clear();
    if (transaction_) finish_transaction();
    try {
        if (commits_) leave();
    } catch (const std::exception& failed) { host().warning("could not leave the consumer group cleanly: ", failed.what()); }
    // Before 2.3 librdkafka aborts where a consumer is destroyed that has joined and was never assigned anything.
    if (has_joined_ && !was_assigned_ && rd_kafka_version() < 0x02030000) client_->leave_behind();
    revocation_.reset();
    next_commit_.reset();
    partitions_.clear();
    selection_.reset();
    if (stamper_) stamper_->close();
    records_.reset();
    commits_.reset();
    replies_.reset();
    client_.reset();
    assigned_at_.reset();
    membership_.reset();
    has_joined_ = was_assigned_ = has_lost_offsets_ = has_reply_error_ = false;
    replies_in_flight_.clear();
    reply_sizes_ = unconfirmed_records();
    settled_count_ = committing_count_ = 0;
    commit_window_ = {};
    commit_round_trip_ = broker::clock::duration::max();
    timed_commits_ = 0;
    max_uncommitted_ = base::growing_window(config_.max_uncommitted, config_.uncommitted_ceiling.value_or(0));
    is_quiet_ = false;
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    if (const partition_list rewound = partitions_.take_rewound()) {
        require(rd_kafka_seek_partitions(client_->get(), rewound.get(), config_.connect_timeout_ms));
        for (int i = 0; i < rewound->cnt; ++i)
            if (rewound->elems[i].err)
                throw sdk::disconnected("cannot seek back to redeliver records: ", rd_kafka_err2str(rewound->elems[i].err));
    }
    if (transaction_ ? !transaction_->admits_records() : is_at_commit_limit()) return;
    if (marks_.awaits_check()) return;
    queued_ = std::max(queued_, rd_kafka_queue_length(records_.get()));
    const bool has_records = !fetched_.empty() || fetch();
    if (has_records || call.drains()) note_activity();
    if (has_records) require_same_topics();
    for (; !fetched_.empty() || fetch(); fetched_.pop_front()) {
        if (transaction_ && !transaction_->admits_records()) break;
        const rd_kafka_message_t& next = *fetched_.front();
        partition* const of = partitions_.of_record(next);
        if (!of || of->is_revoked) continue;
        if (next.err) {
            if (next.err != RD_KAFKA_RESP_ERR__PARTITION_EOF && to.size() != 0) break;  // what came before it is given first
            note_error(next, *of);
            continue;
        }
        if (!to.takes(call, next.len) || must_commit_start(*of, next.offset)) break;
        const sdk::added_message message = add(next, *of, to);
        const sdk::log_position position = stamper_ ? stamper_->stamp(*client_, next, *of, message) : sdk::log_position{};
        receipts.push_back({of->lane, next.offset, position});
        if (transaction_) transaction_->record_given(*arrival_.id);
    }
    origins_.keep(to);
    if (const std::size_t left = rd_kafka_queue_length(records_.get()); 4 * left < 3 * queued_) client_->wake_fetchers(), queued_ = left;
    if (!transaction_) return;
    if (to.size() != 0) transaction_->batch_given();
    if (!transaction_->has_batches() && !transaction_->is_committed(partitions_)) hurry();  // only the end of a partition has moved
}

void consumer::note_activity() {
    active_at_ = broker::clock::now();
    if (std::exchange(is_quiet_, false)) client_->set_fetch_wait(short_fetch_wait_ms);
}

// A broker answers a waiting fetch as soon as it has a record, but no other request on that connection before it. Stamps and mirrors
// need such requests while they read.
void consumer::detect_quiet() {
    constexpr std::chrono::seconds quiet_period{2};
    if (!assigned_at_ || !partitions_.is_at_end()) return note_activity();
    if (is_quiet_ || stamper_ || mirror_ || broker::clock::now() - active_at_ < quiet_period) return;
    is_quiet_ = true;
    client_->set_fetch_wait(long_fetch_wait_ms);
}

// After an abort, `latest` would be resolved again and skip records. So a partition's first offset is committed before it is read.
bool consumer::must_commit_start(partition& of, std::int64_t first_offset) {
    if (!transaction_ || of.given >= 0 || of.committed >= 0 || of.resumed_at >= 0) return false;
    if (config_.start != "latest" && !value_of(config_.consumer_options, "auto.offset.reset")) return false;
    of.given = of.settled = first_offset;
    transaction_->stop_collecting();
    return true;
}

// Few at a time: a record pins all that came with it, and counts against no limit of the client from here on.
bool consumer::fetch() {
    rd_kafka_message_t* some[32];
    const ssize_t count = rd_kafka_consume_batch_queue(records_.get(), 0, some, std::size(some));
    for (ssize_t i = 0; i < count; ++i) fetched_.emplace_back(some[i]);
    return count > 0;
}

// Null: of the partitions that are no longer ours.
void consumer::drop_fetched(const partition* of) {
    std::erase_if(fetched_, [&](const auto& record) { return partitions_.of_record(*record) == of; });
}

sdk::added_message consumer::add(const rd_kafka_message_t& from, partition& of, sdk::batch& to) {
    const std::string_view payload = read_record(from, config_.reply_headers, arrival_, left_out_, mirror_.has_value());
    rd_kafka_headers_t* headers = nullptr;
    const bool interprets_headers = !mirror_ && rd_kafka_message_headers(&from, &headers) == RD_KAFKA_RESP_ERR_NO_ERROR;
    if (interprets_headers && !has_seen_spring_headers_ && arrival_.metadata().get(spring::correlation_id)) {
        has_seen_spring_headers_ = true;
        host().info("the topic \"", of.topic, "\" has Spring Kafka requests or replies; to treat them as such, set reply_headers: spring");
    }
    if (interprets_headers && config_.plain_headers) broker::mark_headers(arrival_);
    // The timestamp tells a record from the one that had its offset in an earlier topic of the same name.
    const std::int64_t timestamp = rd_kafka_message_timestamp(&from, nullptr);
    const auto offset = static_cast<std::uint64_t>(from.offset);
    if (!arrival_.id) arrival_.id = timestamp < 0 ? of.ids.at(offset) : of.ids.at(offset, timestamp);
    if (from.offset != of.given) note_gap(of, from.offset);
    if (names_source_)
        arrival_.text("mqb.src.kafka_topic", of.topic)
            .number("mqb.src.kafka_partition", of.number)
            .number("mqb.src.kafka_offset", from.offset);
    if (replaced_ && of.replacement_id == nullptr) of.replacement_id = &replaced_->replacement_id(of.topic);
    if (replaced_ && !of.replacement_id->empty()) arrival_.text("mqb.src.kafka_topic_id", *of.replacement_id);
    if (names_source_ && !mirror_) arrival_.text(broker::keys::origin, of.topic);
    if (mirror_) arrival_.text("mqb.src.kafka_cluster", mirror_->cluster_id());
    origins_.add(to, {.topic = of.topic, .position = offset, .detail = static_cast<std::uint64_t>(of.number)});
    const sdk::added_message message = arrival_.add_to(to, payload).lane(of.lane);
    if (of.settled == of.given) of.settled = from.offset;
    of.given = from.offset + 1;
    of.end = -1;
    return message;
}

void consumer::note_gap(const partition& of, std::int64_t next_offset) {
    const std::int64_t expected = of.expected();
    if (expected < 0 || next_offset == expected) return;
    if (next_offset < expected) {
        offsets_trusted_until_ = {};
        require_same_topics();
        if (replaced_) replaced_->refresh(*client_, of.topic);
    }
    std::int64_t low = -1, high = -1;
    rd_kafka_get_watermark_offsets(client_->get(), of.topic.c_str(), of.number, &low, &high);
    const bool resets_to_end = low > expected && client_->property("auto.offset.reset") == "largest";
    gaps_.note_jump(of, expected, next_offset, low, resets_to_end);
}

void consumer::note_error(const rd_kafka_message_t& error, partition& of) {
    if (error.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
        note_gap(of, error.offset);
        of.end = error.offset;
        return client_->recovered();
    }
    if (selection_ && is_missing_destination(error.err)) {
        next_lookup_ = {};
        return;
    }
    const std::string text =
        sdk::join("topic \"", of.topic, "\", partition ", of.number, ", offset ", error.offset, ": ", rd_kafka_message_errstr(&error));
    switch (error.err) {
        // The client would go on behind the records that it cannot read (C017).
        case RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED:
        case RD_KAFKA_RESP_ERR__BAD_COMPRESSION:
        case RD_KAFKA_RESP_ERR__BAD_MSG:
        case RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE:
            throw sdk::bad_config(text, "; librdkafka has ", client_->property("builtin.features"));
        case RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET: throw sdk::bad_config(text);
        case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED: throw sdk::bad_config(topic_denial(topic_operation::read, of.topic));
        default: throw sdk::disconnected(text);
    }
}

// A member that joins others has nothing at first, and its share after a second rebalance.
bool consumer::is_drained() {
    if (!assigned_at_ || (transaction_ && !transaction_->is_committed(partitions_))) return false;
    return partitions_.is_empty() ? broker::clock::now() - *assigned_at_ > std::chrono::seconds(10) : partitions_.is_at_end();
}

bool consumer::record(const receipt& of, const sdk::settle_entry&) {
    partition* const in = partitions_.of_lane(of.lane);
    if (in) in->settled = of.offset + 1, ++settled_count_;
    if (in) in->floor = of.position;
    return in != nullptr;
}

void consumer::give_back(const receipt& of) {
    if (transaction_) throw sdk::disconnected("the transaction is aborted: the route could not deliver a message");
    partition* const in = partitions_.of_lane(of.lane);
    if (!in) return;
    partitions_.rewind(*in);
    drop_fetched(in);
}

void consumer::reply(const receipt&, sdk::message_view question, sdk::message_view answer) {
    const std::string name = broker::reply_address(question);
    if (!is_topic_name(name)) throw sdk::rejected("its reply_to is not a valid topic name");
    if (!replies_)
        replies_.emplace(host(), config_, RD_KAFKA_PRODUCER,
                         properties{{"linger.ms", "1"},
                                    {"message.timeout.ms", "30000"},
                                    {"allow.auto.create.topics", "false"},
                                    {"topic.metadata.propagation.max.ms", "1000"},
                                    {"message.max.bytes", std::to_string(max_unverified_record_bytes)},
                                    {"queue.buffering.max.kbytes", std::to_string(queue_kbytes(max_unverified_record_bytes))}},
                         *bell_);
    const topic_handle topic(rd_kafka_topic_new(replies_->get(), name.c_str(), nullptr));
    const auto address = broker::addressing::of_answer_to(question);
    const std::int32_t partition = requested_partition(question);
    const auto style = requested_style(question);
    const auto produce = [&] { return writer_.produce(*replies_, topic.get(), answer, &address, ++last_reply_, partition, style); };
    rd_kafka_resp_err_t error = reply_sizes_.is_full() ? RD_KAFKA_RESP_ERR__QUEUE_FULL : produce();
    if (error == RD_KAFKA_RESP_ERR__QUEUE_FULL) {
        if (!await_replies(config_.connect_timeout_ms))
            throw sdk::disconnected("the brokers did not confirm earlier replies within connect_timeout");
        error = produce();
    }
    if (error) throw sdk::rejected("topic \"", name, "\": ", rd_kafka_err2str(error));
    replies_in_flight_.insert(last_reply_);
    reply_sizes_.add(answer.payload().size());
}

void consumer::go_back(std::span<const sdk::position_gap> gaps) {
    for (const sdk::position_gap& gap : gaps) {
        const std::optional<partition_log> log = partition_log::parse(gap.log);
        const auto may_select = [&](const std::string& topic) { return topic == log->topic || topic.starts_with('^'); };
        if (!log || std::ranges::none_of(topics_, may_select)) throw sdk::rejected("the input no longer reads ", gap.log);
        if (count_partitions(*client_, log->topic, config_.connect_timeout_ms) <= log->number) throw sdk::rejected(gap.log, " was deleted");
        if (stamper_ && !gap.incarnation.empty() && gap.incarnation != stamper_->incarnation_of(*client_, log->topic))
            throw sdk::rejected("the topic \"", log->topic, "\" was recreated");
        rewinds_.add(*client_, *log, gap);
    }
}

std::vector<sdk::commit_mark> consumer::exchange_marks(std::span<const sdk::commit_mark> changed) {
    if (!config_.group) return {};
    if (!marks_.is_loaded()) marks_.load(*client_, topics_, config_.connect_timeout_ms);
    return marks_.exchange(changed, partitions_);
}

namespace {

support::origin_log::fields describe_origin(const support::origin_log::origin& from) {
    return {{"kafka_topic", std::string{from.topic}},
            {"kafka_partition", std::to_string(from.detail)},
            {"kafka_offset", std::to_string(from.position)}};
}

}  // namespace

// A route that still waits for its output has no partitions, so it reports the lag of the whole group.
sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == support::origin_log::control_name) return origins_.control(call, describe_origin);
    const bool is_early_lag = call.name() == "lag" && call.request().find("\"early\"") != std::string_view::npos;
    if (!is_early_lag) return broker::log_consumer<receipt>::control(call);
    return hand_over(call, [this](sdk::operation<sdk::control_call>& taken) {
        if (const sdk::failure* const error = why_closed()) return taken.complete(*error);
        const std::optional<std::uint64_t> waiting = lag_of_group(*client_, topics_, config_.start_position());
        if (waiting) taken->answer(sdk::join("{\"messages\":", *waiting, '}'));
        taken.complete(waiting ? sdk::status::done : sdk::status::unsupported);
    });
}

std::optional<std::uint64_t> consumer::lag() { return assigned_at_ ? partitions_.lag(*client_) : std::nullopt; }

}  // namespace mqb::kafka
