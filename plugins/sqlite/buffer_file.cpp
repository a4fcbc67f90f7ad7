#include "buffer_file.hpp"

namespace mqb::sqlite {

namespace {

bool has_buffer_tables(queue_file& file) {
    return file.query("SELECT count(*) FROM sqlite_schema WHERE name IN ('mqb_writes', 'mqb_reader', 'mqb_doubtful')")().number(0) == 3;
}

// The messages of a rebuilt file have lost their times, so their age starts again.
void create_buffer_tables(queue_file& file, sdk::host_ref host) {
    queue_transaction transaction(file);
    file.database().run("CREATE TABLE IF NOT EXISTS mqb_writes(number INTEGER PRIMARY KEY, time_ms INTEGER)");
    file.database().run("CREATE TABLE IF NOT EXISTS mqb_reader(id INTEGER PRIMARY KEY, taken INTEGER)");
    file.database().run("CREATE TABLE IF NOT EXISTS mqb_doubtful(number INTEGER PRIMARY KEY, cause INTEGER)");
    buffer_rows(file).note_write(buffer_time_ms(host));
    transaction.commit();
}

}  // namespace

queue_config queue_of_buffer(const buffer_config& settings) {
    queue_config queue;
    queue.path = settings.path;
    queue.is_buffer = true;
    queue.max_bytes = settings.max_bytes;
    queue.tree = "b";
    queue.delete_after_read = settings.delete_after_read;
    return queue;
}

std::unique_ptr<queue_file> open_buffer(const buffer_config& settings, sdk::host_ref host) {
    auto file = std::make_unique<queue_file>(queue_of_buffer(settings), host);
    file->database().run("PRAGMA secure_delete = FAST");
    if (!has_buffer_tables(*file)) create_buffer_tables(*file, host);
    return file;
}

void mark_backlog(const queue_file& file, bool has_messages) {
    const std::string& mark = file.paths().backlog_mark;
    if (has_messages)
        sdk::unique_fd(::open(mark.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600)).close();
    else
        ::unlink(mark.c_str());
}

std::uint64_t buffer_rows::used_bytes() const {
    const std::uint64_t pages = file_.query("PRAGMA page_count")().number(0);
    const std::uint64_t free_pages = file_.query("PRAGMA freelist_count")().number(0);
    const std::uint64_t page_size = file_.query("PRAGMA page_size")().number(0);
    return (pages - free_pages) * page_size;
}

std::uint64_t buffer_rows::count_after(std::uint64_t number) const {
    const statement& count =
        file_.query("SELECT (SELECT max(number) FROM mqb_messages) - (SELECT min(number) FROM mqb_messages WHERE number > ?) + 1");
    return count(number).number(0);
}

std::uint64_t buffer_rows::last_before(std::uint64_t time_ms) const {
    const statement& writes = file_.query("SELECT number, time_ms FROM mqb_writes ORDER BY number");
    std::uint64_t last = 0;
    for (auto rows = writes(); rows && rows.number(1) < time_ms; rows.next()) last = rows.number(0);
    return last;
}

std::optional<buffer_rows::write_record> buffer_rows::write_of(std::uint64_t number) const {
    const auto row = file_.query("SELECT number, time_ms FROM mqb_writes WHERE number >= ? ORDER BY number")(number);
    if (!row) return std::nullopt;
    return write_record{row.number(0), row.number(1)};
}

void buffer_rows::note_write(std::uint64_t time_ms) const {
    const statement& insert =
        file_.query("INSERT OR IGNORE INTO mqb_writes SELECT number, ? FROM mqb_messages ORDER BY number DESC LIMIT 1");
    insert(time_ms);
}

void buffer_rows::note_taken(std::uint64_t number) const { file_.query("REPLACE INTO mqb_reader VALUES (1, ?)")(number); }

void buffer_rows::settle_through(std::uint64_t number) const {
    file_.query("DELETE FROM mqb_doubtful WHERE number <= ?")(number);
    remove_through(number);
}

std::int64_t buffer_rows::drop_through(std::uint64_t number, drop_cause cause) const {
    const statement& list_taken =
        file_.query("INSERT INTO mqb_doubtful SELECT number, ? FROM mqb_messages WHERE number <= min(?, (SELECT taken FROM mqb_reader))");
    list_taken(static_cast<std::uint64_t>(cause), number);
    const std::int64_t doubtful = sqlite3_changes(file_.database().get());
    remove_through(number);
    return sqlite3_changes(file_.database().get()) - doubtful;
}

std::int64_t buffer_rows::give_up_doubtful(drop_cause cause) const {
    file_.query("DELETE FROM mqb_doubtful WHERE cause = ?")(static_cast<std::uint64_t>(cause));
    return sqlite3_changes(file_.database().get());
}

void buffer_rows::remove_through(std::uint64_t number) const {
    file_.query("DELETE FROM mqb_writes WHERE number <= ?")(number);
    file_.query("DELETE FROM mqb_messages WHERE number <= ?")(number);
}

}  // namespace mqb::sqlite
