// The reader of the built-in formats: it feeds the text of a source to an intake.
#pragma once

#include "formats/format.hpp"
#include "formats/intake/intake.hpp"
#include "formats/intake/time_slice.hpp"
#include "formats/unpacked_stream.hpp"
#include "recent_warnings.hpp"

namespace mqb::formats {

// A position is a count of records, malformed ones included, so resuming parses and discards the records before it.
class intake_reader final : public reader {
public:
    intake_reader(sdk::host_ref host, const format& owner, recent_warnings& warnings, byte_source& source, read_settings settings);

    bool read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) override;

private:
    bool is_skipping() const noexcept { return records_ < settings_.position; }
    void skip(time_slice& slice);
    bool fill(sdk::batch& batch, const batch_limits& limits, time_slice& slice, std::vector<std::uint64_t>* positions);
    void count_records(std::uint32_t count, std::vector<std::uint64_t>* positions);
    void read_text();
    bool knows_start();
    void check_size();
    std::string problem_of(const look& record) const;
    void keep_malformed(const look& record);
    void report_notices();
    void warn(std::string_view text);

    sdk::host_ref host_;
    recent_warnings& warnings_;
    const format_options& options_;
    const read_settings settings_;
    byte_source* plain_source_;  // null if it is compressed or encrypted
    unpacked_stream stream_;
    std::unique_ptr<intake> intake_;
    text_decoder decoder_;
    block text_;
    bool is_start_known_ = false;
    bool is_at_end_ = false;
    std::uint64_t records_ = 0;
    std::string malformed_;  // a record that cannot become a message
    std::string rejection_;  // set once that record is complete
};

}  // namespace mqb::formats
