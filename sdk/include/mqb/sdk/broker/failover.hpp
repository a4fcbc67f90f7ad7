// Lists of servers in a `url` option, and the choice of one that is up.
#pragma once

#include <mqb/sdk/broker/url.hpp>

namespace mqb::sdk::broker {

// One URL per server. The list is `scheme://a,scheme://b`, or `scheme://user:password@a,b/path`, where the hosts share the other parts.
// Any other comma, such as one in a password, is kept.
inline std::vector<std::string> split_servers(std::string_view list) {
    const auto starts_url = [](std::string_view text) {
        const std::size_t begin = text.find_first_not_of(' '), end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz", begin);
        return end != text.npos && end != begin && text.substr(end).starts_with("://");
    };
    std::vector<std::string> servers;
    while (!list.empty()) {
        std::size_t comma = list.find(',');
        while (comma != list.npos && !starts_url(list.substr(comma + 1))) comma = list.find(',', comma + 1);
        std::string_view one = list.substr(0, comma);
        list.remove_prefix(comma == list.npos ? list.size() : comma + 1);
        one.remove_prefix(std::min(one.find_first_not_of(' '), one.size()));
        const std::size_t authority = starts_url(one) ? one.find("://") + 3 : 0;
        const std::size_t end = std::min(one.find_first_of("/?", authority), one.size());
        const std::size_t at = one.substr(0, end).rfind('@'), begin = at == one.npos ? authority : at + 1;
        for (const std::string& host : split(one.substr(begin, end - begin), ','))
            servers.push_back(join(one.substr(0, begin), host, one.substr(end)));
    }
    return servers;
}

// Throws bad_config.
inline std::vector<url> parse_servers(std::string_view list, std::span<const scheme> schemes) {
    std::vector<url> servers;
    for (const std::string& one : split_servers(list)) servers.emplace_back(one, schemes);
    if (servers.empty()) throw bad_config("url: at least one server is required");
    return servers;
}

// Threads: one.
class failover {
public:
    // Calls `open(server)` for each server until one call returns, beginning with the server that worked last. If all throw, the
    // failure names each reason, and is bad_config only if all of them are.
    void connect(std::span<const url> servers, const auto& open) {
        std::string reasons;
        bool is_permanent = true;
        for (std::size_t tried = 0; tried < servers.size(); ++tried, ++current_) {
            current_ %= servers.size();
            try {
                return open(servers[current_]);
            } catch (const failure& failed) {
                reasons += join(reasons.empty() ? "" : "; ", failed.what());
                is_permanent = is_permanent && failed.answer == status::bad_config;
            }
        }
        throw failure(is_permanent ? status::bad_config : status::retry, reasons);
    }

private:
    std::size_t current_ = 0;
};

}  // namespace mqb::sdk::broker
