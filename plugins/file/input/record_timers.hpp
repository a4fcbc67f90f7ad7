// Measures how long each file with an unfinished record has had no new data.
#pragma once

#include <chrono>
#include <map>

#include "input_file.hpp"

namespace mqb::file {

class record_timers {
public:
    // The file has been read to its end.
    std::chrono::nanoseconds idle_time(const input_file& input, std::uint64_t now_ns) {
        constexpr std::size_t max_files = 1 << 18;  // removed files leave their entries
        if (ends_.size() > max_files) ends_.clear();
        file_end& known = ends_[{input.device(), input.inode()}];
        if (known.position != input.position()) known = {input.position(), now_ns};
        return std::chrono::nanoseconds(static_cast<std::int64_t>(now_ns - known.since_ns));
    }
    void forget(const input_file& input) { ends_.erase(file_key{input.device(), input.inode()}); }

private:
    using file_key = std::pair<std::uint64_t, std::uint64_t>;
    struct file_end {
        std::uint64_t position, since_ns;
    };
    std::map<file_key, file_end> ends_;
};

}  // namespace mqb::file
