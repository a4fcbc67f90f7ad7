#include "core/expressions/library/collections.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::core::expressions::collections {

std::span<const value> elements(const call& c, const value& array) {
    const auto items = c.by.elements_of(c.at, array);
    c.by.spend(c.at, items.size());
    return items;
}

std::span<const member> fields(const call& c, const value& object) {
    const auto items = c.by.members_of(object);
    std::size_t key_bytes = 0;
    for (const member& item : items) key_bytes += item.key.size();
    c.by.spend(c.at, items.size() + key_bytes / 32);
    return items;
}

bool is_empty_value(const call& c, const value& item) {
    if (item.is_text() || item.is_bytes()) return item.view().empty();
    if (item.is_list() || item.what == kind::range) return c.by.elements_of(c.at, item).empty();
    if (item.is_object()) return c.by.members_of(item).empty();
    return item.is_null();
}

void reject_argument(const call& c, std::size_t i, std::string_view expected) {
    const std::string actual = c[i].is_null() ? "missing or null" : "of type " + std::string{type_name(c[i].what)};
    c.by.fail(node_at(c, i), '"' + c.by.described(node_at(c, i)) + "\" must be " + std::string{expected} + ", but is " + actual);
}

std::span<const value> array_at(const call& c, std::size_t i) {
    if (!c[i].is_list() && c[i].what != kind::range) reject_argument(c, i, "an array");
    return elements(c, c[i]);
}

std::span<const member> object_at(const call& c, std::size_t i) {
    if (!c[i].is_object()) reject_argument(c, i, "an object");
    return fields(c, c[i]);
}

std::string_view string_at(const call& c, std::size_t i) {
    if (!c[i].is_text()) reject_argument(c, i, "a string");
    c.by.spend(c.at, c[i].text.size / 8);
    return c.by.text_of(c[i]);
}

std::int64_t integer_at(const call& c, std::size_t i) {
    if (!c[i].is_number()) reject_argument(c, i, "an integer");
    const auto integer = whole(c.by.number_of(node_at(c, i), c[i]));
    if (!integer) c.by.fail(node_at(c, i), '"' + c.by.described(node_at(c, i)) + "\" must be an integer of at most 64 bits");
    return *integer;
}

std::string abbreviated(std::string_view text, std::size_t limit) {
    std::string result;
    while (!text.empty()) {
        const base::utf8_sequence character = base::first_utf8_sequence(text);
        if (result.size() + character.size > limit) return result + "…";
        result += character.is_valid ? text.substr(0, character.size) : "?";
        text.remove_prefix(character.size);
    }
    return result;
}

}  // namespace mqb::core::expressions::collections
