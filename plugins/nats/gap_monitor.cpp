#include "gap_monitor.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

namespace mqb::nats {

namespace {

// A limit below 1 is none.
double share_of(std::int64_t amount, std::int64_t limit) {
    return limit > 0 ? static_cast<double>(amount) / static_cast<double>(limit) : 0;
}

}  // namespace

gap_monitor::gap_monitor(const sdk::context& context, const config& options)
    : host_(context.host()), config_(options), stream_name_(sdk::join("the stream \"", *options.stream, '"')),
      record_(context,
              sdk::join("the consumer \"", durable_of(options), "\" of ", stream_name_, " on ", options.servers().front().address(),
                        options.api_setting().empty() ? "" : " with " + options.api_setting())) {}

void gap_monitor::load() {
    if (!config_.resume || !record_.load()) return;
    identity_ = record_.text("stream");
    position_ = record_.number("position");
    deliveries_ = record_.number("deliveries");
    last_sequence_ = record_.number("last_sequence");
    last_stored_ns_ = record_.number("last_stored_ns");
    reused_to_ = record_.number("reused_to");
    reused_after_ns_ = record_.number("reused_after_ns");
    unsettled_ = {record_.number("unsettled"), record_.number("first_unsettled")};
    sees_stream_ = record_.number("without_stream_info") == 0;
}

void gap_monitor::save() {
    if (!config_.resume || !has_read()) return;
    std::string json = R"({"stream":)";
    sdk::append_json_text(json, identity_);
    if (!sees_stream_) json += R"(,"without_stream_info":1)";
    if (reused_to_ != 0) json += sdk::join(R"(,"reused_to":)", reused_to_, R"(,"reused_after_ns":)", reused_after_ns_);
    record_.save(sdk::join(json, R"(,"position":)", position_, R"(,"deliveries":)", deliveries_, R"(,"last_sequence":)", last_sequence_,
                           R"(,"last_stored_ns":)", last_stored_ns_, R"(,"unsettled":)", unsettled_.count, R"(,"first_unsettled":)",
                           unsettled_.first_sequence, '}'));
}

bool gap_monitor::is_replacement(const stream_info& stream) {
    if (identity_.empty()) load();
    return !identity_.empty() && (stream.identity != identity_ || has_other_history(stream));
}

// The identity has a resolution of one second, and a restore keeps it.
bool gap_monitor::has_other_history(const stream_info& stream) const noexcept {
    if (stream.last_sequence < last_sequence_) return true;
    const bool begins_later = last_stored_ns_ != 0 && stream.first_stored_ns > last_stored_ns_;
    const bool is_chronological = stream.first_stored_ns <= stream.last_stored_ns;
    return begins_later && is_chronological && stream.first_sequence <= last_sequence_;
}

void gap_monitor::start_at(const consumer_info& reader) {
    position_ = reader.delivered_sequence;
    deliveries_ = reader.deliveries;
    unsettled_ = {};
    skips_.clear();
}

// Message ids are derived from the stream's identity if it is known, and otherwise from each message's time.
void gap_monitor::note_access(bool sees_stream, const consumer_info& reader) {
    const bool has_changed = has_read() && sees_stream != sees_stream_;
    sees_stream_ = sees_stream;
    if (!has_changed) return;
    const std::string change =
        sdk::join("the messages of ", stream_name_, " now get other ids, because STREAM.INFO was ", sees_stream ? "granted" : "revoked");
    if (reader.ack_pending == 0) return host_.info(change);
    host_.warning(change, "; deduplication by id will not recognize the ", reader.ack_pending, " that await redelivery");
}

void gap_monitor::attach(jetstream& server, const stream_info& stream, const consumer_info& reader) {
    consumer_name_ = reader.name;
    note_access(true, reader);
    is_unfiltered_ = reader.filters.empty() || (!stream.has_sources && selects_all(config_, stream));
    if (identity_.empty())
        start_at(reader);
    else
        check_continuity(stream, reader);
    // Each delivery to another client may have been the redelivery of an unsettled message.
    const std::int64_t abandoned = unsettled_.count - (reader.deliveries - deliveries_);
    const std::int64_t discarded = std::min(abandoned, stream.first_sequence - unsettled_.first_sequence);
    if (discarded > 0) skips_.push_back({unsettled_.first_sequence - 1, discarded});
    unsettled_ = {};
    advance(reader.deliveries, reader.delivered_sequence);
    compare(server, stream, reader);
}

// A later attach() takes the deliveries of this connection for those of another client.
void gap_monitor::attach_without_stream(const consumer_info& reader) {
    if (identity_.empty()) load();
    consumer_name_ = reader.name;
    note_access(false, reader);
    skips_.clear();
    save();
}

void gap_monitor::detach(unsettled_messages dropped) {
    unsettled_ = dropped;
    save();
}

// The creation time alone does not prove a replacement, because the members of a cluster can report different ones.
void gap_monitor::check_continuity(const stream_info& stream, const consumer_info& reader) {
    const bool has_restarted = reader.is_new || reader.deliveries < deliveries_;
    if (has_other_history(stream) || (has_restarted && stream.identity != identity_)) {
        if (stream.identity == identity_) note_reuse(last_sequence_, last_stored_ns_);
        const bool is_ahead = reader.delivered_sequence > stream.last_sequence;
        report_replacement(is_ahead ? "; its consumer is beyond its end and skips new messages, so delete the consumer" : "");
        start_at(reader);
        return;
    }
    if (!has_restarted) return;
    if (reader.is_new && reader.delivered_sequence > position_)
        broker::report_gap(host_, sdk::join("the consumer of ", stream_name_, " was lost, and the new one skips the sequences from ",
                                            position_ + 1, " to ", reader.delivered_sequence));
    replayed_to_ = last_sequence_;
    replayed_stored_ns_ = last_stored_ns_;
    const std::int64_t read_and_discarded = std::min(position_, stream.first_sequence - 1);
    start_at(reader);
    position_ = std::max(position_, read_and_discarded);
}

void gap_monitor::report_replacement(std::string_view consequence) {
    broker::report_gap(host_,
                       sdk::join(stream_name_, " was recreated or restored, so messages that had not been read may be lost", consequence));
    replayed_to_ = 0;
    gap_size_ = logged_gap_size_ = 0;
}

void gap_monitor::note_reuse(std::int64_t last_sequence, std::int64_t last_stored_ns) {
    if (reused_to_ == 0) reused_after_ns_ = last_stored_ns;
    reused_to_ = std::max(reused_to_, last_sequence);
}

void gap_monitor::note_delivery(const delivery& delivered) {
    has_delivered_ = true;
    if (!sees_stream_) return;
    const auto sequence = static_cast<std::int64_t>(delivered.sequence);
    const bool is_rewritten = sequence <= replayed_to_ && replayed_stored_ns_ != 0 && delivered.stored_ns > replayed_stored_ns_;
    if (is_rewritten) {
        note_reuse(replayed_to_, replayed_stored_ns_);
        report_replacement();
        save();
    }
    if (sequence > last_sequence_) {
        last_sequence_ = sequence;
        last_stored_ns_ = delivered.stored_ns;
    }
    if (delivered.number <= deliveries_) return;
    if (delivered.count > 1)
        ++deliveries_;
    else
        advance(delivered.number, sequence);
    if (skips_.empty()) close_gap();
}

// The record must not name a message as unsettled after its acknowledgement.
void gap_monitor::note_acknowledgements() {
    if (unsettled_.count != 0) detach({});
}

void gap_monitor::advance(std::int64_t deliveries, std::int64_t sequence) {
    constexpr std::size_t max_skips = 1 << 16;
    const std::int64_t skipped = (sequence - position_) - (deliveries - deliveries_);
    if (skipped > 0 && skips_.size() < max_skips) skips_.push_back({position_, skipped});
    position_ = std::max(position_, sequence);
    deliveries_ = deliveries;
}

bool gap_monitor::is_due(bool is_idle) const {
    using namespace std::chrono_literals;
    const auto elapsed = broker::clock::now() - checked_at_;
    if (!skips_.empty()) return elapsed >= (has_other_subjects_ ? 250ms : 0ms);
    if (!is_idle || has_delivered_) return elapsed >= 1s;
    return elapsed >= (is_quiet_ ? 60s : 5s);
}

consumer_info gap_monitor::check(jetstream& server, unsettled_messages unsettled) {
    checked_at_ = broker::clock::now();
    if (!sees_stream_) {
        consumer_info reader = server.consumer(consumer_name_);
        has_delivered_ = false;
        is_quiet_ = is_consumer_empty_ = reader.pending == 0 && reader.ack_pending == 0;
        return reader;
    }
    const stream_info stream = server.stream();
    consumer_info reader = server.consumer(consumer_name_);
    // A replicated consumer reports its deliveries with a delay, so only the stream can show a replacement here.
    if (is_replacement(stream)) check_continuity(stream, reader);
    unsettled_ = unsettled;
    compare(server, stream, reader);
    return reader;
}

// `stream` is older than `reader`, so a skip that only `reader` shows waits for the next check.
void gap_monitor::compare(jetstream& server, const stream_info& stream, const consumer_info& reader) {
    std::int64_t discarded = take_discarded_skips(stream);
    if (reader.deliveries >= deliveries_) advance(reader.deliveries, reader.delivered_sequence);
    discarded += std::max<std::int64_t>(stream.first_sequence - 1 - position_, 0);
    // Under the other retention policies, other consumers remove messages by acknowledging them.
    const bool is_loss = stream.has_limits_retention || is_unfiltered_ || (stream.is_work_queue && stream.consumers == 1);
    if (discarded > 0 && is_loss) report_discarded(server, stream, discarded);
    position_ = std::max(position_, stream.first_sequence - 1);
    if (std::exchange(has_delivered_, false)) close_gap();
    if (!is_unfiltered_ && reader.pending == 0) position_ = std::max(position_, stream.last_sequence);
    identity_ = stream.identity;
    is_consumer_empty_ = reader.pending == 0 && reader.ack_pending == 0;
    // Messages of other subjects look like a gap if they are stored and purged between two checks.
    is_quiet_ = is_unfiltered_ && is_consumer_empty_ && stream.last_sequence == last_sequence_;
    if (stream.messages != 0 || stream.last_sequence != last_sequence_) last_stored_ns_ = stream.last_stored_ns;
    last_sequence_ = stream.last_sequence;
    checked_at_ = broker::clock::now();
    warn_near_limit(stream);
    save();
}

std::int64_t gap_monitor::take_discarded_skips(const stream_info& stream) {
    std::int64_t total = 0;
    for (const skip& skipped : skips_) {
        const std::int64_t discarded = std::clamp<std::int64_t>(stream.first_sequence - 1 - skipped.after, 0, skipped.count);
        if (discarded < skipped.count || !stream.has_limits_retention) has_other_subjects_ = true;
        total += discarded;
    }
    skips_.clear();
    return total;
}

// The subjects of discarded messages are unknown. They count as missed if the stream shows no sign of other subjects.
void gap_monitor::report_discarded(jetstream& server, const stream_info& stream, std::int64_t messages) {
    if (gap_size_ != 0) {
        gap_size_ += messages;
        if (is_gap_exact_) host_.count("messages_missed", messages);
        return;
    }
    is_gap_exact_ = is_unfiltered_ || (!has_other_subjects_ && server.holds_only_selected_subjects(stream));
    gap_size_ = logged_gap_size_ = messages;
    broker::report_gap(host_,
                       sdk::join(stream_name_, " discarded ", messages, " messages before the consumer \"", consumer_name_,
                                 "\" reached them", is_gap_exact_ ? "" : "; some or all may have had other subjects"),
                       is_gap_exact_ ? std::optional(messages) : std::nullopt);
}

void gap_monitor::close_gap() {
    if (gap_size_ > logged_gap_size_) host_.warning("reading continues after a gap of ", gap_size_, " messages in ", stream_name_);
    gap_size_ = logged_gap_size_ = 0;
}

void gap_monitor::warn_near_limit(const stream_info& stream) {
    constexpr double warning_share = 0.8, recovery_share = 0.5;
    const std::int64_t oldest = unsettled_.count != 0 ? unsettled_.first_sequence : position_ + 1;
    const std::int64_t backlog = std::max<std::int64_t>(std::min(stream.last_sequence - oldest + 1, stream.messages), 0);
    const double backlog_share = share_of(backlog, stream.messages);
    const std::chrono::nanoseconds now = std::chrono::system_clock::now().time_since_epoch();
    const std::int64_t age_ns = now.count() - stream.first_stored_ns;
    const double by_count = share_of(backlog, stream.max_messages);
    const double by_size = backlog_share * share_of(stream.bytes, stream.max_bytes);
    const double by_age = backlog_share * share_of(age_ns, stream.max_age_ns);
    const double share = std::max({by_count, by_size, by_age});
    if (share < recovery_share) is_near_limit_ = false;
    if (share < warning_share || std::exchange(is_near_limit_, true)) return;
    std::string limit = sdk::join(stream.max_age_ns / 1'000'000'000, " seconds");
    if (by_size >= warning_share) limit = sdk::join(stream.max_bytes, " bytes");
    if (by_count >= warning_share) limit = sdk::join(stream.max_messages, " messages");
    const bool refuses = stream.refuses_when_full && by_age < warning_share;
    host_.warning("the backlog of ", backlog, " messages in ", stream_name_, " is near its limit of ", limit, ", beyond which it ",
                  refuses ? "refuses writes" : "drops unread messages");
}

}  // namespace mqb::nats
