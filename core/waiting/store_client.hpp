// Makes the calls of one route to its waiting_store, and knows which keys wait there.
#pragma once

#include "core/route/route_context.hpp"
#include "core/waiting/held_batches.hpp"
#include "core/waiting_store.hpp"

#include <boost/unordered/unordered_flat_set.hpp>

#include <deque>

namespace mqb::core {

// One call is in flight at a time, and takes everything that has gathered. A failed call is repeated at the next tick.
//
// Invariants:
//   - Messages are stored in the order of `add`, and each is acknowledged only after that.
//   - Once the keys are loaded, `has_key` is true for every key that this route has stored or is about to store. It may be true for
//     others, which costs a detour through the store and never the order.
class store_client {
public:
    store_client(route_context& context, std::unique_ptr<waiting_store> store, held_batches& source);

    [[nodiscard]] bool is_shared() const noexcept { return store_->is_shared(); }
    void load_keys();
    [[nodiscard]] bool knows_keys() const noexcept { return !wants_keys_ && running_ != operation::load_keys; }
    [[nodiscard]] bool has_keys() const noexcept { return !keys_.empty(); }
    [[nodiscard]] bool has_key(std::uint64_t key) const { return keys_.contains(key); }

    void add(const batch_place& origin, waiting_message waiting);
    // The changes of one queue.
    void finish(std::span<waiting_change> changes);
    // Returns what the last call has claimed. If that is nothing, it asks the store when a poll is due.
    [[nodiscard]] std::vector<waiting_message> take_claimed();

    [[nodiscard]] std::size_t unstored() const noexcept { return origins_.size(); }
    // Why messages cannot be stored; empty if they can.
    [[nodiscard]] const std::string& obstacle() const noexcept { return obstacle_; }
    [[nodiscard]] bool is_writing() const noexcept { return !origins_.empty() || !changes_.empty() || !finishing_.empty(); }
    // Nothing is stored, or nothing is due and the route does not wait for that.
    [[nodiscard]] bool is_exhausted() const noexcept;

    // The route has no flights any more. What is left is written, until a call fails.
    void wind_down();
    void give_up();
    [[nodiscard]] bool is_at_rest() const noexcept {
        return running_ == operation::none && !is_writing() && !tick_.is_pending() && !next_call_.is_posted();
    }

private:
    enum class operation : std::uint8_t { none, load_keys, finish, add, take_due };
    template <class Call>
    struct own_call : Call {
        store_client* owner = nullptr;
    };

    template <class Call>
    void start(operation what, own_call<Call>& request, status (waiting_store::*function)(Call&));
    void start_next();
    void start_add();
    void on_completed(const call& ended, status answer);
    void on_keys_loaded();
    void replace_keys(std::span<const std::uint64_t> stored);
    void add_unstored_keys();
    void on_finished();
    void on_added();
    void on_taken();
    void release_claimed();
    void on_failed(operation what, const std::string& reason);
    void on_tick();
    void drop_writes();

    route_context& context_;
    const std::unique_ptr<waiting_store> store_;
    held_batches& source_;
    boost::unordered_flat_set<std::uint64_t> keys_;
    std::size_t reload_at_ = SIZE_MAX;  // a size of `keys_`

    std::deque<waiting_message> unstored_;  // behind `adding_`
    std::deque<batch_place> origins_;       // of `adding_`, and then of `unstored_`
    std::vector<waiting_message> adding_;
    std::size_t add_limit_;                // shrinks while adding fails, so that a nearly full store takes what fits
    std::vector<waiting_change> changes_;  // behind `finishing_`
    std::vector<waiting_change> finishing_;
    std::vector<waiting_message> claimed_;
    std::string obstacle_;

    operation running_ = operation::none;
    operation previous_ = operation::none;
    call* running_call_ = nullptr;
    own_call<waiting_keys_call> keys_call_;
    own_call<finish_waiting_call> finish_call_;
    own_call<add_waiting_call> add_call_;
    own_call<take_due_call> take_call_;

    bool wants_keys_ = false;
    bool wants_messages_ = false;
    bool is_poll_due_ = true;
    bool is_claim_stale_ = false;  // `claimed_` has outlasted a tick
    bool is_store_empty_ = false;  // both as of the last take, unless something has been written since
    bool has_none_due_ = false;
    bool has_add_failed_ = false;  // both since the last tick
    bool has_other_failed_ = false;
    bool has_warned_of_drain_ = false;
    bool is_winding_down_ = false;
    bool has_given_up_ = false;
    posted_callback next_call_{context_.box, [this] { start_next(); }};
    callback_timer tick_{*context_.clock, [this] { on_tick(); }};
};

}  // namespace mqb::core
