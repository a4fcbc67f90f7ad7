#include "host/state/route_file_copy.hpp"

#include "core/released_texts.hpp"
#include "host/unique_fd.hpp"

#include <mqb/base/files.hpp>

#include <fcntl.h>
#include <sys/stat.h>
#include <algorithm>
#include <array>
#include <chrono>
#include <set>
#include <utility>

namespace mqb::state {

namespace {

constexpr std::size_t file_block_bytes = std::size_t{16} << 10U;
constexpr std::size_t max_route_file_bytes = std::size_t{256} << 20U;
constexpr std::string_view files_version_key{"\0", 1};

// Even an empty file has a block.
std::size_t file_block_count(std::string_view bytes) { return bytes.size() / file_block_bytes + 1; }
std::string_view file_block(std::string_view bytes, std::size_t index) { return bytes.substr(index * file_block_bytes, file_block_bytes); }

std::string file_block_key(const std::string& path, std::size_t index) {
    constexpr std::size_t digits = 8;
    const std::string number = std::to_string(index);
    return path + '\0' + std::string(digits - number.size(), '0') + number;
}

// A SQLite file cannot be copied while it is open. Released plugins fixed the other names.
bool belongs_to_one_host(std::string_view name, bool is_folder) {
    if (is_folder) return name.starts_with("local");
    constexpr std::array endings{".lock", ".new", ".db", ".sqlite", "-wal", "-shm", "-journal"};
    return core::released::is_host_identity(name) ||
           std::ranges::any_of(endings, [&](const char* ending) { return name.ends_with(ending); });
}

bool stays_in_directory(const std::filesystem::path& path) {
    return path.is_relative() && std::find(path.begin(), path.end(), std::filesystem::path{".."}) == path.end();
}

[[noreturn]] void throw_file_error(const std::filesystem::path& path, int error) {
    throw std::system_error(error, std::generic_category(), path.string());
}

// A plugin may remove files meanwhile. Depth 0 holds the instance directories.
void list_shared_files(const std::filesystem::path& folder, int depth, std::set<std::filesystem::path>& paths) {
    std::error_code error;
    const std::filesystem::directory_iterator entries{folder, error};
    if (error && error != std::errc::no_such_file_or_directory) throw_file_error(folder, error.value());
    for (const std::filesystem::directory_entry& one : entries) {
        const std::filesystem::file_type type = one.symlink_status(error).type();
        const bool is_folder = type == std::filesystem::file_type::directory;
        if (depth <= 1 && belongs_to_one_host(one.path().filename().native(), is_folder)) continue;
        if (is_folder) list_shared_files(one.path(), depth + 1, paths);
        if (type == std::filesystem::file_type::regular) paths.insert(one.path());
    }
}

std::string read_shared_file(int descriptor, std::size_t size, const std::filesystem::path& path) {
    std::string bytes(size, '\0');
    std::size_t filled = 0;
    while (filled < size) {
        const ssize_t count = ::read(descriptor, &bytes[filled], size - filled);
        if (count == 0) break;
        if (count < 0 && errno != EINTR) throw_file_error(path, errno);
        if (count > 0) filled += static_cast<std::size_t>(count);
    }
    bytes.resize(filled);
    return bytes;
}

}  // namespace

std::string route_files_table(std::string_view route) { return std::string{"files/"}.append(route); }

route_file_copy::route_file_copy(state_server& server, std::filesystem::path directory, std::string_view route, fence held)
    : server_(server), directory_(std::move(directory)), table_(route_files_table(route)), held_(std::move(held)) {}

core::result<bool> route_file_copy::download() try {
    std::map<std::string, std::string> files;
    std::optional<std::uint64_t> version;
    std::size_t total = 0;
    bool is_intact = true;
    const auto listed = server_.snapshot(table_, [&](std::string_view table, const server_entry& block) {
        if (table != table_) return false;
        if (block.key == files_version_key) {
            version = block.version;
            return true;
        }
        const std::string path = block.key.substr(0, block.key.find('\0'));
        std::string& bytes = files[path];
        total += block.value.size();
        const bool is_next = block.key == file_block_key(path, bytes.size() / file_block_bytes);
        is_intact = is_next && total <= max_route_file_bytes && stays_in_directory(path);
        bytes += block.value;
        return is_intact;
    });
    if (!listed) return listed.error();
    if (!is_intact)
        return core::failure{core::status::bad_config, "the table " + table_ + " of the state server is damaged; restore a backup"};
    if (!version) return false;

    std::set<std::filesystem::path> present;
    list_shared_files(directory_, 0, present);
    for (const std::filesystem::path& path : present)
        if (!files.contains(path.lexically_relative(directory_).string())) std::filesystem::remove(path);
    saved_.clear();
    for (auto& [name, bytes] : files) {
        const std::filesystem::path path = directory_ / name;
        std::filesystem::create_directories(path.parent_path());
        const int error = base::replace_file(path, bytes, {.mode = 0600});
        if (error != 0) throw_file_error(path, error);
        saved_[name] = std::make_shared<const file_content>(file_content{std::move(bytes), 0});
    }
    version_ = version;
    return true;
} catch (const std::system_error& error) { return core::failure{core::status::retry, error.what()}; }

route_file_copy::file_map route_file_copy::read_directory() const {
    const auto settled_before = std::chrono::system_clock::now().time_since_epoch() - std::chrono::seconds{2};
    std::set<std::filesystem::path> paths;
    list_shared_files(directory_, 0, paths);
    // A listing can miss a file that is being replaced, which must not remove a checkpoint from the server.
    for (const auto& earlier : saved_) paths.insert(directory_ / earlier.first);
    file_map files;
    std::size_t total = 0;
    for (const std::filesystem::path& path : paths) {
        const host::unique_fd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
        if (file.get() < 0 && errno == ENOENT) continue;
        struct stat about {};
        if (file.get() < 0 || ::fstat(file.get(), &about) != 0) throw_file_error(path, errno);
        const auto size = static_cast<std::size_t>(about.st_size);
        total += size;
        if (total > max_route_file_bytes) throw_file_error(path, EFBIG);

        const std::string name = path.lexically_relative(directory_).string();
        const auto changed_at = std::chrono::seconds{about.st_ctim.tv_sec} + std::chrono::nanoseconds{about.st_ctim.tv_nsec};
        const std::int64_t settled_time = changed_at < settled_before ? changed_at.count() : 0;
        const auto known = saved_.find(name);
        if (settled_time != 0 && known != saved_.end() && known->second->settled_time_ns == settled_time)
            files[name] = known->second;
        else
            files[name] = std::make_shared<const file_content>(file_content{read_shared_file(file.get(), size, path), settled_time});
    }
    return files;
}

std::vector<server_operation> route_file_copy::changes(const file_map& before, const file_map& after) const {
    std::vector<server_operation> operations;
    for (const auto& [name, file] : after) {
        const auto old = before.find(name);
        if (old != before.end() && old->second == file) continue;
        const std::size_t old_blocks = old == before.end() ? 0 : file_block_count(old->second->bytes);
        for (std::size_t index = 0; index < file_block_count(file->bytes); ++index) {
            const std::string_view block = file_block(file->bytes, index);
            if (index < old_blocks && block == file_block(old->second->bytes, index)) continue;
            operations.push_back({server_verb::put, table_, file_block_key(name, index), std::string{block}});
        }
    }
    for (const auto& [name, file] : before) {
        const auto kept = after.find(name);
        const std::size_t kept_blocks = kept == after.end() ? 0 : file_block_count(kept->second->bytes);
        for (std::size_t index = kept_blocks; index < file_block_count(file->bytes); ++index)
            operations.push_back({server_verb::remove, table_, file_block_key(name, index)});
    }
    return operations;
}

void route_file_copy::start_without_download() {
    try {
        may_have_unread_table_ = read_directory().empty();
    } catch (const std::system_error&) { may_have_unread_table_ = true; }
}

core::result<void> route_file_copy::require_no_unread_table() {
    if (may_have_unread_table_) {
        const auto listed = server_.snapshot(table_, [this](std::string_view table, const server_entry& block) {
            if (table != table_) return false;
            if (block.key != files_version_key) has_unread_table_ = true;
            return !has_unread_table_;
        });
        if (!listed) return listed.error();
        may_have_unread_table_ = false;
    }
    if (!has_unread_table_) return {};
    return core::failure{core::status::bad_config,
                         "the route started without its files on the state server, so they stay unchanged; restart it to resume from them"};
}

core::result<void> route_file_copy::upload() try {
    file_map files = read_directory();
    if (!is_in_doubt_ && changes(saved_, files).empty()) {
        saved_ = std::move(files);
        return {};
    }
    const core::result<void> permission = require_no_unread_table();
    if (!permission) return permission.error();
    // Plugins write meanwhile. Two equal readings show the directory at one instant.
    constexpr int max_readings = 5;
    for (int reading = 1; reading < max_readings; ++reading) {
        const file_map earlier = std::exchange(files, read_directory());
        if (changes(earlier, files).empty()) break;
    }
    is_in_doubt_ = true;
    // After a conflict with another writer, the second pass replaces the table, so that no file mixes the blocks of both.
    while (true) {
        const bool is_whole = !version_.has_value();
        std::vector<server_operation> operations = is_whole ? changes({}, files) : changes(saved_, files);
        if (is_whole) operations.push_back({server_verb::clear, table_});
        const auto condition = is_whole ? core::store_condition::always : core::store_condition::if_version;
        operations.push_back({server_verb::put, table_, std::string{files_version_key}, "1", condition, version_.value_or(0)});
        version_.reset();
        const auto reply = server_.transact(std::move(operations), held_);
        if (!reply) return reply.error();
        if (reply->is_committed) {
            version_ = reply->outcomes.back().version;
            break;
        }
        if (is_whole) return core::failure{core::status::retry, "the state server did not write " + table_};
    }
    saved_ = std::move(files);
    is_in_doubt_ = false;
    return {};
} catch (const std::system_error& error) { return core::failure{core::status::retry, error.what()}; }

}  // namespace mqb::state
