#include "progress_table.hpp"

#include <algorithm>
#include <utility>

namespace mqb::file {

void progress_table::restore(const saved_file& saved) {
    tracked_file& entry = entries_[saved.number];
    static_cast<saved_file&>(entry) = saved;
    entry.read = saved.settled;
    entry.read_print = saved.print;
    entry.read_size = saved.settled_size;
    entry.is_saved = true;
    last_number_ = std::max({last_number_, saved.number, saved.rank});
}

tracked_file& progress_table::add(const listed_file& file, std::string origin) {
    tracked_file& entry = entries_[++last_number_];
    entry.number = last_number_;
    entry.rank = last_number_;
    entry.origin = std::move(origin);
    entry.path = file.path;
    entry.id = file.id;
    entry.size = file.size;
    entry.changed = file.changed;
    entry.begun = file.changed;
    entry.kind = file.kind;
    entry.was_listed = true;
    return entry;
}

void progress_table::erase(std::uint64_t number) {
    const auto entry = entries_.find(number);
    if (entry == entries_.end()) return;
    if (entry->second.is_saved) erased_.push_back(number);
    changed_.erase(number);
    entries_.erase(entry);
}

tracked_file* progress_table::find(std::uint64_t number) {
    const auto entry = entries_.find(number);
    return entry == entries_.end() ? nullptr : &entry->second;
}

void progress_table::rank_last(tracked_file& entry) { entry.rank = ++last_number_; }

void progress_table::unsave(std::uint64_t number) {
    changed_.erase(number);
    if (std::exchange(entries_.at(number).is_saved, false)) erased_.push_back(number);
}

table_changes progress_table::changes() const {
    table_changes all{{}, erased_};
    for (const std::uint64_t number : changed_) all.changed.push_back(&entries_.at(number));
    std::ranges::sort(all.changed, {}, &saved_file::rank);
    return all;
}

void progress_table::forget_changes() {
    for (const std::uint64_t number : changed_) entries_.at(number).is_saved = true;
    changed_.clear();
    erased_.clear();
}

}  // namespace mqb::file
