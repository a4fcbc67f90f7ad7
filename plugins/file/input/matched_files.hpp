// Matched files: all files that match a pattern, in the order of their names, each to its end, and then what comes to one of them or
// as a new one. A file is known by device, inode and birth: one that is renamed is not read twice. A packed file is read when it is at
// rest. The compressed rotation of a plain file, or the copy of a truncated one, continues where that one was left.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <vector>

#include <mqb/sdk/unique_fd.hpp>

#include "checkpoint/place_table.hpp"
#include "file_order.hpp"
#include "read_history.hpp"
#include "unmatched_rotations.hpp"

namespace mqb::file {

class matched_files : public file_order {
public:
    matched_files(const config& chosen, sdk::host_ref host, bool drains, files::skipped_files& skipped);

    bool open() override;
    bool is_open() const noexcept override { return !files_.empty(); }
    read_file& current() noexcept override { return *files_[reading_]; }
    sight look(std::uint64_t unread) override;
    void proceed() override;
    void close(std::uint64_t place, bool is_complete) override;
    bool has_left() override;
    bool can_hold() const noexcept override;
    bool keeps_place() const noexcept override { return table_.has_value(); }
    void settle(std::uint64_t number, std::uint64_t end, std::uint32_t messages) override;
    void rewind() override;
    void go_back(std::span<const lost_records> lost) override;
    std::uint64_t behind(std::uint64_t place) override;

private:
    using file = std::unique_ptr<read_file>;

    // What is known of a file that is not open.
    struct known {
        std::string path;
        saved_place print;                           // up to where it was read
        std::uint64_t read_size = 0;                 // and its size then
        std::int64_t changed = 0, read_changed = 0;  // its last change, now and then
        bool is_new = true;                          // it was not opened yet
        bool is_waiting = false;                     // it was listed with data to read, and has not been opened since
        bool is_there = false;
        std::uint64_t size = 0;        // at the last list
        std::uint64_t first_size = 0;  // at the first list
        std::uint64_t born = 0;
        std::optional<std::uint64_t> first_opened;  // if it may be a copy
    };

    void log_start() const;
    void list();
    bool has_next(int& new_lists);
    void hold(const input_file& bytes);
    void queue_departed();
    void report_vanished();
    void report_missing_records();
    void forget_departed_records();
    void note_progress(read_file& source, std::uint64_t place);
    bool is_being_written(const known& entry, const input_file& bytes) const;
    bool still_exists(const file_identity& identity, const saved_place& place) const;
    void find_original(read_file& packed);
    bool has_unsettled_truncation();
    bool may_be_copy(const std::string& path) const;
    bool awaits_truncation(known& entry, const input_file& bytes);
    void find_truncated_original(known& entry, read_file& copy);
    void forget_original(read_file& source);
    bool save(read_file& source, std::uint64_t end, bool is_finished);
    void save_finished();
    void report_repeat(const input_file& bytes);
    void report_unread_rotation(const input_file& bytes);
    void load_history();
    // Says so, once for each path.
    void pass_over(const std::string& path, std::string_view why);
    void begin_at_ends();
    saved_place go_to_end(input_file& bytes, std::uint64_t first_size) const;
    void set_begun();
    file open_next();
    bool find_start(known& of, read_file& source);
    // It is read from its beginning, as another one.
    void set_lost(read_file& cut);
    void leave_settled() noexcept;
    bool is_ahead(const file_identity& of) const;
    bool is_new_path(const std::string& path);
    bool is_in_files(const file_identity& of) const;
    bool begins_at_end() const;

    const config& config_;
    sdk::host_ref host_;
    bool drains_;
    files::skipped_files& skipped_;
    std::optional<place_table> table_;
    // The files of a group that end with an undelivered multi-line record, so that the next run notices their absence.
    std::optional<place_table> unfinished_;
    std::map<file_identity, known> all_;
    std::deque<file_identity> next_;  // those with something to read, in order; of one pass
    std::deque<file> files_;
    // Files whose last multi-line record waits. Each stays in all_, and is read after every list, whether it matches or not.
    std::map<file_identity, sdk::unique_fd> held_;
    read_history history_;
    unmatched_rotations rotations_;
    std::size_t reading_ = 0;
    std::uint64_t last_number_ = 0;
    std::unordered_set<std::uint64_t> read_paths_, passed_over_;  // their checksums
    std::uint64_t left_at_ = 0;                                   // where reading of the current file would end now
    std::uint64_t listed_ = 0, pause_ = 0;
    std::string outdated_path_;  // a path that changed during or after the last list
    bool has_listed_ = false;
    bool is_new_group_ = false;
};

}  // namespace mqb::file
