// The latest valid version of a table file, of which the process has one copy.
#pragma once

#include <chrono>
#include <mutex>

#include "input/writer_evidence.hpp"
#include "table/table_reader.hpp"

namespace mqb::file::table {

// Threads: any.
class shared_table {
public:
    // A changed file is read when it has stayed the same for this long.
    static constexpr std::chrono::seconds rest_time{1};

    struct report {
        std::string problem{};  // why the file's present content is not in use; empty if it is, or has only just changed
        bool is_being_written = false;
        bool has_loaded = false;  // this call has replaced the rows
    };

    // Callers with the same file and the same `reading`, which stands for all options that affect the rows, get the same table.
    static std::shared_ptr<shared_table> of(const std::string& path, const std::string& reading);
    explicit shared_table(std::string path) : path_(std::move(path)) {}

    // Loads the file if it has changed. It waits for another caller who does so, unless the reader is stopped.
    report refresh(const table_reader& reader);
    // Null until a version has been loaded. It never waits for a load.
    [[nodiscard]] std::shared_ptr<const row_index> rows() const;

private:
    // It follows symbolic links. Unlike the time of modification, that of the last status change cannot be preserved by a copy.
    struct version {
        int error = 0;  // errno
        bool is_regular = false;
        std::uint64_t device = 0, inode = 0;
        std::int64_t size = 0, changed_seconds = 0, changed_nanoseconds = 0;
        bool operator==(const version&) const = default;
    };
    // Of the descriptor, or of the path if that is negative.
    [[nodiscard]] version look(int descriptor = -1) const;
    [[nodiscard]] bool has_writer(int descriptor) const;
    report load(const table_reader& reader);

    const std::string path_;
    const std::shared_ptr<writer_evidence> writers_ = writer_evidence::of_process();

    std::timed_mutex refresh_mutex_;  // guards the next four
    version seen_;
    std::chrono::steady_clock::time_point seen_since_;
    std::optional<version> judged_;  // the last one that was loaded or found invalid
    std::string verdict_;            // why it is invalid

    mutable std::mutex rows_mutex_;
    std::shared_ptr<const row_index> rows_;
};

}  // namespace mqb::file::table
