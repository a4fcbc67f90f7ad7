#include "core/middlewares/stage/parallel_stage.hpp"

#include <boost/asio/post.hpp>

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <exception>
#include <iterator>
#include <utility>

namespace mqb::core {

struct parallel_stage::shared_work {
    static constexpr std::size_t cache_line = 64;
    struct alignas(cache_line) participant {
        std::unique_ptr<message_stage> stage;
        std::vector<counted_block> made;
        std::exception_ptr thrown;
        std::atomic<bool> is_posted{false};
    };
    // Small, because each one crosses from one core's cache to another's.
    struct verdict {
        std::uint8_t what = 0;
        bool has_reason = false;
    };

    explicit shared_work(std::size_t count) : participants(count) {}

    // Takes chunks until none is left. Returns the number of messages in them.
    std::uint32_t work_as(participant& who) noexcept {
        std::uint32_t taken = 0;
        for (std::int64_t chunk = 0; (chunk = unclaimed.fetch_sub(1, std::memory_order_acquire)) > 0;) {
            const auto begin = static_cast<std::uint32_t>(std::max<std::int64_t>(0, messages.count - chunk * chunk_size));
            const auto end = static_cast<std::uint32_t>(messages.count - (chunk - 1) * chunk_size);
            try {
                for (std::uint32_t i = begin; i < end; ++i) judge(who, i);
            } catch (...) { who.thrown = std::current_exception(); }
            taken += end - begin;
            if (unfinished.fetch_sub(1, std::memory_order_acq_rel) == 1) unfinished.notify_one();
        }
        return taken;
    }

    void judge(participant& who, std::uint32_t index) {
        message m = messages.copy(index);
        std::string why;
        const staged what = who.stage->apply(m, who.made, why);
        verdicts[index] = {static_cast<std::uint8_t>(what), !why.empty()};
        if (what == staged::changed) changed[index] = m;
        if (!why.empty()) reasons[index] = std::move(why);
    }

    std::vector<participant> participants;
    // These change only while no chunk is unclaimed or unfinished.
    message_list messages;
    std::int64_t chunk_size = 1;
    std::vector<verdict> verdicts;
    std::vector<message> changed;
    std::vector<std::string> reasons;
    alignas(cache_line) std::atomic<std::int64_t> unclaimed{0};
    std::atomic<std::int32_t> unfinished{0};
};

parallel_stage::parallel_stage(std::vector<std::unique_ptr<message_stage>> instances, boost::asio::any_io_executor pool,
                               std::chrono::nanoseconds threshold)
    : work_(std::make_shared<shared_work>(instances.size())), pool_(std::move(pool)), threshold_(threshold) {
    for (std::size_t i = 0; i < instances.size(); ++i) work_->participants[i].stage = std::move(instances[i]);
}

unsigned parallel_stage::useful_helpers() noexcept {
    cpu_set_t allowed;
    if (::sched_getaffinity(0, sizeof allowed, &allowed) != 0) return 0;
    return static_cast<unsigned>(std::clamp(CPU_COUNT(&allowed) - 1, 0, 3));
}

void parallel_stage::begin_batch(const message_list& all) {
    next_ = 0;
    count_ = all.count;
    is_shared_ = all.count > 1 && cost_per_message_ * all.count > threshold_;
    if (all.count > 1) began_ = std::chrono::steady_clock::now();
    if (is_shared_) share(all);
}

// A helper that is still posted or at work takes part without a new invitation.
void parallel_stage::invite_helpers() noexcept {
    for (std::size_t i = 1; i < work_->participants.size(); ++i) {
        shared_work::participant& helper = work_->participants[i];
        if (helper.is_posted.exchange(true)) continue;
        try {
            boost::asio::post(pool_, [keep = work_, &helper] {
                keep->work_as(helper);
                helper.is_posted = false;
            });
        } catch (const std::bad_alloc&) { helper.is_posted = false; }
    }
}

void parallel_stage::share(const message_list& all) {
    constexpr std::int64_t chunks_per_participant = 8;
    shared_work& work = *work_;
    work.messages = all;
    work.chunk_size = std::max<std::int64_t>(1, all.count / (chunks_per_participant * std::ssize(work.participants)));
    if (work.verdicts.size() < all.count) {
        work.changed.resize(all.count);
        work.reasons.resize(all.count);
        work.verdicts.resize(all.count);
    }
    const std::int64_t chunks = (all.count + work.chunk_size - 1) / work.chunk_size;
    work.unfinished.store(static_cast<std::int32_t>(chunks), std::memory_order_relaxed);
    work.unclaimed.store(chunks, std::memory_order_release);
    invite_helpers();
    if (const std::uint32_t own = work.work_as(work.participants[0]); own != 0)
        cost_per_message_ = (std::chrono::steady_clock::now() - began_) / own;
    for (std::int32_t left = 0; (left = work.unfinished.load(std::memory_order_acquire)) != 0;) work.unfinished.wait(left);
    for (shared_work::participant& one : work.participants)
        if (one.thrown) std::rethrow_exception(std::exchange(one.thrown, nullptr));
}

staged parallel_stage::apply(message& m, std::vector<counted_block>& made, std::string& why) {
    const std::uint32_t index = next_++;
    if (!is_shared_) {
        const staged what = work_->participants[0].stage->apply(m, made, why);
        if (next_ == count_ && count_ > 1) cost_per_message_ = (std::chrono::steady_clock::now() - began_) / count_;
        return what;
    }
    if (index == 0)
        for (shared_work::participant& one : work_->participants) {
            std::ranges::move(one.made, std::back_inserter(made));
            one.made.clear();
        }
    const shared_work::verdict result = work_->verdicts[index];
    const auto what = static_cast<staged>(result.what);
    if (what == staged::changed) m = work_->changed[index];
    if (result.has_reason) why = std::move(work_->reasons[index]);
    return what;
}

void parallel_stage::end_batch() noexcept {
    const std::size_t used = is_shared_ ? work_->participants.size() : 1;
    for (std::size_t i = 0; i < used; ++i) work_->participants[i].stage->end_batch();
}

std::string parallel_stage::take_warning() {
    for (const shared_work::participant& one : work_->participants)
        if (std::string text = one.stage->take_warning(); !text.empty()) return text;
    return {};
}

}  // namespace mqb::core
