// Flushes publishers. A flush is an empty send, at which a publisher writes the messages that it has buffered.
#pragma once

#include "core/reconnect/reconnecting_publisher.hpp"
#include "core/route/path/flight.hpp"
#include "core/route/route_context.hpp"

#include <deque>

namespace mqb::core {

// A publisher may buffer messages that it has reported as done. They are acknowledged already, so a failed last flush may lose them.
//
// Invariants:
//   - Each target has at most one flush in flight.
//   - A target `holds` from the start or the end of any send until the start of a flush, and again if that flush fails.
//   - `finish` reports every target that still holds.
class flusher {
public:
    // `path` names the targets in messages.
    flusher(route_context& context, std::string path) : context_(context), path_(std::move(path)) {}

    // Targets are numbered in this order.
    void add_target(publisher& output);
    void note_send_started(std::size_t number) noexcept { targets_[number].holds = targets_[number].is_new = true; }
    void note_send_ended(std::size_t number) noexcept { targets_[number].holds = true; }

    // Flushes the target if a send has started since its last flush.
    void flush_new(std::size_t number);
    // The last flush. It is repeated until it works, can never work, or the shutdown is late. `link` may be null; if it or a nested
    // endpoint is disconnected, a cancelled flush is only a warning.
    boost::asio::awaitable<void> finish(const reconnecting_publisher* link);
    void cancel();
    [[nodiscard]] bool is_pending() const noexcept { return pending_ != 0; }

private:
    struct target : flushing {
        flusher* owner = nullptr;
    };

    void flush(target& output);
    void on_flushed(target& output, status answer);
    [[nodiscard]] bool was_reachable(const target& output, const reconnecting_publisher* link) const;
    void report_unflushed(const target& output, const reconnecting_publisher* link);

    route_context& context_;
    const std::string path_;
    std::deque<target> targets_;
    std::uint32_t pending_ = 0;
};

}  // namespace mqb::core
