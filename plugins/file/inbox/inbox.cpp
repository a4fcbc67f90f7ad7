#include "inbox.hpp"

#include <utility>

#include <unistd.h>

namespace mqb::file {

void inbox::prepare(bool drains) const {
    remover_.prepare();
    if (!input_.plan.is_check) remover_.recover_all(drains);
}

void inbox::finish(std::uint64_t number) {
    progress_table& table = input_.tracker.table();
    tracked_file* const entry = table.find(number);
    if (entry == nullptr || entry->role != file_role::followed || entry->state != file_state::present) return;
    if (entry->unsettled > 0 || entry->is_damaged || entry->settled_size != entry->size) return;
    if (std::cmp_less(host_.now(), entry->next_removal_at)) return;
    const std::optional<std::string>& directory =
        entry->settled.dead_letters > 0 && settings_.failed_to ? settings_.failed_to : settings_.move_to;
    if (entry->has_cut_record && !directory) {
        const std::string_view reason = " is kept, because a record exceeds `max_message_bytes` and its dead letter has only the beginning";
        return input_.skipped.report(sdk::join(subject_of(entry->path), reason), entry->id.born);
    }

    auto file = std::make_shared<open_file>(entry->path);
    try {
        file->bytes.open(false);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        return;  // the next listing tells what has become of it
    }
    const writer_state writers = input_.probe.evidence().writers_of(file->bytes.descriptor(), entry->path);
    if (writers == writer_state::present || !is_found_at(entry->as_listed(), entry->path)) return;

    std::optional<std::string> new_path;
    try {
        new_path = report_and_remove(*entry, directory);
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::bad_config || !input_.plan.is_pattern) throw;
        postpone_removal(*entry, failed.what());
    }
    if (!new_path) return table.touch(*entry);
    remove_marker(*entry);
    if (writers != writer_state::absent && !settings_.done_marker) return keep_following(*entry, *new_path, std::move(file));
    table.erase(number);
}

// Nothing is lost, so it is no gap.
void inbox::postpone_removal(tracked_file& entry, std::string_view reason) {
    constexpr std::int64_t retry_pause = 60 * one_second;
    const bool has_failed_before = entry.next_removal_at != 0;
    entry.next_removal_at = static_cast<std::int64_t>(host_.now()) + retry_pause;
    if (has_failed_before) return;
    std::string text = sdk::join(subject_of(entry.path), " is delivered, but stays in the inbox: ", reason);
    host_.warning(text);
    if (failed_removals_++ == 0) first_failure_ = std::move(text);
}

void inbox::require_all_removed() const {
    if (failed_removals_ == 1) throw sdk::bad_config(first_failure_);
    if (failed_removals_ > 1) throw sdk::bad_config(failed_removals_, " files could not be removed; the first: ", first_failure_);
}

// A removal that is tried again does not repeat the report.
std::optional<std::string> inbox::report_and_remove(tracked_file& entry, const std::optional<std::string>& directory) {
    const file_outcome outcome{entry.path, settings_.relative_name(entry.path), entry.size, entry.settled.records,
                               entry.settled.dead_letters};
    if (entry.reported_change != entry.changed) report_.send(outcome);
    entry.reported_change = entry.changed;
    // A file that is moved back into the inbox must start at its beginning.
    if (input_.store != nullptr) input_.store->forget(input_.tracker.table(), entry.number);
    std::optional<std::string> new_path = remover_.remove(entry.as_listed(), directory);
    entry.reported_change.reset();
    if (new_path) report_.log(outcome, *new_path);
    return new_path;
}

void inbox::report_unread_writes() {
    for (const auto& [number, file] : input_.descriptors) {
        const tracked_file* const entry = input_.tracker.table().find(number);
        if (entry == nullptr || entry->role != file_role::removed || entry->state != file_state::detached) continue;
        if (entry->settled_size != file->bytes.size()) late_writes_.report_loss(file->origin);
    }
}

// The marker `a.done` stays as long as another file such as `a.xml` needs it.
void inbox::remove_marker(const tracked_file& entry) {
    const std::optional<std::string> marker = settings_.done_marker ? find_marker(settings_, entry.path) : std::nullopt;
    if (!marker) return;
    const std::string_view stem = std::string_view(*marker).substr(0, marker->size() - settings_.done_marker->size());
    progress_table& table = input_.tracker.table();
    if (stem != entry.path && numbers_by_path_.empty())
        for (const auto& [number, other] : table.entries())
            if (other.is_at_origin()) numbers_by_path_[other.path] = number;
    auto next = stem == entry.path ? numbers_by_path_.end() : numbers_by_path_.lower_bound(std::string(stem));
    for (; next != numbers_by_path_.end() && next->first.starts_with(stem); ++next) {
        const tracked_file* const other = table.find(next->second);
        if (other != nullptr && other != &entry && other->is_at_origin() && find_marker(settings_, other->path) == marker) return;
    }
    ::unlink(marker->c_str());
}

void inbox::keep_following(tracked_file& entry, const std::string& new_path, std::shared_ptr<open_file> file) {
    entry.role = file_role::removed;
    if (new_path.empty()) {
        entry.state = file_state::detached;
        entry.kind = selection::detached;
        entry.end = end_state::seen;
        file->number = entry.number;
        file->id = entry.id;
        file->origin = entry.origin;
        input_.descriptors[entry.number] = std::move(file);
        return;
    }
    entry.path = new_path;
    entry.kind = selection::elsewhere;
    input_.tracker.table().touch(entry);
}

}  // namespace mqb::file
