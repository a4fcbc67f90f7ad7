#include "progress_file.hpp"

#include "checksum.hpp"

#include <mqb/sdk/status.hpp>

#include <sys/file.h>

#include <array>
#include <chrono>
#include <thread>

namespace mqb::sqlite {

namespace {

// A slot has these fields and their checksum, each in eight bytes, little-endian.
constexpr std::array slot_fields{&queue_progress::queue,
                                 &queue_progress::settled,
                                 &queue_progress::written,
                                 &queue_progress::rebuilds,
                                 &queue_progress::written_before_rebuild,
                                 &queue_progress::gaps,
                                 &queue_progress::missed};
constexpr std::size_t slot_size = 8 * (slot_fields.size() + 1);
using slot_bytes = std::array<std::uint8_t, slot_size>;

slot_bytes encode_slot(const queue_progress& progress) {
    slot_bytes bytes{};
    std::uint8_t* next = bytes.data();
    checksum sum;
    for (const auto field : slot_fields) {
        mqb_put_le(next, progress.*field, 8);
        sum.add(progress.*field);
        next += 8;
    }
    mqb_put_le(next, sum.value(), 8);
    return bytes;
}

// False only if another holder keeps the lock. Without a descriptor or support for locks, SQLite's own lock remains.
bool lock_before(int file, std::chrono::steady_clock::time_point deadline) {
    while (::flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        if (std::chrono::steady_clock::now() >= deadline) return false;
        std::this_thread::sleep_for(std::chrono::microseconds(200));
    }
    return true;
}

}  // namespace

std::uint64_t key_of_tree(std::string_view tree) {
    checksum sum;
    sum.add(tree);
    return sum.value();
}

// Another user of a shared directory, or one of a read-only disk, works without the file.
progress_file::progress_file(const queue_paths& paths, std::string path)
    : path_(std::move(path)), directory_(::open(paths.directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)), file_(paths.open(path_)) {
    if (!file_ && errno != EACCES && errno != EROFS) fail_unless_missing(path_);
}

// A waiter only polls, so a busy writer would starve the reader. Whoever waits therefore holds the directory's lock, and is next.
void progress_file::lock() {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(4);
    lock_before(directory_.get(), deadline);
    const bool is_locked = lock_before(file_.get(), deadline);
    ::flock(directory_.get(), LOCK_UN);
    if (!is_locked) throw sdk::retry_later('\'', path_, "' is locked by another reader or writer of the queue");
}

void progress_file::unlock() { ::flock(file_.get(), LOCK_UN); }

std::uint64_t progress_file::slot_count() const {
    struct stat about {};
    return ::fstat(file_.get(), &about) == 0 ? static_cast<std::uint64_t>(about.st_size) / slot_size : 0;
}

std::optional<queue_progress> progress_file::read_slot(std::uint64_t slot) const {
    slot_bytes bytes{};
    if (::pread(file_.get(), bytes.data(), slot_size, static_cast<off_t>(slot * slot_size)) != slot_size) return std::nullopt;
    queue_progress progress;
    const std::uint8_t* next = bytes.data();
    for (const auto field : slot_fields) {
        progress.*field = mqb_get_le(next, 8);
        next += 8;
    }
    return encode_slot(progress) == bytes ? std::optional(progress) : std::nullopt;
}

std::vector<queue_progress> progress_file::read_all() const {
    std::vector<queue_progress> records;
    const std::uint64_t count = slot_count();
    for (std::uint64_t slot = 0; slot < count; ++slot)
        if (const auto progress = read_slot(slot)) records.push_back(*progress);
    return records;
}

std::optional<queue_progress> progress_file::read(std::uint64_t queue) {
    if (const auto progress = read_slot(slot_); progress && progress->queue == queue) return progress;
    const std::uint64_t count = slot_count();
    for (slot_ = 0; slot_ < count; ++slot_)
        if (const auto progress = read_slot(slot_); progress && progress->queue == queue) return progress;
    return std::nullopt;
}

bool progress_file::write(const queue_progress& progress) {
    if (!read(progress.queue)) {
        slot_ = 0;
        while (read_slot(slot_)) ++slot_;
    }
    return ::pwrite(file_.get(), encode_slot(progress).data(), slot_size, static_cast<off_t>(slot_ * slot_size)) == slot_size;
}

bool progress_file::sync() const { return ::fdatasync(file_.get()) == 0; }

bool progress_file::was_removed() const {
    struct stat opened {};
    struct stat named {};
    if (::fstat(file_.get(), &opened) != 0 || ::stat(path_.c_str(), &named) != 0) return true;
    return opened.st_ino != named.st_ino || opened.st_dev != named.st_dev;
}

}  // namespace mqb::sqlite
