// Functions about the type of a value, and conversions.
#include "core/expressions/functions.hpp"
#include "core/expressions/library/collections.hpp"
#include "core/expressions/machine.hpp"

#include <array>

namespace mqb::core::expressions {

namespace {

[[noreturn]] void no_conversion(const call& c, std::string_view to) {
    const std::string text = c[0].is_text() ? "the string \"" + collections::abbreviated(c.by.text_of(c[0]), 40) + '"'
                                            : "a value of type " + std::string{type_name(c[0].what)};
    c.by.fail(c.at, text + " cannot be converted to a " + std::string{to});
}

value is_numeric(const call& c) {
    decimal d;
    return value::of(c[0].is_number() || (c[0].is_text() && c.by.read_number(c.at, c.by.text_of(c[0]), d) == reading::number));
}

value string(const call& c) {
    if (c[0].is_text()) return c[0];
    return value::of(c.by.memory().copy(c.by.text_form(c.at, c[0])));
}

value number(const call& c) {
    if (c[0].is_number()) return c[0];
    if (c[0].what == kind::boolean) return value::of(decimal::of(c[0].flag ? 1 : 0));
    if (!c[0].is_text()) no_conversion(c, "number");
    decimal d;
    const reading r = c.by.read_number(c.at, c.by.text_of(c[0]), d);
    if (r == reading::too_long)
        c.by.fail(c.at, "the number has more than " + std::to_string(decimal::most_digits) + " digits, or is out of range");
    if (r != reading::number) no_conversion(c, "number");
    return value::of(d);
}

value boolean(const call& c) {
    if (c[0].what == kind::boolean) return c[0];
    if (c[0].is_number()) return value::of(!c.by.number_of(c.at, c[0]).is_zero());
    if (!c[0].is_text()) no_conversion(c, "boolean");
    const std::string_view t = c.by.text_of(c[0]);
    if (t != "true" && t != "false") no_conversion(c, "boolean");
    return value::of(t == "true");
}

value type(const call& c) { return value::of(type_name(c[0].what)); }

value bytes_of_string(const call& c) {
    if (!c[0].is_text() && !c[0].is_bytes()) collections::reject_argument(c, 0, "a string or bytes");
    return value::of(c.by.text_of(c[0]), kind::bytes);
}

template <kind Kind>
value has_kind(const call& c) {
    return value::of(type_name(c[0].what) == type_name(Kind));
}

value is_integer_argument(const call& c) {
    if (!c[0].is_number()) return value::of(false);
    const decimal exact = c.by.number_of(c.at, c[0]);
    const auto truncated = rounded(exact, 0, rounding::to_zero);
    return value::of(truncated && compare(exact, *truncated) == 0);
}

value is_empty_argument(const call& c) { return value::of(collections::is_empty_value(c, c[0])); }

constexpr std::array<function, 13> all = {{{"bytes", 1, 1, false, true, &bytes_of_string},
                                           {"isArray", 1, 1, true, true, &has_kind<kind::list>},
                                           {"isBool", 1, 1, true, true, &has_kind<kind::boolean>},
                                           {"isEmpty", 1, 1, true, true, &is_empty_argument},
                                           {"isInteger", 1, 1, true, true, &is_integer_argument},
                                           {"isNumber", 1, 1, true, true, &has_kind<kind::number>},
                                           {"isObject", 1, 1, true, true, &has_kind<kind::object>},
                                           {"isString", 1, 1, true, true, &has_kind<kind::text>},
                                           {"isNumeric", 1, 1, true, true, &is_numeric},
                                           {"string", 1, 1, true, true, &string},
                                           {"number", 1, 1, false, true, &number},
                                           {"bool", 1, 1, false, true, &boolean},
                                           {"type", 1, 1, true, true, &type}}};

}  // namespace

std::span<const function> functions::of_types() noexcept { return all; }

}  // namespace mqb::core::expressions
