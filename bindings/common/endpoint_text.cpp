#include "bindings/common/endpoint_text.hpp"

#include "host/config/document.hpp"
#include "host/config/route_file.hpp"
#include "host/config/scalar.hpp"

#include <algorithm>
#include <optional>

namespace mqb::bindings {

namespace {

using config::node;
using config::shape;

// The route reader gets the same tree from this as from the original.
std::string json_of(const node& value) {
    if (value.what == shape::null) return "null";
    if (value.what == shape::scalar) {
        const bool is_literal = config::is_json_number(value.text) || value.text == "true" || value.text == "false";
        return is_literal && !value.is_quoted ? value.text : config::json_string(value.text);
    }
    std::string inside;
    for (const config::node_ptr& item : value.items) inside += (inside.empty() ? "" : ",") + json_of(*item);
    for (const config::entry& one : value.entries)
        inside += (inside.empty() ? "" : ",") + config::json_string(one.key) + ':' + json_of(*one.value);
    return value.what == shape::list ? '[' + inside + ']' : '{' + inside + '}';
}

const node* select(const node& root, const std::string& name) {
    if (name.empty()) return &root;
    for (const char* section : {"endpoints", "publishers", "consumers"})
        if (const config::entry* all = root.find(section); all != nullptr && all->value->find(name) != nullptr)
            return all->value->find(name)->value.get();
    return nullptr;
}

}  // namespace

core::result<written_endpoint> read_endpoint(const std::string& text, const std::string& file_name, const std::string& name,
                                             int default_edition) {
    const auto mistake = [&](const std::string& what) { return core::failure{core::status::bad_config, file_name + ": " + what}; };
    config::findings found;
    config::node_ptr root = config::read_document(file_name, text, found);
    const bool may_have_edition = root && root->entries.size() > 1;  // a lone key is the type
    const int edition = may_have_edition ? config::take_edition(root, found, default_edition) : default_edition;
    if (!root) return core::failure{core::status::bad_config, found.sorted().front().line()};
    const node* const chosen = select(*root, name);
    if (chosen == nullptr) return mistake("no entry of endpoints is named \"" + name + '"');
    const bool has_steps = chosen->entries.size() > 1 && chosen->find("middlewares") == nullptr;
    const config::entry* const middlewares = chosen->find(has_steps ? "steps" : "middlewares");
    if (!has_steps && chosen->entries.size() > 2 && chosen->find("steps") != nullptr)
        return mistake("steps: cannot be combined with middlewares on the same endpoint");
    if (chosen->entries.size() != (middlewares != nullptr ? 2 : 1) || chosen->find("endpoints") != nullptr)
        return mistake("expected one endpoint, such as {file: {path: out.jsonl}}, or the name of an entry of endpoints");
    const config::entry& type = chosen->entries[middlewares == chosen->entries.data() ? 1 : 0];
    embedding::endpoint out{type.key, json_of(*type.value)};
    if (middlewares == nullptr) return written_endpoint{out, edition};
    if (middlewares->value->what != shape::list) return mistake(middlewares->key + ": must be a list");
    std::vector<config::node_ptr> items = middlewares->value->items;
    if (has_steps && edition == 1) std::ranges::reverse(items);
    for (const config::node_ptr& one : items) {
        if (one->entries.size() != 1) return mistake(middlewares->key + ": each item must be a map with one key, such as {retry: {}}");
        const embedding::middleware item{one->entries[0].key, json_of(*one->entries[0].value)};
        if (has_steps && edition >= 2)
            out.step(item);
        else
            out.with(item);
    }
    return written_endpoint{out, edition};
}

}  // namespace mqb::bindings
