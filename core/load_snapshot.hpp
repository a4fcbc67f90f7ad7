// The files and environment variables that a step has read while it was created, so that a later instance of it gets the same values.
#pragma once

#include <cstdlib>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace mqb::core {

class load_snapshot {
public:
    // While it exists, this thread reads through the snapshot, and other threads wait for it.
    class scope {
    public:
        explicit scope(load_snapshot& snapshot) : lock_(snapshot.mutex_), outer_(std::exchange(current_, &snapshot)) {}
        ~scope() { current_ = outer_; }

    private:
        const std::lock_guard<std::mutex> lock_;
        load_snapshot* const outer_;
    };

    // `read` returns the content, or nothing. In a scope, it is called once for each path.
    template <class Read>
    static std::optional<std::string> file(const std::string& path, Read read) {
        return current_ ? remembered(current_->files_, path, read) : read();
    }

    static std::optional<std::string> variable(const std::string& name) {
        const auto read = [&name] {
            const char* const content = std::getenv(name.c_str());
            return content ? std::optional<std::string>{content} : std::nullopt;
        };
        return current_ ? remembered(current_->variables_, name, read) : read();
    }

private:
    using contents = std::map<std::string, std::optional<std::string>>;

    template <class Read>
    static std::optional<std::string> remembered(contents& known, const std::string& key, Read read) {
        if (!known.contains(key)) known.emplace(key, read());
        return known.at(key);
    }

    static inline thread_local load_snapshot* current_ = nullptr;
    std::mutex mutex_;
    contents files_;
    contents variables_;
};

}  // namespace mqb::core
