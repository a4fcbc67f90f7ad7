#include "stateful/input_middleware.hpp"

#include <utility>

namespace mqb::stateful {

using sdk::status;

status input_middleware::receive(sdk::receive_call& call) {
    is_cancelled_ = false;
    const status result = try_advance(call);
    if (result == status::pending) outer_ = call.later();
    return result;
}

void input_middleware::cancel(std::uint64_t operation) {
    if (!outer_ || outer_.id() != operation) return;
    is_cancelled_ = true;
    wake_at(0);
}

void input_middleware::fail(std::string_view error) {
    if (!has_failed()) error_ = sdk::join(name_, ": ", error);
}

status input_middleware::try_advance(const sdk::receive_call& call) {
    try {
        if (!has_failed()) return advance(call);
    } catch (const std::exception& error) { fail(error.what()); }
    if (!is_reading()) return call.fail(status::rejected, error_);
    cancel_read();
    return status::pending;
}

void input_middleware::wake() {
    if (!outer_) return;
    const status result = try_advance(*outer_);
    if (result != status::pending) std::exchange(outer_, {}).complete(result);
}

// A timer that is due too late is cancelled. Its completion runs advance(), which then sets the next one.
void input_middleware::wake_at(std::uint64_t steady_ns) {
    if (timer_due_) {
        if (*timer_due_ > steady_ns) timer_.cancel(host());
        return;
    }
    const auto on_timer = [](void* context, bool /*on_time*/) {
        auto& self = *static_cast<input_middleware*>(context);
        self.timer_due_.reset();
        self.wake();
    };
    if (timer_.start(host(), steady_ns, on_timer, this)) timer_due_ = steady_ns;
}

void input_middleware::start_read(const sdk::receive_call& call) {
    mqb_receive& request = read_.raw();
    request.max_messages = call.max_messages();
    request.max_bytes = call.max_bytes();
    request.drain = call.raw().drain;
    request.messages = mqb_list_of(nullptr, 0, sizeof(mqb_message));
    request.batch = nullptr;
    const auto on_completion = [](input_middleware& self, status completion) {
        try {
            self.finish_read(completion);
        } catch (const std::exception& error) { self.fail(error.what()); }
        self.wake();
    };
    const status result = read_.run([this](mqb_receive* raw) { return inner()->table->receive(inner(), raw); }, +on_completion, *this);
    if (result != status::pending) finish_read(result);
}

void input_middleware::finish_read(status result) {
    const bool was_cancelled = std::exchange(has_cancelled_read_, false) && result == status::cancelled;
    if (result == status::done && read_.raw().batch != nullptr)
        on_batch(read_.raw().batch, read_.raw().messages);
    else if (!was_cancelled)
        read_status_ = result;
}

void input_middleware::cancel_read() {
    if (!is_reading()) return;
    has_cancelled_read_ = true;
    inner()->table->cancel(inner(), read_.id());
}

std::optional<status> input_middleware::take_read_status(const sdk::receive_call& call) {
    if (read_status_) read_.explain_to(call);
    if (read_status_ == status::done) call.nothing_now();
    return std::exchange(read_status_, std::nullopt);
}

void input_middleware::settle_messages(void* batch, const std::vector<settlement>& settlements) {
    const auto count = static_cast<std::uint32_t>(settlements.size());
    if (count == 0) return;
    std::vector<mqb_entry> entries(count);
    std::vector<mqb_outcome> outcomes(count);
    for (std::uint32_t i = 0; i < count; ++i) {
        entries[i].index = settlements[i].index;
        entries[i].disposition = settlements[i].disposition;
        entries[i].delay_ns = settlements[i].delay_ns;
        entries[i].reason = sdk::text_of(settlements[i].reason);
    }
    settle_inner(batch, mqb_list_of(entries.data(), count, sizeof(mqb_entry)), mqb_list_of(outcomes.data(), count, sizeof(mqb_outcome)));
}

}  // namespace mqb::stateful
