#include "matched_files.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/stat.h>

#include <mqb/sdk/broker/guarantee.hpp>

#include "file_look.hpp"
#include "formats/naming/format_names.hpp"
#include "packed/packed_input.hpp"
#include "path_pattern.hpp"
#include "rotation.hpp"
#include "small_file.hpp"
#include "start_log.hpp"
#include "whole/arrivals.hpp"

namespace mqb::file {
namespace {

constexpr std::size_t most_open = 64;               // files with something unsettled, and the one that is read
constexpr std::size_t max_held_files = 256;         // each takes a descriptor
constexpr std::size_t most_files = 100'000;         // of which something is remembered
constexpr std::size_t places_to_spare = 1000;       // of files that are gone, which may be renamed back
constexpr std::uint64_t least_pause = 100'000'000;  // ns, between two lists

constexpr auto identity_of = [](const input_file& file) { return file_identity{file.device(), file.inode()}; };

bool is_readable_at(const std::string& path, const saved_place& place) try {
    input_file bytes(path);
    bytes.open(true);
    return is_in(place, bytes);
} catch (const sdk::failure&) { return false; }

// Whether the file itself is still at its path, but without the text that was read.
bool was_truncated(const file_reading& reading) try {
    input_file bytes(reading.print.path);
    bytes.open(true);
    const bool has_inode = reading.identity == identity_of(bytes) || reading.identity == retired_identity(reading.print.head);
    return has_inode && is_as_old(reading.print, bytes) && !is_in(reading.print, bytes);
} catch (const sdk::failure&) { return false; }

// Steps back to the last place that the copy has. Returns false if it has none.
bool fit_to_copy(file_reading& reading, const input_file& copy) {
    while (!is_in(reading.print, copy))
        if (!reading.step_back()) return false;
    return true;
}

// As much as a saved place covers. Damage is reported when the file is read.
std::string first_text(const config& settings, read_file& packed) try {
    packed.bytes.go_to(0);
    return packed_input(packed.bytes, settings, packed.packed->compression).first_text(1024, 64);
} catch (const undecodable&) { return {}; }

}  // namespace

matched_files::matched_files(const config& chosen, sdk::host_ref host, bool drains, files::skipped_files& skipped)
    : config_(chosen), host_(host), drains_(drains), skipped_(skipped), rotations_(chosen) {
    if (chosen.is_group()) table_.emplace(chosen.position_file(true), chosen.is_array());
    if (chosen.is_group() && chosen.record_start) unfinished_.emplace(chosen.position_file(true) + ".waiting");
}

bool matched_files::open() {
    if (is_open()) {
        current().bytes.reopen();
        return false;
    }
    if (table_) {
        const std::string note = table_->open();
        if (!note.empty()) host_.warning("file source '", config_.path, "': ", note);
        if (!has_listed_) is_new_group_ = !table_->has_begun();
    }
    if (unfinished_) {
        const std::string note = unfinished_->open();
        if (!note.empty()) host_.warning("file source '", config_.path, "': ", note);
    }
    if (!has_listed_) log_start();
    if (next_.empty() && (drains_ || !has_listed_ || host_.now() - listed_ >= pause_)) list();
    begin_at_ends();
    for (int new_lists = 0; files_.empty() && has_next(new_lists);)
        if (file first = open_next()) files_.push_back(std::move(first));
    if (is_open()) report_repeat(current().bytes);
    set_begun();
    return is_open();
}

void matched_files::log_start() const {
    if (table_ && (table_->has_begun() || table_->size() > 0))
        log_saved_start(host_, config_, "the saved positions");
    else
        log_new_start(host_, config_, drains_);
}

// The ends at which a tail begins are saved at once, and before anything is read: a kill in between would leave the next start at later ones.
void matched_files::begin_at_ends() {
    if (!table_ || table_->has_begun() || !begins_at_end()) return;
    std::vector<std::pair<file_identity, saved_place>> ends;
    for (const file_identity& identity : next_) {
        const known& one = all_.at(identity);
        input_file bytes(one.path);
        try {
            bytes.open(false);
        } catch (const sdk::failure&) { continue; }  // told when it is to be read
        if (identity_of(bytes) != identity) continue;
        saved_place end = go_to_end(bytes, one.first_size);
        if (end.place > 0 && !bytes.is_cut()) ends.emplace_back(identity, std::move(end));
    }
    table_->begin_with(std::move(ends));
}

// As it was at the first list: what came since is read.
saved_place matched_files::go_to_end(input_file& bytes, std::uint64_t first_size) const {
    const bool is_packed = !stored_packing(config_, bytes).is_plain();
    bytes.go_to(std::min(first_size, bytes.size()));
    if (!is_packed) bytes.go_back(bytes.end_of_records(first_size, config_.boundaries()));
    saved_place end = print_of(bytes, bytes.position());
    end.is_finished = is_packed;
    return end;
}

// All that was there at the start has its place: what comes from here on is new, in the next run too.
void matched_files::set_begun() {
    if (table_ && next_.empty()) table_->set_begun();
}

// All that match now, and of these in next_ those that have something to read.
void matched_files::list() {
    const bool is_first = !std::exchange(has_listed_, true);
    listed_ = host_.now();
    outdated_path_.clear();
    rotations_.forget_listing();
    const unread_folder warn = [this](const std::string& folder, const std::string& why) {
        skipped_.report(sdk::join(subject_of(config_.path), ": '", folder, "' is not read: ", why));
    };
    // A scan may miss a file that is created meanwhile and still return a later one. The second scan is complete up to the last name
    // of the first; files after that name are read in the next round.
    std::vector<std::string> paths = selected_paths(config_, drains_, warn);
    const std::string complete_until = paths.empty() ? std::string{} : paths.back();
    if (paths.empty() && is_first)
        host_.log(drains_ ? MQB_LOG_WARNING : MQB_LOG_INFO, "file source '", config_.path, "': no file matches", drains_ ? "" : " yet");
    if (!paths.empty()) paths = selected_paths(config_, drains_, warn);
    // Of many files the list is not most of the work.
    pause_ = std::max(least_pause, 20 * (host_.now() - listed_));
    if (paths.size() > most_files) throw sdk::bad_config("path: more than ", most_files, " files match '", config_.path, "'");
    for (auto& [identity, one] : all_) one.is_there = false;
    next_.clear();
    for (const std::string& path : paths) {
        const std::optional<file_look> is = look_at_path(path);
        if (!is && !look_at_entry(path) && errno == ENOENT) outdated_path_ = path;
        if (is && !is->is_regular) pass_over(path, "it is not a regular file");
        if (!is || !is->is_regular) continue;
        const file_identity identity{is->device, is->inode};
        known& one = all_[identity];
        if (one.is_there) continue;                    // another name of the same file
        if (is_another(one.born, is->born)) one = {};  // the one of before is gone
        one.is_there = true;
        one.born = is->born;
        one.path = path;
        if (is_first) one.first_size = is->size;
        one.size = is->size;
        one.changed = is->changed;
        const bool is_as_read = is->size == one.read_size && one.changed == one.read_changed;
        const bool has_unread = held_.contains(identity) || (!is_as_read && is->size > 0);
        one.is_waiting = has_unread && !is_ahead(identity);
        if (one.is_waiting && path <= complete_until) next_.push_back(identity);
        if (one.is_waiting && path > complete_until) outdated_path_ = path;
    }
    queue_departed();
    report_vanished();
    std::vector<file_identity> there;
    std::erase_if(all_, [&](const auto& one) { return !one.second.is_there && !is_in_files(one.first) && !held_.contains(one.first); });
    for (const auto& [identity, one] : all_) there.push_back(identity);
    if (table_ && is_first)
        table_->expect_copies(paths, [this](const file_identity& of, const saved_place& place) {
            const auto at = all_.find(of);
            return at == all_.end() || is_another(at->second.born, place.born) ? std::string() : at->second.path;
        });
    if (table_ && is_first) load_history();
    if (table_ && table_->size() > 2 * there.size() + places_to_spare) table_->keep_only(there);
    if (unfinished_ && is_first) report_missing_records();
    if (unfinished_) forget_departed_records();
}

// Oldest first, because several of the files can have had the same path.
void matched_files::load_history() {
    std::vector<file_reading> readings;
    for (const auto& [identity, place] : table_->places())
        if (!place.is_packed()) readings.push_back({identity, place});
    std::ranges::stable_sort(readings, {}, [](const file_reading& reading) { return reading.print.born; });
    for (file_reading& reading : readings) history_.add(std::move(reading));
}

// The file may have been renamed within the pattern, or restored under its name.
void matched_files::report_missing_records() {
    const std::map<file_identity, saved_place> places = unfinished_->places();
    for (const auto& [identity, place] : places) {
        const auto entry = all_.find(identity);
        if (entry != all_.end() && is_readable_at(entry->second.path, place)) continue;
        if (!is_readable_at(place.path, place))
            sdk::broker::report_gap(host_, sdk::join("file source '", place.path, "' was removed, renamed or truncated while the route ",
                                                     "was stopped, so its last record is not delivered; let `path` match rotated names"));
        unfinished_->forget(identity);
    }
}

// A file leaves all_ only after its record has been settled or reported.
void matched_files::forget_departed_records() {
    std::vector<file_identity> departed;
    for (const auto& [identity, place] : unfinished_->places())
        if (!all_.contains(identity)) departed.push_back(identity);
    for (const file_identity& identity : departed) unfinished_->forget(identity);
}

bool matched_files::has_left() {
    const auto entry = all_.find(identity_of(current().bytes));
    return entry == all_.end() || !entry->second.is_there;
}

bool matched_files::can_hold() const noexcept { return held_.size() < max_held_files; }

void matched_files::hold(const input_file& bytes) {
    sdk::unique_fd copy(::fcntl(bytes.descriptor(), F_DUPFD_CLOEXEC, 0));
    if (!copy) throw sdk::disconnected("cannot keep file source '", bytes.path(), "' open: ", std::generic_category().message(errno));
    held_[identity_of(bytes)] = std::move(copy);
}

// Held files that no longer match come first, because a newer file may have their name.
void matched_files::queue_departed() {
    for (const auto& [identity, descriptor] : held_) {
        known& entry = all_.at(identity);
        if (entry.is_there) continue;
        entry.is_waiting = false;
        if (!is_ahead(identity)) next_.push_front(identity);
    }
}

void matched_files::report_vanished() {
    std::size_t count = 0;
    std::string example;
    for (auto& [identity, entry] : all_) {
        if (entry.is_there || !std::exchange(entry.is_waiting, false)) continue;
        example = entry.path;
        ++count;
    }
    if (count == 0) return;
    sdk::broker::report_gap(host_, sdk::join("file source '", config_.path, "': files were removed before the input reached them: ", count,
                                             ", such as '", example, "'"));
}

// The print is taken first: if the file then still is what was read, these were its bytes.
void matched_files::note_progress(read_file& source, std::uint64_t place) {
    const auto entry = all_.find(identity_of(source.bytes));
    if (entry == all_.end() || source.is_packed() || place == entry->second.print.place) return;
    const saved_place print = place > 0 ? print_of(source.bytes, place) : saved_place{};
    if (source.bytes.is_cut()) return;
    entry->second.print = print;
    if (place > 0) history_.add({entry->first, print, {}, host_.now() / 1'000'000'000}, &source.bytes);
}

bool matched_files::is_being_written(const known& entry, const input_file& bytes) const {
    constexpr std::int64_t quiet_ns = 1'000'000'000;
    if (std::abs(static_cast<std::int64_t>(host_.wall()) - entry.changed) < quiet_ns || bytes.size() != entry.size) return true;
    return whole::find_writer(bytes.descriptor()) == whole::writer_state::present;
}

bool matched_files::still_exists(const file_identity& identity, const saved_place& place) const {
    const auto entry = all_.find(identity);
    return entry != all_.end() && entry->second.is_there && is_readable_at(entry->second.path, place);
}

// Several rotations can begin alike. So the original must be gone, or be the file that is being compressed, and it counts only once.
// The consumer compares the bytes before the place when it gets there.
void matched_files::find_original(read_file& packed) {
    if (has_unsettled_truncation()) return;
    const std::string& path = packed.bytes.path();
    const std::string plain_path = codec::compression_of_name(path) == codec::compression::none ? path : path.substr(0, path.rfind('.'));
    std::optional<std::string> text;
    packed.original = history_.take_original(plain_path, [&](const file_reading& reading) {
        if (!text) text = first_text(config_, packed);
        if (checksum(std::string_view(*text).substr(0, reading.print.head_size)) != reading.print.head) return false;
        return !still_exists(reading.identity, reading.print) || all_.at(reading.identity).path == plain_path;
    });
    if (packed.original) packed.settled = packed.original->print.place;
}

// If such records are rejected, only a copy of the file can deliver them again, so no copy may pass over them yet.
bool matched_files::has_unsettled_truncation() {
    return table_ && std::ranges::any_of(files_, [](const file& source) {
               return !source->is_packed() && (source->lost ? source->unsettled > 0 : source->bytes.is_cut());
           });
}

// Exactly once recognizes copies by their stamps.
bool matched_files::may_be_copy(const std::string& path) const {
    const std::string original(without_addition(path));
    return config_.detects_compression && original != path && history_.last_at(original) != nullptr;
}

// `copytruncate` writes the copy first. Only the truncation tells it from another file with the same text.
bool matched_files::awaits_truncation(known& entry, const input_file& bytes) {
    constexpr std::uint64_t max_wait_ns = 60'000'000'000;
    if (!entry.is_new || !may_be_copy(entry.path)) return false;
    if (has_unsettled_truncation()) return true;
    if (!entry.first_opened) entry.first_opened = host_.now();
    if (host_.now() - *entry.first_opened >= max_wait_ns || !is_being_written(entry, bytes)) return false;
    return is_readable_at(std::string(without_addition(entry.path)), print_of(bytes, bytes.size()));
}

// The copy that `copytruncate` has made continues where its original was left.
void matched_files::find_truncated_original(known& entry, read_file& copy) {
    if (copy.is_packed() || !may_be_copy(entry.path) || has_unsettled_truncation()) return;
    copy.original = history_.take_original(entry.path, [&](const file_reading& reading) {
        file_reading fitted = reading;
        return reading.print.path == without_addition(entry.path) && was_truncated(reading) && fit_to_copy(fitted, copy.bytes);
    });
    if (!copy.original) return;
    file_reading fitted = *copy.original;
    if (!fit_to_copy(fitted, copy.bytes)) return;
    entry.print = print_of(copy.bytes, fitted.print.place);
    history_.add({identity_of(copy.bytes), entry.print});
    host_.info(subject_of(entry.path), " is a copy of a truncated file, and continues at byte ", entry.print.place);
}

// From now on, no other file may continue at the original's position.
void matched_files::forget_original(read_file& source) {
    const std::optional<file_reading> original = std::exchange(source.original, {});
    if (!original) return;
    const auto entry = table_->places().find(original->identity);
    if (entry != table_->places().end() && !entry->second.is_packed() && !still_exists(entry->first, entry->second))
        table_->forget(original->identity);
    table_->forget(retired_identity(original->print.head));
}

// Such a file may be a longer copy, or new data that begins in the same way. Skipping would lose the latter.
void matched_files::report_repeat(const input_file& bytes) {
    constexpr std::uint64_t min_evidence_bytes = 16;  // a shorter beginning, such as that of a trigger file, recurs in new data
    const file_reading* const last = history_.last_at(bytes.path());
    if (last == nullptr || last->print.place < min_evidence_bytes || bytes.position() != 0) return;
    const saved_place& read = last->print;
    const bool is_same_file = last->identity == identity_of(bytes) && is_as_old(read, bytes);
    if (is_same_file || !is_in(read, bytes)) return;
    host_.warning("file source '", bytes.path(), "' was replaced by a file that begins with the ", read.place,
                  " bytes already read, so those records are delivered again; append to the file, or give each new file its own name");
}

// A new file has data, so its writer has left the file that had the path before.
void matched_files::report_unread_rotation(const input_file& bytes) {
    const file_reading* const last = history_.last_at(bytes.path());
    if (last == nullptr || held_.contains(last->identity)) return;
    if (last->identity == identity_of(bytes) && is_as_old(last->print, bytes)) return;
    const std::optional<std::string> rotation = rotations_.find_unread(history_.places_at(bytes.path()));
    if (!rotation) return;
    sdk::broker::report_gap(host_, sdk::join(subject_of(bytes.path()), " was rotated to '", *rotation, "', whose last records may be ",
                                             "unread; let `path` match rotated names, as '*.log*' does"));
}

void matched_files::pass_over(const std::string& path, std::string_view why) {
    if (passed_over_.size() < most_files && passed_over_.insert(checksum(path)).second)
        host_.warning("file source '", config_.path, "': '", path, "' is not read: ", why);
}

// It is the one that is read, or one that follows.
bool matched_files::is_ahead(const file_identity& of) const {
    return std::any_of(files_.begin() + static_cast<std::ptrdiff_t>(std::min(reading_, files_.size())), files_.end(),
                       [&](const file& one) { return !one->lost && !one->is_closed && identity_of(one->bytes) == of; });
}

bool matched_files::is_in_files(const file_identity& of) const {
    return std::ranges::any_of(files_, [&](const file& one) { return identity_of(one->bytes) == of; });
}

// A drain has no later round in which it would find a file that was renamed or replaced since the list.
bool matched_files::has_next(int& new_lists) {
    constexpr int max_new_lists = 8;
    while (next_.empty() && drains_ && !outdated_path_.empty()) {
        if (++new_lists > max_new_lists) throw sdk::disconnected("file source '", outdated_path_, "' keeps being renamed or replaced");
        list();
    }
    return !next_.empty();
}

matched_files::file matched_files::open_next() {
    const file_identity identity = next_.front();
    next_.pop_front();
    const auto at = all_.find(identity);
    if (at == all_.end()) return nullptr;
    known& one = at->second;
    file opened = std::make_unique<read_file>(one.path, ++last_number_);
    input_file& bytes = opened->bytes;
    try {
        if (const auto held = held_.find(identity); held != held_.end())
            bytes.take_over(held->second.get(), 0, read_mark());
        else
            bytes.open(false);
    } catch (const sdk::failure& failed) {
        if (failed.answer == sdk::status::retry)
            outdated_path_ = one.path;
        else if (failed.answer == sdk::status::disconnected && !drains_)
            host_.warning(failed.what());
        else
            skipped_.report(failed.what(), one.born);
        return nullptr;  // the next list tries again
    }
    if (identity_of(bytes) != identity || is_another(one.born, bytes.born())) {
        outdated_path_ = one.path;
        return nullptr;
    }
    opened->packed = stored_packing(config_, bytes);
    if (opened->is_packed() && !drains_ && (is_being_written(one, bytes) || has_unsettled_truncation())) return nullptr;
    one.is_waiting = false;
    if (!opened->is_packed() && !drains_ && awaits_truncation(one, bytes)) return nullptr;
    const bool is_there = one.is_new ? find_start(one, *opened) : is_in(one.print, bytes);
    // The file may be cut at any time: its mark is taken before it is seen, once more, to be the one of which the place is.
    bytes.go_to(one.print.place);
    const bool is_read = is_there && is_in(one.print, bytes);
    // Of a copy, and of the end at which a group begins.
    if (is_read && one.is_new && table_ && one.print.place > 0 && table_->take_over(bytes, one.print)) forget_original(*opened);
    if (one.is_new) report_unread_rotation(bytes);
    opened->is_first_of_path = is_new_path(one.path) && one.is_new;
    one.is_new = false;
    if (!is_read) {
        sdk::broker::report_gap(host_, sdk::join("file source '", one.path, "' was truncated or replaced: it is read from its beginning"));
        if (unfinished_) unfinished_->forget(identity);
        one.print = {};
        next_.push_front(identity);
        return nullptr;
    }
    held_.erase(identity);
    if (one.print.place > 0 && one.print.place == bytes.size() && (!opened->is_packed() || one.print.is_finished)) {
        one.print.path = one.path;
        if (!opened->is_packed()) history_.add({identity, one.print}, &bytes);
        one.read_size = one.print.place;
        one.read_changed = one.changed;
        return nullptr;
    }
    opened->settled = opened->is_packed() ? one.print.text_place : one.print.place;
    if (opened->is_packed() && opened->settled == 0) find_original(*opened);
    return opened;
}

// Where reading of a file begins that was not opened before. False: it is known, and is another one by now.
bool matched_files::find_start(known& of, read_file& source) {
    input_file& bytes = source.bytes;
    bool is_other = false;
    if (std::optional<saved_place> saved = table_ ? table_->place_of(bytes, is_other) : std::nullopt) {
        of.print = *std::move(saved);
    } else if (!is_other && of.first_size > 0 && begins_at_end()) {
        of.print = go_to_end(bytes, of.first_size);
        if (bytes.is_cut()) return false;
    } else if (!is_other) {
        find_truncated_original(of, source);
    }
    return !is_other;
}

// Once too many are known, none is.
bool matched_files::is_new_path(const std::string& path) {
    return read_paths_.size() < most_files && read_paths_.insert(checksum(path)).second;
}

bool matched_files::begins_at_end() const { return config_.is_subscriber() || (table_ && config_.read_from_tail && is_new_group_); }

matched_files::sight matched_files::look(std::uint64_t unread) {
    read_file& now = current();
    const bool is_cut = !now.is_closed && now.bytes.is_cut();
    left_at_ = drains_ || is_cut ? now.bytes.position() : now.bytes.position() - unread;
    if (!now.is_closed && !is_cut) note_progress(now, left_at_);
    const sight next = drains_ || is_cut ? sight::ended : sight::moved;
    if (unfinished_ && next == sight::moved && unread > 0 && !unfinished_->places().contains(identity_of(now.bytes)))
        unfinished_->save(now.bytes, now.bytes.position());
    if (reading_ + 1 < files_.size()) return next;
    if (is_cut && !now.lost) {
        set_lost(now);
        next_.push_front(identity_of(now.bytes));
    }
    set_begun();
    if (next_.empty()) {
        if (!drains_ && host_.now() - listed_ < pause_) return sight::nothing;
        list();
        if (config_.record_start && next == sight::moved && unread > 0 && has_left()) return sight::again;
    }
    for (int new_lists = 0; has_next(new_lists);) {
        if (files_.size() >= most_open) return sight::full;
        file opened = open_next();
        if (!opened) continue;
        files_.push_back(std::move(opened));
        return next;
    }
    return sight::nothing;
}

void matched_files::set_lost(read_file& cut) {
    sdk::broker::report_gap(host_,
                            sdk::join("file source '", cut.bytes.path(), "' was truncated; data appended since the last poll may be ",
                                      "lost. It is read from its beginning"));
    if (unfinished_) unfinished_->forget(identity_of(cut.bytes));
    cut.lost = true;
    if (const auto at = all_.find(identity_of(cut.bytes)); at != all_.end()) at->second.print = {}, at->second.read_size = 0;
}

void matched_files::proceed() {
    read_file& left = current();
    held_.erase(identity_of(left.bytes));  // after a rewind
    if (const auto at = all_.find(identity_of(left.bytes)); at != all_.end() && !left.lost && !left.is_closed) {
        known& one = at->second;
        one.read_size = left.bytes.position();
        // Its last record waits for a timeout, so the file is opened again even if it does not change.
        if (config_.record_start && left_at_ < one.read_size && one.is_there) {
            if (can_hold()) hold(left.bytes);
            one.read_size = left_at_;
            one.is_waiting = true;
        }
        one.read_changed = one.changed;
        if (left.bytes.is_cut()) set_lost(left);
    }
    ++reading_;
    leave_settled();
    report_repeat(current().bytes);
}

void matched_files::close(std::uint64_t place, bool is_complete) {
    read_file& source = current();
    note_progress(source, place);
    if (const auto entry = all_.find(identity_of(source.bytes)); entry != all_.end()) {
        known& one = entry->second;
        if (source.is_packed()) {
            one.print = place > 0 || is_complete ? print_of(source.bytes, source.bytes.position()) : saved_place{};
            one.print.text_place = place;
            one.print.is_finished = is_complete;
        }
        one.read_size = is_complete ? source.bytes.position() : std::min(one.size, source.bytes.size());
        one.read_changed = one.changed;
    }
    source.is_closed = true;
    if (is_complete) source.text_end = place;
    save_finished();
}

bool matched_files::save(read_file& source, std::uint64_t end, bool is_finished) {
    if (!source.is_packed()) return table_->save(source.bytes, end);
    if (!table_->save(source.bytes, source.bytes.position(), end, is_finished)) return false;
    forget_original(source);
    return true;
}

// A rotation's position covers records that were read from its original, so all earlier files must be settled.
void matched_files::save_finished() {
    for (const file& source : files_) {
        if (!table_ || source->unsettled > 0) return;
        if (source->text_end && save(*source, *source->text_end, true)) source->settled = *source->text_end;
        source->text_end.reset();
    }
}

void matched_files::leave_settled() noexcept {
    while (reading_ > 0 && (!keeps_place() || files_.front()->unsettled == 0)) {
        files_.pop_front();
        --reading_;
    }
}

void matched_files::settle(std::uint64_t number, std::uint64_t end, std::uint32_t messages) {
    const auto at = std::ranges::find_if(files_, [&](const file& one) { return one->number == number; });
    if (at == files_.end()) return;
    read_file& of = **at;
    if (unfinished_ && !of.lost && end >= of.bytes.size()) unfinished_->forget(identity_of(of.bytes));
    if (!of.lost && end != of.text_end && save(of, end, false)) of.settled = end;
    of.unsettled -= std::min<std::uint64_t>(of.unsettled, messages);
    save_finished();
    leave_settled();
}

void matched_files::rewind() {
    reading_ = 0;
    for (const file& one : files_) {
        if (one->unsettled > 0) history_.forget(one->bytes.path(), identity_of(one->bytes));
        one->unsettled = 0;
        one->is_closed = false;
        one->text_end.reset();
    }
    for (std::size_t i = 0; i < files_.size();) {
        // What cannot be read again, and a file that was opened again for what came to it: the first time reads that too.
        const bool is_double = std::any_of(files_.begin(), files_.begin() + static_cast<std::ptrdiff_t>(i),
                                           [&](const file& before) { return identity_of(before->bytes) == identity_of(files_[i]->bytes); });
        if ((files_[i]->lost || is_double) && files_.size() > 1)
            files_.erase(files_.begin() + static_cast<std::ptrdiff_t>(i));
        else
            files_[i]->bytes.go_back(files_[i]->is_packed() ? 0 : files_[i]->settled), ++i;
    }
    for (const file& source : files_)
        if (!source->lost) note_progress(*source, source->settled);
}

// A file without a saved position is read from its beginning anyway.
void matched_files::go_back(std::span<const lost_records> lost) {
    if (!table_) return;
    for (const lost_records& one : lost) {
        input_file bytes(one.path);
        one.open(bytes);
        bool is_other = false;
        const std::optional<saved_place> saved = table_->place_of(bytes, is_other);
        if (!saved || saved->place <= one.position) continue;
        bytes.go_to(one.position);
        if (!table_->save(bytes, one.position)) throw sdk::rejected("'", one.path, "' was truncated");
    }
    files_.clear();
    held_.clear();
    all_.clear();
    read_paths_.clear();
    reading_ = 0;
    list();
}

std::uint64_t matched_files::behind(std::uint64_t place) {
    std::uint64_t bytes = 0;
    const auto add = [&](std::uint64_t size, std::uint64_t from) { bytes += size > from ? size - from : 0; };
    add(current().bytes.size(), place);
    for (std::size_t i = reading_ + 1; i < files_.size(); ++i) add(files_[i]->bytes.size(), files_[i]->bytes.position());
    for (const file_identity& identity : next_) {
        struct stat is {};
        const known& one = all_.at(identity);
        if (::stat(one.path.c_str(), &is) == 0) add(static_cast<std::uint64_t>(is.st_size), one.print.place);
    }
    return bytes;
}

}  // namespace mqb::file
