#include "core/route/path/flusher.hpp"

#include <algorithm>

namespace mqb::core {

void flusher::add_target(publisher& output) {
    target& added = targets_.emplace_back();
    added.owner = this;
    added.to = &output;
    added.done = [](call& ended, status answer) noexcept {
        auto& flushed = static_cast<target&>(ended);
        flushed.owner->on_flushed(flushed, answer);
    };
}

void flusher::flush_new(std::size_t number) {
    if (targets_[number].is_new) flush(targets_[number]);
}

void flusher::flush(target& output) {
    if (output.pending) return;
    output.holds = output.is_new = false;
    output.texts.clear();
    output.pending = true;
    ++pending_;
    const status answer = output.to->send(output);
    if (answer != status::pending) on_flushed(output, answer);
}

void flusher::on_flushed(target& output, status answer) {
    output.pending = false;
    --pending_;
    output.answer = answer;
    if (answer == status::ok || answer == status::unsupported || answer == status::end) return;
    output.holds = true;
    if (answer != status::bad_config) return;
    const std::string_view text = output.texts.best(whole_call);
    context_.fail(path_ + ": " + std::string{text.empty() ? "cannot flush its buffered messages" : text});
}

void flusher::cancel() {
    for (target& output : targets_)
        if (output.pending) output.to->cancel(output);
}

boost::asio::awaitable<void> flusher::finish(const reconnecting_publisher* link) {
    constexpr std::uint64_t first_backoff_ns = 50'000'000;
    constexpr std::uint64_t max_backoff_ns = 1'000'000'000;
    const auto is_late = [this] { return context_.shutdown.is_late(); };
    const auto is_unfinished = [this, link](const target& output) {
        return output.holds && output.answer != status::bad_config && output.answer != status::rejected && was_reachable(output, link);
    };
    for (target& output : targets_) output.answer = status::pending;
    backoff pauses{first_backoff_ns, max_backoff_ns};
    while (!is_late() && std::ranges::any_of(targets_, is_unfinished)) {
        for (target& output : targets_)
            if (is_unfinished(output)) flush(output);
        while (!context_.shutdown.is_too_late() && is_pending()) co_await context_.waiter.next_events();
        if (is_late() || std::ranges::none_of(targets_, is_unfinished)) break;
        co_await context_.waiter.sleep_until(later(context_.clock->now_steady(), pauses.next()), is_late);
    }
    for (const target& output : targets_)
        if (output.holds && !output.pending) report_unflushed(output, link);
}

// Most publishers buffer nothing, so an outage at the end is no failure by itself.
bool flusher::was_reachable(const target& output, const reconnecting_publisher* link) const {
    if (output.answer != status::cancelled) return true;
    return context_.links.are_connected() && (link == nullptr || link->is_connected());
}

void flusher::report_unflushed(const target& output, const reconnecting_publisher* link) {
    const bool was_asked = output.answer != status::pending;
    const std::string reason = was_asked ? explanation_of(output, output.answer) : "the shutdown timeout expired";
    const std::string text = "could not flush its buffered messages: " + reason;
    if (was_asked && was_reachable(output, link))
        context_.fail(path_ + ": " + text);
    else
        context_.warn(path_, text);
}

}  // namespace mqb::core
