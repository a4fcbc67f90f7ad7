// Supplies the files of a path or a pattern. It connects the state machine with the listing, the open descriptors and the saved positions.
// Each of those has a source file `tracked_*.cpp`.
#pragma once

#include "checkpoint/position_store.hpp"
#include "disk_probe.hpp"
#include "file_supply.hpp"
#include "inbox/inbox.hpp"
#include "queue_cutter.hpp"

namespace mqb::file {

// The records of a file after `position`, which an output has lost.
struct lost_records {
    file_id id;
    std::uint64_t position = 0;
};

class tracked_files final : public file_supply {
public:
    // The plan and `skipped` must outlive it. It touches no file before connect().
    tracked_files(sdk::host_ref host, const input_plan& plan, files::skipped_files& skipped, const outcome_report& report);
    tracked_files(const tracked_files&) = delete;
    tracked_files& operator=(const tracked_files&) = delete;
    ~tracked_files() override;

    void connect() override;
    std::shared_ptr<open_file> next(bool drains) override;
    [[nodiscard]] bool is_exhausted(bool drains) const override;
    [[nodiscard]] std::int64_t idle_time() const override;
    [[nodiscard]] bool is_turn_over(const open_file& file) const override;
    ending judge_end(open_file& file) override;
    void note_given(open_file& file, std::uint32_t messages, const read_progress& progress) override;
    void note_end(open_file& file, const read_progress& progress, bool has_rest) override;
    void note_cut(open_file& file) override;
    void note_damage(open_file& file) override;
    void note_cut_record(open_file& file) override;
    bool discard_if_changed(open_file& file) override;
    void settle(std::uint64_t number, std::uint32_t messages, const read_progress& progress) override;
    void save() override;
    void rewind() override;
    std::optional<std::uint64_t> lag(const open_file* reading, std::uint64_t position) override;

    // The file of a plain path, if nothing but a change of it can bring a message.
    [[nodiscard]] const input_file* only_source() const;
    // All files that are known now.
    [[nodiscard]] std::vector<listed_file> known_files() const;
    // Before anything is given: reading, and the saved positions, move back as far as these need.
    void go_back(std::span<const lost_records> lost);
    void report_late_writes();
    // At the end of the run.
    void report_unread_writes();
    void require_all_removed() const;

private:
    static constexpr std::int64_t min_listing_pause = one_second / 10;
    static constexpr int max_eager_listings = 8;
    static constexpr std::size_t max_unsettled_files = 64;
    // Descriptors let the input finish a file that is removed.
    static constexpr std::size_t max_idle_descriptors = 16, max_waiting_descriptors = 256;

    void restore();
    void finish_queue();
    void log_start(bool was_saved) const;
    void list();
    [[nodiscard]] bool is_listing_due(bool drains);
    [[nodiscard]] bool has_path_changed() const;
    void report_gaps();
    void report_missed_targets(const std::vector<std::uint64_t>& numbers);
    void report_waiting();
    void release_descriptors();
    void release_oldest_descriptors();
    void release(std::uint64_t number);
    void hold_path();
    void sync_if_due();
    void sync();
    std::shared_ptr<open_file> open(const tracked_file& entry, std::uint64_t position);
    std::shared_ptr<open_file> open_next();
    std::shared_ptr<open_file> begin_reading(const tracked_file& entry);
    [[nodiscard]] bool has_grown();
    [[nodiscard]] bool must_await_acknowledgements() const;
    [[nodiscard]] std::optional<fingerprint> print_at(open_file& file, const fingerprint& known, std::uint64_t position, bool digests);
    [[nodiscard]] const tracked_file* entry_at_path() const;
    [[nodiscard]] moment now() const;

    sdk::host_ref host_;
    const input_plan& plan_;
    const config& settings_;
    files::skipped_files& skipped_;
    open_files descriptors_;
    file_lister lister_;
    disk_probe probe_;
    file_tracker tracker_;
    const std::unique_ptr<position_store> store_;
    std::optional<queue_cutter> queue_;
    std::optional<inbox> inbox_;

    enum class phase { created, restored, connected, reading } phase_ = phase::created;
    bool was_saved_ = false, was_missing_ = false;
    std::shared_ptr<open_file> current_;  // the file that the reader has
    std::uint64_t readings_ = 0;
    std::unordered_set<std::uint64_t> read_paths_;  // their checksums
    std::vector<std::uint64_t> finishable_;         // entries of an inbox
    std::set<std::uint64_t> unfinished_;            // entries of an inbox that are read, and wait for acknowledgements
    std::int64_t next_file_at_ = 0;                 // the next file waits for them until then
    std::optional<std::pair<std::uint64_t, std::uint64_t>> settled_in_queue_;  // the entry and its position, until the cutter is told

    std::int64_t listed_at_ = 0, listing_pause_ = 0;  // the pause keeps a large listing from being most of the work
    int eager_listings_ = 0;                          // since the last one that had waited for its time
    std::int64_t synced_at_ = 0;                      // the saved positions
    bool has_read_since_listing_ = false;
    bool has_reported_waiting_ = false;
};

}  // namespace mqb::file
