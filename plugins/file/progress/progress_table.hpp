// How far each file of an input has been read.
//
// An entry stands for one content: the bytes that writers have appended to a file. The file that holds them can be renamed, and it can
// give way to a copy or a compressed form. Positions count the text, so they stay valid through all that.
#pragma once

#include <map>
#include <set>

#include "file_probe.hpp"

namespace mqb::file {

struct read_progress {
    std::uint64_t position = 0;  // in bytes of text, or as a format plugin counts
    std::uint64_t records = 0;   // in a streamed file, its lines instead; 0 if they were not counted
    std::uint64_t dead_letters = 0;

    bool operator==(const read_progress&) const = default;
};

enum class file_role {
    followed,
    ignored,  // has a related name, but is older than the input or never had a matching name
    removed,  // by an inbox, without evidence that its writer had finished
};

enum class file_state {
    present,
    detached,     // as in `selection`
    missing,      // from the last listing
    overwritten,  // its file has other content now
};

// Whether the content can have had more than was read.
enum class end_state {
    unknown,
    doubtful,  // it lost its name long before that was noticed, so later files of that name can be gone too
    seen,      // it was read to its end after it had lost its name, or it is a copy of another entry
    reported,
};

// The part of an entry that is saved.
struct saved_file {
    std::uint64_t number = 0;
    std::uint64_t rank = 0;  // the order of reading among the entries of one origin
    std::string origin;      // the matching path that the content has or had
    std::string path;
    file_id id;
    std::uint64_t size = 0;
    std::int64_t changed = 0;
    std::int64_t begun = 0;    // `changed` when the entry was made
    std::int64_t written = 0;  // no byte that was read is newer; it can be ahead of `changed`
    fingerprint print;         // of the stored bytes
    read_progress settled;
    std::optional<std::uint64_t> settled_size;  // at this size, the file has nothing left to deliver

    file_role role = file_role::followed;
    file_state state = file_state::present;
    end_state end = end_state::unknown;
    bool is_packed = false;
    bool is_confirmed = false;    // it had its origin's name throughout a listing, so later related files never had that name
    bool was_sought = false;      // lost, and a complete search has found no copy
    bool was_replaced = false;    // lost, and other content has its name
    bool is_damaged = false;      // the last reading ended at a fault
    bool has_cut_record = false;  // a dead letter has only the beginning of a record, so `delete` keeps the file

    [[nodiscard]] bool is_lost() const noexcept { return state == file_state::missing || state == file_state::overwritten; }
    // Nothing is known of its content, so it may yet turn out to be a copy.
    [[nodiscard]] bool is_blank() const noexcept { return print.head.size == 0; }
    [[nodiscard]] bool is_at_origin() const noexcept { return state == file_state::present && path == origin; }
};

struct tracked_file : saved_file {
    read_progress read;  // ahead of `settled` by the messages in flight
    fingerprint read_print;
    std::optional<std::uint64_t> read_size;  // the size at which the reader last reached the end
    std::uint64_t unsettled = 0;
    selection kind = selection::matched;

    bool has_rest = false;     // an unfinished record follows `read`
    bool is_verified = false;  // the file had the content at `size` and `changed`
    bool is_denied = false;
    bool is_drained = false;  // a drain has reached its end, and does not return for what is appended
    bool was_listed = false;  // in this run
    bool was_seen_changing = false;
    bool has_seen_timeout = false;  // the reader has been told that the rest is idle
    bool is_saved = false;

    std::optional<std::int64_t> reported_change;  // `changed` when an inbox reported its outcome, until it is removed
    std::uint64_t placed_in = 0;                  // the listing in which it got its content, or lost its place
    // Steady times.
    std::int64_t listed_at = 0;
    std::int64_t unchanged_since = 0;
    std::int64_t next_removal_at = 0;        // by an inbox, after one has failed
    std::optional<std::int64_t> rotated_at;  // when it left its origin's name
    std::optional<std::int64_t> hole_since;  // a rotation after it has been missing since then

    [[nodiscard]] listed_file as_listed() const { return {path, id, size, changed, kind}; }
    // So little is known of its content that other content can begin alike.
    [[nodiscard]] bool is_vague() const noexcept {
        return read.position == 0 && read_print.length == 0 && read_print.head.size < fingerprint::lead_bytes && !is_packed;
    }
    void set_head(std::string_view first_bytes) noexcept {
        const fingerprint known = fingerprint::of_head(first_bytes);
        print.lead = read_print.lead = known.lead;
        print.head = read_print.head = known.head;
    }
    [[nodiscard]] bool has_unread() const noexcept { return read_size != size || has_rest; }
};

struct table_changes {
    std::vector<const saved_file*> changed;  // by rank, so that an interrupted write confirms no file before those that precede it
    std::vector<std::uint64_t> erased;
};

// References to entries stay valid until they are erased.
class progress_table {
public:
    using entry_map = std::map<std::uint64_t, tracked_file>;

    void restore(const saved_file& saved);
    tracked_file& add(const listed_file& file, std::string origin);
    void erase(std::uint64_t number);
    [[nodiscard]] tracked_file* find(std::uint64_t number);
    [[nodiscard]] entry_map& entries() noexcept { return entries_; }
    [[nodiscard]] const entry_map& entries() const noexcept { return entries_; }

    void rank_last(tracked_file& entry);
    void touch(const tracked_file& entry) { changed_.insert(entry.number); }
    // The entry stays, but only in memory.
    void unsave(std::uint64_t number);
    [[nodiscard]] bool has_changes() const noexcept { return !changed_.empty() || !erased_.empty(); }
    [[nodiscard]] table_changes changes() const;
    // The changes have been saved.
    void forget_changes();

private:
    entry_map entries_;
    std::set<std::uint64_t> changed_;
    std::vector<std::uint64_t> erased_;
    std::uint64_t last_number_ = 0;  // also of the ranks
};

}  // namespace mqb::file
