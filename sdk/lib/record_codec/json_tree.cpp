#include "json_tree.hpp"

#include "codec.hpp"

#include <simdjson.h>
#include <algorithm>

namespace mqb::schema_registry {

namespace {

namespace ondemand = simdjson::ondemand;

constexpr std::size_t max_kept_bytes = 1 << 20;  // a thread keeps its parser for texts up to this size
constexpr int max_depth = 128;
constexpr std::size_t max_values = 1'000'000;

// simdjson would refuse a decimal beyond the range of a double.
bool is_number(std::string_view text) noexcept {
    const auto take = [&](std::string_view any_of, std::size_t at_most) {
        const std::size_t count = std::min({text.find_first_not_of(any_of), text.size(), at_most});
        text.remove_prefix(count);
        return count != 0;
    };
    const auto digits = [&] { return take("0123456789", text.size()); };
    take("-", 1);
    if (!take("0", 1) && !digits()) return false;
    if (take(".", 1) && !digits()) return false;
    if (!take("eE", 1)) return text.empty();
    take("+-", 1);
    return digits() && text.empty();
}

void read_value(ondemand::value from, sdk::json_value& to, int depth, std::size_t& values) {
    if (depth > max_depth) throw invalid("the JSON is nested deeper than 128 levels");
    if (++values > max_values) throw invalid("the JSON has more than 1000000 values");
    switch (from.type().value()) {
        case ondemand::json_type::array:
            to.kind = sdk::json_kind::array;
            for (auto item : from.get_array()) read_value(item.value(), to.items.emplace_back(), depth + 1, values);
            return;
        case ondemand::json_type::object:
            to.kind = sdk::json_kind::object;
            for (auto field : from.get_object()) {
                sdk::json_member& member = to.members.emplace_back();
                member.name = field.unescaped_key().value();
                read_value(field.value().value(), member.value, depth + 1, values);
            }
            return;
        case ondemand::json_type::number:
            to.kind = sdk::json_kind::number;
            to.text = from.raw_json_token();
            to.text.erase(to.text.find_last_not_of(" \t\r\n") + 1);
            if (!is_number(to.text)) throw simdjson::simdjson_error(simdjson::NUMBER_ERROR);
            return;
        case ondemand::json_type::string:
            to.kind = sdk::json_kind::text;
            to.text = from.get_string().value();
            return;
        case ondemand::json_type::boolean:
            to.kind = sdk::json_kind::boolean;
            to.boolean = from.get_bool().value();
            return;
        default:
            if (const std::string_view token = from.raw_json_token(); token.substr(0, token.find_last_not_of(" \t\r\n") + 1) != "null")
                throw simdjson::simdjson_error(simdjson::N_ATOM_ERROR);
    }
}

}  // namespace

sdk::json_value read_json_tree(std::string_view text) try {
    thread_local ondemand::parser kept;
    ondemand::parser temporary;
    // On Demand reads a scalar as a value only inside a container.
    std::string wrapped;
    wrapped.reserve(text.size() + 2 + simdjson::SIMDJSON_PADDING);
    wrapped.append(1, '[').append(text).append(1, ']');
    ondemand::document document =
        (text.size() > max_kept_bytes ? temporary : kept).iterate(wrapped.data(), wrapped.size(), wrapped.capacity());
    sdk::json_value outer;
    std::size_t values = 0;
    read_value(document.get_value(), outer, 0, values);
    const bool has_more = document.current_location().error() == simdjson::SUCCESS;
    if (outer.items.size() != 1 || has_more) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
    return std::move(outer.items[0]);
} catch (const simdjson::simdjson_error&) { throw invalid("the text is not valid JSON"); }

void append_json_tree(std::string& to, const sdk::json_value& value) {
    switch (value.kind) {
        case sdk::json_kind::null: to += "null"; return;
        case sdk::json_kind::boolean: to += value.boolean ? "true" : "false"; return;
        case sdk::json_kind::number: to += value.text; return;
        case sdk::json_kind::text: sdk::append_json_text(to, value.text); return;
        case sdk::json_kind::array:
            to += '[';
            for (const sdk::json_value& item : value.items) {
                if (&item != value.items.data()) to += ',';
                append_json_tree(to, item);
            }
            to += ']';
            return;
        case sdk::json_kind::object:
            to += '{';
            for (const sdk::json_member& member : value.members) {
                if (&member != value.members.data()) to += ',';
                sdk::append_json_text(to, member.name);
                to += ':';
                append_json_tree(to, member.value);
            }
            to += '}';
    }
}

connect_envelope split_envelope(std::string_view text) try {
    thread_local ondemand::parser kept;
    ondemand::parser temporary;
    const simdjson::padded_string padded(text);
    ondemand::document document = (text.size() > max_kept_bytes ? temporary : kept).iterate(padded);
    connect_envelope envelope;
    std::size_t members = 0;
    for (auto field : document.get_object()) {
        const std::string_view name = field.unescaped_key().value();
        std::string_view json = simdjson::to_json_string(field.value()).value();
        json = json.substr(0, json.find_last_not_of(" \t\r\n") + 1);
        if (name == "schema") envelope.schema = json;
        if (name == "payload") envelope.payload = json;
        ++members;
    }
    const bool has_more = document.current_location().error() == simdjson::SUCCESS;
    if (has_more || members != 2 || envelope.schema.empty() || envelope.payload.empty())
        throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
    return envelope;
} catch (const simdjson::simdjson_error&) {
    throw invalid("connect_schema needs a JSON object with only `schema` and `payload`; set connect_schema on the input too");
}

}  // namespace mqb::schema_registry
