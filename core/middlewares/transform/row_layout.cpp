#include "core/middlewares/transform/row_layout.hpp"

#include "core/expressions/json_text.hpp"
#include "core/middlewares/transform/transform_coercion.hpp"

#include <mqb/base/chunk16.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

namespace mqb::core {

namespace {

constexpr std::size_t row_chunk = sizeof(base::chunk16);
constexpr base::chunk_set whole_row_chunk = 0xffff;
// Zeros after a row. They match no prefix and end every cell, so no loop needs the row's size.
constexpr std::size_t row_padding = 2 * row_chunk;
// "0" becomes false, and "" becomes null.
constexpr std::size_t max_cell_growth = 2;

// The size of the escape or multibyte character at `at`. 0 if a JSON string cannot contain what is there.
[[gnu::noinline]] std::size_t special_character_size(const char* at) noexcept {
    const std::string_view rest{at, row_chunk};
    if (static_cast<unsigned char>(*at) >= 0x80) {
        const base::utf8_sequence sequence = base::first_utf8_sequence(rest);
        return sequence.is_valid ? sequence.size : 0;
    }
    if (*at != '\\') return 0;
    if (at[1] != 'u') return expressions::has_good_escapes(rest.substr(0, 2)) ? 2 : 0;
    std::size_t size = 0;
    return expressions::read_code_point(rest, size) ? size : 0;
}

// Copies the rest of a JSON string with its closing quote. Returns the size without that quote, or npos if the string is invalid.
std::size_t copy_cell(const char* from, char* to) noexcept {
    using base::chunk16;
    for (std::size_t size = 0;;) {
        const chunk16 bytes = chunk16::load(from + size);
        bytes.store(to + size);
        const chunk16 marks = bytes.equal(chunk16::filled('"')) | bytes.equal(chunk16::filled('\\'));
        const base::chunk_set stops = (marks | bytes.control() | bytes).high();
        if (stops == 0) {
            size += row_chunk;
            continue;
        }
        size += static_cast<std::size_t>(base::first_of(stops));
        if (from[size] == '"') return size;
        const bool is_escaped_quote = std::memcmp(from + size, "\\\"", 2) == 0;
        const std::size_t special = is_escaped_quote ? 2 : special_character_size(from + size);
        if (special == 0) return std::string_view::npos;
        chunk16::load(from + size).store(to + size);
        size += special;
    }
}

// How much of a short cell such as 12 or -3.50 is its JSON form. 0 decides nothing.
std::size_t usual_number_size(std::string_view cell, bool allows_fraction) noexcept {
    if (cell.empty() || cell.size() > row_chunk) return 0;
    const base::chunk16 bytes = base::chunk16::load(cell.data());
    const base::chunk_set digits = bytes.at_least('0').high() & ~bytes.at_least('9' + 1).high();
    const unsigned sign = cell.front() == '-' ? 1 : 0;
    if ((digits >> sign & 1) == 0) return 0;
    const base::chunk_set others = ~digits & ~sign & ((1U << cell.size()) - 1);
    const bool has_leading_zero = cell[sign] == '0';
    if (others == 0) return has_leading_zero && cell.size() > 1 ? 0 : cell.size();
    const auto point = static_cast<std::size_t>(base::first_of(others));
    if (!allows_fraction || others != 1U << point || cell[point] != '.' || point + 1 == cell.size()) return 0;
    if (has_leading_zero && point != sign + 1) return 0;
    std::size_t size = cell.size();
    while (size > point + 2 && cell[size - 1] == '0') --size;
    return size;
}

// The same for true and false, without a branch on which of them it is.
std::size_t usual_boolean_size(std::string_view cell) noexcept {
    constexpr const char* words = "true\"false";
    const std::size_t index = cell.size() - 4;
    return index < 2 && std::memcmp(cell.data(), words + 5 * index, 5) == 0 ? cell.size() : 0;
}

[[gnu::noinline]] bool is_among_choices(std::string_view value, const std::vector<std::string>& choices) noexcept {
    return std::ranges::find(choices, value) != choices.end();
}

}  // namespace

void row_layout::add_column(std::string_view prefix, conversion target, std::vector<std::string> choices) {
    column& added = columns_.emplace_back();
    const std::size_t padding = (row_chunk - prefix.size() % row_chunk) % row_chunk;
    added.prefix = prefix;
    added.prefix.append(padding, '\0');
    added.prefix_size = prefix.size();
    added.last_chunk = whole_row_chunk >> padding;
    added.is_converted = target.has_type();
    added.target = target;
    added.choices = std::move(choices);
    changes_rows_ |= added.is_converted;
}

void row_layout::set_ending(std::string_view suffix, std::string_view replacement) {
    suffix_ = suffix;
    new_suffix_ = replacement;
    changes_rows_ |= suffix != replacement;
}

inline bool row_layout::copy_prefix(const column& expected, const char* from, char* to) noexcept {
    for (std::size_t offset = 0;; offset += row_chunk) {
        const base::chunk16 bytes = base::chunk16::load(from + offset);
        const base::chunk_set same = bytes.equal(base::chunk16::load(expected.prefix.data() + offset)).high();
        bytes.store(to + offset);
        if (expected.prefix_size <= offset + row_chunk) return (~same & expected.last_chunk) == 0;
        if (same != whole_row_chunk) return false;
    }
}

inline char* row_layout::convert(std::string_view cell, conversion target, char* to) {
    const bool is_numeric = target.to_integer || target.to_number;
    const std::size_t size = is_numeric ? usual_number_size(cell, target.to_number) : usual_boolean_size(cell);
    if (size == 0) return convert_unusual(cell, target, to);
    base::chunk16::load(cell.data()).store(to);
    return to + size;
}

[[gnu::noinline]] char* row_layout::convert_unusual(std::string_view cell, conversion target, char* to) {
    if (cell.empty() && target.empty_to_null) return std::copy_n("null", 4, to);
    value_.clear();
    const bool is_converted = (target.to_integer && append_integer(value_, cell)) || (target.to_number && append_number(value_, cell)) ||
                              (target.to_boolean && append_truth(value_, cell));
    return is_converted ? std::ranges::copy(value_, to).out : nullptr;
}

std::string_view row_layout::apply(std::string_view row) {
    if (row.empty() || row.size() > max_row_bytes) return {};
    if (const std::size_t padded = row.size() + row_padding; input_.size() < padded) {
        output_.resize(padded + max_cell_growth * columns_.size() + new_suffix_.size());
        input_.resize(padded);
    }
    std::memcpy(input_.data(), row.data(), row.size());
    std::memset(input_.data() + row.size(), 0, row_padding);
    const char* from = input_.data();
    char* to = output_.data();
    for (const column& expected : columns_) {
        if (!copy_prefix(expected, from, to)) return {};
        from += expected.prefix_size;
        to += expected.prefix_size;
        const std::size_t size = copy_cell(from, to);
        if (size == std::string_view::npos) return {};
        char* const value = to - 1;
        to = expected.is_converted ? convert({from, size}, expected.target, value) : to + size + 1;
        if (to == nullptr) return {};
        if (!expected.choices.empty() && !is_among_choices({value, to}, expected.choices)) return {};
        from += size + 1;
    }
    // Plain loops, because the suffix is usually one brace.
    for (const char byte : suffix_)
        if (*from++ != byte) return {};
    if (from != input_.data() + row.size()) return {};
    if (!changes_rows_) return row;
    for (const char byte : new_suffix_) *to++ = byte;
    return {output_.data(), to};
}

}  // namespace mqb::core
