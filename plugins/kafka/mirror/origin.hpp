// The header that keeps mirrors from looping. It lists the places of a record as CLUSTER/TOPIC, oldest first, separated by commas.
//
// Applications such as Kafka Streams pass headers on to new records. So a list counts only if it ends with the place where it was read.
#pragma once

#include <string>
#include <string_view>

namespace mqb::kafka::mirror {

inline constexpr std::string_view origin_header = "mqbridge.origin";

// The step from one topic to its copy.
class hop {
public:
    hop(const std::string& source_cluster, const std::string& source_topic, const std::string& target_cluster,
        const std::string& target_topic, bool is_one_cluster)
        : source_(',' + source_cluster + '/' + source_topic), target_(',' + target_cluster + '/' + target_topic),
          visited_(is_one_cluster ? target_ + ',' : ',' + target_cluster + '/') {}

    // Whether a record with this header has been in the target cluster or, for a mirror within one cluster, in the target topic.
    [[nodiscard]] bool returns(std::string_view origin) const {
        if (!origin.ends_with(source_)) return false;
        origin.remove_suffix(source_.size() - 1);
        return origin.starts_with(std::string_view(visited_).substr(1)) || origin.find(visited_) != std::string_view::npos;
    }

    // Sets `result` to the header of the copy.
    void extend(std::string_view origin, std::string& result) const {
        result = origin.ends_with(source_) ? origin : std::string_view(source_).substr(1);
        result += target_;
    }

private:
    std::string source_, target_, visited_;  // each begins with a comma
};

}  // namespace mqb::kafka::mirror
