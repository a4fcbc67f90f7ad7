// A place in a route, at any depth: an input, a step or an output. It counts messages and reports them to listeners.
#pragma once

#include "core/message.hpp"
#include "core/points/point_counts.hpp"

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::core {

class point;

// An input reports `left`. A step reports `entered`, and then `left`, `dropped` or `failed`; `skipped` precedes `left`.
// An output reports `entered`, and then `delivered`, `dropped` or `failed`.
enum class point_event_kind : std::uint8_t { entered, left, skipped, dropped, failed, delivered };

using point_event_kinds = std::uint8_t;
template <class... Kind>
[[nodiscard]] constexpr point_event_kinds kinds_of(Kind... kinds) noexcept {
    return static_cast<point_event_kinds>(((1U << static_cast<unsigned>(kinds)) | ...));
}
inline constexpr point_event_kinds all_point_events = 0x3f;

// Everything is borrowed for the call.
struct point_event {
    const point& where;
    point_event_kind kind;
    const message& subject;
    std::string_view reason = {};     // an error, or "filtered", "duplicate", "discarded" or "dead_lettered"; may contain secrets
    const message* before = nullptr;  // with `left` at a message_stage: the message as it entered
    bool continues = false;           // with `failed`: `on_error: pass` lets the message go on, so `left` follows
};

// Threads: the route's, its workers' and those that help with a stage, also at the same time. It must not block.
class point_listener {
public:
    virtual ~point_listener() = default;
    virtual void on_event(const point_event& event) noexcept = 0;
};

enum class point_role : std::uint8_t { input, step, output };

struct point_place {
    std::string path, name, type;
    point_role role = point_role::step;
    std::size_t index = 0;          // in route_points::all
    const point* parent = nullptr;  // the endpoint or step in whose configuration it is nested
    bool has_branches = false;      // an endpoint that contains others; it repeats their outcomes after they have reported them
};

// Threads: any.
class point : public point_place {
public:
    using listener_list = std::vector<std::shared_ptr<point_listener>>;
    static constexpr std::size_t max_listeners = 8;

    point(point_place place, const listener_list& listeners) : point_place(std::move(place)), listeners_(listeners) {}

    void add(const point_counts& more) noexcept;
    [[nodiscard]] point_counts counts() const noexcept;

    // Replaces the kinds that a listener gets. `listener` comes from route_points::add_listener. One thread at a time for each listener.
    void subscribe(std::size_t listener, point_event_kinds kinds) noexcept;
    [[nodiscard]] bool wants(point_event_kinds kinds) const noexcept {
        return (subscriptions_.load(std::memory_order_relaxed) & (kinds * std::uint64_t{0x0101010101010101})) != 0;
    }
    // These two do not count.
    void report(const point_event& event) const noexcept;
    void report_each(point_event_kind kind, const message_list& messages) const noexcept;

    // Each counts and reports a message that goes on unchanged, which cannot be seen from outside the step.
    void note_skipped(const message& subject) noexcept;
    void note_passed_failure(const message& subject, std::string_view reason) noexcept;

    // Set while the step is created, if it is a message_stage. The probes around it then leave the counting to it.
    std::atomic<bool> counts_itself{false};

private:
    const listener_list& listeners_;
    std::atomic<std::uint64_t> subscriptions_{0};  // a byte for each listener
    alignas(64) std::atomic<std::uint64_t> received_{0};
    std::atomic<std::uint64_t> passed_{0}, skipped_{0}, dropped_{0}, failed_{0};
};

}  // namespace mqb::core
