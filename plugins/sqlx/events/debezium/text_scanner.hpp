// Reads a value's text from left to right.
#pragma once

#include <mqb/base/text.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::sqlx::events::debezium {

// After a mismatch the text is empty and is_complete() is false, so a parser checks only once, at its end.
class text_scanner {
public:
    explicit text_scanner(std::string_view text) noexcept : rest_(text) {}

    bool has_more() const noexcept { return !rest_.empty(); }
    bool is_complete() const noexcept { return rest_.empty() && !has_failed_; }
    bool is_at(char character) const noexcept { return rest_.starts_with(character); }

    bool skip(std::string_view text) noexcept {
        if (!rest_.starts_with(text)) return false;
        rest_.remove_prefix(text.size());
        return true;
    }
    void require(bool condition) noexcept {
        if (condition) return;
        has_failed_ = true;
        rest_ = {};
    }
    void expect(std::string_view text) noexcept { require(skip(text)); }
    std::string_view until(std::string_view delimiters) noexcept { return take(rest_.find_first_of(delimiters)); }
    std::string_view digits() noexcept { return base::take_digits(rest_); }
    std::int64_t number(std::size_t max_digits) noexcept {
        const std::string_view text = digits();
        require(!text.empty() && text.size() <= max_digits);
        std::int64_t result = 0;
        for (const char digit : text.substr(0, max_digits)) result = result * 10 + (digit - '0');
        return result;
    }
    int sign() noexcept {
        if (skip("-")) return -1;
        skip("+");
        return 1;
    }
    // A string in double quotes with backslash escapes.
    std::string_view quoted(std::string& buffer) {
        expect("\"");
        buffer = until("\"\\");
        while (skip("\\")) {
            buffer += take(1);
            buffer += until("\"\\");
        }
        expect("\"");
        return buffer;
    }

private:
    std::string_view take(std::size_t size) noexcept {
        const std::string_view part = rest_.substr(0, size);
        rest_.remove_prefix(part.size());
        return part;
    }

    std::string_view rest_;
    bool has_failed_ = false;
};

}  // namespace mqb::sqlx::events::debezium
