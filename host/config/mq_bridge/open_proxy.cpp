#include "host/config/mq_bridge/open_proxy.hpp"

#include "host/config/scalar.hpp"
#include "host/config/surface/option_tree.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/url.hpp>

#include <algorithm>
#include <format>
#include <map>
#include <set>

namespace mqb::config::mq_bridge {

namespace {

// Null if the option is unset.
const node* option_of(const written_component& component, std::string_view name) {
    const entry* const found = find_entry(*component.written.value, name);
    return found && found->value->what != shape::null ? found->value.get() : nullptr;
}

bool has_any_option(const written_component& component, std::initializer_list<std::string_view> names) {
    return std::ranges::any_of(names, [&](std::string_view name) { return option_of(component, name) != nullptr; });
}

std::string_view text_of_option(const written_component& component, std::string_view name) {
    const node* const value = option_of(component, name);
    return value ? std::string_view{value->text} : std::string_view{};
}

// The listeners of gRPC and ZeroMQ take any metadata from their callers, and so the method and the path too.
bool is_anonymous_listener(const written_component& input) {
    if (input.side != core::consumer_side || has_any_option(input, {"basic_auth", "bearer_token", "api_key", "tls.ca_file"})) return false;
    const auto is_on = [&](std::string_view name) { return option_of(input, name) && read_bool(text_of_option(input, name)) != false; };
    const std::string& type = input.written.key;
    return type == "http" || (type == "grpc" && is_on("server_mode")) || (type == "zeromq" && is_on("bind"));
}

struct request_parts {
    bool method = false, path = false;
};

request_parts parts_of_caller(const written_component& listener) {
    if (listener.written.key != "http") return {true, true};
    const std::string_view path =
        option_of(listener, "path") ? text_of_option(listener, "path") : base::split_url(text_of_option(listener, "url")).path;
    return {.method = !option_of(listener, "method") || text_of_option(listener, "method") == "*",
            .path = (path.size() <= 1 && !option_of(listener, "path")) || path.contains('*')};
}

request_parts parts_from_metadata(const written_component& output) {
    return {.method = !option_of(output, "method"),
            .path = !option_of(output, "path") && base::split_url(text_of_option(output, "url")).path.size() <= 1};
}

// A server can ask for its key under any name, so every header counts that does not describe the request.
bool has_credentials(const written_component& output) {
    const auto may_be_credential = [](const entry& header) {
        const std::string name = base::lower_case(header.key);
        return !name.starts_with("content-") && !name.starts_with("accept") && name != "user-agent";
    };
    const node* const headers = option_of(output, "custom_headers");
    const base::url_parts url = base::split_url(text_of_option(output, "url"));
    return has_any_option(output, {"basic_auth", "tls.cert_file"}) || !url.user_info.empty() || !url.query.empty() ||
           (headers && std::ranges::any_of(headers->entries, may_be_credential));
}

// A lookup removes the caller's method and path from its request.
bool is_implicit_proxy(const written_component& output) {
    return output.written.key == "http" && output.side == core::publisher_side && !output.is_in_lookup;
}

// Empty for an endpoint that keeps no messages under a name, such as `static`.
std::string_view channel_of(const written_component& endpoint) {
    for (const std::string_view name : {"topic", "subject", "queue", "queue_url", "stream", "collection", "table", "path"})
        if (option_of(endpoint, name)) return text_of_option(endpoint, name);
    return endpoint.written.key == "memory" ? text_of_option(endpoint, "url") : std::string_view{};
}

bool may_read(const written_component& input, const written_component& output) {
    if (!input.is_endpoint || input.side != core::consumer_side || input.written.key != output.written.key) return false;
    const std::string_view read = channel_of(input);
    const std::string_view written = channel_of(output);
    if (read.empty() || written.empty()) return false;
    const auto is_pattern = [](std::string_view name) { return name.find_first_of("*>#+^$") != std::string_view::npos; };
    return read == written || is_pattern(read) || is_pattern(written);
}

// For each route, the first listener from which it gets requests with that part.
std::map<std::string, const written_component*> reached_routes(std::span<const written_component> all, bool request_parts::*part) {
    std::map<std::string, const written_component*> routes;
    for (const written_component& input : all)
        if (is_anonymous_listener(input) && parts_of_caller(input).*part) routes.emplace(input.route, &input);
    for (std::size_t known = 0; known != routes.size();) {
        known = routes.size();
        for (const written_component& output : all) {
            const auto route = routes.find(output.route);
            if (route == routes.end() || output.side != core::publisher_side || output.written.key == "http") continue;
            for (const written_component& input : all)
                if (may_read(input, output)) routes.emplace(input.route, route->second);
        }
    }
    return routes;
}

}  // namespace

void report_open_proxies(std::span<const written_component> all, bool is_warning, findings& to) {
    const auto by_method = reached_routes(all, &request_parts::method);
    const auto by_path = reached_routes(all, &request_parts::path);
    std::set<std::string> routes_with_cookies;
    for (const written_component& step : all)
        if (step.written.key == "cookie_jar") routes_with_cookies.insert(step.route);
    for (const written_component& output : all) {
        if (!is_implicit_proxy(output) || (!has_credentials(output) && !routes_with_cookies.contains(output.route))) continue;
        const request_parts open = parts_from_metadata(output);
        const bool has_method = open.method && by_method.contains(output.route);
        const bool has_path = open.path && by_path.contains(output.route);
        if (!has_method && !has_path) continue;
        const std::string_view parts = !has_path ? "method" : has_method ? "method and path" : "path";
        const std::string text = std::format(
            "would send its credentials with the {0} that an anonymous caller of {1} chooses; set the {0} here, or give that listener "
            "credentials",
            parts, (has_method ? by_method : by_path).at(output.route)->path);
        if (is_warning)
            to.warning(output.written.at, output.path, text);
        else
            to.error(output.written.at, output.path, text + ". To accept any caller's choice, convert the file: mqbridge import FILE");
    }
}

}  // namespace mqb::config::mq_bridge
