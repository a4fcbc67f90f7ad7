#include "gap_tracker.hpp"

#include <mqb/sdk/broker/guarantee.hpp>

#include <fstream>

namespace mqb::kafka {

gap_tracker::gap_tracker(const sdk::context& context, std::string group)
    : host_(context.host()), directory_(context.directory()), group_(std::move(group)) {}

// Empty if nothing can be stored.
std::filesystem::path gap_tracker::marker_of(const partition& source) const {
    if (directory_.empty() || !is_topic_name(source.topic)) return {};
    return directory_ / "committed" / source.topic / std::to_string(source.number);
}

bool gap_tracker::has_marker(const partition& source) const {
    std::ifstream file(marker_of(source));
    std::string content(group_.size() + 1, '\0');
    file.read(content.data(), std::ssize(content));
    return content == group_ + '\n';
}

void gap_tracker::note_group_offset(const partition& source) {
    topics_[source.topic].late_commits.erase(source.number);
    const bool is_new = topics_[source.topic].with_offset.insert(source.number).second;
    if (!is_new) return;
    const std::filesystem::path marker = marker_of(source);
    if (marker.empty() || has_marker(source)) return;
    std::error_code ignored;
    std::filesystem::create_directories(marker.parent_path(), ignored);
    std::ofstream file(marker);
    file << group_ << std::endl;
    if (!file) host_.warning("cannot write '", marker.string(), "'; a topic that is recreated while the host is down will go unreported");
}

void gap_tracker::note_no_group_offset(const partition& source) {
    topic_history& history = topics_[source.topic];
    const bool was_reading = history.with_offset.contains(source.number);
    if (!was_reading && !has_marker(source)) return;
    report_restart(source, sdk::join("the offsets of the group \"", group_, "\" are gone, so the topic or the group was deleted"));
    history.was_recreated = history.was_recreated || was_reading;
    history.with_offset.clear();
    history.reported_until.clear();
    std::error_code ignored;
    const std::filesystem::path marker = marker_of(source);
    if (!marker.empty()) std::filesystem::remove_all(marker.parent_path(), ignored);
}

void gap_tracker::note_late_commits(const rd_kafka_topic_partition_list_t& stored, const std::string& topic, assignment& assigned) {
    for (const auto& entry : elements(stored)) {
        const bool is_ours = entry.offset > 0 && entry.offset == assigned.named(entry)->committed;
        if (is_ours && topic == entry.topic) topics_[topic].late_commits[entry.partition] = entry.offset;
    }
}

bool gap_tracker::resumes_at_late_commit(const partition& source) {
    const auto& commits = topics_[source.topic].late_commits;
    const auto commit = commits.find(source.number);
    return commit != commits.end() && commit->second == source.resumed_at;
}

void gap_tracker::warn_of_new_group(const partition& source) {
    std::string earlier_group;
    std::getline(std::ifstream(marker_of(source)), earlier_group);
    if (earlier_group.empty() || earlier_group == group_ || std::exchange(has_warned_of_new_group_, true)) return;
    host_.warning("this route has read the topic \"", source.topic, "\" as the group \"", earlier_group, "\", and the group \"", group_,
                  "\" has no offsets, so exactly_once does not know which records are written; to continue where it was, use the earlier "
                  "group or copy its offsets");
}

// Compaction and transaction markers skip offsets too. A jump forward is a gap only if the log now begins after the expected offset.
void gap_tracker::note_jump(const partition& source, std::int64_t expected, std::int64_t actual, std::int64_t log_start,
                            bool resets_to_end) {
    if (actual < expected) {
        report_restart(source, sdk::join("partition ", source.number, " went back from offset ", expected, " to ", actual,
                                         ", so the topic was recreated, restored or truncated"));
        return;
    }
    if (log_start <= expected) return;
    std::int64_t& reported_until = topics_[source.topic].reported_until[source.number];
    const std::int64_t first = std::max(expected, reported_until);
    const std::int64_t deleted = std::min(log_start, actual) - first;
    if (deleted <= 0) return;
    const std::int64_t missed = resets_to_end ? actual - first : deleted;
    reported_until = first + missed;
    std::string text = sdk::join("topic \"", source.topic, "\", partition ", source.number, ": the broker deleted ", deleted,
                                 " records from offset ", first, " on before they were read");
    if (missed > deleted) text += sdk::join(", and auto.offset.reset=latest skipped ", missed - deleted, " more");
    broker::report_gap(host_, text, missed);
}

// One event shows in each partition of the topic, one after the other.
void gap_tracker::report_restart(const partition& source, std::string_view evidence) {
    topic_history& history = topics_[source.topic];
    history.reported_until.erase(source.number);
    if (history.restarted.contains(source.number) || history.restart_age.is_due(std::chrono::minutes(1))) history.restarted.clear();
    if (history.restarted.empty())
        broker::report_gap(host_, sdk::join("topic \"", source.topic, "\": ", evidence, "; records that had not been read may be lost"));
    history.restarted.insert(source.number);
    history.restart_age.restart();
}

bool gap_tracker::was_recreated(const std::string& topic) const {
    const auto history = topics_.find(topic);
    return history != topics_.end() && history->second.was_recreated;
}

}  // namespace mqb::kafka
