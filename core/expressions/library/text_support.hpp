// Reads the arguments and builds the results of functions that work on text.
//
// Reading a string costs steps in proportion to its length, and results grow in the arena. A function whose work is linear in its
// arguments and its result therefore obeys both limits without accounting of its own.
#pragma once

#include "core/expressions/functions.hpp"
#include "core/expressions/library/builder.hpp"
#include "core/expressions/machine.hpp"

#include <mqb/base/utf8.hpp>

#include <algorithm>

namespace mqb::core::expressions::text_library {

__extension__ using wide_integer = __int128;
using library::builder;
using prepared_data = std::shared_ptr<const void>;
using choice_names = std::span<const std::string_view>;

inline constexpr std::size_t npos = std::string_view::npos;
inline constexpr std::string_view whitespace = " \t\r\n\f\v";

// Quotes the source of that argument alone: its value may be personal data, and another argument may be a key.
[[noreturn]] void reject(const call& c, std::size_t i, std::string_view problem);
[[noreturn]] void reject_type(const call& c, std::size_t i, std::string_view expected);
[[noreturn]] void reject_syntax(const call& c, std::string_view format, std::string_view problem, std::size_t offset);

// These never return a null pointer, and read_text and read_scalar return only UTF-8.
[[nodiscard]] std::string_view read_bytes(const call& c, std::size_t i);
[[nodiscard]] std::string_view read_text(const call& c, std::size_t i, std::string_view if_absent = "");
[[nodiscard]] std::string_view read_nonempty(const call& c, std::size_t i, std::string_view if_absent = "");
// Argument i, or an item inside it, as string() converts it. Null becomes empty; arrays and objects are rejected.
[[nodiscard]] std::string_view read_scalar(const call& c, std::size_t i, const value& item);
[[nodiscard]] std::string_view read_bytes_or_scalar(const call& c, std::size_t i);

[[nodiscard]] decimal read_number(const call& c, std::size_t i);
[[nodiscard]] wide_integer read_integer(const call& c, std::size_t i);
[[nodiscard]] std::size_t read_count(const call& c, std::size_t i, std::size_t if_absent = 0, std::size_t max = npos);
[[nodiscard]] std::span<const value> read_array(const call& c, std::size_t i);
[[nodiscard]] std::span<const member> read_object(const call& c, std::size_t i);

// The index of the argument among the names, or 0 if it is absent.
[[nodiscard]] std::size_t read_choice(const call& c, std::size_t i, choice_names names);
void check_choice(const call_site& site, std::size_t i, choice_names names);
template <std::size_t Index, const auto& Names>
prepared_data prepare_choice(const call_site& site) {
    check_choice(site, Index, Names);
    return nullptr;
}

class text_builder : public builder<char> {
public:
    explicit text_builder(const call& c, std::size_t capacity = 32) : builder(c, capacity) {}

    void append(std::string_view text) { std::copy_n(text.data(), text.size(), extend(text.size()).data()); }
    void append_character(char32_t character);
    void append_copies(std::string_view text, std::size_t count);
    // As a JSON string.
    void append_quoted(std::string_view text);
    [[nodiscard]] std::string_view view() const noexcept { return {items().data(), size()}; }
    [[nodiscard]] value finish() const noexcept { return value::of(view()); }
};

[[nodiscard]] inline value count_value(std::size_t count) noexcept { return value::of(decimal::of(count, 0, false)); }
// An object in which a repeated key has the array of its values.
[[nodiscard]] value object_of_pairs(const call& c, std::span<member> pairs);

// 0 to 35 for digits and ASCII letters, otherwise no_digit.
inline constexpr unsigned no_digit = 36;
[[nodiscard]] constexpr unsigned digit_value(char byte) noexcept {
    if (byte >= '0' && byte <= '9') return static_cast<unsigned>(byte - '0');
    if (byte >= 'a' && byte <= 'z') return static_cast<unsigned>(byte - 'a') + 10;
    if (byte >= 'A' && byte <= 'Z') return static_cast<unsigned>(byte - 'A') + 10;
    return no_digit;
}
// `characters` is a set.
[[nodiscard]] std::string_view strip_start(const call& c, std::string_view text, std::string_view characters);
[[nodiscard]] std::string_view strip_end(const call& c, std::string_view text, std::string_view characters);

// These remove a part from the front of `rest`. take_until also removes the separator, and takes everything if there is none.
bool take_prefix(std::string_view& rest, std::string_view prefix) noexcept;
std::string_view take_bytes(std::string_view& rest, std::size_t max) noexcept;
std::string_view take_until(std::string_view& rest, std::string_view separator) noexcept;
std::string_view take_digits(std::string_view& rest, unsigned base = 10) noexcept;
// Takes the text up to the closing quote, which a backslash escapes. The escapes remain.
[[nodiscard]] std::optional<std::string_view> take_quoted(std::string_view& rest, char quote) noexcept;
// None if the text is not made of digits, or exceeds `max`, which is below 2^58.
[[nodiscard]] std::optional<std::size_t> parse_count(std::string_view digits, std::size_t max, unsigned base = 10) noexcept;

[[nodiscard]] value hex_value(const call& c, std::string_view bytes);
[[nodiscard]] value base64_value(const call& c, std::string_view bytes, bool is_for_url);

}  // namespace mqb::core::expressions::text_library
