#include "host/state/journal_markers.hpp"

#include "core/random_seed.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <optional>

namespace mqb::state {

namespace {

constexpr const char* marker_prefix = "writer-";
constexpr const char* off_marker = "writer-off";

std::optional<found_marker> read_marker(const std::filesystem::path& file) {
    const int descriptor = ::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOFOLLOW);
    if (descriptor < 0) return std::nullopt;
    found_marker marker{file, ::flock(descriptor, LOCK_SH | LOCK_NB) != 0, {}};
    struct stat facts {};
    const bool exists = ::fstat(descriptor, &facts) == 0 && facts.st_nlink != 0;
    ::close(descriptor);
    if (!exists) return std::nullopt;
    marker.gap.from_ms = static_cast<std::uint64_t>(facts.st_mtim.tv_sec * 1000 + facts.st_mtim.tv_nsec / 1'000'000);
    if (file.filename() == off_marker)
        marker.gap.reason = "routes ran without the journal";
    else if (marker.is_locked)
        marker.gap.reason = "the host has not been able to write them; see its log";
    else
        marker.gap.reason = "a process ended before it had written them";
    return marker;
}

}  // namespace

journal_marker::journal_marker(std::filesystem::path directory)
    : directory_(std::move(directory)), name_(marker_prefix + std::to_string(core::random_seed())) {}

journal_marker::~journal_marker() {
    if (descriptor_ >= 0) ::close(descriptor_);
}

void journal_marker::set(std::uint64_t time_ms) {
    const std::filesystem::path hidden = directory_ / ('.' + name_);  // until it is locked
    struct stat facts {};
    const bool is_new = descriptor_ < 0 || ::fstat(descriptor_, &facts) != 0 || facts.st_nlink == 0;
    if (is_new) {
        if (descriptor_ >= 0) ::close(descriptor_);
        ::mkdir(directory_.c_str(), 0700);
        descriptor_ = ::open(hidden.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
        if (descriptor_ < 0) return;
        ::flock(descriptor_, LOCK_EX | LOCK_NB);
    }
    const timespec time{static_cast<time_t>(time_ms / 1000), static_cast<long>(time_ms % 1000 * 1'000'000)};
    const std::array times{time, time};
    ::futimens(descriptor_, times.data());
    if (is_new && ::rename(hidden.c_str(), (directory_ / name_).c_str()) != 0) ::unlink(hidden.c_str());
}

void journal_marker::remove() { ::unlink((directory_ / name_).c_str()); }

std::vector<found_marker> find_journal_markers(const std::filesystem::path& directory) {
    std::vector<found_marker> markers;
    std::error_code error;
    for (std::filesystem::directory_iterator file{directory, error}; !error && file != end(file); file.increment(error)) {
        if (!file->path().filename().string().starts_with(marker_prefix)) continue;
        if (auto marker = read_marker(file->path())) markers.push_back(std::move(*marker));
    }
    return markers;
}

void mark_journal_off(const std::filesystem::path& directory) {
    const int descriptor = ::open((directory / off_marker).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (descriptor >= 0) ::close(descriptor);
}

}  // namespace mqb::state
