#include "host/state/journal_writer.hpp"

#include <pthread.h>

#include <algorithm>
#include <thread>
#include <utility>

namespace mqb::state {

namespace {

constexpr std::size_t max_queued_bytes = 16U << 20;
constexpr std::size_t early_write_bytes = 1U << 20;
constexpr std::size_t blocks_per_transaction = 128;
constexpr std::chrono::milliseconds write_interval{250};
constexpr std::chrono::seconds close_timeout{8};
constexpr std::uint64_t minute_ms = 60'000;

void extend_gap(journal_gap& gap, const journal_block& lost) {
    gap.from_ms = gap.omitted == 0 ? lost.first_ms : std::min(gap.from_ms, lost.first_ms);
    gap.until_ms = std::max(gap.until_ms, lost.last_ms);
    gap.omitted += lost.count;
}

void merge_gap(std::vector<journal_gap>& gaps, const journal_gap& gap) {
    const auto same = std::ranges::find(gaps, gap.reason, &journal_gap::reason);
    if (same == gaps.end()) return gaps.push_back(gap);
    same->from_ms = std::min(same->from_ms, gap.from_ms);
    same->until_ms = std::max(same->until_ms, gap.until_ms);
    same->omitted += gap.omitted;
}

}  // namespace

std::shared_ptr<journal_writer> journal_writer::start(const std::filesystem::path& directory, const journal_limits& limits,
                                                      core::logger& log) {
    auto writer = std::make_shared<journal_writer>(directory, limits, log);
    std::thread{[writer] { writer->run(); }}.detach();
    return writer;
}

journal_writer::journal_writer(const std::filesystem::path& directory, const journal_limits& limits, core::logger& log)
    : directory_(directory), limits_(limits), log_(&log), file_(directory), marker_(directory) {
    marker_.set(complete_until_ms_);  // before the first message
}

void journal_writer::attach(std::weak_ptr<journal_source> source, const journal_limits& limits) {
    const std::lock_guard lock{mutex_};
    sources_.push_back(std::move(source));
    limits_ = limits;
    has_new_source_ = true;
}

void journal_writer::push(journal_block block) {
    const std::lock_guard lock{mutex_};
    if (queued_bytes_ >= max_queued_bytes) return extend_gap(overflow_, block);
    queued_bytes_ += sizeof block + block.bytes.capacity() + block.hashes.capacity() * sizeof(std::uint32_t);
    queue_.push_back(std::move(block));
    if (queued_bytes_ >= early_write_bytes) changed_.notify_all();
}

void journal_writer::close() {
    std::unique_lock lock{mutex_};
    is_closing_ = true;
    changed_.notify_all();
    changed_.wait_for(lock, close_timeout, [this] { return is_closed_; });
    lock.unlock();
    const std::lock_guard log_lock{log_mutex_};
    log_ = nullptr;
}

void journal_writer::run() {
    ::pthread_setname_np(::pthread_self(), "mqb-journal");
    for (bool is_last = false; !is_last;) {
        std::unique_lock lock{mutex_};
        changed_.wait_for(lock, write_interval, [this] { return is_closing_ || queued_bytes_ >= early_write_bytes; });
        is_last = is_closing_;
        lock.unlock();
        write_round();
    }
    if (gaps_.empty()) marker_.remove();
    file_.close();
    const std::lock_guard lock{mutex_};
    is_closed_ = true;
    changed_.notify_all();
}

void journal_writer::flush_sources() {
    std::unique_lock lock{mutex_};
    std::erase_if(sources_, [](const auto& source) { return source.expired(); });
    const auto sources = sources_;
    lock.unlock();
    for (const auto& source : sources)
        if (const auto living = source.lock()) living->flush();
}

void journal_writer::write_round() {
    const std::uint64_t now_ms = journal_now_ms();
    flush_sources();
    std::unique_lock lock{mutex_};
    const std::vector<journal_block> blocks = std::exchange(queue_, {});
    queued_bytes_ = 0;
    journal_gap overflow = std::exchange(overflow_, {});
    const journal_limits limits = limits_;
    const bool has_new_source = std::exchange(has_new_source_, false);
    lock.unlock();

    if (overflow.omitted != 0) {
        overflow.reason = "messages arrived faster than the journal could be written";
        merge_gap(gaps_, overflow);
        warn(overflow.reason);
    }
    for (found_marker& marker : has_new_source ? find_journal_markers(directory_) : std::vector<found_marker>{}) {
        if (marker.is_locked || std::ranges::count(stale_markers_, marker.file) != 0) continue;
        marker.gap.until_ms = now_ms;
        merge_gap(gaps_, marker.gap);
        stale_markers_.push_back(marker.file);
    }
    const bool is_pruning_due = now_ms - pruned_ms_ >= std::min(minute_ms, limits.max_age_ms / 4);
    if (!blocks.empty() || !gaps_.empty() || is_pruning_due) {
        pruned_ms_ = now_ms;
        if (const auto written = write_blocks(blocks, limits); !written) warn(written.error().text);
    }
    if (gaps_.empty()) complete_until_ms_ = now_ms;
    marker_.set(complete_until_ms_);
}

core::result<void> journal_writer::write_blocks(std::span<const journal_block> blocks, const journal_limits& limits) {
    do {
        const std::size_t count = std::min(blocks.size(), blocks_per_transaction);
        auto written = file_.append(blocks.first(count), gaps_, limits, complete_until_ms_);
        if (!written) {
            journal_gap gap{0, 0, written.error().text};
            for (const journal_block& block : blocks) extend_gap(gap, block);
            if (!blocks.empty()) merge_gap(gaps_, gap);
            return written;
        }
        gaps_.clear();
        std::error_code ignored;
        for (const std::filesystem::path& file : std::exchange(stale_markers_, {})) std::filesystem::remove(file, ignored);
        blocks = blocks.subspan(count);
    } while (!blocks.empty());
    return {};
}

void journal_writer::warn(const std::string& reason) {
    if (journal_now_ms() - warned_ms_ < minute_ms) return;
    warned_ms_ = journal_now_ms();
    const std::lock_guard lock{log_mutex_};
    if (log_ != nullptr) log_->write(core::log_level::warning, "", "", "the journal omits entries, and the routes continue: " + reason);
}

}  // namespace mqb::state
