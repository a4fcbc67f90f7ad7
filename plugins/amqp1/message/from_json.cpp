// The direction from JSON to AMQP of json.hpp. A shape is metadata, which any sender can set, so the encodings in it are checked.
#include "encode.hpp"
#include "json.hpp"
#include "scalar.hpp"

#include <mqb/sdk/broker/values.hpp>

#include <bit>
#include <unordered_map>
#include <unordered_set>

namespace mqb::amqp1::codec {

namespace {

// What follows the tag in a part of a shape. Asking a shape for what it does not have gives an empty result.
json::nodes arguments_of(const json::node& shape, std::string_view tag) {
    if (!shape.is_array() || shape.first_child().string() != tag) return {};
    json::nodes arguments = children_of(shape);
    arguments.erase(arguments.begin());
    return arguments;
}

std::unordered_map<std::string_view, json::node> members_of(const json::node& shape) {
    std::unordered_map<std::string_view, json::node> members;
    if (!shape.is_object()) return members;
    for (const json::node& member : shape) members.emplace(member.name, member);
    return members;
}

// Appends the decoded bytes if `read` consumes exactly them.
bool put_checked(std::string& out, std::string_view base64, const auto& read) {
    std::string bytes;
    if (!sdk::broker::decode_base64(base64, bytes)) return false;
    cursor input(bytes);
    try {
        read(input);
    } catch (const malformed&) { return false; }
    if (!input.rest().empty()) return false;
    out += bytes;
    return true;
}

void put_element(std::string& out, const json::node& json, json::node shape, int depth);

void put_json_string(std::string& out, std::string_view text, std::optional<type> hint) {
    const type kind = hint.value_or(type::string);
    const bool is_not_finite = text == "nan" || text == "inf" || text == "-inf";
    const bool is_number = is_signed(kind) || is_unsigned(kind) || (is_floating(kind) && !is_not_finite);
    if (!hint || is_number || !put_exact(out, kind, text)) put_variable(out, type::string, text);
}

void put_json_number(std::string& out, const json::node& json, std::optional<type> hint) {
    const json::machine_number number = machine_number_of(json);
    if (std::holds_alternative<std::monostate>(number)) throw malformed("a number does not fit into 64 bits");
    const auto* const integer = std::get_if<std::int64_t>(&number);
    const auto* const real = std::get_if<double>(&number);
    if (hint && (is_signed(*hint) || is_unsigned(*hint) || is_floating(*hint))) {
        std::string text;
        if (real != nullptr)
            sdk::append_double(text, *real);
        else
            text = integer != nullptr ? std::to_string(*integer) : std::string(json.raw);
        if (put_exact(out, *hint, text)) return;
    }
    if (integer != nullptr)
        put_fixed(out, default_type_of(*integer), *integer);
    else if (real != nullptr)
        put_fixed(out, type::float64, std::bit_cast<std::uint64_t>(*real));
    else
        put_fixed(out, type::uint64, std::get<std::uint64_t>(number));
}

void put_key(std::string& out, std::string_view name, std::string_view type_name) {
    if (type_name == "encoded" && put_checked(out, name, [](cursor& input) { input.next(); })) return;
    const auto kind = type_named(type_name);
    if (!kind || !put_exact(out, *kind, name)) put_variable(out, type::string, name);
}

void put_json_object(std::string& out, const json::node& object, const json::node& shape, int depth) {
    json::nodes parts = arguments_of(shape, "map");
    if (parts.size() != 2) parts = {shape, json::node()};
    auto value_shapes = members_of(parts[0]);
    auto key_types = members_of(parts[1]);
    std::unordered_set<std::string_view> names;
    const std::size_t position = begin_compound(out, type::map);
    for (const json::node& member : object) {
        const std::string_view name = member.name;
        if (!names.insert(name).second) throw malformed("an object has the same key twice");
        put_key(out, name, key_types.empty() ? "" : key_types[name].string());
        put_element(out, member, value_shapes.empty() ? json::node() : value_shapes[name], depth + 1);
    }
    end_compound(out, position, 2 * names.size());
}

// Rewrites the list at `start` as an array, if its elements have one type.
void convert_to_array(std::string& out, std::size_t start) {
    elements items(cursor(std::string_view(out).substr(start)).next());
    const std::size_t count = items.remaining();
    const value first = elements(items).next();
    std::string array;
    const std::size_t position = begin_compound(array, type::array);
    array += first.descriptors;
    put_code(array, first.kind);
    while (items.remaining() > 0) {
        const value item = items.next();
        if (item.kind != first.kind || item.descriptors != first.descriptors) return;
        if (item.code >= first_variable_code) put_big_endian(array, item.content.size(), width_of(item.kind));
        if (item.kind == type::boolean)
            array += static_cast<char>(item.as_boolean());
        else
            array += item.content;
    }
    end_compound(array, position, count);
    out.resize(start);
    out += array;
}

void put_json_array(std::string& out, const json::node& array, const json::node& shape, int depth) {
    if (const auto constructor = arguments_of(shape, "empty"); constructor.size() == 1 && array.size() == 0) {
        const std::size_t position = begin_compound(out, type::array);
        put_checked(out, constructor[0].string(), [](cursor& input) { input.read_constructor(); });
        return end_compound(out, position, 0);
    }
    json::nodes shapes = arguments_of(shape, "array");
    const bool is_array = !shapes.empty();
    if (!is_array) shapes = arguments_of(shape, "list");
    if (shapes.size() != array.size()) shapes.clear();  // the positions no longer correspond

    const std::size_t start = out.size();
    const std::size_t position = begin_compound(out, type::list);
    std::size_t count = 0;
    for (const json::node& item : array) {
        put_element(out, item, count < shapes.size() ? shapes[count] : json::node(), depth + 1);
        ++count;
    }
    end_compound(out, position, count);
    if (is_array && count > 0) convert_to_array(out, start);
}

void put_element(std::string& out, const json::node& json, json::node shape, int depth) {
    if (depth > max_depth) throw malformed(sdk::join("values are nested more than ", max_depth, " levels deep"));
    if (const auto parts = arguments_of(shape, "described"); parts.size() == 2) {
        put_checked(out, parts[0].string(), [](cursor& input) {
            while (!input.rest().empty()) input.read_descriptor();
        });
        shape = parts[1];
    }
    switch (json.kind) {
        case sdk::json_kind::object: return put_json_object(out, json, shape, depth);
        case sdk::json_kind::array: return put_json_array(out, json, shape, depth);
        case sdk::json_kind::text: return put_json_string(out, json.text, type_named(shape.string()));
        case sdk::json_kind::boolean: return put_boolean(out, json.raw == "true");
        case sdk::json_kind::null: return put_code(out, type::null);
        default: return put_json_number(out, json, type_named(shape.string()));
    }
}

}  // namespace

void json_encoder::put(std::string& out, std::string_view json, std::string_view shape) {
    const json::node root = content_.try_read(json);
    if (!root.exists()) throw malformed(content_.fault());
    const std::size_t start = out.size();
    try {
        put_element(out, root, shape_.try_read(shape), 0);
    } catch (const malformed&) {
        out.resize(start);
        throw;
    } catch (const std::bad_alloc&) {
        out.resize(start);
        content_.clear();
        json::rethrow_lack_of_memory(json.size());
    }
    content_.clear();
}

}  // namespace mqb::amqp1::codec
