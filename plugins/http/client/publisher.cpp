#include "client/publisher.hpp"

namespace mqb::http {

namespace {

using http_client::fault;

// As in mq-bridge, so that a caller can derive it before sending.
std::string stream_id_of(sdk::message_view request) {
    if (const auto id = request.metadata().get(keys::correlation_id); id && !id->is_null()) return sdk::text_form(*id);
    std::string hex = sdk::uuid_text(request.id().data());
    std::erase(hex, '-');
    return hex;
}

// Without one, a message is unsent.
void keep_outcome(const sdk::send_call& /*call*/, std::uint32_t /*index*/) {}

auto retry_outcome(std::string reason, std::chrono::nanoseconds delay) {
    return [text = std::move(reason), delay](const sdk::send_call& call, std::uint32_t index) {
        call.again(index, text, static_cast<std::uint64_t>(delay.count()));
    };
}

auto retry_outcome(const http_client::transfer& failed) { return retry_outcome(describe_failure(failed), failed.response.retry_after); }

// For a status that holds its message back for as long as the server repeats it.
std::string describe_with_remedy(const http_client::transfer& failed) {
    return sdk::join(describe_failure(failed), "; if this status concerns single messages, set `reject_statuses: [", failed.response.status,
                     "]` to dead-letter them");
}

auto refused_outcome(std::string reason) {
    return [text = std::move(reason)](const sdk::send_call& call, std::uint32_t index) { call.refused(index, text); };
}

auto uncertain_outcome(std::string reason) {
    return [text = std::move(reason)](const sdk::send_call& call, std::uint32_t index) { call.uncertain(index, text); };
}

}  // namespace

publisher::publisher(const sdk::context& made, const config& with)
    : sdk::publisher(made), session_(made, with, [this](http_client::clock::time_point /*now*/) { start_requests(); }),
      headers_(made.host(), with.keep_names), breaker_(with.batch_concurrency), has_callers_(made.input_promises(MQB_RETURNS_FAILURES)),
      stream_target_(with.stream_response_to ? made.publisher_child(with.stream_response_to.path) : nullptr) {}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all;
    all.concurrent();
    if (with.returns_responses()) all.responds();
    return with.batch_concurrency == 1 ? all.ordered() : all.orders_on_request();
}

sdk::status publisher::send(sdk::send_call& call) {
    if (call.flushes()) return sdk::status::done;
    auto pending = std::make_shared<pending_send>();
    pending->id = call.id();
    pending->undecided = call.size();
    pending->call = call.later();
    session_.post([this, pending] {
        waiting_.push_back({pending, 0, pending->undecided});
        start_requests();
    });
    return sdk::status::pending;
}

sdk::status publisher::control(sdk::control_call& call) {
    return call.name() == "permissions" ? session_.probe(call) : sdk::status::unsupported;
}

void publisher::cancel(std::uint64_t operation) {
    session_.cancel_probe(operation);
    session_.post([this, operation] { cancel_send(operation); });
}

// A request that fails at once calls this again, which the flag turns into another turn of the loop.
void publisher::start_requests() {
    if (std::exchange(is_starting_, true)) return;
    const std::unique_ptr<bool, void (*)(bool*)> reset(&is_starting_, [](bool* flag) { *flag = false; });
    while (!waiting_.empty() && breaker_.admits(running_.size())) start_request();
    if (has_callers_ && breaker_.is_tripped()) release_callers();
}

// A caller is told when to come back instead of waiting through a long backoff.
void publisher::release_callers() {
    const auto remaining = breaker_.remaining_backoff();
    if (remaining <= std::chrono::seconds(1)) return;
    for (const slice& messages : std::exchange(waiting_, {})) conclude(messages, retry_outcome(backoff_reason_, remaining));
}

void publisher::start_request() {
    if (!builder_ || builder_generation_ != session_.generation()) {
        builder_.emplace(host(), session_.current(), session_.secrets());
        builder_generation_ = session_.generation();
    }
    const config& with = session_.settings();
    delivery& one = running_.emplace_back(*this);
    one.place = std::prev(running_.end());
    one.messages = waiting_.front();
    const sdk::send_call& call = *one.messages.send->call;
    bool is_built = false;
    try {
        one.messages.end = builder_->build(call, one.messages.begin, one.messages.end, one.request, one.body);
        is_built = true;
    } catch (const sdk::failure& error) { call.refused(one.messages.begin, error.what()); } catch (const std::exception& error) {
        call.again(one.messages.begin, error.what());
    }
    if (!is_built) one.messages.end = one.messages.begin + 1;
    if ((waiting_.front().begin = one.messages.end) == waiting_.front().end) waiting_.pop_front();
    if (!is_built) {
        conclude(one.messages, keep_outcome);
        return running_.pop_back();
    }
    one.wants_response = call.raw().answer != nullptr && with.returns_responses();
    one.request.timeout = with.request_timeout();
    one.request.max_response_bytes = with.max_response_bytes;
    one.request.is_stream = stream_target_ != nullptr;
    one.request.keeps_headers = one.wants_response || one.request.is_stream;
    one.number = breaker_.number_request();
    session_.start(one);
}

sdk::message_id publisher::delivery::first_id() const noexcept {
    sdk::message_id id;
    std::copy_n(first_message().id().data(), id.size(), id.begin());
    return id;
}

bool publisher::delivery::on_data(std::string_view data) {
    if (response.body.empty()) start_relay();
    if (relay) return restart_limits(), relay->on_data(data);
    response.body += wants_response ? data : data.substr(0, error_body_bytes - response.body.size());
    return true;
}

void publisher::delivery::on_result() {
    if (response.body.empty()) start_relay();
    if (relay)
        relay->finish();
    else
        owner.finish(*this);
}

void publisher::delivery::start_relay() {
    if (relay || owner.stream_target_ == nullptr || !response.is_success()) return;
    const std::optional<item_format> format = item_format_of(net::value_of(response.headers.view(), "content-type"));
    if (!format) return;
    const std::string id = stream_id_of((*messages.send->call)[messages.begin]);
    sdk::metadata_block metadata = stream_metadata(owner.headers_.response_metadata(response, true).view(), id, *format);
    relay = std::make_unique<response_relay>(owner.session_, *this, *owner.stream_target_, *format, std::move(metadata),
                                             [this] { owner.finish(*this); });
    if (messages.send->is_cancelled) relay->cancel();
}

void publisher::finish(delivery& one) {
    decide(one);
    running_.erase(one.place);
    start_requests();
}

void publisher::decide(delivery& one) {
    if (session_.was_refused_with_old_secrets(one)) return requeue(one.messages);
    const http_client::response& response = one.response;
    const bool is_accepted = response.is_success() || (response.status != 0 && session_.settings().pass_through_status);
    // A status proves that the server has the message, so a broken body matters only if it is needed.
    const bool is_whole = one.relay ? one.relay->error().empty() : response.failure == fault::none || !one.wants_response;
    if (!is_accepted || !is_whole) return decide_failure(one);
    note_success(one);
    if (one.wants_response) answer(one);
    conclude(one.messages, [](const sdk::send_call& call, std::uint32_t index) { call.done(index); });
}

void publisher::decide_failure(const delivery& failed) {
    const config& settings = session_.settings();
    const int status = failed.response.status;
    if (failed.relay) return decide_broken_stream(failed);
    if (failed.response.failure == fault::not_connected) return decide_unsent(failed);
    if (status == 0 || failed.response.is_success() || settings.pass_through_status) return decide_incomplete(failed);
    if (std::ranges::count(settings.reject_statuses, status) != 0) return decide_rejected(failed);
    if (status == 401 && builder_->selects_credentials(failed.first_message())) return decide_refused_own_login(failed);
    if (status == 401 || status == 407) return decide_refused_login(failed);
    if (settings.is_retryable(status)) return decide_unavailable(failed);
    if (status == 403 || status == 301 || status == 308) return decide_denied(failed);
    decide_rejected(failed);
}

void publisher::decide_broken_stream(const delivery& failed) {
    if (failed.relay->is_final() && !failed.messages.send->is_cancelled)
        conclude(failed.messages, refused_outcome(failed.relay->error()));
    else
        conclude(failed.messages, uncertain_outcome(failed.relay->error()));
}

// The host is the same for every message, so the rest of the batch would fail in the same way.
void publisher::decide_unsent(const delivery& failed) {
    if (failed.lacks_token()) return decide_refused_login(failed);
    withdraw(*failed.messages.send, retry_outcome(failed));
    conclude(failed.messages, retry_outcome(failed));
}

void publisher::decide_incomplete(const delivery& failed) {
    if (failed.response.failure == fault::too_large) return conclude(failed.messages, refused_outcome(describe_failure(failed)));
    if (failed.response.failure == fault::interrupted) note_failure(failed, false);
    conclude(failed.messages, uncertain_outcome(describe_failure(failed)));
}

void publisher::decide_refused_login(const delivery& failed) {
    const std::string reason = failed.response.status == 401 ? describe_with_remedy(failed) : describe_failure(failed);
    if (!is_proxied(failed)) {
        back_off(failed);
        report_disconnected(failed.response.status, reason);
    }
    return_unsent(failed, reason);
}

// The credentials came from the message, so other messages may succeed. A caller that waits is told that its request was refused.
void publisher::decide_refused_own_login(const delivery& failed) {
    const bool blames_message = has_callers_ || breaker_.is_singled_out(failed.first_id());
    if (blames_message) return conclude(failed.messages, refused_outcome(describe_failure(failed)));
    const std::string reason = describe_with_remedy(failed);
    note_failure(failed, false);
    report_disconnected(failed.response.status, reason);
    return_unsent(failed, reason);
}

// An unsent message does not count towards max_deliveries. A component that waits for the response needs the failure instead.
void publisher::return_unsent(const delivery& failed, std::string reason) const {
    if (has_callers_ || failed.wants_response)
        return conclude(failed.messages, retry_outcome(std::move(reason), failed.response.retry_after));
    failed.messages.send->unsent_reason = std::move(reason);
    conclude(failed.messages, keep_outcome);
}

// The server may forbid, or have moved, either everything or only what this message asks for.
void publisher::decide_denied(const delivery& failed) {
    const sdk::message_view message = failed.first_message();
    const bool blames_message = is_proxied(failed) || builder_->selects_credentials(message) || breaker_.is_singled_out(failed.first_id());
    if (blames_message) return conclude(failed.messages, refused_outcome(describe_failure(failed)));
    const bool has_own_target = builder_->selects_target(message);
    // A retry waits behind the backlog, whose responses show by then whether the server refuses every target.
    if (has_own_target && !breaker_.is_tripped() && breaker_.has_failed_before(failed.first_id()))
        return conclude(failed.messages, refused_outcome(describe_failure(failed)));
    note_failure(failed, !has_own_target && !has_callers_);
    const std::string reason = describe_with_remedy(failed);
    report_disconnected(failed.response.status, reason);
    conclude(failed.messages, retry_outcome(reason, failed.response.retry_after));
}

void publisher::decide_unavailable(const delivery& failed) {
    const int status = failed.response.status;
    const bool names_delay = failed.response.retry_after.count() > 0;
    const bool suggests_overload = status == 408 || status == 502 || status == 503 || status == 504 || status == 507;
    const bool is_throttled = is_proxied(failed) ? status == 429 && names_delay : status == 429 || names_delay;
    if (is_throttled)
        back_off(failed);
    else if (suggests_overload)
        note_failure(failed, false);
    if (status == 429) return return_unsent(failed, describe_failure(failed));
    conclude(failed.messages, retry_outcome(failed));
}

// Halving a rejected batch isolates the messages that are at fault.
void publisher::decide_rejected(const delivery& failed) {
    note_success(failed);
    const slice& messages = failed.messages;
    const int status = failed.response.status;
    const bool blames_content = status == 400 || status == 413 || status == 422;
    const std::uint32_t count = messages.end - messages.begin;
    if (!blames_content || count == 1) return conclude(messages, refused_outcome(describe_failure(failed)));
    const std::uint32_t middle = messages.begin + count / 2;
    requeue({messages.send, middle, messages.end});
    requeue({messages.send, messages.begin, middle});
}

void publisher::note_success(const delivery& finished) {
    breaker_.on_success(finished.number, finished.first_id());
    if (!outage_status_ || breaker_.is_tripped()) return;
    outage_status_.reset();
    host().connected();
}

// Unless the failure blames the server, only a series of them makes the output back off.
void publisher::note_failure(const delivery& failed, bool blames_server) {
    if (is_proxied(failed) || breaker_.is_singled_out(failed.first_id())) return;
    breaker_.on_failure(failed.first_id());
    if (blames_server || breaker_.has_long_streak() || breaker_.is_tripped()) back_off(failed);
}

void publisher::back_off(const delivery& failed) {
    const bool was_tripped = breaker_.is_tripped();
    breaker_.trip(failed.number, failed.response.retry_after);
    backoff_reason_ = describe_failure(failed);
    if (!was_tripped && breaker_.is_tripped()) host().warning("all requests back off until one succeeds: ", backoff_reason_);
}

void publisher::report_disconnected(int status, std::string_view reason) {
    if (outage_status_ == status || !breaker_.is_tripped()) return;
    outage_status_ = status;
    host().reconnecting(reason);
}

// A caller that chooses the target of its request must not be able to suspend the output for the other callers.
bool publisher::is_proxied(const delivery& request) const noexcept {
    return has_callers_ && builder_->selects_target(request.first_message());
}

void publisher::requeue(const slice& messages) {
    if (messages.send->is_cancelled)
        conclude(messages, keep_outcome);
    else
        waiting_.push_front(messages);
}

void publisher::answer(const delivery& one) {
    const sdk::send_call& call = *one.messages.send->call;
    const sdk::message_view request = call[one.messages.begin];
    sdk::metadata_block metadata = headers_.response_metadata(one.response, false);
    if (one.relay)
        net::add_value(metadata, keys::correlation_id, stream_id_of(request));
    else if (const auto id = request.metadata().get(keys::correlation_id); id && !metadata.view().get(keys::correlation_id))
        metadata.entry(*id);
    mqb_message response;
    mqb_message_copy(&call.raw().messages, request.index(), &response);
    response.payload = sdk::borrowed(one.response.body);
    response.metadata = metadata.buffer();
    call.answer(request.index(), response);
}

void publisher::cancel_send(std::uint64_t operation) {
    const auto is_named = [operation](const slice& one) { return one.send->id == operation; };
    std::vector<delivery*> affected;
    for (delivery& one : running_)
        if (is_named(one.messages)) affected.push_back(&one);
    const auto queued = std::ranges::find_if(waiting_, is_named);
    if (affected.empty() && queued == waiting_.end()) return;
    const std::shared_ptr<pending_send> send = affected.empty() ? queued->send : affected.front()->messages.send;
    send->is_cancelled = true;
    withdraw(*send, keep_outcome);
    for (delivery* one : affected) {
        if (one->relay) one->relay->cancel();
        session_.cancel(*one);
    }
}

// Sets the outcome of the messages of this send that have not been started.
void publisher::withdraw(const pending_send& send, const std::function<void(const sdk::send_call&, std::uint32_t)>& set_outcome) {
    const auto first = std::stable_partition(waiting_.begin(), waiting_.end(), [&](const slice& one) { return one.send.get() != &send; });
    const std::vector<slice> withdrawn(first, waiting_.end());
    waiting_.erase(first, waiting_.end());
    for (const slice& one : withdrawn) conclude(one, set_outcome);
}

void publisher::conclude(const slice& messages, const std::function<void(const sdk::send_call&, std::uint32_t)>& set_outcome) {
    pending_send& send = *messages.send;
    for (std::uint32_t index = messages.begin; index < messages.end; ++index) set_outcome(*send.call, index);
    send.undecided -= messages.end - messages.begin;
    if (send.undecided > 0) return;
    if (send.is_cancelled) return send.call.complete(sdk::status::cancelled);
    if (!send.unsent_reason.empty()) return send.call.complete(sdk::status::retry, send.unsent_reason);
    send.call.complete(sdk::status::done);
}

}  // namespace mqb::http
