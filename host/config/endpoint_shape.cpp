#include "host/config/endpoint_shape.hpp"

#include "host/config/equivalents.hpp"
#include "host/config/expression_file.hpp"
#include "host/config/near_match.hpp"
#include "host/config/step_keys.hpp"
#include "host/config/step_lists.hpp"

#include <algorithm>
#include <array>
#include <format>
#include <map>

namespace mqb::config {

namespace {

constexpr std::string_view retired_list_key = "middlewares";

// custom: {name: pulsar, config: {…}} says the same as pulsar: {…}.
void resolve_custom(typed_config& what, findings& to) {
    const node_ptr value = what.config;
    what.type.clear();
    if (!value || value->what != shape::map) return to.error(what.at, what.path, "takes a map with name and config");
    static const std::array<std::string, 2> known{"name", "config"};
    for (const entry& e : value->entries)
        if (e.key != known[0] && e.key != known[1]) to.error(e.at, joined(what.path, e.key), "unknown key" + did_you_mean(e.key, known));
    const entry* name = value->find(known[0]);
    if (!name || name->value->what != shape::scalar || name->value->text.empty())
        return to.error(name ? name->at : what.at, what.path + ".name", name ? "must be a string" : "missing");
    const entry* config = value->find(known[1]);
    what.type = name->value->text;
    what.config = config ? config->value : nullptr;
    if (config) what.path += ".config";
}

typed_config read_typed(const entry& from, const std::string& path, findings& to) {
    typed_config out{from.key, from.at, from.value, joined(path, from.key)};
    if (out.config->what == shape::null) out.config = nullptr;
    if (out.type == "custom") resolve_custom(out, to);
    return out;
}

bool is_index(const std::string& key) {
    return !key.empty() && key.size() <= 4 && key.find_first_not_of("0123456789") == std::string::npos;
}

// A list, or a map whose keys are its numbers.
std::vector<node_ptr> items_of(const entry& list, const std::string& path, findings& to) {
    if (list.value->what == shape::null || list.value->what == shape::list) return flattened_steps(*list.value);
    std::map<unsigned long, node_ptr> numbered;
    if (list.value->what == shape::map)
        for (const entry& e : list.value->entries)
            if (is_index(e.key)) numbered.emplace(std::stoul(e.key), e.value);
    if (numbered.empty() || numbered.size() != list.value->entries.size()) {
        to.error(list.at, path, list.value->what == shape::map ? "must be a list; start each step with \"- \"" : "must be a list",
                 finding_code::wrong_shape);
        return {};
    }
    std::vector<node_ptr> out;
    for (auto& [number, value] : numbered) out.push_back(std::move(value));
    return out;
}

// Without another key that names a type, `steps` is the type: a plugin may have that name.
const entry* steps_of(const node& endpoint) {
    const auto names_type = [](const entry& member) { return member.key != retired_list_key && member.key != "steps"; };
    return std::ranges::any_of(endpoint.entries, names_type) ? endpoint.find("steps") : nullptr;
}

void too_many_types(const entry& first, const entry& other, const endpoint_shape& out, findings& to) {
    static const std::array<std::string, 1> known{"steps"};
    const std::string hint = key_hint(other.key, known);
    if (!hint.empty()) return to.error(other.at, joined(out.path, other.key), "unknown key" + hint, finding_code::wrong_shape);
    to.error(other.at, out.path,
             "two endpoint types, \"" + first.key + "\" and \"" + other.key +
                 "\": an endpoint has one type and, optionally, \"steps\"; if one is an option, indent it under the type",
             finding_code::wrong_shape);
}

}  // namespace

std::vector<typed_config> read_middlewares(const entry& list, const std::string& owner, findings& to) {
    const std::string path = joined(owner, list.key);
    const std::vector<node_ptr> items = items_of(list, path, to);
    if (list.key == retired_list_key) to.retired(list.at, path, R"(is a retired name; write "steps", with the entries in reverse order)");
    std::vector<typed_config> middlewares;
    for (std::size_t i = 0; i < items.size(); ++i) {
        const node& item = *items[i];
        const std::string item_path = path + '[' + std::to_string(i) + ']';
        const entry* const type = type_of_step(item, item_path, to);
        const bool is_unknown_list = type != nullptr && type->key == "ref";
        if (is_unknown_list)
            to.error(type->value->at, joined(item_path, type->key),
                     std::format(R"(there is no "{}" under "step_lists"; define it, or also name the file that does)", type->value->text));
        if (!type || is_unknown_list) {
            middlewares.push_back({{}, item.at, nullptr, item_path});
        } else {
            middlewares.push_back(read_typed(*type, item_path, to));
            middlewares.back().keys = read_step_keys(item, item_path, to);
        }
        middlewares.back().place = item_path;
    }
    for (typed_config& step : middlewares) inline_expression_file(step, to);
    if (list.key != retired_list_key) std::ranges::reverse(middlewares);
    return middlewares;
}

endpoint_shape read_endpoint(const node& value, position key_at, std::string path, findings& to) {
    endpoint_shape out;
    out.path = std::move(path);
    out.what.at = key_at;
    out.what.path = out.path;
    const bool is_null_text = value.what == shape::scalar && value.text == "null";
    if (value.what == shape::null || is_null_text || (value.what == shape::map && value.entries.empty())) {
        out.what.type = "null";
        out.is_empty = true;
        out.is_omitted = value.is_omitted || value.what == shape::map;
        return out;
    }
    if (value.what == shape::list) {
        to.error(value.at, out.path,
                 R"(an endpoint must be a map, not a list; put several outputs under "fanout", and several inputs under )"
                 R"("fanin: {endpoints: {NAME: {TYPE: …}, …}}")",
                 finding_code::wrong_shape);
        return out;
    }
    if (value.what != shape::map) {
        to.error(value.at, out.path, "an endpoint must be a map such as \"TYPE: {…}\", or null", finding_code::wrong_shape);
        return out;
    }
    const entry* const steps = steps_of(value);
    std::vector<const entry*> types;
    for (const entry& e : value.entries) {
        if (e.key == retired_list_key || &e == steps)
            out.middlewares = read_middlewares(e, out.path, to);
        else
            types.push_back(&e);
    }
    if (types.empty()) {
        to.error(key_at, out.path, "has steps but no endpoint type", finding_code::wrong_shape);
    } else if (const entry* const name = value.find("ref"); name != nullptr && types.size() > 1) {
        out.what = read_typed(*name, out.path, to);
        const auto options = std::make_shared<node>(value);
        std::erase_if(options->entries, [](const entry& e) { return e.key == "ref" || e.key == "steps" || e.key == retired_list_key; });
        out.further_options = options;
    } else {
        out.what = read_typed(*types.front(), out.path, to);
        for (const entry* const other : std::span{types}.subspan(1)) too_many_types(*types.front(), *other, out, to);
    }
    return out;
}

}  // namespace mqb::config
