#include "partition_feed.hpp"

#include "../admin.hpp"
#include "../fetch_limits.hpp"
#include "../permissions.hpp"

namespace mqb::kafka {

partition_list first_partition_of(const std::string& topic) {
    partition_list first(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_list_add(first.get(), topic.c_str(), 0);
    return first;
}

partition_feed::partition_feed(const sdk::context& context, const config& options, bool names_source)
    : host_(context.host()), config_(options), byte_budget_(context.byte_budget()), gaps_(context, options.group.value_or("")) {
    if (sdk::must_give_stamps(context)) stamper_.emplace(config_);
    if (config_.detect_replacement && names_source) replaced_.emplace(context, config_.connect_timeout_ms);
}

void partition_feed::open(const broker::doorbell& bell, const std::function<bool()>& is_stopping) {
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
    client_.emplace(host_, config_, RD_KAFKA_CONSUMER, ours, bell).reach(is_stopping);
    host_.debug("librdkafka ", rd_kafka_version_str(), " with ", client_->property("builtin.features"));
    records_ = client_->new_queue();
}

void partition_feed::close_queue() noexcept {
    if (stamper_) stamper_->close();
    records_.reset();
}

void partition_feed::close() noexcept {
    client_.reset();
    assigned_at_.reset();
    settled_count_ = 0;
    is_quiet_ = false;
}

void partition_feed::prepare(rd_kafka_topic_partition_list_t& assigned, const std::function<void()>& position) {
    if (stamper_) stamper_->assign(*client_, assigned);
    if (replaced_) replaced_->assign(*client_, assigned);
    if (assigned.cnt != 0) position();
    rewinds_.apply(*client_, assigned, partitions_);
}

void partition_feed::apply_start(rd_kafka_topic_partition_t& entry, bool was_assigned) {
    set_start(*client_, entry, config_.start_position(), config_.connect_timeout_ms);
    if (config_.start != "latest" || entry.offset <= 0) return;
    if (!was_assigned && std::ranges::none_of(partitions_.all(), &partition::has_group_offset)) return;
    host_.warning("topic \"", entry.topic, "\", partition ", entry.partition,
                  " is new to the group, and start: latest skips its records before offset ", entry.offset,
                  "; set start to a time to read new partitions whole");
}

void partition_feed::try_fetching(rd_kafka_topic_partition_list_t& first, const std::function<void()>& start,
                                  const std::function<void()>& stop) {
    first.elems->offset = RD_KAFKA_OFFSET_END;
    add(first);
    start();
    if (auto* const record = rd_kafka_consume_queue(records_.get(), config_.connect_timeout_ms)) fetched_.emplace_back(record);
    stop();
    const bool is_denied = !fetched_.empty() && fetched_.back()->err == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED;
    fetched_.clear();
    partitions_.clear();
    if (is_denied) throw sdk::bad_config(topic_denial(topic_operation::read, first.elems->topic));
}

void partition_feed::remove_revoked() {
    partitions_.remove_revoked();
    drop_fetched(nullptr);
}

void partition_feed::seek_rewound() {
    if (const partition_list rewound = partitions_.take_rewound()) {
        require(rd_kafka_seek_partitions(client_->get(), rewound.get(), config_.connect_timeout_ms));
        for (int i = 0; i < rewound->cnt; ++i)
            if (rewound->elems[i].err)
                throw sdk::disconnected("cannot seek back to redeliver records: ", rd_kafka_err2str(rewound->elems[i].err));
    }
}

// Few at a time: a record pins all that came with it, and counts against no limit of the client from here on.
bool partition_feed::fetch() {
    rd_kafka_message_t* some[32];
    const ssize_t count = rd_kafka_consume_batch_queue(records_.get(), 0, some, std::size(some));
    for (ssize_t i = 0; i < count; ++i) fetched_.emplace_back(some[i]);
    return count > 0;
}

void partition_feed::refill_queue() {
    const std::size_t left = rd_kafka_queue_length(records_.get());
    if (4 * left >= 3 * queued_) return;
    client_->wake_fetchers();
    queued_ = left;
}

void partition_feed::give_back(std::uint64_t lane) {
    partition* const source = partitions_.of_lane(lane);
    if (source == nullptr) return;
    partitions_.rewind(*source);
    drop_fetched(source);
}

// Null: of the partitions that are no longer ours.
void partition_feed::drop_fetched(const partition* of) {
    std::erase_if(fetched_, [&](const auto& record) { return partitions_.of_record(*record) == of; });
}

void partition_feed::note_activity() {
    active_at_ = broker::clock::now();
    if (std::exchange(is_quiet_, false)) client_->set_fetch_wait(short_fetch_wait_ms);
}

// A broker answers a waiting fetch as soon as it has a record, but no other request on that connection before it. Stamps and mirrors
// need such requests while they read.
void partition_feed::detect_quiet() {
    constexpr std::chrono::seconds quiet_period{2};
    if (!assigned_at_ || !partitions_.is_at_end()) return note_activity();
    if (is_quiet_ || stamper_ || config_.mirror || broker::clock::now() - active_at_ < quiet_period) return;
    is_quiet_ = true;
    client_->set_fetch_wait(long_fetch_wait_ms);
}

}  // namespace mqb::kafka
