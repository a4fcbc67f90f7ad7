// A batch_pool whose memory an idle consumer can free.
#pragma once

#include <mqb/sdk/batch_pool.hpp>

#include <cstddef>
#include <memory>

namespace mqb::sdk {

// Every batch leaves through `give` and returns through `recycle`, so the pool is replaced only while the host has none.
// Threads: one at a time.
template <class Extra = void>
class trimmed_batch_pool {
public:
    open_batch<Extra> open() {
        if (!pool_) pool_ = std::make_unique<batch_pool<Extra>>();
        return pool_->open();
    }
    status give(open_batch<Extra>& filled, const receive_call& call) {
        if (filled->size() > 0) ++outstanding_;
        given_bytes_ += filled->payload_bytes() + filled->size() * sizeof(mqb_message);
        return filled.give(call);
    }
    static auto* of(void* raw) noexcept { return batch_pool<Extra>::of(raw); }
    static auto* of(const settle_call& call) noexcept { return batch_pool<Extra>::of(call); }
    void recycle(void* raw) {
        batch_pool<Extra>::recycle(raw);
        --outstanding_;
    }

    bool has_outstanding() const noexcept { return outstanding_ != 0; }
    // Call when the source has nothing and no batch is open.
    void trim() noexcept {
        if (outstanding_ != 0 || given_bytes_ <= max_idle_bytes) return;
        pool_.reset();
        given_bytes_ = 0;
    }

private:
    static constexpr std::size_t max_idle_bytes = 16 << 10;

    std::unique_ptr<batch_pool<Extra>> pool_;
    std::size_t outstanding_ = 0;
    std::size_t given_bytes_ = 0;  // since the pool was made
};

}  // namespace mqb::sdk
