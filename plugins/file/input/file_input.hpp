// Consumer: reads a file from its first byte, or from where its group was, to its end, and then what is appended and the files
// that come after it under its name, or ends there.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/consumer.hpp>
#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/trimmed_batch_pool.hpp>

#include "checkpoint/content_epochs.hpp"
#include "checkpoint/group_marks.hpp"
#include "config.hpp"
#include "file_order.hpp"
#include "formats/intake/record_decoder.hpp"
#include "formats/intake/time_slice.hpp"
#include "idle_wait.hpp"
#include "packed/packed_input.hpp"
#include "record_stamps.hpp"
#include "record_timers.hpp"

namespace mqb::file {

// Sets the checkpoint directory if `position_in_state_dir` asks for it. Without a state directory, as in `check --connect`, the input
// can connect, but require_state_directory() keeps it from reading.
config with_checkpoints(config chosen, const sdk::context& made);
void require_state_directory(const config& settings);

// Everything answers at once, except a receive that idle_wait holds. At the end of the file the host asks again after its poll interval.
class consumer : public sdk::consumer {
public:
    consumer(const sdk::context& made, config chosen);
    static sdk::promises promise(const config& settings);

    void connect();
    sdk::status receive(sdk::receive_call& call);
    void settle(sdk::settle_call& call);
    void cancel(std::uint64_t operation) { idle_.cancel(operation); }
    void free_batch(void* batch);
    sdk::status control(sdk::control_call& call);

private:
    // What is known of a batch that was given.
    struct given {
        std::uint64_t lane = 0;
        std::uint64_t file = 0;
        std::uint32_t settled = 0;
        std::vector<std::uint64_t> ends;  // if needs_ends(): the byte behind each message
        std::shared_ptr<incarnation> stamped;
    };

    // A followed file that ended inside a record.
    struct unfinished_file {
        std::string path;  // empty: none is watched
        std::uint64_t size = 0;
        std::chrono::steady_clock::time_point since;
        bool is_reported = false;
    };

    // The text of a packed file before the place at which reading continues.
    struct passed_text {
        std::uint64_t end = 0;
        std::string first_bytes, last_bytes;
        std::optional<std::uint64_t> resumed_at = {};  // once the decoder has the first bytes
    };

    bool needs_ends() const noexcept { return files_->keeps_place() || stamps_; }
    void exchange_positions(sdk::control_call& call);
    void go_back(std::span<const sdk::position_gap> gaps);
    void begin_file();
    void start_decoding(std::uint64_t position);
    void go_on();
    void skip_file(const undecodable& error);
    void end_packed();
    void fill_or_skip(sdk::batch& to, const sdk::receive_call& call, time_slice& slice);
    void fill(sdk::batch& to, const sdk::receive_call& call, time_slice& slice);
    bool take(sdk::batch& to, const sdk::receive_call& call, data_end end);
    input_file& input() noexcept { return files_->current().bytes; }
    bool is_closed() noexcept { return files_->current().is_closed; }
    bool leaves_partial_record() const;
    // What was read of a record that is not whole.
    std::uint64_t unfinished() noexcept { return is_closed() ? 0 : decoder_.unfinished_bytes(); }
    bool has_quiet_tail();
    bool has_idle_record(bool drains);
    void report_unfinished_file();
    void choose_epoch(std::uint64_t position);
    void name_source(sdk::added_message message, std::uint64_t number);
    bool read_bytes(bool drains);
    bool pass_text();
    void free_buffers();
    sdk::status end_of_input(const sdk::receive_call& call);
    bool depends_only_on_file();
    void note_waiting(const sdk::receive_call& call);

    config config_;
    bool drains_;
    const bool is_pattern_;
    files::skipped_files skipped_{host()};
    std::unique_ptr<file_order> files_;
    std::optional<packed_input> packed_;  // of the current file; none: the text is the file itself
    std::optional<passed_text> passed_;   // until packed_ has reached its end
    record_decoder decoder_;
    std::unique_ptr<record_stamps> stamps_;   // null unless the route requires exactly_once
    std::optional<group_marks> marks_;        // with stamps and a group
    std::optional<content_epochs> contents_;  // with detect_replacement, if a run reads each file from its first byte
    sdk::trimmed_batch_pool<given> batches_;
    std::uint64_t lane_ = 0;   // another one after a batch was freed unsettled
    std::uint64_t began_ = 0;  // when reading of this file began, ms since 1970; another one each time
    std::uint64_t epoch_ = 0;  // not 0: the numbers of this reading may be those of other records in another one
    std::uint64_t readings_ = 0;
    bool has_begun_ = false;   // the current file: all that begin_file() does is done
    bool rewinds_ = false;     // what was freed unsettled comes again
    bool file_ended_ = false;  // the current file is over, and another one follows
    bool told_end_ = false;
    bool logged_waiting_ = false;
    bool asks_for_earlier_ = false;                 // reading of the file begins with its first byte, and nothing of it was taken yet
    std::uint64_t tail_size_ = 0, tail_since_ = 0;  // where records are deleted: of a last record without delimiter
    bool ended_ = false;                            // END was reached: it stays so
    unfinished_file unfinished_file_;
    std::optional<sdk::failure> postponed_;  // to be told when what was read before it has been given
    sdk::checkpoint_control checkpoints_;
    idle_wait idle_;
    record_timers record_timers_;
};

}  // namespace mqb::file
