// Limits the messages that an input has handed to its route while their acknowledgement is not yet stored.
#pragma once

#include <mqb/sdk/context.hpp>

namespace mqb::support {

// Whether waiting for each response would limit the rate.
inline bool is_distant(std::chrono::duration<double> round_trip) noexcept { return round_trip >= std::chrono::milliseconds(2); }

// A crash may duplicate batch_size × (send_window + 2) messages. A plugin is not told the send window, so this assumes the default
// for a distant server and the smallest one otherwise.
class duplicate_bound {
public:
    explicit duplicate_bound(const sdk::context& context) noexcept : batch_size_(context.batch_messages()) {}

    bool allows_batch(std::size_t unacknowledged, bool is_server_distant) const noexcept {
        const std::size_t send_window = is_server_distant ? 8 : 1;
        return unacknowledged <= batch_size_ * (send_window + 1);
    }

private:
    std::size_t batch_size_;
};

}  // namespace mqb::support
