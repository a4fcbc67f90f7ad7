#include "client/event_position.hpp"

#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/unique_fd.hpp>
#include <mqb/sdk/uuid.hpp>

#include <fcntl.h>
#include <unistd.h>

namespace mqb::http {

namespace {

[[noreturn]] void throw_file_error(std::string_view action, const std::filesystem::path& file) {
    throw sdk::retry_later("cannot ", action, " '", file.native(), "': ", std::generic_category().message(errno));
}

}  // namespace

event_position::event_position(std::string_view directory, std::string_view url)
    : url_hash_(sdk::uuid_text(sdk::id_from_text(url).data()) + '\n') {
    if (!directory.empty()) file_ = std::filesystem::path(directory) / "last-event-id";
}

std::string event_position::load() const {
    const sdk::unique_fd file(::open(file_.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file && errno == ENOENT) return {};
    std::string text(8192, '\0');
    const ssize_t size = file ? ::read(file.get(), text.data(), text.size()) : -1;
    if (size < 0) throw_file_error("read", file_);
    text.resize(static_cast<std::size_t>(size));
    return text.starts_with(url_hash_) && text.ends_with('\n') ? text.substr(url_hash_.size(), text.size() - url_hash_.size() - 1) : "";
}

// An old id only causes duplicates, but an empty file would skip events, so the content is synced before the rename.
void event_position::store(std::string_view id) const {
    if (file_.empty()) return;
    const std::string text = sdk::join(url_hash_, id, '\n'), temporary = file_.native() + ".new";
    std::error_code ignored;
    std::filesystem::create_directories(file_.parent_path(), ignored);
    const sdk::unique_fd file(::open(temporary.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    errno = file ? ENOSPC : errno;  // for a short write
    if (!file || ::write(file.get(), text.data(), text.size()) != static_cast<ssize_t>(text.size()) || ::fdatasync(file.get()) != 0 ||
        ::rename(temporary.c_str(), file_.c_str()) != 0)
        throw_file_error("write", file_);
}

}  // namespace mqb::http
