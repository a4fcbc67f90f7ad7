// json_stderr: turns what a command prints to std::cerr into JSON log lines.
#pragma once

#include "host/server/logs/line_logger.hpp"
#include "host/server/logs/warning_label.hpp"

#include <unistd.h>
#include <iostream>
#include <sstream>
#include <string>

namespace mqb::host {

// While it lives and `format` is json, each message on std::cerr is one log line: a warning if it is labelled as one, else an error.
// A message ends with an insertion that ends with a newline. Only the main thread may use std::cerr.
class json_stderr final : private std::stringbuf {
public:
    explicit json_stderr(log_format format, int descriptor = STDERR_FILENO)
        : log_(descriptor, core::log_level::debug, log_format::json),
          original_(format == log_format::json ? std::cerr.rdbuf(this) : nullptr) {}
    json_stderr(const json_stderr&) = delete;
    json_stderr& operator=(const json_stderr&) = delete;
    json_stderr(json_stderr&&) = delete;
    json_stderr& operator=(json_stderr&&) = delete;
    ~json_stderr() override {
        if (original_ == nullptr) return;
        std::cerr.rdbuf(original_);
        write_message();
    }

private:
    // std::cerr calls this after every insertion.
    int sync() override {
        if (view().ends_with('\n')) write_message();
        return 0;
    }

    void write_message() {
        std::string_view text = view();
        if (text.ends_with('\n')) text.remove_suffix(1);
        const bool is_warning = has_warning_label(text);
        if (!text.empty()) log_.write_uncollapsed(is_warning ? core::log_level::warning : core::log_level::error, {}, {}, text);
        str({});
    }

    line_logger log_;
    std::streambuf* original_;
};

}  // namespace mqb::host
