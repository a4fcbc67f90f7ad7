#include "host/config/surface/option_tree.hpp"

#include "core/expressions/evaluator.hpp"
#include "host/config/duration.hpp"
#include "host/config/scalar.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::config {

namespace {

boost::json::value json_of_scalar(const node& value, const schema* against) {
    const std::uint32_t types = against ? against->types : 0;
    if (const auto flag = read_bool(value.text); flag && (types == 0 || (types & is_bool) != 0)) return *flag;
    if (const auto number = base::parse_integer<std::int64_t>(value.text); number && (types & (is_integer | is_number)) != 0)
        return *number;
    if (const auto milliseconds = against ? milliseconds_of(value.text, *against) : std::nullopt) return *milliseconds;
    std::string text;
    base::append_as_utf8(value.text, text);
    return boost::json::string(text);
}

}  // namespace

node_ptr scalar_node(std::string text, position at) {
    auto value = std::make_shared<node>();
    value->what = shape::scalar;
    value->at = at;
    value->text = std::move(text);
    return value;
}

node_ptr with_text(const node_ptr& value, std::string text) {
    if (text == value->text) return value;
    auto changed = std::make_shared<node>(*value);
    changed->text = std::move(text);
    changed->files.clear();
    return changed;
}

node_ptr node_of_json(const boost::json::value& value, position at) {
    auto result = std::make_shared<node>();
    result->at = at;
    if (value.is_array()) {
        result->what = shape::list;
        for (const boost::json::value& item : value.get_array()) result->items.push_back(node_of_json(item, at));
    } else if (value.is_object()) {
        result->what = shape::map;
        for (const auto& member : value.get_object()) result->entries.push_back({member.key(), at, node_of_json(member.value(), at)});
    } else if (!value.is_null()) {
        result->what = shape::scalar;
        result->is_quoted = value.is_string();
        result->text = value.is_string() ? std::string{value.get_string()} : boost::json::serialize(value);
    }
    return result;
}

boost::json::value json_of_node(const node& value, const schema* against) {
    if (value.what == shape::null) return nullptr;
    if (value.what == shape::scalar) return json_of_scalar(value, against);
    if (against && against->is_endpoint) return boost::json::object{};
    if (value.what == shape::list) {
        boost::json::array items;
        for (const node_ptr& item : value.items) items.push_back(json_of_node(*item, against ? against->items.get() : nullptr));
        return items;
    }
    boost::json::object members;
    for (const entry& member : value.entries) {
        const property* const option = against ? against->find(member.key) : nullptr;
        const boost::json::value converted = json_of_node(*member.value, option ? &option->what : nullptr);
        members[option ? option->name : member.key] = converted;
        if (!member.written_key.empty()) members.emplace(member.written_key, converted);
    }
    return members;
}

const entry* find_entry(const node& map, std::string_view dotted) noexcept {
    const std::size_t dot = dotted.find('.');
    const entry* const first = map.find(dotted.substr(0, dot));
    return first && dot != std::string_view::npos ? find_entry(*first->value, dotted.substr(dot + 1)) : first;
}

void put_entry(node& map, std::string_view dotted, entry value) {
    if (map.what != shape::map && map.what != shape::null) return;
    map.what = shape::map;
    const std::size_t dot = dotted.find('.');
    const std::string key{dotted.substr(0, dot)};
    auto slot = std::ranges::find(map.entries, key, &entry::key);
    if (slot == map.entries.end()) slot = map.entries.insert(slot, {key, value.at, node_of_json(nullptr, value.at)});
    if (dot == std::string_view::npos) {
        value.key = key;
        *slot = std::move(value);
        return;
    }
    auto inner = std::make_shared<node>(*slot->value);
    put_entry(*inner, dotted.substr(dot + 1), std::move(value));
    slot->value = std::move(inner);
}

void erase_entry(node& map, std::string_view dotted) {
    const std::size_t dot = dotted.find('.');
    const auto slot = std::ranges::find(map.entries, dotted.substr(0, dot), &entry::key);
    if (!find_entry(map, dotted)) return;
    if (dot != std::string_view::npos) {
        auto inner = std::make_shared<node>(*slot->value);
        erase_entry(*inner, dotted.substr(dot + 1));
        slot->value = inner;
        if (!inner->entries.empty()) return;
    }
    map.entries.erase(slot);
}

core::result<boost::json::value> evaluate_on(const core::expressions::program& expression, const std::string& json) {
    thread_local core::expressions::evaluator evaluator;
    const core::buffer payload{reinterpret_cast<const std::uint8_t*>(json.data()), json.size(), nullptr};
    const auto fault = [&](const std::string& text) { return core::failure{core::status::bad_config, expression.source() + ": " + text}; };
    if (expression.meant_for() == core::expressions::purpose::filter) {
        const auto holds = evaluator.holds(expression, payload, {});
        if (!holds) return fault(holds.error().text);
        return boost::json::value(*holds);
    }
    const auto text = evaluator.json(expression, payload, {});
    if (!text) return fault(text.error().text);
    boost::system::error_code invalid;
    boost::json::value value = boost::json::parse(*text, invalid);
    if (invalid) return fault(invalid.message());
    return value;
}

}  // namespace mqb::config
