#include "replaced_topics.hpp"

#include "topic_id.hpp"

#include <mqb/base/files.hpp>

#include <fstream>
#include <set>
#include <utility>

namespace mqb::kafka {

replaced_topics::replaced_topics(const sdk::context& context, int timeout_ms)
    : host_(context.host()), directory_(context.directory()), timeout_ms_(timeout_ms) {}

void replaced_topics::assign(const client& consumer, const rd_kafka_topic_partition_list_t& partitions) {
    std::set<std::string> names;
    for (const rd_kafka_topic_partition_t& entry : elements(partitions)) names.insert(entry.topic);
    for (const std::string& name : names) refresh(consumer, name);
}

// Brokers that have never given an id are not asked again, because each attempt can hold up a rebalance until its timeout.
void replaced_topics::refresh(const client& consumer, const std::string& topic) {
    topic_ids& ids = topics_[topic];
    if (!can_fetch_topic_id || (ids.has_failed && ids.first.empty())) return;
    std::string id;
    try {
        id = fetch_topic_id(consumer, topic, timeout_ms_);
    } catch (const sdk::failure& error) {
        if (!std::exchange(ids.has_failed, true))
            host_.warning(error.what(), "; if the topic is recreated, only the timestamps of its records tell them from written ones. ",
                          "Set `detect_replacement: false` to accept that");
    }
    if (!is_topic_id(id)) return;
    if (ids.first.empty()) ids.first = load_or_save_first(topic, id);
    ids.replacement = id == ids.first ? "" : id;
}

std::string replaced_topics::load_or_save_first(const std::string& topic, const std::string& current) const {
    if (directory_.empty() || !is_topic_name(topic)) return current;
    const std::filesystem::path path = directory_ / "first-topic-ids" / topic;
    std::string saved;
    if (std::ifstream(path) >> saved) return saved;
    std::error_code ignored;
    std::filesystem::create_directories(path.parent_path(), ignored);
    // No topic has a name with this suffix.
    if (const int error = base::replace_file(path, current + '\n', {.suffix = "~", .sync = base::durability::full}); error != 0)
        host_.warning("cannot write '", path.string(), "': ", std::generic_category().message(error),
                      "; if the topic is recreated while the host is down, its records may be taken for written ones");
    return current;
}

}  // namespace mqb::kafka
