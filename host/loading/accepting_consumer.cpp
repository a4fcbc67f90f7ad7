#include "host/loading/accepting_consumer.hpp"

#include <algorithm>
#include <new>
#include <utility>

namespace mqb::loading {

accepting_consumer::accepting_consumer(std::unique_ptr<core::consumer> plugin, const core::instance_context& context)
    : log_(context.log), route_(context.route), path_(context.path), plugin_(std::move(plugin)), membership_(context.links, *this) {}

void accepting_consumer::settle_copy::assign(const core::settle_call& original) {
    own_entries.clear();
    for (std::uint32_t i = 0; i < original.entries.count; ++i) {
        core::settle_entry& entry = own_entries.emplace_back(original.entries.copy(i));
        if (entry.reply != nullptr) entry.reply = &replies.emplace_back(*entry.reply).get();
        const std::string_view reason = entry.reason;
        if (!reason.empty() && (reasons.empty() || reasons.back() != reason)) reasons.emplace_back(reason);
        entry.reason.data = reason.empty() ? nullptr : reasons.back().data();
    }
    own_outcomes.assign(original.outcomes.count, core::outcome{});
    batch = original.batch;
    entries = std::span<const core::settle_entry>{own_entries};
    outcomes = std::span<core::outcome>{own_outcomes};
}

void accepting_consumer::settle_copy::release() noexcept {
    now = stage::unused;
    texts.clear();
    reasons.clear();
    replies.clear();
}

accepting_consumer::settle_copy& accepting_consumer::copy_of(const core::settle_call& original) {
    const auto unused = std::ranges::find_if(copies_, [](const auto& copy) { return copy->now == settle_copy::stage::unused; });
    settle_copy& copy = unused != copies_.end() ? **unused : *copies_.emplace_back(std::make_unique<settle_copy>());
    copy.assign(original);
    copy.owner = this;
    copy.done = [](core::call& ended, core::status answer) noexcept {
        auto& self = static_cast<settle_copy&>(ended);
        self.owner->on_settled(self, answer);
    };
    copy.now = settle_copy::stage::starting;
    return copy;
}

core::status accepting_consumer::settle(core::settle_call& request) {
    settle_copy* copy = nullptr;
    try {
        copy = &copy_of(request);
    } catch (const std::bad_alloc&) { return core::status::retry; }
    const core::status answer = plugin_->settle(*copy);
    if (answer == core::status::pending) {
        copy->now = settle_copy::stage::pending;
        ++pending_;
        for (std::uint32_t i = 0; i < request.outcomes.count; ++i) request.outcomes[i].set(core::settle_result::ok);
        return core::status::ok;
    }
    for (std::uint32_t i = 0; i < request.outcomes.count; ++i) request.outcomes[i] = copy->own_outcomes[i];
    std::swap(request.texts, copy->texts);
    copy->release();
    return answer;
}

// What was not accepted comes again from the source.
void accepting_consumer::on_settled(settle_copy& copy, core::status answer) noexcept {
    const auto is_accepted = [](const core::outcome& result) { return result.settled() == core::settle_result::ok; };
    if (answer != core::status::ok || !std::ranges::all_of(copy.own_outcomes, is_accepted))
        log_.write(core::log_level::warning, route_, path_, "a settlement was not accepted");
    copy.release();
    --pending_;
    if (std::exchange(copy.frees_batch, false)) free_batch(copy.batch);
    if (pending_ != 0 || closing_ == nullptr) return;
    core::call& request = *std::exchange(closing_, nullptr);
    if (const core::status closed = plugin_->close(request); closed != core::status::pending) request.done(request, closed);
}

void accepting_consumer::free_batch(void* batch) {
    const auto waiting = std::ranges::find_if(
        copies_, [batch](const auto& copy) { return copy->now == settle_copy::stage::pending && copy->batch == batch; });
    if (waiting == copies_.end())
        plugin_->free_batch(batch);
    else
        (*waiting)->frees_batch = true;
}

void accepting_consumer::give_up() {
    for (const std::unique_ptr<settle_copy>& copy : copies_)
        if (copy->now == settle_copy::stage::pending) plugin_->cancel(*copy);
}

core::status accepting_consumer::close(core::call& request) {
    if (pending_ == 0) return plugin_->close(request);
    closing_ = &request;
    give_up();
    return core::status::pending;
}

}  // namespace mqb::loading
