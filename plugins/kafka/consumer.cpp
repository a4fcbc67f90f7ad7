#include "consumer.hpp"

#include "admin.hpp"
#include "fetch_limits.hpp"
#include "group_lag.hpp"
#include "login/diagnosis.hpp"
#include "permissions.hpp"
#include "readers/direct_reader.hpp"
#include "readers/group_reader.hpp"
#include "support/connect_check.hpp"
#include "writers/decisions.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/source_metadata.hpp>

namespace mqb::kafka {

consumer::consumer(const sdk::context& made, config with)
    : broker::log_consumer<receipt>(made), config_(std::move(with)), topics_(config_.topics()), drains_(made.drains()),
      names_source_(config_.source_metadata || config_.mirror || sdk::environment_asks_for_source()), registration_(made, config_),
      reports_retention_(made.requires_at_least_once() && !config_.mirror), feed_(made, config_, names_source_) {
    warn_of_login_risks(host(), config_, RD_KAFKA_CONSUMER);
    if (!is_library_patched())
        host().warning("librdkafka ", rd_kafka_version_str(),
                       " lacks mqbridge's patches, so this input can skip or repeat records after a rebalance; use a release of mqbridge, "
                       "or patch the library (see docs/start/installing.md)");
    if (!config_.group && !config_.start) config_.start = "earliest";
    reader_ = create_reader(made);
    transaction_ = reader_->transaction();
    mirror_ = reader_->mirror_input();
    if (!transaction_ && (config_.transactional_id || config_.transaction_interval_ms || config_.transaction_timeout_ms))
        host().warning("the transaction options have no effect ",
                       feed_.stamper() ? "when the output stores the positions" : "without require: [exactly_once] on the route");
    if (transaction_ && config_.commit_interval_ms)
        host().warning("commit_interval has no effect, because transactions commit the offsets; set transaction_interval");
    for (const std::string& topic : topics_)
        if (drains_ && !mirror_ && !support::is_connect_check(made) && topic.starts_with('^'))
            throw sdk::bad_config("topic: a pattern cannot be drained; list the topics by name");
}

// Without a group the input does not promise exactly_once, so the host gives it no transaction.
std::unique_ptr<reader> consumer::create_reader(const sdk::context& made) {
    const reader_parts parts{.options = config_, .topics = topics_, .thread = *this, .feed = feed_, .replies = replies_};
    if (config_.group) return std::make_unique<group_reader>(made, parts);
    return std::make_unique<direct_reader>(made, parts);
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
    bell_.emplace();
    feed_.open(*bell_, [this] { return is_stopping(); });
    reader_->open();
    require_topics();
    if (std::exchange(reports_retention_, false)) {
        for (const std::string& topic : topics_)
            if (!topic.starts_with('^'))
                report_retention(host(), topic, describe_topic(feed_.connection(), topic, config_.connect_timeout_ms).settings);
    }
    reader_->finish_opening(*bell_);
}

void consumer::require_topics() {
    std::vector<std::string> patterns;
    for (const std::string& topic : topics_) {
        if (topic.starts_with('^')) {
            patterns.push_back(topic);
        } else if (count_partitions(feed_.connection(), topic, config_.connect_timeout_ms) == 0) {
            const std::string text = sdk::join("the topic \"", topic, "\" does not exist; create it, or correct its name");
            throw sdk::failure(drains_ ? sdk::status::bad_config : sdk::status::retry, text);
        }
    }
    if (patterns.empty() || mirror_) return;
    try {
        const topic_selection selection(feed_.connection(), patterns);
        const std::vector<std::string> unmatched = selection.unmatched_patterns(selection.look_up(config_.connect_timeout_ms));
        reader_->note_matches(unmatched.size() == topics_.size());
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
    for (const auto& [topic, partitions] : topic_selection(feed_.connection(), patterns).look_up(config_.connect_timeout_ms))
        if (topics.size() < max_size && std::ranges::find(topics, topic) == topics.end()) topics.push_back(topic);
    return topics;
}

void consumer::try_permissions() {
    reader_->try_permissions(topics_to_read());
    while (feed_.connection().next_event()) {}
}

void consumer::free_batch(void* raw) {
    origins_.forget(raw);
    broker::log_consumer<receipt>::free_batch(raw);
    if (transaction_) post([this] { transaction_->batch_freed(); });
}

void consumer::lanes_done(std::uint64_t token) {
    post([this, token] { reader_->lanes_done(token); });
}

void consumer::close() noexcept {
    feed_.drop_records();
    try {
        reader_->leave();
    } catch (const std::exception& failed) { host().warning("could not leave the consumer group cleanly: ", failed.what()); }
    reader_->close();
    replies_.close();
    feed_.close();
}

void consumer::serve() {
    bell_->reset();
    reader_->serve();
}

// Records, rebalances and the answers to commits ring the doorbell. A member must also poll within max.poll.interval.ms.
broker::clock::time_point consumer::next_idle_turn() noexcept {
    if (!feed_.is_quiet() || feed_.connection().is_doubted() || value_of(config_.consumer_options, "max.poll.interval.ms")) return {};
    if (replies_.has_error()) return {};
    return reader_->next_idle_turn(broker::clock::now() + std::chrono::seconds(10));
}

void consumer::take(sdk::batch& to, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    feed_.seek_rewound();
    if (!reader_->admits_records()) return;
    feed_.note_queue_length();
    const bool has_records = feed_.poll_record();
    if (has_records || call.drains()) feed_.note_activity();
    if (has_records) reader_->require_same_topics();
    record_stamper* const stamper = feed_.stamper();
    for (; feed_.poll_record(); feed_.pop_record()) {
        if (transaction_ && !transaction_->admits_records()) break;
        const rd_kafka_message_t& next = feed_.next_record();
        partition* const of = feed_.partitions().of_record(next);
        if (!of || of->is_revoked) continue;
        if (next.err) {
            if (next.err != RD_KAFKA_RESP_ERR__PARTITION_EOF && to.size() != 0) break;  // what came before it is given first
            note_error(next, *of);
            continue;
        }
        if (!to.takes(call, next.len) || must_commit_start(*of, next.offset)) break;
        const sdk::added_message message = add(next, *of, to);
        const sdk::log_position position = stamper ? stamper->stamp(feed_.connection(), next, *of, message) : sdk::log_position{};
        receipts.push_back({of->lane, next.offset, position});
        if (transaction_) transaction_->record_given(*arrival_.id);
    }
    origins_.keep(to);
    feed_.refill_queue();
    if (!transaction_) return;
    if (to.size() != 0) transaction_->batch_given();
    if (!transaction_->has_batches() && !transaction_->is_committed(feed_.partitions()))
        hurry({});  // only the end of a partition has moved
}

// After an abort, `latest` would be resolved again and skip records. So a partition's first offset is committed before it is read.
bool consumer::must_commit_start(partition& of, std::int64_t first_offset) {
    if (!transaction_ || of.given >= 0 || of.committed >= 0 || of.resumed_at >= 0) return false;
    if (config_.start != "latest" && !value_of(config_.consumer_options, "auto.offset.reset")) return false;
    of.given = of.settled = first_offset;
    transaction_->stop_collecting();
    return true;
}

sdk::added_message consumer::add(const rd_kafka_message_t& from, partition& of, sdk::batch& to) {
    const std::string_view payload = read_record(from, config_.reply_headers, arrival_, left_out_, mirror_ != nullptr);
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
    replaced_topics* const replaced = feed_.replacements();
    if (replaced && of.replacement_id == nullptr) of.replacement_id = &replaced->replacement_id(of.topic);
    if (replaced && !of.replacement_id->empty()) arrival_.text("mqb.src.kafka_topic_id", *of.replacement_id);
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
        reader_->distrust_offsets();
        reader_->require_same_topics();
        if (replaced_topics* const replaced = feed_.replacements()) replaced->refresh(feed_.connection(), of.topic);
    }
    std::int64_t low = -1, high = -1;
    rd_kafka_get_watermark_offsets(feed_.connection().get(), of.topic.c_str(), of.number, &low, &high);
    const bool resets_to_end = low > expected && feed_.connection().property("auto.offset.reset") == "largest";
    feed_.gaps().note_jump(of, expected, next_offset, low, resets_to_end);
}

void consumer::note_error(const rd_kafka_message_t& error, partition& of) {
    if (error.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) {
        note_gap(of, error.offset);
        of.end = error.offset;
        return feed_.connection().recovered();
    }
    if (is_missing_destination(error.err) && reader_->tolerate_missing_topic()) return;
    const std::string text =
        sdk::join("topic \"", of.topic, "\", partition ", of.number, ", offset ", error.offset, ": ", rd_kafka_message_errstr(&error));
    switch (error.err) {
        // The client would go on behind the records that it cannot read (C017).
        case RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED:
        case RD_KAFKA_RESP_ERR__BAD_COMPRESSION:
        case RD_KAFKA_RESP_ERR__BAD_MSG:
        case RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE:
            throw sdk::bad_config(text, "; librdkafka has ", feed_.connection().property("builtin.features"));
        case RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET: throw sdk::bad_config(text);
        case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED: throw sdk::bad_config(topic_denial(topic_operation::read, of.topic));
        default: throw sdk::disconnected(text);
    }
}

// A member that joins others has nothing at first, and its share after a second rebalance.
bool consumer::is_drained() {
    const assignment& partitions = feed_.partitions();
    if (!feed_.assigned_at() || (transaction_ && !transaction_->is_committed(partitions))) return false;
    return partitions.is_empty() ? broker::clock::now() - *feed_.assigned_at() > std::chrono::seconds(10) : partitions.is_at_end();
}

void consumer::give_back(const receipt& of) {
    if (transaction_) throw sdk::disconnected("the transaction is aborted: the route could not deliver a message");
    feed_.give_back(of.lane);
}

void consumer::go_back(std::span<const sdk::position_gap> gaps) {
    record_stamper* const stamper = feed_.stamper();
    for (const sdk::position_gap& gap : gaps) {
        const std::optional<partition_log> log = partition_log::parse(gap.log);
        const auto may_select = [&](const std::string& topic) { return topic == log->topic || topic.starts_with('^'); };
        if (!log || std::ranges::none_of(topics_, may_select)) throw sdk::rejected("the input no longer reads ", gap.log);
        if (count_partitions(feed_.connection(), log->topic, config_.connect_timeout_ms) <= log->number)
            throw sdk::rejected(gap.log, " was deleted");
        if (stamper && !gap.incarnation.empty() && gap.incarnation != stamper->incarnation_of(feed_.connection(), log->topic))
            throw sdk::rejected("the topic \"", log->topic, "\" was recreated");
        feed_.rewinds().add(feed_.connection(), *log, gap);
    }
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
        const std::optional<std::uint64_t> waiting = lag_of_group(feed_.connection(), topics_, config_.start_position());
        if (waiting) taken->answer(sdk::join("{\"messages\":", *waiting, '}'));
        taken.complete(waiting ? sdk::status::done : sdk::status::unsupported);
    });
}

std::optional<std::uint64_t> consumer::lag() { return feed_.assigned_at() ? feed_.partitions().lag(feed_.connection()) : std::nullopt; }

}  // namespace mqb::kafka
