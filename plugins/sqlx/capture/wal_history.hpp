// The checkpoint that records how far a capture has stamped the WAL, and the restores that it has noticed.
#pragma once

#include <mqb/sdk/status.hpp>

#include <algorithm>
#include <sstream>
#include <vector>

namespace mqb::sqlx {

struct wal_history {
    // Throws std::runtime_error.
    static wal_history parse(const std::string& text) {
        wal_history saved;
        std::istringstream fields(text);
        if (!(fields >> saved.system >> saved.timeline >> saved.highest_commit >> saved.latest_time_us))
            throw std::runtime_error("it does not begin with four numbers");
        for (std::int64_t time_us = 0; fields >> time_us;) saved.restores.push_back(time_us);
        if (!fields.eof() || !std::ranges::is_sorted(saved.restores)) throw std::runtime_error("it does not end in ascending times");
        return saved;
    }

    [[nodiscard]] std::string text() const {
        std::string fields = sdk::join(system, ' ', timeline, ' ', highest_commit, ' ', latest_time_us);
        for (const std::int64_t time_us : restores) fields += sdk::join(' ', time_us);
        return fields;
    }

    bool operator==(const wal_history&) const = default;

    std::string system;
    std::uint32_t timeline = 0;
    std::uint64_t highest_commit = 0;
    std::int64_t latest_time_us = 0;
    std::vector<std::int64_t> restores = {};  // the latest commit time before each, ascending
};

}  // namespace mqb::sqlx
