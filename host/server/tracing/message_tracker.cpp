#include "host/server/tracing/message_tracker.hpp"

#include "core/expressions/json_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::uint64_t first_report_ms = 1000;
constexpr std::size_t max_spare_batches = 8;
constexpr auto fate_names = std::to_array<std::string_view>(
    {"delivered", "replied", "filtered", "duplicate", "discarded", "dead_lettered", "rejected", "nacked", "returned", "postponed"});

void append_destination(std::string& json, const trail::destination& destination) {
    json += json.empty() ? "{" : ",{";
    json += destination.point->label;
    json += R"(,"address":)";
    core::expressions::append_json(json, std::string_view{destination.address()});
    json += R"(,"delivered":)";
    json += std::to_string(destination.delivered);
    json += R"(,"failed":)";
    json += std::to_string(destination.failed);
    json += '}';
}

// Any other reason is an error text, which may quote the payload.
std::string_view event_outcome(const core::point_event& event, const traced_point& point) {
    if (event.kind == core::point_event_kind::failed) return "failed";
    if (event.kind == core::point_event_kind::delivered) return point.takes_dead_letters ? "dead_lettered" : "delivered";
    return std::ranges::count(fate_names, event.reason) != 0 ? event.reason : "discarded";
}

}  // namespace

const traced_point* deciding_point(const trail& subject, core::fate outcome) noexcept {
    if (outcome == core::fate::delivered || outcome == core::fate::replied) return nullptr;
    const bool is_dropped = outcome == core::fate::filtered || outcome == core::fate::duplicate || outcome == core::fate::discarded;
    if (is_dropped && subject.dropped_at != nullptr) return subject.dropped_at;
    return subject.failed_at;
}

message_tracker::message_tracker(core::route_definition& route, const core::route_environment& environment, core::route_points& points,
                                 std::shared_ptr<state::journal_writer> journal)
    : log_(environment.log), map_(route, environment, points), positions_(route, environment.endpoints), journal_(std::move(journal)),
      is_replay_(!route.replayed_route.empty()), encoder_(log_) {
    entry_.route = is_replay_ ? route.replayed_route : route.name;
    entry_.source = route.input.type;
    if (!map_.input().address.empty()) entry_.source += ' ' + map_.input().address;
    if (!journal_ || route.trace.key.empty()) return;
    if (const auto compiled = core::expressions::compile(route.trace.key, core::expressions::purpose::transform)) key_ = *compiled;
}

message_tracker::~message_tracker() {
    if (!journal_) return;
    for (auto& [sequence, batch] : batches_) record_open(batch, state::journal_now_ms());
    if (!encoder_.empty()) journal_->push(encoder_.take());
    warn_of_missing_key();
}

core::message_list message_tracker::on_received(const core::ledger_batch& batch) {
    const std::lock_guard lock{mutex_};
    tracked_batch& tracked = batches_[batch_key{batch.sequence, &batch}];
    if (!spare_batches_.empty()) {
        tracked = std::move(spare_batches_.back());
        spare_batches_.pop_back();
    }
    const core::message_list shown = positions_.hide(batch.messages, tracked.copy);
    if (tracked.trails.size() < shown.count) tracked.trails.resize(shown.count);
    tracked.first_serial = next_serial_;
    next_serial_ += shown.count;
    tracked.received_ms = state::journal_now_ms();
    tracked.next_report_ms = tracked.received_ms + first_report_ms;
    for (std::uint32_t i = 0; i < shown.count; ++i) {
        trail& subject = tracked.trails[i];
        subject.start(batch.messages[i], positions_);
        subject.buffers = {shown[i].payload.data, shown[i].metadata.data};
        read_key(batch.messages[i], subject.key);
        index_.add(subject);
    }
    return shown;
}

void message_tracker::on_final(const core::ledger_batch& batch, std::uint32_t first, std::uint32_t count) {
    const std::lock_guard lock{mutex_};
    tracked_batch& tracked = batches_.at(batch_key{batch.sequence, &batch});
    entry_.received_ms = tracked.received_ms;
    entry_.time_ms = state::journal_now_ms();
    for (std::uint32_t i = first; i < first + count; ++i) {
        trail& subject = tracked.trails[i];
        if (!std::exchange(subject.is_open, false)) continue;
        index_.remove(subject);
        ++final_count_;
        entry_.serial = tracked.first_serial + i;
        if (journal_) record_final(batch, i, subject);
    }
}

void message_tracker::on_released(const core::ledger_batch& batch) {
    const std::lock_guard lock{mutex_};
    auto released = batches_.extract(batch_key{batch.sequence, &batch});
    released.mapped().copy.metadata = {};
    if (spare_batches_.size() < max_spare_batches) spare_batches_.push_back(std::move(released.mapped()));
}

void message_tracker::on_event(const core::point_event& event) noexcept {
    const std::lock_guard lock{mutex_};
    if (event.kind == core::point_event_kind::entered) return index_.expect_first_part(event.subject);
    if (event.kind == core::point_event_kind::left) return index_.expect_next_part(event.subject);
    trail* const source = index_.find(event.subject);
    if (event.continues) {
        if (source != nullptr) source->add_passed_failure(map_.at(event.where));
        return;
    }
    if (source != nullptr) apply(event, *source);
    if (source == nullptr || source->id != event.subject.id)
        record_alone(event, source);
    else if (source->key.empty())
        read_key(event.subject, source->key);  // a step may have decoded the payload
}

void message_tracker::flush() {
    const std::lock_guard lock{mutex_};
    const std::uint64_t now_ms = state::journal_now_ms();
    for (auto& [sequence, batch] : batches_)
        if (now_ms >= batch.next_report_ms) record_open(batch, now_ms);
    if (!encoder_.empty()) journal_->push(encoder_.take());
    warn_of_missing_key();
}

bool message_tracker::copy_trail(const core::message& message, trail& copy) {
    const std::lock_guard lock{mutex_};
    const trail* const found = index_.find(message);
    if (found != nullptr) copy = *found;
    return found != nullptr;
}

// An array or an object is not a key, but a piece of the payload.
void message_tracker::read_key(const core::message& message, std::string& key) {
    using core::expressions::kind;
    if (!key_) return;
    const auto value = evaluator_.evaluate(*key_, message);
    if (value && (value->what == kind::text || value->what == kind::number || value->what == kind::bytes))
        key = value->bytes.substr(0, state::max_journal_value);
    if (!key.empty()) is_key_checked_ = true;
}

void message_tracker::warn_of_missing_key() {
    if (!key_ || is_key_checked_ || is_replay_ || final_count_ == 0) return;
    is_key_checked_ = true;
    const std::string messages = final_count_ == 1 ? "message" : fmt::format("{} messages", final_count_);
    log_.write(core::log_level::warning, entry_.route, {},
               fmt::format("trace_key gave no string or number for the first {}; check its field names. "
                           "`mqbridge trace` finds a message without a key only by its ids",
                           messages));
}

void message_tracker::apply(const core::point_event& event, trail& subject) {
    const traced_point& point = map_.at(event.where);
    const bool has_failed = event.kind == core::point_event_kind::failed;
    if (event.kind != core::point_event_kind::delivered) subject.add_decision(point, has_failed);
    if (!point.is_destination || event.kind == core::point_event_kind::dropped) return;
    rendered_.clear();
    if (point.address_template && !renderer_.append(rendered_, *point.address_template, event.subject).is_whole()) rendered_.clear();
    subject.add_send(point, std::string_view{rendered_}.substr(0, state::max_journal_value), has_failed);
}

void message_tracker::record_alone(const core::point_event& event, const trail* source) {
    if (!journal_ || event.where.has_branches || (source != nullptr && !key_)) return;
    lone_.start(event.subject, positions_);
    read_key(event.subject, lone_.key);
    if (source != nullptr) {
        if (lone_.key.empty() || lone_.key == source->key) return;
        lone_.sender_id = source->sender_id;
        lone_.position = source->position;
    }
    lone_.has_shared_id = index_.is_shared(lone_.id);
    apply(event, lone_);
    describe(lone_, event_outcome(event, map_.at(event.where)), deciding_point(lone_, core::fate::discarded));
    entry_.flags |= state::journal_entry::is_part;
    entry_.serial = next_serial_++;
    entry_.received_ms = entry_.time_ms = state::journal_now_ms();
    write_entry();
}

void message_tracker::record_final(const core::ledger_batch& batch, std::uint32_t index, trail& subject) {
    const core::fate outcome = batch.fates[index];
    const core::redelivery* const retries = batch.redeliveries.empty() ? nullptr : batch.redeliveries[index].get();
    if (retries != nullptr && retries->note.is_unreadable) subject.failed_at = &map_.input();
    describe(subject, fate_names.at(static_cast<std::size_t>(outcome)), deciding_point(subject, outcome));
    if (retries != nullptr) {
        entry_.attempts = std::max<std::uint64_t>({entry_.attempts, retries->presentations, retries->note.attempts});
        entry_.first_failure_ns = retries->note.first_at;
    }
    write_entry();
}

// The interval doubles, so that a long outage does not fill the journal.
void message_tracker::record_open(tracked_batch& batch, std::uint64_t now_ms) {
    batch.next_report_ms = now_ms + (now_ms - batch.received_ms);
    entry_.received_ms = batch.received_ms;
    entry_.time_ms = now_ms;
    for (std::size_t i = 0; i < batch.trails.size(); ++i) {
        trail& subject = batch.trails[i];
        if (!subject.is_open || !std::exchange(subject.has_news, false)) continue;
        entry_.serial = batch.first_serial + i;
        describe(subject, "in_flight", subject.failed_at);
        write_entry();
    }
}

void message_tracker::describe(const trail& subject, std::string_view outcome, const traced_point* decider) {
    entry_.id.assign(reinterpret_cast<const char*>(subject.id.data()), subject.id.size());
    entry_.sender_id = subject.sender_id;
    entry_.correlation_id = subject.correlation_id;
    entry_.key = subject.key;
    entry_.position = subject.position;
    entry_.outcome = outcome;
    entry_.attempts = subject.attempts(outcome == "delivered");
    entry_.delivery_count = subject.delivery_count;
    entry_.first_failure_ns = 0;
    entry_.flags = 0;
    if (is_replay_) entry_.flags |= state::journal_entry::is_replay;
    if (subject.has_shared_id) entry_.flags |= state::journal_entry::has_shared_id;
    entry_.passed_failures.clear();
    for (const traced_point* point : subject.passed_failures)
        entry_.passed_failures.append(entry_.passed_failures.empty() ? "{" : ",{").append(point->label).append("}");
    entry_.step.clear();
    if (decider != nullptr) entry_.step.append("{").append(decider->label).append("}");
    if (subject.destinations == described_destinations_) return;
    described_destinations_ = subject.destinations;
    entry_.destinations.clear();
    for (const trail::destination& destination : subject.destinations) append_destination(entry_.destinations, destination);
}

void message_tracker::write_entry() {
    encoder_.add(entry_);
    if (encoder_.is_full()) journal_->push(encoder_.take());
}

}  // namespace mqb::host
