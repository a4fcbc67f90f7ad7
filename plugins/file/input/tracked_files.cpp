#include "tracked_files.hpp"

#include <algorithm>
#include <ranges>

#include "start_log.hpp"

namespace mqb::file {

tracked_files::tracked_files(sdk::host_ref host, const input_plan& plan, files::skipped_files& skipped, const outcome_report& report)
    : host_(host), plan_(plan), settings_(plan.settings), skipped_(skipped), lister_(host, plan, skipped),
      probe_(host, plan, lister_, descriptors_), tracker_(plan.rules, probe_), store_(position_store::of(plan)) {
    if (plan.rules.way == reading_way::queue) queue_.emplace(host, settings_, tracker_);
    if (settings_.removes_files()) inbox_.emplace(host, inbox::parts{plan, tracker_, probe_, descriptors_, skipped, store_.get()}, report);
}

tracked_files::~tracked_files() {
    try {
        finish_queue();
        sync();
    } catch (const std::exception& failed) { host_.warning("file source '", settings_.path, "': ", failed.what()); }
}

// What is settled is deleted now if that is not too much to copy. Otherwise the position tells the next start.
void tracked_files::finish_queue() {
    const tracked_file* const entry = entry_at_path();
    if (!queue_ || phase_ != phase::reading || entry == nullptr || !descriptors_.contains(entry->number)) return;
    const bool is_cut = queue_->finish(*descriptors_.at(entry->number));
    const auto is_unfinished = [entry](const tracked_file& other) {
        return &other != entry && !other.is_lost() && other.settled_size != other.size;
    };
    if (store_ && is_cut && std::ranges::none_of(tracker_.table().entries() | std::views::values, is_unfinished))
        store_->remove();
    else
        save();
}

void tracked_files::connect() {
    if (phase_ >= phase::connected) {
        if (current_) current_->bytes.reopen();
        return;
    }
    const bool drains = plan_.rules.drains;
    std::optional<sdk::failure> missing;
    try {
        if (plan_.is_pattern)
            require_pattern_folder(settings_.path, drains);
        else
            input_file(settings_.path_text()).open(drains);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::disconnected) throw;
        missing = failed;
    }
    const bool has_directory = look_at_path(pattern_folder(settings_.path)).has_value() || !settings_.checkpoint_directory.empty();
    const bool may_come = missing && missing->answer == sdk::status::retry;
    if (missing && (plan_.is_pattern || !has_directory || (!may_come && look_at_path(settings_.path)))) {
        was_missing_ = was_missing_ || may_come;
        throw *missing;
    }
    if (inbox_) inbox_->prepare(drains);
    if (phase_ == phase::created) restore();
    if (missing && !may_come && !was_saved_) throw *missing;
    for (int count = 0; count == 0 || (tracker_.wants_listing() && count < max_eager_listings && !probe_.is_comparing()); ++count) list();

    // The rest of a file that has lost the name is read meanwhile.
    const auto is_there = [](const tracked_file& entry) { return entry.role == file_role::followed && !entry.is_lost(); };
    const auto entries = tracker_.table().entries() | std::views::values;
    if (missing && std::ranges::none_of(entries, is_there) && !probe_.is_comparing()) {
        was_missing_ = true;
        throw *missing;
    }
    if (plan_.is_pattern && !inbox_ && std::ranges::none_of(entries, is_there))
        host_.log(drains ? MQB_LOG_WARNING : MQB_LOG_INFO, "file source '", settings_.path, "': no file matches", drains ? "" : " yet");
    log_start(was_saved_);
    phase_ = phase::connected;
}

void tracked_files::restore() {
    stored_positions stored;
    if (store_) {
        const std::string_view remedy = queue_ ? "`delete` allows one reader" : "a group allows one reader; use another group";
        const std::string why_not_alone = inbox_ ? "" : store_->lock(remedy);
        if (!why_not_alone.empty())
            host_.warning("file source '", settings_.path, "': ", why_not_alone, "; another reader of the group would not be noticed");
        stored = store_->load(probe_, [this] { return lister_.list(tracker_.table(), descriptors_, false, plan_.rules.drains); });
    }
    if (!stored.damage.empty()) host_.warning("file source '", settings_.path, "': ", stored.damage);
    const bool starts_at_end = settings_.is_subscriber() || (settings_.is_group() && settings_.read_from_tail);
    if (!stored.exists) stored.baseline->skips_existing = starts_at_end && !was_missing_;
    tracker_.restore(stored.files, stored.baseline);
    was_saved_ = stored.exists;
    phase_ = phase::restored;
}

void tracked_files::log_start(bool was_saved) const {
    const bool drains = plan_.rules.drains;
    if (settings_.reads_complete_files() && !drains)
        host_.info("file source '", settings_.path, "' waits for new files at its end; use --drain to stop there");
    if (inbox_) return;
    const tracked_file* const entry = entry_at_path();
    const std::uint64_t position = entry != nullptr ? entry->settled.position : 0;
    if (was_missing_ && !plan_.is_pattern && position == 0)
        host_.info("file source '", settings_.path, "': starts at the beginning, because the file is new");
    else if (!was_saved || !settings_.is_group())
        log_new_start(host_, settings_, drains);
    else
        log_saved_start(host_, settings_, store_->has_sidecar() ? sdk::join("byte ", position, ", the position") : "the saved positions");
}

const input_file* tracked_files::only_source() const {
    const tracked_file* const entry = entry_at_path();
    if (entry == nullptr || plan_.rules.way != reading_way::follow || entry->is_packed || !tracker_.is_idle()) return nullptr;
    const auto held = descriptors_.find(entry->number);
    return held == descriptors_.end() ? nullptr : &held->second->bytes;
}

std::vector<listed_file> tracked_files::known_files() const {
    std::vector<listed_file> files;
    for (const auto& [number, entry] : tracker_.table().entries())
        if (entry.state == file_state::present) files.push_back(entry.as_listed());
    return files;
}

// Of a packed file, the stored bytes count.
std::optional<std::uint64_t> tracked_files::lag(const open_file* reading, std::uint64_t position) {
    if (phase_ < phase::connected || !plan_.rules.counts_bytes) return std::nullopt;
    std::uint64_t bytes = 0;
    for (const auto& [number, entry] : tracker_.table().entries()) {
        const auto held = descriptors_.find(number);
        const bool is_followed = entry.role == file_role::followed && !entry.is_lost() && entry.kind != selection::excluded;
        if (!is_followed || entry.is_damaged || (entry.is_blank() && entry.end == end_state::seen)) continue;
        const std::uint64_t size = held != descriptors_.end() ? held->second->bytes.size() : entry.size;
        std::uint64_t done = entry.has_rest || !entry.read_size ? (entry.is_packed ? 0 : entry.read.position) : *entry.read_size;
        if (reading != nullptr && reading->number == number)
            done = entry.is_packed ? reading->bytes.position() : position - reading->removed;
        bytes += std::max(size, done) - done;
    }
    return bytes;
}

void tracked_files::report_unread_writes() {
    if (inbox_) inbox_->report_unread_writes();
}

void tracked_files::require_all_removed() const {
    if (inbox_) inbox_->require_all_removed();
}

void tracked_files::report_late_writes() {
    if (inbox_) inbox_->report_late_writes();
}

}  // namespace mqb::file
