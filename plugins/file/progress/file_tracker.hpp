// The state machine of the file input. It takes listings and the reader's reports, and says which file to read from where, which
// records are unfinished, what was lost and what to save. It does no I/O.
#pragma once

#include <deque>

#include "completeness.hpp"
#include "reconciliation.hpp"

namespace mqb::file {

enum class gap_kind {
    truncated,  // without a copy that has the rest
    vanished,   // with unread data
    replaced,   // it left unseen, and another file has its name
    skipped,    // a rotation after it is missing
};

struct file_gap {
    gap_kind kind;
    std::string path;
};

// The end of a file, as the reader has found it.
struct reached_end {
    std::uint64_t size = 0;
    std::int64_t changed = 0;
    std::uint64_t position = 0;
    fingerprint print;
    std::uint64_t lines = 0;  // before `position` in a streamed file, if they are counted
};

// A file that is not read yet because its writer may not have finished.
struct waiting_file {
    std::uint64_t number = 0;
    std::optional<writer_state> writers;  // if they were asked for
};

// The caller lists while wants_listing(), saves the table's changes, and reads the file that next() returns. It lists only while the
// reader is at the end of a file, or has given it up. Entries are named by their numbers, and a report about an erased one is ignored.
// Threads: one at a time.
class file_tracker {
public:
    // The probe must outlive it.
    file_tracker(const tracking_rules& rules, file_probe& probe) : rules_(rules), probe_(probe) {}

    // Before the first listing. `baseline` has no value if the entries were saved by this state machine.
    void restore(const std::vector<saved_file>& files, const std::optional<missing_baseline>& baseline);
    void set_drains(bool drains) noexcept { rules_.drains = drains; }

    [[nodiscard]] bool wants_listing() const noexcept { return state_.wants_listing; }
    [[nodiscard]] bool wants_search() const noexcept { return state_.wants_search; }
    // The table may be saved, and its files read.
    [[nodiscard]] bool has_baseline() const noexcept { return !state_.baseline; }
    // `now` is from before the listing.
    void update(const file_listing& listing, moment now);
    // Each is returned once.
    std::vector<file_gap> take_gaps();

    // The next file that has something to read at `read`, or null.
    const tracked_file* next();
    // Whether a drain that has found nothing to read must list again later.
    [[nodiscard]] bool is_waiting() const noexcept { return is_waiting_ || state_.wants_listing || !queue_.empty(); }
    // The last such file that next() has passed over since the listing.
    [[nodiscard]] const std::optional<waiting_file>& waiting() const noexcept { return waiting_; }
    // Whether only a change of a file can bring a message.
    [[nodiscard]] bool is_idle() const;
    // Whether a descriptor of the file should stay open, if it has no name or loses it.
    bool needs_descriptor(std::uint64_t number);

    // `first_bytes` are those of the file, as far as the reader knows them.
    void note_given(std::uint64_t number, std::uint32_t messages, const read_progress& progress, std::string_view first_bytes);
    // The reader has read all bytes. Returns what the rest after the last delimiter is; `end.position` and `end.print` are not used.
    ending judge_end(std::uint64_t number, const reached_end& end, moment now);
    void note_end(std::uint64_t number, const reached_end& end, bool has_rest, moment now);
    // The rest of the file is skipped until it changes.
    void note_damage(std::uint64_t number, std::uint64_t size);
    // `changed` is the file's time after the last reading.
    void note_written(std::uint64_t number, std::int64_t changed);
    // The file no longer has what was read. `changed` is its time now.
    void note_cut(std::uint64_t number, std::int64_t changed);
    void note_overwritten(std::uint64_t number, std::int64_t changed);
    // The input has replaced the file with one that lacks `removed` bytes before the settled position.
    void note_front_removed(std::uint64_t number, const listed_file& file, std::uint64_t removed, readable_bytes& bytes);
    // Of a complete file, when its reading begins.
    void note_content(std::uint64_t number, const fingerprint& print);
    // It could not be opened under its listed name, or has changed since the listing.
    void note_outdated(std::uint64_t number);
    // `print` has no value if the file could not be read.
    void settle(std::uint64_t number, std::uint32_t messages, const read_progress& progress, const std::optional<fingerprint>& print);
    // Everything unsettled is read again.
    void rewind();
    // Sets the position of an entry, also if it was ignored.
    void place(std::uint64_t number, const read_progress& progress, const fingerprint& print, std::optional<std::uint64_t> finished_size);

    [[nodiscard]] progress_table& table() noexcept { return state_.table; }
    [[nodiscard]] const progress_table& table() const noexcept { return state_.table; }
    [[nodiscard]] const tracking_rules& rules() const noexcept { return rules_; }

private:
    void schedule();
    void check_numbers(const file_listing& listing);
    void forget_old_entries(std::size_t new_entries);
    bool is_due(const tracked_file& entry);
    [[nodiscard]] bool is_resting_rotation(const tracked_file& entry) const;
    [[nodiscard]] bool is_superseded(const tracked_file& entry) const;
    [[nodiscard]] writer_query writers_of(const tracked_file& entry) const;
    void note_size(tracked_file& entry, const reached_end& end, moment now);
    void save_if_finished(tracked_file& entry);
    void give_up(tracked_file& entry);
    void postpone_origin(const tracked_file& entry);

    tracking_rules rules_;
    file_probe& probe_;
    tracking_state state_;
    moment listed_at_;
    std::deque<std::uint64_t> queue_;
    std::set<std::string> written_origins_;              // a file with data has that name
    std::multimap<std::string, std::uint64_t> rotated_;  // recently, by origin
    std::vector<file_gap> gaps_;
    std::optional<waiting_file> waiting_;
    bool is_waiting_ = false;
};

}  // namespace mqb::file
