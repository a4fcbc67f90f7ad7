#include "host/state/file_tables.hpp"

#include "host/state/letter_limits.hpp"
#include "host/state/letter_recovery.hpp"
#include "host/state/letter_tables.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/text.hpp>

#include <algorithm>
#include <ranges>

namespace mqb::state {

namespace {

// `entries` has row ids, because SQLite reads a whole row of a table without them to compare its key. A version is the number of a write.
constexpr const char* create_entry_tables = R"(
CREATE TABLE IF NOT EXISTS main.entries (name TEXT NOT NULL, key BLOB NOT NULL, version INTEGER NOT NULL, value BLOB NOT NULL,
                                         UNIQUE (name, key));
CREATE TABLE IF NOT EXISTS main.entry_writes (count INTEGER NOT NULL);
INSERT INTO main.entry_writes SELECT 0 WHERE NOT EXISTS (SELECT 1 FROM main.entry_writes);
)";

bool is_copy_of_recovery(const std::filesystem::path& file) { return file.extension() == rebuilding_extension; }

bool is_write(const server_operation& operation) { return operation.verb != server_verb::get && operation.verb != server_verb::scan; }

std::optional<std::int64_t> has_entry_tables(database& store) {
    return store.number("SELECT count(*) FROM sqlite_schema WHERE name = 'entry_writes'");
}

// Each function returns false after a fault of the database.
class entry_statements {
public:
    explicit entry_statements(database& store)
        : get_(store, "SELECT version, CASE WHEN ?3 THEN value END FROM entries WHERE name = ?1 AND key = ?2"),
          scan_(store, "SELECT key, value, version FROM entries WHERE name = ?1 AND key >= ?2 ORDER BY key"),
          put_(store, "INSERT INTO entries VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET version = ?3, value = ?4"),
          remove_(store, "DELETE FROM entries WHERE name = ?1 AND key = ?2") {}

    // Sets the result to `conflict` if the operation's condition fails.
    bool read(const server_operation& operation, server_outcome& outcome) {
        outcome.result = core::store_result::ok;
        if (operation.verb == server_verb::scan) return scan(operation, outcome.entries);
        const bool needs_value = operation.verb == server_verb::get || operation.verb == server_verb::add;
        if (!needs_value && operation.condition == core::store_condition::always) return true;
        const statement::step found = get_.bind_text(1, operation.table).bind_bytes(2, operation.key).bind(3, needs_value).next();
        if (found == statement::step::row) {
            outcome.version = static_cast<std::uint64_t>(get_.number(0));
            if (operation.verb == server_verb::get) outcome.entries.push_back({operation.key, std::string{get_.bytes(1)}, outcome.version});
            if (operation.verb == server_verb::add) outcome.sum = base::parse_integer<std::int64_t>(get_.bytes(1)).value_or(0);
        }
        get_.reset();
        const std::uint64_t expected = operation.condition == core::store_condition::if_version ? operation.version : 0;
        if (operation.condition != core::store_condition::always && outcome.version != expected)
            outcome.result = core::store_result::conflict;
        return found != statement::step::fault;
    }

    bool write(const server_operation& operation, std::int64_t version, server_outcome& outcome) {
        if (operation.verb == server_verb::remove) return remove_.bind_text(1, operation.table).bind_bytes(2, operation.key).run();
        outcome.version = static_cast<std::uint64_t>(version);
        outcome.sum += operation.amount;
        const std::string sum = std::to_string(outcome.sum);
        put_.bind_text(1, operation.table).bind_bytes(2, operation.key).bind(3, version);
        return put_.bind_bytes(4, operation.verb == server_verb::add ? sum : operation.value).run();
    }

private:
    bool scan(const server_operation& operation, std::vector<server_entry>& entries) {
        const std::string first_key = operation.value.empty() ? operation.key : std::max(operation.key, operation.value + '\0');
        scan_.bind_text(1, operation.table).bind_bytes(2, first_key);
        statement::step found = statement::step::done;
        while (entries.size() < operation.limit) {
            found = scan_.next();
            if (found != statement::step::row || !scan_.bytes(0).starts_with(operation.key)) break;
            entries.push_back({std::string{scan_.bytes(0)}, std::string{scan_.bytes(1)}, static_cast<std::uint64_t>(scan_.number(2))});
        }
        scan_.reset();
        return found != statement::step::fault;
    }

    statement get_;
    statement scan_;
    statement put_;
    statement remove_;
};

}  // namespace

core::result<void> file_tables::connect() {
    if (store_ && store_->is_gone()) store_.reset();
    if (store_) return {};
    const auto verdict = verdict_of_recovery(file_);
    if (verdict && verdict->has_error() && !is_copy_of_recovery(file_)) return verdict->error();
    auto opened = make_letters(file_);
    if (!opened) return opened.error();
    store_ = std::move(*opened);
    return {};
}

core::result<server_reply> file_tables::transact(const std::vector<server_operation>& operations) {
    server_reply reply{true, std::vector<server_outcome>(operations.size())};
    const bool writes = std::ranges::any_of(operations, is_write);
    std::error_code unknown;
    const bool is_blank = std::filesystem::file_size(file_, unknown) == 0 || unknown == std::errc::no_such_file_or_directory;
    if (operations.empty() || (!writes && is_blank)) return reply;
    if (const auto connected = connect(); !connected) return connected.error();
    if (!run_transaction(operations, writes, reply)) {
        core::failure why = store_->fault();
        store_.reset();  // rolls back
        return why;
    }
    if (!writes || !reply.is_committed) return reply;
    if (store_->is_gone()) return core::failure{core::status::retry, file_.string() + ": was moved or deleted while it was being written"};
    if (!is_copy_of_recovery(file_))  // the record belongs to the damaged file until the copy replaces it
        std::ignore = base::replace_file(table_writes_file(file_).string(), std::to_string(commits_), {.sync = base::durability::none});
    return reply;
}

bool file_tables::run_transaction(const std::vector<server_operation>& operations, bool writes, server_reply& reply) {
    if (!store_->run(writes ? "BEGIN IMMEDIATE" : "BEGIN")) return false;
    const auto has_tables = has_entry_tables(*store_);
    if (!has_tables) return false;
    if (*has_tables == 0 && !writes) return store_->run("ROLLBACK");
    if (*has_tables == 0 && !store_->run(create_entry_tables)) return false;

    entry_statements entries{*store_};
    for (const auto [operation, outcome] : std::views::zip(operations, reply.outcomes)) {
        if (!entries.read(operation, outcome)) return false;
        if (outcome.result != core::store_result::ok) reply.is_committed = false;
    }
    if (!writes || !reply.is_committed) return store_->run("ROLLBACK");

    const auto version = store_->number("UPDATE entry_writes SET count = count + 1 RETURNING count");
    if (!version) return false;
    for (const auto [operation, outcome] : std::views::zip(operations, reply.outcomes))
        if (is_write(operation) && !entries.write(operation, *version, outcome)) return false;
    commits_ = *version;
    return store_->reserve() && store_->run("COMMIT");
}

core::result<void> file_tables::require_space(std::uint64_t bytes) {
    if (auto connected = connect(); !connected) return connected;
    std::error_code unknown;
    const std::filesystem::space_info disk = std::filesystem::space(file_.parent_path(), unknown);
    if (unknown) return {};  // the write will fail with its own error
    const std::uint64_t reserve = std::min<std::uint64_t>(letter_limits{}.keep_free, disk.capacity / 20);
    const auto free_pages = store_->number("SELECT freelist_count * page_size FROM pragma_freelist_count, pragma_page_size");
    const bool fits_in_file = static_cast<std::uint64_t>(free_pages.value_or(0)) >= bytes;
    // The bytes are written to the log first, and then to the database.
    if (disk.available >= (fits_in_file ? bytes : reserve + 2 * bytes)) return {};
    return core::failure{core::status::retry, file_.string() + ": the file system has no space for " + std::to_string(bytes) +
                                                  " bytes of waiting messages: free some space"};
}

std::filesystem::path table_writes_file(std::filesystem::path database_file) { return database_file.replace_extension(".writes"); }

std::optional<std::int64_t> count_table_writes(database& store) {
    const auto has_tables = has_entry_tables(store);
    return has_tables == 1 ? store.number("SELECT count FROM entry_writes") : has_tables;
}

// A read that meets damage is repeated behind it. Each copy is a transaction of its own, because SQLite refuses further writes in one
// that has met damage.
bool copy_readable_entries(database& store, std::span<const std::string_view> tables) {
    constexpr std::int64_t max_unreadable_rows = 1'000'000;  // in a row
    if (store.number("SELECT count(*) FROM damaged.sqlite_schema WHERE name = 'entries'").value_or(0) == 0) return true;
    if (!store.run(create_entry_tables) || !store.run("UPDATE main.entry_writes SET count = 1")) return false;
    statement next{store, "SELECT rowid, name FROM damaged.entries NOT INDEXED WHERE rowid > ?1 ORDER BY rowid LIMIT 1"};
    statement copy{store, "INSERT INTO main.entries SELECT name, key, 1, value FROM damaged.entries WHERE rowid = ?1"};
    std::int64_t row = 0;
    std::int64_t unreadable_rows = 0;
    while (unreadable_rows < max_unreadable_rows && row < INT64_MAX) {
        const statement::step found = next.bind(1, row).next();
        if (found == statement::step::done) break;
        const bool is_readable = found == statement::step::row && next.number(0) > row;
        const bool is_wanted = is_readable && std::ranges::contains(tables, next.bytes(1));
        row = is_readable ? next.number(0) : row + 1;
        unreadable_rows = is_readable ? 0 : unreadable_rows + 1;
        next.reset();
        if (is_wanted && !copy.bind(1, row).run() && store.is_out_of_room()) return false;
    }
    return true;
}

}  // namespace mqb::state
