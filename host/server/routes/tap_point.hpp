// Copies bounded samples of a route's messages for `mqbridge tap` and the live page.
#pragma once

#include "core/message.hpp"
#include "core/points/route_points.hpp"

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

namespace mqb::host {

struct sampled_message {
    std::array<std::uint8_t, 16> id{};
    std::uint64_t size = 0;              // of the whole payload
    std::optional<std::string> payload;  // its beginning; none for a null payload
    std::string metadata;                // the beginning of the block
};

// `after` and `both` include what `dropped` shows: the dropped and the failed messages.
enum class tap_view : std::uint8_t { after, before, both, dropped };

struct tap_order {
    std::string at;  // a path or a name; empty: behind the input's steps, or every point for `dropped`
    tap_view view = tap_view::after;
    std::size_t max_messages = 0;  // between two calls of `take`
    std::size_t max_bytes = 0;     // of each payload

    bool operator==(const tap_order&) const = default;
};
using tap_orders = std::map<std::uint64_t, tap_order>;  // by the number of the tap

struct tap_sample {
    sampled_message message;
    std::string point = {};  // empty behind the input's steps
    core::point_event_kind kind = core::point_event_kind::left;
    std::string reason = {};
    std::optional<sampled_message> before = {};
};

struct tap_batch {
    std::vector<tap_sample> samples;
    bool is_incomplete = false;  // a limit was reached, so later messages were not copied
};
using tap_batches = std::map<std::uint64_t, tap_batch>;

// A full sampler subscribes to nothing, so a route copies no more than its viewers take. They hold the lock only to move samples.
//
// Threads: any.
class tap_point final : public core::point_listener {
public:
    // Moves all taps to a new run, before it starts. That run must keep this object alive.
    void observe(const std::shared_ptr<core::route_points>& points);
    // Null without a run.
    [[nodiscard]] std::shared_ptr<core::route_points> points();

    void attach(std::uint64_t tap, tap_order order);
    [[nodiscard]] tap_batch take(std::uint64_t tap);
    void detach(std::uint64_t tap);

    // For a route in another process. The host sends its `demand`, the child calls `supply`, and the host relays the result.
    [[nodiscard]] tap_orders demand();
    [[nodiscard]] tap_batches supply(const tap_orders& orders);
    void relay(tap_batches batches);

    // The messages have passed the input's steps.
    void offer(const core::message_list& messages) noexcept;
    void on_event(const core::point_event& event) noexcept override;

private:
    struct sampler {
        [[nodiscard]] bool is_full() const noexcept;
        [[nodiscard]] bool wants_offers() const noexcept;
        [[nodiscard]] core::point_event_kinds kinds_at(const core::point& where) const noexcept;
        void add(tap_sample sample);
        void add(const core::point_event& event);
        void keep_entered(const core::message& subject);
        [[nodiscard]] std::optional<sampled_message> take_entered(const core::message& subject);
        [[nodiscard]] std::optional<sampled_message> whole_of(const core::message& part);
        [[nodiscard]] tap_batch take();

        tap_order order;
        const core::point* place = nullptr;  // of `order.at` in the current run; only compared
        tap_batch batch = {};
        std::size_t bytes = 0;
        std::vector<sampled_message> entered = {};  // for `both`: the messages that are inside the step
        bool has_seen_entry = false;                // since it was last full
        std::optional<sampled_message> whole = {};  // the message whose parts are leaving the step
        std::uint64_t next_part = 0;
    };

    // With the lock.
    void update_subscriptions() noexcept;

    std::atomic<bool> wants_offers_{false};
    std::mutex mutex_;  // guards what follows
    std::map<std::uint64_t, sampler> samplers_;
    std::weak_ptr<core::route_points> points_;
    std::size_t listener_ = 0;
};

}  // namespace mqb::host
