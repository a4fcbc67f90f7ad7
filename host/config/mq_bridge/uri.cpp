#include "host/config/mq_bridge/uri.hpp"

#include "host/config/document.hpp"
#include "host/config/mq_bridge/schemes.hpp"
#include "host/config/mq_bridge/table.hpp"
#include "host/config/near_match.hpp"
#include "host/config/surface/option_tree.hpp"
#include "host/config/url_password.hpp"

#include <mqb/base/url.hpp>

#include <algorithm>
#include <format>
#include <optional>
#include <ranges>
#include <utility>

namespace mqb::config::mq_bridge {

namespace {

constexpr std::size_t max_uri_depth = 8;

struct query_parameter {
    std::string name, value;   // decoded
    std::string_view written;  // NAME=VALUE
};

struct uri_parts {
    std::string_view head;   // before the ?
    std::string_view query;  // after it
    std::vector<query_parameter> parameters = {};
};

uri_parts split_query(std::string_view text) {
    const std::size_t mark = text.find('?');
    uri_parts parts{text.substr(0, mark), mark == std::string_view::npos ? std::string_view{} : text.substr(mark + 1)};
    for (const auto piece : std::views::split(parts.query, '&')) {
        const std::string_view written{piece};
        if (written.empty()) continue;
        const std::size_t equals = written.find('=');
        const std::string_view value = equals == std::string_view::npos ? std::string_view{} : written.substr(equals + 1);
        parts.parameters.push_back({base::percent_decoded(written.substr(0, equals), ' '), base::percent_decoded(value, ' '), written});
    }
    return parts;
}

// In lower case. Empty if the text has none.
std::string scheme_of(std::string_view uri) {
    const std::string_view name = uri.substr(0, uri.find(':'));
    const auto is_allowed = [](char c) { return base::is_alphanumeric(c) || std::string_view{"+-._"}.contains(c); };
    const bool is_scheme = name.size() < uri.size() && !name.empty() && base::is_letter(name[0]) && std::ranges::all_of(name, is_allowed);
    return is_scheme ? base::lower_case(name) : std::string{};
}

std::string_view after_scheme(std::string_view head) {
    head.remove_prefix(head.find(':') + 1);
    return head.starts_with("//") ? head.substr(2) : head;
}

bool is_json_literal(std::string_view text) { return base::trim(text).starts_with('{') || base::trim(text).starts_with('['); }

std::string_view compression_of(std::string_view path) {
    if (path.ends_with(".gz")) return "gzip";
    if (path.ends_with(".zst")) return "zstd";
    return path.ends_with(".lz4") ? "lz4" : "";
}

// What the endpoint takes as its `url`, without parameters.
std::string address_of(const scheme& known, std::string_view head, core::side side) {
    const std::string_view rest = after_scheme(head), hosts = base::trim(rest, "/");
    const bool is_listener = side == core::consumer_side && (known.type == "http" || known.type == "websocket");
    if (known.type == "kafka" || is_listener || (known.type == "zeromq" && base::has_scheme(rest)))
        return std::string{known.type == "zeromq" ? rest : hosts};
    if (known.type == "ibmmq") {
        const std::size_t colon = hosts.rfind(':');
        return colon == std::string_view::npos ? std::string{hosts}
                                               : std::format("{}({})", hosts.substr(0, colon), hosts.substr(colon + 1));
    }
    if (known.type == "mongodb" && !rest.contains('/')) return std::format("{}/", head);  // our driver needs it before parameters
    if (!known.path_option.empty()) head = base::split_url(head).origin;
    return known.url_prefix.empty() ? std::string{head} : std::format("{}{}", known.url_prefix, after_scheme(head));
}

class uri_parser {
public:
    uri_parser(const node& uri, const plugin_uri_reader& of_plugin, findings& to) : uri_(uri), of_plugin_(of_plugin), to_(to) {}

    node_ptr endpoint(std::string_view text, core::side side) {
        if (has_cut_password(text)) return fail(std::string{cut_password_error});
        const std::size_t bar = text.find('|');
        node_ptr leaf = leaf_endpoint(text.substr(0, bar), side);
        if (!leaf || bar == std::string_view::npos) return leaf;
        node middlewares = collection(shape::list);
        for (const auto specification : std::views::split(text.substr(bar + 1), '|'))
            if (node_ptr one = middleware(split_query(std::string_view{specification}))) middlewares.items.push_back(std::move(one));
        node result = *leaf;
        put(result, "middlewares", shared(std::move(middlewares)));
        return shared(std::move(result));
    }

private:
    static node_ptr shared(node value) { return std::make_shared<const node>(std::move(value)); }

    [[nodiscard]] node collection(shape what = shape::map) const {
        node result;
        result.what = what;
        result.at = uri_.at;
        return result;
    }

    [[nodiscard]] node_ptr scalar(std::string_view text) const {
        node result = *scalar_node(std::string{text}, uri_.at);
        result.is_secret = uri_.is_secret;
        result.is_external = uri_.is_external;
        return shared(std::move(result));
    }

    [[nodiscard]] node_ptr map_with(std::string key, node_ptr value) const {
        node result = collection();
        result.entries.push_back({std::move(key), uri_.at, std::move(value)});
        return shared(std::move(result));
    }

    // A null value is that of an error.
    void put(node& map, std::string key, node_ptr value) {
        if (map.find(key)) fail(std::format("\"{}\" is set twice", key));
        if (value && !map.find(key)) map.entries.push_back({std::move(key), uri_.at, std::move(value)});
    }

    void put_default(node& map, std::string_view key, std::string_view text) const {
        if (!text.empty() && !find_entry(map, key)) put_entry(map, key, {{}, uri_.at, scalar(text)});
    }

    node_ptr fail(std::string text) {
        to_.error(uri_.at, "", std::move(text));
        return nullptr;
    }

    void refuse(std::string_view type, const query_parameter& given, const std::vector<std::string>& known) {
        fail(std::format("mq-bridge's \"{}\" has no parameter \"{}\"{}; for the options of mqbridge, use `mqbridge transfer`", type,
                         given.name, did_you_mean(given.name, known)));
    }

    node_ptr nested_endpoint(const query_parameter& given) {
        if (depth_ == max_uri_depth) return fail(std::format("URIs are nested more than {} levels deep", max_uri_depth));
        ++depth_;
        node_ptr result = endpoint(given.value, core::publisher_side);
        --depth_;
        return result;
    }

    node_ptr leaf_endpoint(std::string_view text, core::side side) {
        const uri_parts parts = split_query(text);
        if (parts.head == "-" || parts.head == "stdio:")
            return leaf_endpoint(std::format("file:///dev/{}?{}", side == core::consumer_side ? "stdin" : "stdout", parts.query), side);
        const std::string name = scheme_of(parts.head);
        if (text.empty()) return fail("the URI is empty");
        if (name.empty()) return fail("is not a URI; copy takes only URIs, as mq-bridge does, and `mqbridge transfer` takes file paths");
        if (const scheme* const known = find_scheme(name))
            return map_with(std::string{known->type}, shared(built_in_options(*known, parts, side)));
        if (name == "null") return map_with(name, shared(collection()));
        if (name == "response") return map_with(name, shared(options(name, parts.parameters, *find_endpoint(name))));
        if (name == "memory") return map_with(name, shared(memory_options(parts)));
        if (name == "static") return map_with(name, shared(static_options(parts)));
        if (name == "fanout") return map_with(name, shared(fanout_branches(parts)));
        if (name == "request") return map_with(name, shared(request_options(parts)));
        if (name == "switch") return map_with(name, shared(switch_options(parts)));
        if (name == "http-bulk") return map_with("http_bulk", shared(bulk_options(parts)));
        return of_plugin_(text, side);
    }

    node options(std::string_view type, const std::vector<query_parameter>& parameters, const component& table) {
        node result = collection();
        for (const query_parameter& given : parameters) {
            const option* const known = table.find(given.name);
            if (!known)
                refuse(type, given, table.names());
            else if (known->how == conversion::outputs)
                put(result, given.name, nested_endpoint(given));
            else
                put(result, given.name, known->is_structured && is_json_literal(given.value) ? json_value(given) : scalar(given.value));
        }
        return result;
    }

    node_ptr json_value(const query_parameter& given) {
        findings of_json;
        const node_ptr value = read_document("value.json", given.value, of_json);
        if (value && !of_json.has_errors()) return placed(*value);
        return fail(std::format("parameter \"{}\" is not valid JSON: {}", given.name, of_json.sorted().front().text));
    }

    // A copy in which everything has the position of the URI.
    [[nodiscard]] node_ptr placed(node value) const {
        value.at = uri_.at;
        for (node_ptr& item : value.items) item = placed(*item);
        for (entry& member : value.entries) member = {member.key, uri_.at, placed(*member.value)};
        return shared(std::move(value));
    }

    node built_in_options(const scheme& known, const uri_parts& parts, core::side side) {
        const component& table = *find_endpoint(known.type);
        std::vector<query_parameter> own;
        std::string driver_query;
        for (const query_parameter& given : parts.parameters) {
            const option* const listed = table.find(given.name);
            const bool is_option = listed && (!listed->is_structured || is_json_literal(given.value));
            if (is_option || known.form != address_form::driver_url)
                own.push_back(given);
            else
                driver_query += std::format("{}{}", driver_query.empty() ? '?' : '&', given.written);
        }
        node result = options(known.type, own, table);
        if (known.form == address_form::path) {
            put(result, "path", scalar(after_scheme(parts.head)));
            if (known.type == "file") put_default(result, "compression", compression_of(parts.head));
        } else if (result.find("url")) {
            if (!driver_query.empty()) fail("with url=, the parameters of the driver belong inside that URL");
        } else if (known.form != address_form::unused) {
            put(result, "url", scalar(address_of(known, parts.head, side) + driver_query));
            if (!known.path_option.empty()) put_default(result, known.path_option, base::trim(base::split_url(parts.head).path, "/"));
        }
        if (side == core::consumer_side && (known.name == "https" || known.name == "wss")) put_default(result, "tls.required", "true");
        return result;
    }

    node memory_options(const uri_parts& parts) {
        node result = options("memory", parts.parameters, *find_endpoint("memory"));
        put_default(result, "topic", base::trim(after_scheme(parts.head), "/"));
        return result;
    }

    node static_options(const uri_parts& parts) {
        node result = collection(), metadata = collection();
        for (const query_parameter& given : parts.parameters) {
            if (given.name != "body_file")
                put(given.name == "body" || given.name == "raw" ? result : metadata, given.name, scalar(given.value));
            else if (const std::optional<std::string> body = read_document_text(given.value, to_))
                put(result, "body", scalar(*body));
        }
        if (!result.find("body")) put(result, "body", scalar(""));
        if (metadata.find("count"))
            to_.warning(uri_.at, "", "\"count\" becomes metadata, as in mq-bridge; to end after so many messages, pass --limit");
        if (!metadata.entries.empty()) put(result, "metadata", shared(std::move(metadata)));
        return result;
    }

    node fanout_branches(const uri_parts& parts) {
        node branches = collection(shape::list);
        for (const query_parameter& given : parts.parameters) {
            if (given.name != "to" && given.name != "mirror") {
                refuse("fanout", given, {"to", "mirror"});
            } else if (node_ptr branch = nested_endpoint(given)) {
                if (given.name == "mirror") branch = map_with("request", shared(discarding_responses(*map_with("to", branch))));
                branches.items.push_back(std::move(branch));
            }
        }
        return branches;
    }

    [[nodiscard]] node discarding_responses(node request) const {
        put_default(request, "forward_to", "null");
        return request;
    }

    node request_options(const uri_parts& parts) {
        return discarding_responses(options("request", parts.parameters, *find_endpoint("request")));
    }

    node switch_options(const uri_parts& parts) {
        constexpr std::string_view case_prefix = "case.";
        node cases = collection(), conditions = collection(shape::list);
        std::vector<query_parameter> others;
        for (auto given = parts.parameters.begin(); given != parts.parameters.end(); ++given) {
            if (given->name.starts_with(case_prefix)) {
                put(cases, given->name.substr(case_prefix.size()), nested_endpoint(*given));
            } else if (given->name == "when" && given + 1 != parts.parameters.end() && given[1].name == "to") {
                node condition = *map_with("if", scalar(given->value));
                put(condition, "to", nested_endpoint(*++given));
                conditions.items.push_back(shared(std::move(condition)));
            } else if (given->name == "when" || given->name == "to") {
                fail("\"switch\" takes when and to in pairs: switch:?when=CONDITION&to=URI");
            } else {
                others.push_back(*given);
            }
        }
        node result = options("switch", others, *find_endpoint("switch"));
        if (!cases.entries.empty()) put(result, "cases", shared(std::move(cases)));
        if (!conditions.items.empty()) put(result, "when", shared(std::move(conditions)));
        return result;
    }

    node bulk_options(const uri_parts& parts) {
        node given = collection();
        for (const query_parameter& parameter : parts.parameters) {
            if (parameter.name == "url")
                put(given, "url", scalar(parameter.value));
            else if (parameter.name == "config")
                put(given, "config", read_document("config", parameter.value, to_));
            else if (parameter.name == "config_file")
                put(given, "config", read_document_file(parameter.value, to_));
            else
                refuse("http-bulk", parameter, {"config", "config_file", "url"});
        }
        const entry* document = given.find("config");
        if (!document || document->value->what != shape::map) {
            fail("\"http-bulk\" needs config_file=PATH or config=TEXT, with a map of its options");
            return collection();
        }
        for (const char* type : {"http_bulk", "http-bulk"})
            if (document->value->entries.size() == 1 && document->value->find(type)) document = document->value->find(type);
        node result = *document->value;
        if (const entry* const url = given.find("url")) put_entry(result, "url", *url);
        return result;
    }

    node_ptr middleware(const uri_parts& parts) {
        std::string type{base::trim(parts.head)};
        std::ranges::replace(type, '-', '_');
        if (type.empty()) return fail("the middleware after | has no name; write %7C for a literal |");
        const component* const table = find_middleware(type);
        const auto sets_option = [&](const query_parameter& given) { return table->find(given.name) && given.written.contains('='); };
        if (type == "id" || (type == "filter" && !std::ranges::all_of(parts.parameters, sets_option)))
            return map_with(type, scalar(base::percent_decoded(parts.query)));
        if (table) return map_with(type, shared(options(type, parts.parameters, *table)));
        node of_plugin = collection();
        for (const query_parameter& given : parts.parameters)
            put(of_plugin, given.name, is_json_literal(given.value) ? json_value(given) : scalar(given.value));
        return map_with(type, shared(std::move(of_plugin)));
    }

    const node& uri_;
    const plugin_uri_reader& of_plugin_;
    findings& to_;
    std::size_t depth_ = 0;
};

// The option that names the position of an input. Empty if mq-bridge's copy cannot resume it.
std::string position_option(const node& input) {
    const component* const table = find_endpoint(input.entries.front().key);
    if (!table) return {};
    const bool captures_changes = table == find_endpoint("sqlx") && input.entries.front().value->find("publication");
    return captures_changes ? "slot_name" : table->position;
}

}  // namespace

std::string with_braced_variables(std::string_view uri) {
    const auto is_in_name = [](char c) { return base::is_alphanumeric(c) || c == '_'; };
    std::string result;
    for (std::size_t dollar = uri.find('$'); dollar != std::string_view::npos; dollar = uri.find('$')) {
        result += uri.substr(0, dollar + 1);
        uri.remove_prefix(dollar + 1);
        const std::string_view name{uri.begin(), std::ranges::find_if_not(uri, is_in_name)};
        if (base::take_character(uri, '$')) {
            result += '$';
        } else if (!name.empty() && !base::is_digit(name.front())) {
            result += std::format("{{{}}}", name);
            uri.remove_prefix(name.size());
        }
    }
    return result += uri;
}

node_ptr read_uri(const node& uri, core::side side, const plugin_uri_reader& of_plugin, findings& to) {
    const std::size_t errors_before = to.error_count();
    const node_ptr endpoint = uri_parser{uri, of_plugin, to}.endpoint(uri.text, side);
    return to.error_count() == errors_before ? endpoint : nullptr;
}

// mq-bridge derives a missing name from a hash of its internal structures. Any other name would silently start a second position.
void require_position(const node& input, findings& to) {
    const entry& endpoint = input.entries.front();
    const std::string name = position_option(input);
    if (name.empty()) return to.error(input.at, "", std::format("--resume is not supported for \"{}\", as in mq-bridge", endpoint.key));
    if (!find_entry(*endpoint.value, name))
        return to.error(input.at, "",
                        std::format("--resume needs {}=NAME in the source; to continue a copy that mq-bridge has run, use the name that "
                                    "it generated, which starts with \"{}\"",
                                    name, name == "slot_name" ? "mqb_copy_" : "copy-"));
    const std::string store = name.substr(0, name.rfind('.') + 1) + "checkpoint_store";
    if (find_endpoint(endpoint.key)->needs_store && !find_entry(*endpoint.value, store))
        to.error(input.at, "", std::format("--resume needs {} in the source, as in mq-bridge", store));
}

node_ptr without_cursor(const node_ptr& input) {
    const std::string name = position_option(*input);
    if (!name.ends_with("cursor_id")) return input;
    const auto result = std::make_shared<node>(*input);
    const auto options = std::make_shared<node>(*result->entries.front().value);
    erase_entry(*options, name);
    erase_entry(*options, name.substr(0, name.rfind('.') + 1) + "checkpoint_store");
    result->entries.front().value = options;
    return result;
}

}  // namespace mqb::config::mq_bridge
