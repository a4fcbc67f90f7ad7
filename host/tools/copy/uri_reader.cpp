#include "host/tools/copy/uri_reader.hpp"

#include "host/config/document.hpp"
#include "host/config/near_match.hpp"
#include "host/config/scalar.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/surface/retired_names.hpp"
#include "host/config/surface/shown_options.hpp"

#include <mqb/base/json_scanner.hpp>
#include <mqb/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace mqb::host {

namespace {

using config::node;
using config::node_ptr;
using config::schema;
using config::shape;

constexpr std::size_t deepest = 8;  // URIs in parameters of URIs
constexpr std::string_view option_prefix = "option.";

// The field that has this place in a URI; null: none has.
const config::property* field_of(const schema& in, std::string_view role) {
    const auto found = std::find_if(in.properties.begin(), in.properties.end(), [&](const auto& p) { return p.what.uri == role; });
    return found == in.properties.end() ? nullptr : &*found;
}

// The map that a dotted parameter such as `csv.separator` is inside; null if the name is not of that form.
const config::property* block_of(const schema& in, const std::string& name) {
    const std::size_t dot = name.find('.');
    if (dot == std::string::npos || dot + 1 == name.size() || in.find(name)) return nullptr;
    const config::property* block = in.find(std::string_view{name}.substr(0, dot));
    return block && !block->what.is_endpoint && block->what.takes(config::is_object) ? block : nullptr;
}

// Otherwise the parameter is one element of the list. An encoded bracket can also begin an element, such as an IPv6 address or a pair.
bool is_whole_list(const std::string& raw, const schema& list) {
    const auto decoded = percent_decoded(raw);
    if (!decoded || list.items->is_endpoint) return false;
    if (decoded->starts_with('{')) return list.is_pair_list();
    if (raw.starts_with('[')) return true;
    if (!decoded->starts_with('[')) return false;
    const bool begins_with_string = base::trim(std::string_view{*decoded}.substr(1)).starts_with('"');
    if (list.is_pair_list()) return !begins_with_string;
    return begins_with_string || base::scan_json(*decoded);
}

// The option that names the topic, queue or collection; null if there is none.
const config::property* destination_of(const schema& in) {
    const auto found = std::ranges::find_if(in.properties, [](const auto& p) { return p.what.address.starts_with("name"); });
    return found == in.properties.end() ? nullptr : &*found;
}

// Whether the parameters select a destination, directly or through an option such as `exchange`.
bool has_destination(const uri_parameters& parameters, const schema& in) {
    return std::ranges::any_of(parameters, [&](const auto& p) {
        const config::property* field = in.find(p.first);
        return field && (field->what.address.starts_with("name") || (field->what.address == "scope" && !field->is_required));
    });
}

// Whether the parameter holds a map of options. It does not if the endpoint or its connection URL can take it.
bool is_options_document(const std::string& name, const uri_endpoint& uri, const schema& options) {
    if ((name != "config" && name != "config_file") || options.find(name)) return false;
    return field_of(options, "driver") ? uri.authority.empty() && uri.path.empty() : !options.takes_others;
}

void add_missing_entries(const node& defaults, node& map) {
    for (const config::entry& fallback : defaults.entries) {
        const auto given = std::ranges::find(map.entries, fallback.key, &config::entry::key);
        if (given == map.entries.end()) {
            map.entries.push_back(fallback);
        } else if (given->value->what == shape::map) {
            auto merged = std::make_shared<node>(*given->value);
            add_missing_entries(*fallback.value, *merged);
            given->value = std::move(merged);
        }
    }
}

// After //HOST, a parameter with the name of such an option belongs to the connection URL, and `option.NAME` sets the option.
bool is_shared_with_url(std::string_view name, const schema& options) {
    const config::property* option = options.find(name);
    return option && option->what.uri == "shared";
}

// The common name that a parameter has or, if it is dotted, starts with; null if there is none.
const config::common_name* common_name_of(std::string_view parameter, const schema& options, core::side side) {
    return options.appearance ? options.appearance->find(parameter.substr(0, parameter.find('.')), side) : nullptr;
}

schema with_common_parameters(const schema& options, core::side side) {
    schema all = options;
    for (const config::shown_option& option : config::shown_options(options, side))
        if (!all.find(option.name)) all.properties.push_back({option.name, option.value});
    return all;
}

// Such a parameter is kept as an option, for which the planner says what to write. `owner` is the type, and with dots the maps in it.
bool is_retired(const uri_parameters::value_type& parameter, const schema& options, const std::string& owner) {
    const std::size_t dot = owner.find('.');
    const std::string parents = dot == std::string::npos ? "" : owner.substr(dot + 1) + '.';
    const config::entry given{parameter.first, {}, config::scalar_node(parameter.second, {})};
    return config::retirement_of(given, options, parents, {owner.substr(0, dot)}).has_value();
}

bool is_socket(const std::string& scheme) { return scheme == "ipc" || scheme == "unix"; }

// "dir-spool:" is the endpoint dir_spool. What follows a "+" is for its driver.
std::string type_of(const std::string& scheme) {
    if (scheme == "-") return "file";
    if (is_socket(scheme)) return "memory";
    std::string out = scheme.substr(0, scheme.find('+'));
    std::replace(out.begin(), out.end(), '-', '_');
    return out;
}

// In HOST:PORT, the host is read as a scheme.
std::string missing_scheme_hint(std::string_view uri) {
    const bool has_port = uri.substr(uri.find(':') + 1).find_first_of("0123456789") == 0;
    return has_port ? "; if this is an address, start it with the endpoint's type, as in TYPE://HOST:PORT" : "";
}

// A document may have its options below the endpoint's type, as a route file does.
node without_type_key(const node& document, const std::string& type, const schema& options) {
    if (document.entries.size() != 1) return document;
    const config::entry& only = document.entries.front();
    const bool is_type_key = type_of(only.key) == type && !options.find(only.key) && only.value->what == shape::map;
    return is_type_key ? *only.value : document;
}

}  // namespace

node_ptr uri_reader::read(std::string_view text, const std::string& name, core::side side) {
    side_ = side;
    at_ = {0, 0, to_.source(name)};
    return endpoint(text, 0);
}

void uri_reader::complain(std::string text) const { to_.error(at_, "", std::move(text)); }

node_ptr uri_reader::text(std::string value) const { return config::scalar_node(std::move(value), at_); }

node_ptr uri_reader::standard_stream() const { return text(side_ == core::consumer_side ? "/dev/stdin" : "/dev/stdout"); }

node_ptr uri_reader::endpoint(std::string_view from, std::size_t depth) {
    if (depth > deepest) return complain("URIs are nested more than " + std::to_string(deepest) + " levels deep"), nullptr;
    const auto parts = split_uri(from);
    if (!parts) return complain(parts.error().text), nullptr;
    const std::string type = type_of(parts->endpoint.scheme);
    const auto known = schemas_(type, false);
    if (!known) return complain(known.error().text + missing_scheme_hint(from)), nullptr;
    auto out = std::make_shared<node>();
    out->what = shape::map;
    out->at = at_;
    uri_endpoint said = parts->endpoint;
    if (is_socket(said.scheme)) said.authority.insert(0, said.scheme + "://");  // all of it is the topic
    if (type == "request" && std::ranges::count(said.parameters, "forward_to", &uri_parameters::value_type::first) == 0)
        said.parameters.emplace_back("forward_to", "null:");
    node_ptr leaf = type == "fanout"   ? fanout(said, depth)
                    : type == "switch" ? switch_of(said, **known, depth)
                                       : configuration(said, type, **known, depth);
    if (!leaf) return nullptr;
    out->entries.push_back({type, at_, std::move(leaf)});
    if (parts->middlewares.empty()) return out;
    auto steps = std::make_shared<node>();
    steps->what = shape::list;
    steps->at = at_;
    for (const uri_middleware& m : parts->middlewares) {
        const auto schema_of = schemas_(m.name, true);
        if (!schema_of) return complain(schema_of.error().text), nullptr;
        auto step = std::make_shared<node>();
        step->what = shape::map;
        step->at = at_;
        auto inside = std::make_shared<node>();
        inside->what = m.parameters.empty() ? shape::null : shape::map;
        inside->at = at_;
        if (!add_parameters(m.parameters, **schema_of, m.name, depth, *inside)) return nullptr;
        step->entries.push_back({m.name, at_, std::move(inside)});
        steps->items.push_back(std::move(step));
    }
    std::ranges::reverse(steps->items);
    out->entries.push_back({"steps", at_, std::move(steps)});
    return out;
}

// In a connection URL, a duration without a unit is the driver's.
std::string uri_reader::option_of(const uri_parameters::value_type& parameter, const uri_endpoint& uri, const schema& options) const {
    const std::string& name = parameter.first;
    if (name.starts_with(option_prefix)) {
        std::string rest = name.substr(option_prefix.size());
        if (options.find(rest.substr(0, rest.find('.'))) || common_name_of(rest, options, side_)) return rest;
    }
    if (!field_of(options, "driver")) return name;
    if (!uri.authority.empty() && is_shared_with_url(name, options)) return {};
    const config::property* const own = options.find(name);
    const config::common_name* const common = own ? nullptr : common_name_of(name, options, side_);
    if (!own && !common) return block_of(options, name) || is_retired(parameter, options, type_of(uri.scheme)) ? name : "";
    const bool has_url = !uri.authority.empty() || uri.path.starts_with('/');
    const bool is_duration = own ? own->what.duration_step_ms != 0 : common->unit_ms != 0;
    return has_url && is_duration && config::is_json_number(parameter.second) ? std::string{} : name;
}

node_ptr uri_reader::configuration(const uri_endpoint& from, const std::string& type, const schema& against, std::size_t depth) {
    auto out = std::make_shared<node>();
    out->what = shape::map;
    out->at = at_;
    uri_parameters own, passed_on, documents;
    for (const auto& p : from.parameters) {
        if (is_options_document(p.first, from, against))
            documents.push_back(p);
        else if (const std::string option = option_of(p, from, against); !option.empty())
            own.emplace_back(option, p.second);
        else
            passed_on.push_back(p);
    }
    if (documents.size() > 1) {
        complain("set only one config or config_file");
        return nullptr;
    }
    if (!put_roles(from, against, type, std::move(passed_on), *out)) return nullptr;
    for (config::entry& part : out->entries) config::use_common_name(part, against, side_);
    if (!add_parameters(own, against, type, depth, *out)) return nullptr;
    node document;
    if (!documents.empty() && !add_document(documents.front(), document)) return nullptr;
    add_missing_entries(without_type_key(document, type, against), *out);
    for (const config::property& field : against.properties) {
        const auto is_there = [&](const config::entry& e) { return e.key == field.name; };
        const bool is_ours = field.what.uri_standard && (field.what.sides & side_) != 0;
        if (is_ours && std::none_of(out->entries.begin(), out->entries.end(), is_there))
            out->entries.push_back({field.name, at_, this->text(*field.what.uri_standard)});
    }
    if (out->entries.empty()) out->what = shape::null;
    return out;
}

// authority: what stands behind "//". path: what follows, or all of it where no field takes the authority. driver: the connection URL,
// with the parameters that are no field.
bool uri_reader::put_roles(const uri_endpoint& from, const schema& against, const std::string& type, uri_parameters passed_on, node& into) {
    const config::property* authority = field_of(against, "authority");
    const config::property* path = field_of(against, "path");
    const config::property* driver = field_of(against, "driver");
    const config::property* destination = destination_of(against);
    if (!path && authority && !driver) path = destination;  // scheme://host/orders
    if (from.scheme == "-") {
        if (!path) return complain("\"-\" requires the file endpoint"), false;
        return put(into, path->name, standard_stream(), false);
    }
    const bool has_host = authority || driver;
    if (!has_host && from.has_user())
        return complain('"' + type + "\" does not accept a user name and password; write an @ in a path as %40"), false;
    std::string rest = has_host ? from.path : from.authority + from.path;
    if (driver && (!from.authority.empty() || (!path && rest.starts_with('/')))) {  // sqlite:///file has no host
        std::string url = from.scheme + "://" + from.authority + (path ? "" : from.path);
        for (std::size_t i = 0; i < passed_on.size(); ++i) url += (i == 0 ? '?' : '&') + passed_on[i].first + '=' + passed_on[i].second;
        if (!path && destination && rest.size() > 1 && rest.find('@') == std::string::npos && !has_destination(from.parameters, against))
            to_.warning(
                at_, "",
                fmt::format("the path \"{0}\" is part of the connection URL and does not select the {1}; to select it, add ?{1}=NAME", rest,
                            destination->name));
        if (!path) rest.clear();
        // The driver resolves the escapes in its URL itself.
        if (!put(into, driver->name, text(std::move(url)), false)) return false;
    } else if (!passed_on.empty()) {
        return complain(
                   fmt::format("\"{}\" has no parameter \"{}\", and the URI has no //HOST to pass it to", type, passed_on.front().first)),
               false;
    }
    if (authority && !from.authority.empty() && !put(into, authority->name, text(from.authority), false)) return false;
    if (has_host && rest.starts_with('/')) rest.erase(0, 1);
    if (rest.empty()) return true;
    if (!path) {
        const bool may_be_secret = rest.find('@') != std::string::npos;  // user:password@host without its "//"
        return complain('"' + type + "\" does not accept a path" + (may_be_secret ? "" : "; remove \"" + rest + '"')), false;
    }
    auto decoded = value_text(rest);
    if (!decoded) return complain(decoded.error().text), false;
    const bool is_stream = *decoded == "-" && path->what.exclusive == "path";  // of files it is no name but what "-" alone is
    return put(into, path->name, is_stream ? standard_stream() : text(std::move(*decoded)), false);
}

bool uri_reader::add_parameters(const uri_parameters& from, const schema& options, const std::string& type, std::size_t depth, node& into) {
    const schema against = with_common_parameters(options, side_);
    for (const auto& [name, raw] : from) {
        if (const config::property* block = block_of(against, name)) {
            if (!add_dotted(*block, {name.substr(name.find('.') + 1), raw}, type, depth, into)) return false;
            continue;
        }
        // The format's own schema is not known yet, so any of its options may be a map.
        if (const std::size_t dot = name.find('.'); against.formats && dot != std::string::npos && depth < deepest) {
            if (!add_dotted({name.substr(0, dot), against}, {name.substr(dot + 1), raw}, type, depth + 1, into)) return false;
            continue;
        }
        const config::property* field = against.find(name);
        if (!field && !against.takes_others && !is_retired({name, raw}, options, type))
            return complain("\"" + type + "\" has no parameter \"" + name + '"' + config::did_you_mean(name, against.names())), false;
        static const schema anything;
        const schema& unlisted = against.formats ? against : anything;
        const schema& what = field ? field->what : unlisted;
        const bool is_list = what.items && !is_whole_list(raw, what);
        node_ptr made = value(raw, is_list ? *what.items : what, name, depth);
        if (!made || !put(into, field ? field->name : name, std::move(made), is_list)) return false;
    }
    return true;
}

bool uri_reader::add_document(const uri_parameters::value_type& parameter, node& into) {
    const std::string& name = parameter.first;
    const node_ptr given = value(parameter.second, {}, name, 0);
    if (!given) return false;
    const node_ptr document =
        name == "config" ? config::read_document(name, given->text, to_) : config::read_document_file(given->text, to_);
    if (!document) return false;
    if (document->what != shape::map) {
        complain("parameter \"" + name + "\": expected a map of the endpoint's options, in YAML or JSON");
        return false;
    }
    add_missing_entries(*document, into);
    return true;
}

bool uri_reader::add_dotted(const config::property& block, const uri_parameters::value_type& parameter, const std::string& type,
                            std::size_t depth, node& into) {
    const config::entry* existing = into.find(block.name);
    if (existing && existing->value->what != shape::map) return complain('"' + block.name + "\" is set twice"), false;
    node inside = existing ? *existing->value : *map_of({});
    if (!add_parameters({parameter}, block.what, type + '.' + block.name, depth, inside)) return false;
    std::erase_if(into.entries, [&](const config::entry& e) { return e.key == block.name; });
    return put(into, block.name, std::make_shared<node>(std::move(inside)), false);
}

node_ptr uri_reader::value(const std::string& raw, const schema& against, const std::string& field, std::size_t depth) {
    if (against.is_endpoint) {
        const auto inner = percent_decoded(raw);
        if (!inner) return complain("parameter \"" + field + "\": " + inner.error().text), nullptr;
        const core::side around = side_;
        if (against.endpoint_side != 0) side_ = static_cast<core::side>(against.endpoint_side);
        node_ptr made = endpoint(*inner, depth + 1);
        side_ = around;
        return made;
    }
    auto decoded = value_text(raw);
    if (!decoded) return complain("parameter \"" + field + "\": " + decoded.error().text), nullptr;
    const bool may_be_json = against.types != 0 && against.takes(config::is_object | config::is_array);
    if (!may_be_json || (!decoded->starts_with('{') && !decoded->starts_with('['))) return text(std::move(*decoded));
    config::findings inside;
    node_ptr made = config::read_document("value.json", *decoded, inside);
    if (made && !inside.has_errors()) return made;
    complain("parameter \"" + field + "\" is not valid JSON: " + (inside.sorted().empty() ? "" : inside.sorted().front().text));
    return nullptr;
}

bool uri_reader::put(node& into, const std::string& field, node_ptr value, bool is_list) {
    const auto there = std::find_if(into.entries.begin(), into.entries.end(), [&](const config::entry& e) { return e.key == field; });
    if (there != into.entries.end() && (!is_list || there->value->what != shape::list))
        return complain("\"" + field + "\" is set twice"), false;
    if (!is_list) {
        into.entries.push_back({field, at_, std::move(value)});
        return true;
    }
    auto all = std::make_shared<node>();
    all->what = shape::list;
    all->at = at_;
    if (there != into.entries.end()) all->items = there->value->items;
    all->items.push_back(std::move(value));
    if (there != into.entries.end()) {
        there->value = std::move(all);
    } else {
        into.entries.push_back({field, at_, std::move(all)});
    }
    return true;
}

}  // namespace mqb::host
