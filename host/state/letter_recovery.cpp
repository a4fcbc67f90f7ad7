#include "host/state/letter_recovery.hpp"

#include "host/state/letter_edits.hpp"
#include "host/state/letter_tables.hpp"

#include <mqb/base/files.hpp>

#include <algorithm>
#include <fstream>

namespace mqb::state {

namespace {

std::string last_letter_path(std::filesystem::path file) { return file.replace_extension(".last").string(); }

std::optional<std::int64_t> last_letter_id(database& store) {
    if (store.number("SELECT count(*) FROM sqlite_schema") == 0) return 0;
    return store.number("SELECT seq FROM sqlite_sequence WHERE name = 'letters'");
}

// Other faults are left to whoever opens the store next.
bool needs_recovery(const std::filesystem::path& file, std::int64_t recorded_id) {
    std::error_code missing;
    const std::uintmax_t size = std::filesystem::file_size(file, missing);
    if (missing || size == 0) return recorded_id != 0;
    const auto opened = database::open(file, std::chrono::seconds{10});
    if (!opened) return false;
    database& store = **opened;
    store.keep_log();
    if (store.number("PRAGMA user_version") > letters_version) return false;
    if (last_letter_id(store).value_or(recorded_id) < recorded_id) return true;
    return (size > max_checked_letters_size || !store.check()) && store.is_damaged();
}

// Each dead letter has its own transaction, because SQLite refuses further writes in one that has met damage.
void copy_readable_letters(database& store, const std::string& damaged, std::int64_t last_id) {
    constexpr std::int64_t max_tried_ids = 10'000'000;  // the damage can have changed last_id
    store.keep_log();
    if (statement(store, "ATTACH ?1 AS damaged").bind_text(1, damaged).run()) {
        last_id = std::max(last_id, store.number("SELECT seq FROM damaged.sqlite_sequence WHERE name = 'letters'").value_or(0));
        std::ignore = store.run("PRAGMA synchronous = NORMAL");
        statement copy{store, "INSERT INTO main.letters SELECT * FROM damaged.letters WHERE id = ?1"};
        const std::int64_t first_id = std::max<std::int64_t>(store.number("SELECT min(id) FROM damaged.letters").value_or(1), 1);
        for (std::int64_t id = first_id; id <= last_id && id - first_id < max_tried_ids && !store.is_out_of_room(); ++id)
            std::ignore = copy.bind(1, id).run();
        if (create_originals(store))
            std::ignore = store.run("INSERT INTO main.originals SELECT * FROM damaged.originals WHERE id IN (SELECT id FROM main.letters)");
    }
    const std::string keep_ids = "PRAGMA synchronous = FULL; BEGIN; DELETE FROM main.sqlite_sequence; INSERT INTO main.sqlite_sequence ";
    std::ignore = store.run((keep_ids + "VALUES ('letters', " + std::to_string(last_id) + "); COMMIT").c_str());
}

}  // namespace

void record_last_letter(database& store) {
    if (const auto id = last_letter_id(store))
        std::ignore = base::replace_file(last_letter_path(store.file()), std::to_string(*id), {.sync = base::durability::none});
}

std::string recover_letters(const std::filesystem::path& file) {
    std::int64_t recorded_id = 0;
    std::ifstream{last_letter_path(file)} >> recorded_id;
    if (!needs_recovery(file, recorded_id)) return {};
    std::string kept;
    std::error_code ignored;
    for (int number = 1; kept.empty() || std::filesystem::exists(kept, ignored); ++number)
        kept = file.string() + ".damaged-" + std::to_string(number);
    for (const char* const suffix : {"-wal", "-shm", ""}) std::filesystem::rename(file.string() + suffix, kept + suffix, ignored);
    const auto store = make_letters(file);
    // SQLite deletes the log of an empty file.
    if (store) copy_readable_letters(**store, std::filesystem::file_size(kept, ignored) == 0 ? "" : kept, recorded_id);
    const std::int64_t count = store ? (*store)->number("SELECT count(*) FROM main.letters").value_or(0) : 0;
    return file.string() + " was damaged or missing, so dead letters may be lost; " + std::to_string(count) +
           " were recovered, and what remained of the file is kept as " + kept + " until you delete it";
}

}  // namespace mqb::state
