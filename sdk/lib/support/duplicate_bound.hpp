// Limits the messages that an input has handed to its route while their acknowledgement is not yet stored.
#pragma once

#include <mqb/sdk/route_settings.hpp>

namespace mqb::support {

// A crash may duplicate batch_size × (send_window + 2) messages.
class duplicate_bound {
public:
    explicit duplicate_bound(const sdk::context& context) noexcept
        : max_before_batch_(std::size_t{context.batch_messages()} * (sdk::send_window_of(context) + 1)) {}

    bool allows_batch(std::size_t unacknowledged) const noexcept { return unacknowledged <= max_before_batch_; }

private:
    std::size_t max_before_batch_;
};

}  // namespace mqb::support
