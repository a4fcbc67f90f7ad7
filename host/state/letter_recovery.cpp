#include "host/state/letter_recovery.hpp"

#include "host/state/file_fault.hpp"
#include "host/state/letter_edits.hpp"
#include "host/state/letter_limits.hpp"
#include "host/state/letter_tables.hpp"
#include "host/state/waiting_archive.hpp"

#include <mqb/base/files.hpp>

#include <algorithm>
#include <array>
#include <fstream>
#include <map>

namespace mqb::state {

namespace {

// Is written only at the start, before any thread reads it.
std::map<std::filesystem::path, core::result<void>>& verdicts() {
    static std::map<std::filesystem::path, core::result<void>> by_file;
    return by_file;
}

std::string sibling(std::filesystem::path file, const char* extension) { return file.replace_extension(extension).string(); }

bool is_present(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

// 0 if it is unknown.
std::uintmax_t size_of(const std::string& path) {
    std::error_code unknown;
    const std::uintmax_t size = std::filesystem::file_size(path, unknown);
    return unknown ? 0 : size;
}

std::optional<std::int64_t> last_letter_id(database& store) {
    if (store.number("SELECT count(*) FROM sqlite_schema") == 0) return 0;
    return store.number("SELECT seq FROM sqlite_sequence WHERE name = 'letters'");
}

// Other faults are left to whoever opens the store next.
bool needs_recovery(const std::filesystem::path& file, std::int64_t recorded_id) {
    std::int64_t recorded_writes = 0;
    std::ifstream{table_writes_file(file)} >> recorded_writes;
    std::error_code fault;
    const std::uintmax_t size = std::filesystem::file_size(file, fault);
    if (fault && fault != std::errc::no_such_file_or_directory) return false;
    if (fault || size == 0) return recorded_id != 0 || recorded_writes != 0;
    const auto opened = database::open(file, std::chrono::seconds{10});
    if (!opened) return false;
    database& store = **opened;
    store.keep_log();
    if (store.number("PRAGMA user_version") > letters_version) return false;
    if (last_letter_id(store).value_or(recorded_id) < recorded_id) return true;
    if (count_table_writes(store).value_or(recorded_writes) < recorded_writes) return true;
    if (size <= max_checked_letters_size && store.check()) verdicts()[file] = {};
    return store.is_damaged();
}

// Each dead letter has its own transaction, because SQLite refuses further writes in one that has met damage.
bool copy_readable_letters(database& store, const std::string& damaged, std::int64_t last_id) {
    constexpr std::int64_t max_tried_ids = 10'000'000;  // the damage can have changed last_id
    store.keep_log();
    std::ignore = store.run("PRAGMA writable_schema = ON");  // otherwise SQLite reads nothing of a file that has lost its end
    // SQLite deletes the log of an empty file.
    if (size_of(damaged) != 0 && statement(store, "ATTACH ?1 AS damaged").bind_text(1, damaged).run()) {
        last_id = std::max(last_id, store.number("SELECT seq FROM damaged.sqlite_sequence WHERE name = 'letters'").value_or(0));
        std::ignore = store.run("PRAGMA synchronous = NORMAL");
        statement copy{store, "INSERT INTO main.letters SELECT * FROM damaged.letters WHERE id = ?1"};
        const std::int64_t first_id = std::max<std::int64_t>(store.number("SELECT min(id) FROM damaged.letters").value_or(1), 1);
        for (std::int64_t id = first_id; id <= last_id && id - first_id < max_tried_ids; ++id)
            if (!copy.bind(1, id).run() && store.is_out_of_room()) return false;
        if (create_originals(store))
            std::ignore = store.run("INSERT INTO main.originals SELECT * FROM damaged.originals WHERE id IN (SELECT id FROM main.letters)");
        constexpr std::array<std::string_view, 3> tables{waiting_layout::heads, waiting_layout::bodies, waiting_layout::sequence};
        if (!copy_readable_entries(store, tables)) return false;
    }
    const std::string keep_ids = "PRAGMA synchronous = FULL; BEGIN; DELETE FROM main.sqlite_sequence; INSERT INTO main.sqlite_sequence ";
    return !store.is_out_of_room() && store.run((keep_ids + "VALUES ('letters', " + std::to_string(last_id) + "); COMMIT").c_str());
}

// The copy gets the name `rebuilt` once it is complete. It leaves as much of the disk free as new dead letters do.
core::result<void> rebuild(const std::filesystem::path& file, const std::string& unfinished, std::int64_t last_id) {
    constexpr std::uintmax_t log_size = 5 << 20;
    std::error_code unknown;
    const std::filesystem::space_info disk = std::filesystem::space(file.parent_path(), unknown);
    const std::uintmax_t size = size_of(file) + size_of(file.string() + "-wal");
    const std::uintmax_t needed = size + std::min(size, log_size) + std::min<std::uintmax_t>(letter_limits{}.keep_free, disk.capacity / 20);
    if (needed > disk.available)
        return core::failure{core::status::retry, "its recovery needs " + std::to_string((needed >> 20U) + 1) + " MiB of free space"};
    const auto store = make_letters(unfinished);
    if (!store) return store.error();
    if (!copy_readable_letters(**store, file, last_id)) return (*store)->fault();
    if (auto indexed = waiting_archive{letter_location{unfinished}}.rebuild_indexes(); !indexed) return indexed;
    if ((*store)->number("PRAGMA main.wal_checkpoint(TRUNCATE)") != 0) return (*store)->fault();
    if (::rename(unfinished.c_str(), sibling(file, ".rebuilt").c_str()) != 0) return file_fault(unfinished, "cannot be renamed");
    return {};
}

void remove_database(const std::string& file) {
    for (const char* const suffix : {"", "-wal", "-shm"}) ::unlink((file + suffix).c_str());
}

// Returns the warning. The database moves last, so that a repeated call chooses the same name.
core::result<std::string> install_rebuilt(const std::string& file) {
    std::string kept;
    for (int number = 1; kept.empty() || is_present(kept) || (is_present(kept + "-wal") && is_present(file + "-wal")); ++number)
        kept = file + ".damaged-" + std::to_string(number);
    const std::string remainder = is_present(file) ? kept : kept + "-wal";
    for (const char* const suffix : {"-wal", "-shm", ""})
        if (::rename((file + suffix).c_str(), (kept + suffix).c_str()) != 0 && errno != ENOENT)
            return file_fault(kept, "cannot be created");
    base::sync_directory_of(file);  // the old log must never meet the new database
    const bool had_waiting = ::unlink(table_writes_file(file).c_str()) == 0;
    if (::rename(sibling(file, ".rebuilt").c_str(), file.c_str()) != 0) return file_fault(file, "cannot be replaced");
    const auto store = open_letters(file);
    const std::int64_t count = store ? (*store)->number("SELECT count(*) FROM letters").value_or(0) : 0;
    const std::string kept_note = is_present(remainder) ? ", and what remained is kept as " + remainder + " until you delete it" : "";
    std::string warning =
        file + " was damaged or missing, so dead letters may be lost; " + std::to_string(count) + " were recovered" + kept_note;
    std::uint64_t waiting = 0;
    if (const auto usages = waiting_archive{letter_location{file}}.usage_by_route())
        for (const waiting_usage& usage : *usages) waiting += usage.count;
    if (!had_waiting && waiting == 0) return warning;
    return warning + ". Waiting messages may be lost too; " + std::to_string(waiting) + " were recovered";
}

std::string postpone(const std::filesystem::path& file, const core::failure& obstacle) {
    std::string text = file.string() + " is damaged and takes no dead letters: " + obstacle.text + "; restart the host to try again";
    verdicts()[file] = core::failure{core::status::retry, text};
    return text;
}

}  // namespace

void record_last_letter(database& store) {
    if (const auto id = last_letter_id(store))
        std::ignore = base::replace_file(sibling(store.file(), ".last"), std::to_string(*id), {.sync = base::durability::none});
}

std::string recover_letters(const std::filesystem::path& file) {
    const std::string mark = sibling(file, ".recovering");  // for other processes; an empty file fits on a full disk
    if (!is_present(sibling(file, ".rebuilt"))) {
        const std::string unfinished = sibling(file, rebuilding_extension);
        remove_database(unfinished);
        std::int64_t recorded_id = 0;
        std::ifstream{sibling(file, ".last")} >> recorded_id;
        if (!needs_recovery(file, recorded_id)) {
            ::unlink(mark.c_str());
            return {};
        }
        std::ofstream{mark}.close();
        const core::result<void> rebuilt = rebuild(file, unfinished, recorded_id);
        remove_database(unfinished);
        if (!rebuilt) return postpone(file, rebuilt.error());
    }
    ::unlink(mark.c_str());
    const core::result<std::string> warning = install_rebuilt(file);
    return warning ? *warning : postpone(file, warning.error());
}

std::optional<core::result<void>> verdict_of_recovery(const std::filesystem::path& file) {
    if (const auto found = verdicts().find(file); found != verdicts().end()) return found->second;
    if (!is_present(sibling(file, ".recovering")) && !is_present(sibling(file, ".rebuilt"))) return std::nullopt;
    const std::string text = file.string() + " is damaged and takes no dead letters until a start of `mqbridge run` has recovered it";
    return core::result<void>{core::failure{core::status::retry, text}};
}

}  // namespace mqb::state
