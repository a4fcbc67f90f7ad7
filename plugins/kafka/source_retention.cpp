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

// That of a topic without a retention.ms of its own. Kafka's default stands in if the cluster does not tell.
age_limit default_age_limit(const client& cluster, int timeout_ms) {
    using namespace std::chrono_literals;
    constexpr std::pair<const char*, std::chrono::milliseconds> units[] = {
        {"log.retention.ms", 1ms}, {"log.retention.minutes", 1min}, {"log.retention.hours", 1h}};
    const setting_values settings = broker_settings(cluster, timeout_ms);
    for (const auto& [name, unit] : units)
        if (const auto count = broker::number_in<std::int64_t>(setting_of(settings, name)))
            return *count < 0 ? age_limit() : age_limit(*count * unit);
    return default_retention;
}

// A size limit is not copied, because it applies to each partition, and the new topic may have fewer. Neither is compaction, because the
// route may change the keys.
setting_values longest_retention(const std::vector<topic_description>& sources, age_limit of_target) {
    setting_values result;
    age_limit longest = of_target;
    for (const topic_description& source : sources) {
        const age_limit limit = age_limit_of(source.settings);
        longest = limit && longest ? std::max(limit, longest) : std::nullopt;
        if (source.overridden.contains("retention.bytes") && setting_of(source.settings, "retention.bytes") == "-1")
            result["retention.bytes"] = "-1";
    }
    if (longest != of_target) result["retention.ms"] = longest ? std::to_string(longest->count()) : "-1";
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

source_retention::source_retention(const sdk::context& context, const config& output, std::function<bool()> is_stopping)
    : host_(context.host()), config_(output), route_(context.route()), drains_(context.drains()), is_stopping_(std::move(is_stopping)) {}

setting_values source_retention::settings(const client& target, const std::string& topic) try {
    if (broker::clock::now() < valid_until_) return last_settings_;
    std::vector<topic_description> sources = await_sources(topic);
    const auto is_unknown = [](const topic_description& source) { return !source.settings.contains("retention.ms"); };
    if (std::erase_if(sources, is_unknown) != 0)
        host_.info("cannot read the retention of the input's topics, which needs DescribeConfigs on them, so a new topic does not take it");
    last_settings_ = sources.empty() ? setting_values() : longest_retention(sources, default_age_limit(target, config_.connect_timeout_ms));
    valid_until_ = broker::clock::now() + std::chrono::minutes(1);  // a template can create many topics at once
    return last_settings_;
} catch (const sdk::failure& failed) {
    const std::string text =
        sdk::join("a new topic takes the retention of the input's topics, unless topic_settings has retention.ms: ", failed.what());
    if (failed.answer == sdk::status::bad_config) throw invalid_layout(sdk::status::bad_config, text);
    throw sdk::retry_later(text);
}

// One existing topic is enough. A missing one may be fed from the new topic, as for retries, and each would then wait for the other.
std::vector<topic_description> source_retention::await_sources(const std::string& new_topic) const {
    for (broker::pace waited;; std::this_thread::sleep_for(std::chrono::milliseconds(200))) {
        source_topics topics;
        for (config& input : route_input::all_of(route_)) look_up(std::move(input), new_topic, topics);
        if (!topics.existing.empty() || topics.missing.empty()) return std::move(topics.existing);
        // A drain gets no second attempt, and another of its routes may be creating the topic.
        if (drains_ && !is_stopping_() && !waited.is_due(std::chrono::milliseconds(config_.connect_timeout_ms))) continue;
        throw sdk::failure(drains_ ? sdk::status::bad_config : sdk::status::retry,
                           sdk::join("the topic \"", topics.missing.front(), "\" does not exist; create it, or correct its name"));
    }
}

void source_retention::look_up(config input, const std::string& new_topic, source_topics& topics) const {
    broker::reread_secrets(input);
    const broker::doorbell bell;
    client connection(host_, input, RD_KAFKA_CONSUMER, {}, bell);
    connection.mute();
    connection.reach(is_stopping_);
    std::optional<topic_selection> selection;
    try {
        selection.emplace(connection, input.topics());
    } catch (const sdk::failure&) {
        return;  // with group.protocol=consumer, the brokers interpret a pattern; otherwise the input reports it
    }
    const topic_selection::topic_sizes found = selection->look_up(input.connect_timeout_ms);
    for (const std::string& name : selection->missing_names(found))
        if (name != new_topic || input.url != config_.url) topics.missing.push_back(name);
    const auto names = std::ranges::to<std::vector>(std::views::keys(found));
    topics.existing.append_range(describe_topics(connection, names, input.connect_timeout_ms));
}

}  // namespace mqb::kafka
