// The records that have been read but not settled.
#pragma once

#include "http_pages/record.hpp"

#include <mqb/sdk/batch_pool.hpp>

#include <deque>

namespace mqb::http_pages {

// Records have consecutive numbers. Those before `first_` are settled and gone, those before `next_` are with the route, and the
// rest wait. A record stays until it is settled, so that redelivery needs no request. Freeing an unsettled batch makes all records wait
// again and starts a new generation, which is a new lane; older batches can no longer be settled. Threads: one, except for `release`.
class record_queue {
public:
    struct range {
        std::uint64_t begin = 0, end = 0, generation = 0;
    };

    // Without acknowledgements, a record is settled when it is given.
    explicit record_queue(bool is_acknowledged) noexcept : is_acknowledged_(is_acknowledged) {}

    bool is_settled() const noexcept { return records_.empty(); }
    std::size_t waiting_bytes() const noexcept { return waiting_bytes_; }
    // Where to resume after the settled records.
    const position& settled_position() const noexcept { return settled_; }

    void push(record added);
    // The input can resume here once every record so far is settled.
    void mark(const std::shared_ptr<const position>& place);

    sdk::status give(sdk::receive_call& call);
    // False for a batch of an older generation.
    bool settle(const sdk::settle_call& call);
    // Frees a batch, and returns its records for `requeue`.
    static range release(void* batch);
    void requeue(range released) noexcept;

private:
    static std::size_t bytes_of(const record& entry) noexcept { return sizeof entry + entry.payload.size() + entry.metadata.buffer().size; }
    void settle_before(std::uint64_t end);

    using batch_pool = sdk::batch_pool<range>;
    batch_pool batches_;
    std::deque<record> records_;
    position settled_;
    std::uint64_t first_ = 0, next_ = 0, generation_ = 0;
    std::size_t waiting_bytes_ = 0;
    bool is_acknowledged_;
};

}  // namespace mqb::http_pages
