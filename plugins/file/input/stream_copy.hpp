// Copies standard input to a temporary file, because a format plugin needs the size of what it reads.
#pragma once

#include <chrono>
#include <filesystem>

#include <poll.h>

#include "config.hpp"
#include "input/input_file.hpp"
#include "small_file.hpp"
#include "whole/staged_file.hpp"

#include <mqb/base/files.hpp>

namespace mqb::file {

// It copies in steps, so the route can stop while the stream is open.
class stream_copy {
public:
    stream_copy() {
        stream_.open(true);
        const std::string directory = whole::create_temporary_directory();
        file_.emplace(directory + "/input");
        std::filesystem::remove_all(directory);
    }

    // Returns true when the copy is complete.
    bool advance(std::chrono::milliseconds timeout) {
        if (is_complete_) return true;
        pollfd readable{stream_.descriptor(), POLLIN, 0};
        ::poll(&readable, 1, static_cast<int>(timeout.count()));
        const std::size_t size = stream_.read(buffer_);
        if (const int error = base::write_all(descriptor(), {buffer_.data(), size}); error != 0)
            throw sdk::bad_config("cannot copy standard input to $TMPDIR: ", std::generic_category().message(error));
        is_complete_ = size == 0 && (stream_.is_over() || stream_.has_end());
        return is_complete_;
    }
    int descriptor() const noexcept { return file_->descriptor(); }

private:
    input_file stream_{std::string(standard_input)};
    std::optional<whole::staged_file> file_;
    std::vector<char> buffer_ = std::vector<char>(256 << 10);
    bool is_complete_ = false;
};

}  // namespace mqb::file
