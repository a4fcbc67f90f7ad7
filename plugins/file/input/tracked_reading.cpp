// Which file is read next, and the reader's reports about it.
#include "tracked_files.hpp"

#include <algorithm>
#include <ranges>

#include "small_file.hpp"

namespace mqb::file {

std::shared_ptr<open_file> tracked_files::next(bool drains) {
    if (phase_ < phase::connected) connect();
    tracker_.set_drains(drains);
    if (std::exchange(phase_, phase::reading) != phase::reading && inbox_) has_read_since_listing_ = true;
    if (queue_)
        for (const auto& [number, file] : descriptors_) queue_->maintain(*file);
    save();
    for (int listings = 0;; ++listings) {
        if (must_await_acknowledgements()) return nullptr;
        if (std::shared_ptr<open_file> file = open_next()) return file;
        report_waiting();
        if (has_grown() && !is_turn_over(*current_)) return current_;
        const bool was_comparing = probe_.is_comparing();
        if (was_comparing) probe_.continue_comparison();
        if (probe_.is_comparing() || listings == max_eager_listings || (!was_comparing && !is_listing_due(drains))) return nullptr;
        list();
    }
}

std::shared_ptr<open_file> tracked_files::open_next() {
    while (const tracked_file* const entry = tracker_.next()) {
        const std::uint64_t number = entry->number;
        try {
            if (std::shared_ptr<open_file> file = begin_reading(*entry)) return file;
        } catch (const sdk::failure&) {
            tracker_.note_outdated(number);
            throw;
        }
    }
    return nullptr;
}

// While the output keeps up, one file of an inbox is in flight at a time, so a crash repeats only that one.
bool tracked_files::must_await_acknowledgements() const {
    if (!unfinished_.empty()) return now().steady < next_file_at_;
    if (descriptors_.size() < max_unsettled_files) return false;
    const auto has_unsettled = [this](std::uint64_t number) {
        const auto entry = tracker_.table().entries().find(number);
        return entry != tracker_.table().entries().end() && entry->second.unsettled > 0;
    };
    return std::cmp_greater_equal(std::ranges::count_if(descriptors_ | std::views::keys, has_unsettled), max_unsettled_files);
}

// What a file had at the last listing is read in one turn, which keeps the order of the names.
bool tracked_files::is_turn_over(const open_file& file) const {
    if (!plan_.is_pattern || tracker_.rules().drains) return false;
    const auto entry = tracker_.table().entries().find(file.number);
    if (entry == tracker_.table().entries().end() || entry->second.is_packed || file.bytes.position() < entry->second.size) return false;
    return now().steady - listed_at_ >= std::max(listing_pause_, one_second);
}

bool tracked_files::has_grown() {
    const tracked_file* const entry = current_ ? tracker_.table().find(current_->number) : nullptr;
    if (entry == nullptr || entry->is_drained || entry->kind == selection::excluded || (entry->is_blank() && !queue_)) return false;
    return current_->bytes.size() != current_->bytes.position() || current_->bytes.is_cut();
}

std::shared_ptr<open_file> tracked_files::begin_reading(const tracked_file& entry) {
    constexpr std::size_t max_paths = 100'000;  // once too many are known, none is
    if (current_ && current_->number == entry.number && !current_->bytes.is_cut()) return current_;
    if (current_ && current_->number == entry.number) {
        note_cut(*current_);
        return nullptr;
    }
    const bool has_offsets = plan_.rules.counts_bytes && !entry.is_packed;
    std::shared_ptr<open_file> file = open(entry, has_offsets ? entry.read.position : 0);
    if (!file) return nullptr;
    file->reading = file->last_use = ++readings_;
    file->start = entry.read;
    file->is_matched = entry.kind == selection::matched;
    file->stored = has_offsets ? packing{} : plan_.packing_of(entry.path, file->is_matched, file->bytes.first_bytes(codec::longest_magic));
    file->is_first_of_path = file->is_matched && read_paths_.size() < max_paths && read_paths_.insert(checksum(entry.path)).second;
    if (!plan_.rules.counts_bytes && plan_.rules.continues_grown_files) {
        file->earlier_size = entry.read_print.length < entry.size ? entry.read_print.length : 0;
        descriptor_bytes bytes(file->bytes.descriptor());
        tracker_.note_content(entry.number, entry.read_print.at(entry.size, bytes));
    }
    current_ = file;
    eager_listings_ = 0;
    if (plan_.rules.follows_rotation()) release_descriptors();
    return file;
}

// No value if the file no longer has what was read.
std::optional<fingerprint> tracked_files::print_at(open_file& file, const fingerprint& known, std::uint64_t position, bool digests) {
    descriptor_bytes bytes(file.bytes.descriptor());
    fingerprint print = known.at(position, bytes);
    if (digests) print.extend_digest(bytes);
    return file.bytes.is_cut() ? std::nullopt : std::optional(print);
}

ending tracked_files::judge_end(open_file& file) {
    const std::int64_t changed = look_at_open(file.bytes.descriptor()).value_or(file_look{}).changed;
    const ending end = tracker_.judge_end(file.number, {file.bytes.position(), changed, 0, {}}, now());
    if (end != ending::open || !settings_.record_start || descriptors_.size() <= max_waiting_descriptors) return end;
    // A record of complete lines does not wait in a file that cannot stay open.
    const auto is_waiting = [&](std::uint64_t number) {
        const tracked_file* const entry = tracker_.table().find(number);
        return number != file.number && entry != nullptr && entry->has_rest;
    };
    const auto waiting = std::ranges::count_if(descriptors_ | std::views::keys, is_waiting);
    return std::cmp_less(waiting, max_waiting_descriptors) ? ending::open : ending::idle;
}

void tracked_files::note_given(open_file& file, std::uint32_t messages, const read_progress& progress) {
    has_read_since_listing_ = true;
    const tracked_file* const entry = tracker_.table().find(file.number);
    if (entry != nullptr && plan_.rules.counts_bytes && entry->read_print.head.size < fingerprint::head_bytes)
        tracker_.note_written(file.number, look_at_open(file.bytes.descriptor()).value_or(file_look{}).changed);
    tracker_.note_given(file.number, plan_.awaits_acknowledgements() ? messages : 0, {progress.position - file.removed, progress.records},
                        plan_.rules.counts_bytes ? file.bytes.mark().head() : "");
}

void tracked_files::note_end(open_file& file, const read_progress& progress, bool has_rest) {
    has_read_since_listing_ = true;
    const tracked_file* const entry = tracker_.table().find(file.number);
    if (entry == nullptr) return release(file.number);
    if (!plan_.rules.counts_bytes) {
        constexpr std::int64_t max_wait = one_second / 2;
        tracker_.note_end(file.number, {file.look.size, file.look.changed, progress.position, entry->read_print}, false, now());
        if (plan_.is_record_inbox() && entry->unsettled > 0 && unfinished_.empty()) next_file_at_ = now().steady + max_wait;
        if (plan_.is_record_inbox() && entry->unsettled > 0) unfinished_.insert(file.number);
        if (inbox_) finishable_.push_back(file.number);
        current_.reset();
        if (entry->state != file_state::detached) release(file.number);
        return;
    }
    const std::uint64_t position = progress.position - file.removed;
    const bool is_final = !plan_.awaits_acknowledgements();
    const std::int64_t changed = look_at_open(file.bytes.descriptor()).value_or(file_look{}).changed;
    const bool digests = is_final && !entry->is_packed && !tracker_.rules().drains;
    const std::optional<fingerprint> print =
        print_at(file, entry->read_print, entry->is_packed ? file.bytes.position() : position, digests);
    if (!print) return note_cut(file);
    tracker_.note_end(file.number, {file.bytes.position(), changed, position, *print, progress.records}, has_rest, now());
    if (is_final) tracker_.settle(file.number, 0, entry->read, print);
    if (entry->is_packed && plan_.is_pattern) current_.reset();
}

void tracked_files::note_cut(open_file& file) {
    tracker_.note_cut(file.number, look_at_open(file.bytes.descriptor()).value_or(file_look{}).changed);
    if (current_.get() == &file) current_.reset();
}

void tracked_files::note_damage(open_file& file) {
    has_read_since_listing_ = true;
    tracker_.note_damage(file.number, plan_.rules.counts_bytes ? std::max(file.look.size, file.bytes.position()) : file.look.size);
    current_.reset();
    if (!plan_.rules.counts_bytes) release(file.number);
}

void tracked_files::note_cut_record(open_file& file) {
    if (tracked_file* const entry = tracker_.table().find(file.number)) entry->has_cut_record = true;
}

bool tracked_files::discard_if_changed(open_file& file) {
    const file_look look = look_at_open(file.bytes.descriptor()).value_or(file_look{});
    const bool is_written = ask_kernel_for_writers(file.bytes.descriptor()) == writer_state::present;
    if (!is_written && look.size == file.look.size && look.changed == file.look.changed) return false;
    tracker_.note_outdated(file.number);
    current_.reset();
    return true;
}

}  // namespace mqb::file
