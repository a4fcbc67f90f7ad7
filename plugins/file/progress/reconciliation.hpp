// Brings the table of progress into line with one listing: it finds each known content again, and decides what the other files are.
#pragma once

#include "content_match.hpp"
#include "progress_table.hpp"
#include "rotation_names.hpp"
#include "tracking_rules.hpp"

namespace mqb::file {

// A file that is a copy of one that still exists. Only a truncation or a removal of the original shows that it is a rotation.
struct known_copy {
    std::uint64_t size = 0;
    std::int64_t changed = 0;
    std::uint64_t original = 0;  // the entry
    file_id original_id;
    std::int64_t since = 0;  // steady
};

// Until a listing has shown which related files are older than the input, and so are never read.
struct missing_baseline {
    // Set for the positions of an earlier release, which has not recorded those files: when it last saved them.
    std::optional<std::int64_t> saved_at;
    bool skips_existing = false;
};

struct tracking_state {
    progress_table table;
    std::optional<missing_baseline> baseline;
    std::map<file_id, known_copy> copies;
    std::uint64_t listings = 0;
    std::vector<std::string> cut_copies;  // the origins of copies that lack unread data, until that is reported

    // The results of the last listing:
    std::set<std::string> held_origins;  // their order is not known yet, so none of their files is read
    std::set<std::string> open_origins;  // a file that is still being written may continue one of their lost entries
    bool wants_listing = true;           // another one at once
    bool wants_search = false;           // the next one is to be wide
};

// The path of the file, as if it were not in a subdirectory.
inline std::string home_of(const listed_file& file) {
    return file.kind == selection::elsewhere ? without_last_directory(file.path) : file.path;
}

// The steps of one listing. Each has a source file `reconcile_*.cpp`.
class reconciliation {
public:
    reconciliation(tracking_state& state, const tracking_rules& rules, file_probe& probe, const file_listing& listing, moment now)
        : state_(state), table_(state.table), rules_(rules), probe_(probe), listing_(listing), now_(now) {}

    void run();

private:
    // A listed file that has no entry, or a blank one.
    struct candidate {
        const listed_file* file = nullptr;
        tracked_file* blank = nullptr;
        std::string home;
        std::vector<original_name> originals;  // of `home`
        fingerprint head;
        bool is_packed = false;
        std::int64_t written = 0;  // its time after `head` was read
        enum { undecided, postponed, denied, decided } status = undecided;
    };

    void follow_entries();
    [[nodiscard]] const listed_file* find_listed(const tracked_file& entry) const;
    void follow(tracked_file& entry, const listed_file& file);
    void move(tracked_file& entry, const listed_file& file);
    [[nodiscard]] std::optional<std::string> matching_original(const listed_file& file) const;
    likeness verify(tracked_file& entry, const listed_file& file);
    [[nodiscard]] std::string lasting_head(std::string first_bytes) const;
    void lengthen_head(tracked_file& entry, std::string_view head, std::int64_t written);
    void lose(tracked_file& entry, file_state state);
    void index_entries();

    void collect_candidates();
    void inspect(candidate& unknown);
    void sort_candidates();
    [[nodiscard]] std::vector<tracked_file*> possible_originals(const candidate& unknown) const;
    void adopt_if_complete_copy(candidate& unknown);
    likeness is_copy_of_replacement(const candidate& unknown, probed_file& file, const tracked_file& entry);
    void adopt_if_shorter_copy(candidate& unknown);
    void adopt(tracked_file& entry, candidate& copy, probed_file& opened, std::optional<std::uint64_t> text_end);
    void take_rank_of_copy(tracked_file& entry, const candidate& copy);

    [[nodiscard]] candidate* twin_of(const candidate& packed) const;
    void admit(candidate& unknown);
    [[nodiscard]] const original_name* rotated_from(const candidate& unknown) const;
    [[nodiscard]] bool may_have_had_name(const candidate& unknown, const original_name& original) const;
    [[nodiscard]] bool shows_rotation_directory(const candidate& unknown) const;
    [[nodiscard]] bool is_steady(const std::string& origin) const;
    likeness compare_with_living(const candidate& unknown);
    bool is_intact(const tracked_file& entry);
    bool is_old_copy(const listed_file& copy, const tracked_file& original);
    tracked_file& enter(candidate& unknown, const std::string& origin);
    void rank_successors_last(const tracked_file& entry);
    void begin(candidate& unknown, const std::string& origin);
    void ignore(candidate& unknown, const std::string& origin, bool may_be_truncated_copy);
    void account_for_blanks(const tracked_file& found);
    void skip_existing(tracked_file& entry);
    void conclude();

    [[nodiscard]] bool is_ripe(const tracked_file& lost) const noexcept;
    [[nodiscard]] tracked_file* living_at(const std::string& path) const;
    [[nodiscard]] const std::vector<tracked_file*>& entries_of(const std::string& origin) const;
    void hold(const std::string& origin);

    tracking_state& state_;
    progress_table& table_;
    const tracking_rules& rules_;
    file_probe& probe_;
    const file_listing& listing_;
    const moment now_;

    std::map<file_id, const listed_file*> listed_;
    std::map<file_id, tracked_file*> claimed_;
    std::map<std::string, tracked_file*> living_;  // by path
    std::map<std::string, std::vector<tracked_file*>> by_origin_;
    std::multimap<std::string, tracked_file*> departed_;  // lost or detached, by family
    std::vector<candidate> candidates_;
    std::map<std::string_view, candidate*> candidate_at_;
    std::set<std::string> unverified_paths_, begun_origins_;
    std::vector<std::uint64_t> obsolete_;  // entries to erase at the end
};

}  // namespace mqb::file
