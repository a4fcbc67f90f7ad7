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

}  // namespace

publisher::publisher(const sdk::context& made, const config& with)
    : sdk::publisher(made), session_(made.host(), with, [this](http_client::clock::time_point /*now*/) { start_requests(); }),
      builder_(made.host(), session_.settings()),
      stream_target_(with.stream_response_to ? made.publisher_child(with.stream_response_to.path) : nullptr) {}

sdk::promises publisher::promise(const config& with) {
    sdk::promises all;
    all.concurrent();
    if (with.returns_responses()) all.responds();
    return with.batch_concurrency == 1 ? all.ordered() : all;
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
    while (!waiting_.empty() && running_.size() < session_.settings().batch_concurrency && http_client::clock::now() >= not_before_)
        start_request();
}

void publisher::start_request() {
    const config& with = session_.settings();
    delivery& one = running_.emplace_back(*this);
    one.place = std::prev(running_.end());
    one.messages = waiting_.front();
    const sdk::send_call& call = *one.messages.send->call;
    bool is_built = false;
    try {
        one.messages.end = builder_.build(call, one.messages.begin, one.messages.end, one.request, one.body);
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
    session_.start(one);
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
    sdk::metadata_block metadata = stream_metadata(response_metadata(response, true).view(), id, *format);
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
    const http_client::response& response = one.response;
    const bool is_accepted = response.is_success() || (response.status != 0 && session_.settings().pass_through_status);
    // A status proves that the server has the message, so a broken body matters only if it is needed.
    const bool is_whole = one.relay ? one.relay->error().empty() : response.failure == fault::none || !one.wants_response;
    if (!is_accepted || !is_whole) return decide_failure(one);
    if (one.wants_response) answer(one);
    conclude(one.messages, [](const sdk::send_call& call, std::uint32_t index) { call.done(index); });
}

void publisher::decide_failure(delivery& one) {
    const http_client::response& response = one.response;
    const config& with = session_.settings();
    const slice messages = one.messages;
    const std::string text = one.relay ? one.relay->error() : describe_failure(one);
    const auto delay = static_cast<std::uint64_t>(std::chrono::nanoseconds(response.retry_after).count());
    const auto retry = [&](const sdk::send_call& call, std::uint32_t index) { call.again(index, text, delay); };
    const auto refuse = [&](const sdk::send_call& call, std::uint32_t index) { call.refused(index, text); };
    const auto doubt = [&](const sdk::send_call& call, std::uint32_t index) { call.uncertain(index, text); };
    if (one.relay) return one.relay->is_final() && !messages.send->is_cancelled ? conclude(messages, refuse) : conclude(messages, doubt);
    // The host is the same for every message, so the rest of the batch would fail in the same way.
    if (response.failure == fault::not_connected) return withdraw(*messages.send, retry), conclude(messages, retry);
    if (response.status == 0 || response.is_success() || with.pass_through_status)
        return response.failure == fault::too_large ? conclude(messages, refuse) : conclude(messages, doubt);
    if (response.status == 429) not_before_ = std::max(not_before_, http_client::clock::now() + response.retry_after);
    if (with.is_retryable(response.status)) return conclude(messages, retry);
    const bool blames_content = response.status == 400 || response.status == 413 || response.status == 422;
    if (!blames_content || messages.end - messages.begin == 1) return conclude(messages, refuse);
    if (messages.send->is_cancelled) return conclude(messages, keep_outcome);
    // Halving a rejected batch isolates the messages that are at fault.
    const std::uint32_t middle = messages.begin + (messages.end - messages.begin) / 2;
    waiting_.push_front({messages.send, middle, messages.end});
    waiting_.push_front({messages.send, messages.begin, middle});
}

void publisher::answer(const delivery& one) const {
    const sdk::send_call& call = *one.messages.send->call;
    const sdk::message_view request = call[one.messages.begin];
    sdk::metadata_block metadata = response_metadata(one.response, false);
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
    if (send.undecided == 0) send.call.complete(send.is_cancelled ? sdk::status::cancelled : sdk::status::done);
}

}  // namespace mqb::http
