// Remembers across connections what an input needs to recognize a gap, and to report it once.
//
// librdkafka 2.0 does not expose topic ids. But Kafka deletes a group's offsets together with their topic, so an offset that has vanished
// reveals a recreated topic. To see that after a restart too, the file `committed/TOPIC/PARTITION` in the input's directory names the
// group that has had an offset there.
#pragma once

#include "assignment.hpp"

#include <filesystem>
#include <map>
#include <set>

namespace mqb::kafka {

// Threads: one.
class gap_tracker {
public:
    gap_tracker(const sdk::context& context, std::string group);

    void note_group_offset(const partition& source);
    // The group has no offset for the partition. That is a gap if it has had one.
    void note_no_group_offset(const partition& source);
    // The topic was deleted, so the offsets of this input that `stored` still has for it were committed for the old topic.
    void note_late_commits(const rd_kafka_topic_partition_list_t& stored, const std::string& topic, assignment& assigned);
    // Until the next note_group_offset().
    bool resumes_at_late_commit(const partition& source);
    // For a partition without an offset, where only the offsets prevent duplicates. Warns once.
    void warn_of_new_group(const partition& source);
    // Reading has moved from `expected` to `actual`, and the log now begins at `log_start`.
    void note_jump(const partition& source, std::int64_t expected, std::int64_t actual, std::int64_t log_start, bool resets_to_end);
    // The topic was replaced while this input was reading it, so all its records are new.
    [[nodiscard]] bool was_recreated(const std::string& topic) const;

private:
    struct topic_history {
        std::set<std::int32_t> with_offset;
        std::map<std::int32_t, std::int64_t> reported_until, late_commits;
        std::set<std::int32_t> restarted;  // the partitions that the last report of a restart covers
        broker::pace restart_age;
        bool was_recreated = false;
    };

    [[nodiscard]] std::filesystem::path marker_of(const partition& source) const;
    [[nodiscard]] bool has_marker(const partition& source) const;
    void report_restart(const partition& source, std::string_view evidence);

    const sdk::host_ref host_;
    const std::filesystem::path directory_;
    const std::string group_;
    std::map<std::string, topic_history> topics_;
    bool has_warned_of_new_group_ = false;
};

}  // namespace mqb::kafka
