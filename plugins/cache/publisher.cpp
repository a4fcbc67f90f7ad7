#include "publisher.hpp"

#include <utility>

namespace mqb::cache {

using sdk::status;

publisher::publisher(const sdk::context& context, const config& settings)
    : publisher_middleware(context), processor_(host(), context.store_child(settings.store.path), settings, [this] { wake(); }) {}

status publisher::send(sdk::send_call& call) {
    call_ = call;
    is_cancelled_ = false;
    next_ = 0;
    inner_status_ = status::done;
    items_.clear();
    processor_.abandon();
    if (call.flushes()) start_send();
    const status result = advance();
    if (result == status::pending) pending_ = call.later();
    return result;
}

void publisher::cancel(std::uint64_t operation) {
    if (!pending_ || pending_.id() != operation) return;
    is_cancelled_ = true;
    processor_.cancel();
    if (inner_send_.is_running()) inner()->table->cancel(inner(), inner_send_.id());
}

void publisher::wake() {
    const status result = advance();
    if (result != status::pending) std::exchange(pending_, {}).complete(result);
}

status publisher::advance() try {
    while (!inner_send_.is_running()) {
        if (next_ == call_.size() || inner_status_ != status::done) return inner_status_;
        if (processor_.is_idle()) {
            if (is_cancelled_) return status::cancelled;
            processor_.begin(call_.raw().messages, next_, call_.size());
        }
        const status result = processor_.run(items_);
        if (is_cancelled_) processor_.cancel();
        if (result != status::done) return result;
        next_ += static_cast<std::uint32_t>(items_.size());
        remove_finished_items();
        if (is_cancelled_) {
            for (const item& current : items_) processor_.expect_retry(current);
            return status::cancelled;
        }
        if (!items_.empty()) start_send();
    }
    return status::pending;
} catch (const std::exception& error) { return call_.fail(status::rejected, sdk::join("cache: ", std::string_view(error.what()))); }

void publisher::remove_finished_items() {
    for (const item& current : items_) {
        if (current.result == verdict::fail) call_.refused(current.index, current.error);
        if (current.result != verdict::filter) continue;
        call_.done(current.index);
        call_.outcome(current.index).number = MQB_FILTERED;
    }
    std::erase_if(items_, [](const item& current) { return current.result != verdict::forward; });
}

void publisher::start_send() {
    messages_.clear();
    for (const item& current : items_) messages_.push_back(current.message());
    const auto count = static_cast<std::uint32_t>(messages_.size());
    outcomes_.assign(count, {});
    const auto on_response = [](mqb_send* raw, std::uint32_t index, const mqb_message* response) {
        const auto& self = sdk::outgoing<mqb_send>::from(*raw).owner<publisher>();
        if (index < self.items_.size()) self.call_.answer(self.items_[index].index, *response);
    };
    const auto on_completion = [](publisher& self, status completion) {
        self.finish_send(completion);
        self.wake();
    };
    mqb_send& request = inner_send_.raw();
    request.messages = mqb_list_of(messages_.data(), count, sizeof(mqb_message));
    request.outcomes = mqb_list_of(outcomes_.data(), count, sizeof(mqb_outcome));
    request.answer = call_.raw().answer != nullptr ? +on_response : nullptr;
    const status result = inner_send_.run([this](mqb_send* raw) { return inner()->table->send(inner(), raw); }, +on_completion, *this);
    if (result != status::pending) finish_send(result);
}

void publisher::finish_send(status result) {
    inner_status_ = result;
    inner_send_.explain_to(call_);
    for (std::uint32_t i = 0; i < outcomes_.size(); ++i) {
        call_.outcome(items_[i].index) = outcomes_[i];
        if (outcomes_[i].result == MQB_DONE) continue;
        if (const std::string& error = inner_send_.text(i); !error.empty()) call_.explain(items_[i].index, error);
        if (outcomes_[i].result == MQB_REFUSED) continue;
        processor_.expect_retry(items_[i]);
        next_ = call_.size();
    }
}

}  // namespace mqb::cache
