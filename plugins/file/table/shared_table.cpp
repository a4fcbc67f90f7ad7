#include "table/shared_table.hpp"

#include <filesystem>

#include <fcntl.h>
#include <sys/stat.h>

#include "progress/tracking_rules.hpp"
#include "whole/file_bytes.hpp"

namespace mqb::file::table {

std::shared_ptr<shared_table> shared_table::of(const std::string& path, const std::string& reading) {
    static std::mutex mutex;
    static std::map<std::pair<std::string, std::string>, std::weak_ptr<shared_table>> tables;
    const std::string absolute_path = std::filesystem::absolute(path).string();
    const std::scoped_lock lock(mutex);
    std::erase_if(tables, [](const auto& known) { return known.second.expired(); });
    std::weak_ptr<shared_table>& known = tables[{absolute_path, reading}];
    std::shared_ptr<shared_table> shared = known.lock();
    if (!shared) shared = std::make_shared<shared_table>(absolute_path);
    known = shared;
    return shared;
}

std::shared_ptr<const row_index> shared_table::rows() const {
    const std::scoped_lock lock(rows_mutex_);
    return rows_;
}

shared_table::version shared_table::look(int descriptor) const {
    struct stat status {};
    if ((descriptor < 0 ? ::stat(path_.c_str(), &status) : ::fstat(descriptor, &status)) != 0) return {.error = errno};
    return {0, S_ISREG(status.st_mode), status.st_dev, status.st_ino, status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
}

shared_table::report shared_table::refresh(const table_reader& reader) {
    std::unique_lock lock(refresh_mutex_, std::defer_lock);
    while (!lock.try_lock_for(std::chrono::milliseconds(50)))
        if (reader.is_stopped()) return {};
    writers_->read_events();
    const auto now = std::chrono::steady_clock::now();
    if (const version present = look(); present != seen_) {
        seen_ = present;
        seen_since_ = now;
    }
    if (seen_ == judged_) return {.problem = verdict_};
    if (rows() && now - seen_since_ < rest_time) return {};
    try {
        return load(reader);
    } catch (const std::exception& error) {  // of the system, so the next call tries again
        return {.problem = error.what()};
    }
}

// Of another user's file, only a change without a closing may be known. That closing may never come.
bool shared_table::has_writer(int descriptor) const {
    const writer_state state = writers_->writers_of(descriptor, path_);
    if (state != writer_state::unclosed) return state == writer_state::present;
    return std::chrono::steady_clock::now() - seen_since_ < std::chrono::nanoseconds(default_quiet_time);
}

shared_table::report shared_table::load(const table_reader& reader) {
    if (seen_.error != 0) return {.problem = std::generic_category().message(seen_.error)};
    if (!seen_.is_regular) return {.problem = "it is not a regular file"};
    const sdk::unique_fd file(::open(path_.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
    if (!file) return {.problem = std::generic_category().message(errno)};
    if (has_writer(file.get())) return {.problem = "a process has it open for writing", .is_being_written = true};

    std::shared_ptr<const row_index> loaded;
    std::string fault;
    try {
        whole::file_source source(file.get(), static_cast<std::uint64_t>(seen_.size));
        loaded = reader.read(source);
        if (!loaded) return {};
    } catch (const undecodable& error) { fault = error.what(); }
    if (look(file.get()) != seen_) return {.problem = "it has changed while it was read", .is_being_written = true};

    judged_ = seen_;
    verdict_ = fault;
    if (!loaded) return {.problem = fault};
    const std::scoped_lock lock(rows_mutex_);
    rows_.swap(loaded);  // the old rows are freed after the lock
    return {.has_loaded = true};
}

}  // namespace mqb::file::table
