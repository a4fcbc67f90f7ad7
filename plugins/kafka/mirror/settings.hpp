// The options under `mirror`.
#pragma once

#include <mqb/sdk/broker/settings.hpp>

#include <chrono>
#include <map>

namespace mqb::kafka {
struct config;
}

namespace mqb::kafka::mirror {

struct settings {
    std::vector<std::string> exclude, exclude_settings, groups, exclude_groups;
    std::optional<std::string> mirrormaker_alias, mirrormaker_topic;
    std::string prefix;
    std::map<std::string, std::string> rename;
    std::optional<int> replication_factor, group_interval_ms;
    bool copy_settings = true, origin_header = true;
    int refresh_interval_ms = 0;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("exclude", &settings::exclude).doc("Input: regular expressions for the whole names of topics that are not mirrored."),
            option("mirrormaker_alias", &settings::mirrormaker_alias)
                .doc("Input: MirrorMaker 2's alias of the source cluster. A partition without a committed offset starts where MirrorMaker "
                     "stopped."),
            option("mirrormaker_topic", &settings::mirrormaker_topic)
                .not_empty()
                .doc("Input: the topic of the target cluster with MirrorMaker's positions. The default is `mm2-offsets.ALIAS.internal`."),
            option("prefix", &settings::prefix).doc("Output: the text before each topic's name in the target cluster, such as `eu.`."),
            option("rename", &settings::rename).doc("Output: source topics and their names in the target cluster. These get no prefix."),
            option("replication_factor", &settings::replication_factor)
                .at_least(1)
                .doc("Output: the replication factor of created topics. The default is the target cluster's."),
            option("copy_settings", &settings::copy_settings)
                .by_default(true)
                .doc("Output: copies topic settings, such as `cleanup.policy`."),
            option("exclude_settings", &settings::exclude_settings)
                .doc("Output: regular expressions for the whole names of further topic settings that are not copied."),
            option("origin_header", &settings::origin_header)
                .by_default(true)
                .doc("Output: adds the header `mqbridge.origin`, and skips records that came from the target cluster."),
            option("groups", &settings::groups)
                .doc("Output: the consumer groups whose offsets are translated and committed on the target, as names or `^regex`."),
            option("exclude_groups", &settings::exclude_groups).doc("Output: the groups that are not translated, as names or `^regex`."),
            option("group_interval", &settings::group_interval_ms)
                .duration()
                .at_least(100)
                .doc("Output: how often the offsets of groups are translated. The default is 5 seconds."),
            option("refresh_interval", &settings::refresh_interval_ms)
                .duration()
                .by_default(5000)
                .at_least(100)
                .doc("How often the endpoint looks for new topics and partitions."));
    }

    [[nodiscard]] std::string target_of(const std::string& topic) const;
    [[nodiscard]] std::chrono::milliseconds refresh_interval() const { return std::chrono::milliseconds(refresh_interval_ms); }
    [[nodiscard]] std::chrono::milliseconds group_interval() const { return std::chrono::milliseconds(group_interval_ms.value_or(5000)); }
};

// For an endpoint that has the option. Throws bad_config.
void check_endpoint(const config& endpoint, std::uint32_t side);

}  // namespace mqb::kafka::mirror
