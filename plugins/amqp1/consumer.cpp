#include "consumer.hpp"

#include "support/connect_check.hpp"
#include "support/lag_probe.hpp"

#include <mqb/sdk/route_settings.hpp>

namespace mqb::amqp1 {

namespace {

constexpr std::size_t initial_window = 1000;

// Outcomes in transit can be lost in a crash, so the window grows only within the bound on duplicates.
// grant_credit() limits the bytes.
broker::window_limits limits_for(const config& options, const sdk::context& context) {
    if (options.max_in_flight || options.is_azure()) return {.fixed = options.max_unsettled()};
    const std::uint64_t max_duplicates = std::uint64_t{context.batch_messages()} * (sdk::send_window_of(context) + 2);
    return {.initial = initial_window, .max_messages = std::clamp<std::size_t>(max_duplicates, initial_window, options.max_unsettled())};
}

std::size_t max_frames_for(std::uint64_t byte_budget) { return byte_budget == 0 ? SIZE_MAX : byte_budget / 2 / connection::max_frame_size; }

void explain_rejection(pn_delivery_t* delivery, bool is_azure, std::string_view reason) {
    const std::string description = excerpt(reason);
    pn_condition_t* const condition = pn_disposition_condition(pn_delivery_local(delivery));
    pn_condition_set_name(condition, is_azure ? "com.microsoft:dead-letter" : "amqp:internal-error");
    pn_condition_set_description(condition, description.c_str());
    if (!is_azure) return;
    pn_data_t* const details = pn_condition_info(condition);
    enter_new_map(details);
    put_symbol(details, "DeadLetterReason");
    put_string(details, "rejected by mqbridge");
    put_symbol(details, "DeadLetterErrorDescription");
    put_string(details, description);
}

}  // namespace

consumer::consumer(const sdk::context& context, const config& options)
    : broker::consumer<receipt>(context), config_(options.in_route(context)), is_lag_probe_(support::is_lag_probe(context)),
      is_connect_check_(support::is_connect_check(context)),
      delivers_pending_first_(context.requires_order() && promise(options).has(MQB_ORDERS_ON_REQUEST)), source_(context, config_, client_),
      window_(limits_for(options, context)), max_frames_(max_frames_for(context.byte_budget())),
      max_backlog_bytes_(std::min<std::size_t>(4 << 20, broker::read_ahead_share(context.byte_budget()) / 2)) {}

// No NACK: brokers count each returned message towards a delivery limit, so the route retries from memory.
sdk::promises consumer::promise(const config& options) {
    sdk::promises promises;
    promises.takes(MQB_ACK).takes(MQB_REJECT).takes(MQB_REPLY).takes(MQB_REPLY_MORE).unsettled(options.max_unsettled(), 0);
    if (!options.has_durable_source()) return promises;
    if (options.pending_first && !options.is_azure()) promises.orders_on_request();
    return promises.acknowledges(sdk::settles::message).keeps_position().redelivers_late();
}

sdk::status consumer::control(sdk::control_call& call) {
    if (call.name() == sdk::checkpoint_control::name) return source_.control(call);
    return broker::consumer<receipt>::control(call);
}

void consumer::open() {
    if (is_connect_check_) {
        client_.open_with_unique_id();
        if (const auto created = source_.try_attaching()) report_created(*created);
        return;
    }
    client_.open();
    if (is_lag_probe_) return;
    if (const auto created = source_.open()) report_created(*created);
    window_.reset();
    window_.note_round_trip(source_.input().attach_time());
    if (config_.is_azure()) locks_.emplace(host(), client_.transport(), source_.input());
}

// Service Bus keeps the locks of a closed link until they expire. Other brokers requeue its messages.
// A lock outlives its link. While the link has credit, messages can be in transit, and the server can lock released ones again.
void consumer::end_deliveries() noexcept try {
    receiver& input = source_.input();
    if (!client_.transport().is_open() || pn_link_credit(input.raw()) <= 0) return;
    pn_link_drain(input.raw(), 0);
    client_.transport().wait_for(std::chrono::seconds(1), [&] {
        while (const auto message = input.next()) backlog_.push_back({message->delivery, {}});
        return input.has_ended() || pn_link_credit(input.raw()) <= 0;
    });
} catch (const std::exception&) {}  // the remaining locks expire

void consumer::close() noexcept {
    if (locks_ && !source_.input().has_ended()) {
        end_deliveries();
        release_returned();
        for (const received_message& message : backlog_) release(message.delivery);
    }
    backlog_.clear();
    decided_.clear();
    returned_.clear();
    backlog_bytes_ = 0;
    in_route_ = 0;
    empty_drains_ = 0;
    is_reading_ = false;
    excess_since_.reset();
    is_releasing_harmless_.reset();
    locks_.reset();
    replies_.clear();
    source_.close();
    client_.close();
}

void consumer::serve() {
    client_.serve();
    if (is_lag_probe_ || is_connect_check_) {
        client_.transport().write();
        return;
    }
    source_.require_attached();
    if (locks_) locks_->renew_due();
    if (is_asked() && !is_reading_) try_starting();
    if (is_asked()) release_returned();
    fill_backlog();
    release_excess();
    if (!is_asked()) client_.transport().write();  // otherwise take() follows
}

// A refused login here follows one that has worked, so it is retried.
void consumer::try_starting() try {
    is_reading_ = !delivers_pending_first_ || source_.try_becoming_sole_consumer();
    if (is_reading_) source_.begin_reading();
} catch (const sdk::failure& failure) { throw sdk::disconnected(failure.what()); }

void consumer::fill_backlog() {
    while (backlog_bytes_ < 2 * max_backlog_bytes_) {
        auto message = source_.input().next();
        if (!message) return;
        if (locks_) {
            reader_.read(message->bytes, arrival_);
            locks_->add(message->delivery, arrival_.metadata());
        }
        expected_size_ = std::max(message->bytes.size(), expected_size_ - expected_size_ / 16);
        backlog_bytes_ += message->bytes.size();
        backlog_.push_back(std::move(*message));
        empty_drains_ = 0;
        quiet_.restart();
    }
}

// Credit counts messages. If they are larger than expected, the session's window stops the server.
void consumer::grant_credit() {
    const std::size_t window = window_.size(broker::clock::now());
    const std::size_t by_count = window - std::min(in_route_, window);
    if (by_count == 0 && backlog_.empty()) window_.note_starved();
    const std::size_t by_size = std::max<std::size_t>(max_backlog_bytes_ / expected_size_, 1);
    const std::size_t limit = std::min(by_count, by_size);
    source_.input().allow_frames(std::min(limit, max_frames_));
    if (is_reading_ && limit > backlog_.size()) source_.input().allow(limit - backlog_.size());
}

void consumer::take(sdk::batch& batch, std::vector<receipt>& receipts, const sdk::receive_call& call) {
    for (; !backlog_.empty() && batch.takes(call); backlog_.pop_front()) {
        const received_message& message = backlog_.front();
        const decoded_message decoded = reader_.read(message.bytes, arrival_);
        if (!batch.takes(call, decoded.payload.size())) break;
        backlog_bytes_ -= message.bytes.size();
        if (locks_ && locks_->is_lost(message.delivery)) {
            release(message.delivery);
            continue;
        }
        if (config_.source_metadata)
            arrival_.text("mqb.src.amqp1_address", config_.destination()).text(broker::keys::origin, config_.destination());
        arrival_.add_to(batch, decoded.payload).delivery_count(std::min(decoded.failed_deliveries, UINT32_MAX - 1) + 1);
        receipts.push_back(message.delivery);
        ++in_route_;
    }
    grant_credit();
    client_.transport().write();
}

// The server answers a drain by using up the credit. It is asked twice, because it may still be loading messages from its disk.
bool consumer::is_drained() {
    pn_link_t* const input = source_.input().raw();
    const bool is_receiving = pn_link_draining(input) || pn_link_current(input) != nullptr;
    if (!is_reading_ || is_receiving || pn_link_credit(input) <= 0) {
        quiet_.restart();
        return false;
    }
    if (empty_drains_ == 2) {
        empty_drains_ = 0;
        return true;
    }
    const auto answer_time = std::min<broker::clock::duration>(2 * source_.input().attach_time(), 10 * tick);
    if (!quiet_.is_due(config_.is_azure() ? 10 * tick : tick / 2 + answer_time)) return false;
    ++empty_drains_;
    pn_link_drain(input, 0);
    client_.transport().write();
    return false;
}

bool consumer::record(const receipt& delivery, const sdk::settle_entry& entry) {
    const bool is_rejected = entry.disposition() == MQB_REJECT;
    if (is_rejected) explain_rejection(delivery, config_.is_azure(), entry.reason());
    decided_.emplace_back(delivery, is_rejected ? PN_REJECTED : PN_ACCEPTED);
    return !locks_ || locks_->remove(delivery);
}

void consumer::flush() {
    for (const std::string& reason : replies_.flush()) drop_reply(reason);
    if (decided_.empty()) return;
    source_.require_attached();
    for (const auto& [delivery, outcome] : decided_) receiver::settle(delivery, outcome);
    window_.note_progress(decided_.size(), broker::clock::now());
    in_route_ -= decided_.size();
    decided_.clear();
    if (is_asked()) grant_credit();
    client_.transport().write();
}

void consumer::release(receipt delivery) {
    if (locks_) locks_->remove(delivery);
    receiver::settle(delivery, PN_RELEASED);
    empty_drains_ = 0;
}

// This waits until the route asks again. At a stop, the server would redeliver them to this link and count one more delivery.
void consumer::release_returned() {
    for (pn_delivery_t* const delivery : returned_) release(delivery);
    in_route_ -= returned_.size();
    returned_.clear();
}

// Returns the end of the backlog after the window has shrunk. The credit is used up first, so that nothing overtakes those messages.
void consumer::release_excess() {
    const auto now = broker::clock::now();
    const std::size_t window = window_.size(now);
    const std::size_t kept = window - std::min(in_route_, window);
    if (backlog_.size() <= kept) {
        excess_since_.reset();
        return;
    }
    excess_since_ = excess_since_.value_or(now);
    if (now - *excess_since_ < std::chrono::seconds(2)) return;
    if (!is_releasing_harmless_) is_releasing_harmless_ = source_.is_releasing_harmless();
    pn_link_t* const input = source_.input().raw();
    if (!*is_releasing_harmless_ || pn_link_draining(input) || pn_link_current(input) != nullptr) return;
    if (pn_link_credit(input) > 0) {
        pn_link_drain(input, 0);
        return;
    }
    for (; backlog_.size() > kept; backlog_.pop_back()) {
        backlog_bytes_ -= backlog_.back().bytes.size();
        release(backlog_.back().delivery);
    }
    client_.transport().write();
}

std::optional<std::uint64_t> consumer::lag() {
    const auto waiting = source_.waiting_messages();
    if (!waiting) return {};
    if (is_lag_probe_) return waiting;
    const int unread = pn_link_queued(source_.input().raw());  // the server no longer counts what it has sent before its answer
    return *waiting + static_cast<std::uint64_t>(unread) + backlog_.size();
}

}  // namespace mqb::amqp1
