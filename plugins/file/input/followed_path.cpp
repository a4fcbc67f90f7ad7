#include "followed_path.hpp"

#include "file_look.hpp"
#include "formats/intake/csv_intake.hpp"
#include "formats/intake/file_start.hpp"
#include "small_file.hpp"
#include "start_log.hpp"

#include <mqb/base/files.hpp>

#include <sys/stat.h>

#include <algorithm>
#include <iterator>
#include <limits>

namespace mqb::file {

namespace {

constexpr int most_attempts = 8;                            // while another process renames or truncates the files
constexpr std::uint64_t pause_between_lists = 100'000'000;  // ns, while there is no next file

file_start start_of(int opened, const config& chosen) {
    return look_at_start(bytes_at(opened, 0, 4), true, chosen.format, chosen.encoding);
}

bool is_copy_of(const input_file& original, const std::string& path) try {
    input_file other(path);
    other.open(true);
    return original.mark().tells() && original.mark().holds_in(other.descriptor());
} catch (const sdk::failure&) { return false; }

// A rotation can also copy the file and then remove it. Until the removal, that copy can be incomplete and is not recognized.
rotations since_gone(const input_file& read, const std::vector<rotated_file>& all, const std::string& path) {
    const std::optional<file_look> look = look_at_open(read.descriptor());
    if (!look) return {{}, true};
    rotations found = rotated_since_gone({{}, look->device, look->inode, look->changed, look->born}, all, path);
    const bool is_removed = read.is_removed();
    std::erase_if(found.files, [&](const rotated_file& one) { return !one.is_backup && (!is_removed || is_copy_of(read, one.path)); });
    return found;
}

}  // namespace

followed_path::file followed_path::open_seen(rotated_file seen) {
    const auto is_seen = [&](const auto& one) {
        return one.inode == seen.inode && one.device == seen.device && !is_another(one.born, seen.born);
    };
    for (int attempt = 0; attempt < most_attempts; ++attempt) {
        file opened = make(seen.path);
        opened->beside = seen.changed;
        opened->is_backup = seen.is_backup;
        std::string refusal;
        try {
            opened->bytes.open(false);
            if (is_seen(look_at_open(opened->bytes.descriptor()).value_or(file_look{}))) return opened;
        } catch (const sdk::failure& failed) {
            if (failed.answer == sdk::status::disconnected) throw;  // it is not up to the file
            if (failed.answer != sdk::status::retry) refusal = failed.what();
        }
        const std::vector<rotated_file> all = rotated_files(config_.path);
        const auto renamed = std::ranges::find_if(all, is_seen);
        if (renamed == all.end()) return nullptr;
        if (renamed->path == seen.path && !refusal.empty()) {
            if (std::exchange(told_unreadable_, seen.path) != seen.path) host_.warning(refusal, "; its content is not read");
            return nullptr;
        }
        seen.path = renamed->path;
    }
    throw sdk::disconnected("cannot open the rotated file '", seen.path, "', because it keeps being renamed");
}

followed_path::sight followed_path::look(std::uint64_t unread) {
    was_read_ = true;
    input_file& read = current().bytes;
    if (current().front && follow_front(current())) return sight::again;
    warn_of_late_bytes();
    if (reading_ + 1 < files_.size()) return files_[reading_ + 1]->is_copy ? sight::moved : sight::ended;
    if (!read.can_change()) return sight::nothing;
    if (read.is_cut()) {
        current().lost = true;
        if (follow_copy(unread)) return sight::moved;
        const std::uint64_t size = read.size();
        if (std::exchange(told_truncated_, current().number) != current().number)
            report_gap("was truncated",
                       size < read.position() ? sdk::join(": ", read.position(), " bytes were read and it has ", size)
                                              : std::string(" and written again"),
                       "; data appended since the last poll may be lost. It is read from its beginning");
        add_at_path();
        return reading_ + 1 < files_.size() ? sight::ended : sight::nothing;
    }
    const naming now = read.named_by(config_.path);
    if (now == naming::nothing && read.is_removed() && !std::exchange(told_removed_, true))
        warn("was removed. The next file of that name is read from its beginning");
    if (now == naming::same) return sight::nothing;
    // Until there is something in the next file its writer may still be at this one, another writer even a moment longer; but not when
    // there was one between.
    if (now != naming::other || !(drains_ || is_quiet(read))) {
        if (!drains_ && host_.now() - listed_ < pause_between_lists) return sight::nothing;
        listed_ = host_.now();
        const std::vector<rotated_file> between = since(read).files;
        if (between.empty()) return sight::nothing;
        const bool is_one_rotation = std::ranges::all_of(between, &rotated_file::is_backup);
        if (is_one_rotation && !drains_) return sight::nothing;
    }
    if (read.size() > read.position()) return sight::again;
    follow_after(read);
    return reading_ + 1 < files_.size() ? sight::ended : sight::nothing;
}

bool followed_path::is_quiet(const input_file& read) {
    constexpr std::uint64_t quiet = 1'000'000'000;  // ns
    const std::uint64_t mark = read.size() ^ (read.inode() << 20), now = host_.now();
    if (std::exchange(quiet_size_, mark) != mark) quiet_since_ = now;
    return now - quiet_since_ >= quiet;
}

void followed_path::watch_late(const input_file& left) {
    auto late = std::make_unique<input_file>(left.path());
    late->take_over(left.descriptor(), left.position(), left.mark());
    late_.push_back(std::move(late));
}

void followed_path::warn_of_late_bytes() {
    const auto grown = std::ranges::find_if(late_, [](const auto& left) { return left->size() > left->position(); });
    if (grown == late_.end()) return;
    report_gap("was rotated; ", (*grown)->size() - (*grown)->position(),
               " bytes appended after the input switched to the next file will not be read");
    late_.erase(grown);
}

// The rest of what was cut may stand in a copy that was made before.
bool followed_path::follow_copy(std::uint64_t unread) {
    const input_file& cut = current().bytes;
    if (!cut.mark().tells()) return false;
    std::vector<rotated_file> all = rotated_files(config_.path);
    std::ranges::sort(all, [](const rotated_file& a, const rotated_file& b) { return a.changed > b.changed; });
    file copy;
    for (const rotated_file& one : all) {
        if (one.inode == cut.inode() && one.device == cut.device()) continue;
        copy = open_seen(one);
        if (copy && cut.mark().holds_in(copy->bytes.descriptor())) break;
        copy.reset();
    }
    if (!copy) return false;
    host_.info("file source '", config_.path, "' was truncated after it was copied: the rest of it is read from '", copy->bytes.path(),
               "'");
    copy->bytes.go_to(cut.position() - unread);
    copy->settled = current().settled - current().removed;
    copy->is_copy = true;
    files_.push_back(std::move(copy));
    follow_after(files_.back()->bytes);
    save_in_copy();
    return true;
}

// A copy has the offsets of the file that was cut, so it can hold that file's position.
void followed_path::save_in_copy() {
    if (!place_ || config_.remove || files_.size() < 2 || !files_[1]->is_copy) return;
    const std::uint64_t end = files_[0]->acknowledged;
    read_file& copy = *files_[1];
    if (end > copy.settled && place_->save(copy.bytes, end)) copy.settled = end;
}

// False: not all of them are what they were.
bool followed_path::open_all(const std::vector<rotated_file>& seen, std::deque<file>& to) {
    bool is_whole = true;
    for (const rotated_file& one : seen) {
        file opened = open_seen(one);
        is_whole = is_whole && opened;
        if (opened) to.push_back(std::move(opened));
    }
    return is_whole;
}

// With `opened`, the file need not be among the rotated ones any more.
rotations followed_path::since(std::uint64_t device, std::uint64_t inode, const input_file* opened) const {
    const std::vector<rotated_file> all = rotated_files(config_.path);
    const auto first = std::ranges::find_if(all, [&](const rotated_file& one) { return one.inode == inode && one.device == device; });
    if (first != all.end()) return rotated_since(*first, all, config_.path);
    return opened == nullptr ? rotations{{}, true} : since_gone(*opened, all, config_.path);
}

rotations followed_path::since(const input_file& read) const { return since(read.device(), read.inode(), &read); }

// Opens all that had the path after this file, and the one that has it.
void followed_path::follow_after(const input_file& read) {
    const std::size_t known = files_.size();
    rotations now = since(read);
    for (int attempt = 0; attempt < most_attempts; ++attempt) {
        files_.resize(known);
        const std::size_t most = std::min(now.files.size(), most_ahead);
        open_all({now.files.begin(), now.files.begin() + static_cast<std::ptrdiff_t>(most)}, files_);
        const std::size_t opened = files_.size() - known;
        if (most == now.files.size()) add_at_path();  // else the last of these is followed by more
        // Renamed meanwhile? Then there is one more between.
        rotations later = since(read);
        const bool is_whole = opened == most && std::ranges::equal(now.files, later.files, {}, &rotated_file::inode, &rotated_file::inode);
        now = std::move(later);
        if (is_whole) break;
    }
    if (now.has_gap) warn_of_gap(read);
}

void followed_path::add_at_path() {
    file next = make(config_.path);
    if (!config_.remove) next->beside = last_change(rotated_files(config_.path));
    try {
        next->bytes.open(false);
        next->was_empty = next->bytes.size() == 0;
    } catch (const sdk::failure& failed) {
        if (failed.answer != sdk::status::retry) throw;
        return;  // it was renamed just now; the next look finds what comes
    }
    told_removed_ = false;
    files_.push_back(std::move(next));
}

void followed_path::warn_of_gap(const input_file& read) const {
    report_gap("was replaced by another file. ", read.is_removed() ? "The previous file was removed" : "Not all rotated files were found",
               ": if it was rotated more than once since the last poll, the files in between were not read");
}

// A file that is cut in place may have been copied and cut again before it was first looked at.
bool followed_path::has_earlier() {
    for (int attempt = 0; attempt < most_attempts; ++attempt) {
        std::vector<rotated_file> seen = before_current();
        const auto end = std::ranges::find_if(
            seen, [&](const rotated_file& one) { return one.inode == current().bytes.inode() && one.device == current().bytes.device(); });
        seen.erase(end, seen.end());
        const bool is_all = seen.size() <= most_ahead;
        if (!is_all) seen.resize(most_ahead);
        std::deque<file> between;
        if (!open_all(seen, between) && attempt + 1 < most_attempts) continue;
        current().was_empty = false;
        if (between.empty()) return false;
        current().bytes.go_to(0);
        files_.insert(files_.begin() + static_cast<std::ptrdiff_t>(reading_), std::make_move_iterator(between.begin()),
                      std::make_move_iterator(between.end()));
        if (!is_all) files_.resize(reading_ + between.size());  // what follows is found behind the last of these
        if (reading_ == 0) go_over();
        return true;
    }
    return false;
}

// What was written under the path before the current file got the first bytes that were read of it, and is not read yet.
std::vector<rotated_file> followed_path::before_current() {
    read_file& now = current();
    if (left_) return since(left_->first, left_->second).files;
    if (config_.remove) return {};
    if (now.was_empty) return rotated_after(now.beside, rotated_files(config_.path), config_.path);
    if (!place_ || reading_ > 0 || !place_->is_cut_since(now.bytes, config_.delimiter_byte())) return {};
    group_position::start found;
    const file copy = find_moved(found);
    if (!copy) return rotated_after(now.beside, rotated_files(config_.path), config_.path);
    std::vector<rotated_file> all{{copy->bytes.path(), copy->bytes.device(), copy->bytes.inode(), copy->beside}};
    for (rotated_file& one : since(copy->bytes.device(), copy->bytes.inode()).files) all.push_back(std::move(one));
    return all;
}

void followed_path::proceed() {
    if (config_.remove) share_front(*files_[reading_ + 1]);
    left_.reset();
    if (!current().is_backup) late_.clear();
    if (!current().lost) {
        watch_late(current().bytes);
        left_.emplace(current().bytes.device(), current().bytes.inode());
    }
    ++reading_;
    host_.info("file source '", config_.path, "': continuing with '", current().bytes.path(), "'");
    if (keeps_place()) return leave_settled();
    files_.erase(files_.begin(), files_.begin() + static_cast<std::ptrdiff_t>(std::exchange(reading_, 0)));
}

// The position goes over to the next file when all of the one before is dealt with.
void followed_path::leave_settled() noexcept {
    while (reading_ > 0 && files_.front()->unsettled == 0) {
        files_.pop_front();
        --reading_;
        go_over();
    }
}

void followed_path::go_over() noexcept {
    if (place_) place_->go_over(files_.front()->settled, files_.front()->beside);
}

// A copy of a file that is cut later is known by its first bytes only: they are kept before anything of it is given.
void followed_path::remember() {
    const read_file& first = *files_.front();
    if (place_ && !config_.remove && reading_ == 0 && !first.lost) place_->know(first.bytes, first.settled);
}

void followed_path::settle(std::uint64_t number, std::uint64_t end, std::uint32_t messages) {
    const auto at = std::ranges::find_if(files_, [&](const file& one) { return one->number == number; });
    if (at == files_.end()) return;
    was_read_ = true;
    read_file& of = **at;
    // Of a file that was cut no position is left until its copy is found.
    if (!of.lost && (!place_ || place_->save(of.bytes, end - of.removed))) of.settled = end;
    of.acknowledged = end;
    save_in_copy();
    if (of.front) {
        of.front->dealt_with(&of, of.settled);
        delete_settled(of, shared_front::when::worth_it);
    }
    of.unsettled -= std::min<std::uint64_t>(of.unsettled, messages);
    leave_settled();
}

void followed_path::rewind() {
    if (reading_ > 0) left_.reset();
    reading_ = 0;
    for (const file& one : files_) one->unsettled = 0;
    while (files_.size() > 1 && files_.front()->lost) files_.pop_front();
    for (const file& one : files_) one->bytes.go_back(one->settled - one->removed);
    go_over();
}

bool followed_path::comes_after(std::uint64_t device, std::uint64_t inode, const lost_records& later) const {
    const auto is_it = [&](const rotated_file& one) { return one.device == later.device && one.inode == later.inode; };
    return later.path == std::string_view(config_.path) || std::ranges::any_of(since(device, inode).files, is_it);
}

// The files after the oldest one are read from their beginning, as after any rotation.
void followed_path::go_back(std::span<const lost_records> lost) {
    const auto order = [](const lost_records& one) { return std::pair(one.sequence, one.position); };
    const lost_records& oldest = *std::ranges::min_element(lost, {}, order);
    for (const lost_records& one : lost)
        if (one.sequence != oldest.sequence && !comes_after(oldest.device, oldest.inode, one))
            throw sdk::rejected("'", one.path, "' was read after '", oldest.path, "', but no longer follows it by name and time");
    const input_file& next = current().bytes;
    const bool is_same_file = next.device() == oldest.device && next.inode() == oldest.inode;
    if (is_same_file ? next.position() <= oldest.position : comes_after(next.device(), next.inode(), oldest)) return;
    file first = make(oldest.path);
    oldest.open(first->bytes);
    first->beside = is_same_file ? current().beside : look_at_path(oldest.path).value_or(file_look{}).changed;
    if (place_) {
        first->bytes.go_to(oldest.position);
        first->settled = oldest.position;
        place_->start_at(first->bytes, oldest.position, first->beside, false);
    }
    files_.clear();
    files_.push_back(std::move(first));
    left_.reset();
    reading_ = 0;
}

std::uint64_t followed_path::behind(std::uint64_t place) {
    std::uint64_t bytes = 0;
    for (std::size_t i = reading_; i < files_.size(); ++i) {
        const std::uint64_t size = files_[i]->bytes.size() + files_[i]->removed;
        const std::uint64_t from = i == reading_ ? place : 0;
        bytes += size > from ? size - from : 0;
    }
    return bytes;
}

// With which file a followed path begins, and what comes before it: a group over a restart, and what had the name while there was no file, or
// nothing in it by which one could be known.

followed_path::followed_path(const config& chosen, sdk::host_ref host, bool drains) : config_(chosen), host_(host), drains_(drains) {
    if (chosen.is_group())
        place_.emplace(chosen.position_file(), "a group allows one reader; use another group", chosen.is_array());
    else if (chosen.remove && chosen.starts_over())
        place_.emplace(chosen.path + ".consumed", "`delete` allows one reader");
}

bool followed_path::open() {
    if (is_open()) {
        current().bytes.reopen();
        return false;
    }
    look_beside();
    const bool was_saved = config_.is_group() && place_->is_saved();
    try {
        if (place_)
            open_saved();
        else
            open_unsaved();
    } catch (...) {
        files_.clear();  // the next attempt begins anew
        throw;
    }
    if (config_.remove) share_front(current());
    log_start(was_saved);
    return true;
}

void followed_path::log_start(bool was_saved) {
    const std::uint64_t position = current().bytes.position();
    if (was_missing_ && position == 0)
        host_.info("file source '", config_.path, "': starts at the beginning, because the file is new");
    else if (was_saved)
        log_saved_start(host_, config_, sdk::join("byte ", position, ", the position"));
    else
        log_new_start(host_, config_, drains_);
}

// Before the first look at a file of which nothing may be known yet: what comes beside it later has had its name since.
void followed_path::look_beside() {
    struct stat is {};
    if (beside_ || config_.remove || config_.path == standard_input) return;
    if (place_ || (!drains_ && (::stat(config_.path.c_str(), &is) != 0 || is.st_size == 0)))
        beside_ = last_change(rotated_files(config_.path));
}

followed_path::file followed_path::make_first() {
    file first = make(config_.path);
    first->beside = beside_.value_or(0);
    return first;
}

void followed_path::open_first(read_file& first) {
    try {
        first.bytes.open(drains_);
    } catch (const sdk::failure& failed) {
        was_missing_ = was_missing_ || (failed.answer == sdk::status::retry && first.bytes.descriptor() < 0);
        throw;
    }
    first.was_empty = beside_ && first.bytes.size() == 0;
}

void followed_path::open_saved() {
    const std::string why_not_alone = place_->keep_alone();
    if (!why_not_alone.empty())
        host_.warning("file source '", config_.path, "': ", why_not_alone, "; another reader of the group would not be noticed");
    file first = make_first();
    std::optional<sdk::failure> missing;
    group_position::start start;
    try {
        open_first(*first);
        start = go_to_saved(first->bytes);
    } catch (const sdk::failure& failed) {
        if (first->bytes.descriptor() >= 0 || failed.answer == sdk::status::disconnected) throw;
        missing = failed;
    }
    const auto last = place_->last_read();
    const bool is_unknown = last && (missing || start.is_other || !last->has_content);
    if (is_unknown && !last->has_content && open_after(*last)) return;
    group_position::start moved_start;
    if (last && (is_unknown || last->inode != first->bytes.inode())) {
        if (file moved = find_moved(moved_start)) {
            host_.info("file source '", config_.path, "' was renamed: the rest of it is read from '", moved->bytes.path(), "'");
            start = moved_start;
            first = std::move(moved);
            missing.reset();
        }
    }
    // After a kill in the middle of a cut the position is still that in the file before.
    if (const bool is_mine = last && last->inode == first->bytes.inode(); config_.remove && !missing && !is_mine) start = {0, {}, false};
    if (start.is_other && has_compressed_rotation(config_.path))
        start.note += sdk::join(". Its rest may be in a compressed rotation, which only a pattern such as '", config_.path, "*' reads");
    if (start.is_other)
        sdk::broker::report_gap(host_, sdk::join("file source '", config_.path, "': ", start.note));
    else if (!start.note.empty())
        host_.warning("file source '", config_.path, "': ", start.note);
    if ((missing || start.is_other) && last && open_after(*last)) return;
    if (missing) {
        begin_without_file();
        throw *missing;
    }
    const bool goes_on = start.offset && !start.is_other && !config_.remove;
    if (!start.offset && config_.read_from_tail && !was_missing_) {
        first->bytes.go_to_end_of_records(config_.boundaries());
        start.offset = first->bytes.position();
    }
    if (!start.offset) start.offset = 0;
    if (first->bytes.position() != *start.offset) first->bytes.go_to(*start.offset);
    // Written at once: whether it can be is known before anything is read, and the tail is the one of now after a kill too.
    const bool has_first_bytes =
        goes_on && last && !last->has_content && !first->was_empty && first->bytes.path() == std::string_view(config_.path);
    if (has_first_bytes) {
        // It may have been copied and cut since the list, so its bytes identify it only after has_earlier().
        first->was_empty = true;
        place_->start_without_file(first->beside);
        place_->go_over(0, first->beside);
    } else {
        place_->start_at(first->bytes, *start.offset, first->beside, goes_on);
    }
    base::sync_directory_of(config_.is_group() ? config_.position_file() : std::string(config_.path));
    first->settled = *start.offset;
    files_.push_back(std::move(first));
}

// Of the file that was read last nothing is found, or it had nothing in it: what has had the name since is read from its beginning, if it is
// there and it is known which that is. False: it is not.
bool followed_path::open_after(const group_position::identity& last) {
    if (!last.beside || config_.remove || !open_after(*last.beside, &*place_)) return false;
    place_->start_at(current().bytes, 0, current().beside, false);
    base::sync_directory_of(config_.is_group() ? config_.position_file() : std::string(config_.path));
    return true;
}

bool followed_path::open_after(std::int64_t changed, const group_position* place) {
    const std::vector<rotated_file> seen = rotated_after(changed, rotated_files(config_.path), config_.path);
    std::size_t looked_at = 0;
    for (; looked_at < seen.size() && files_.size() < most_ahead; ++looked_at) {
        file opened = open_seen(seen[looked_at]);
        if (!opened)
            report_gap("was rotated, but '", seen[looked_at].path, "' was removed meanwhile or is unreadable");
        else if (!place || !place->has_all_of(opened->bytes))
            files_.push_back(std::move(opened));
    }
    if (files_.empty()) return false;
    host_.info("file source '", config_.path, "': rotated files are read first, starting with '", current().bytes.path(), "'");
    if (looked_at == seen.size()) follow_after(files_.back()->bytes);  // else the last of these is followed by more
    return true;
}

// What has the name later is new, in the next run too.
void followed_path::begin_without_file() {
    if (!was_missing_ || config_.remove || place_->is_saved()) return;
    try {
        place_->start_without_file(*beside_);
    } catch (const sdk::failure&) {}  // its folder may be missing too
}

// The file may be cut at any time: its mark is taken before it is seen, once more, to be the one of which the position is.
group_position::start followed_path::go_to_saved(input_file& of) {
    group_position::start found = place_->load(of, config_.delimiter_byte());
    for (int attempt = 0; attempt < most_attempts && found.offset && !found.is_other; ++attempt) {
        of.go_to(*found.offset);
        group_position::start still = place_->load(of, config_.delimiter_byte());
        if (still.offset == found.offset && !still.is_other) break;
        found = std::move(still);
    }
    return found;
}

// To a subscriber all of a file that comes later is new.
void followed_path::open_unsaved() {
    file first = make_first();
    open_first(*first);
    if (was_missing_ && beside_ && open_after(*beside_, nullptr)) return;
    if (config_.is_subscriber()) {
        if (!was_missing_) first->bytes.go_to_end_of_records(config_.boundaries());
        first->settled = first->bytes.position();
    }
    files_.push_back(std::move(first));
}

// The file that the group has read, under the name that it has now; a copy of it if it was cut.
followed_path::file followed_path::find_moved(group_position::start& found) {
    const auto last = place_->last_read();
    const std::vector<rotated_file> all = rotated_files(config_.path);
    // The oldest that it may be: behind that one all others are found. What was there before it was begun comes last.
    const std::int64_t before = last->beside.value_or(0);
    std::vector<rotated_file> in_order = rotated_after(before, all, config_.path);
    std::ranges::copy_if(all, std::back_inserter(in_order), [&](const rotated_file& one) { return one.changed <= before; });
    for (const bool by_inode : {true, false}) {
        if (!by_inode && (!last->has_content || config_.remove)) break;
        for (const rotated_file& one : in_order) {
            if (by_inode != (one.device == last->device && one.inode == last->inode)) continue;
            file opened = open_seen(one);
            if (!opened) continue;
            found = go_to_saved(opened->bytes);
            if (!found.is_other && found.offset) return opened;
        }
    }
    return nullptr;
}

// What a followed path does where settled records are deleted.

// What is settled is deleted now if that is not too much to copy; else the position tells the next start.
followed_path::~followed_path() {
    if (!config_.remove || !was_read_ || !is_open() || !current().front) return;
    try {
        delete_settled(current(), shared_front::when::now);
        take_over_late_bytes(current());
        const std::uint64_t position = current().settled - current().removed;
        if (place_ && reading_ == 0 && (position == 0 || position <= header_size(current().bytes.descriptor()))) place_->forget();
    } catch (const std::exception& failed) { host_.warning("file source '", config_.path, "': ", failed.what()); }
}

void followed_path::share_front(read_file& of) {
    if (of.front) return;
    // A subscriber starts after the last line feed, which is the first byte of a little-endian code unit.
    if (config_.is_subscriber()) {
        const std::size_t unit = start_of(of.bytes.descriptor(), config_).encoding.unit_size();
        of.settled += (unit - of.settled % unit) % unit;
    }
    of.front = shared_front::of(of.bytes);
    // What was there before a subscriber came is not its to delete.
    of.removed = of.front->join(&of, of.settled, config_.is_subscriber());
    of.settled += of.removed;
}

void followed_path::delete_settled(read_file& of, shared_front::when how_eagerly) {
    constexpr std::uint64_t pause_after_failure = 10'000'000'000;  // ns: what does not fit is not copied for each batch
    adopt_cut(of);
    if (how_eagerly == shared_front::when::worth_it && host_.now() < no_cut_before_) return;
    const shared_front::checks checks{[this](int opened) { return header_size(opened); }, [&of] { return !of.bytes.is_cut(); }};
    try {
        if (!of.front->cut(config_.path, how_eagerly, checks)) return;
    } catch (const sdk::failure& failed) {
        host_.warning("file source '", config_.path, "': ", failed.what());
        no_cut_before_ = host_.now() + pause_after_failure;
        return;
    }
    adopt_cut(of);
}

// False: it is the one that is open.
bool followed_path::adopt_cut(read_file& of) {
    if (of.front->removed() == of.removed) return false;
    of.front->follow(of.bytes, of.removed);
    if (place_) place_->start_at(of.bytes, of.settled - of.removed, of.beside, false);
    return true;
}

bool followed_path::take_over_late_bytes(read_file& of) const {
    try {
        return of.front->take_over_late_bytes(config_.path);
    } catch (const sdk::failure& failed) { host_.warning("file source '", config_.path, "': ", failed.what()); }
    return false;
}

// True: what there is to read may have become more.
bool followed_path::follow_front(read_file& of) {
    const bool has_late = take_over_late_bytes(of);
    if (adopt_cut(of) || has_late) return true;
    constexpr std::uint64_t pause = 1'000'000'000;
    if (of.unsettled == 0 && host_.now() >= next_cut_) {
        next_cut_ = host_.now() + pause;
        delete_settled(of, shared_front::when::now);
    }
    return false;
}

std::uint64_t followed_path::header_size(int opened) const {
    constexpr std::size_t most_header = 1 << 20;
    if (!is_table(config_.format)) {
        // The byte order mark stays if the rest would be decoded differently without it.
        const file_start start = start_of(opened, config_);
        return config_.encoding || start.encoding.needs_conversion() ? start.skip : 0;
    }
    return csv_header_size(config_, config_.source(), bytes_at(opened, 0, most_header)).value_or(std::numeric_limits<std::uint64_t>::max());
}

}  // namespace mqb::file
