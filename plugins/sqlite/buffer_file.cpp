#include "buffer_file.hpp"

#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <sys/file.h>

#include <thread>

namespace mqb::sqlite {

namespace {

constexpr int buffer_lock_timeout_ms = 4000;

// Held while waiting for SQLite's lock. SQLite only polls for that, so a busy writer would starve the reader.
// Correctness does not depend on it, so failures are ignored.
class buffer_turn {
public:
    explicit buffer_turn(const std::string& path) : directory_(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)) {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(buffer_lock_timeout_ms);
        while (::flock(directory_.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK && std::chrono::steady_clock::now() < deadline)
            std::this_thread::sleep_for(std::chrono::microseconds(200));
    }

private:
    sdk::unique_fd directory_;
};

std::string backlog_mark_of(const buffer_config& settings) { return settings.path + "/backlog"; }

}  // namespace

queue_config queue_of_buffer(const buffer_config& settings) {
    queue_config queue;
    queue.path = settings.path;
    queue.file_name = "buffer.sqlite";
    queue.tree = "b";
    queue.read_from_start = true;
    queue.delete_after_read = settings.delete_after_read;
    return queue;
}

std::unique_ptr<connection> open_buffer(const buffer_config& settings) {
    std::error_code reported_by_open;
    std::filesystem::create_directories(settings.path, reported_by_open);
    const buffer_turn turn(settings.path);
    std::unique_ptr<connection> file = open_queues(queue_of_buffer(settings));
    sqlite3_busy_timeout(file->get(), buffer_lock_timeout_ms);
    file->run("PRAGMA secure_delete = FAST; CREATE TABLE IF NOT EXISTS mqb_writes(number INTEGER PRIMARY KEY, time_ms INTEGER)");
    file->run("CREATE TABLE IF NOT EXISTS mqb_reader(id INTEGER PRIMARY KEY, taken INTEGER)");
    file->run("CREATE TABLE IF NOT EXISTS mqb_doubtful(number INTEGER PRIMARY KEY, cause INTEGER)");
    return file;
}

buffer_transaction::buffer_transaction(const connection& file, const buffer_config& settings) : file_(file) {
    const buffer_turn turn(settings.path);
    file_.run("BEGIN IMMEDIATE");
}

buffer_transaction::~buffer_transaction() {
    if (sqlite3_get_autocommit(file_.get()) == 0) sqlite3_exec(file_.get(), "ROLLBACK", nullptr, nullptr, nullptr);
}

void mark_backlog(const buffer_config& settings, bool has_messages) {
    const std::string mark = backlog_mark_of(settings);
    if (has_messages)
        sdk::unique_fd(::open(mark.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0600)).close();
    else
        ::unlink(mark.c_str());
}

bool has_backlog_mark(const buffer_config& settings) { return ::access(backlog_mark_of(settings).c_str(), F_OK) == 0; }

std::uint64_t buffer_rows::used_bytes() const {
    const std::uint64_t pages = statement(file_, "PRAGMA page_count")().number(0);
    const std::uint64_t free_pages = statement(file_, "PRAGMA freelist_count")().number(0);
    const std::uint64_t page_size = statement(file_, "PRAGMA page_size")().number(0);
    return (pages - free_pages) * page_size;
}

std::uint64_t buffer_rows::first() const { return statement(file_, "SELECT min(number) FROM mqb_messages")().number(0); }

std::uint64_t buffer_rows::count_after(std::uint64_t number) const {
    const statement count(file_,
                          "SELECT (SELECT max(number) FROM mqb_messages) - (SELECT min(number) FROM mqb_messages WHERE number > ?) + 1");
    return count(number).number(0);
}

std::uint64_t buffer_rows::last_before(std::uint64_t time_ms) const {
    const statement writes(file_, "SELECT number, time_ms FROM mqb_writes ORDER BY number");
    std::uint64_t last = 0;
    for (auto rows = writes(); rows && rows.number(1) < time_ms; rows.next()) last = rows.number(0);
    return last;
}

void buffer_rows::note_write(std::uint64_t time_ms) const {
    const statement insert(file_, "INSERT OR IGNORE INTO mqb_writes SELECT number, ? FROM mqb_messages ORDER BY number DESC LIMIT 1");
    insert(time_ms);
}

void buffer_rows::note_taken(std::uint64_t number) const { statement(file_, "REPLACE INTO mqb_reader VALUES (1, ?)")(number); }

void buffer_rows::settle_through(std::uint64_t number) const {
    statement(file_, "DELETE FROM mqb_doubtful WHERE number <= ?")(number);
    remove_through(number);
}

std::int64_t buffer_rows::drop_through(std::uint64_t number, drop_cause cause) const {
    const statement list_taken(
        file_, "INSERT INTO mqb_doubtful SELECT number, ? FROM mqb_messages WHERE number <= min(?, (SELECT taken FROM mqb_reader))");
    list_taken(static_cast<std::uint64_t>(cause), number);
    const std::int64_t doubtful = sqlite3_changes(file_.get());
    remove_through(number);
    return sqlite3_changes(file_.get()) - doubtful;
}

std::int64_t buffer_rows::give_up_doubtful(drop_cause cause) const {
    statement(file_, "DELETE FROM mqb_doubtful WHERE cause = ?")(static_cast<std::uint64_t>(cause));
    return sqlite3_changes(file_.get());
}

void buffer_rows::remove_through(std::uint64_t number) const {
    statement(file_, "DELETE FROM mqb_writes WHERE number <= ?")(number);
    statement(file_, "DELETE FROM mqb_messages WHERE number <= ?")(number);
}

}  // namespace mqb::sqlite
