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
#include "formats/intake/block.hpp"
#include "formats/intake/intake.hpp"
#include "formats/intake/time_slice.hpp"
#include "formats/text_decoder.hpp"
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

    // A record of which no message can be made, on its way into a batch: its first max_record_bytes bytes.
    struct broken_record {
        std::string bytes;
        std::string reason;
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
        std::uint64_t number = 0;  // among the records of the file, from 0
        std::uint64_t passed = 0;  // while it is not whole: so many bytes of it were read and are in the block no more
        std::uint64_t line = 0;
        bool whole = false;
    };

    // A followed file that ended inside a record.
    struct unfinished_file {
        std::string path;  // empty: none is watched
        std::uint64_t size = 0;
        std::chrono::steady_clock::time_point since;
        bool is_reported = false;
    };

    // Of the text that is read: of a packed file what it holds.
    std::size_t read(std::span<char> to) { return packed_ ? packed_->read(to) : input().read(to); }
    std::uint64_t position() noexcept { return packed_ ? packed_->position() : input().position(); }

    bool needs_ends() const noexcept { return files_->keeps_place() || stamps_; }
    void exchange_positions(sdk::control_call& call);
    void go_back(std::span<const sdk::position_gap> gaps);
    void begin_file();
    void resume(std::uint64_t position);
    void go_on(sdk::batch& to, std::vector<std::uint64_t>& ends);
    void end_packed();
    void fill(sdk::batch& to, std::vector<std::uint64_t>& ends, const sdk::receive_call& call, time_slice& slice);
    look take(bool at_end, sdk::batch& to, std::vector<std::uint64_t>& ends, const sdk::receive_call& call);
    input_file& input() noexcept { return files_->current().bytes; }
    std::uint64_t reached() noexcept { return files_->current().removed + position() - unread_in_file(); }
    bool leaves_partial_record() const;
    std::uint64_t unread_in_file() const noexcept { return decoder_.converts() ? undecoded_size_ : block_.unread().size(); }
    std::uint64_t place_of(std::size_t offset) noexcept { return reached() + decoder_.source_size(block_.unread().substr(0, offset)); }
    // What was read of a record that is not whole.
    std::uint64_t unfinished() const noexcept { return unread_in_file() + broken_.passed; }
    bool has_quiet_tail();
    bool has_idle_record(bool drains);
    void report_unfinished_file();
    bool knows_start(bool at_end, bool drains);
    void check_size(bool drains);
    void keep(const look& record);
    void set_aside(const look& record);
    bool put_aside(sdk::batch& to, std::vector<std::uint64_t>& ends, const sdk::receive_call& call);
    void choose_epoch(std::uint64_t position);
    void name_source(sdk::batch& to, std::uint32_t from);
    void name_source(sdk::added_message message, std::uint64_t number);
    void pass_on_warnings();
    std::size_t read_into_block();
    void drop_from_block(std::size_t size);
    void decode_into_block(std::string_view bytes);
    std::uint64_t line_at(std::size_t offset) const;
    std::string line_name(std::uint64_t line) const;
    void free_buffers();
    bool depends_only_on_file();
    void note_waiting(const sdk::receive_call& call);

    config config_;
    bool drains_;
    std::unique_ptr<file_order> files_;
    std::optional<packed_input> packed_;  // of the current file; none: the text is the file itself
    text_decoder decoder_;
    std::string decoded_;               // scratch
    block block_;                       // always UTF-8 once the start of the file is known
    std::uint64_t undecoded_size_ = 0;  // if the decoder converts: the size in the file of the block and of what is held back
    std::unique_ptr<intake> intake_;
    std::unique_ptr<record_stamps> stamps_;   // null unless the route requires exactly_once
    std::optional<group_marks> marks_;        // with stamps and a group
    std::optional<content_epochs> contents_;  // with detect_replacement, if a run reads each file from its first byte
    sdk::trimmed_batch_pool<given> batches_;
    std::uint64_t lane_ = 0;     // another one after a batch was freed unsettled
    std::uint64_t begin_ = 0;    // where reading of this file began
    std::uint64_t records_ = 0;  // of it so far
    std::uint64_t lines_ = 0;    // line ends of it before the block
    std::uint64_t began_ = 0;    // when that began, ms since 1970; another one each time
    std::uint64_t epoch_ = 0;    // not 0: the numbers of this reading may be those of other records in another one
    std::uint64_t readings_ = 0;
    bool has_begun_ = false;   // the current file: all that begin_file() does is done
    bool rewinds_ = false;     // what was freed unsettled comes again
    bool file_ended_ = false;  // the current file is over, and another one follows
    bool told_end_ = false;
    bool logged_waiting_ = false;
    bool start_known_ = false;
    bool asks_for_earlier_ = false;                 // reading of the file begins with its first byte, and nothing of it was taken yet
    std::uint64_t tail_size_ = 0, tail_since_ = 0;  // where records are deleted: of a last record without delimiter
    bool ended_ = false;                            // END was reached: it stays so
    broken_record broken_;
    unfinished_file unfinished_file_;
    std::optional<sdk::failure> postponed_;  // to be told when what was read before it has been given
    sdk::checkpoint_control checkpoints_;
    idle_wait idle_;
    record_timers record_timers_;
};

}  // namespace mqb::file
