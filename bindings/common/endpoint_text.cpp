#include "bindings/common/endpoint_text.hpp"

#include "host/config/document.hpp"
#include "host/config/edition_key.hpp"
#include "host/config/mq_bridge/marks.hpp"
#include "host/config/mq_bridge/translator.hpp"
#include "host/config/scalar.hpp"
#include "host/config/variables.hpp"

#include <utility>

namespace mqb::bindings {

namespace {

using config::node;
using config::node_ptr;
using config::shape;

// The route reader gets the same tree from this as from the original.
std::string json_of(const node& value) {
    if (value.what == shape::null) return "null";
    if (value.what == shape::scalar) {
        const bool is_literal = config::is_json_number(value.text) || value.text == "true" || value.text == "false";
        return is_literal && !value.is_quoted ? value.text : config::json_string(value.text);
    }
    std::string inside;
    for (const node_ptr& item : value.items) inside += (inside.empty() ? "" : ",") + json_of(*item);
    for (const config::entry& one : value.entries)
        inside += (inside.empty() ? "" : ",") + config::json_string(one.key) + ':' + json_of(*one.value);
    return value.what == shape::list ? '[' + inside + ']' : '{' + inside + '}';
}

core::failure mistake(const endpoint_source& source, const std::string& what) {
    return {core::status::bad_config, source.file_name + ": " + what};
}

std::vector<std::string> lines_of(const config::findings& found, config::severity how) {
    std::vector<std::string> lines;
    for (const config::finding& one : found.sorted())
        if (one.how == how) lines.push_back(one.line());
    return lines;
}

core::failure errors_in(const config::findings& found) {
    std::string text;
    for (const std::string& line : lines_of(found, config::severity::error)) text += (text.empty() ? "" : "\n") + line;
    return {core::status::bad_config, text};
}

// Null if no entry has the name.
node_ptr named_entry(const node& root, const std::string& name) {
    for (const char* key : {"endpoints", "publishers", "consumers"}) {
        const config::entry* const section = root.find(key);
        if (const config::entry* const named = section != nullptr ? section->value->find(name) : nullptr) return named->value;
    }
    return nullptr;
}

// Why the endpoint is read in mq-bridge's dialect, or empty if it is not. It has the marks that it would have as the input of a route.
std::string dialect_reason(const node& root, const node_ptr& endpoint, const endpoint_source& source) {
    node route;
    route.what = shape::map;
    route.entries.push_back({"input", endpoint->at, endpoint});
    std::string reason = config::mq_bridge::find_mark(route);
    if (reason.empty() && !source.name.empty()) reason = config::mq_bridge::find_mark(root);
    return reason.empty() && source.requests_dialect ? "that dialect was requested" : reason;
}

// Variables stay in the result, because the bridge expands them.
node_ptr translated(const node_ptr& endpoint, core::side side, config::findings& found) {
    config::mq_bridge::translation_options options;
    options.form = config::mq_bridge_form::library;
    options.advice = "to use an option of mqbridge, write the whole endpoint in its language";
    options.expand = [&found](const node_ptr& scalar, const std::string& path) {
        std::vector<std::string> secrets;
        const std::size_t errors = found.error_count();
        const node_ptr expanded = config::expand_variables(scalar, path, config::process_environment(), found, secrets);
        return found.error_count() == errors ? expanded : nullptr;
    };
    return config::mq_bridge::translate_endpoint(endpoint, side, options, found);
}

core::result<embedding::endpoint> endpoint_of(const node& map, const endpoint_source& source) {
    const config::entry* const steps = map.entries.size() > 1 ? map.find("steps") : nullptr;  // a lone key is the type
    if (map.entries.size() > 1 && map.find("middlewares") != nullptr)
        return mistake(source, R"(middlewares: is a key of mq-bridge; write "steps", in the opposite order)");
    if (map.entries.size() != (steps != nullptr ? 2 : 1) || map.find("endpoints") != nullptr)
        return mistake(source, "expected one endpoint, such as {file: {path: out.jsonl}}, or the name of an entry of endpoints");
    const config::entry& type = map.entries[steps == map.entries.data() ? 1 : 0];
    embedding::endpoint out{type.key, json_of(*type.value)};
    if (steps == nullptr) return out;
    if (steps->value->what != shape::list) return mistake(source, "steps: must be a list");
    for (const node_ptr& one : steps->value->items) {
        if (one->entries.size() != 1) return mistake(source, "steps: each item must be a map with one key, such as {retry: {}}");
        out.step(embedding::middleware{one->entries[0].key, json_of(*one->entries[0].value)});
    }
    return out;
}

}  // namespace

core::result<written_endpoint> read_endpoint(const endpoint_source& source) {
    config::findings found;
    node_ptr root = config::read_document(source.file_name, source.text, found);
    const bool states_edition = root && root->entries.size() > 1 && config::take_edition_key(root, found);  // a lone key is the type
    if (!root) return errors_in(found);
    node_ptr chosen = source.name.empty() ? root : named_entry(*root, source.name);
    if (!chosen) return mistake(source, "no entry of endpoints is named \"" + source.name + '"');
    const std::string reason = states_edition ? "" : dialect_reason(*root, chosen, source);
    if (!reason.empty()) chosen = translated(chosen, source.side, found);
    if (found.has_errors()) return errors_in(found);
    auto endpoint = endpoint_of(*chosen, source);
    if (!endpoint) return endpoint.error();
    const std::string note = reason.empty() ? "" : source.file_name + ": read in mq-bridge's dialect, because " + reason;
    return written_endpoint{std::move(*endpoint), states_edition, note, lines_of(found, config::severity::warning)};
}

}  // namespace mqb::bindings
