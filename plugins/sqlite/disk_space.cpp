#include "disk_space.hpp"

#include <algorithm>

namespace mqb::sqlite {

namespace {

constexpr std::uint64_t reserve_size = 256 << 10;

void keep_reserve(const queue_file& file) {
    constexpr std::uint64_t min_space = 4 * reserve_size;
    const queue_paths& paths = file.paths();
    if (file.settings().max_bytes < min_space || size_at(paths.reserve) == reserve_size) return;
    if (free_bytes_at(paths.directory) >= min_space) ::posix_fallocate(paths.open(paths.reserve).get(), 0, reserve_size);
}

// What a database of this size leaves free, so that dead letters and positions on the same disk can still be stored.
// It never keeps a buffer from reaching a max_bytes that fits on the disk.
std::uint64_t margin_at(std::uint64_t size, std::uint64_t max_bytes) {
    constexpr std::uint64_t max_margin = 128 << 20;
    return std::min({size / 8, max_margin, max_bytes - std::min(max_bytes, size)});
}

// A failure shows in the next write.
void make_checkpoint(queue_file& file, int mode) {
    const std::unique_lock locked = file.lock();
    sqlite3_wal_checkpoint_v2(file.database().get(), "main", mode, nullptr, nullptr);
}

}  // namespace

void allocate_pages(queue_file& file) {
    keep_reserve(file);
    const std::uint64_t size = file.query("PRAGMA page_count")().number(0) * queue_page_size;
    const std::uint64_t allocated = size_at(file.paths().database);
    if (size <= allocated) return;
    const connection& database = file.database();
    if (size - allocated + margin_at(size, file.settings().max_bytes) > free_bytes_at(file.paths().directory)) database.fail_as_full();
    int chunk_size = queue_page_size;  // without one, SQLite ignores the hint
    auto hint = static_cast<sqlite3_int64>(size);
    sqlite3_file_control(database.get(), "main", SQLITE_FCNTL_CHUNK_SIZE, &chunk_size);
    if (sqlite3_file_control(database.get(), "main", SQLITE_FCNTL_SIZE_HINT, &hint) != SQLITE_OK) database.fail_as_full();
}

void release_reserve(const queue_paths& paths) {
    const sdk::unique_fd reserve(::open(paths.reserve.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW));
    if (!reserve || size_at(paths.reserve) == 0 || ::ftruncate(reserve.get(), 0) != 0) return;
    ::fsync(reserve.get());  // a journalling file system reuses the blocks only after a commit
}

void shrink_if_empty(queue_file& file) {
    constexpr std::uint64_t min_size = 1 << 20;
    const std::uint64_t size = size_at(file.paths().database);
    if (size < min_size || size < free_bytes_at(file.paths().directory)) return;
    make_checkpoint(file, SQLITE_CHECKPOINT_RESTART);
    {
        const std::unique_lock locked = file.lock();
        if (file.query("SELECT 1 FROM mqb_messages")()) return;
        file.database().run("PRAGMA temp_store = MEMORY; VACUUM");
    }
    make_checkpoint(file, SQLITE_CHECKPOINT_TRUNCATE);
}

bool remove_if_settled(queue_file& file, std::uint64_t settled) {
    if (file.has_messages_after(settled)) return false;
    const queue_transaction transaction(file);
    if (file.query("SELECT 1 FROM mqb_messages WHERE tree <> ? OR number > ?")(file.settings().tree, settled)) return false;
    const queue_paths& paths = file.paths();
    file.note_progress(settled, 0);
    file.note_all_settled();
    if (file.settings().is_buffer) ::unlink(paths.backlog_mark.c_str());
    for (const std::string& path : {paths.database, paths.log, paths.log_index}) ::unlink(path.c_str());
    return true;
}

void transaction_sizer::run(std::uint64_t wanted, const std::function<void(std::uint64_t)>& write, const std::function<void()>& make_room) {
    for (bool has_made_room = false;; has_made_room = true) {
        const std::uint64_t count = std::min(wanted, max_count_);
        try {
            write(count);
            max_count_ = std::min<std::uint64_t>(2 * max_count_, UINT32_MAX);
            return;
        } catch (const store_full&) {
            if (count == 1 && has_made_room) throw;
        }
        max_count_ = std::max<std::uint64_t>(count / 2, 1);
        make_room();
    }
}

void transaction_sizer::add(queue_file& file, std::uint64_t wanted, const std::function<void(std::uint64_t)>& write) {
    run(wanted, write, [&] { make_checkpoint(file, SQLITE_CHECKPOINT_RESTART); });
}

// A checkpoint that fails is costly, and a reader would try one for each batch.
void transaction_sizer::remove(queue_file& file, std::uint64_t wanted, const std::function<void(std::uint64_t)>& write) {
    if (std::chrono::steady_clock::now() < next_removal_) file.database().fail_as_full();
    try {
        run(wanted, write, [&] {
            make_checkpoint(file, SQLITE_CHECKPOINT_RESTART);
            release_reserve(file.paths());
            file.database().run("PRAGMA secure_delete = FAST");  // overwriting a message takes as much room as writing it
        });
    } catch (const store_full&) {
        next_removal_ = std::chrono::steady_clock::now() + std::chrono::seconds(1);
        throw;
    }
}

}  // namespace mqb::sqlite
