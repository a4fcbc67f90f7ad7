// The reader of the built-in formats: it feeds the bytes of a complete source to a record_decoder.
#pragma once

#include "formats/format.hpp"
#include "formats/intake/record_decoder.hpp"
#include "formats/intake/time_slice.hpp"
#include "formats/unpacked_stream.hpp"
#include "recent_warnings.hpp"

namespace mqb::formats {

// A position is a count of records, malformed and skipped ones included, so resuming parses and discards the records before it.
class intake_reader final : public reader {
public:
    intake_reader(sdk::host_ref host, const format& owner, recent_warnings& warnings, byte_source& source, read_settings settings);

    bool read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) override;

private:
    bool is_skipping() const noexcept { return position_ < settings_.position; }
    void skip(time_slice& slice);
    bool fill(sdk::batch& batch, const batch_limits& limits, time_slice& slice, std::vector<std::uint64_t>* positions);
    void add_positions(std::uint32_t first, std::uint32_t end, std::vector<std::uint64_t>* positions);
    void read_bytes();

    sdk::host_ref host_;
    const read_settings settings_;
    byte_source* unchecked_source_;  // until its size is checked; null if it is compressed or encrypted
    unpacked_stream stream_;
    record_decoder decoder_;
    std::uint64_t position_ = 0;
    std::vector<std::uint64_t> ends_;          // of the current batch, to number its lines
    std::vector<std::uint32_t> skipped_rows_;  // the size of the batch at each one that position_ does not count yet
    bool is_at_end_ = false;
};

}  // namespace mqb::formats
