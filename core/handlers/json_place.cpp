#include "core/handlers/json_place.hpp"

#include "core/expressions/json_text.hpp"
#include "core/json_pointer.hpp"

#include <charconv>

namespace mqb::core {

namespace {

std::string named(const std::string& pointer) { return pointer.empty() ? std::string{"the payload"} : '"' + pointer + '"'; }

std::string_view plainly(const expressions::value& v) noexcept {
    if (v.is_null()) return "null";
    if (v.is_number()) return "a number";
    if (v.is_text()) return "a string";
    if (v.is_list()) return "an array";
    if (v.is_object()) return "an object";
    return "a boolean";
}

}  // namespace

void json_place::fail(const std::string& text) const { throw json_mistake{named(pointer_) + ' ' + text}; }

void json_place::fail_as(std::string_view wanted) const {
    fail("is " + std::string{plainly(of_.at(at_))} + ", not " + std::string{wanted});
}

void json_place::fail_without(std::string_view key) const {
    must_be_object();
    throw json_mistake{named(below(key)) + " is missing"};
}

std::string json_place::below(std::string_view key) const { return pointer_ + pointer_step(key); }

bool json_place::boolean() const {
    const expressions::value v = of_.at(at_);
    if (v.what != expressions::kind::boolean) fail_as("a boolean");
    return v.flag;
}

std::string_view json_place::number(std::string_view wanted) const {
    if (!of_.at(at_).is_number()) fail_as(wanted);
    return of_.raw(at_);
}

template <class Real>
Real json_place::real_as() const {
    const std::string_view text = number("a number");
    Real out{};
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    // Where it is too small it is 0, which no caller takes for something else.
    if (error == std::errc::result_out_of_range) {
        const bool is_small = text.find("e-") != std::string_view::npos || text.find("E-") != std::string_view::npos;
        if (is_small || text.starts_with("0.") || text.starts_with("-0.")) return Real{0};
        fail("is " + std::string{text} + ", which is out of range");
    }
    return out;
}

double json_place::real() const { return real_as<double>(); }
float json_place::short_real() const { return real_as<float>(); }

std::int64_t json_place::integer(std::int64_t least, std::int64_t most) const {
    const std::string_view text = number("an integer");
    std::int64_t out = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    if (end != text.data() + text.size()) fail("is " + std::string{text} + ", not an integer");
    if (error != std::errc{} || out < least || out > most)
        fail("is " + std::string{text} + ", which is outside the range " + std::to_string(least) + " to " + std::to_string(most));
    return out;
}

std::uint64_t json_place::natural(std::uint64_t most) const {
    const std::string_view text = number("an integer");
    const std::string_view digits = text.substr(text.starts_with('-') ? 1 : 0);
    std::uint64_t out = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), out);
    if (end != digits.data() + digits.size()) fail("is " + std::string{text} + ", not an integer");
    const bool is_negative = digits.size() != text.size() && out != 0;
    if (error != std::errc{} || is_negative || out > most)
        fail("is " + std::string{text} + ", which is outside the range 0 to " + std::to_string(most));
    return out;
}

std::string json_place::text() const {
    const expressions::value v = of_.at(at_);
    if (!v.is_text()) fail_as("a string");
    if (v.what != expressions::kind::raw_text) return std::string{v.view()};
    std::string out(v.view().size(), '\0');
    out.resize(expressions::unescape(v.view(), out.data()));
    return out;
}

void json_place::must_be_object() const {
    if (!of_.is_object(at_)) fail_as("an object");
}

std::optional<json_place> json_place::member(std::string_view key) const {
    must_be_object();
    const std::uint32_t found = of_.place_of_member(at_, key);
    if (found == 0) return {};
    return json_place{of_, found, below(key)};
}

}  // namespace mqb::core
