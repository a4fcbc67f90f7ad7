// When the files are listed, and what a listing reports to the user.
#include "tracked_files.hpp"

#include <algorithm>
#include <ranges>

#include <mqb/sdk/broker/guarantee.hpp>

#include "link_targets.hpp"

namespace mqb::file {
namespace {

std::string describe(const file_gap& gap) {
    const std::string subject = subject_of(gap.path);
    switch (gap.kind) {
        case gap_kind::truncated: return subject + " was truncated, and no copy has all of it; data that was not read before may be lost";
        case gap_kind::replaced:
            return subject + " was replaced, and the previous file was not found; data that was not read before may be lost";
        case gap_kind::skipped: return subject + " was rotated several times, and a later rotation is missing; its records were not read";
        case gap_kind::vanished: break;
    }
    return subject + " was removed before the input had read all of it";
}

// Those that were last seen under their matching name.
std::vector<std::uint64_t> entries_under_origin(const progress_table& table) {
    std::vector<std::uint64_t> numbers;
    for (const auto& [number, entry] : table.entries())
        if (entry.path == entry.origin && entry.role == file_role::followed) numbers.push_back(number);
    return numbers;
}

}  // namespace

moment tracked_files::now() const { return {static_cast<std::int64_t>(host_.now()), static_cast<std::int64_t>(host_.wall())}; }

void tracked_files::list() {
    constexpr std::int64_t pause_factor = 20;
    const bool drains = tracker_.rules().drains;
    const auto follow_cuts = [this] {
        return queue_ && std::ranges::count_if(descriptors_, [this](const auto& item) { return queue_->follow_cut(*item.second); }) > 0;
    };
    const moment start = now();
    file_listing listing;
    do { listing = lister_.list(tracker_.table(), descriptors_, tracker_.wants_search(), drains); } while (follow_cuts());
    // Events exist only for what happens after a directory is watched.
    if ((settings_.reads_complete_files() || plan_.is_pattern) && !drains)
        for (const std::string& directory : lister_.directories()) probe_.evidence().watch(directory);
    probe_.evidence().read_events();
    has_read_since_listing_ = false;
    listed_at_ = start.steady;
    const std::vector<std::uint64_t> unmoved = listing.is_wide ? entries_under_origin(tracker_.table()) : std::vector<std::uint64_t>();
    tracker_.update(listing, start);
    report_missed_targets(unmoved);
    if (inbox_) inbox_->note_listing();
    listing_pause_ = pause_factor * (now().steady - start.steady);
    if (!tracker_.wants_listing()) probe_.forget_comparisons();
    release_descriptors();
    if (!tracker_.has_baseline()) return;
    report_gaps();
    hold_path();
    if (inbox_ && !plan_.is_check)
        for (const auto& [number, entry] : tracker_.table().entries())
            if (entry.settled_size == entry.size) finishable_.push_back(number);
    if (phase_ != phase::reading) finishable_.clear();
    // Which files exist is flushed at once, because their names may no longer tell it after a power failure.
    const bool has_news = tracker_.table().has_changes();
    save();
    if (has_news) sync();
}

bool tracked_files::is_listing_due(bool drains) {
    const int max_eager = drains || plan_.rules.follows_rotation() ? max_eager_listings : 1;
    const std::int64_t elapsed = now().steady - listed_at_;
    const bool is_settled_path =
        !plan_.is_pattern && !drains && plan_.rules.follows_rotation() && entry_at_path() != nullptr && tracker_.is_idle();
    if (elapsed >= std::max(listing_pause_, is_settled_path ? one_second : min_listing_pause)) {
        eager_listings_ = 0;
        return !drains || !is_exhausted(drains);
    }
    if (tracker_.wants_listing() || (drains && has_read_since_listing_)) return drains || eager_listings_++ < max_eager;
    return !drains && !plan_.is_pattern && elapsed >= listing_pause_ && has_path_changed();
}

// The reader notices by itself that its file grows.
bool tracked_files::has_path_changed() const {
    const tracked_file* const entry = entry_at_path();
    const std::optional<file_look> look = look_at_path(settings_.path);
    if (entry == nullptr || !look) return (entry != nullptr) != (look && look->is_regular) && !settings_.done_marker;
    if (!is_same_inode(id_of(*look), entry->id)) return true;
    const bool is_being_read = current_ && current_->number == entry->number;
    return !is_being_read && plan_.rules.follows_rotation() && (look->size != entry->size || look->changed != entry->changed);
}

const tracked_file* tracked_files::entry_at_path() const {
    if (plan_.is_pattern) return nullptr;
    for (const tracked_file& entry : tracker_.table().entries() | std::views::values | std::views::reverse)
        if (entry.is_at_origin() && entry.role == file_role::followed) return &entry;
    return nullptr;
}

void tracked_files::report_gaps() {
    std::vector<file_gap> gaps = tracker_.take_gaps();
    const auto vanished = std::ranges::stable_partition(gaps, [](const file_gap& gap) { return gap.kind != gap_kind::vanished; });
    if (vanished.size() > 1) {
        sdk::broker::report_gap(host_, sdk::join(subject_of(settings_.path), ": files were removed before the input had read them: ",
                                                 vanished.size(), ", such as '", vanished.front().path, "'"));
        gaps.erase(vanished.begin(), vanished.end());
    }
    for (const file_gap& gap : gaps) sdk::broker::report_gap(host_, describe(gap));
}

void tracked_files::report_missed_targets(const std::vector<std::uint64_t>& numbers) {
    for (const std::uint64_t number : numbers) {
        tracked_file* const entry = tracker_.table().find(number);
        if (entry == nullptr || entry->kind != selection::elsewhere || entry->state != file_state::present) continue;
        const std::optional<std::string> missed = find_missed_target(*entry, tracker_.table());
        if (!missed) continue;
        entry->hole_since.reset();  // the same gap
        sdk::broker::report_gap(host_, sdk::join(subject_of(entry->origin), " is a link whose target has changed several times, and '",
                                                 *missed, "' was not read; let `path` match the targets instead"));
    }
}

// Once in a run, so that a user who expects messages learns why there are none.
void tracked_files::report_waiting() {
    constexpr std::int64_t patience = 5 * one_second;
    const std::optional<waiting_file>& waiting = tracker_.waiting();
    const tracked_file* const entry = waiting ? tracker_.table().find(waiting->number) : nullptr;
    if (has_reported_waiting_ || entry == nullptr) return;
    const bool is_last_record = entry->has_rest;
    if (is_last_record && !tracker_.rules().drains && (listed_at_ - entry->unchanged_since < patience || settings_.record_start)) return;
    const std::int64_t seconds = plan_.rules.quiet_time() / one_second;
    if (waiting->writers == writer_state::present || (is_last_record && waiting->writers == writer_state::unclosed)) {
        host_.info(subject_of(entry->origin), " is open for writing; ",
                   is_last_record ? "its last record is read when it is complete" : "such a file is read after it is closed");
    } else if (is_last_record) {
        host_.info(subject_of(entry->origin),
                   ": the last record has no delimiter; it is delivered when it gets one, or when the file has not changed for ", seconds,
                   " s");
    } else if (waiting->writers == writer_state::unknown || waiting->writers == writer_state::unclosed) {
        host_.info(subject_of(entry->origin), " may still have a writer, so it is read when it has not changed for ", seconds,
                   " s; `stable_for` sets that time");
    } else {
        return;
    }
    has_reported_waiting_ = true;
}

bool tracked_files::is_exhausted(bool drains) const {
    return drains && !tracker_.is_waiting() && !has_read_since_listing_ && !probe_.is_comparing();
}

std::int64_t tracked_files::idle_time() const {
    const std::int64_t time = now().steady;
    if (!unfinished_.empty() && time < next_file_at_) return next_file_at_ - time;
    return listed_at_ + std::max(listing_pause_, min_listing_pause) - time;
}

}  // namespace mqb::file
