// mistake: what is wrong with an expression or an evaluation of it, and where in its text.
#pragma once

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::core::expressions {

// What is wrong with the payload as a whole, whichever operation reads it.
enum class payload_fault : std::uint8_t { none, missing, not_json, not_text, not_object };

// Offset and length are bytes of the expression's text.
struct mistake {
    std::uint32_t offset = 0;
    std::uint32_t length = 0;
    std::string text;
    std::string context = {};  // of a failed evaluation: its line, operands and array element, as far as `text` lacks them
    payload_fault payload = payload_fault::none;
    bool names_line_or_element = false;  // `context` says more than a caret can

    // For a reader who does not see the expression.
    [[nodiscard]] std::string full_text() const;
};

template <class T>
using outcome = boost::system::result<T, mistake>;

// The line of the expression, then `^` under the place; control characters are blanks, a long line is cut. No line break at its end.
[[nodiscard]] std::string excerpt(std::string_view expression, const mistake& m);
// The text, then the excerpt.
[[nodiscard]] std::string with_caret(std::string_view expression, const mistake& m);

[[noreturn]] void throw_exception_from_error(const mistake& m, const boost::source_location&);

}  // namespace mqb::core::expressions
