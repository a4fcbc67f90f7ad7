#include "position_store.hpp"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <thread>

#include <fcntl.h>
#include <unistd.h>

#include <mqb/base/files.hpp>

#include "input/open_file.hpp"
#include "old_positions.hpp"
#include "small_file.hpp"
#include "whole/file_bytes.hpp"

namespace mqb::file {
namespace {

std::optional<std::string> read_journal_text(const std::string& path) {
    const sdk::unique_fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (!file && (errno == ENOENT || errno == ENOTDIR)) return std::nullopt;
    if (!file) throw unwritten(path, errno);
    return bytes_at(file.get(), 0, look_at_open(file.get()).value_or(file_look{}).size);
}

struct journal_content {
    std::map<std::uint64_t, saved_file> files;
    old_pattern_journal old;
    std::optional<sidecar_mirror> mirror;
    bool is_complete = false;
    bool is_torn = false;
    std::uint64_t damaged_lines = 0;
};

// A last line without its line feed is that of a kill.
journal_content parse_journal(std::string_view text, bool may_be_old) {
    journal_content content;
    for (std::size_t end = 0; (end = text.find('\n')) != std::string_view::npos; text.remove_prefix(end + 1)) {
        std::optional<journal_line> line = parse_journal_line(text.substr(0, end));
        if (!line) {
            if (!may_be_old || !content.old.add_line(text.substr(0, end))) ++content.damaged_lines;
        } else if (auto* const file = std::get_if<saved_file>(&*line)) {
            const std::uint64_t number = file->number;
            content.files[number] = std::move(*file);
        } else if (const auto* const erased = std::get_if<erased_entry>(&*line)) {
            content.is_complete = content.is_complete || erased->number == 0;
            content.files.erase(erased->number);
        } else {
            content.mirror = std::get<sidecar_mirror>(*line);
        }
    }
    content.is_torn = !text.empty();
    return content;
}

// The process that has just taken the lock writes its number a moment later.
std::optional<std::uint64_t> holder_of(const held_file& lock) {
    std::optional<std::uint64_t> process;
    for (int look = 0; look < 500 && !process; ++look) {
        if (look != 0) std::this_thread::sleep_for(std::chrono::milliseconds(2));
        process = position_from(read_small_file(lock.path()).value_or(""));
    }
    return process;
}

// Null if it cannot be opened. The input reports that.
std::unique_ptr<input_file> try_open(const std::string& path) try {
    auto file = std::make_unique<input_file>(path);
    file->open(false);
    return file;
} catch (const sdk::failure& failed) {
    if (failed.answer == sdk::status::disconnected) throw;
    return nullptr;
}

bool is_record_start(const config& settings, const input_file& file, std::uint64_t offset) {
    return offset == 0 || offset == file.size() || bytes_at(file.descriptor(), offset - 1, 1) == std::string(1, settings.delimiter_byte());
}

// The sidecar is written after the journal, so a kill never leaves it ahead.
bool has_lost_its_end(const journal_content& journal, std::string_view sidecar, const std::string& path) {
    if (!journal.mirror) return true;
    if (!journal.is_torn && journal.damaged_lines == 0) return false;
    const std::optional<std::uint64_t> offset = position_from(sidecar);
    if (offset <= journal.mirror->position || offset == journal.mirror->before || journal.files.size() > 1) return false;
    return journal.files.empty() || journal.files.begin()->second.id.inode == id_of(look_at_path(path).value_or(file_look{})).inode;
}

}  // namespace

// The positions of formats differ in their unit, so those that do not count bytes have the format in the name of their journal.
std::unique_ptr<position_store> position_store::of(const input_plan& plan) {
    const config& settings = plan.settings;
    const auto with_sidecar = [&](const std::string& sidecar) {
        return std::make_unique<position_store>(plan, sidecar + ".fingerprint", sidecar);
    };
    const auto without_sidecar = [&](const std::string& journal) { return std::make_unique<position_store>(plan, journal, ""); };
    if (plan.is_record_inbox() && !plan.state_directory.empty()) {
        const std::uint64_t name = checksum(std::filesystem::absolute(settings.path_text()).lexically_normal().string());
        return without_sidecar(sdk::join(plan.state_directory, '/', name, ".inbox.", settings.format.stored_name()));
    }
    if (plan.rules.way == reading_way::queue && settings.starts_over()) return with_sidecar(settings.path + ".consumed");
    if (!settings.is_group()) return nullptr;
    const std::string file = settings.position_file(plan.is_pattern);
    if (plan.rules.counts_bytes) return plan.is_pattern ? without_sidecar(file) : with_sidecar(file);
    if (plan.is_pattern) return without_sidecar(sdk::join(file, '.', settings.format.name()));
    return without_sidecar(whole::hidden_beside(file, sdk::join("s.", settings.format.name())));
}

position_store::position_store(const input_plan& plan, std::string journal, std::string sidecar)
    : plan_(plan), journal_(std::move(journal)), sidecar_(std::move(sidecar)), lock_(location() + ".lock") {}

std::string position_store::lock(std::string_view remedy) {
    if (lock_.held()) return {};
    const int error = lock_.take();
    if (error == EWOULDBLOCK) {
        const std::optional<std::uint64_t> process = holder_of(lock_);
        throw sdk::bad_config("'", location(), "' already has a reader, ", process ? sdk::join("process ", *process) : "another process",
                              process == static_cast<std::uint64_t>(::getpid()) ? ", this one" : "", ": ", remedy);
    }
    if (error != 0) return sdk::join("'", lock_.path(), "' cannot be locked: ", std::generic_category().message(error));
    const std::string text = sdk::join(::getpid(), "\n");
    const bool is_written = ::ftruncate(lock_.descriptor(), 0) == 0 && base::write_all(lock_.descriptor(), text) == 0;
    return is_written ? std::string() : sdk::join("'", lock_.path(), "' cannot be written: ", std::generic_category().message(errno));
}

stored_positions position_store::load(file_probe& probe, const std::function<file_listing()>& list) const {
    const std::optional<std::string> sidecar = has_sidecar() ? read_small_file(sidecar_) : std::nullopt;
    if (has_sidecar() && !sidecar) return {};
    const std::optional<std::string> text = read_journal_text(journal_);
    if (!has_sidecar() && text.value_or("").empty()) return {};

    stored_positions stored;
    stored.exists = true;
    const std::int64_t saved_at = look_at_path(location()).value_or(file_look{}).changed;
    stored.baseline = missing_baseline{saved_at};
    if (!plan_.rules.counts_bytes && is_old_binary_journal(*text)) {
        stored.files = read_old_binary_journal(journal_, list(), probe, plan_.rules.way == reading_way::growing);
    } else {
        journal_content content = parse_journal(text.value_or(""), !has_sidecar());
        if (has_sidecar() && has_lost_its_end(content, *sidecar, plan_.settings.path_text())) {
            adopt_sidecar(*sidecar, text, stored);
        } else {
            stored.files = content.old.files();
            for (auto& [number, file] : content.files) stored.files.push_back(std::move(file));
            if (content.is_complete) stored.baseline.reset();
            if (content.damaged_lines > 0)
                stored.damage = sdk::join("'", journal_, "' is damaged in ", content.damaged_lines,
                                          " lines; earlier positions of those files are used");
            if (has_sidecar()) apply_sidecar(*sidecar, *content.mirror, stored);
        }
    }
    std::uint64_t last_number = 0;
    for (const saved_file& file : stored.files) last_number = std::max({last_number, file.number, file.rank});
    for (saved_file& file : stored.files) {
        if (file.number != 0) continue;
        file.number = file.rank = ++last_number;
        file.written = saved_at;
    }
    return stored;
}

void position_store::apply_sidecar(std::string_view sidecar, const sidecar_mirror& mirror, stored_positions& stored) const {
    const std::optional<std::uint64_t> offset = position_from(sidecar);
    if (offset == mirror.position || (offset == mirror.before && !mirror.is_before_earlier)) return;
    const auto entry = std::ranges::find(stored.files, mirror.number, &saved_file::number);
    bool is_set_back = entry != stored.files.end() && offset && *offset < entry->settled.position;
    if (is_set_back && offset != mirror.before && offset != 0U) {
        const std::unique_ptr<input_file> file = entry->is_packed ? nullptr : try_open(entry->path);
        is_set_back = file && file->inode() == entry->id.inode && is_record_start(plan_.settings, *file, *offset);
    }
    if (is_set_back) {
        entry->settled = {*offset};
        entry->settled_size.reset();
        return;
    }
    stored.damage = sdk::join("'", sidecar_, "' is damaged; reading continues at byte ", mirror.position,
                              ", the last position that is known to have been written");
}

// The sidecar of mq-bridge or of an earlier release, or one whose journal is unusable.
void position_store::adopt_sidecar(std::string_view sidecar, const std::optional<std::string>& journal, stored_positions& stored) const {
    const std::string& path = plan_.settings.path_text();
    const std::optional<std::uint64_t> offset = position_from(sidecar);
    const std::optional<old_fingerprint> old = journal ? old_fingerprint::parse(*journal) : std::nullopt;
    if (old && !old->has_file) return;
    const std::unique_ptr<input_file> current = try_open(path);
    saved_file file = old ? old->file : saved_file{};
    file.origin = file.path = path;
    if (file.id.inode == 0 && current) file.id = id_of(look_at_open(current->descriptor()).value_or(file_look{}));
    if (old) {
        const bool is_known = offset && (offset == file.print.length || (offset != old->before && *offset <= old->from));
        file.settled.position = is_known ? *offset : old->from;
        if (!is_known && offset != old->before)
            stored.damage = sdk::join("'", sidecar_, "' is damaged; reading continues at byte ", old->from,
                                      ", the last position that is known to have been written");
    } else if (!current) {
        return;
    } else if (offset && (*offset > current->size() || is_record_start(plan_.settings, *current, *offset))) {
        descriptor_bytes bytes(current->descriptor());
        file.print = fingerprint().at(std::min(*offset, current->size()), bytes);
        if (file.is_blank() && *offset > 0) file.print.head = sample::of("?");  // so that the truncation is noticed
        file.settled.position = *offset;
        if (journal)
            stored.damage =
                sdk::join("'", journal_, "' is damaged or of another version; the position in '", sidecar_, "' is taken as it is");
    } else {
        stored.damage = sdk::join("'", sidecar_, "' is damaged; it is read from its beginning");
    }
    file.size = file.settled.position;
    stored.files.push_back(std::move(file));
}

// Until a record of the next file is settled, the sidecar stays at the end of the previous one.
sidecar_mirror position_store::mirror_of(const progress_table& table) const {
    const tracked_file* newest = nullptr;
    for (const auto& [number, entry] : table.entries()) {
        const bool has_position = entry.settled.position > 0 || (plan_.rules.way == reading_way::queue && entry.is_at_origin());
        if (entry.role == file_role::followed && has_position && (newest == nullptr || entry.rank > newest->rank)) newest = &entry;
    }
    sidecar_mirror mirror{newest != nullptr ? newest->number : 0, newest != nullptr ? newest->settled.position : 0};
    mirror.before = mirror_ ? mirror_->position : position_from(read_small_file(sidecar_).value_or("")).value_or(mirror.position);
    mirror.is_before_earlier = mirror_ && mirror_->number == mirror.number && mirror.before < mirror.position;
    return mirror;
}

void position_store::save(progress_table& table) {
    constexpr std::uint64_t spare_lines = 1000;
    if (!table.has_changes() && (descriptor_ || plan_.settings.removes_files())) return;
    const table_changes changes = table.changes();
    const sidecar_mirror mirror = has_sidecar() ? mirror_of(table) : sidecar_mirror{};
    const bool has_moved = has_sidecar() && (!mirror_ || mirror_->number != mirror.number || mirror_->position != mirror.position);
    if (!descriptor_ || lines_ > 2 * table.entries().size() + spare_lines) {
        rewrite(table, mirror);
    } else {
        std::string lines;
        for (const std::uint64_t number : changes.erased) lines += line_of(erased_entry{number});
        for (const saved_file* file : changes.changed) lines += line_of(*file);
        if (has_moved) lines += line_of(mirror);
        append(lines, changes.changed.size() + changes.erased.size() + (has_moved ? 1 : 0));
    }
    if (has_moved) {
        write_sidecar(mirror.position);
        mirror_ = mirror;
    }
    table.forget_changes();
}

// It is overwritten where possible. A new one is flushed at once, because a missing one would void the journal.
void position_store::write_sidecar(std::uint64_t position) {
    const std::string text = position_text(position);
    const bool is_first = !mirror_;
    unsynced_sidecar_ = sdk::unique_fd(is_first ? -1 : ::open(sidecar_.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
    if (unsynced_sidecar_ && base::write_all(unsynced_sidecar_.get(), text) == 0) return;
    unsynced_sidecar_ = {};
    if (const int error = replace_small_file(sidecar_, text, true); error != 0) {
        if (is_first) descriptor_ = {};
        throw unwritten(sidecar_, error);
    }
    base::sync_directory_of(sidecar_);
}

void position_store::rewrite(progress_table& table, const sidecar_mirror& mirror) {
    for (const auto& [number, entry] : table.entries())
        if (entry.is_saved) table.touch(entry);
    const table_changes changes = table.changes();
    std::string text = line_of(erased_entry{});
    for (const saved_file* file : changes.changed) text += line_of(*file);
    if (has_sidecar()) text += line_of(mirror);
    descriptor_ = {};
    if (const int error = replace_small_file(journal_, text, true); error != 0) throw unwritten(location(), error);
    base::sync_directory_of(journal_);
    descriptor_ = sdk::unique_fd(::open(journal_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW));
    if (!descriptor_) throw unwritten(location(), errno);
    size_ = text.size();
    is_synced_ = true;
    lines_ = changes.changed.size();
    if (!has_sidecar()) ::unlink((journal_ + ".waiting").c_str());  // of 0.5.0; the table has the files with waiting records
}

void position_store::append(const std::string& lines, std::size_t count) {
    if (const int error = base::write_all(descriptor_.get(), lines); error != 0) {
        // Half a line would spoil the next one.
        if (::ftruncate(descriptor_.get(), static_cast<off_t>(size_)) != 0) descriptor_ = {};
        throw unwritten(location(), error);
    }
    size_ += lines.size();
    lines_ += count;
    is_synced_ = false;
}

// An outdated sidecar would set the journal's position back. A failed flush has dropped its data, so the next save rewrites both.
void position_store::sync() {
    const sdk::unique_fd sidecar = std::exchange(unsynced_sidecar_, {});
    const bool is_journal_synced = std::exchange(is_synced_, true) || !descriptor_ || ::fdatasync(descriptor_.get()) == 0;
    if (is_journal_synced && (!sidecar || ::fdatasync(sidecar.get()) == 0)) return;
    const int error = errno;
    descriptor_ = {};
    mirror_.reset();
    throw unwritten(location(), error);
}

void position_store::forget(progress_table& table, std::uint64_t number) {
    const bool was_saved = table.entries().at(number).is_saved;
    table.unsave(number);
    save(table);
    if (was_saved) sync();
}

void position_store::remove() {
    for (const std::string& path : {sidecar_, journal_})
        if (!path.empty() && ::unlink(path.c_str()) != 0 && errno != ENOENT) throw unwritten(path, errno);
    descriptor_ = {};
    unsynced_sidecar_ = {};
    mirror_.reset();
}

}  // namespace mqb::file
