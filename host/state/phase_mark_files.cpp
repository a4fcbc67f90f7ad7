#include "host/state/phase_mark_files.hpp"

#include "host/unique_fd.hpp"

#include <mqb/base/files.hpp>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <string_view>

namespace mqb::state {

namespace {

namespace fs = std::filesystem;
namespace json = boost::json;
using core::failure;
using core::result;

constexpr std::string_view scheme = "file://";
constexpr std::size_t largest = 1u << 20;

fs::path path_of(const std::string& store) { return store.substr(scheme.size()); }

failure system_fault(const fs::path& path, std::string_view what, int error = errno) {
    return {core::status::retry, path.string() + ": " + std::string{what} + ": " + std::strerror(error)};
}

failure damaged(const fs::path& path, std::string_view why) {
    return {core::status::bad_config, path.string() + ": " + std::string{why} + ": repair it, or delete it to start from the beginning"};
}

result<json::object> read(const fs::path& path) {
    const host::unique_fd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
    if (file.get() < 0) {
        if (errno == ENOENT) return json::object{};
        return system_fault(path, "cannot be opened");
    }
    struct stat about {};
    if (::fstat(file.get(), &about) != 0) return system_fault(path, "cannot be read");
    if (!S_ISREG(about.st_mode)) return damaged(path, "is not a regular file");
    std::string text;
    std::array<char, 4096> piece;
    while (true) {
        const ssize_t count = ::read(file.get(), piece.data(), piece.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return system_fault(path, "cannot be read");
        if (count == 0) break;
        text.append(piece.data(), static_cast<std::size_t>(count));
        if (text.size() > largest) return damaged(path, "is larger than 1 MiB, so it is not a checkpoint file");
    }
    boost::system::error_code failed;
    json::value value = json::parse(text, failed);
    if (failed || !value.is_object()) return damaged(path, "does not contain a single JSON object");
    return std::move(value.get_object());
}

// Either the whole file is there after a crash or the one of before.
result<void> write(const fs::path& path, const std::string& text) {
    const int error = base::replace_file(path, text, {.mode = 0600, .sync = base::durability::full});
    if (error != 0) return system_fault(path, "cannot be written", error);
    return {};
}

}  // namespace

std::string phase_mark_files::fault_of(const std::string& store) const {
    if (store.starts_with(scheme) && store.size() > scheme.size() && store.back() != '/') return {};
    return '"' + store + "\" does not name a file: use file:///PATH";
}

result<std::optional<std::string>> phase_mark_files::load(const std::string& store, const std::string& key) {
    const std::lock_guard lock{mutex_};
    const fs::path path = path_of(store);
    const auto all = read(path);
    if (!all) return all.error();
    const json::value* const found = all->if_contains(key);
    if (!found) return std::optional<std::string>{};
    if (!found->is_string()) return damaged(path, "the value of \"" + key + "\" is not a string");
    return std::optional{std::string{found->get_string().data(), found->get_string().size()}};
}

result<void> phase_mark_files::save(const std::string& store, const std::string& key, const std::string& value) {
    const std::lock_guard lock{mutex_};
    const fs::path path = path_of(store);
    auto all = read(path);
    if (!all) return all.error();
    (*all)[key] = json::string_view{value.data(), value.size()};
    return write(path, json::serialize(*all) + '\n');
}

}  // namespace mqb::state
