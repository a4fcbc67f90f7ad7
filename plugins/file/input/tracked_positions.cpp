// How acknowledgements move the positions, and when those are saved.
#include "tracked_files.hpp"

#include <algorithm>
#include <ranges>

#include "small_file.hpp"

namespace mqb::file {

void tracked_files::settle(std::uint64_t number, std::uint32_t messages, const read_progress& progress) {
    const tracked_file* const entry = tracker_.table().find(number);
    if (entry == nullptr) {
        unfinished_.erase(number);
        return;
    }
    const auto held = descriptors_.find(number);
    open_file* const file = held != descriptors_.end() && plan_.rules.counts_bytes ? held->second.get() : nullptr;
    const read_progress settled{progress.position - (file != nullptr ? file->removed : 0), progress.records,
                                entry->settled.dead_letters + progress.dead_letters};
    std::optional<fingerprint> print;
    try {
        const std::uint64_t length =
            entry->is_packed ? (file != nullptr ? file->bytes.position() : 0) : std::min(settled.position, entry->read.position);
        if (file != nullptr && length > 0) print = print_at(*file, entry->print, length, !entry->is_packed && !queue_);
        if (file != nullptr) tracker_.note_written(number, look_at_open(file->bytes.descriptor()).value_or(file_look{}).changed);
        if (file != nullptr && length > 0 && !print) tracker_.note_cut(number, entry->written);
    } catch (const sdk::failure&) {}  // the earlier fingerprint still identifies the file
    tracker_.settle(number, messages, settled, print);
    if (entry->unsettled == 0) unfinished_.erase(number);
    if (inbox_) finishable_.push_back(number);
    if (queue_ && file != nullptr && print) settled_in_queue_ = {number, progress.position};
}

void tracked_files::save() {
    for (; !finishable_.empty(); finishable_.pop_back()) inbox_->finish(finishable_.back());
    const auto write = [this] {
        if (!tracker_.has_baseline()) return;
        if (!store_ || (inbox_ && plan_.is_check)) return tracker_.table().forget_changes();
        try {
            store_->save(tracker_.table());
            sync_if_due();
        } catch (const sdk::failure& failed) {
            if (!settings_.is_group() || settings_.checkpoints_in_state || !is_forbidden_write(failed)) throw;
            throw sdk::bad_config(failed.what(), "; set `position_in_state_dir: true` to keep the position in the state directory");
        }
    };
    write();
    if (const auto settled = std::exchange(settled_in_queue_, {}); settled && descriptors_.contains(settled->first)) {
        queue_->note_settled(*descriptors_.at(settled->first), settled->second);
        write();
    }
    if (inbox_ && !current_) release_oldest_descriptors();
}

// A position that a power failure sets back only repeats records. But a stamp promises that settled records never return, and a queue
// cuts its file at the position.
void tracked_files::sync_if_due() {
    constexpr std::int64_t sync_interval = one_second;
    if (store_->is_synced()) return;
    if (plan_.gives_stamps || queue_) return sync();
    if (now().steady - synced_at_ < sync_interval) return;
    sync();
    synced_at_ = now().steady;
}

// The destructor calls it, and may not ask the host for the time.
void tracked_files::sync() {
    if (store_) store_->sync();
}

void tracked_files::rewind() {
    tracker_.rewind();
    current_.reset();
    unfinished_.clear();
    eager_listings_ = 0;
    if (!plan_.rules.follows_rotation()) release_descriptors();
}

// The files that had the name after one of these are read from their beginning, as after any rotation.
void tracked_files::go_back(std::span<const lost_records> lost) {
    progress_table& table = tracker_.table();
    const auto set_back = [&](const tracked_file& entry, std::uint64_t position) {
        if (entry.role == file_role::followed && entry.read.position <= position) return;
        const auto opened = probe_.open(entry.as_listed());
        if (!opened) throw sdk::retry_later("'", entry.path, "' is being rotated");
        tracker_.place(entry.number, {position}, entry.print.at(entry.is_packed ? 0 : position, **opened), std::nullopt);
    };
    for (const lost_records& records : lost) {
        const auto entries = table.entries() | std::views::values;
        const auto found =
            std::ranges::find_if(entries, [&](const tracked_file& entry) { return entry.id == records.id && !entry.is_lost(); });
        if (found == entries.end()) continue;
        set_back(*found, settings_.is_group() ? records.position : 0);
        for (const tracked_file& later : entries)
            if (!plan_.is_pattern && later.rank > (*found).rank && !later.is_lost()) set_back(later, 0);
    }
    current_.reset();
    read_paths_.clear();
    eager_listings_ = 0;
    save();
    sync();
}

}  // namespace mqb::file
