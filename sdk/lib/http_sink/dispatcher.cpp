#include "http_sink/dispatcher.hpp"

#include "codec/formats.hpp"

#include <mqb/base/quotations.hpp>

namespace mqb::http_sink {

namespace {

// Messages behind the first one that must be sent again become unsent, so that their effects are repeated in order.
// Returns whether there is a gap within or before these messages.
bool unsend_behind_gap(const detail::slice& messages, bool has_gap) {
    detail::pending_send& pending = *messages.send;
    for (std::uint32_t index = messages.begin; index < messages.end; ++index) {
        const std::int32_t result = pending.call->outcome(index).result;
        if (has_gap && result != MQB_UNCERTAIN) pending.call->unsent(index);
        if (result != MQB_DONE && result != MQB_REFUSED) has_gap = true;
    }
    if (has_gap) pending.has_gap = true;
    return has_gap;
}

// An attempt to overlap wastes an encoding after a conflict, and requests after a failure. Both tend to recur.
constexpr std::uint32_t serial_batches_after_conflict = 4;
constexpr std::uint32_t serial_batches_after_failure = 16;

bool have_common_element(std::span<const std::size_t> sorted, std::span<const std::size_t> other_sorted) noexcept {
    while (!sorted.empty() && !other_sorted.empty()) {
        if (sorted.front() == other_sorted.front()) return true;
        std::span<const std::size_t>& lower = sorted.front() < other_sorted.front() ? sorted : other_sorted;
        lower = lower.subspan(1);
    }
    return false;
}

bool is_small(const sdk::send_call& call) noexcept {
    constexpr std::size_t max_bytes = 16 << 10;
    return call.size() == 1 && call[0].text().size() <= max_bytes;
}

}  // namespace

sdk::promises policy::promises() const noexcept {
    sdk::promises all;
    if (responds) all.responds();
    if (is_idempotent) all.idempotent();
    if (keeps_order) return all.ordered().ordered_retry();
    all.concurrent();
    return concurrency_limit() == 1 ? all.ordered() : all.orders_on_request();
}

std::unique_ptr<detail::send_queue> detail::make_send_queue(const sdk::context& context, session& client, policy rules,
                                                            batch_factory make_batch) {
    return std::make_unique<dispatcher>(context, client, rules, std::move(make_batch));
}

dispatcher::dispatcher(const sdk::context& context, session& client, policy rules, detail::batch_factory make_batch)
    : host_(context.host()), session_(client), policy_(rules), make_batch_(std::move(make_batch)), breaker_(rules.concurrency_limit()),
      window_(std::max(rules.concurrency, 1U), rules.max_concurrency, client.settings().request_timeout()),
      has_callers_(context.input_promises(MQB_RETURNS_FAILURES)), requires_order_(context.requires_order()),
      keyed_concurrency_(rules.keeps_order && !requires_order_ ? rules.concurrency_limit() : 1) {}

sdk::status dispatcher::send(sdk::send_call& call) {
    if (call.flushes()) return sdk::status::done;
    auto pending = std::make_shared<detail::pending_send>();
    pending->id = call.id();
    pending->earlier_gaps = gaps_;
    pending->undecided = call.size();
    const bool may_start_inline = policy_.starts_inline && !policy_.keeps_order && is_small(call);
    pending->call = call.later();
    std::function<void()> enqueue = [this, pending] {
        waiting_.push_back({pending, 0, pending->undecided});
        start_batches();
    };
    if (!may_start_inline || !session_.try_inline(enqueue)) session_.post(std::move(enqueue));
    return sdk::status::pending;
}

void dispatcher::cancel(std::uint64_t operation) {
    session_.cancel_probe(operation);
    session_.post([this, operation] { cancel_send(operation); });
}

sdk::status dispatcher::describe_stall(sdk::control_call& call) {
    session_.post([this, operation = std::make_shared<sdk::operation<sdk::control_call>>(call.later())] {
        std::string response =
            sdk::join(R"({"waits_for":")", awaited_condition(), R"(","message_id":")", oldest_message_id(), R"(","error":)");
        sdk::append_json_text(response, breaker_.is_tripped() ? base::hide_quotations(backoff_reason_) : "");
        (*operation)->answer(response + '}');
        operation->complete(sdk::status::done);
    });
    return sdk::status::pending;
}

// Empty if the server works, as far as is known.
std::string_view dispatcher::awaited_condition() const {
    if (is_unreachable_) return "connection";
    if (throttled_.is_active()) return "throttling";
    if (!breaker_.is_tripped() && !is_overloaded_) return "";
    if (last_status_ == 429) return "throttling";
    return last_status_ == 507 ? "space" : "output";
}

std::string dispatcher::oldest_message_id() const {
    if (!running_.empty()) return sdk::uuid_text(running_.front()->message(0).id().data());
    if (waiting_.empty()) return {};
    return sdk::uuid_text((*waiting_.front().send->call)[waiting_.front().begin].id().data());
}

void dispatcher::tick(http_client::clock::time_point now) {
    if (pause_end_ <= now) pause_end_.reset();
    std::vector<batch*> due;
    for (const std::unique_ptr<batch>& current : running_) {
        if (!current->send_time_) continue;
        if (current->send_time_ <= now)
            due.push_back(current.get());
        else
            session_.tick_at(current->send_time_.value());
    }
    for (batch* current : due) start_request(*current, {});
    start_batches();
    if (!waiting_.empty() || !running_.empty()) return;
    std::string().swap(spare_body_);
    compressor_.reset();
    session_.rest_until(http_client::clock::time_point::max());
}

codec::compressor& dispatcher::compressor() {
    constexpr int fastest_level = 1;
    const codec::compression kind = session_.settings().compression;
    if (!compressor_)
        compressor_ = kind == codec::compression::gzip ? codec::make_gzip_compressor(fastest_level) : codec::make_compressor(kind);
    return *compressor_;
}

// A request that fails at once calls this again, which the flag turns into another iteration of the loop.
void dispatcher::start_batches() {
    if (std::exchange(is_starting_, true)) return;
    const std::unique_ptr<bool, void (*)(bool*)> reset(&is_starting_, [](bool* flag) { *flag = false; });
    const std::uint64_t window = window_.size(http_client::clock::now());
    if (std::exchange(is_probe_due_, false) && !waiting_.empty()) start_probe();
    while (!waiting_.empty()) {
        if (is_behind_gap(*waiting_.front().send))
            return_blocked();
        else if (!pause_end_ && has_room(window) && breaker_.admits(running_.size()))
            start_next_batch();
        else
            break;
    }
    if (has_callers_ && breaker_.is_tripped()) release_callers();
}

bool dispatcher::has_room(std::uint64_t window) const noexcept {
    if (!policy_.keeps_order) return running_.size() < window;
    return running_.empty() || (may_overlap() && running_.size() < keyed_concurrency_ && !running_.back()->key_hashes_.empty());
}

bool dispatcher::is_independent(const batch& last) const {
    const auto shares_key = [&](const std::unique_ptr<batch>& other) { return have_common_element(other->key_hashes_, last.key_hashes_); };
    return !last.key_hashes_.empty() && std::none_of(running_.begin(), std::prev(running_.end()), shares_key);
}

bool dispatcher::is_behind_gap(const detail::pending_send& pending) const noexcept {
    return pending.has_gap || pending.earlier_gaps != gaps_;
}

// A send with a reason fails as a whole, which the step `retry` counts as an attempt.
std::string dispatcher::blocked_reason() const {
    if (is_gap_explained_) return {};
    return breaker_.is_tripped() ? backoff_reason_ : "an earlier message must be sent again first";
}

void dispatcher::return_blocked() {
    const detail::slice messages = std::move(waiting_.front());
    waiting_.pop_front();
    if (!messages.send->has_gap) messages.send->unsent_reason = blocked_reason();
    conclude(messages, {});
}

// A caller is told when to come back instead of waiting through a long backoff.
void dispatcher::release_callers() {
    const auto remaining = breaker_.remaining_backoff();
    if (remaining <= std::chrono::seconds(1)) return;
    for (const detail::slice& messages : std::exchange(waiting_, {})) conclude(messages, retry_outcome(backoff_reason_, remaining));
}

batch& dispatcher::create_batch() {
    batch& current = *running_.emplace_back(make_batch_());
    current.dispatcher_ = this;
    current.place_ = std::prev(running_.end());
    return current;
}

void dispatcher::start_next_batch() {
    if (seeks_witness_ && breaker_.is_tripped()) advance_later_message();
    batch& current = create_batch();
    fill(current);
    if (history_.needs_own_request(id_of(current, 0))) current.take(1);
    start_batch(current);
}

void dispatcher::start_batch(batch& current) {
    is_gap_explained_ = false;
    current.wants_replies_ = policy_.responds && current.whole_send().raw().answer != nullptr;
    current.number_ = breaker_.number_request();
    current.body.swap(spare_body_);
    current.body.clear();
    const settings& config = session_.settings();
    current.request.timeout = config.request_timeout();
    current.request.max_response_bytes = config.max_response_bytes;
    current.request.expects_continue = config.expect_continue;
    current.request.keeps_headers = false;
    current.wants_keys_ = may_overlap();
    const step first = encode(current);
    std::ranges::sort(current.key_hashes_);
    const bool starts_now = first.next == step::action::send && first.delay.count() == 0;
    if (policy_.keeps_order && running_.size() > 1 && !(starts_now && is_independent(current))) {
        serial_batches_ = serial_batches_after_conflict;
        return recall_last();
    }
    session_.servers().direct(current.request.url);
    if (first.next == step::action::send && withhold(current)) {
        running_.erase(current.place_);
        return;
    }
    destinations_.note_start(current.request.url, current.number_);
    follow(current, first);
}

void dispatcher::fill(batch& current) {
    constexpr std::size_t max_combined_sends = 256;  // bounds the work for a sink that takes few messages at a time
    const std::size_t free_requests = may_overlap() ? keyed_concurrency_ + 1 - running_.size() : 1;
    const std::size_t share = (waiting_.size() + free_requests - 1) / free_requests;
    const std::size_t max_parts = may_combine() ? std::min(share, max_combined_sends) : 1;
    while (current.parts_.size() < max_parts && !waiting_.empty() && !is_behind_gap(*waiting_.front().send)) {
        current.append(std::move(waiting_.front()));
        waiting_.pop_front();
        if (current.parts_.back().ends_batch) break;
    }
}

// A struggling server gets small requests.
bool dispatcher::may_combine() const noexcept {
    return policy_.combines_sends && policy_.keeps_order && !policy_.responds && !breaker_.is_tripped();
}

step dispatcher::encode(batch& current) {
    try {
        return current.encode();
    } catch (const std::exception& error) {
        const auto* const failure = dynamic_cast<const sdk::failure*>(&error);
        current.take(1);
        if (failure != nullptr && failure->answer == sdk::status::rejected)
            current.reject(0, error.what());
        else
            current.retry(0, error.what());
        return step::confirm();
    }
}

step dispatcher::evaluate(batch& current) {
    if (session_.was_refused_with_old_secrets(current)) return step::restart();
    try {
        return current.evaluate();
    } catch (const std::exception& error) { return step::uncertain(error.what()); }
}

void dispatcher::adapt_window(const batch& finished) {
    const http_client::response& response = finished.response;
    if (response.failure == http_client::fault::cancelled) return;
    const auto now = http_client::clock::now();
    if (response.is_success())
        window_.note_success(finished.start_time_, now, finished.request.body.size() + response.body.size());
    else if (response.status == 0 || response.status == 403 || session_.settings().is_retryable(response.status))
        window_.note_overload(finished.start_time_, now);
}

void dispatcher::on_result(batch& current) {
    pause_end_.reset();
    last_status_ = current.response.status;
    if (current.response.is_success()) pace_.note_success();
    is_unreachable_ = current.response.failure == http_client::fault::not_connected;
    is_overloaded_ = suggests_overload(last_status_) && !history_.is_at_fault(id_of(current, 0));
    adapt_window(current);
    if (current.response.was_repeated) note_unanswered(current);
    if (keyed_concurrency_ > 1) {
        current.has_unread_result_ = true;
        if (is_reading_results_) return;
        read_results_in_order();
    } else {
        follow(current, evaluate(current));
    }
    start_batches();
}

bool dispatcher::leaves_gap(const batch& first, const step& next) noexcept {
    if (first.is_cancelled()) return true;
    if (next.next != step::action::confirm) return next.next != step::action::send;
    for (std::uint32_t index = 0; index < first.marked_; ++index) {
        const batch::location place = first.locate(index);
        if (place.call.outcome(place.index).result == MQB_AGAIN) return true;
    }
    return false;
}

// The requests behind a failure are not cancelled, because the server could then apply them after newer ones.
void dispatcher::read_results_in_order() {
    is_reading_results_ = true;
    const std::unique_ptr<bool, void (*)(bool*)> reset(&is_reading_results_, [](bool* flag) { *flag = false; });
    while (!running_.empty() && running_.front()->has_unread_result_) {
        batch& first = *running_.front();
        if (!first_step_) first_step_ = evaluate(first);
        const step next = first_step_.value();
        if (leaves_gap(first, next)) {
            serial_batches_ = serial_batches_after_failure;
            if (!std::ranges::all_of(running_, &batch::has_unread_result_)) return;
            while (running_.size() > 1) recall_last();
        } else if (next.next == step::action::confirm && serial_batches_ > 0) {
            --serial_batches_;
        }
        first_step_.reset();
        first.has_unread_result_ = false;
        follow(first, next);
    }
}

// Returns the last batch to the queue. The sink still sees a failed request, which it may have to report.
void dispatcher::recall_last() {
    batch& last = *running_.back();
    const bool has_succeeded = last.response.is_success() && last.response.failure == http_client::fault::none;
    if (last.has_unread_result_ && !has_succeeded) {
        (void)evaluate(last);
        if (last.response.retry_after.count() > 0) back_off(last, describe_failure(last));
    }
    last.requeue_from(0);
    running_.pop_back();
}

// The batches wait for each other, so a cancelled send completes promptly only if all of them end.
void dispatcher::cancel_in_order() {
    is_reading_results_ = true;
    for (const std::unique_ptr<batch>& current : running_) {
        if (current->has_unread_result_) continue;
        current->on_cancel();
        if (std::exchange(current->send_time_, std::nullopt)) {
            first_step_ = step::uncertain("the request was cancelled");
            current->has_unread_result_ = true;
        } else {
            session_.cancel(*current);
        }
    }
    read_results_in_order();
    start_batches();
}

// Every step but send ends the batch.
void dispatcher::follow(batch& current, const step& next) {
    if (next.next == step::action::send && !current.is_cancelled()) return start_request(current, next.delay);
    if (current.is_probe_)
        conclude_probe(current, next);
    else
        decide(current, next);
    constexpr std::size_t max_spare_bytes = 16 << 20;
    if (current.body.capacity() <= max_spare_bytes) spare_body_.swap(current.body);
    running_.erase(current.place_);
}

void dispatcher::decide(batch& current, const step& next) {
    switch (next.next) {
        case step::action::send:  // of a cancelled batch
        case step::action::uncertain:
            if (!current.is_cancelled()) note_failure(current, false);
            current.forget_outcomes();
            conclude_uncertain(current, next.reason);
            break;
        case step::action::confirm:
            note_success(current);
            history_.note_delivery(id_of(current, 0));
            conclude(current, {MQB_DONE});
            break;
        case step::action::reject:
            note_success(current);
            reject(current, next.reason);
            break;
        case step::action::split:
            note_success(current);
            report_halving(current);
            split(current, next.reason);
            break;
        case step::action::restart: current.requeue_from(0); break;
        case step::action::throttle: throttle(current, next.reason); break;
        case step::action::hold: hold(current, next.reason); break;
        case step::action::stop: stop(current, next.reason); break;
        case step::action::incomplete: decide_incomplete(current); break;
        case step::action::by_status: decide_by_status(current); break;
        case step::action::by_items: decide_items(current); break;
        case step::action::suspect:
            if (!isolate(current, next.reason)) hold(current, next.reason);
            break;
    }
}

void dispatcher::start_request(batch& current, std::chrono::milliseconds delay) {
    if (delay.count() > 0) {
        current.send_time_ = http_client::clock::now() + delay;
        return session_.tick_at(current.send_time_.value());
    }
    current.send_time_.reset();
    current.start_time_ = http_client::clock::now();
    ++current.request_count_;
    session_.start(current);
}

// A rejection must not spread to the sends that happened to share its request.
void dispatcher::reject(batch& failed, const std::string& reason) {
    if (failed.parts_.size() > 1) return split(failed, reason);
    conclude(failed, refused_outcome(reason));
}

// Halving a rejected batch isolates the messages that are at fault. Combined sends are separated first.
void dispatcher::split(batch& failed, const std::string& reason) {
    failed.forget_outcomes();
    if (failed.size() == 1) return conclude(failed, refused_outcome(reason));
    const std::size_t part_count = failed.parts_.size();
    const std::uint32_t middle = part_count > 1 ? failed.parts_[part_count / 2].offset : failed.size() / 2;
    for (const std::uint32_t first : {middle, 0U}) {
        failed.parts_.back().ends_batch = true;
        failed.requeue_from(first);
    }
}

void dispatcher::stop(const batch& failed, const std::string& reason) {
    first_undecided_send(failed).stop_reason = reason;
    withdraw(*failed.parts_.back().send, {});
    conclude(failed, {});
}

// The send that reports the failure of a batch. It is the last one if every message has an outcome.
detail::pending_send& dispatcher::first_undecided_send(const batch& failed) noexcept {
    for (const detail::part& messages : failed.parts_)
        for (std::uint32_t index = messages.begin; index < messages.end; ++index)
            if (messages.send->call->outcome(index).result == MQB_UNSENT) return *messages.send;
    return *failed.parts_.back().send;
}

void dispatcher::requeue(const detail::slice& messages) {
    if (messages.send->is_cancelled)
        conclude(messages, {});
    else
        waiting_.push_front(messages);
}

void dispatcher::cancel_send(std::uint64_t operation) {
    const auto is_named = [operation](const detail::slice& messages) { return messages.send->id == operation; };
    const auto queued = std::ranges::find_if(waiting_, is_named);
    std::shared_ptr<detail::pending_send> pending = queued == waiting_.end() ? nullptr : queued->send;
    std::vector<batch*> affected;
    for (const std::unique_ptr<batch>& current : running_) {
        const auto named = std::ranges::find_if(current->parts_, is_named);
        if (named == current->parts_.end()) continue;
        pending = named->send;
        affected.push_back(current.get());
    }
    if (!pending) return;
    pending->is_cancelled = true;
    withdraw(*pending, {});
    if (keyed_concurrency_ > 1 && !affected.empty()) return cancel_in_order();
    for (batch* current : affected) {
        current->on_cancel();
        if (current->send_time_)
            follow(*current, step::uncertain("the request was cancelled"));
        else
            session_.cancel(*current);
    }
    start_batches();
}

// Concludes the messages of this send that have not been started.
void dispatcher::withdraw(const detail::pending_send& pending, const outcome& verdict) {
    const auto is_other = [&](const detail::slice& messages) { return messages.send.get() != &pending; };
    const auto first = std::stable_partition(waiting_.begin(), waiting_.end(), is_other);
    const std::vector<detail::slice> withdrawn(first, waiting_.end());
    waiting_.erase(first, waiting_.end());
    for (const detail::slice& messages : withdrawn) conclude(messages, verdict);
}

void dispatcher::conclude(const batch& finished, const outcome& verdict) {
    bool has_gap = false;
    for (const detail::part& messages : finished.parts_) {
        const bool is_blocked = has_gap && verdict.result != MQB_UNCERTAIN && !messages.send->has_gap;
        if (is_blocked) messages.send->unsent_reason = blocked_reason();
        has_gap = conclude(messages, verdict, has_gap);
    }
}

// The verdict applies to the messages that have no outcome. Returns whether later messages are behind a gap.
bool dispatcher::conclude(const detail::slice& messages, const outcome& verdict, bool follows_gap) {
    detail::pending_send& pending = *messages.send;
    for (std::uint32_t index = messages.begin; index < messages.end; ++index) {
        mqb_outcome& entry = pending.call->outcome(index);
        if (entry.result != MQB_UNSENT) continue;
        entry.result = verdict.result;
        entry.number = static_cast<std::uint64_t>(verdict.delay.count());
        if (!verdict.reason.empty()) pending.call->explain(index, verdict.reason);
    }
    const bool has_gap = policy_.keeps_order && unsend_behind_gap(messages, follows_gap);
    release(messages);
    return has_gap;
}

// Completes the send if these were its last messages.
void dispatcher::release(const detail::slice& messages) {
    detail::pending_send& pending = *messages.send;
    pending.undecided -= messages.end - messages.begin;
    if (pending.undecided != 0) return;
    // The ABI forbids a completion inside the call that starts a send.
    if (session_.is_inline())
        session_.post([this, finished = messages.send] { complete(*finished); });
    else
        complete(pending);
}

void dispatcher::complete(detail::pending_send& pending) {
    if (pending.is_cancelled)
        pending.call.complete(sdk::status::cancelled);
    else if (pending.stop_reason)
        pending.call.complete(sdk::status::bad_config, pending.stop_reason.value());
    else if (!pending.unsent_reason.empty())
        pending.call.complete(sdk::status::retry, pending.unsent_reason);
    else
        pending.call.complete(sdk::status::done);
    if (pending.has_gap) ++gaps_;
}

}  // namespace mqb::http_sink
