// One entry of a JSON file that maps names to saved positions. Several inputs and processes can share the file.
#pragma once

#include <mqb/sdk/json.hpp>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <sys/file.h>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

namespace mqb::support {

// The path in a `checkpoint_store` of the form file:///PATH or PATH; nothing for any other URL.
inline std::optional<std::string> checkpoint_path(const std::string& option) {
    if (option.starts_with("file://")) return option.substr(7);
    return option.find("://") == std::string::npos ? std::optional(option) : std::nullopt;
}

// Errors: bad_config for a file that is not a checkpoint file or may not be written, disconnected for other write errors.
class checkpoint_file {
public:
    checkpoint_file(std::string path, std::string key) : path_(std::move(path)), key_(std::move(key)) {}

    const std::string& path() const noexcept { return path_; }

    std::optional<std::string> load() const {
        auto all = read();
        return all.contains(key_) ? std::optional(std::move(all[key_])) : std::nullopt;
    }

    // Replaces the file atomically. No position removes the entry.
    void save(const std::optional<std::string>& position) const {
        std::error_code ignored;
        std::filesystem::create_directories(std::filesystem::path(path_).parent_path(), ignored);
        const sdk::unique_fd lock(::open((path_ + ".lock").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0666));
        require(lock && ::flock(lock.get(), LOCK_EX) == 0);
        auto all = read();
        all.erase(key_);
        if (position) all.emplace(key_, *position);
        std::string text = "{";
        for (const auto& [key, value] : all) {
            if (text.size() > 1) text += ",\n";
            sdk::append_json_text(text, key);
            text += ':';
            sdk::append_json_text(text, value);
        }
        text += "}\n";
        const std::string staged = path_ + ".new";
        const sdk::unique_fd file(::open(staged.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
        require(static_cast<bool>(file));
        for (std::string_view rest = text; !rest.empty();) {
            const ssize_t written = ::write(file.get(), rest.data(), rest.size());
            require(written > 0);
            rest.remove_prefix(static_cast<std::size_t>(written));
        }
        require(::fdatasync(file.get()) == 0 && std::rename(staged.c_str(), path_.c_str()) == 0);
    }

private:
    std::map<std::string, std::string> read() const {
        const std::ifstream file(path_);
        if (!file && errno == ENOENT) return {};
        if (!file) throw sdk::bad_config("cannot read the checkpoint file '", path_, "': ", std::generic_category().message(errno));
        std::ostringstream text;
        text << file.rdbuf();
        std::map<std::string, std::string> all;
        try {
            sdk::json_value whole = sdk::parse_json(text.view(), {.bytes = std::size_t{256} << 20});
            if (!whole.is(sdk::json_kind::object)) throw std::runtime_error("it is not a JSON object");
            for (sdk::json_member& entry : whole.members) {
                if (!entry.value.is(sdk::json_kind::text)) throw std::runtime_error("the entry \"" + entry.name + "\" is not a string");
                all.emplace(std::move(entry.name), std::move(entry.value.text));
            }
        } catch (const std::runtime_error& error) {
            throw sdk::bad_config("the checkpoint file '", path_, "' is not valid: ", error.what(), "; remove it to start again");
        }
        return all;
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
