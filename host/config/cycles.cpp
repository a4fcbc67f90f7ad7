#include "host/config/cycles.hpp"

#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <fnmatch.h>
#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

namespace mqb::config {

namespace {

std::vector<std::string> split_at(std::string_view text, char separator) {
    std::vector<std::string> parts;
    for (std::size_t at = 0; at <= text.size(); at += parts.back().size() + 1)
        parts.emplace_back(text.substr(at, text.find(separator, at) - at));
    return parts;
}

// Without scheme, credentials and parameters, and with one name for this machine.
std::string plain_server(std::string url) {
    url.erase(0, url.find_first_not_of(' '));
    url = std::string{base::split_url(url).after_scheme};
    url.erase(std::min(url.find('?'), url.size()));
    url.erase(0, url.rfind('@') + 1);
    if (url.ends_with('/')) url.pop_back();
    for (const std::string_view local : {"localhost", "0.0.0.0", "*"})
        if (url.starts_with(local)) return "127.0.0.1" + url.substr(local.size());
    return url;
}

void add_to_address(endpoint_address& to, std::string_view role, const std::string& text) {
    if (role == "server") {
        for (const std::string& one : split_at(text, ',')) to.servers.push_back(plain_server(one));
    } else if (role == "path") {
        std::error_code ignored;
        to.names_files = true;
        if (text != "-" && !text.starts_with("/dev/")) to.names.push_back(std::filesystem::absolute(text, ignored).lexically_normal());
    } else if (role == "names") {
        for (const std::string& one : split_at(text, ',')) to.names.push_back(one);
    } else {
        if (role.starts_with("name ")) to.wildcards = role.substr(5);
        to.names.push_back(text);
    }
}

bool matches_levels(const std::string& filter, const std::string& name, const std::string& wildcards) {
    const auto wanted = split_at(filter, wildcards[0]), levels = split_at(name, wildcards[0]);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        if (wanted[i] == wildcards.substr(2, 1)) return true;
        if (i == levels.size() || (wanted[i] != levels[i] && wanted[i] != wildcards.substr(1, 1))) return false;
    }
    return wanted.size() == levels.size();
}

std::size_t first_wildcard(const endpoint_address& input, const std::string& filter) {
    return filter.find_first_of(input.names_files ? "*?[" : input.wildcards.size() == 3 ? input.wildcards.substr(1) : "");
}

// Of a template only the text before its first token is known. One that begins with a token is taken to match wildcards only.
bool receives(const endpoint_address& input, const std::string& filter, const std::string& name) {
    if (name == "${metadata:mqb.src.association_to}") return false;  // the reply address of a requester
    const std::size_t wildcard = first_wildcard(input, filter), token = name.find("${");
    if (token != name.npos) {
        if (wildcard == filter.npos) return token != 0 && !input.names_files && filter.starts_with(name.substr(0, token));
        if (!input.names_files) return filter.compare(0, std::min(wildcard, token), name, 0, std::min(wildcard, token)) == 0;
    }
    if (wildcard == filter.npos) return filter == name;
    return input.names_files ? ::fnmatch(filter.c_str(), name.c_str(), FNM_PATHNAME) == 0 : matches_levels(filter, name, input.wildcards);
}

bool feeds(const endpoint_address& output, const endpoint_address& input) {
    const auto agree = [](const std::string& a, const std::string& b) { return a.empty() || b.empty() || a == b; };
    return output.type == input.type && std::ranges::equal(output.scopes, input.scopes, agree) &&
           (output.servers.empty() || std::ranges::find_first_of(output.servers, input.servers) != output.servers.end()) &&
           std::ranges::find_first_of(input.names, output.names, [&](const std::string& filter, const std::string& name) {
               return receives(input, filter, name);
           }) != input.names.end();
}

struct route_link {
    std::string route;
    const endpoint_address* output;
};
using route_graph = std::map<std::string, std::vector<route_link>>;

// Literal names are looked up, so that thousands of routes are not compared in pairs.
route_graph links_between(const std::vector<endpoint_address>& all) {
    std::multimap<std::string, const endpoint_address*> by_name;
    std::vector<const endpoint_address*> with_wildcards;
    for (const endpoint_address& input : all)
        for (const std::string& name : input.which == core::consumer_side ? input.names : std::vector<std::string>{}) {
            if (first_wildcard(input, name) == name.npos)
                by_name.emplace(name, &input);
            else
                with_wildcards.push_back(&input);
        }
    route_graph graph;
    for (const endpoint_address& output : all) {
        if (output.which != core::publisher_side) continue;
        std::vector<const endpoint_address*> candidates = with_wildcards;
        for (const std::string& name : output.names) {
            const std::string known = name.substr(0, name.find("${"));
            for (auto at = by_name.lower_bound(known);
                 at != by_name.end() && (known == name ? at->first == name : at->first.starts_with(known)); ++at)
                candidates.push_back(at->second);
        }
        for (const endpoint_address* input : candidates)
            if (feeds(output, *input)) graph[output.route].push_back({input->route, &output});
    }
    return graph;
}

// Appends the routes that are reachable from `start` and not yet seen, each after those that it leads to.
void visit(route_graph& graph, const std::string& start, std::set<std::string>& seen, std::vector<std::string>& order) {
    std::vector<std::pair<std::string, std::size_t>> stack;
    if (seen.insert(start).second) stack.emplace_back(start, 0);
    while (!stack.empty()) {
        const std::vector<route_link>& links = graph[stack.back().first];
        if (const std::size_t next = stack.back().second++; next == links.size()) {
            order.push_back(std::move(stack.back().first));
            stack.pop_back();
        } else if (seen.insert(links[next].route).second) {
            stack.emplace_back(links[next].route, 0);
        }
    }
}

}  // namespace

std::optional<endpoint_address> address_of(const schema& type, const std::string& config, const std::string& route) {
    if (std::ranges::all_of(type.properties, [](const property& one) { return one.what.address.empty(); })) return {};
    boost::system::error_code failed;
    const boost::json::value options = boost::json::parse(config, failed);
    if (!options.is_object()) return {};
    endpoint_address out;
    out.type = &type;
    out.route = route;
    bool has_names = false;
    for (const property& one : type.properties) {
        const std::string& role = one.what.address;
        const boost::json::value* const value = options.get_object().if_contains(one.name);
        has_names = has_names || role.starts_with("name");
        if (role == "scope") out.scopes.emplace_back(value && value->is_string() ? value->get_string().c_str() : "");
        if (role.empty() || role == "scope" || !value) continue;
        for (const boost::json::value& item : value->is_array() ? value->get_array() : boost::json::array(1, *value))
            if (item.is_string()) add_to_address(out, role, item.get_string().c_str());
    }
    if (out.names.empty() && !out.names_files) out.names.push_back(has_names ? route : "");
    return out;
}

std::map<std::string, std::set<std::string>> fed_routes(const std::vector<endpoint_address>& all) {
    std::map<std::string, std::set<std::string>> readers;
    for (const auto& [writer, links] : links_between(all))
        for (const route_link& link : links) readers[writer].insert(link.route);
    return readers;
}

// Kosaraju's algorithm for strongly connected components.
std::vector<route_cycle> find_cycles(const std::vector<endpoint_address>& all) {
    route_graph graph = links_between(all), reversed;
    for (const auto& [from, links] : graph)
        for (const route_link& link : links) reversed[link.route].push_back({from, link.output});
    std::set<std::string> seen;
    std::vector<std::string> order;
    for (const endpoint_address& one : all) visit(graph, one.route, seen, order);
    seen.clear();
    std::vector<route_cycle> cycles;
    for (auto at = order.rbegin(); at != order.rend(); ++at) {
        std::vector<std::string> group;
        visit(reversed, *at, seen, group);
        std::ranges::sort(group);
        const std::vector<route_link>& links = graph[*at];
        const auto closing =
            std::ranges::find_if(links, [&](const route_link& link) { return std::ranges::binary_search(group, link.route); });
        if (closing != links.end()) cycles.push_back({std::move(group), closing->output});
    }
    return cycles;
}

}  // namespace mqb::config
