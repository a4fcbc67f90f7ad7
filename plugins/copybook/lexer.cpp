#include "lexer.hpp"

#include <mqb/base/text.hpp>
#include <mqb/base/text_decoding.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>

namespace mqb::copybook {

namespace {

constexpr std::size_t sequence_width = 6;
constexpr std::size_t code_width = 66;  // columns 7 to 72
constexpr std::size_t card_width = 80;

std::string_view without_indent(std::string_view text) { return text.substr(std::min(text.size(), text.find_first_not_of(' '))); }

// As UTF-8, with tabs expanded and without trailing spaces.
std::vector<std::string> source_lines(std::string_view bytes) {
    const auto text = base::decode_text(bytes);
    if (!text) throw source_error(text.error().line, text.error().problem);
    std::string_view source = *text;
    std::vector<std::string> lines(1);
    while (!source.empty()) {
        const auto byte = static_cast<unsigned char>(source.front());
        const std::string_view character = source.substr(0, base::first_utf8_sequence(source).size);
        source.remove_prefix(character.size());
        if (byte == '\n' || (byte == '\r' && !source.starts_with('\n'))) {
            lines.emplace_back();
        } else if (byte == '\t') {
            lines.back().append(8 - lines.back().size() % 8, ' ');
        } else if (byte < ' ' || character == "\u00a0") {
            lines.back() += ' ';
        } else {
            lines.back() += character;
        }
    }
    for (std::string& line : lines) line.erase(line.find_last_not_of(' ') + 1);
    return lines;
}

bool is_comment(std::string_view code) {
    code = without_indent(code);
    return code.empty() || code.starts_with('*') || code.starts_with('/') || code.starts_with(">>");
}

bool fits_fixed_form(std::string_view line) {
    const std::string_view sequence = without_indent(line.substr(0, sequence_width));
    const std::string_view first_word = sequence.substr(0, sequence.find(' '));
    if (first_word.size() <= 2 && is_digits(first_word)) return false;  // a level number
    return line.size() <= sequence_width || std::string_view(" */-Dd$").find(line[sequence_width]) != std::string_view::npos;
}

// Collects a line with its continuation lines, and then splits it. `quote_` is set while the collected text ends inside a literal.
class line_joiner {
public:
    void add(std::string_view code, std::size_t line) {
        std::string_view text = without_indent(code);
        const bool is_continuation = text.starts_with("- ") || text.starts_with("-'") || text.starts_with("-\"");
        if (is_continuation) text = without_indent(text.substr(1));
        if (!is_continuation) {
            flush();
            line_ = line;
        } else if (quote_ != 0) {
            if (!text.starts_with(quote_)) throw source_error(line, "a continued literal must start with a quote");
            text.remove_prefix(1);
            text_.append(unused_columns_, ' ');
        } else {
            text_.erase(text_.find_last_not_of(' ') + 1);
        }
        append(text);
        unused_columns_ = code_width - std::min(code_width, base::count_characters(code));
    }

    std::vector<token> finish() {
        flush();
        tokens_.push_back({token::kind::end, {}, line_});
        return std::move(tokens_);
    }

private:
    void append(std::string_view text) {
        for (; !text.empty(); text.remove_prefix(1)) {
            if (quote_ == 0 && text.starts_with("*>")) return;
            if (text.front() == quote_)
                quote_ = 0;
            else if (quote_ == 0 && (text.front() == '"' || text.front() == '\''))
                quote_ = text.front();
            text_ += text.front();
        }
    }

    void flush() {
        if (quote_ != 0) throw source_error(line_, "a literal has no closing quote");
        for (std::string_view rest = without_indent(text_); !rest.empty(); rest = without_indent(rest)) {
            const std::string_view word = rest.substr(0, rest.find_first_of(" '\""));
            rest.remove_prefix(word.size());
            if (rest.empty() || rest.front() == ' ') {
                add_word(word);
                continue;
            }
            const std::string prefix = base::upper_case(word.substr(word.starts_with(',') ? 1 : 0));
            const bool is_hex = prefix == "X" || prefix == "NX";
            if (!is_hex && prefix != "N" && prefix != "Z") add_word(word);
            tokens_.push_back({is_hex ? token::kind::hex : token::kind::text, take_quoted(rest), line_});
            if (prefix == "Z") tokens_.back().text += '\0';
        }
        text_.clear();
    }

    static std::string take_quoted(std::string_view& rest) {
        const char quote = rest.front();
        std::string content;
        for (;;) {
            const std::size_t end = rest.find(quote, 1);
            content += rest.substr(1, end - 1);
            rest.remove_prefix(end + 1);
            if (!rest.starts_with(quote)) return content;
            content += quote;
        }
    }

    void add_word(std::string_view word) {
        const bool ends_entry = word.ends_with('.');
        if (ends_entry || word.ends_with(',') || word.ends_with(';')) word.remove_suffix(1);
        const std::string keyword = base::upper_case(word);
        if (keyword == "EJECT" || keyword == "SKIP1" || keyword == "SKIP2" || keyword == "SKIP3") return;
        if (!word.empty()) tokens_.push_back({token::kind::word, std::string(word), line_});
        if (ends_entry) tokens_.push_back({token::kind::period, ".", line_});
    }

    std::vector<token> tokens_;
    std::string text_;
    std::size_t line_ = 1;
    std::size_t unused_columns_ = 0;  // of the last line; a continued literal includes them
    char quote_ = 0;
};

}  // namespace

bool is_digits(std::string_view text) noexcept { return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos; }

// A margin that cuts off code also cuts off its period, so a wrong guess is a syntax error.
std::vector<margins> possible_margins(std::string_view source) {
    std::vector<margins> fixed_forms{{sequence_width, code_width}, {sequence_width, SIZE_MAX}};
    bool has_long_line = false;
    for (const std::string& line : source_lines(source)) {
        if (is_comment(line)) continue;
        // A YAML block removes the blank columns 1 to 6 or 7 of the fixed form, but not the text after column 72.
        if (!fits_fixed_form(line)) return {{0, SIZE_MAX}, {0, code_width}, {0, code_width - 1}};
        if (base::count_characters(line) > card_width) has_long_line = true;
    }
    if (has_long_line) std::ranges::reverse(fixed_forms);
    return fixed_forms;
}

std::string margin_warning(std::string_view source, margins columns) {
    constexpr std::size_t identification_width = card_width - sequence_width - code_width;
    if (columns.width == SIZE_MAX) return {};
    std::size_t number = 0;
    for (const std::string& line : source_lines(source)) {
        ++number;
        const std::string_view card = base::first_characters(line, columns.skipped + columns.width);
        const std::string_view excess = std::string_view(line).substr(card.size());
        if (excess.empty() || excess.size() == identification_width || is_comment(card.substr(columns.skipped))) continue;
        if (card.ends_with(' ') || card.ends_with('.') || excess.starts_with(' ') || card.find("*>") != std::string_view::npos) continue;
        return sdk::join("line ", number, " of the copybook has a word that is cut at column 72; break the line if the rest is code");
    }
    return {};
}

std::vector<token> tokenize(std::string_view source, margins columns) {
    line_joiner joiner;
    std::size_t number = 0;
    for (const std::string& line : source_lines(source)) {
        ++number;
        const std::string_view sequence = base::first_characters(line, columns.skipped);
        const std::string_view code = base::first_characters(std::string_view(line).substr(sequence.size()), columns.width);
        // A change mark in the sequence area, such as *CR12, does not make its line a comment.
        const bool has_change_mark = !sequence.empty() && code.starts_with(' ') && is_digits(without_indent(code).substr(0, 2));
        if (is_comment(code) || (is_comment(line) && !has_change_mark)) continue;
        const bool is_debugging_or_directive = !sequence.empty() && code.find_first_of("Dd$") == 0;
        if (!is_debugging_or_directive) joiner.add(code, number);
    }
    return joiner.finish();
}

}  // namespace mqb::copybook
