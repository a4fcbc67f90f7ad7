#include "core/expressions/machine.hpp"

#include "core/expressions/date_format.hpp"
#include "core/expressions/string_rules.hpp"

#include <mqb/base/text.hpp>

#include <algorithm>

namespace mqb::core::expressions {

namespace {

bool is_field(op what) noexcept {
    return what == op::field || what == op::metadata || what == op::element || what == op::local || what == op::member || what == op::index;
}

// Two strings of characters or two of bytes.
bool are_strings(const value& a, const value& b) noexcept { return (a.is_text() && b.is_text()) || (a.is_bytes() && b.is_bytes()); }

const char* addition_hint(const value& a, const value& b) noexcept {
    if (a.is_text() || b.is_text()) return "; convert with string(x) or number(x)";
    if (a.is_list()) return "; use concat(a, b) or append(a, x)";
    return a.is_object() ? "; use merge(a, b)" : "";
}

// Fails if one value is a string that looks like a value of the other's type. Their comparison would be false whatever they are.
[[gnu::noinline]] void refuse_unconverted(machine& by, const node& at, const value& a, const value& b) {
    const value &text = a.is_text() ? a : b, &other = a.is_text() ? b : a;
    const char* const conversion = rule_of(at) == string_rule::as_text ? nullptr : missing_conversion(text.view(), other.what);
    if (!conversion) return;
    by.fail(at, "a string is compared with a " + std::string{type_name(other.what)} +
                    ", and these are never equal; convert the string with " + conversion + ", or the other value with string(x)");
}

std::string_view sign_of(op what) noexcept {
    switch (what) {
        case op::add: return "+";
        case op::subtract: return "-";
        case op::multiply: return "*";
        case op::divide: return "/";
        case op::remainder: return "%";
        case op::power: return "^";
        default: return "";
    }
}

}  // namespace

value machine::negate(const node& n) {
    const value v = kid(n, 0);
    if (v.is_null()) return no_value(n, 0);
    if (!v.is_number()) fail(n, "a unary sign needs a number, not a value of type " + std::string{type_name(v.what)});
    const decimal d = number_of(n, v);
    return value::of(n.data == 1 ? d : negated(d));
}

value machine::add_texts(std::string_view first, std::string_view second, kind result) {
    const std::span<char> to = extended<char>(first, second.size());
    std::ranges::copy(second, to.last(second.size()).begin());
    return value::of(std::string_view{to.data(), to.size()}, result);
}

value machine::calculate(const node& n) {
    const value a = kid(n, 0), b = kid(n, 1);
    if (a.is_null()) return no_value(n, 0);
    if (b.is_null()) return no_value(n, 1);
    if (n.what == op::add && are_strings(a, b)) return add_texts(text_of(a), text_of(b), a.is_bytes() ? kind::bytes : kind::text);
    if (!a.is_number() || !b.is_number()) {
        const char* const hint = n.what == op::add ? addition_hint(a, b) : "";
        fail(n, "\"" + std::string{sign_of(n.what)} + "\" does not work with the types " + std::string{type_name(a.what)} + " and " +
                    std::string{type_name(b.what)} + hint);
    }
    const decimal x = number_of(kid_node(n, 0), a), y = number_of(kid_node(n, 1), b);
    std::optional<decimal> r;
    switch (n.what) {
        case op::add: r = sum(x, y); break;
        case op::subtract: r = difference(x, y); break;
        case op::multiply: r = product(x, y); break;
        case op::divide:
        case op::remainder:
            if (y.is_zero()) fail(n, "division by zero");
            r = n.what == op::divide ? quotient(x, y) : remainder(x, y);
            break;
        default: {
            constexpr std::int64_t most = 9999;
            const auto exponent = whole(y);
            if (!exponent || *exponent > most || *exponent < -most) fail(n, "an exponent must be an integer from -9999 to 9999");
            if (x.is_zero() && *exponent < 0) fail(n, "division by zero");
            r = power(x, static_cast<int>(*exponent));
        }
    }
    if (r) return value::of(*r);
    const bool has_long_fraction = std::min(x.exponent, y.exponent) < -10;
    fail(n, "the result needs more than " + std::to_string(decimal::most_digits) + " digits" +
                (has_long_fraction ? "; divide last, or shorten an operand with round(x, 10)" : ""));
}

bool machine::are_equal(const node& at, const value& a, const value& b) {
    if (a.is_number() && b.is_number()) return expressions::compare(number_of(at, a), number_of(at, b)) == 0;
    if ((a.is_text() || a.is_bytes()) && (b.is_text() || b.is_bytes())) {
        spend(at, std::min(a.text.size, b.text.size) / 64);
        return text_of(a) == text_of(b);
    }
    if (a.is_list() && b.is_list()) {
        const deeper inside{*this, at};
        const auto x = elements_of(at, a), y = elements_of(at, b);
        if (x.size() != y.size()) return false;
        spend(at, x.size());
        for (std::size_t i = 0; i < x.size(); ++i)
            if (!are_equal(at, x[i], y[i])) return false;
        return true;
    }
    if (a.is_object() && b.is_object()) {
        const deeper inside{*this, at};
        const auto x = members_of(a), y = members_of(b);
        if (x.size() != y.size()) return false;
        for (std::size_t i = 0; i < x.size(); ++i) {
            spend(at, 1 + x[i].key.size() / 64);
            const std::optional<value> other = x[i].key == y[i].key ? y[i].what : find_member(at, value::of(y), x[i].key);
            if (!other || !are_equal(at, x[i].what, *other)) return false;
        }
        return true;
    }
    if (a.what != b.what) return false;
    switch (a.what) {
        case kind::null: return true;
        case kind::boolean: return a.flag == b.flag;
        case kind::date: return a.flag == b.flag && (!a.flag || order(at, a, b) == 0);
        case kind::range:
            return a.flag == b.flag && are_equal(at, a.items.data[0], b.items.data[0]) && are_equal(at, a.items.data[1], b.items.data[1]);
        default: return false;
    }
}

int machine::order(const node& at, const value& a, const value& b) {
    if (a.is_number() && b.is_number()) return expressions::compare(number_of(at, a), number_of(at, b));
    if (a.what == kind::date && b.what == kind::date) {
        if (!a.flag || !b.flag) fail(at, "an invalid date cannot be compared" + date_fault_note(a.flag ? b.date : a.date));
        if (a.date.time == b.date.time) return (a.date.nanoseconds > b.date.nanoseconds) - (a.date.nanoseconds < b.date.nanoseconds);
        return (a.date.time > b.date.time) - (a.date.time < b.date.time);
    }
    if (are_strings(a, b)) {
        spend(at, std::min(a.text.size, b.text.size) / 64);
        return order_strings(text_of(a), text_of(b), a.is_bytes() ? string_rule::as_text : rule_of(at));
    }
    fail(at, "only two numbers, two strings or two dates can be ordered, not the types " + std::string{type_name(a.what)} + " and " +
                 std::string{type_name(b.what)});
}

// In a filter a field that holds a text is read as a number where it is compared with one that stands in the expression.
value machine::cast(const node& n, std::size_t i, const value& v, bool is_equality) {
    const node& other = kid_node(n, 1 - i);
    if (!is_field(kid_node(n, i).what) || other.what != op::constant || code_.constants[other.data].what != kind::number) return v;
    decimal d;
    spend(n, v.text.size / 64);
    const std::string_view text = base::trim(text_of(v));
    const reading r = read_number(n, text, d);
    if (r == reading::number) return value::of(d);
    if (r == reading::not_a_number && is_equality) return v;
    const node& k = kid_node(n, i);
    fail(k, r == reading::too_long
                ? "the number in \"" + described(k) + "\" has more than " + std::to_string(decimal::most_digits) + " digits"
                : "the string in \"" + described(k) + "\" is not a number");
}

value machine::compare(const node& n) {
    value a = kid(n, 0), b = kid(n, 1);
    const bool is_equality = n.what == op::equal || n.what == op::not_equal;
    if (is_filter()) {
        if (a.is_text() && !b.is_text())
            a = cast(n, 0, a, is_equality);
        else if (b.is_text() && !a.is_text())
            b = cast(n, 1, b, is_equality);
    }
    if (is_equality && a.is_text() != b.is_text() && !a.is_null() && !b.is_null()) refuse_unconverted(*this, n, a, b);
    if (is_equality) return value::of(are_equal(n, a, b) == (n.what == op::equal));
    if (a.is_null() || b.is_null()) {
        (void)no_value(n, a.is_null() ? 0 : 1);
        return value::of(false);
    }
    const int c = order(n, a, b);
    switch (n.what) {
        case op::less: return value::of(c < 0);
        case op::at_most: return value::of(c <= 0);
        case op::greater: return value::of(c > 0);
        default: return value::of(c >= 0);
    }
}

bool machine::is_in_range(const node& n, const value& v, const value& range) {
    const auto ends = range.elements_view();
    const int least = range.flag ? 0 : 1;
    return order(n, v, ends[0]) >= least && order(n, ends[1], v) >= least;
}

bool machine::is_in(const node& n) {
    const value v = kid(n, 0), all = kid(n, 1);
    if (all.is_null()) return (void)no_value(n, 1), false;
    if (all.what == kind::range) {
        if (v.is_null()) return (void)no_value(n, 0), false;
        return is_in_range(n, v, all);
    }
    if (!all.is_list())
        fail(n, "\"in\" needs an array or a range, not a value of type " + std::string{type_name(all.what)} +
                    (all.is_text() ? "; use contains(string, part) to search a string" : ""));
    const auto [position, samples] = find_element(n, all, v);
    if (position) return true;
    const auto is_comparable = [&](const value& e) { return e.what == v.what || (e.is_number() && v.is_number()); };
    if (v.is_null() || std::ranges::any_of(samples, is_comparable) || rule_of(n) == string_rule::as_text) return false;
    // As `cast` does for `==`.
    const bool reads_number = is_filter() && v.is_text() && is_field(kid_node(n, 0).what) && kid_node(n, 1).what == op::constant;
    if (reads_number && std::ranges::any_of(samples, &value::is_number)) {
        decimal number;
        return read_number(n, base::trim(text_of(v)), number) == reading::number && find_element(n, all, value::of(number)).position;
    }
    for (const value& e : samples)
        if (v.is_text() != e.is_text()) refuse_unconverted(*this, n, v, e);
    return false;
}

}  // namespace mqb::core::expressions
