// partition_send: a send whose messages go to partitions one by one. It ends when each is in its own, or was turned away.
#pragma once

#include "../channel/admission.hpp"

namespace mqb::memory {

class partition_send final : public admission {
public:
    // turned_away: of each message, whether it has its outcome already; `entering`: how many have not.
    partition_send(const sdk::send_call& call, std::vector<bool> turned_away, std::uint32_t entering)
        : admission(call, entering), turned_away_(std::move(turned_away)) {}

    void tell_entered(const sdk::send_call& call) const override {
        for (std::uint32_t i = 0; i < call.size(); ++i)
            if (!turned_away_[i]) call.done(i);
    }
    // What is in its partition stays there and is done; what never was is unsent.
    void tell_ended(const sdk::send_call& call, const std::vector<bool>& unread, std::string_view) const override {
        for (std::uint32_t i = 0; i < call.size(); ++i)
            if (!turned_away_[i] && !unread[i]) call.done(i);
    }

private:
    const std::vector<bool> turned_away_;
};

}  // namespace mqb::memory
