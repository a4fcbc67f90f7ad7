// Which files stay open.
#include "tracked_files.hpp"

#include <algorithm>

namespace mqb::file {

void tracked_files::release(std::uint64_t number) {
    const auto held = descriptors_.extract(number);
    if (!held) return;
    held.mapped()->is_released = true;
    if (inbox_) inbox_->note_released(*held.mapped());
    if (current_ == held.mapped()) current_.reset();
}

// The files that were used last stay open.
void tracked_files::release_descriptors() {
    std::vector<const open_file*> files;
    for (const auto& [number, file] : descriptors_) files.push_back(file.get());
    std::ranges::sort(files, std::greater{}, [](const open_file* file) { return std::pair(file->last_use, file->number); });
    std::size_t idle = 0, waiting = 0, removed = 0;
    for (const open_file* const file : files) {
        const tracked_file* const entry = tracker_.table().find(file->number);
        bool is_kept = entry != nullptr && entry->id == file->id && tracker_.needs_descriptor(file->number);
        if (is_kept && !plan_.rules.follows_rotation()) {
            is_kept = entry->role == file_role::removed && entry->state == file_state::detached && ++removed <= max_waiting_descriptors;
        } else if (is_kept && entry->unsettled == 0 && file != current_.get() && (plan_.is_pattern || !entry->is_at_origin())) {
            if (entry->has_rest)
                is_kept = ++waiting <= max_waiting_descriptors;
            else if (entry->state == file_state::detached)
                is_kept = ++removed <= max_waiting_descriptors;
            else
                is_kept = !tracker_.rules().drains && !entry->is_packed && ++idle <= max_idle_descriptors;
        }
        // Only the next listing finds it lost, and lets a copy take its place.
        if (!is_kept && entry != nullptr && entry->state == file_state::detached && entry->id == file->id)
            tracker_.note_outdated(file->number);
        if (!is_kept) release(file->number);
    }
}

// An inbox deletes many files between two listings. This does not ask for the writers of each.
void tracked_files::release_oldest_descriptors() {
    for (auto next = descriptors_.begin(); next != descriptors_.end() && descriptors_.size() > max_waiting_descriptors;) {
        const std::uint64_t number = (next++)->first;
        const tracked_file* const entry = tracker_.table().find(number);
        if (entry != nullptr && (entry->unsettled > 0 || entry->has_unread())) continue;
        tracker_.note_outdated(number);
        release(number);
    }
}

// The file of a plain path is open even while it has nothing to read, so that it can be watched, and finished after its removal.
void tracked_files::hold_path() {
    const tracked_file* const entry = entry_at_path();
    if (entry == nullptr || !plan_.rules.follows_rotation() || entry->is_denied || descriptors_.contains(entry->number)) return;
    const std::shared_ptr<open_file> file = open(*entry, entry->is_packed ? 0 : entry->read_size.value_or(entry->read.position));
    if (file && !tracker_.rules().drains && ask_kernel_for_writers(file->bytes.descriptor()) == writer_state::unknown)
        probe_.evidence().watch(std::string(directory_of(entry->path)));
}

// Null if it is not the listed file any more, or cannot be opened.
std::shared_ptr<open_file> tracked_files::open(const tracked_file& entry, std::uint64_t position) {
    const auto held = descriptors_.find(entry.number);
    std::shared_ptr<open_file> file = held != descriptors_.end() ? held->second : std::make_shared<open_file>(entry.path);
    try {
        if (held != descriptors_.end())
            file->bytes.take_over(file->bytes.descriptor(), 0, read_mark());
        else
            file->bytes.open(false);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        if (failed.answer != sdk::status::retry && !plan_.is_pattern && entry.is_at_origin()) {
            // A rotation can set the permissions of the new file a moment after creating it.
            if (phase_ == phase::reading && !tracker_.rules().drains && plan_.rules.follows_rotation())
                throw sdk::retry_later(failed.what());
            throw;
        }
        if (failed.answer == sdk::status::retry)
            tracker_.note_outdated(entry.number);
        else
            skipped_.report(failed.what(), entry.id.born);
        return nullptr;
    }
    // The file can be truncated at any time, so its mark is taken before it is compared.
    file->bytes.go_to(position, entry.read_print.head.size);
    file->look = look_at_open(file->bytes.descriptor()).value_or(file_look{});
    descriptor_bytes bytes(file->bytes.descriptor());
    const bool is_unchanged = file->look.size == entry.size && file->look.changed == entry.changed;
    const bool has_content = plan_.rules.counts_bytes ? file->look.size >= position && entry.read_print.is_in(bytes) : is_unchanged;
    if (!is_same_inode(id_of(file->look), entry.id) || !has_content) {
        file->bytes.give_up();
        tracker_.note_outdated(entry.number);
        return nullptr;
    }
    file->number = entry.number;
    file->id = entry.id;
    file->origin = entry.origin;
    if (queue_) queue_->join(*file, entry);
    descriptors_[entry.number] = file;
    return file;
}

}  // namespace mqb::file
