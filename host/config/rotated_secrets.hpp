// Follows the files behind `${file:…}`, so that redaction knows the values that plugins read from them later.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <string>
#include <tuple>
#include <vector>

namespace mqb::config {

// Files are only ever added. Each keeps its latest values, because an error may quote one that has just been replaced. Threads: any.
class rotated_secrets {
public:
    [[nodiscard]] static rotated_secrets& of_process();

    // The caller redacts `known_value` by itself.
    void watch(const std::string& path, const std::string& known_value);
    [[nodiscard]] std::vector<std::string> paths() const;
    // Reads the files that have changed, at the cost of one stat() for each file. Call it regularly, or a value may come and go unseen.
    void refresh();
    // Refreshes, and returns the new values and the passwords in them.
    [[nodiscard]] std::vector<std::string> values();

private:
    struct watched_file {
        void refresh(const std::string& path);

        std::tuple<std::uint64_t, std::int64_t, std::int64_t, std::int64_t> version;  // inode, size and change time
        std::string known_value;
        std::deque<std::string> later_values;  // the oldest first
    };

    mutable std::mutex mutex_;
    std::map<std::string, watched_file> files_;
};

}  // namespace mqb::config
