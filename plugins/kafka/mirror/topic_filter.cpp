#include "topic_filter.hpp"

#include <regex>

namespace mqb::kafka::mirror {

namespace {

// As on any kafka input, a pattern needs to match only the beginning of a name.
std::vector<std::string> patterns_among(const std::vector<std::string>& topics) {
    std::vector<std::string> patterns;
    for (const std::string& topic : topics)
        if (topic.starts_with('^')) patterns.push_back(sdk::join('(', topic, ").*"));
    return patterns;
}

bool is_internal_topic(std::string_view topic) {
    return topic.starts_with("__") || topic.ends_with(".internal") || topic.ends_with("-internal") || topic.ends_with(".replica");
}

}  // namespace

name_patterns::name_patterns(std::string_view option, const std::vector<std::string>& patterns) {
    constexpr std::size_t max_size = 4096;  // std::regex compiles recursively
    for (const std::string& pattern : patterns) {
        if (pattern.size() > max_size) throw sdk::bad_config(option, ": a regular expression is longer than 4 KiB; use a list");
        try {
            matchers_.emplace_back([regex = std::regex(pattern)](const std::string& name) { return std::regex_match(name, regex); });
        } catch (const std::regex_error& error) {
            throw sdk::bad_config(option, ": ", broker::quoted(pattern), " is not a valid regular expression: ", error.what());
        }
    }
}

bool name_patterns::matches(const std::string& name) const {
    return std::ranges::any_of(matchers_, [&](const auto& matcher) { return matcher(name); });
}

topic_filter::topic_filter(const config& input)
    : listed_(input.topics()), included_("topic", patterns_among(listed_)), excluded_("mirror.exclude", input.mirror->exclude) {}

bool topic_filter::selects(const std::string& topic) const {
    if (excluded_.matches(topic)) return false;
    if (std::ranges::find(listed_, topic) != listed_.end()) return true;
    return !is_internal_topic(topic) && included_.matches(topic);
}

}  // namespace mqb::kafka::mirror
