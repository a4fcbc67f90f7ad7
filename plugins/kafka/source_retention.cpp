#include "source_retention.hpp"

#include "retention.hpp"
#include "topic_selection.hpp"

#include <mqb/sdk/broker/secrets.hpp>

#include <mutex>
#include <ranges>

namespace mqb::kafka {

namespace {

struct input_registry {
    std::mutex mutex;
    std::vector<const route_input*> inputs;
};

input_registry& registered_inputs() {
    static input_registry instance;
    return instance;
}

// The instance's path names the route's option or the step's field.
bool is_for_dead_letters(std::string_view path) { return path.starts_with("dead_letters") || path.contains("dlq"); }

// A size limit is not copied, because it applies to each partition, and the new topic may have fewer. Neither is compaction, because the
// route may change the keys.
setting_values longest_retention(const std::vector<topic_description>& sources) {
    setting_values result;
    age_limit longest = std::chrono::milliseconds(0);
    for (const topic_description& source : sources) {
        const age_limit limit = age_limit_of(source.settings);
        longest = limit && longest ? std::max(limit, longest) : std::nullopt;
        if (source.overridden.contains("retention.bytes") && setting_of(source.settings, "retention.bytes") == "-1")
            result["retention.bytes"] = "-1";
    }
    if (!sources.empty()) result["retention.ms"] = longest ? std::to_string(longest->count()) : "-1";
    return result;
}

}  // namespace

route_input::route_input(const sdk::context& context, config options) : route_(context.route()), options_(std::move(options)) {
    const std::lock_guard lock(registered_inputs().mutex);
    registered_inputs().inputs.push_back(this);
}

route_input::~route_input() {
    const std::lock_guard lock(registered_inputs().mutex);
    std::erase(registered_inputs().inputs, this);
}

// A check, a reload and a lag probe each create a second instance of an input.
std::vector<config> route_input::all_of(std::string_view route) {
    std::vector<config> found;
    const std::lock_guard lock(registered_inputs().mutex);
    for (const route_input* input : registered_inputs().inputs) {
        const config& options = input->options_;
        const auto is_same = [&](const config& other) { return other.url == options.url && other.topics() == options.topics(); };
        if (input->route_ == route && std::ranges::none_of(found, is_same)) found.push_back(options);
    }
    return found;
}

source_retention::source_retention(const sdk::context& context)
    : host_(context.host()), route_(context.route()), drains_(context.drains()), holds_dead_letters_(is_for_dead_letters(context.path())) {}

// A dead letter waits for an operator, so the short retention of a source must not apply to it.
setting_values source_retention::settings() try {
    if (holds_dead_letters_ || broker::clock::now() < valid_until_) return last_settings_;
    std::vector<topic_description> sources;
    for (config& input : route_input::all_of(route_)) sources.append_range(describe_sources(std::move(input)));
    const auto is_unknown = [](const topic_description& source) { return !source.settings.contains("retention.ms"); };
    if (std::erase_if(sources, is_unknown) != 0)
        host_.info("cannot read the retention of the input's topics, which needs DescribeConfigs on them, so a new topic does not take it");
    last_settings_ = longest_retention(sources);
    valid_until_ = broker::clock::now() + std::chrono::minutes(1);  // a template can create many topics at once
    return last_settings_;
} catch (const sdk::failure& failed) {
    const std::string text =
        sdk::join("a new topic takes the retention of the input's topics, unless topic_settings has retention.ms: ", failed.what());
    if (failed.answer == sdk::status::bad_config) throw invalid_layout(sdk::status::bad_config, text);
    throw sdk::retry_later(text);
}

std::vector<topic_description> source_retention::describe_sources(config input) const {
    broker::reread_secrets(input);
    const broker::doorbell bell;
    client connection(host_, input, RD_KAFKA_CONSUMER, {}, bell);
    connection.mute();
    connection.reach();
    const topic_selection selection(connection, input.topics());
    topic_selection::topic_sizes found = selection.look_up(input.connect_timeout_ms);
    // A drain gets no second attempt, and another of its routes may be creating the topic.
    for (broker::pace waited; !selection.missing_names(found).empty(); found = selection.look_up(input.connect_timeout_ms)) {
        if (!drains_ || waited.is_due(std::chrono::milliseconds(input.connect_timeout_ms)))
            throw sdk::failure(
                drains_ ? sdk::status::bad_config : sdk::status::retry,
                sdk::join("the topic \"", selection.missing_names(found).front(), "\" does not exist; create it, or correct its name"));
        std::this_thread::sleep_for(std::chrono::milliseconds(50));
    }
    return describe_topics(connection, std::ranges::to<std::vector>(std::views::keys(found)), input.connect_timeout_ms);
}

}  // namespace mqb::kafka
