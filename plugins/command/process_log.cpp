#include "process_log.hpp"

#include <mqb/sdk/thread.hpp>

#include <poll.h>
#include <sys/eventfd.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>

namespace mqb::command {

process_log::process_log(sdk::host_ref host, std::string name, sdk::unique_fd printed, pid_t group)
    : host_(host), name_(std::move(name)), group_(group), printed_(std::move(printed)), finish_event_(::eventfd(0, EFD_CLOEXEC)) {
    if (!finish_event_) throw sdk::disconnected("cannot start ", name_, ": ", std::generic_category().message(errno));
    thread_ = sdk::start_thread([this] { run(); });
}

void process_log::finish() noexcept {
    if (!thread_.joinable()) return;
    ::eventfd_write(finish_event_.get(), 1);
    thread_.join();
}

void process_log::run() noexcept try {
    std::string buffer(64 << 10, '\0');  // the capacity of a pipe
    while (!is_flooded()) {
        std::array<pollfd, 2> watched{{{printed_.get(), POLLIN, 0}, {finish_event_.get(), POLLIN, 0}}};
        ::poll(watched.data(), watched.size(), -1);
        const ssize_t size = ::read(printed_.get(), buffer.data(), buffer.size());
        if (size > 0) add({buffer.data(), static_cast<std::size_t>(size)});
        if (size == 0 || watched[1].revents != 0) break;
    }
    if (is_flooded()) ::kill(-group_, SIGKILL);
    end_line();
} catch (const std::bad_alloc&) { ::kill(-group_, SIGKILL); }

void process_log::add(std::string_view text) {
    const auto now = std::chrono::steady_clock::now();
    if (now >= period_end_) {
        period_end_ = now + period;
        period_lines_ = period_bytes_ = 0;
    }
    period_bytes_ += text.size();
    for (;;) {
        const std::size_t end = text.find('\n');
        line_.append(text.substr(0, std::min(end, max_line_bytes - line_.size())));
        if (end == std::string_view::npos) return;
        end_line();
        text.remove_prefix(end + 1);
    }
}

void process_log::end_line() {
    if (line_.empty()) return;
    if (line_.size() == max_line_bytes) line_ += "…";  // by which the host recognizes the start of a secret
    ++period_lines_;
    const bool is_warning = line_.starts_with("WARN") || line_.starts_with("ERROR");
    if (period_lines_ <= max_lines && is_warning) host_.warning(name_, ": ", line_);
    if (period_lines_ <= max_lines && !is_warning) host_.info(name_, ": ", line_);
    if (period_lines_ == max_lines + 1) host_.warning(name_, " prints too much; its log is skipped for up to ", period.count(), " s");
    last_line_.swap(line_);
    line_.clear();
}

}  // namespace mqb::command
