#include "host/server/logs/journal.hpp"

#include "host/server/logs/warning_label.hpp"

#include <fmt/format.h>

#include <sys/stat.h>
#include <unistd.h>
#include <cstdlib>
#include <iostream>

namespace mqb::host {

namespace {

bool is_journal(int descriptor) {
    const char* const stream = std::getenv("JOURNAL_STREAM");
    struct stat facts {};
    if (stream == nullptr || ::fstat(descriptor, &facts) != 0) return false;
    return fmt::format("{}:{}", facts.st_dev, facts.st_ino) == stream;
}

}  // namespace

const char* journal_prefix(int descriptor, core::log_level level) {
    if (!is_journal(descriptor)) return "";
    switch (level) {
        case core::log_level::debug: return "<7>";
        case core::log_level::info: return "<6>";
        case core::log_level::warning: return "<4>";
        default: return "<3>";
    }
}

journal_stderr::journal_stderr() {
    if (is_journal(STDERR_FILENO)) original_ = std::cerr.rdbuf(this);
}

journal_stderr::~journal_stderr() {
    if (original_ == nullptr) return;
    std::cerr.rdbuf(original_);
    write_message();
}

// std::cerr calls this after every insertion.
int journal_stderr::sync() {
    if (view().ends_with('\n')) write_message();
    return 0;
}

void journal_stderr::write_message() {
    const bool is_warning = has_warning_label(view());
    const std::string_view prefix = journal_prefix(STDERR_FILENO, is_warning ? core::log_level::warning : core::log_level::error);
    std::istringstream lines{str()};
    std::ostream journal{original_};
    for (std::string line; std::getline(lines, line);) journal << fmt::format("{}{}\n", prefix, line);
    str({});
}

}  // namespace mqb::host
