// Finds the trail of a message at any point of its route, without marking the message.
//
// A message is found by its id, and a part by the id that base::part_id gives it. While several messages in flight have the same id, they
// are found only by a buffer that no step has replaced. The index never guesses.
#pragma once

#include "host/server/tracing/trail.hpp"

#include <unordered_map>

namespace mqb::host {

// Not thread-safe. A trail stays at its address until it is removed.
class trail_index {
public:
    void add(trail& added);
    void remove(trail& removed);
    // Null if it is unknown.
    [[nodiscard]] trail* find(const core::message& message) const;
    [[nodiscard]] bool is_shared(const trail_id& id) const;

    // For a message that enters a step which may split it, and for one that leaves such a step.
    void expect_first_part(const core::message& whole);
    void expect_next_part(const core::message& part);

private:
    struct id_hash {
        std::size_t operator()(const trail_id& id) const noexcept;
    };
    struct holders {
        trail* only = nullptr;  // null from the second one on
        std::size_t count = 0;
    };
    struct part_origin {
        trail* source = nullptr;
        trail_id whole{};
        std::uint64_t number = 0;
    };

    using id_map = std::unordered_map<trail_id, holders, id_hash>;

    [[nodiscard]] holders& holders_of(const trail_id& id);
    void add_buffers(trail& twin);
    void expect_part(const part_origin& origin);

    id_map by_id_;
    std::vector<id_map::node_type> spare_nodes_;  // so that a message needs no allocation
    std::unordered_map<const void*, holders> by_buffer_;
    std::unordered_map<trail_id, part_origin, id_hash> parts_;
};

}  // namespace mqb::host
