// Marks lines with their priority when they go to systemd's journal.
#pragma once

#include "core/logger.hpp"

#include <sstream>

namespace mqb::host {

// A prefix such as "<4>", which the journal removes. Empty unless `descriptor` is the stream that JOURNAL_STREAM names.
[[nodiscard]] const char* journal_prefix(int descriptor, core::log_level level);

// While it lives, a message on std::cerr reaches the journal as a warning if it is labelled as one, and otherwise as an error.
// Only the main thread may use std::cerr.
class journal_stderr final : private std::stringbuf {
public:
    journal_stderr();
    journal_stderr(const journal_stderr&) = delete;
    journal_stderr& operator=(const journal_stderr&) = delete;
    ~journal_stderr() override;

private:
    int sync() override;
    void write_message();

    std::streambuf* original_ = nullptr;
};

}  // namespace mqb::host
