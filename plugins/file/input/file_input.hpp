// The file input: it asks its supply for the next file, has a reader turn that into batches, and passes acknowledgements back.
#pragma once

#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/promises.hpp>
#include <mqb/sdk/trimmed_batch_pool.hpp>

#include "checkpoint/group_marks.hpp"
#include "file_reader.hpp"
#include "record_stamps.hpp"
#include "tracked_files.hpp"

namespace mqb::file {

// Threads: one at a time.
class file_input {
public:
    // `should_stop` tells a call that waits for another endpoint to give up.
    file_input(const sdk::context& context, config settings, std::function<bool()> should_stop = {});
    static sdk::promises promise(const config& settings);

    void connect() { supply_->connect(); }
    // No value: there is no message now.
    std::optional<sdk::status> receive(sdk::receive_call& call);
    void settle(sdk::settle_call& call);
    void free_batch(void* batch);
    sdk::status control(sdk::control_call& call);

    // After a receive without a message: for how many ns there will be none.
    [[nodiscard]] std::int64_t idle_time() const { return is_busy_ ? 0 : supply_->idle_time(); }
    // The same: the file, if nothing but a change of it can bring one.
    [[nodiscard]] const input_file* only_source() const;
    void report_late_writes();
    void disconnect();
    [[nodiscard]] const config& settings() const noexcept { return plan_.settings; }

private:
    void fill(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call);
    void note_waiting(const sdk::receive_call& call);
    void exchange_positions(sdk::control_call& call);

    sdk::host_ref host_;
    input_plan plan_;
    files::skipped_files skipped_;
    std::unique_ptr<record_stamps> stamps_;  // null unless the route requires exactly_once
    std::optional<group_marks> marks_;       // with stamps and a group
    std::unique_ptr<file_supply> supply_;
    tracked_files* files_ = nullptr;  // the supply, unless that is standard input
    std::unique_ptr<file_reader> reader_;
    std::shared_ptr<open_file> file_;  // until the reader reaches its end
    sdk::trimmed_batch_pool<batch_origin> batches_;
    std::uint64_t lane_ = 0;                 // another one after a batch was freed unsettled
    std::optional<sdk::failure> postponed_;  // until what was read before it has been given
    bool is_busy_ = false;                   // the last receive has ended with its time slice
    bool has_ended_ = false;
    bool has_logged_waiting_ = false;
    sdk::checkpoint_control checkpoints_;
};

}  // namespace mqb::file
