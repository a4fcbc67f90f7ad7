// Functions that search, fold, cut and combine arrays.
#include "core/expressions/failure_context.hpp"
#include "core/expressions/json_text.hpp"
#include "core/expressions/library/collections.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::core::expressions::collections {

namespace {

// The elements of the first argument, or none if it is null, and then `count` elements for the caller to fill.
std::span<value> extended_subject(const call& c, std::size_t count) {
    if (!c[0].is_null() && !c[0].is_list() && c[0].what != kind::range) reject_argument(c, 0, "an array");
    const auto items = c[0].is_null() ? std::span<const value>{} : c.by.elements_of(c.at, c[0]);
    const std::span<value> result = c.by.extended(items, count);
    if (result.data() != items.data()) c.by.spend(c.at, items.size());
    return result;
}

}  // namespace

value concatenate(const call& c) {
    const auto parts = c.by.memory().array<std::span<const value>>(c.size() - 1);
    std::size_t added = 0;
    for (std::size_t i = 0; i < parts.size(); ++i) {
        parts[i] = array_at(c, i + 1);
        added += parts[i].size();
    }
    const std::span<value> result = extended_subject(c, added);
    auto next = result.last(added).begin();
    for (const auto part : parts) next = std::ranges::copy(part, next).out;
    return array_value(result);
}

namespace {

// For functions that do not visit every element.
std::span<const value> uncharged_subject(const call& c) { return c.by.elements_of(node_at(c, 0), c[0]); }

value append_elements(const call& c) {
    const auto added = c.arguments.subspan(1);
    const std::span<value> result = extended_subject(c, added.size());
    std::ranges::copy(added, result.last(added.size()).begin());
    return array_value(result);
}

value wrap_in_array(const call& c) {
    if (c[0].is_list()) return c[0];
    if (c[0].what == kind::range) return array_value(elements(c, c[0]));
    builder<value> result{c, 1};
    if (!c[0].is_null()) result.push(c[0]);
    return array_value(result.items());
}

value first_element(const call& c) {
    const auto items = uncharged_subject(c);
    return items.empty() ? value{} : items.front();
}

value last_element(const call& c) {
    const auto items = uncharged_subject(c);
    return items.empty() ? value{} : items.back();
}

std::optional<std::size_t> first_match(const call& c, std::span<const value> items) {
    for (std::size_t i = 0; i < items.size(); ++i)
        if (c.by.satisfies(node_at(c, 1), {items[i], index_value(i)})) return i;
    return std::nullopt;
}

value find_element(const call& c) {
    const auto items = uncharged_subject(c);
    const auto position = first_match(c, items);
    return position ? items[*position] : value{};
}

value find_element_index(const call& c) {
    const auto position = first_match(c, uncharged_subject(c));
    return position ? index_value(*position) : value::of(decimal::of(-1));
}

value partition_elements(const call& c) {
    const auto items = array_at(c, 0);
    builder<value> matches{c, items.size()};
    builder<value> others{c, items.size()};
    for (std::size_t i = 0; i < items.size(); ++i) {
        builder<value>& target = c.by.satisfies(node_at(c, 1), {items[i], index_value(i)}) ? matches : others;
        target.push(items[i]);
    }
    builder<value> result{c, 2};
    result.push(array_value(matches.items()));
    result.push(array_value(others.items()));
    return array_value(result.items());
}

value reduce_elements(const call& c) {
    if (c[0].is_null() && c.by.is_filter()) return {};
    const auto items = array_at(c, 0);
    value accumulator = c[1];
    for (std::size_t i = 0; i < items.size(); ++i) accumulator = c.by.apply(node_at(c, 2), {accumulator, items[i], index_value(i)});
    return accumulator;
}

value sum_by(const call& c) {
    const auto items = array_at(c, 0);
    const node& body = node_at(c, 1);
    decimal total;
    for (std::size_t i = 0; i < items.size(); ++i) {
        const value term = c.by.apply(body, {items[i], index_value(i)});
        if (term.is_null() && c.by.is_filter()) return {};
        if (!term.is_number())
            fail_in_closure(body, index_value(i),
                            '"' + c.by.described(body) + "\" must be a number, but is of type " + std::string{type_name(term.what)});
        const auto next_total = sum(total, c.by.number_of(body, term));
        if (!next_total) c.by.fail(c.at, "the result needs more than " + std::to_string(decimal::most_digits) + " digits");
        total = *next_total;
    }
    return value::of(total);
}

value zip_arrays(const call& c) {
    const auto columns = c.by.memory().array<std::span<const value>>(c.size());
    std::size_t length = 0;
    for (std::size_t i = 0; i < c.size(); ++i) {
        columns[i] = array_at(c, i);
        length = std::max(length, columns[i].size());
    }
    builder<value> rows{c, length};
    for (std::size_t i = 0; i < length; ++i) {
        builder<value> row{c, columns.size()};
        for (const auto column : columns) row.push(i < column.size() ? column[i] : value{});
        rows.push(array_value(row.items()));
    }
    return array_value(rows.items());
}

value chunk_elements(const call& c) {
    auto rest = array_at(c, 0);
    const std::int64_t requested = integer_at(c, 1);
    if (requested < 1) c.by.fail(node_at(c, 1), "the size of a chunk must be at least 1");
    const auto size = static_cast<std::size_t>(requested);
    builder<value> chunks{c, rest.size() / size + 1};
    while (!rest.empty()) {
        const std::size_t length = std::min(size, rest.size());
        chunks.push(array_value(rest.first(length)));
        rest = rest.subspan(length);
    }
    return array_value(chunks.items());
}

value reverse_sequence(const call& c) {
    if (!c[0].is_text() && !c[0].is_bytes()) {
        const auto items = array_at(c, 0);
        const auto result = c.by.memory().array<value>(items.size());
        std::reverse_copy(items.begin(), items.end(), result.begin());
        return array_value(result);
    }
    const std::string_view source = c.by.text_of(c[0]);
    c.by.spend(c.at, source.size() / 8);
    const auto result = c.by.memory().array<char>(source.size());
    if (c[0].is_bytes()) {
        std::reverse_copy(source.begin(), source.end(), result.begin());
        return value::of(std::string_view{result.data(), result.size()}, kind::bytes);
    }
    for (std::size_t end = 0; end < source.size();) {
        const std::size_t start = end;
        (void)next_character(source, end);
        source.copy(result.data() + source.size() - end, end - start, start);
    }
    return value::of(std::string_view{result.data(), result.size()});
}

// The start and the length that the arguments of `slice` select in a sequence of this length.
std::pair<std::size_t, std::size_t> slice_extent(const call& c, std::int64_t length) {
    const auto bound = [&](std::size_t i) {
        const std::int64_t position = i < c.size() ? integer_at(c, i) : length;
        return static_cast<std::size_t>(std::clamp<std::int64_t>(position < 0 ? position + length : position, 0, length));
    };
    const std::size_t start = bound(1);
    return {start, std::max(start, bound(2)) - start};
}

value slice_sequence(const call& c) {
    if (c[0].is_bytes()) {
        const auto [start, length] = slice_extent(c, std::ssize(c[0].view()));
        return value::of(c[0].view().substr(start, length), kind::bytes);
    }
    if (!c[0].is_text()) {
        const auto items = uncharged_subject(c);
        const auto [start, length] = slice_extent(c, std::ssize(items));
        return array_value(items.subspan(start, length));
    }
    const std::string_view source = string_at(c, 0);
    const auto [start, length] = slice_extent(c, static_cast<std::int64_t>(base::count_characters(source)));
    std::size_t begin = 0;
    for (std::size_t i = 0; i < start; ++i) (void)next_character(source, begin);
    std::size_t end = begin;
    for (std::size_t i = 0; i < length; ++i) (void)next_character(source, end);
    return value::of(source.substr(begin, end - begin));
}

value integer_range(const call& c) {
    const std::int64_t start = c.size() == 1 ? 0 : integer_at(c, 0);
    const std::int64_t end = integer_at(c, c.size() == 1 ? 0 : 1);
    const std::int64_t stride = c.size() == 3 ? integer_at(c, 2) : 1;
    if (stride == 0) c.by.fail(node_at(c, 2), "the step of a range must not be 0");
    if (stride > 0 ? start >= end : start <= end) return array_value({});
    // Unsigned arithmetic, because the span of two 64-bit integers may not fit in one.
    const auto width = static_cast<std::uint64_t>(std::max(start, end)) - static_cast<std::uint64_t>(std::min(start, end));
    const auto increment = static_cast<std::uint64_t>(stride);
    const auto result = c.by.memory().array<value>((width - 1) / (stride > 0 ? increment : -increment) + 1);
    c.by.spend(c.at, result.size());
    for (std::size_t i = 0; i < result.size(); ++i)
        result[i] = value::of(decimal::of(static_cast<std::int64_t>(static_cast<std::uint64_t>(start) + i * increment)));
    return array_value(result);
}

void add_leaves(const call& c, std::span<const value> items, builder<value>& leaves) {
    const machine::deeper level{c.by, c.at};
    for (const value& item : items) {
        if (item.is_list()) {
            add_leaves(c, elements(c, item), leaves);
        } else {
            leaves.push(item);
        }
    }
}

value flatten_deep(const call& c) {
    builder<value> leaves{c, 0};
    add_leaves(c, array_at(c, 0), leaves);
    return array_value(leaves.items());
}

constexpr function array_table[] = {
    {"append", 2, variadic, true, true, &append_elements},
    {"array", 1, 1, true, true, &wrap_in_array},
    {"chunk", 2, 2, false, true, &chunk_elements},
    {"concat", 2, variadic, false, true, &concatenate},
    {"find", 2, 2, false, true, &find_element, nullptr, {1}},
    {"findIndex", 2, 2, false, true, &find_element_index, nullptr, {1}},
    {"first", 1, 1, false, true, &first_element},
    {"flattenDeep", 1, 1, false, true, &flatten_deep},
    {"last", 1, 1, false, true, &last_element},
    {"partition", 2, 2, false, true, &partition_elements, nullptr, {1}},
    {"range", 1, 3, false, true, &integer_range},
    {"reduce", 3, 3, true, true, &reduce_elements, nullptr, {.position = 2, .min_parameters = 2, .max_parameters = 3}},
    {"reverse", 1, 1, false, true, &reverse_sequence},
    {"slice", 2, 3, false, true, &slice_sequence},
    {"sumBy", 2, 2, false, true, &sum_by, nullptr, {1}},
    {"zip", 2, variadic, false, true, &zip_arrays},
};

}  // namespace

std::span<const function> array_functions() noexcept { return array_table; }

}  // namespace mqb::core::expressions::collections
