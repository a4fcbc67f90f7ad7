#include "c_header.hpp"

#include "association_file.hpp"

#include <mqb/base/text_decoding.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <algorithm>
#include <span>

namespace mqb::association::qmb {

namespace {

constexpr std::string_view white_space = " \t\f\v\x1a";  // DOS editors end a file with Ctrl-Z
constexpr int max_tokens = 256;                          // of one value; this also bounds the recursion

bool is_word_character(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_'; }

// Removes a word or one other character from `text`. The result is empty at its end.
std::string_view take_token(std::string_view& text) {
    text.remove_prefix(std::min(text.find_first_not_of(white_space), text.size()));
    const auto word_size = static_cast<std::size_t>(std::ranges::find_if_not(text, is_word_character) - text.begin());
    const std::string_view token = text.substr(0, std::max<std::size_t>(word_size, 1));
    text.remove_prefix(token.size());
    return token;
}

// Yields logical lines: continuation lines are joined, and each comment becomes a blank.
class line_reader {
public:
    line_reader(std::string_view path, std::string_view text) : path_(path), rest_(text) {}

    bool is_at_end() const noexcept { return rest_.empty(); }
    std::size_t next_number() const noexcept { return next_number_; }

    std::string take_line() {
        const std::size_t first_number = next_number_;
        std::string code;
        append_code(take_joined_line(), code);
        while (is_in_comment_) {
            if (is_at_end()) throw sdk::bad_config(path_, ':', first_number, ": the comment has no end; the file may be truncated");
            append_code(take_joined_line(), code);
        }
        return code;
    }

private:
    std::string take_joined_line() {
        std::string joined;
        while (!is_at_end()) {
            std::string_view line = rest_.substr(0, rest_.find_first_of("\r\n"));
            rest_.remove_prefix(line.size());
            if (rest_.starts_with('\r')) rest_.remove_prefix(1);
            if (rest_.starts_with('\n')) rest_.remove_prefix(1);
            ++next_number_;
            line = line.substr(0, line.find_last_not_of(white_space) + 1);
            joined += line;
            if (!line.ends_with('\\')) break;
            joined.pop_back();
        }
        return joined;
    }

    void append_code(std::string_view line, std::string& code) {
        char open_quote = '\0';
        while (!line.empty()) {
            std::size_t step = 1;
            if (open_quote != '\0') {
                if (line.front() == '\\') step = 2;
                if (line.front() == open_quote) open_quote = '\0';
            } else if (line.starts_with(is_in_comment_ ? "*/" : "/*")) {
                is_in_comment_ = !is_in_comment_;
                code += ' ';
                step = 2;
            } else if (!is_in_comment_) {
                if (line.starts_with("//")) return;
                if (line.front() == '"' || line.front() == '\'') open_quote = line.front();
                code += line.front();
            }
            line.remove_prefix(std::min(step, line.size()));
        }
    }

    std::string_view path_;
    std::string_view rest_;
    std::size_t next_number_ = 1;
    bool is_in_comment_ = false;
};

// Evaluates tokens that contain no macros. Throws rejected.
class integer_expression {
public:
    explicit integer_expression(std::span<const std::string_view> tokens) : rest_(tokens) {}

    std::int64_t evaluate() {
        const std::int64_t value = sum();
        if (!rest_.empty()) fail();
        return value;
    }

private:
    bool accept(std::string_view token) {
        if (rest_.empty() || rest_.front() != token) return false;
        rest_ = rest_.subspan(1);
        return true;
    }

    [[noreturn]] void fail() const {
        if (rest_.empty()) throw sdk::rejected("its value is incomplete");
        throw sdk::rejected(sdk::broker::quoted(rest_.front()), " is not understood; write the value as an integer");
    }

    // The operator is the sign of the next term.
    std::int64_t sum() {
        std::int64_t value = term();
        while (!rest_.empty() && (rest_.front() == "+" || rest_.front() == "-")) value += term();
        return value;
    }

    std::int64_t term() {
        if (accept("-")) return -term();
        if (accept("+")) return term();
        if (!accept("(")) return integer();
        bool is_cast = false;
        while (accept("short") || accept("int") || accept("long") || accept("int16") || accept("int32")) is_cast = true;
        const std::int64_t value = is_cast ? 0 : sum();
        if (!accept(")")) fail();
        return is_cast ? term() : value;
    }

    std::int64_t integer() {
        if (rest_.empty()) fail();
        std::string_view digits = rest_.front().substr(0, rest_.front().find_last_not_of("uUlL") + 1);
        int base = digits.starts_with('0') ? 8 : 10;
        if (digits.starts_with("0x") || digits.starts_with("0X")) {
            base = 16;
            digits.remove_prefix(2);
        }
        const auto value = sdk::broker::number_in<std::uint32_t>(digits, base);
        if (!value) fail();
        rest_ = rest_.subspan(1);
        return *value;
    }

    std::span<const std::string_view> rest_;
};

}  // namespace

c_header::c_header(std::string path, std::string_view bytes) : path_(std::move(path)) {
    const auto text = base::decode_text(bytes);
    if (!text) throw sdk::bad_config(path_, ':', text.error().line, ": ", text.error().problem);
    line_reader lines(path_, *text);
    std::size_t skipped_depth = 0;  // the open conditions since `#if 0`, itself included
    while (!lines.is_at_end()) {
        const std::size_t number = lines.next_number();
        const std::string line = lines.take_line();
        std::string_view rest = line;
        if (take_token(rest) != "#") continue;
        const std::string_view directive = take_token(rest);
        if (skipped_depth == 0) {
            if (directive == "define") define(rest, number);
            if (directive == "if" && take_token(rest) == "0" && take_token(rest).empty()) skipped_depth = 1;
        } else if (directive.starts_with("if")) {
            ++skipped_depth;
        } else if (directive == "endif" || (skipped_depth == 1 && directive.starts_with("el"))) {
            --skipped_depth;
        }
    }
}

void c_header::define(std::string_view definition, std::size_t line) {
    const std::string name(take_token(definition));
    if (definition.starts_with('(')) return;  // it has parameters
    std::string body;
    for (auto token = take_token(definition); !token.empty(); token = take_token(definition)) body.append(token).append(" ");
    macro& first = macros_.try_emplace(name, macro{line, body}).first->second;
    if (first.body != body) first.conflicting_line = line;
}

std::vector<std::string> c_header::names() const {
    std::vector<std::string> all;
    all.reserve(macros_.size());
    for (const auto& entry : macros_) all.push_back(entry.first);
    return all;
}

std::string c_header::place_of(std::string_view name) const { return sdk::join(path_, ':', macros_.at(std::string(name)).line); }

void c_header::expand(std::string_view name, std::vector<std::string_view>& tokens, int& budget) const {
    if (--budget < 0) throw sdk::rejected("its value refers to itself, or has more than ", max_tokens, " tokens");
    const auto found = macros_.find(name);
    if (found == macros_.end()) {
        tokens.push_back(name);
        return;
    }
    const macro& definition = found->second;
    if (definition.conflicting_line != 0)
        throw sdk::rejected("lines ", definition.line, " and ", definition.conflicting_line, " define ", name,
                            " differently; remove one, or pass the output of `cpp -dM`");
    std::string_view rest = definition.body;
    for (auto token = take_token(rest); !token.empty(); token = take_token(rest)) expand(token, tokens, budget);
}

std::int64_t c_header::value_of(std::string_view name) const {
    try {
        std::vector<std::string_view> tokens;
        int budget = max_tokens;
        expand(name, tokens, budget);
        return integer_expression(tokens).evaluate();
    } catch (const sdk::failure& error) { throw sdk::bad_config(place_of(name), ": ", name, ": ", error.what()); }
}

}  // namespace mqb::association::qmb
