#include "core/work_sharing.hpp"

#include <boost/asio/post.hpp>

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <exception>
#include <utility>
#include <vector>

namespace mqb::core {

namespace {

std::atomic<unsigned> configured_cores{0};

unsigned cores_for_steps() noexcept {
    if (const unsigned cores = configured_cores.load(); cores != 0) return cores;
    cpu_set_t allowed;
    if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return 1;
    return static_cast<unsigned>(CPU_COUNT(&allowed));
}

}  // namespace

void set_allowed_cores(unsigned cores) noexcept { configured_cores = cores; }

unsigned threads_per_step(unsigned copies) noexcept { return std::max(1U, cores_for_steps() / std::max(1U, copies)); }

// `work`, `count` and `chunk_size` change only while no chunk is unclaimed or unfinished, and a helper reads them only after it has
// claimed a chunk. At most one task is posted for each worker.
struct work_sharing::shared_batch {
    struct worker_state {
        std::exception_ptr thrown;
        std::atomic<bool> is_posted{false};
    };

    explicit shared_batch(unsigned max_workers) : workers(max_workers) {}

    // Takes chunks until none is left. Returns the number of messages in them.
    std::uint32_t work_as(unsigned worker) noexcept {
        std::uint32_t taken = 0;
        for (std::int64_t chunk = 0; (chunk = unclaimed.fetch_sub(1, std::memory_order_acquire)) > 0;) {
            const auto begin = static_cast<std::uint32_t>(std::max<std::int64_t>(0, count - chunk * chunk_size));
            const auto end = static_cast<std::uint32_t>(count - (chunk - 1) * chunk_size);
            try {
                (*work)(worker, begin, end);
            } catch (...) { workers[worker].thrown = std::current_exception(); }
            taken += end - begin;
            if (unfinished.fetch_sub(1) == 1) unfinished.notify_one();
        }
        return taken;
    }

    void join() {
        for (std::int32_t left = 0; (left = unfinished.load()) != 0;) unfinished.wait(left);
        std::exception_ptr thrown;
        for (worker_state& worker : workers)
            if (worker.thrown) thrown = std::exchange(worker.thrown, nullptr);
        if (thrown) std::rethrow_exception(thrown);
    }

    std::vector<worker_state> workers;
    const range_function* work = nullptr;
    std::int64_t count = 0;
    std::int64_t chunk_size = 1;
    std::atomic<std::int64_t> unclaimed{0};
    std::atomic<std::int32_t> unfinished{0};
};

work_sharing::work_sharing(boost::asio::any_io_executor pool, unsigned max_workers, std::chrono::nanoseconds min_share)
    : pool_(std::move(pool)), max_workers_(max_workers), min_share_(min_share) {}

unsigned work_sharing::useful_workers(std::uint32_t count) const noexcept {
    if (count < 2) return 1;
    const std::int64_t shares = min_share_.count() == 0 ? count : cost_per_message_ * count / min_share_;
    return static_cast<unsigned>(std::clamp<std::int64_t>(shares, 1, std::min(count, max_workers_)));
}

void work_sharing::record_cost(std::uint32_t count, std::chrono::nanoseconds elapsed) noexcept {
    if (count != 0) cost_per_message_ = elapsed / count;
}

// A helper that is still posted or at work takes part without a new invitation.
void work_sharing::invite_helpers(unsigned workers) noexcept {
    for (unsigned worker = 1; worker < workers; ++worker) {
        if (batch_->workers[worker].is_posted.exchange(true)) continue;
        try {
            boost::asio::post(pool_, [batch = batch_, worker] {
                batch->work_as(worker);
                batch->workers[worker].is_posted = false;
            });
        } catch (const std::bad_alloc&) { batch_->workers[worker].is_posted = false; }
    }
}

void work_sharing::run(std::uint32_t count, unsigned workers, const range_function& work) {
    const auto start = std::chrono::steady_clock::now();
    if (workers < 2) {
        work(0, 0, count);
        record_cost(count, std::chrono::steady_clock::now() - start);
        return;
    }
    // The caller idles while a helper finishes its last chunk, so long batches get more chunks.
    constexpr std::chrono::microseconds chunk_time{25};
    const std::int64_t chunks_per_worker = std::clamp<std::int64_t>(cost_per_message_ * count / workers / chunk_time, 8, 64);
    if (!batch_) batch_ = std::make_shared<shared_batch>(max_workers_);
    batch_->work = &work;
    batch_->count = count;
    batch_->chunk_size = std::max<std::int64_t>(1, count / (chunks_per_worker * workers));
    const std::int64_t chunks = (count + batch_->chunk_size - 1) / batch_->chunk_size;
    batch_->unfinished.store(static_cast<std::int32_t>(chunks), std::memory_order_relaxed);
    batch_->unclaimed.store(chunks, std::memory_order_release);
    invite_helpers(workers);
    const auto own_start = std::chrono::steady_clock::now();
    const std::uint32_t own_count = batch_->work_as(0);
    record_cost(own_count, std::chrono::steady_clock::now() - own_start);
    batch_->join();
}

}  // namespace mqb::core
