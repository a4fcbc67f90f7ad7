// The requests that an output has refused to repeat because their `expiry` had passed.
#pragma once

#include "core/message.hpp"

#include <set>

namespace mqb::core {

// An outcome cannot carry this fact, because the flags of the host do not pass the steps of plugins. Used by one route.
class expired_requests {
public:
    using message_id = decltype(message::id);

    void add(const message_id& id) {
        // Nobody takes the id of a request whose failure a step has handled.
        if (ids_.size() == max_ids) ids_.clear();
        ids_.insert(id);
    }
    [[nodiscard]] bool take(const message_id& id) { return ids_.erase(id) != 0; }

private:
    static constexpr std::size_t max_ids = 65536;

    std::set<message_id> ids_;
};

}  // namespace mqb::core
