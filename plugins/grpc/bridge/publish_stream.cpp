#include "bridge/publish_stream.hpp"

namespace mqb::grpc::bridge {

void publication::respond(const publish_response& result) {
    if (is_answered()) return;
    response = result.serialize();
    std::exchange(stream, nullptr)->advance();
}

void publish_stream::add(topic* target, const bridge_message& message, std::string_view bytes) {
    const auto request = std::make_shared<publication>();
    request->stream = this;
    request->target = target;
    request->id = message.id;
    request->size = bytes.size();
    pending_.push_back(request);
    pending_bytes_ += request->size;
    last_target_ = target;
    if (target == nullptr) return request->refuse(sdk::join("no route serves the topic \"", printable(topic_name(message.topic)), '"'));
    request->deadline = std::chrono::steady_clock::now() + target->timeout;
    target->publish(request, bytes);
    advance();
}

void publish_stream::end_input(call_status status) {
    if (!final_status_) final_status_ = std::move(status);
    advance();
}

void publish_stream::advance() {
    constexpr std::size_t max_pending = 4096;
    constexpr std::size_t max_bytes = 8 << 20;
    while (!pending_.empty() && pending_.front()->is_answered()) {
        call_->send(pending_.front()->response);
        pending_bytes_ -= pending_.front()->size;
        pending_.pop_front();
    }
    if (final_status_ && pending_.empty()) {
        call_->finish(final_status_.value());
        if (on_end_) std::exchange(on_end_, nullptr)();
        return;
    }
    const bool waits_for_subscribers = last_target_ != nullptr && last_target_->subscribers.is_backlogged();
    if (waits_for_subscribers || pending_.size() >= max_pending || pending_bytes_ + call_->queued_bytes() >= max_bytes)
        call_->pause();
    else
        call_->resume();
}

// A response changes pending_, so the requests are collected first.
template <class Predicate>
void publish_stream::abandon_if(std::optional<std::string_view> reason, Predicate is_abandoned) {
    std::vector<std::shared_ptr<publication>> requests;
    for (const auto& request : pending_)
        if (!request->is_answered() && is_abandoned(*request)) requests.push_back(request);
    for (const auto& request : requests) {
        request->refuse(reason.value_or(request->reason_at_deadline));
        request->target->on_abandoned(*request);
    }
}

void publish_stream::abort() {
    abandon_if(std::nullopt, [](const publication& /*request*/) { return true; });
    end_input({});
}

void publish_stream::on_topic_removed(const topic& target) {
    if (last_target_ == &target) last_target_ = nullptr;
    abandon_if("the route has stopped", [&](const publication& request) { return request.target == &target; });
}

void publish_stream::tick(std::chrono::steady_clock::time_point now) {
    abandon_if(std::nullopt, [now](const publication& request) { return now >= request.deadline; });
    advance();
}

}  // namespace mqb::grpc::bridge
