#include "host/config/cycles.hpp"

#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/surface.hpp"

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

std::vector<std::string> texts_of(const boost::json::object& from, std::string_view key) {
    std::vector<std::string> texts;
    const boost::json::value* const value = from.if_contains(key);
    if (!value) return texts;
    for (const boost::json::value& item : value->is_array() ? value->get_array() : boost::json::array(1, *value))
        if (item.is_string()) texts.emplace_back(item.get_string().c_str());
    return texts;
}

void add_link(endpoint_address& to, const core::expressions::program& link, const std::string& config) {
    const auto result = evaluate_on(link, config);
    if (!result || !result->is_object()) return;
    const boost::json::object& declared = result->get_object();
    if (auto names = texts_of(declared, "names"); !names.empty()) to.names = std::move(names);
    to.name_keys = texts_of(declared, "name_keys");
    for (const std::string& text : texts_of(declared, "metadata")) to.metadata = text;
    for (const std::string& text : texts_of(declared, "hint")) to.metadata_hint = text;
}

// A name has wildcards if the route forwards the names that its own filter matches.
bool matches_levels(const std::string& filter, const std::string& name, const std::string& wildcards) {
    const auto wanted = split_at(filter, wildcards[0]), levels = split_at(name, wildcards[0]);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        if (wanted[i] == wildcards.substr(2, 1)) return true;
        if (i == levels.size()) return false;
        if (levels[i].find(wildcards[2]) != std::string::npos) return true;
        const bool is_any = wanted[i] == wildcards.substr(1, 1) || levels[i].find(wildcards[1]) != std::string::npos;
        if (!is_any && wanted[i] != levels[i]) return false;
    }
    return wanted.size() == levels.size() || levels[wanted.size()] == wildcards.substr(2, 1);
}

std::size_t first_wildcard(const endpoint_address& input, const std::string& filter) {
    return filter.find_first_of(input.names_files ? "*?[" : input.wildcards.size() == 3 ? input.wildcards.substr(1) : "");
}

// The output's name with each of the input's names in the place of its token. Empty if it has no such token.
std::vector<std::string> forwarded_names(const std::string& name, const endpoint_address& output, const endpoint_address& input) {
    std::vector<std::string> names;
    const auto is_foreign = [&](const std::string& filter) {
        return input.wildcards != output.wildcards && first_wildcard(input, filter) != filter.npos;
    };
    if (output.names_files || std::ranges::any_of(input.names, is_foreign)) return names;
    for (const std::string& key : input.name_keys)
        for (const char* const ending : {"}", " | raw}", "|raw}"}) {
            const std::string token = "${metadata:" + key + ending;
            const std::size_t at = name.find(token);
            if (at == name.npos) continue;
            for (const std::string& filter : input.names) names.push_back(std::string{name}.replace(at, token.size(), filter));
        }
    return names;
}

// `inputs` are those of the output's route.
std::vector<std::string> written_names(const endpoint_address& output, const std::vector<const endpoint_address*>& inputs) {
    if (inputs.empty()) return output.names;
    std::vector<std::string> names;
    for (const std::string& name : output.names)
        for (const endpoint_address* input : inputs) {
            const std::vector<std::string> forwarded = forwarded_names(name, output, *input);
            if (forwarded.empty()) names.push_back(name);
            names.insert(names.end(), forwarded.begin(), forwarded.end());
        }
    return names;
}

// Of a template only the text before its first token is known. One that begins with a token is taken to match wildcards only.
bool receives(const endpoint_address& input, const std::string& filter, const std::string& name) {
    if (name == "${metadata:mqb.src.association_to}") return false;  // the reply address of a requester
    const std::size_t wildcard = first_wildcard(input, filter), own_wildcard = input.names_files ? name.npos : first_wildcard(input, name);
    if (name.find("${") != name.npos) {
        const std::size_t token = std::min(name.find("${"), own_wildcard);
        if (wildcard == filter.npos) return token != 0 && !input.names_files && filter.starts_with(name.substr(0, token));
        if (!input.names_files) return filter.compare(0, std::min(wildcard, token), name, 0, std::min(wildcard, token)) == 0;
    }
    if (wildcard == filter.npos && own_wildcard == name.npos) return filter == name;
    return input.names_files ? ::fnmatch(filter.c_str(), name.c_str(), FNM_PATHNAME) == 0 : matches_levels(filter, name, input.wildcards);
}

bool feeds(const endpoint_address& output, const std::vector<std::string>& names, const endpoint_address& input) {
    const auto agree = [](const std::string& a, const std::string& b) { return a.empty() || b.empty() || a == b; };
    return output.type == input.type && std::ranges::equal(output.scopes, input.scopes, agree) &&
           (output.servers.empty() || std::ranges::find_first_of(output.servers, input.servers) != output.servers.end()) &&
           std::ranges::find_first_of(input.names, names, [&](const std::string& filter, const std::string& name) {
               return receives(input, filter, name);
           }) != input.names.end();
}

bool passes_metadata(const endpoint_address& output, const endpoint_address& input) {
    return !output.lacks_metadata() && output.metadata == input.metadata;
}

struct route_link {
    std::string route;
    const endpoint_address* output;
    bool has_metadata = true;
};
using route_graph = std::map<std::string, std::vector<route_link>>;

// The text with which every name starts that the filter matches. It lacks the separator before the wildcard, because `a/#` matches `a`.
std::string stem_of(const endpoint_address& input, const std::string& filter) {
    const std::size_t end = std::min(first_wildcard(input, filter), filter.find('\\'));
    return filter.substr(0, end == 0 ? 0 : end - 1);
}

using inputs_by_text = std::multimap<std::string, const endpoint_address*, std::less<>>;

// `known` is the start of a name, or all of it.
void add_matching_stems(const inputs_by_text& by_stem, std::string_view known, bool is_whole, std::vector<const endpoint_address*>& into) {
    for (std::size_t size = 0; size <= known.size(); ++size)
        for (auto [at, end] = by_stem.equal_range(known.substr(0, size)); at != end; ++at) into.push_back(at->second);
    for (auto at = by_stem.upper_bound(known); !is_whole && at != by_stem.end() && at->first.starts_with(known); ++at)
        into.push_back(at->second);
}

// Names are looked up, so that thousands of routes are not compared in pairs.
route_graph links_between(const std::vector<endpoint_address>& all) {
    inputs_by_text by_name;
    inputs_by_text by_stem;  // of names with wildcards
    for (const endpoint_address& input : all)
        for (const std::string& name : input.which == core::consumer_side ? input.names : std::vector<std::string>{}) {
            if (first_wildcard(input, name) == name.npos)
                by_name.emplace(name, &input);
            else
                by_stem.emplace(stem_of(input, name), &input);
        }
    std::map<std::string, std::vector<const endpoint_address*>> inputs_by_route;
    for (const endpoint_address& input : all)
        if (input.which == core::consumer_side) inputs_by_route[input.route].push_back(&input);
    route_graph graph;
    for (const endpoint_address& output : all) {
        if (output.which != core::publisher_side) continue;
        std::vector<const endpoint_address*> candidates;
        const std::vector<std::string> names = written_names(output, inputs_by_route[output.route]);
        for (const std::string& name : names) {
            std::string known = name.substr(0, name.find("${"));
            // Also without the separator before the wildcard, because `a/#` matches `a`.
            if (const std::size_t wildcard = first_wildcard(output, known); wildcard != known.npos && !output.names_files)
                known.resize(wildcard == 0 ? 0 : wildcard - 1);
            add_matching_stems(by_stem, known, known == name, candidates);
            for (auto at = by_name.lower_bound(known);
                 at != by_name.end() && (known == name ? at->first == name : at->first.starts_with(known)); ++at)
                candidates.push_back(at->second);
        }
        for (const endpoint_address* input : candidates)
            if (feeds(output, names, *input)) graph[output.route].push_back({input->route, &output, passes_metadata(output, *input)});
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
        if (role.empty() || role == "scope") continue;
        for (const std::string& text : texts_of(options.get_object(), one.name)) add_to_address(out, role, text);
    }
    if (type.appearance && type.appearance->link) add_link(out, *type.appearance->link, config);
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
        if (closing == links.end()) continue;
        route_cycle& cycle = cycles.emplace_back(route_cycle{std::move(group), closing->output});
        for (const std::string& route : cycle.routes)
            for (const route_link& link : graph[route])
                if (!link.has_metadata && std::ranges::binary_search(cycle.routes, link.route)) cycle.lossy_outputs.push_back(link.output);
    }
    return cycles;
}

}  // namespace mqb::config
