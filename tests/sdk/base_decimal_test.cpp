#include <mqb/base/decimal.hpp>
#include <mqb/base/hex.hpp>
#include <mqb/base/twos_complement.hpp>

#include <doctest/doctest.h>

#include <random>

namespace base = mqb::base;

namespace {

base::decimal_digits digits_in(std::string_view text) { return base::scan_number(text).value().digits(); }

std::string bytes_of_integer(std::string_view integer) {
    const bool is_negative = base::take_character(integer, '-');
    std::string bytes;
    base::append_twos_complement(bytes, integer, is_negative);
    return bytes;
}

}  // namespace

TEST_CASE("numbers are told from other text, and JSON's forms from the lenient ones") {
    for (const char* text : {"0", "-0", "10", "0.5", "-1.50e+3", "1E-400"}) CHECK(base::is_json_number(text));
    for (const char* text : {"+1", "01", ".5", "1.", "-.5e1"}) CHECK_FALSE(base::scan_number(text).value().is_json);
    for (const char* text : {"", "-", ".", "e1", "1e", "1e+", "+-1", "1e-+1", "1.2.3", " 1", "1 ", "0x10", "NaN", "1,5"})
        CHECK_FALSE(base::scan_number(text));
    CHECK(base::scan_number("1e-99999999999999999999999").value().exponent == -base::scanned_number::max_exponent);
}

TEST_CASE("equal values have equal digits") {
    for (const char* text : {"120.5", "0120.500", "1.205e2", "+1205000e-4", "0.001205e5"}) CHECK(digits_in(text) == digits_in("120.5"));
    for (const char* text : {"-120.5", "120.6", "12.05", "120.51"}) CHECK_FALSE(digits_in(text) == digits_in("120.5"));
    CHECK(digits_in("-0.00e7") == base::decimal_digits{});

    const base::decimal_digits number = digits_in("-120.50");
    CHECK(number.coefficient<int>() == -1205);
    CHECK((number.exponent == -1 && number.whole_digits() == 3));
    CHECK(std::string{number.digit_at(3), number.digit_at(1), number.digit_at(-1), number.digit_at(-2)} == "0250");
    CHECK((number.is_exact_at(1) && !number.is_exact_at(0)));
    std::string unscaled;
    number.append_unscaled(unscaled, 3);
    CHECK(unscaled == "120500");
}

TEST_CASE("a scaled integer is printed with all its decimal places") {
    const auto printed = [](std::string_view unscaled, int scale) {
        std::string text = "=";
        base::append_scaled(text, unscaled, scale);
        return text;
    };
    CHECK(printed("-5", 3) == "=-0.005");
    CHECK(printed("1250", 2) == "=12.50");
    CHECK(printed("", 2) == "=0.00");
    CHECK(printed("12", -2) == "=1200");
    CHECK(printed("0", -2) == "=0");
}

TEST_CASE("two's complement is written in its shortest form and read back") {
    const std::pair<std::string, std::string> cases[] = {{"0", "00"},
                                                         {"127", "7f"},
                                                         {"128", "0080"},
                                                         {"-128", "80"},
                                                         {"-129", "ff7f"},
                                                         {"-9223372036854775808", "8000000000000000"},
                                                         {"9223372036854775808", "008000000000000000"},
                                                         {"-18446744073709551616", "ff0000000000000000"}};
    for (const auto& [integer, hex] : cases) {
        CHECK(base::to_hex(bytes_of_integer(integer)) == hex);
        CHECK(base::twos_complement_text(base::from_hex(hex).value()) == integer);
    }
    CHECK(base::to_hex(bytes_of_integer("-00000000000000000000000")) == "00");
    CHECK(base::twos_complement_text(std::string(13, '\xff')) == "-1");

    std::mt19937 random(1);
    for (int round = 0; round < 2000; ++round) {
        std::string integer = round % 2 == 0 ? "-1" : "9";
        for (auto size = random() % 60; size > 0; --size) integer += static_cast<char>('0' + random() % 10);
        REQUIRE(base::twos_complement_text(bytes_of_integer(integer)) == integer);
    }
}
