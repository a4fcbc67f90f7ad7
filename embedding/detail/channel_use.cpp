#include "embedding/detail/channel_use.hpp"

#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <string_view>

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

}  // namespace

std::string awaited_channel_of(const core::endpoint_definition& output) {
    return is_option_true(parsed_options(output.config), "ack") ? channel_name(output) : std::string{};
}

}  // namespace mqb::embedding
