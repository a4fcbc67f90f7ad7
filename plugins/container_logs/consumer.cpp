#include "consumer.hpp"

#include "stateful/duration.hpp"

#include <mqb/route.h>

#include <algorithm>
#include <ranges>
#include <utility>

namespace mqb::container_logs {

using sdk::status;

namespace {

constexpr std::int64_t end_poll_interval = 50;
constexpr std::int64_t blocked_read_time = 500;
constexpr std::uint64_t usual_byte_budget = 64 << 20;
// The reason of a NACK that is not a failed attempt.
constexpr std::string_view put_off = "put_off";

std::uint32_t max_deliveries_of(const sdk::context& context) {
    const auto* const settings = context.table_of<mqb_route_settings>("", MQB_ROUTE_SETTINGS_ID);
    return settings != nullptr ? settings->max_deliveries(context.raw().host) : 0;
}

}  // namespace

consumer::consumer(const sdk::context& context, const config& settings)
    : input_middleware(context, "container_logs"), max_deliveries_(max_deliveries_of(context)),
      max_postponed_bytes_((context.byte_budget() != 0 ? context.byte_budget() : usual_byte_budget) / 4),
      joiner_(settings.max_bytes, settings.timeout.count()), gate_(inner(), settings.timeout.count(), 0) {}

void consumer::promise(const config& /*settings*/, sdk::promises& inner) {
    inner.dispositions &= MQB_BIT(MQB_ACK) | MQB_BIT(MQB_NACK) | MQB_BIT(MQB_REJECT);
    inner.holds(1, 1);
}

std::int64_t consumer::now() const { return static_cast<std::int64_t>(host().now() / stateful::ns_per_ms); }

void consumer::wake_at_ms(std::int64_t time) { wake_at(static_cast<std::uint64_t>(time) * stateful::ns_per_ms); }

bool consumer::has_deliverable() const { return !joiner_.finished.empty() || (!retries_.empty() && retries_.begin()->first <= now()); }

bool consumer::holds_lines() const { return joiner_.deadline() || !joiner_.finished.empty() || !retries_.empty(); }

status consumer::advance(const sdk::receive_call& call) {
    for (int turn = 0; turn < max_reads_per_turn; ++turn) {
        if (is_reading()) watch_read();
        if (is_cancelled() || has_deliverable()) cancel_read();
        if (is_reading()) return status::pending;

        const std::optional<status> read_status = take_read_status(call);
        if (read_status && read_status != status::done && read_status != status::end) return *read_status;
        if (read_status == status::end)
            while (joiner_.deadline()) joiner_.give_up_oldest();
        if (read_status) give_up_overdue();
        if (has_deliverable() && deliver(call)) return status::done;
        if (is_cancelled()) return status::cancelled;
        if (read_status == status::done) return status::done;  // a polled source has nothing now
        if (read_status == status::end) {
            if (!holds_lines() && lines_in_flight_ == 0) return status::end;
            next_read_at_ = now() + end_poll_interval;
        }
        if (now() < next_read_at_) {
            wake_at_ms(next_read_at_);
            return status::pending;
        }
        quiet_since_ = now();
        start_read(call);
    }
    wake_at(0);
    return status::pending;
}

void consumer::on_batch(void* batch, const mqb_list& messages) {
    const auto source = std::make_shared<source_batch>(*this, batch, messages);
    const std::int64_t time = now();
    for (const sdk::message_view message : sdk::message_list(messages)) {
        bytes_since_postponed_ += message.payload().size() + message.raw().metadata.size;
        add_record(message, {source, message.index(), message.lane()}, time);
    }
    give_up_overdue();
    pass_on_settlements();
}

void consumer::add_record(sdk::message_view message, const part& source, std::int64_t time) try {
    const record next = reader_.read(message.text());
    if (next.ends_line && !joiner_.awaits_parts()) return joiner_.add(next, {}, source, time);
    const auto path = message.metadata().get("mqb.src.file_path");
    const auto number = message.metadata().get("mqb.src.file_record");
    const std::string lane = path ? std::string() : std::to_string(message.lane());
    joiner_.add(next, {path ? path->value() : std::string_view(lane), number && number->as_int() == 0}, source, time);
} catch (const sdk::failure& error) { settle_part(source, MQB_REJECT, sdk::join("container_logs: ", std::string_view(error.what()))); }

// The end of a line may be in the source's backlog, so a line times out only when the route has read what the source held by then.
void consumer::give_up_overdue() {
    for (auto deadline = joiner_.deadline(); deadline && *deadline <= now(); deadline = joiner_.deadline()) {
        if (!gate_.is_open(*deadline, now())) return;
        joiner_.give_up_oldest();
    }
}

// Runs while a read waits. If nothing is in flight that could make room, the held parts themselves may block it: they keep a source that
// acknowledges in order from releasing anything after them. The route then never catches up, so the oldest line has to give way.
void consumer::watch_read() {
    if (!retries_.empty()) wake_at_ms(retries_.begin()->first);
    const auto deadline = joiner_.deadline();
    if (!deadline) return;
    if (const std::int64_t due = std::max(*deadline, quiet_since_ + blocked_read_time); now() < due) return wake_at_ms(due);
    give_up_overdue();
    if (!joiner_.finished.empty()) return;
    if (lines_in_flight_ == 0 && retries_.empty() && postponed_.empty()) return joiner_.give_up_oldest();
    release_postponed();
    pass_on_settlements();
    quiet_since_ = now();
    wake_at_ms(quiet_since_ + blocked_read_time);
}

// False: there were only empty lines.
bool consumer::deliver(const sdk::receive_call& call) {
    std::deque<line>& waiting = joiner_.finished;
    for (auto front = waiting.begin(); !retries_.empty() && retries_.begin()->first <= now(); ++front)
        front = waiting.insert(front, std::move(retries_.extract(retries_.begin()).mapped()));
    auto batch = batches_.open();
    for (; !waiting.empty() && batch->takes(call, waiting.front().text.size()); waiting.pop_front()) {
        line& next = waiting.front();
        if (next.text.empty()) {
            conclude(std::move(next), MQB_ACK, "filtered");
            continue;
        }
        add_message(*batch, next);
        overlapping_in_flight_ += next.overlaps ? 1 : 0;
        batch->extra.push_back(std::move(next));
    }
    pass_on_settlements();
    if (batch->size() == 0) return false;
    lines_in_flight_ += batch->size();
    batch.give(call);
    return true;
}

// The id and the position are those of the last part. They then ascend, and a line never shares them with its own beginning.
void consumer::add_message(sdk::batch& to, const line& content) {
    const part& last = content.parts.back();
    const sdk::message_view source = sdk::message_list(last.batch->messages)[last.index];
    sdk::added_message message = to.add(content.text);
    message.id(source.id().data()).lane(source.lane()).delivery_count(source.delivery_count() + content.failures);
    message.metadata(source.metadata()).text("container.stream", name_of(content.stream));
    if (!content.time.empty()) message.text("container.time", content.time);
    if (!content.attributes.empty()) message.json("container.attrs", content.attributes);
    if (!content.is_partial) return;
    message.flag("container.partial", true);
    if (content.failures == 0) host().count("container_logs.partial", 1);
    if (!std::exchange(has_warned_, true))
        host().warning("container_logs: a line is longer than max_bytes or its end has not come, so a part of it is delivered with the ",
                       "metadata container.partial; further cases are only counted");
}

status consumer::settle(sdk::settle_call& call) {
    std::vector<line>& lines = line_pool::of(call)->extra;
    for (const sdk::settle_entry entry : call) {
        entry.ok();
        line content = std::exchange(lines.at(entry.index()), {});
        if (content.parts.empty()) continue;
        --lines_in_flight_;
        overlapping_in_flight_ -= content.overlaps ? 1 : 0;
        if (entry.disposition() != MQB_NACK)
            conclude(std::move(content), entry.disposition(), entry.reason());
        else if (!entry.reason().starts_with(put_off) && ++content.failures == max_deliveries_)
            conclude(std::move(content), MQB_REJECT, entry.reason());
        else
            retry_later(std::move(content), static_cast<std::int64_t>(entry.delay_ns() / stateful::ns_per_ms));
    }
    pass_on_settlements();
    quiet_since_ = now();
    if (lines_in_flight_ == 0) next_read_at_ = 0;
    if (is_receiving() && (!is_reading() || !retries_.empty())) wake_at(0);
    return status::done;
}

void consumer::retry_later(line content, std::int64_t delay) {
    if (has_route_ended_) return;
    const std::int64_t backoff = std::int64_t{50} << std::min(content.failures, 6U);
    retries_.emplace(now() + std::max(delay, backoff), std::move(content));
}

void consumer::free_batch(void* batch) {
    for (line& content : line_pool::of(batch)->extra) {
        if (content.parts.empty()) continue;
        --lines_in_flight_;
        overlapping_in_flight_ -= content.overlaps ? 1 : 0;
        retry_later(std::move(content), 0);
    }
    line_pool::of(batch)->extra.clear();
    line_pool::recycle(batch);
    if (is_receiving() && !retries_.empty()) wake_at(0);
}

// A source saves the position of its first unsettled message. If that began a line inside a settled one, a restart would read the rest of
// the settled line as a line of its own. So lines that overlap are settled together.
void consumer::conclude(line content, std::int32_t disposition, std::string_view reason) {
    if (content.overlaps) {
        if (postponed_.empty()) bytes_since_postponed_ = 0;
        postponed_.push_back({std::move(content.parts), disposition, std::string(reason)});
        return;
    }
    for (const part& source : content.parts) settle_part(source, disposition, reason);
}

void consumer::settle_part(const part& source, std::int32_t disposition, std::string_view reason) {
    if (source.batch->settlements.empty()) settling_.push_back(source.batch);
    source.batch->settlements.push_back({source.index, disposition, std::string(reason)});
}

void consumer::release_postponed() {
    for (const postponed_line& settled : std::exchange(postponed_, {}))
        for (const part& source : settled.parts) settle_part(source, settled.disposition, settled.reason);
}

// The newest batch goes first, so that the source's position passes a line that spans several batches in one step.
void consumer::pass_on_settlements() {
    if (!postponed_.empty() && ((!holds_lines() && overlapping_in_flight_ == 0) || bytes_since_postponed_ > max_postponed_bytes_))
        release_postponed();
    const auto batches = std::exchange(settling_, {});
    for (const auto& batch : batches | std::views::reverse) settle_messages(batch->handle, std::exchange(batch->settlements, {}));
}

// The next reader of the lanes gets the held parts. Without lanes, the route has ended, and freeing the parts returns them.
void consumer::lanes_ending(std::span<const std::uint64_t> lanes, std::uint64_t /*deadline_ns*/) {
    const auto is_ending = [lanes](const line& content) {
        return lanes.empty() ||
               std::ranges::any_of(content.parts, [lanes](const part& one) { return std::ranges::contains(lanes, one.lane); });
    };
    const auto give_back = [&](const line& content) {
        if (!is_ending(content)) return false;
        if (!lanes.empty())
            for (const part& source : content.parts) settle_part(source, MQB_NACK, put_off);
        return true;
    };
    const bool has_returned_lines = holds_lines();
    joiner_.remove_open(give_back);
    std::erase_if(joiner_.finished, give_back);
    std::erase_if(retries_, [&](const auto& entry) { return give_back(entry.second); });
    has_route_ended_ = lanes.empty();
    if (has_route_ended_ && has_returned_lines) postponed_.clear();
    if (!has_route_ended_) release_postponed();
    pass_on_settlements();
}

}  // namespace mqb::container_logs
