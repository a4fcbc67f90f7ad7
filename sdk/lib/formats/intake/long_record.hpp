// Holds the bytes of a long record outside memory, until its end shows whether it is within the limit.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>

#include <mqb/sdk/unique_fd.hpp>

namespace mqb::formats {

// It uses an unlinked file in TMPDIR. What may not or cannot be written there stays in memory.
class long_record {
public:
    explicit long_record(bool may_use_file);

    void append(std::string_view bytes);
    // Removes the next piece, which is empty at the end. Throws undecodable.
    std::string take_piece();

private:
    sdk::unique_fd file_;
    std::uint64_t file_size_ = 0, taken_size_ = 0;
    std::deque<std::string> pieces_;  // they follow the bytes of the file
};

}  // namespace mqb::formats
