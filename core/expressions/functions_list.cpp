// Functions about lists and objects: len contains flatten merge mergeDeep keys values.
#include "core/expressions/functions.hpp"
#include "core/expressions/library/collections.hpp"
#include "core/expressions/machine.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <array>

namespace mqb::core::expressions {

namespace {

[[noreturn]] void wrong_type(const call& c, const value& v, const char* wanted) {
    c.by.fail(c.at, "\"" + c.by.described(c.at) + "\" takes " + wanted + ", not a value of type " + std::string{type_name(v.what)});
}

value number(std::size_t n) { return value::of(decimal::of(static_cast<std::int64_t>(n))); }

value len(const call& c) {
    if (c[0].is_text()) {
        const std::string_view text = c.by.text_of(c[0]);
        c.by.spend(c.at, text.size() / 16);
        return number(base::count_characters(text));
    }
    if (c[0].is_bytes()) return number(c[0].text.size);
    if (c[0].is_object()) return number(c.by.members_of(c[0]).size());
    if (!c[0].is_list() && c[0].what != kind::range) wrong_type(c, c[0], "a string, an array or an object");
    return number(c.by.elements_of(c.at, c[0]).size());
}

value contains(const call& c) {
    if (c[0].is_null()) {
        if (c.by.is_filter()) return {};
        c.by.fail(c.at, "the first argument of \"contains\" is missing or null");
    }
    if (c[0].is_text()) {
        if (!c[1].is_text()) wrong_type(c, c[1], "a string to search for in a string");
        const std::string_view text = c.by.text_of(c[0]), part = c.by.text_of(c[1]);
        c.by.spend(c.at, (text.size() + part.size()) / 16);
        return value::of(place_of(part, text) != std::string_view::npos);
    }
    if (!c[0].is_list() && c[0].what != kind::range) wrong_type(c, c[0], "an array or a string");
    return value::of(c.by.find_element(c.at, c[0], c[1]).position.has_value());
}

value flatten(const call& c) {
    const auto all = c.by.elements_of(c.at, c[0]);
    // What is in the place of each: a list that was taken apart, or the one element itself.
    const std::span<std::span<const value>> parts = c.by.memory().array<std::span<const value>>(all.size());
    std::size_t total = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
        parts[i] = all[i].is_list() ? c.by.elements_of(c.at, all[i]) : all.subspan(i, 1);
        c.by.spend(c.at, parts[i].size());
        total += parts[i].size();
    }
    const std::span<value> out = c.by.memory().array<value>(total);
    auto to = out.begin();
    for (const auto part : parts) to = std::ranges::copy(part, to).out;
    return value::of(std::span<const value>{out});
}

// What is merged: the elements of the one argument that is a list, or the arguments.
std::span<const value> merged(const call& c) { return c.size() == 1 && c[0].is_list() ? collections::elements(c, c[0]) : c.arguments; }

std::span<const member> members(const call& c, const value& v) {
    if (!v.is_object()) wrong_type(c, v, "objects");
    return collections::fields(c, v);
}

// The usual merge($root, {…}) needs no index.
value merge_few(const call& c) {
    const auto base = members(c, c[0]);
    const auto additions = members(c, c[1]);
    collections::builder<member> result{c, base.size() + additions.size()};
    for (const member& item : base) result.push(item);
    const std::span<member> existing = result.items();
    for (const member& item : additions) {
        const auto match = std::ranges::find(existing, item.key, &member::key);
        if (match == existing.end()) {
            result.push(item);
        } else {
            match->what = item.what;
        }
    }
    return collections::object_value(result.items());
}

// A key keeps the place where it came first, with what came last. If `is_deep`, objects that follow each other under a key are merged.
value merge_objects(const call& c, std::span<const value> objects, bool is_deep) {
    const machine::deeper inside{c.by, c.at};
    collections::builder<std::span<const member>> parts{c, objects.size()};
    std::size_t total = 0;
    for (const value& object : objects) {
        parts.push(members(c, object));
        total += parts.items().back().size();
    }
    collections::builder<member> result{c, total};
    for (const auto part : parts.items()) std::ranges::copy(part, result.extend(part.size()).begin());
    const std::span<member> fields = result.items();
    const auto entries = c.by.memory().array<hash_index::entry>(total);
    for (std::size_t i = 0; i < total; ++i) entries[i] = hash_index::entry_of(hash_of_text(fields[i].key), i);
    const hash_index index{entries};

    const auto is_repeat = c.by.memory().array<bool>(total);
    std::ranges::fill(is_repeat, false);
    collections::builder<value> latest{c};  // the last value of a key, or its last run of objects
    std::size_t count = 0;
    for (std::size_t i = 0; i < total; ++i) {
        if (is_repeat[i]) continue;
        latest.clear();
        for (const std::uint32_t position : index.candidates(hash_of_text(fields[i].key))) {
            c.by.spend(c.at, 1);
            if (position < i || fields[position].key != fields[i].key) continue;
            is_repeat[position] = true;
            const value& next = fields[position].what;
            if (!is_deep || !next.is_object() || (latest.size() != 0 && !latest.items().back().is_object())) latest.clear();
            latest.push(next);
        }
        fields[count++] = {fields[i].key, latest.size() == 1 ? latest.items().front() : merge_objects(c, latest.items(), is_deep)};
    }
    return collections::object_value(fields.first(count));
}

value merge(const call& c) {
    constexpr std::size_t max_linear_keys = 16;
    if (c.size() == 2 && c[1].what == kind::object && c[1].entries.size <= max_linear_keys) return merge_few(c);
    return merge_objects(c, merged(c), false);
}

value merge_deep(const call& c) { return merge_objects(c, merged(c), true); }

value keys(const call& c) {
    const auto all = members(c, c[0]);
    const std::span<value> out = c.by.memory().array<value>(all.size());
    std::ranges::transform(all, out.begin(), [](const member& m) { return value::of(m.key); });
    return value::of(std::span<const value>{out});
}

value values(const call& c) {
    const auto all = members(c, c[0]);
    const std::span<value> out = c.by.memory().array<value>(all.size());
    std::ranges::transform(all, out.begin(), &member::what);
    return value::of(std::span<const value>{out});
}

constexpr std::uint8_t any = UINT8_MAX;
constexpr std::array<function, 7> all = {{{"len", 1, 1, false, true, &len},
                                          {"contains", 2, 2, true, true, &contains},
                                          {"flatten", 1, 1, false, true, &flatten},
                                          {"merge", 1, any, false, true, &merge},
                                          {"mergeDeep", 1, any, false, true, &merge_deep},
                                          {"keys", 1, 1, false, true, &keys},
                                          {"values", 1, 1, false, true, &values}}};

}  // namespace

std::span<const function> functions::of_lists() noexcept { return all; }

}  // namespace mqb::core::expressions
