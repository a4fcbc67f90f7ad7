// One entry of a JSON file that maps names to saved positions. Several inputs and processes can share the file.
#pragma once

#include "checkpoint_storage.hpp"
#include "json_of.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/url.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <sys/file.h>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

namespace mqb::support {

// The path in a `checkpoint_store` of the form file:///PATH or PATH; nothing for any other URL.
inline std::optional<std::string> checkpoint_path(const std::string& option) {
    if (option.starts_with("file://")) return option.substr(7);
    return base::has_scheme(option) ? std::nullopt : std::optional(option);
}

// A damaged file is renamed to PATH.damaged when one of its inputs is reset. The positions of the others are lost with it, so while
// that file exists, a missing entry counts as damaged, and a removed entry is stored as an empty string.
// Errors: damaged_checkpoint; bad_config for a file that may not be read or written; disconnected for a held lock or a failed write.
class checkpoint_file final : public checkpoint_storage {
public:
    checkpoint_file(std::string path, std::string key) : path_(std::move(path)), key_(std::move(key)) {}

    const std::string& path() const noexcept { return path_; }
    std::string location() const override { return sdk::join("the file '", path_, '\''); }

    // An entry that is an object is returned as JSON.
    std::optional<std::string> load() const override {
        const sdk::json_value entries = read();
        const sdk::json_value* const entry = entries.find(key_);
        if (entry == nullptr && was_damaged()) throw damaged_checkpoint(sdk::join("it may have been in '", damaged_path(), '\''));
        if (entry == nullptr) return {};
        if (entry->is(sdk::json_kind::object)) return json_of(*entry);
        if (!entry->is(sdk::json_kind::text)) throw damaged_checkpoint("its entry is not a string");
        return entry->text.empty() ? std::nullopt : std::optional(entry->text);
    }

    void save(const std::optional<std::string>& position) const override {
        const sdk::unique_fd lock = lock_file();
        sdk::json_value entries = read();
        std::erase_if(entries.members, [&](const sdk::json_member& entry) { return entry.name == key_; });
        if (position || was_damaged()) entries.members.push_back({key_, {sdk::json_kind::text, false, position.value_or(""), {}, {}}});
        replace_with(json_of(entries) + '\n');
    }

    void discard_damage() const override {
        const sdk::unique_fd lock = lock_file();
        try {
            read();
        } catch (const damaged_checkpoint&) { require(std::rename(path_.c_str(), damaged_path().c_str()) == 0); }
    }

private:
    static constexpr std::size_t max_bytes = std::size_t{256} << 20;
    static constexpr std::chrono::seconds lock_timeout{5};

    std::string damaged_path() const { return path_ + ".damaged"; }
    bool was_damaged() const { return ::access(damaged_path().c_str(), F_OK) == 0; }

    sdk::unique_fd lock_file() const {
        std::error_code ignored;
        std::filesystem::create_directories(std::filesystem::path(path_).parent_path(), ignored);
        sdk::unique_fd lock(::open((path_ + ".lock").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
        require(static_cast<bool>(lock));
        const auto deadline = std::chrono::steady_clock::now() + lock_timeout;
        while (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
            require(errno == EWOULDBLOCK || errno == EINTR);
            if (std::chrono::steady_clock::now() >= deadline)
                throw sdk::disconnected("cannot write the checkpoint file '", path_, "': another process has held '", path_, ".lock' for ",
                                        lock_timeout.count(), " s; if a host that shares the file is frozen, continue or end it");
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
        return lock;
    }

    void replace_with(const std::string& text) const {
        errno = base::replace_file(path_, text);
        require(errno == 0);
    }

    sdk::json_value read() const {
        std::error_code error;
        const std::uintmax_t size = std::filesystem::file_size(path_, error);
        if (error == std::errc::no_such_file_or_directory) return sdk::parse_json("{}");
        if (error) throw sdk::bad_config("cannot read the checkpoint file '", path_, "': ", error.message());
        if (size > max_bytes) throw damaged_checkpoint("the file is larger than 256 MiB");
        const std::ifstream file(path_);
        if (!file) throw sdk::bad_config("cannot read the checkpoint file '", path_, "': ", std::generic_category().message(errno));
        std::ostringstream text;
        text << file.rdbuf();
        try {
            sdk::json_value entries = sdk::parse_json(text.view(), {.bytes = max_bytes});
            if (!entries.is(sdk::json_kind::object)) throw damaged_checkpoint("the file is not a JSON object");
            return entries;
        } catch (const sdk::json_error& invalid) { throw damaged_checkpoint(sdk::join("the file is not valid JSON: ", invalid.what())); }
    }

    void require(bool has_succeeded) const {
        if (has_succeeded) return;
        const int error = errno;
        const bool is_permanent = error == EACCES || error == EROFS || error == ENOENT || error == ENOTDIR || error == EISDIR;
        throw sdk::failure(is_permanent ? sdk::status::bad_config : sdk::status::disconnected,
                           sdk::join("cannot write the checkpoint file '", path_, "': ", std::generic_category().message(error)));
    }

    std::string path_, key_;
};

}  // namespace mqb::support
