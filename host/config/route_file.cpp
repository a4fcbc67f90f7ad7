#include "host/config/route_file.hpp"

#include "core/text/readable.hpp"
#include "host/config/editions/name_translator.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/config/settings.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

// For a top-level section of another tool's file, such as `sources`. A route may have the same name.
std::string section_hint(const entry& section) {
    if (section.value->find("input") || section.value->find("output")) return {};
    return equivalent_key_hint(section.key, route_schema().names());
}

// The forms of a file: {routes: {NAME: route}}, {NAME: route}, or one route by itself.
class reader {
public:
    reader(route_file& into, std::string path, references& names, findings& to, std::vector<std::string>& secrets)
        : into_(into), path_(std::move(path)), names_(names), to_(to), checks_(to, secrets) {}

    void file(const node& root) {
        if (root.what == shape::null) return to_.warning(root.at, path_, "the file is empty and defines no routes");
        if (root.what != shape::map) return to_.error(root.at, path_, "a route file must be a map of routes");
        if (root.find("routes")) {
            named(root);
        } else if (root.find("input") || root.find("output")) {
            lone(root);
        } else {
            bare(root);
        }
        for (route_shape& r : into_.routes) {
            if (!shutdown_timeout_ || r.options.has_shutdown_timeout) continue;
            r.definition.shutdown_timeout = *shutdown_timeout_;
            r.options.has_shutdown_timeout = true;
        }
    }

private:
    void named(const node& root) {
        for (const entry& e : root.entries) {
            if (e.key == "routes") {
                const std::string path = joined(path_, e.key);
                if (e.value->what == shape::map) {
                    for (const entry& r : e.value->entries) route(r.key, *r.value, r.at, joined(path, r.key));
                } else if (e.value->what != shape::null) {
                    to_.error(e.at, path, "must be a map of routes");
                }
            } else if (is_setting(e.key)) {
                setting(e);
            } else {
                const bool is_route = e.value->what == shape::map && e.value->find("input");
                to_.error(e.at, joined(path_, e.key),
                          is_route ? "this file has a \"routes\" key, so every route must be under it"
                                   : "unknown key" + did_you_mean(e.key, setting_names()));
            }
        }
    }

    void bare(const node& root) {
        for (const entry& e : root.entries) {
            const bool is_route = may_name_route(e.key) && e.value->find("input");
            if (is_setting(e.key) && !is_route) {
                setting(e);
            } else if (const std::string hint = section_hint(e); !hint.empty()) {
                to_.error(e.at, joined(path_, e.key), "unknown key" + hint + "; a route is a map with an input, steps and an output");
            } else if (e.value->what != shape::map) {
                to_.error(e.at, joined(path_, e.key),
                          "unknown key" + did_you_mean(e.key, setting_names()) + "; a route is a map with an input and an output");
            } else if (!e.value->find("input") && std::ranges::count(setting_names(), base::lower_case(e.key)) != 0) {
                to_.error(e.at, joined(path_, e.key), "unknown key (did you mean \"" + base::lower_case(e.key) + "\"?)");
            } else if (into_.edition >= 2) {
                to_.error(e.at, joined(path_, e.key), R"(in edition 2, named routes go under the key "routes")");
            } else {
                route(e.key, *e.value, e.at, joined(path_, e.key));
            }
        }
    }

    void lone(const node& root) {
        node rest = root;
        rest.entries.clear();
        for (const entry& e : root.entries) {
            if (is_setting(e.key) && !is_route_key(e.key)) {
                setting(e);
            } else {
                rest.entries.push_back(e);
            }
        }
        route("route", rest, root.at, path_);
        into_.routes.back().is_named = false;
    }

    void setting(const entry& e) {
        const std::string path = joined(path_, e.key);
        if (e.key == "endpoints") {
            names_.add_all(e, path, to_, into_.edition);
        } else if (e.key.starts_with("shutdown_timeout")) {
            read_shutdown_timeout(e, path);
        } else if (into_.edition < 2 || !refuse_setting_of_edition_1(e, path, to_)) {
            read_setting(e, path, into_.set, to_);
        }
    }

    void read_shutdown_timeout(const entry& given, const std::string& path) {
        if (shutdown_timeout_) return to_.error(given.at, path, "is also set under its other name; remove shutdown_timeout_ms");
        auto alone = std::make_shared<node>();
        alone->what = shape::map;
        alone->entries.push_back(given);
        const entry own = name_translator{to_, into_.edition >= 2}.translate(alone, route_schema(), {given.at, path_})->entries.front();
        const std::string text = checks_.check(*own.value, route_schema().find(own.key)->what, {given.at, path});
        if (const auto number = base::parse_integer<std::int64_t>(text)) shutdown_timeout_ = std::chrono::milliseconds{*number};
    }

    void route(const std::string& name, const node& value, position at, const std::string& path) {
        if (value.what != shape::map) return to_.error(at, path, "a route is a map with an input and an output");
        if (name.empty()) to_.error(at, path, "a route needs a name");
        if (core::readable(name) != name) to_.error(at, path, "the route name contains a control character");
        route_shape out;
        out.at = at;
        out.path = path;
        out.edition = into_.edition;
        out.definition.name = name;
        out.output = read_endpoint(node{}, at, joined(path, "output"), to_);
        out.output.is_omitted = true;
        out.options = read_route_options(value, {.at = at, .path = path, .edition = into_.edition}, out.definition, checks_, to_);
        for (const nested_value& n : out.options.endpoints) {
            endpoint_shape read = read_endpoint(*n.value, n.at, n.path, to_, into_.edition);
            if (n.where == "/input") {
                out.input = std::move(read);
            } else if (n.where == "/output") {
                out.output = std::move(read);
            } else {
                out.dead_letters = std::move(read);
            }
        }
        into_.routes.push_back(std::move(out));
    }

    route_file& into_;
    std::string path_;
    references& names_;
    findings& to_;
    validation checks_;
    std::optional<std::chrono::milliseconds> shutdown_timeout_;
};

}  // namespace

unwrapped unwrap(const node_ptr& root) {
    if (root->what != shape::map || root->entries.size() != 1 || root->entries.front().key != "config") return {root, ""};
    const node_ptr& inside = root->entries.front().value;
    // A map with an input is a route that somebody called "config".
    if (inside->what != shape::map || inside->find("input") || inside->find("output")) return {root, ""};
    return {inside, "config"};
}

int take_edition(node_ptr& root, findings& to, int by_default) {
    const entry* const given = root->find("edition");
    if (!given || given->value->what == shape::map) return by_default;
    const bool is_first = given->value->text == "1";
    if (!is_first && given->value->text != "2")
        to.error(given->at, "edition", "must be 1 or 2, written as a number; a later edition needs a newer version of mqbridge");
    auto rest = std::make_shared<node>(*root);
    std::erase_if(rest->entries, [](const entry& member) { return member.key == "edition"; });
    const bool is_known = is_first || given->value->text == "2";
    root = is_known ? rest : nullptr;
    return is_first ? 1 : 2;
}

route_file read_route_tree(std::string name, const node& root, const std::string& path, references& names, findings& to,
                           std::vector<std::string>& secrets, int edition) {
    route_file out;
    out.edition = edition;
    out.name = std::move(name);
    reader{out, path, names, to, secrets}.file(root);
    return out;
}

}  // namespace mqb::config
