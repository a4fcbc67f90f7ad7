// Keeps an output's marks in its state directory.
#pragma once

#include <mqb/base/files.hpp>
#include <mqb/sdk/positions_control.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fstream>
#include <mutex>
#include <system_error>

namespace mqb::sdk {

// Each line is a report with one mark, which replaces the earlier ones of its log. Every mark was true when it was written, so a torn
// or missing line only weakens the evidence. Errors are logged once. Threads: one.
class mark_journal {
public:
    // With an empty path, it keeps nothing.
    mark_journal(host_ref host, std::string path) : host_(host), path_(std::move(path)) {}

    [[nodiscard]] bool has_file() const noexcept { return !path_.empty(); }
    [[nodiscard]] std::vector<commit_mark> read() const {
        std::vector<commit_mark> marks;
        std::ifstream file(path_);
        for (std::string line; std::getline(file, line);) {
            const std::optional<position_report> report = decode_report(line);
            if (report) marks.insert(marks.end(), report->marks.begin(), report->marks.end());
        }
        return marks;
    }

    // False: call replace() instead.
    [[nodiscard]] bool append(const commit_mark& mark) {
        if (lines_left_ == 0) return false;
        --lines_left_;
        if (file_) report(base::write_all(file_.get(), line_of(mark)));
        return true;
    }

    void replace(std::span<const commit_mark> marks) {
        constexpr std::size_t max_appended_lines = 4096;
        lines_left_ = max_appended_lines;
        if (path_.empty()) return;
        std::string lines;
        for (const commit_mark& mark : marks) lines += line_of(mark);
        report(base::replace_file(path_, lines));
        file_ = unique_fd(::open(path_.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC));
        if (!file_) report(errno);
    }

private:
    static std::string line_of(const commit_mark& mark) {
        position_report line;
        line.marks.push_back(mark);
        return encode_report(line) + '\n';
    }

    void report(int error) {
        if (error == 0 || std::exchange(has_warned_, true)) return;
        host_.warning("cannot write '", path_, "': ", std::generic_category().message(error),
                      "; after a restart, this host may not notice that the target was restored");
    }

    host_ref host_;
    std::string path_;
    unique_fd file_;
    std::size_t lines_left_ = 0;
    bool has_warned_ = false;
};

// Without a state directory, this passes the marks of an output that has found a loss to its successor in the process. Any thread.
inline std::vector<commit_mark> exchange_marks_in_memory(const std::string& output, std::vector<commit_mark> marks) {
    static std::mutex mutex;
    static std::map<std::string, std::vector<commit_mark>> by_output;
    const std::lock_guard lock(mutex);
    return std::exchange(by_output[output], std::move(marks));
}

}  // namespace mqb::sdk
