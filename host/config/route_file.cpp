#include "host/config/route_file.hpp"

#include "core/text/readable.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/scalar.hpp"
#include "host/config/settings.hpp"
#include "host/config/surface/option_forms.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

// For a top-level section of another tool's file, such as `sources`. A route may have the same name.
std::string section_hint(const entry& section) {
    if (section.value->find("input") || section.value->find("output")) return {};
    return key_hint(section.key, route_schema().names());
}

// The forms of a file: {routes: {NAME: route}}, or one route by itself.
class reader {
public:
    reader(route_file& into, std::string path, references& names, findings& to, std::vector<std::string>& secrets)
        : into_(into), path_(std::move(path)), names_(names), to_(to), checks_(to, secrets) {}

    void file(const node& root) {
        if (root.what == shape::null) return to_.warning(root.at, path_, "the file is empty and defines no routes");
        if (root.what != shape::map) return to_.error(root.at, path_, "a route file must be a map of routes", finding_code::wrong_shape);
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
                    to_.error(e.at, path, "must be a map of routes", finding_code::wrong_shape);
                }
            } else if (is_setting(e.key)) {
                setting(e);
            } else {
                const bool is_route = e.value->what == shape::map && e.value->find("input");
                to_.error(e.at, joined(path_, e.key),
                          is_route ? "this file has a \"routes\" key, so every route must be under it"
                                   : "unknown key" + key_hint(e.key, setting_names()),
                          finding_code::wrong_shape);
            }
        }
    }

    void bare(const node& root) {
        for (const entry& e : root.entries) {
            if (is_setting(e.key) && !e.value->find("input")) {
                setting(e);
            } else if (const std::string hint = section_hint(e); !hint.empty()) {
                to_.error(e.at, joined(path_, e.key), "unknown key" + hint + "; a route is a map with an input, steps and an output",
                          finding_code::wrong_shape);
            } else if (e.value->what != shape::map) {
                to_.error(e.at, joined(path_, e.key),
                          "unknown key" + key_hint(e.key, setting_names()) + "; a route is a map with an input and an output",
                          finding_code::wrong_shape);
            } else if (!e.value->find("input") && std::ranges::count(setting_names(), base::lower_case(e.key)) != 0) {
                to_.error(e.at, joined(path_, e.key), "unknown key (did you mean \"" + base::lower_case(e.key) + "\"?)",
                          finding_code::wrong_shape);
            } else {
                to_.error(e.at, joined(path_, e.key), R"(named routes go under the key "routes")", finding_code::wrong_shape);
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
            names_.add_all(e, path, to_);
        } else if (e.key.starts_with("shutdown_timeout")) {
            read_shutdown_timeout(e, path);
        } else {
            read_setting(e, path, into_.set, to_);
        }
    }

    void read_shutdown_timeout(const entry& given, const std::string& path) {
        auto alone = std::make_shared<node>();
        alone->what = shape::map;
        alone->entries.push_back(given);
        const entry own = normalised_options(alone, route_schema(), {given.at, path_}, to_)->entries.front();
        const std::string text = checks_.check(*own.value, route_schema().find(own.key)->what, {given.at, path});
        if (const auto number = base::parse_integer<std::int64_t>(text)) shutdown_timeout_ = std::chrono::milliseconds{*number};
    }

    void route(const std::string& name, const node& value, position at, const std::string& path) {
        if (value.what != shape::map) return to_.error(at, path, "a route is a map with an input and an output", finding_code::wrong_shape);
        if (name.empty()) to_.error(at, path, "a route needs a name");
        if (core::readable(name) != name) to_.error(at, path, "the route name contains a control character");
        to_.in_route(name);
        route_shape out;
        out.at = at;
        out.path = path;
        out.definition.name = name;
        out.output = read_endpoint(node{}, at, joined(path, "output"), to_);
        out.output.is_omitted = true;
        out.options = read_route_options(value, {.at = at, .path = path}, out.definition, checks_, to_);
        for (const nested_value& n : out.options.endpoints) {
            endpoint_shape read = read_endpoint(*n.value, n.at, n.path, to_);
            if (n.where == "/input") {
                out.input = std::move(read);
            } else if (n.where == "/output") {
                out.output = std::move(read);
            } else {
                out.dead_letters = std::move(read);
            }
        }
        into_.routes.push_back(std::move(out));
        to_.in_route("");
    }

    route_file& into_;
    std::string path_;
    references& names_;
    findings& to_;
    validation checks_;
    std::optional<std::chrono::milliseconds> shutdown_timeout_;
};

}  // namespace

route_file read_route_tree(std::string name, const node& root, const std::string& path, references& names, findings& to,
                           std::vector<std::string>& secrets) {
    route_file out;
    out.name = std::move(name);
    reader{out, path, names, to, secrets}.file(root);
    return out;
}

}  // namespace mqb::config
