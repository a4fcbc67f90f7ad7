// What has happened to one message so far. It copies what it needs, because the journal's thread reads it too.
#pragma once

#include "host/server/tracing/route_map.hpp"
#include "host/server/tracing/source_positions.hpp"

namespace mqb::host {

using trail_id = std::array<std::uint8_t, 16>;

struct trail {
    struct destination {
        const traced_point* point = nullptr;
        std::string rendered;  // empty: the point's own address
        std::uint32_t delivered = 0;
        std::uint32_t failed = 0;

        [[nodiscard]] const std::string& address() const noexcept { return rendered.empty() ? point->address : rendered; }
        bool operator==(const destination&) const = default;
    };

    // Reuses the memory of an earlier message.
    void start(const core::message& message, const source_positions& positions);
    void add_decision(const traced_point& point, bool has_failed);
    void add_passed_failure(const traced_point& point);
    void add_send(const traced_point& point, std::string_view rendered, bool has_failed);
    // As far as the points show them. The attempts of its parts do not count.
    [[nodiscard]] std::uint32_t attempts(bool is_delivered) const noexcept;

    trail_id id{};
    std::array<const void*, 2> buffers{};  // its payload and metadata, as the route got them; only compared
    std::string sender_id;
    std::string correlation_id;
    std::string key;
    std::string position;  // a metadata block
    std::uint32_t delivery_count = 0;
    const traced_point* dropped_at = nullptr;
    const traced_point* failed_at = nullptr;
    std::uint32_t failures = 0;                        // in a row, at failed_at
    std::vector<const traced_point*> passed_failures;  // steps with `on_error: pass`
    std::vector<destination> destinations;
    std::vector<trail_id> parts;  // those in the trail_index
    bool is_split = false;
    bool has_shared_id = false;
    bool is_open = false;
    bool has_news = false;  // since it was last written to the journal
};

}  // namespace mqb::host
