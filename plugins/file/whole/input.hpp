// The input endpoint for plugin formats, `whole` and inboxes, whose files are deleted or moved.
// It reads complete files, one after the other, on a thread.
#pragma once

#include <condition_variable>
#include <deque>

#include <mqb/sdk/blocking_consumer_edge.hpp>
#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/trimmed_batch_pool.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include "arrivals.hpp"
#include "file_listing.hpp"
#include "packed/sealed_blocks.hpp"
#include "progress_table.hpp"
#include "removal.hpp"
#include "stream_copy.hpp"
#include "support/connect_check.hpp"

namespace mqb::file::whole {

// Invariants:
// - `delivered_` is ahead of `acknowledged_` by the messages in flight. A batch that is freed unsettled sets it back.
// - A batch has records of one file. A file is finished in `acknowledged_` when its end was read and all its records are settled.
// - `removable_` has the files that were read to their end without damage. One is removed when it is finished in `acknowledged_`, and
//   all maps then forget it.
// - An inbox of records never saves a file as finished, so each run reports a damaged file again without repeating its records.
class input : public sdk::blocking_consumer {
public:
    input(const sdk::context& context, config settings);
    static sdk::promises promise(const config& settings);

    void connect();
    sdk::status receive(sdk::receive_call& call, std::chrono::milliseconds slice);
    void settle(sdk::settle_call& call);
    void free_batch(void* batch);
    sdk::status control(sdk::control_call& call);
    void idle(std::uint32_t /*unsettled*/) { remover_.report_late_writes(); }
    void disconnect() { remover_.report_late_writes(); }
    void wake() noexcept;

private:
    struct batch_origin {
        std::uint64_t lane = 0;
        file_key key;
        file_progress start;
        std::vector<std::uint64_t> positions;  // behind each message
        std::uint32_t settled = 0;
    };
    struct open_file {
        std::string path;
        sdk::unique_fd descriptor;
        file_key key;
        file_source source;
        file_look look;
        std::unique_ptr<sealed_blocks> decrypted{};
        std::unique_ptr<reader> records{};
        std::uint64_t records_to_skip = 0;
        std::optional<std::string> damage{};  // reported after the records before it
    };

    void load_progress();
    void list(bool drains);
    void report_unreadable(const std::string& path, std::string_view reason);
    sdk::status wait_until(std::chrono::steady_clock::time_point deadline);
    sdk::status end_of_input(const sdk::receive_call& call) const;
    void open_reader();
    bool is_unread(const std::string& path, const file_look& look) const;
    bool is_complete(const std::string& path, int descriptor);
    bool label_whole_file(sdk::batch& batch);
    bool open_next();
    void begin_file(const std::string& path, sdk::unique_fd descriptor);
    sdk::status read_batch(const sdk::receive_call& call);
    bool read_records(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>& positions);
    void label_records(sdk::batch& batch, file_progress& start) const;
    void finish_file(bool has_last_batch);
    void acknowledge(const file_key& key, file_progress progress);
    void remove_file(const file_key& key);
    void rewind();

    config settings_;
    std::unique_ptr<format> format_;
    const bool drains_, is_check_;
    const bool is_pattern_;
    const bool is_record_inbox_;
    file_remover remover_{host(), settings_};
    std::optional<stream_copy> stream_;
    std::optional<progress_table> table_;
    std::optional<arrivals> arrivals_;  // in an inbox or with `format: whole`, except on standard input
    bool has_incomplete_ = false;       // since the last listing; a drain waits for such a file
    bool has_reported_writer_ = false;
    bool is_connected_ = false;
    bool has_ended_ = false;
    progress_map delivered_;
    progress_map acknowledged_;
    std::deque<std::string> waiting_;
    std::map<file_key, listed_file> removable_;
    std::chrono::steady_clock::time_point next_file_;  // the next file waits until then for those in removable_
    files::skipped_files skipped_{host()};
    std::chrono::steady_clock::time_point next_listing_;
    std::optional<open_file> file_;
    std::uint64_t lane_ = 0;
    sdk::trimmed_batch_pool<batch_origin> batches_;
    sdk::checkpoint_control checkpoints_;

    std::mutex mutex_;
    std::condition_variable woken_;
    bool is_woken_ = false;
};

}  // namespace mqb::file::whole
