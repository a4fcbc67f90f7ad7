// uri_branches: the URIs of outputs that are made of outputs, with one parameter for each.
#include "host/tools/copy/uri_reader.hpp"

namespace mqb::host {

config::node_ptr uri_reader::map_of(std::vector<config::entry> entries) const {
    auto out = std::make_shared<config::node>();
    out->what = config::shape::map;
    out->at = at_;
    out->entries = std::move(entries);
    return out;
}

config::node_ptr uri_reader::branch(const std::string& raw, const std::string& field, std::size_t depth) {
    config::schema nested;
    nested.is_endpoint = true;
    return value(raw, nested, field, depth);
}

config::node_ptr uri_reader::fanout(const uri_endpoint& from, std::size_t depth) {
    if (!from.authority.empty() || !from.path.empty())
        return complain("\"fanout\" does not accept a path; use fanout:?to=URI&to=URI"), nullptr;
    auto out = std::make_shared<config::node>();
    out->what = config::shape::list;
    out->at = at_;
    for (const auto& [name, raw] : from.parameters) {
        if (name != "to" && name != "mirror") return complain("\"fanout\" has no parameter \"" + name + "\"; use to or mirror"), nullptr;
        config::node_ptr one = branch(raw, name, depth);
        if (!one) return nullptr;
        if (name == "mirror") {
            const config::node_ptr request = map_of({{"to", at_, one}, {"forward_to", at_, text("null")}, {"on_error", at_, text("pass")}});
            one = map_of({{"request", at_, request}});
        }
        out->items.push_back(std::move(one));
    }
    return out;
}

config::node_ptr uri_reader::switch_of(uri_endpoint from, const config::schema& against, std::size_t depth) {
    constexpr std::string_view of_case = "case.";
    config::node cases, own;
    const uri_parameters all = std::exchange(from.parameters, {});
    for (auto at = all.begin(); at != all.end(); ++at) {
        const bool is_pair = at->first == "when" && at + 1 != all.end() && at[1].first == "to";
        if (at->first.starts_with(of_case)) {
            const config::node_ptr to = branch(at->second, at->first, depth);
            if (!to || !put(cases, at->first.substr(of_case.size()), to, false)) return nullptr;
        } else if (is_pair) {
            const config::node_ptr condition = value(at->second, {}, "when", depth);
            const config::node_ptr to = branch((++at)->second, "to", depth);
            if (!condition || !to) return nullptr;
            const config::node_ptr pair = map_of({{"if", at_, condition}, {"to", at_, to}});
            if (!put(own, "when", pair, true)) return nullptr;
        } else if (at->first == "to" || (at->first == "when" && !at->second.starts_with('['))) {
            return complain("\"switch\" takes when and to in pairs: switch:?when=CONDITION&to=URI"), nullptr;
        } else {
            from.parameters.push_back(*at);
        }
    }
    if (!cases.entries.empty()) own.entries.push_back({"cases", at_, map_of(std::move(cases.entries))});
    const config::node_ptr fields = configuration(from, "switch", against, depth);
    if (!fields) return nullptr;
    for (const config::entry& one : fields->entries)
        if (!put(own, one.key, one.value, false)) return nullptr;
    return map_of(std::move(own.entries));
}

}  // namespace mqb::host
