// Lets a host follow each message from its receipt to its final outcome.
#pragma once

#include "core/ledger/ledger_batch.hpp"

namespace mqb::core {

// Threads: the route's coroutine. No function may block.
class ledger_watcher {
public:
    virtual ~ledger_watcher() = default;

    // Returns the messages for the route, which may differ in their metadata. They stay valid until on_released.
    [[nodiscard]] virtual message_list on_received(const ledger_batch& batch) = 0;
    virtual void on_final(const ledger_batch& batch, std::uint32_t first, std::uint32_t count) = 0;
    virtual void on_released(const ledger_batch& batch) = 0;
};

}  // namespace mqb::core
