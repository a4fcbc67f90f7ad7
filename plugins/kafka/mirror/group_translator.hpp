// group_translator: keeps the offset maps of a mirror, and decides which offsets to commit for a group on the target.
#pragma once

#include "group_admin.hpp"
#include "offset_map.hpp"

namespace mqb::kafka::mirror {

// Topics are identified by their names on the source. Threads: one.
class group_translator {
public:
    explicit group_translator(sdk::host_ref host) : host_(host) {}

    // True if the topic is new, in which case it is translated only after refresh().
    bool add_topic(const std::string& name, const std::string& target_name);
    void add_copies(const partition_id& partition, const offset_map& copies);
    // The target topic has records from elsewhere, which any translated offset could skip.
    void mark_shared(const std::string& name);

    // Merges the maps with those that are stored as the commit metadata of `map_group` on the target, and stores the result.
    // Instances may overwrite each other's maps, which costs only precision until their next refresh.
    void refresh(group_admin& source, group_admin& target, const std::string& map_group);
    group_offsets changes(const group_offsets& on_source, const group_offsets& on_target);

private:
    struct topic {
        std::string target_name;
        std::string header;  // of a stored map: the format's version and the ids of both topics
        topic_extent target;
        std::map<std::int32_t, offset_map> maps;
        bool is_shared = false;
        broker::clock::time_point next_warning;
    };

    void merge_stored(const std::string& name, const topic_extent& source, const group_offsets& stored);
    void store(group_admin& target, const std::string& map_group, const group_offsets& stored);
    std::optional<group_offset> change(const partition_id& partition, std::int64_t source_offset, const group_offset* current);
    void warn_of_unexplained(const partition_id& partition, std::int64_t begin, std::int64_t end);

    const sdk::host_ref host_;
    std::string source_cluster_;
    std::map<std::string, topic> topics_;
    broker::clock::time_point next_renewal_;  // of unchanged maps, which the broker would let expire
};

}  // namespace mqb::kafka::mirror
