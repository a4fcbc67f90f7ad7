// Keeps waiting messages in the waiting_store, and is their source when they are due.
#pragma once

#include "core/ledger/ledger.hpp"
#include "core/waiting/shelf.hpp"
#include "core/waiting/store_client.hpp"

#include <unordered_set>

namespace mqb::core {

// Due messages have a ledger of their own, so that they are retried, dead-lettered and counted like those of the input.
class stored_shelf final : public shelf {
public:
    // `policy` is that of the input's ledger.
    stored_shelf(route_context& context, std::unique_ptr<waiting_store> store, held_batches& source, failure_policy policy);

    [[nodiscard]] bool blocks(const batch_place& place, const message& subject, std::uint64_t key) const override;
    void put(const batch_place& place, const message& subject, waiting_message waiting) override;
    [[nodiscard]] std::optional<due_batch> take_due() override;
    [[nodiscard]] bool owns(void* batch) const override { return lent_.contains(batch); }
    [[nodiscard]] std::uint64_t first_failed_at(const batch_place& place) const override;
    void settle(settle_call& request) override { std::ignore = book_->settle(request); }
    void free_batch(void* batch) override;

    [[nodiscard]] bool may_block() const noexcept { return client_.has_keys() || !lent_.empty(); }
    // Another host may have stored keys of a lane that is new to this one.
    void note_lanes(const message_list& received);
    void forget_lanes() {
        if (client_.is_shared()) known_lanes_.clear();
    }

    [[nodiscard]] ledger& book() const noexcept { return *book_; }
    [[nodiscard]] store_client& client() noexcept { return client_; }

private:
    class claims;

    route_context& context_;
    store_client client_;
    std::unique_ptr<ledger> book_;
    std::unordered_set<void*> lent_;
    std::unordered_set<std::uint64_t> known_lanes_;
};

}  // namespace mqb::core
