// Ends each file of an inbox whose records are all settled: it reports the outcome, and deletes or moves the file.
#pragma once

#include "checkpoint/position_store.hpp"
#include "input/disk_probe.hpp"
#include "late_writes.hpp"
#include "outcome_report.hpp"
#include "progress/file_tracker.hpp"
#include "removal.hpp"

namespace mqb::file {

// A file that is removed without proof that it has no writer keeps its entry, so that what arrives later is still read:
// from its new place, or through a descriptor. Failures are thrown as sdk::failure. Threads: one at a time.
class inbox {
public:
    // All of them must outlive the inbox.
    struct parts {
        const input_plan& plan;
        file_tracker& tracker;
        disk_probe& probe;
        open_files& descriptors;
        files::skipped_files& skipped;
        position_store* store;  // may be null
    };

    inbox(sdk::host_ref host, const parts& input, outcome_report report)
        : host_(host), input_(input), settings_(input.plan.settings), report_(std::move(report)), remover_(host, settings_),
          late_writes_(host) {}

    void prepare(bool drains) const;
    // Does nothing unless the file is read and settled.
    void finish(std::uint64_t number);
    void note_listing() noexcept { numbers_by_path_.clear(); }
    // The input no longer holds this file open.
    void note_released(const open_file& file) { late_writes_.watch(file.bytes.descriptor(), file.origin); }
    void report_late_writes() { late_writes_.report(); }
    // At the end: what was added to a deleted file and is not settled goes with its descriptor.
    void report_unread_writes();
    // Fails a drain that has left a delivered file in the inbox.
    void require_all_removed() const;

private:
    std::optional<std::string> report_and_remove(tracked_file& entry, const std::optional<std::string>& directory);
    void postpone_removal(tracked_file& entry, std::string_view reason);
    void remove_marker(const tracked_file& entry);
    void keep_following(tracked_file& entry, const std::string& new_path, std::shared_ptr<open_file> file);

    sdk::host_ref host_;
    const parts input_;
    const config& settings_;
    outcome_report report_;
    file_remover remover_;
    late_writes late_writes_;
    std::map<std::string, std::uint64_t> numbers_by_path_;  // made when a marker first needs it
    std::uint64_t failed_removals_ = 0;                     // of different files
    std::string first_failure_;
};

}  // namespace mqb::file
