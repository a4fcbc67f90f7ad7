// Reads the records of a built-in format from a file that may still grow, from any position in its text.
#pragma once

#include "checkpoint/content_epochs.hpp"
#include "file_reader.hpp"
#include "files/skipped_files.hpp"
#include "formats/intake/record_decoder.hpp"
#include "input_plan.hpp"
#include "packed/packed_input.hpp"
#include "record_stamps.hpp"

namespace mqb::file {

class streamed_reader final : public file_reader {
public:
    // The references must outlive it. `stamps` is null unless the route requires exactly_once.
    streamed_reader(const sdk::context& context, const input_plan& plan, file_supply& supply, files::skipped_files& skipped,
                    record_stamps* stamps);

    bool fill(const std::shared_ptr<open_file>& file, sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call,
              time_slice& slice) override;
    void finish_batch(sdk::batch& batch, batch_origin& origin) override;
    void rest() override;
    [[nodiscard]] std::uint64_t position() const override { return position_; }

private:
    // The text of a packed file before the position at which reading continues.
    struct passed_text {
        std::string first_bytes;
        bool has_resumed = false;
    };

    void begin(const std::shared_ptr<open_file>& file);
    void leave();
    void start_decoding();
    void choose_epoch();
    bool read_bytes(bool drains);
    bool pass_text();
    bool take(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call, data_end end);
    void count_lines_of(const sdk::batch& batch, std::uint32_t first, batch_origin& origin);
    bool reach_end(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call);
    [[nodiscard]] bool is_inside_member() const;
    [[nodiscard]] std::uint64_t unfinished_bytes() const noexcept;
    void skip_rest(const undecodable& error);
    void name_source(sdk::added_message message, std::uint64_t number);
    [[nodiscard]] input_file& input() const noexcept { return file_->bytes; }

    sdk::host_ref host_;
    const input_plan& plan_;
    config settings_;  // with the format of the current file
    file_supply& supply_;
    files::skipped_files& skipped_;
    record_stamps* const stamps_;
    record_decoder decoder_;
    std::optional<content_epochs> contents_;  // with detect_replacement, if a run reads each file from its first byte

    std::shared_ptr<open_file> file_;
    std::optional<std::uint64_t> reading_;  // of `file_`, once all of begin() is done
    std::optional<packed_input> packed_;
    std::optional<passed_text> passed_;
    std::uint64_t position_ = 0;
    std::optional<std::uint64_t> lines_before_;  // this reading, if its messages name their lines
    std::uint64_t lines_ = 0;                    // before `position_`, or 0 if they do not
    std::uint64_t began_ = 0;                    // when this reading began, in ms since 1970; another one each time
    std::uint64_t epoch_ = 0;                    // not 0: the numbers of this reading may be those of other records in another one
};

}  // namespace mqb::file
