// Decides what is JSON: RFC 8259 in UTF-8, after an optional byte order mark. It converts nothing, never recurses and needs no padding.
#pragma once

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/chunk16.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

namespace mqb::base {

inline constexpr std::uint32_t max_json_depth = 1000;

// `forwarding` is for a reader that passes nested text on as it is. It also accepts any depth and unpaired surrogates.
enum class json_rules : std::uint8_t { standard, forwarding };

// The problems that callers tell apart.
namespace json_problem {
inline constexpr std::string_view empty = "it is empty";
inline constexpr std::string_view more_text = "it has more text after its value";
inline constexpr std::string_view not_utf8 = "it is not UTF-8";
}  // namespace json_problem

// Such as "it has a trailing comma at byte 7".
inline std::string json_fault(std::string_view problem, std::size_t offset) {
    return std::string(problem) + (problem == json_problem::empty ? "" : " at byte " + std::to_string(offset));
}

struct scanned_json {
    std::string_view value;    // of a valid text: without the byte order mark and the white space around it
    std::string_view problem;  // of any other text: a static clause that quotes nothing
    std::size_t offset = 0;    // of the problem
    std::size_t depth = 0;     // the most arrays and objects that are open at once
    bool has_escapes = false;
    bool has_unpaired_surrogate = false;

    explicit operator bool() const noexcept { return problem.empty(); }
    std::string fault() const { return json_fault(problem, offset); }
};

// Receives the tokens in order, also those before a fault. Keys and strings include their quotes.
struct json_listener {
    void on_key(std::string_view) noexcept {}
    void on_scalar(std::string_view) noexcept {}
    void on_open(const char*) noexcept {}
    void on_close(const char*) noexcept {}
};

namespace detail {

// Each after_… function takes the start of a part and returns its end, or records the problem and returns null.
class json_scanner {
public:
    json_scanner(std::string_view text, json_rules rules) noexcept : text_(text), end_(text.data() + text.size()), rules_(rules) {}

    template <class Listener>
    scanned_json scan(Listener& listener) {
        const char* const first = after_blanks(without_byte_order_mark(text_).data());
        const char* const last = first == end_ ? fail(first, text_.empty() ? json_problem::empty : "it has only white space, which ends")
                                               : after_value(first, listener);
        if (last == nullptr) return result_;
        if (const char* const rest = after_blanks(last); rest != end_)
            unexpected(rest, json_problem::more_text);
        else
            result_.value = {first, last};
        return result_;
    }

private:
    // `closer` ends the innermost open container, and is 0 outside of all. `outer` holds the closers of the levels around it.
    // Each iteration starts at a value, or at its key inside an object.
    template <class Listener>
    const char* after_value(const char* position, Listener& listener) {
        std::string outer;
        char closer = 0;
        while (true) {
            if (closer == '}') position = after_key(position, listener);
            if (position == nullptr) return nullptr;
            const char first = peek(position);
            if (first == '{' || first == '[') {
                if (outer.size() == max_json_depth && rules_ == json_rules::standard)
                    return fail(position, "it is nested deeper than 1000 levels");
                outer.push_back(closer);
                if (outer.size() > result_.depth) result_.depth = outer.size();
                closer = first == '{' ? '}' : ']';
                listener.on_open(position);
                position = after_blanks(position + 1);
                if (peek(position) != closer) continue;
            } else {
                const char* const start = position;
                position = after_scalar(position, first);
                if (position == nullptr) return nullptr;
                listener.on_scalar({start, position});
            }
            while (closer != 0 && !reaches(position, ',')) {
                if (peek(position) != closer) return unexpected(position);
                listener.on_close(position++);
                closer = outer.back();
                outer.pop_back();
            }
            if (closer == 0) return position;
            position = after_blanks(position + 1);
        }
    }

    // Includes the colon and the blanks after it.
    template <class Listener>
    [[gnu::always_inline]] const char* after_key(const char* start, Listener& listener) {
        if (peek(start) != '"') return unexpected(start);
        const char* position = after_string(start);
        if (position == nullptr) return nullptr;
        listener.on_key({start, position});
        return reaches(position, ':') ? after_blanks(position + 1) : unexpected(position);
    }

    [[gnu::always_inline]] const char* after_scalar(const char* position, char first) noexcept {
        if (first == '"') return after_string(position);
        if (first <= '9') return after_number(position);
        const std::string_view rest(position, end_);
        if (rest.starts_with("true") || rest.starts_with("null")) return position + 4;
        return rest.starts_with("false") ? position + 5 : unexpected(position);
    }

    [[gnu::always_inline]] const char* after_number(const char* position) noexcept {
        if (peek(position) == '-') ++position;
        position = peek(position) == '0' ? position + 1 : after_digits(position);
        if (position != nullptr && peek(position) == '.') position = after_digits(position + 1);
        if (position == nullptr || (peek(position) != 'e' && peek(position) != 'E')) return position;
        ++position;
        if (peek(position) == '+' || peek(position) == '-') ++position;
        return after_digits(position);
    }

    [[gnu::always_inline]] const char* after_digits(const char* start) noexcept {
        const char* position = start;
        while (position != end_ && is_digit(*position)) ++position;
        return position == start ? unexpected(start) : position;
    }

    [[gnu::always_inline]] const char* after_string(const char* position) noexcept {
        position = after_plain_text(position + 1);
        while (peek(position) != '"') {
            position = after_special_text(position);
            if (position == nullptr) return nullptr;
            position = after_plain_text(position);
        }
        return position + 1;
    }

    static chunk16 needing_escapes(chunk16 bytes) noexcept {
        return bytes.control() | bytes.equal(chunk16::filled('"')) | bytes.equal(chunk16::filled('\\'));
    }

    // Plain text is ASCII that needs no escape.
    [[gnu::always_inline]] const char* after_plain_text(const char* position) const noexcept {
        for (; end_ - position >= 16; position += 16) {
            const chunk16 bytes = chunk16::load(position);
            const chunk16 stops = bytes | needing_escapes(bytes);
            if (stops.high() != 0) return position + first_of(stops.high());
        }
        while (position != end_ && *position != '"' && *position != '\\' && static_cast<signed char>(*position) >= ' ') ++position;
        return position;
    }

    const char* after_special_text(const char* position) noexcept {
        if (position == end_) return unexpected(position);
        if (*position == '\\') return after_escape(position);
        if (is_ascii(*position)) return fail(position, "it has an unescaped control character in a string");
        while (!is_ascii(peek(position))) {
            const int length = utf8_character({position, end_});
            if (length < 0) return fail(position, json_problem::not_utf8);
            position += length;
            if (length == 2 || static_cast<unsigned char>(peek(position)) > 0xe0) position = after_usual_characters(position);
        }
        return position;
    }

    // Skips plain text and valid characters of two or three bytes. It leaves those with special rules for their second byte.
    const char* after_usual_characters(const char* position) const noexcept {
        for (chunk_set stops = 0; stops == 0 && end_ - position >= 16;) {
            const chunk16 bytes = chunk16::load(position);
            const chunk16 unusual = bytes.at_least('\xf0') | bytes.equal(chunk16::filled('\xe0')) | bytes.equal(chunk16::filled('\xed'));
            const chunk_set leads = bytes.at_least('\xc0').high();
            const chunk_set overlong = leads & ~bytes.at_least('\xc2').high();
            const chunk_set continuations = bytes.high() & ~leads;
            const chunk_set expected = leads << 1 | bytes.at_least('\xe0').high() << 2;
            stops = (needing_escapes(bytes) | unusual).high() | overlong | ((continuations ^ expected) & 0xffff);
            const chunk_set up_to_stop = (2U << first_of(stops | 1U << 16)) - 1;
            position += std::bit_width(up_to_stop & ~expected) - 1;  // the last start of a character
        }
        return position;
    }

    const char* after_escape(const char* position) noexcept {
        result_.has_escapes = true;
        const char letter = peek(position + 1);
        for (const char simple : std::string_view("\"\\/nrtbf"))
            if (letter == simple) return position + 2;
        const std::optional<unsigned> unit = code_unit(position);
        if (!unit) return fail(position, "it has an invalid escape sequence");
        if (!is_surrogate(*unit)) return position + 6;
        if (is_surrogate_pair(*unit, code_unit(position + 6).value_or(0))) return position + 12;
        if (rules_ == json_rules::standard) return fail(position, "it has an unpaired surrogate, which is half of a character,");
        result_.has_unpaired_surrogate = true;
        return position + 6;
    }

    std::optional<unsigned> code_unit(const char* position) const noexcept {
        if (end_ - position < 6 || position[0] != '\\' || position[1] != 'u') return std::nullopt;
        return parse_integer<unsigned>({position + 2, 4}, 16);
    }

    static bool is_blank(char byte) noexcept { return byte <= ' ' && (byte == ' ' || byte == '\n' || byte == '\r' || byte == '\t'); }
    char peek(const char* position) const noexcept { return position == end_ ? '\0' : *position; }

    [[gnu::always_inline]] const char* after_blanks(const char* position) const noexcept {
        while (position != end_ && is_blank(*position)) ++position;
        return position;
    }

    // Moves past any blanks, and returns whether the character stands there.
    [[gnu::always_inline]] bool reaches(const char*& position, char wanted) const noexcept {
        if (peek(position) == wanted) return true;
        position = after_blanks(position);
        return peek(position) == wanted;
    }

    // Names the usual mistakes.
    [[gnu::cold]] const char* unexpected(const char* position, std::string_view otherwise = "it has a syntax error") noexcept {
        const std::string_view rest(position, end_);
        const bool follows_comma = trim({text_.data(), position}).ends_with(',');
        if (rest.empty()) return fail(position, "it ends before its value is complete");
        if (utf8_character(rest) < 0) return fail(position, json_problem::not_utf8);
        if (rest.starts_with('/') || rest.starts_with('#')) return fail(position, "it has a comment");
        if (rest.starts_with("NaN") || rest.starts_with("Infinity"))
            return fail(position, "it has NaN or Infinity, which JSON does not allow,");
        if (rest.starts_with('\'')) return fail(position, "it has a single quote instead of a double quote");
        if (follows_comma && (rest.starts_with('}') || rest.starts_with(']'))) return fail(position, "it has a trailing comma");
        return fail(position, otherwise);
    }

    const char* fail(const char* position, std::string_view problem) noexcept {
        result_.problem = problem;
        result_.offset = static_cast<std::size_t>(position - text_.data());
        return nullptr;
    }

    const std::string_view text_;
    const char* const end_;
    const json_rules rules_;
    scanned_json result_;
};

}  // namespace detail

template <class Listener>
scanned_json scan_json(std::string_view text, json_rules rules, Listener& listener) {
    return detail::json_scanner(text, rules).scan(listener);
}

inline scanned_json scan_json(std::string_view text, json_rules rules = json_rules::standard) {
    json_listener none;
    return scan_json(text, rules, none);
}

}  // namespace mqb::base
