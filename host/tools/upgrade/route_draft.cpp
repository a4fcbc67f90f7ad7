#include "host/tools/upgrade/route_draft.hpp"

#include "host/config/settings.hpp"
#include "host/tools/upgrade/aliases.hpp"
#include "host/tools/upgrade/document_printer.hpp"
#include "host/tools/upgrade/document_reader.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::host::upgrade {

namespace {

std::optional<int> number_of(const element* entry) { return base::parse_integer<int>(entry->key); }

bool is_numbered_list(element& value) {
    if (value.key != "steps" && value.key != "middlewares") return false;
    return std::ranges::all_of(value.members(), [](const element* entry) { return number_of(entry).has_value(); });
}

bool is_lone_route(element& map) { return map.find("input") != nullptr || map.find("output") != nullptr; }

element& without_wrapper(element& root) {
    std::vector<element*> entries = root.members();
    std::erase_if(entries, [](const element* entry) {
        return entry->what != config::shape::map && (entry->key == "tests" || entry->key == "edition");
    });
    const bool is_wrapped = entries.size() == 1 && entries.front()->key == "config" && !is_lone_route(*entries.front());
    return is_wrapped ? *entries.front() : root;
}

std::vector<element*> routes_in(element& top) {
    if (element* const routes = top.find("routes")) return routes->members();
    if (is_lone_route(top)) return {&top};
    std::vector<element*> routes = top.members();
    std::erase_if(routes, [](element* entry) {
        if (config::may_name_route(entry->key)) return entry->find("input") == nullptr;
        return entry->what != config::shape::map || config::is_setting(entry->key);
    });
    return routes;
}

}  // namespace

route_draft::route_draft(const source_file& source) : name_(source.name) {
    try {
        document_ = read_editable(source.text, *source.values);
    } catch (const refusal& problem) { throw refusal(name_ + ':' + problem.what()); }
    index(document_.root);
    top_ = &without_wrapper(document_.root);
    routes_ = routes_in(*top_);
}

void route_draft::index(element& value) {
    by_path_[value.path] = &value;
    const bool is_list = value.what == config::shape::list || is_numbered_list(value);
    std::size_t number = 0;
    for (element* const child : is_list ? entries_in_order(value) : value.members()) {
        child->path = is_list ? value.path + '[' + std::to_string(number++) + ']' : config::joined(value.path, child->key);
        parents_[child] = &value;
        index(*child);
    }
}

element* route_draft::at(const std::string& path) const {
    const auto found = by_path_.find(path);
    return found == by_path_.end() ? nullptr : found->second;
}

std::string route_draft::place_of(const element& value) const {
    return value.path.empty() ? name_ : name_ + ':' + std::to_string(value.at.line) + ": " + value.path;
}

std::string route_draft::print() {
    reconcile_aliases(document_.root);
    return print_document(document_);
}

std::vector<element*> entries_in_order(element& list) {
    std::vector<element*> entries = list.members();
    if (list.what == config::shape::map) std::ranges::sort(entries, {}, [](const element* entry) { return number_of(entry).value_or(0); });
    return entries;
}

bool mentions_variable(std::string_view text) {
    for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$', at + 2)) {
        if (!text.substr(at).starts_with("${")) continue;
        const std::string_view token = text.substr(at + 2, text.find('}', at) - at - 2);
        if (token.find(':') == token.find(":-") || token.starts_with("env:") || token.starts_with("file:")) return true;
    }
    return false;
}

}  // namespace mqb::host::upgrade
