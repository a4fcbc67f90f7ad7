// Remembers where a mirror's copies end, and so notices a target that has lost some.
#pragma once

#include "group_admin.hpp"
#include "offset_map.hpp"

#include <mqb/sdk/position_witness.hpp>

namespace mqb::kafka::mirror {

// The evidence is a topic with a new id, or a partition that ends before a confirmed copy or gives out its offset again.
// Retention and compaction cause none of these.
// A loss stops the route if the topic has kept its id. Otherwise it is only reported, because topics are also deleted on purpose.
// The input is never moved back: the target cannot skip repeats, and another instance may have written behind the loss. Threads: one.
class copy_witness {
public:
    copy_witness(const sdk::context& context, const config& target);

    // Both throw bad_config for a loss. open() leaves the state directory as it is, because `check --connect` calls it too.
    void open(const client& producer);
    void serve(const client& producer);
    void save();

    // Before the first copy to a target topic.
    void identify(const std::string& topic, const client& producer);
    void note_copy(std::string_view source_topic, std::int64_t source_offset, const rd_kafka_message_t& copy);

private:
    // Of one source partition. It is the note of a mark, whose incarnation is the name of the target topic.
    struct history {
        static history of(const sdk::commit_mark& mark);

        std::string topic_id;
        std::int64_t reused_offset = -1;  // once it is set, later copies are ignored
        offset_map offsets;
        std::int64_t next_unnumbered = -1;
        bool is_saved = true;
    };

    history& history_of(std::string_view source_topic, std::int32_t partition);
    void save(const std::string& source_topic, std::int32_t partition, history& copies);
    [[nodiscard]] std::optional<topic_extents> read_extents(std::span<const sdk::commit_mark> marks) const;
    std::vector<std::optional<sdk::mark_loss>> find_losses(std::span<const sdk::commit_mark> marks, const client& producer);

    const sdk::host_ref host_;
    const config& target_;
    sdk::position_witness witness_;
    std::map<std::string, std::map<std::int32_t, history>, std::less<>> histories_;  // by source topic and partition
    std::map<std::string, std::string> topic_ids_;                                   // by target topic
    broker::pace saved_;
    bool has_reused_offset_ = false;
};

}  // namespace mqb::kafka::mirror
