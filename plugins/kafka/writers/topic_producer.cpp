#include "topic_producer.hpp"

#include "../permissions.hpp"

#include <mqb/sdk/broker/association.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::kafka {

std::string_view acks_of(const config& settings) {
    std::string_view acks = "all";
    for (const auto& pair : settings.producer_options)
        if (pair[0].ends_with("acks")) acks = pair[1];
    return acks;
}

bool waits_for_all(const config& settings) { return acks_of(settings) == "all" || acks_of(settings) == "-1"; }

topic_producer::topic_producer(const sdk::context& made, config& settings, open_sends& sends)
    : host_(made.host()), config_(settings), sends_(sends),
      fixed_name_(config_.topic.has_tokens() || config_.mirror ? "" : config_.topics()[0]),
      source_retention_(made, config_, [this] { return sends_.is_stopping(); }), reports_retention_(made.requires_at_least_once()),
      distance_(made) {
    if (config_.mirror) mirror_.emplace(made, config_);
}

void topic_producer::open(writer& user, const broker::doorbell& bell) {
    user_ = &user;
    bell_ = &bell;
    create_client();
    is_distant_ = distance_.measure([this] { client_->is_answered(1000); });
    if (has_fixed_topic()) open_fixed_topic();
    if (mirror_) mirror_->open(*client_);
    partitioner_ = client_->property("partitioner");
}

void topic_producer::open_fixed_topic() {
    fixed_topic_.partitions = ensure_target(fixed_name_);
    if (broker::number_in<int>(config_.partition) >= fixed_topic_.partitions)
        throw sdk::bad_config("partition: the topic \"", fixed_name_, "\" has only ", fixed_topic_.partitions, " partitions");
    const topic_description target = describe_topic(*client_, fixed_name_, config_.connect_timeout_ms);
    records_.expiry().note(fixed_name_, target.settings);
    if (std::exchange(reports_retention_, false)) report_retention(host_, fixed_name_, target.settings);
    if (target.is_denied && !std::exchange(has_reported_unknown_limit_, true))
        host_.info("the user lacks the optional DescribeConfigs on the topic \"", fixed_name_,
                   "\", so the output cannot read max.message.bytes or retention.ms");
    // A client that knows the limit refuses what is too large, and makes no batch that is.
    const std::optional<int> limit = broker::number_in<int>(setting_of(target.settings, "max.message.bytes"));
    if (std::exchange(size_limit_, limit) == limit) return;
    create_client();
    ensure_target(fixed_name_);  // as in replace()
}

void topic_producer::close() noexcept {
    if (client_) rd_kafka_purge(client_->get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT | RD_KAFKA_PURGE_F_NON_BLOCKING);
    forget_topics();
    client_.reset();
    if (mirror_) mirror_->close();
    in_flight_ = unconfirmed_records();
}

void topic_producer::forget_topics() noexcept {
    fixed_topic_.handle.reset();
    topics_.clear();
    mirrored_topics_.clear();
    lookups_ = 0;
}

void topic_producer::create_client() {
    // The source has stored a mirror's record, perhaps compressed, so it may be of any size.
    const int record_bytes = mirror_ ? max_client_record_bytes : max_record_bytes(size_limit_);
    in_flight_ = unconfirmed_records(size_limit_ || value_of(config_.producer_options, "queue.buffering.max.kbytes"));
    properties ours{{"enable.idempotence", waits_for_all(config_) ? "true" : "false"},
                    {"compression.type", compresses_ ? "lz4" : "none"},
                    {"partitioner", (config_.partitioner == "crc32" ? "consistent" : config_.partitioner) + "_random"},
                    {"linger.ms", "5"},
                    {"allow.auto.create.topics", "false"},
                    {"queue.buffering.max.kbytes", std::to_string(queue_kbytes(record_bytes))},
                    {"message.max.bytes", std::to_string(record_bytes)}};
    // A partition has one batch in flight, so its size limits what a round trip carries.
    constexpr int distant_batch_bytes = 2 << 20;
    if (is_distant_ && has_fixed_topic() && size_limit_ > distant_batch_bytes)
        ours.push_back({"batch.size", std::to_string(distant_batch_bytes)});
    std::ranges::copy(user_->producer_properties(), std::back_inserter(ours));
    forget_topics();
    drop_watch_.forget_producer();
    client_.emplace(host_, config_, RD_KAFKA_PRODUCER, ours, *bell_).reach([this] { return sends_.is_stopping(); });
    user_->adopt(*client_);
    if (has_fixed_topic()) fixed_topic_.handle.reset(rd_kafka_topic_new(client_->get(), fixed_name_.c_str(), nullptr));
}

// A refused login must not stop a route that has been running.
void topic_producer::replace() try {
    client_->recovered();
    broker::reread_secrets(config_);
    create_client();
    // Otherwise librdkafka looks the topic up only at its next scan, which takes up to a second.
    if (has_fixed_topic()) fixed_topic_.partitions = ensure_target(fixed_name_);
} catch (const sdk::failure& failed) { throw sdk::disconnected(failed.what()); }

int topic_producer::ensure_topic(const std::string& name, const topic_layout& layout) {
    const required_topic result = require_topic(*client_, name, config_, layout);
    if (result.was_created) host_.info("created the topic \"", name, "\" with ", result.partitions, " partitions");
    if (result.was_created) sends_.report_created(sdk::join("the topic '", name, "'"));
    return result.partitions;
}

// A topic for the route's messages.
int topic_producer::ensure_target(const std::string& name) {
    if (const int count = count_partitions(*client_, name, config_.connect_timeout_ms)) return count;
    topic_layout layout = layout_;
    const bool inherits = config_.create && !layout.settings.contains("retention.ms");
    const setting_values inherited = inherits ? source_retention_.settings(*client_, name) : setting_values();
    layout.settings.insert_range(inherited);
    try {
        const int count = ensure_topic(name, layout);
        records_.expiry().note(name, layout.settings);
        reports_retention_ = false;
        return count;
    } catch (const sdk::failure& failed) {
        if (!inherited.contains("retention.ms") || !std::string_view(failed.what()).contains("retention")) throw;
        throw invalid_layout(failed.answer, sdk::join(failed.what(), "; the input's topic has retention.ms=", inherited.at("retention.ms"),
                                                      ", so set another one in topic_settings"));
    }
}

topic_producer::placement topic_producer::place(broker::ticket number, sdk::message_view message) {
    if (mirror_) return place_mirrored(number, message);
    topic* const target = has_fixed_topic() ? &fixed_topic_ : templated_topic(message);
    if (!target) return {};
    return {target, partition_of(message, *target)};
}

topic_producer::placement topic_producer::place_mirrored(broker::ticket number, sdk::message_view message) {
    const mirror::source_position source = mirror::position_of(message);
    if (mirror_->skips(source)) {
        sends_.confirmed(number, MQB_FILTERED);
        return {.is_skipped = true};
    }
    auto entry = mirrored_topics_.find(source.topic);
    if (entry == mirrored_topics_.end()) entry = mirrored_topics_.emplace(source.topic, topic{}).first;
    topic& target = entry->second;
    if (source.partition >= target.partitions) {
        if (has_used_up_turn()) return {};
        target.partitions = mirror_->prepare(source, *client_);
        target.handle.reset(rd_kafka_topic_new(client_->get(), config_.mirror->target_of(entry->first).c_str(), nullptr));
    }
    records_.set_origin(mirror_->origin_of_copy(source));
    return {&target, source.partition};
}

// Each lookup blocks, so a turn makes only some.
bool topic_producer::has_used_up_turn() {
    if (!turn_.is_due(std::chrono::milliseconds(100))) return false;
    sends_.hurry({});
    return true;
}

// Null: the message has to wait for the next turn.
topic_producer::topic* topic_producer::templated_topic(sdk::message_view message) {
    const std::string& name = topic_names_.of(message);
    if (topic* const known = topics_.find(name)) {
        // librdkafka would hold a record for a deleted topic for 30 s, and the replies to other requesters would wait for it.
        if (!broker::association::is_for_requester(message) || !known->verified.is_due(std::chrono::seconds(1))) return known;
        topics_.erase(name);
        --lookups_;
    }
    if (!is_topic_name(name) || name.starts_with("__"))
        topic_names_.reject("is not a valid topic name: 1 to 249 of a-z A-Z 0-9 . _ -, not beginning with __");
    if (has_used_up_turn()) return nullptr;
    // librdkafka keeps every topic that it was asked about until the producer is destroyed.
    if (lookups_ >= 2 * std::uint64_t{config_.max_destinations}) {
        if (has_records_in_flight()) return nullptr;
        replace();
    }
    return &topics_.get(name, [&] { return open_topic(name, message); });
}

topic_producer::topic topic_producer::open_topic(const std::string& name, sdk::message_view message) try {
    ++lookups_;
    const bool is_reply = broker::association::is_for_requester(message);
    const bool creates = config_.create && !is_reply;
    const int count = creates ? ensure_target(name) : count_partitions(*client_, name, config_.connect_timeout_ms);
    if (count == 0 && is_reply) topic_names_.reject("does not exist, and a reply creates no topic");
    if (count == 0 && broker::association::is_request(message))
        throw sdk::rejected(broker::association::no_target, "the topic ", broker::quoted(name), " does not exist, and create is false");
    if (count == 0) topic_names_.reject("does not exist, and create is false");
    return {topic_handle(rd_kafka_topic_new(client_->get(), name.c_str(), nullptr)), count};
} catch (const invalid_layout&) {
    throw;  // no message is at fault
} catch (const sdk::failure& failed) {
    if (failed.answer == sdk::status::bad_config) throw sdk::rejected(failed.what());
    throw;
}

std::int32_t topic_producer::partition_of(sdk::message_view message, topic& target) {
    std::int32_t number = RD_KAFKA_PARTITION_UA;
    if (config_.partition.is_set()) {
        number = broker::number_in<std::int32_t>(partition_numbers_.of(message)).value_or(-1);
        if (number < 0) partition_numbers_.reject("is not a partition number");
    } else if (broker::association::is_for_requester(message)) {
        number = requested_partition(message);
    }
    if (number == RD_KAFKA_PARTITION_UA) return number;
    const char* const name = target.name();
    if (number >= target.partitions && target.counted.is_due(std::chrono::seconds(1)))
        target.partitions = std::max(target.partitions, count_partitions(*client_, name, config_.connect_timeout_ms));
    if (number < target.partitions) return number;
    const std::string reason = sdk::join("does not exist: the topic \"", name, "\" has only ", target.partitions, " partitions");
    if (config_.partition.is_set()) partition_numbers_.reject(reason);
    throw sdk::rejected("the request's ", spring::reply_partition, ' ', number, ' ', reason);
}

rd_kafka_resp_err_t topic_producer::produce(broker::ticket number, sdk::message_view message, const placement& place,
                                            const broker::addressing* address) {
    if (in_flight_.is_full()) return RD_KAFKA_RESP_ERR__QUEUE_FULL;
    const payload_mode mode = borrowed_payloads::can_borrow(message) ? payload_mode::borrowed : payload_mode::copied;
    rd_kafka_topic_t* const target = place.target->handle.get();
    const rd_kafka_resp_err_t error = records_.produce(*client_, target, message, address, number, place.partition, {}, mode);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return error;
    if (mode == payload_mode::borrowed) client_->payloads().retain(number, message);
    in_flight_.add(message.payload().size());
    drop_watch_.note_sent(number);
    return error;
}

void topic_producer::note_copy(broker::ticket number, const rd_kafka_message_t& record) {
    if (!mirror_) return;
    if (const auto message = sends_.message_of(number)) mirror_->note_copy(*message, record);
}

void topic_producer::serve() {
    turn_.restart();
    while (const event reports = client_->next_event()) {
        const bool was_alone = rd_kafka_event_message_count(reports.get()) == 1;
        while (const rd_kafka_message_t* record = rd_kafka_event_message_next(reports.get())) {
            const auto number = reinterpret_cast<broker::ticket>(record->_private);
            in_flight_.remove(record->len);
            drop_watch_.note_report(number);
            user_->report(*record, was_alone);
            client_->payloads().release(number);
        }
        last_report_.restart();
    }
    in_flight_before_turn_ = in_flight_.count();
    if (drop_watch_.must_give_up(client_->drops(), in_flight_.count(), broker::clock::now())) leave_search_to_host();
    report_silence();
    if (mirror_) mirror_->serve(*client_);
}

// The marks start the search at once. Tickets that have an outcome ignore them.
void topic_producer::leave_search_to_host() {
    constexpr broker::ticket max_marks = 100'000;
    if (acks_of(config_) == "0") throw sdk::disconnected(drop_error);  // a success would be no evidence
    const broker::ticket last = drop_watch_.last_sent();
    for (broker::ticket number = last - std::min(last, max_marks) + 1; number <= last; ++number) sends_.mark_suspect(number);
    throw sdk::disconnected(drop_error);
}

// librdkafka retries silently, for example while a partition has too few replicas.
void topic_producer::report_silence() {
    if (in_flight_.is_empty()) last_report_.restart();
    if (!last_report_.is_due(std::chrono::seconds(30)) || client_->is_in_trouble()) return;
    const std::string topic_name = has_fixed_topic() ? sdk::join("the topic \"", fixed_name_, '"') : "each topic";
    client_->set_trouble(sdk::join("the brokers have confirmed no record for 30 s; check that ", topic_name,
                                   " exists, and check its leaders, in-sync replicas and quotas"));
}

// New records wait for linger.ms only under load, or if the user has set it. rd_kafka_flush ends the wait only while it blocks.
void topic_producer::flush(bool may_linger) {
    constexpr std::uint64_t loaded = 1024;
    const auto now = broker::clock::now();
    if (in_flight_.count() > loaded) loaded_until_ = now + std::chrono::milliseconds(20);
    const auto is_set = [this](const char* name) { return value_of(config_.producer_options, name).has_value(); };
    const bool lingers = now < loaded_until_ || is_set("linger.ms") || is_set("queue.buffering.max.ms");
    if (in_flight_.count() > in_flight_before_turn_ && !(lingers && may_linger)) rd_kafka_flush(client_->get(), 1);
}

std::string topic_producer::describe_size(const rd_kafka_topic_t* target, std::size_t size) const {
    const int limit = std::min(size_limit_.value_or(max_client_record_bytes), std::stoi(client_->property("message.max.bytes")));
    // librdkafka's text blames the broker, also when the client refuses the record.
    return sdk::join("topic \"", rd_kafka_topic_name(target), "\": Message size too large: ", size,
                     " bytes without key and headers; the limit is ", limit, " or less");
}

void topic_producer::require_size(sdk::message_view message, const topic& target) const {
    const std::size_t size = message.payload().size();
    if (!size_limit_ || std::cmp_less_equal(size, *size_limit_)) return;
    throw sdk::rejected(describe_size(target.handle.get(), size), " before compression; raise the topic's max.message.bytes");
}

bool topic_producer::lacks_required_key(sdk::message_view message, topic& target) {
    if (records_.key_of(message).data() != nullptr) return false;
    if (broker::clock::now() >= target.policy_expires) {
        target.is_compacted = is_compacted(*client_, target.name(), config_.connect_timeout_ms);
        target.policy_expires = broker::clock::now() + std::chrono::seconds(target.is_compacted ? 1 : 60);
    }
    return target.is_compacted;
}

void topic_producer::check_compression(rd_kafka_resp_err_t error, const std::string& text) {
    if (error != RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT && error != RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE) return;
    if (config_.compression) throw sdk::bad_config(text, "; try another compression");
    const bool is_chosen =
        value_of(config_.producer_options, "compression.type") || value_of(config_.producer_options, "compression.codec");
    if (!is_chosen && std::exchange(compresses_, false)) throw sdk::disconnected(text, "; reconnecting without compression");
    throw sdk::bad_config(text, is_chosen ? "; try another compression.type in producer_options" : "");
}

std::string topic_producer::describe(const rd_kafka_topic_t* target, rd_kafka_resp_err_t error, std::size_t size) const {
    if (error == RD_KAFKA_RESP_ERR__FATAL) return client_->fatal_error().value_or(rd_kafka_err2str(error));
    std::string text = write_error(rd_kafka_topic_name(target), error);
    if (error != RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE) return text;
    const bool has_own_limit = size_limit_ || value_of(config_.producer_options, "message.max.bytes");
    if (mirror_ || (!has_own_limit && std::cmp_less_equal(size, max_unverified_record_bytes)))
        return sdk::join(text, ": ", size, " bytes without key and headers; raise the topic's max.message.bytes");
    return describe_size(target, size) +
           ". The record must fit message.max.bytes in producer_options before compression, and the topic's max.message.bytes after it";
}

}  // namespace mqb::kafka
