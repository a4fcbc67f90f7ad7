// Splits a logged statement into words, quoted texts and punctuation.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

namespace mqb::sqlx::binlog {

// Skips comments, but reads those that the server executes. Keywords are given in upper case, and never match a quoted token.
class sql_tokens {
public:
    using keywords = std::initializer_list<std::string_view>;

    // The text must outlive it.
    sql_tokens(std::string_view text, std::uint64_t sql_mode);

    bool at_end() const noexcept { return is_at_end_; }
    bool is_string() const noexcept { return is_string_; }
    bool is(keywords alternatives) const noexcept;
    // Advances if the current token is one of these.
    bool accept(keywords alternatives);
    void skip_all(keywords alternatives);
    // Advances behind the next such token. Returns false if there is none.
    bool skip_past(keywords alternatives);
    // Returns the current token without its quotes, and advances.
    std::string take();
    // The number of parentheses that were opened before the current token and not closed.
    int depth() const noexcept { return depth_; }

private:
    void skip_blanks();
    void read_quoted();

    std::string_view rest_;
    std::string token_, keyword_;
    std::uint64_t sql_mode_;
    int depth_ = 0;
    bool is_at_end_ = false, is_string_ = false;
};

}  // namespace mqb::sqlx::binlog
