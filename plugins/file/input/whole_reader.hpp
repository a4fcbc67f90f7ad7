// Reads a complete file through the format layer: in a plugin's format, as one message, or in an inbox. Positions are the format's.
#pragma once

#include "file_reader.hpp"
#include "files/skipped_files.hpp"
#include "input_plan.hpp"
#include "packed/sealed_blocks.hpp"
#include "whole/file_bytes.hpp"

namespace mqb::file {

// Only inside the endpoint's constructor. It also tells the plan whether a file in this format can grow.
std::unique_ptr<format> make_input_format(const sdk::context& context, input_plan& plan);

class whole_reader final : public file_reader {
public:
    // The references must outlive it.
    whole_reader(sdk::host_ref host, const input_plan& plan, std::unique_ptr<format> file_format, file_supply& supply,
                 files::skipped_files& skipped)
        : host_(host), plan_(plan), settings_(plan.settings), format_(std::move(file_format)), supply_(supply), skipped_(skipped) {}

    bool fill(const std::shared_ptr<open_file>& file, sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call,
              time_slice& slice) override;
    [[nodiscard]] std::uint64_t position() const override { return reading_ ? reading_->progress.position : 0; }

private:
    struct reading {
        std::shared_ptr<open_file> file;
        std::uint64_t number = 0;  // open_file::reading
        whole::file_source source;
        read_progress progress;
        std::unique_ptr<sealed_blocks> decrypted{};
        std::unique_ptr<reader> records{};
        std::uint64_t records_to_skip = 0;
        std::optional<std::string> damage{};  // reported after the records before it
    };

    [[nodiscard]] read_progress start_of(const open_file& file) const;
    void open_reader(std::uint64_t lane);
    bool read_records(sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call);
    void report_damage(sdk::batch& batch, batch_origin& origin);
    void add_name(sdk::batch& batch) const;
    void give(sdk::batch& batch, batch_origin& origin);

    sdk::host_ref host_;
    const input_plan& plan_;
    config settings_;  // with the format of the current file
    std::unique_ptr<format> format_;
    file_supply& supply_;
    files::skipped_files& skipped_;
    std::optional<reading> reading_;
};

}  // namespace mqb::file
