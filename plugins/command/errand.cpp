#include "errand.hpp"

#include <mqb/sdk/thread.hpp>

#include <utility>

namespace mqb::command {

errand::errand(const sdk::context& context, const config& settings, std::function<void()> on_finished)
    : host_(context.host()), on_finished_(std::move(on_finished)),
      supervisor_(launch(context, settings, role::step, [this] { return is_stopping_.load(); })) {}

errand::~errand() {
    ignore();
    if (is_idle()) return;
    is_stopping_ = true;
    thread_.join();
}

void errand::start(std::span<const mqb_message> messages) {
    const auto first = supervisor_.next_batch(messages);
    batch_.assign(first.begin(), first.end());
    bytes_.clear();
    for (const mqb_message& message : batch_) bytes_.append(sdk::view(message.payload)).append(sdk::view(message.metadata));
    const std::uint8_t* copy = sdk::bytes_of(std::string_view(bytes_)).data();
    for (mqb_message& message : batch_) {
        for (mqb_buffer* buffer : {&message.payload, &message.metadata}) {
            if (buffer->data) buffer->data = copy;
            buffer->owner = nullptr;
            copy += buffer->size;
        }
    }
    is_finished_ = false;
    thread_ = sdk::start_thread([this] { run(); });
}

void errand::run() {
    try {
        supervisor_.start();
        if (!batch_.empty()) report_.results = supervisor_.exchange(batch_);
    } catch (const std::exception& error) {
        const auto* failure = dynamic_cast<const sdk::failure*>(&error);
        report_.answer = failure && failure->answer == sdk::status::bad_config ? sdk::status::bad_config : sdk::status::retry;
        report_.error = error.what();
    }
    const auto on_bell = [](void* context, bool /*on_time*/) {
        auto& self = *static_cast<errand*>(context);
        {
            const std::lock_guard ringing(self.mutex_);
            self.is_ringing_ = false;
        }
        self.on_finished_();
    };
    const std::lock_guard lock(mutex_);
    is_finished_ = true;
    if (is_awaited_ && !is_ringing_) is_ringing_ = bell_.start(host_, 0, on_bell, this);
}

bool errand::await() {
    const std::lock_guard lock(mutex_);
    is_awaited_ = !is_finished_;
    return is_awaited_;
}

void errand::ignore() {
    const std::lock_guard lock(mutex_);
    is_awaited_ = false;
}

errand::report errand::take() {
    thread_.join();
    return std::exchange(report_, {});
}

}  // namespace mqb::command
