// Remembers what an input without a position has read under each path, so that a replaced file gets an epoch of its own.
#pragma once

#include "incarnation.hpp"
#include "input/input_file.hpp"

#include <mqb/sdk/context.hpp>

#include <optional>

namespace mqb::file {

// Each path has one entry, which is saved before the route gets the records that it describes. An entry's `sequence` is its epoch.
// Threads: one at a time.
class content_epochs {
public:
    static constexpr std::uint64_t no_epoch = 0;  // of the first content of a path

    // The context must have a directory.
    explicit content_epochs(const sdk::context& context);

    // For a file that is read from its first byte. Returns the epoch of the earlier readings if the file still begins with what they
    // have read, and otherwise a new one of at least `unused_epoch`. `is_replaced`: the caller knows that the content is new.
    std::uint64_t begin_file(const input_file& input, bool is_replaced, std::uint64_t unused_epoch);
    void end_file() noexcept { current_.reset(); }
    // The route is about to get the records before this byte. Does nothing without a file.
    void note_read(input_file& input, std::uint64_t end);

private:
    sdk::host_ref host_;
    std::filesystem::path directory_;
    std::optional<incarnation> current_;
};

}  // namespace mqb::file
