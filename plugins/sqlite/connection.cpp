#include "connection.hpp"

#include <fcntl.h>
#include <sys/vfs.h>
#include <unistd.h>

namespace mqb::sqlite {

namespace {

// Their locks and their order of writes are not what SQLite needs: "SQLite Over a Network". The numbers are those of statfs(2).
void refuse_network(const std::filesystem::path& folder) {
    constexpr std::pair<std::uint32_t, const char*> known[] = {{0x6969, "NFS"},      {0x517b, "SMB"},       {0xfe534d42, "SMB"},
                                                               {0xff534d42, "CIFS"}, {0x00c36400, "Ceph"},  {0x5346414f, "AFS"},
                                                               {0x6b414653, "AFS"},  {0x0bd00bd0, "Lustre"}};
    struct statfs about {};
    if (::statfs(folder.c_str(), &about) != 0) return;
    for (const auto& [type, name] : known)
        if (static_cast<std::uint32_t>(about.f_type) == type)
            throw sdk::bad_config('\'', folder.string(), "' is on a network file system (", name,
                                  "), which can corrupt a store: use a local disk, or a server-based store");
}

}  // namespace

void prepare_directory_of(const std::filesystem::path& file) {
    std::error_code failed;
    std::filesystem::create_directories(file.parent_path(), failed);
    if (failed)
        throw sdk::failure(failed == std::errc::no_space_on_device ? sdk::status::retry : sdk::status::bad_config,
                           sdk::join('\'', file.string(), "': cannot create its directory: ", failed.message()));
    refuse_network(file.parent_path());
}

connection::connection(const std::filesystem::path& file, file_role role) : name_('\'' + file.string() + '\''), role_(role) {
    prepare_directory_of(file);
    if (const int made = ::open(file.c_str(), O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0600); made >= 0) ::close(made);
    sqlite3* raw = nullptr;
    const int code = sqlite3_open_v2(file.c_str(), &raw, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX, nullptr);
    handle_.reset(raw);
    check(code);
    sqlite3_busy_timeout(raw, 1000);
}

void connection::fail_as_damaged(std::string_view cause) const {
    damage_ = cause;
    if (role_ == file_role::queue) throw sdk::disconnected(name_, " is damaged (", cause, ")");
    throw sdk::bad_config(name_, " is damaged (", cause, "): restore a backup, or move the file away to start with an empty store");
}

void connection::fail_as_full() const {
    if (role_ == file_role::queue) throw store_full(sdk::status::retry, "the disk of " + name_ + " is full");
    throw store_full(sdk::status::retry, name_ + " is full: free space on its disk, or raise max_bytes");
}

// The statements of a queue are fixed, so one that SQLite refuses has met a changed schema. A changed header can make a file read-only.
bool connection::is_queue_damage(int code) const {
    if (code == SQLITE_ERROR || code == SQLITE_CONSTRAINT) return true;
    if (sqlite3_extended_errcode(get()) != SQLITE_READONLY) return false;
    const std::string file = sqlite3_db_filename(get(), "main");
    for (const char* const suffix : {"", "-wal", "-shm"})
        if (::access((file + suffix).c_str(), W_OK) != 0 && errno != ENOENT) return false;
    return true;
}

void connection::fail(int code) const {
    const std::string said = sqlite3_errmsg(get());
    const int cause = sqlite3_system_errno(get());
    const bool lacks_space = cause == ENOSPC || cause == EDQUOT;
    if (lacks_space && (code == SQLITE_CANTOPEN || code == SQLITE_IOERR)) fail_as_full();
    if (role_ == file_role::queue && is_queue_damage(code)) fail_as_damaged(said);
    switch (code) {
        case SQLITE_BUSY:
        case SQLITE_PROTOCOL:
            throw sdk::retry_later(
                name_, " is locked by another process (a directory allows one mqbridge process at a time, and sqlite://FILE one writer)");
        case SQLITE_FULL: fail_as_full();
        case SQLITE_NOMEM:
        case SQLITE_IOERR: throw sdk::retry_later(name_, ": ", said, ": ", std::generic_category().message(cause));
        case SQLITE_CORRUPT:
        case SQLITE_NOTADB: fail_as_damaged(said);
        case SQLITE_CANTOPEN: throw sdk::bad_config(name_, " cannot be opened: ", std::generic_category().message(cause));
        default: throw sdk::bad_config(name_, " cannot be used as a store: ", said);
    }
}

statement::statement(const connection& in, const char* sql) : in_(in) {
    sqlite3_stmt* raw = nullptr;
    in.check(sqlite3_prepare_v2(in.get(), sql, -1, &raw, nullptr));
    raw_.reset(raw);
}

}  // namespace mqb::sqlite
