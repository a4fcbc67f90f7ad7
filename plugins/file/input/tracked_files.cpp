#include "tracked_files.hpp"

#include <algorithm>
#include <ranges>

#include <mqb/sdk/broker/guarantee.hpp>

#include "small_file.hpp"
#include "start_log.hpp"

namespace mqb::file {
namespace {

constexpr std::int64_t min_listing_pause = one_second / 10;
constexpr int max_eager_listings = 8;
constexpr std::size_t max_unsettled_files = 64;
// Descriptors let the input finish a file that is removed.
constexpr std::size_t max_idle_descriptors = 16, max_waiting_descriptors = 256;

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

}  // namespace

tracked_files::tracked_files(sdk::host_ref host, const input_plan& plan, files::skipped_files& skipped, const outcome_report& report)
    : host_(host), plan_(plan), settings_(plan.settings), skipped_(skipped), lister_(host, plan, skipped),
      probe_(host, plan, lister_, descriptors_), tracker_(plan.rules, probe_), store_(position_store::of(plan)) {
    if (plan.rules.way == reading_way::queue) queue_.emplace(host, settings_, tracker_);
    if (settings_.removes_files()) inbox_.emplace(host, inbox::parts{plan, tracker_, probe_, descriptors_, skipped, store_.get()}, report);
}

// What is settled is deleted now if that is not too much to copy. Otherwise the position tells the next start.
tracked_files::~tracked_files() {
    if (inbox_) inbox_->report_unread_writes();
    const tracked_file* const entry = entry_at_path();
    if (!queue_ || phase_ != phase::reading || entry == nullptr || !descriptors_.contains(entry->number)) return;
    try {
        const bool is_cut = queue_->finish(*descriptors_.at(entry->number));
        const auto is_unfinished = [entry](const tracked_file& other) {
            return &other != entry && !other.is_lost() && other.settled_size != other.size;
        };
        if (store_ && is_cut && std::ranges::none_of(tracker_.table().entries() | std::views::values, is_unfinished))
            store_->remove();
        else
            save();
    } catch (const std::exception& failed) { host_.warning("file source '", settings_.path, "': ", failed.what()); }
}

// ---- The start ----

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

// ---- Listing ----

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
    if (settings_.reads_complete_files() && !drains)
        for (const std::string& directory : lister_.directories()) probe_.evidence().watch(directory);
    probe_.evidence().read_events();
    has_read_since_listing_ = false;
    listed_at_ = start.steady;
    tracker_.update(listing, start);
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
    save();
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

// Once in a run, so that a user who expects messages learns why there are none.
void tracked_files::report_waiting() {
    constexpr std::int64_t patience = 5 * one_second;
    const std::optional<waiting_file>& waiting = tracker_.waiting();
    const tracked_file* const entry = waiting ? tracker_.table().find(waiting->number) : nullptr;
    if (has_reported_waiting_ || entry == nullptr) return;
    const bool is_last_record = entry->has_rest;
    if (is_last_record && !tracker_.rules().drains && (listed_at_ - entry->unchanged_since < patience || settings_.record_start)) return;
    const std::int64_t seconds = plan_.rules.quiet_time() / one_second;
    if (waiting->writers == writer_state::present) {
        host_.info(subject_of(entry->origin), " is open for writing; ",
                   is_last_record ? "its last record is read when it is complete" : "such a file is read after it is closed");
    } else if (is_last_record) {
        host_.info(subject_of(entry->origin),
                   ": the last record has no delimiter; it is delivered when it gets one, or when the file has not changed for ", seconds,
                   " s");
    } else if (waiting->writers == writer_state::unknown) {
        host_.info(subject_of(entry->origin), " may still have a writer, so it is read when it has not changed for ", seconds,
                   " s; `stable_for` sets that time");
    } else {
        return;
    }
    has_reported_waiting_ = true;
}

// ---- Descriptors ----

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
    open(*entry, entry->is_packed ? 0 : entry->read_size.value_or(entry->read.position));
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
        if (failed.answer == sdk::status::disconnected ||
            (failed.answer != sdk::status::retry && !plan_.is_pattern && entry.is_at_origin()))
            throw;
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

// ---- Reading ----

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
        if (has_grown()) return current_;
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

void tracked_files::note_end(open_file& file, std::uint64_t position, bool has_rest) {
    has_read_since_listing_ = true;
    const tracked_file* const entry = tracker_.table().find(file.number);
    if (entry == nullptr) return release(file.number);
    if (!plan_.rules.counts_bytes) {
        constexpr std::int64_t max_wait = one_second / 2;
        tracker_.note_end(file.number, {file.look.size, file.look.changed, position, entry->read_print}, false, now());
        if (plan_.is_record_inbox() && entry->unsettled > 0 && unfinished_.empty()) next_file_at_ = now().steady + max_wait;
        if (plan_.is_record_inbox() && entry->unsettled > 0) unfinished_.insert(file.number);
        if (inbox_) finishable_.push_back(file.number);
        current_.reset();
        if (entry->state != file_state::detached) release(file.number);
        return;
    }
    position -= file.removed;
    const bool is_final = !plan_.awaits_acknowledgements();
    const std::int64_t changed = look_at_open(file.bytes.descriptor()).value_or(file_look{}).changed;
    const bool digests = is_final && !entry->is_packed && !tracker_.rules().drains;
    const std::optional<fingerprint> print =
        print_at(file, entry->read_print, entry->is_packed ? file.bytes.position() : position, digests);
    if (!print) return note_cut(file);
    tracker_.note_end(file.number, {file.bytes.position(), changed, position, *print}, has_rest, now());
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

// ---- Acknowledgements ----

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
}

// ---- Questions ----

bool tracked_files::is_exhausted(bool drains) const {
    return drains && !tracker_.is_waiting() && !has_read_since_listing_ && !probe_.is_comparing();
}

std::int64_t tracked_files::idle_time() const {
    const std::int64_t time = now().steady;
    if (!unfinished_.empty() && time < next_file_at_) return next_file_at_ - time;
    return listed_at_ + std::max(listing_pause_, min_listing_pause) - time;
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

void tracked_files::report_late_writes() {
    if (inbox_) inbox_->report_late_writes();
}

}  // namespace mqb::file
