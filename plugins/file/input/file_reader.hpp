// Turns the file that the supply has chosen into messages.
#pragma once

#include <mqb/sdk/batch.hpp>

#include "checkpoint/incarnation.hpp"
#include "file_supply.hpp"
#include "formats/intake/time_slice.hpp"

namespace mqb::file {

inline constexpr std::string_view line_key = "mqb.src.file_line";

// What is known of a batch that was given. All its messages are of one file.
struct batch_origin {
    std::uint64_t lane = 0;
    std::uint64_t number = 0;          // of the entry
    std::uint64_t records = 0;         // before the batch
    std::vector<std::uint64_t> ends;   // the position after each message, if positions are kept or stamped
    std::vector<std::uint64_t> lines;  // of a streamed file before each of `ends`, if they are counted
    std::uint32_t settled = 0;
    std::uint32_t applied = 0;  // to the table; ahead of `settled` if that could not be saved
    std::shared_ptr<incarnation> stamped;
};

// A reader reports what it gives, and how its file ends, to the supply. Failures are thrown as sdk::failure, and the messages that were
// added until then are valid. Threads: one at a time.
class file_reader {
public:
    virtual ~file_reader() = default;

    // Adds messages to an empty batch. Returns true if the file is at its end for now, or was given up.
    virtual bool fill(const std::shared_ptr<open_file>& file, sdk::batch& batch, batch_origin& origin, const sdk::receive_call& call,
                      time_slice& slice) = 0;
    // For a batch with messages.
    virtual void finish_batch(sdk::batch& /*batch*/, batch_origin& /*origin*/) {}
    // There is nothing to read now.
    virtual void rest() {}
    // In `file`, of the first byte that is in no message yet.
    [[nodiscard]] virtual std::uint64_t position() const = 0;
};

}  // namespace mqb::file
