#include "host/config/isolation.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

bool has_shared_cookies(const core::endpoint_definition& endpoint) {
    const auto inside = [](const core::nested_definition& one) { return has_shared_cookies(one.endpoint); };
    return std::ranges::any_of(endpoint.nested, inside) || std::ranges::any_of(endpoint.middlewares, [&](const auto& one) {
               boost::system::error_code ignored;
               const boost::json::value options = boost::json::parse(one.config, ignored);
               const boost::json::value* const scope = one.type == "cookie_jar" ? options.find_pointer("/shared_scope", ignored) : nullptr;
               return (scope != nullptr && scope->is_string()) || std::ranges::any_of(one.nested, inside);
           });
}

}  // namespace

void add_channels(const core::endpoint_definition& endpoint, channel_use& to) {
    for (const core::nested_definition& nested : endpoint.nested) add_channels(nested.endpoint, to);
    for (const core::middleware_definition& middleware : endpoint.middlewares)
        for (const core::nested_definition& nested : middleware.nested) add_channels(nested.endpoint, to);
    if (endpoint.type != "memory" && endpoint.type != "stream_buffer") return;
    boost::system::error_code ignored;
    const boost::json::value options = boost::json::parse(endpoint.config, ignored);
    const boost::json::value* const topic = options.find_pointer("/topic", ignored);
    if (topic == nullptr || !topic->is_string()) return;
    constexpr std::string_view scheme = "memory://";
    std::string name{topic->get_string().c_str()};
    if (name.starts_with(scheme)) name.erase(0, scheme.size());
    if (name.find("://") != std::string::npos) return;
    name = endpoint.type + " topic " + name;
    to.all.insert(name);
    if (const boost::json::value* const mode = options.find_pointer("/subscribe_mode", ignored); mode != nullptr && *mode == true)
        to.broadcast.insert(name);
}

std::string isolation_obstacle(const core::route_definition& route) {
    channel_use channels;
    for (const auto* end : {&route.input, &route.output, route.dead_letters.endpoint ? &*route.dead_letters.endpoint : nullptr}) {
        if (end == nullptr) continue;
        if (has_shared_cookies(*end)) return "a cookie_jar with shared_scope cannot be shared with another process; remove shared_scope";
        add_channels(*end, channels);
    }
    if (channels.all.empty()) return {};
    return "the " + *channels.all.begin() +
           " exists only inside one process; connect the routes with a memory endpoint on an ipc:// address";
}

}  // namespace mqb::config
