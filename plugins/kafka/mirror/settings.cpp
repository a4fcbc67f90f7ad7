#include "settings.hpp"

#include "../writers/ordered_pipeline.hpp"
#include "group_sync.hpp"
#include "topic_filter.hpp"

#include <set>

namespace mqb::kafka::mirror {

namespace {

void refuse_if(bool is_set, std::string_view option, std::string_view reason) {
    if (is_set) throw sdk::bad_config(option, ": ", reason);
}

void check_input(const config& input) {
    const settings& options = *input.mirror;
    constexpr std::string_view misplaced = "is an option of the output";
    refuse_if(!options.prefix.empty(), "mirror.prefix", misplaced);
    refuse_if(!options.rename.empty(), "mirror.rename", misplaced);
    refuse_if(options.replication_factor.has_value(), "mirror.replication_factor", misplaced);
    refuse_if(!options.copy_settings, "mirror.copy_settings", misplaced);
    refuse_if(!options.exclude_settings.empty(), "mirror.exclude_settings", misplaced);
    refuse_if(!options.origin_header, "mirror.origin_header", misplaced);
    refuse_if(!options.groups.empty(), "mirror.groups", misplaced);
    refuse_if(!options.exclude_groups.empty(), "mirror.exclude_groups", misplaced);
    refuse_if(options.group_interval_ms.has_value(), "mirror.group_interval", misplaced);
    refuse_if(!input.group, "mirror", "needs a group, which stores the mirror's position");
    refuse_if(input.topic.names().empty(), "mirror", "needs topic; \"^.*\" selects all topics");
    refuse_if(options.mirrormaker_topic && !options.mirrormaker_alias, "mirror.mirrormaker_topic", "needs mirrormaker_alias");
    for (const auto& option : input.consumer_options) {
        const bool is_end = option[1] == "latest" || option[1] == "largest" || option[1] == "end";
        refuse_if(is_end && option[0].ends_with("auto.offset.reset"), "consumer_options",
                  "this auto.offset.reset would skip the first records of new topics; set start: latest instead");
    }
    (void)topic_filter(input);
}

void check_target_names(const settings& options) {
    constexpr std::string_view rule = "a topic name has 1 to 249 of a-z A-Z 0-9 . _ -, and does not begin with __";
    const auto is_valid = [](const std::string& name) { return is_topic_name(name) && !name.starts_with("__"); };
    refuse_if(!is_valid(options.prefix + "a"), "mirror.prefix", rule);
    std::set<std::string> targets;
    for (const auto& [source, target] : options.rename) {
        refuse_if(!is_topic_name(source) || !is_valid(target), "mirror.rename." + source, rule);
        refuse_if(!targets.insert(target).second, "mirror.rename", sdk::join("two topics are renamed to \"", target, '"'));
    }
}

void check_groups(const config& output) {
    const settings& options = *output.mirror;
    if (options.groups.empty()) {
        refuse_if(!options.exclude_groups.empty(), "mirror.exclude_groups", "needs groups; \"^.*\" selects all groups");
        refuse_if(options.group_interval_ms.has_value(), "mirror.group_interval", "needs groups");
        return;
    }
    const std::string obstacle = order_obstacle(output);
    refuse_if(!obstacle.empty(), "mirror.groups", "cannot be used with " + obstacle);
    (void)group_list("mirror.groups", options.groups);
    (void)group_list("mirror.exclude_groups", options.exclude_groups);
}

void check_output(const config& output) {
    const settings& options = *output.mirror;
    constexpr std::string_view misplaced = "is an option of the input";
    refuse_if(!options.exclude.empty(), "mirror.exclude", misplaced);
    refuse_if(options.mirrormaker_alias.has_value(), "mirror.mirrormaker_alias", misplaced);
    refuse_if(options.mirrormaker_topic.has_value(), "mirror.mirrormaker_topic", misplaced);
    refuse_if(output.topic.is_set() || !output.topic.list.empty(), "topic",
              "cannot be used with mirror; set mirror.prefix or mirror.rename");
    constexpr std::string_view conflict = "cannot be used with mirror, which copies records unchanged";
    refuse_if(output.partition.is_set(), "partition", conflict);
    refuse_if(output.key_selector().has_value(), output.key_option(), conflict);
    refuse_if(output.on_missing_key == missing_key_policy::fail, "on_missing_key", conflict);
    refuse_if(output.request_reply, "request_reply", conflict);
    check_target_names(options);
    check_groups(output);
    (void)name_patterns("mirror.exclude_settings", options.exclude_settings);
}

}  // namespace

std::string settings::target_of(const std::string& topic) const {
    const auto renamed = rename.find(topic);
    return renamed == rename.end() ? prefix + topic : renamed->second;
}

void check_endpoint(const config& endpoint, std::uint32_t side) {
    refuse_if(endpoint.reply_headers != header_style::standard, "reply_headers",
              "cannot be used with mirror, which copies headers unchanged");
    if (side == MQB_SIDE_CONSUMER) check_input(endpoint);
    if (side == MQB_SIDE_PUBLISHER) check_output(endpoint);
}

}  // namespace mqb::kafka::mirror
