#include "embedding/detail/channel_use.hpp"

#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <string_view>
#include <utility>

namespace mqb::embedding {

namespace {

// Null if the text is not JSON.
boost::json::value parsed_options(const std::string& text) {
    boost::system::error_code ignored;
    return boost::json::parse(text, ignored);
}

bool is_option_true(const boost::json::value& options, std::string_view name) {
    const boost::json::value* const value = options.is_object() ? options.get_object().if_contains(name) : nullptr;
    return value && *value == true;
}

// Empty for a socket, and for another type of endpoint.
std::string channel_name(const core::endpoint_definition& endpoint) {
    if (endpoint.type != "memory") return {};
    const boost::json::value parsed = parsed_options(endpoint.config);
    const boost::json::object* const options = parsed.if_object();
    const boost::json::value* const topic = options ? options->if_contains(options->contains("topic") ? "topic" : "url") : nullptr;
    if (!topic || !topic->is_string()) return {};
    constexpr std::string_view scheme = "memory://";
    std::string_view name = topic->get_string();
    if (name.starts_with(scheme)) name.remove_prefix(scheme.size());
    return base::has_scheme(name) ? std::string{} : std::string{name};
}

void add_channels(const core::endpoint_definition& input, std::set<std::string>& names) {
    for (const core::nested_definition& branch : input.nested) add_channels(branch.endpoint, names);
    if (std::string name = channel_name(input); !name.empty()) names.insert(std::move(name));
}

bool contains_ack(const boost::json::value& written) {
    if (!written.is_object()) return false;
    return std::ranges::any_of(written.get_object(), [](const boost::json::key_value_pair& member) {
        return (member.key() == "ack" && !member.value().is_null()) || contains_ack(member.value());
    });
}

}  // namespace

channel_use channels_of(const core::route_definition& definition) {
    channel_use use;
    add_channels(definition.input, use.read);
    if (is_option_true(parsed_options(definition.output.config), "ack")) use.awaited = channel_name(definition.output);
    return use;
}

bool sets_ack(const std::string& written) { return contains_ack(parsed_options(written)); }

}  // namespace mqb::embedding
