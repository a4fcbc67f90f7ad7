// group_sync: the thread that periodically commits the translated offsets of consumer groups on the target.
#pragma once

#include "group_translator.hpp"
#include "support/background_task.hpp"
#include "topic_filter.hpp"

namespace mqb::kafka::mirror {

// Group names, and patterns that begin with ^.
class group_list {
public:
    // Throws bad_config.
    group_list(std::string_view option, const std::vector<std::string>& entries);
    [[nodiscard]] bool contains(const std::string& group) const;

private:
    std::vector<std::string> entries_;
    name_patterns patterns_;
};

// A failure is logged and retried; it never stops the route. Threads: one caller.
class group_sync {
public:
    group_sync(sdk::host_ref host, config source, config target);
    // Waits a few seconds at most for a last pass.
    ~group_sync();

    // For each confirmed record, in the order of its partition.
    void note_copy(std::string_view topic, std::int64_t source_offset, const rd_kafka_message_t& copy);
    // The source topic has a record that came from the target topic.
    void note_returned(std::string_view topic);

private:
    struct partition_reports {
        offset_map copies;  // since the last pass
        std::optional<offset_map::run> last;
    };
    struct topic_reports {
        std::map<std::int32_t, partition_reports> partitions;
        bool has_returned_records = false, has_warned = false;
    };

    topic_reports& reports_of(std::string_view topic);
    void run();
    void finish();
    bool try_pass();
    void pass();
    void take_reports();
    [[nodiscard]] bool selects(const std::string& group) const;
    void sync_group(const std::string& group, const std::string& map_group);
    void report_failures() const;

    const sdk::host_ref host_;
    const config source_config_, target_config_;
    const topic_filter topics_;
    const group_list included_, excluded_;
    std::atomic<broker::clock::time_point> deadline_ = broker::clock::time_point::max();

    // Only the thread uses these.
    std::optional<group_admin> source_, target_;
    group_translator translator_;
    std::optional<broker::clock::time_point> extended_deadline_;  // of the last pass, once the source has responded
    std::set<std::string> active_groups_;
    std::vector<std::string> failures_;  // of the latest pass

    std::mutex mutex_;  // guards the next member
    std::map<std::string, topic_reports, std::less<>> reports_;
    support::background_task task_;
};

}  // namespace mqb::kafka::mirror
