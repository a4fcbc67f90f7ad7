#include "line_joiner.hpp"

#include <mqb/base/time_scanner.hpp>

#include <algorithm>
#include <ranges>

namespace mqb::container_logs {

namespace {

constexpr std::size_t max_given_up = 10'000;  // the entry of a container that has exited is never taken

// Docker rotates NAME.log to NAME.log.1, the kubelet to NAME.log.20260131-100000, and both may add .gz.
std::string_view log_of(std::string_view file) noexcept {
    constexpr std::string_view rotated = ".log.";
    const std::size_t at = file.rfind(rotated);
    if (at == std::string_view::npos || file.ends_with(".log") || file.find('/', at) != std::string_view::npos) return file;
    return file.substr(0, at + rotated.size() - 1);
}

line line_from(const record& first) {
    line result;
    result.stream = first.stream;
    result.time = first.time;
    result.attributes = first.attributes;
    return result;
}

void append(line& to, const record& next, part source) {
    to.text += next.text;
    to.parts.push_back(std::move(source));
}

}  // namespace

void line_joiner::add(const record& next, const origin& from, part source, std::int64_t now) {
    auto current = find_open(next, from);
    const bool is_cut = current != open_.end() && current->content.text.size() + next.text.size() > max_bytes_;
    if (is_cut) {
        current->content.is_partial = true;
        finished.push_back(close(current));
    }
    if (is_cut || current == open_.end()) {
        line begun = line_from(next);
        begun.is_partial = is_cut || (!given_up_.empty() && given_up_.erase({std::string(from.file), next.stream}) != 0);
        if (next.ends_line) {
            append(begun, next, std::move(source));
            return finish(std::move(begun));
        }
        current = open(std::move(begun), from, now);
    }
    append(current->content, next, std::move(source));
    if (next.ends_line) return finish(close(current));
    current->file = from.file;
    current->last_time = next.time;
    current->next_file.clear();
}

// An input can read the files of one log in any order. So a line continues in another file only with that file's first record of its
// stream, and only if the times of the records show that this file is the next one.
line_joiner::position line_joiner::find_open(const record& next, const origin& from) {
    if (open_.empty()) return open_.end();
    auto in_same_file = open_.end();
    auto in_rotated_file = open_.end();
    const auto [first, last] = by_log_.equal_range(log_of(from.file));
    for (const position candidate : std::ranges::subrange(first, last) | std::views::values) {
        if (from.starts_file) candidate->next_file = from.file;
        if (candidate->content.stream != next.stream) continue;
        if (candidate->file == from.file) {
            in_same_file = candidate;
        } else if (candidate->next_file == from.file) {
            candidate->next_file.clear();
            if (is_soon_after(candidate->last_time, next.time)) in_rotated_file = candidate;
        }
    }
    return in_same_file != open_.end() ? in_same_file : in_rotated_file;
}

// Records without times cannot contradict the order in which they were read.
bool line_joiner::is_soon_after(std::string_view earlier, std::string_view later) const {
    const base::scanned_time from = base::scan_time(earlier);
    const base::scanned_time to = base::scan_time(later);
    if (!from || !to) return true;
    const auto instant = [](const base::scanned_time& time) { return std::pair(time.utc_seconds(), time.nanoseconds()); };
    return instant(from) <= instant(to) && to.utc_seconds() - from.utc_seconds() <= timeout_ / 1000 + 1;
}

line_joiner::position line_joiner::open(line content, const origin& from, std::int64_t now) {
    if (!open_.empty()) content.overlaps = open_.back().content.overlaps = true;
    const auto added = open_.emplace(open_.end());
    added->content = std::move(content);
    added->deadline = now + timeout_;
    added->log = log_of(from.file);
    by_log_.emplace(added->log, added);
    return added;
}

line line_joiner::close(position which) {
    const auto [first, last] = by_log_.equal_range(which->log);
    by_log_.erase(std::find_if(first, last, [which](const auto& entry) { return entry.second == which; }));
    line content = std::move(which->content);
    open_.erase(which);
    return content;
}

// A container with a terminal ends its lines with CR LF.
void line_joiner::finish(line content) {
    if (content.text.ends_with('\r')) content.text.pop_back();
    finished.push_back(std::move(content));
}

std::optional<std::int64_t> line_joiner::deadline() const { return open_.empty() ? std::nullopt : std::optional(open_.front().deadline); }

void line_joiner::give_up_oldest() {
    open_line& oldest = open_.front();
    oldest.content.is_partial = true;
    if (given_up_.size() == max_given_up) given_up_.clear();
    given_up_.emplace(oldest.file, oldest.content.stream);
    finished.push_back(close(open_.begin()));
}

void line_joiner::remove_open(const std::function<bool(const line&)>& matches) {
    for (auto next = open_.begin(); next != open_.end();) {
        const auto candidate = next++;
        if (matches(candidate->content)) close(candidate);
    }
}

}  // namespace mqb::container_logs
