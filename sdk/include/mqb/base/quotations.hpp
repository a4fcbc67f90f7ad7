// Keeps the payload out of the log (docs/operate/security.md#payloads-in-errors).
//
// The error of a failed message may quote its payload, whether a step, a plugin or a server wrote it. Where the message is at hand, the
// quotations get invisible marks. The host's log hides what is marked, and dead letters show it.
// The host marks the reasons for which a plugin fails a message. A plugin marks only a reason that it logs by itself.
#pragma once

#include <mqb/base/text.hpp>
#include <mqb/base/utf8.hpp>

#include <algorithm>
#include <array>
#include <cstring>
#include <span>
#include <string>
#include <string_view>

namespace mqb::base {

// Limits the time for comparing one error with one or more payloads. When it is spent, whatever has the form of a value is marked.
class quotation_budget {
public:
    void spend(std::size_t bytes) noexcept { spent_ += bytes + bytes_per_step; }
    [[nodiscard]] bool is_half_spent() const noexcept { return spent_ >= max_bytes / 2; }
    [[nodiscard]] bool is_spent() const noexcept { return spent_ >= max_bytes; }

private:
    static constexpr std::size_t max_bytes = std::size_t{256} << 20U;
    static constexpr std::size_t bytes_per_step = 128;  // a search of that many bytes takes as long as a step of a loop
    std::size_t spent_ = 0;
};

namespace quotations_detail {

inline constexpr std::size_t no_position = std::string_view::npos;
// Unicode has deprecated these two format characters, so texts do not contain them, and terminals do not show them.
inline constexpr std::string_view opening_mark = "\xE2\x81\xAA";
inline constexpr std::string_view closing_mark = "\xE2\x81\xAB";
inline constexpr std::string_view cut_sign = "…";

// A name follows one of these, even if the payload happens to contain the same text.
inline constexpr auto naming_words =
    std::to_array<std::string_view>({"collection", "column", "constraint", "database", "field", "header", "index", "named", "option",
                                     "queue", "relation", "route", "schema", "set", "step", "table", "topic", "type"});
// A number after one of these is a place or a status, but a text in quotes may be the record itself.
inline constexpr auto numbering_words = std::to_array<std::string_view>({"byte", "HTTP", "line", "offset", "record", "row"});

inline bool is_word_byte(char c) { return is_alphanumeric(c) || !is_ascii(c); }

inline bool follows_one_of(std::span<const std::string_view> words, std::string_view text, std::size_t position) {
    if (position == 0 || text[position - 1] != ' ') return false;
    const std::string_view before = text.substr(0, position - 1);
    return std::ranges::contains(words, before.substr(before.find_last_of(" (") + 1));
}

// In ascending order of evidence that an error quotes the payload.
enum class occurrence { none, in_name, in_value, whole_value };

// `end` is behind a text that was found in the payload.
inline bool is_in_json_key(std::string_view payload, std::size_t end) {
    constexpr std::size_t max_key_bytes = 128;
    const std::string_view rest = payload.substr(end, max_key_bytes);
    const std::size_t quote = rest.find('"');
    if (quote == no_position) return false;
    const std::size_t next = rest.find_first_not_of(' ', quote + 1);
    return next != no_position && rest[next] == ':';
}

inline bool is_xml_name(std::string_view payload, std::size_t start, std::size_t end) {
    const std::string_view before = payload.substr(0, start);
    return payload.starts_with('<') && (before.ends_with('<') || before.ends_with("</") || payload.substr(end).starts_with("=\""));
}

struct searched_payload {
    std::string_view bytes;
    quotation_budget& budget;

    // Unlike string_view::find, memmem is fast and linear for any content.
    [[nodiscard]] std::size_t find(std::string_view text, std::size_t start = 0) const {
        const void* const found = ::memmem(bytes.data() + start, bytes.size() - start, text.data(), text.size());
        const std::size_t position =
            found == nullptr ? no_position : static_cast<std::size_t>(static_cast<const char*>(found) - bytes.data());
        budget.spend(std::min(position, bytes.size()) - start);
        return position;
    }
};

inline occurrence find_in_payload(const searched_payload& payload, std::string_view text) {
    const std::string_view bytes = payload.bytes;
    occurrence best = occurrence::none;
    for (std::size_t end = 0; !payload.budget.is_spent();) {
        const std::size_t start = payload.find(text, end);
        if (start == no_position) return best;
        end = start + text.size();
        const bool begins_word = start == 0 || !is_alphanumeric(bytes[start - 1]);
        const bool ends_word = end == bytes.size() || !is_alphanumeric(bytes[end]);
        if (is_in_json_key(bytes, end) || is_xml_name(bytes, start, end))
            best = std::max(best, occurrence::in_name);
        else if (begins_word && ends_word)
            return occurrence::whole_value;
        else
            best = occurrence::in_value;
    }
    return occurrence::whole_value;
}

// A run of ASCII letters and digits, or of other characters. Empty if `text` begins with neither.
inline std::string_view first_word(std::string_view text) {
    const auto belongs = [&](char c) { return is_word_byte(c) && is_ascii(c) == is_ascii(text[0]); };
    return text.substr(0, static_cast<std::size_t>(std::ranges::find_if_not(text, belongs) - text.begin()));
}

inline std::size_t escape_size(std::string_view text) { return text.starts_with("\\u") ? 6 : text.starts_with("\\x") ? 4 : 2; }

// The size of the quotation at the start of `text`, which follows an opening quote; 0 if there is none.
// It compares words, because errors and payloads escape the characters between them differently. A value may contain the closing quote,
// so the quotation ends at the last one up to which the payload has every word, or at the next one if the budget is spent.
inline std::size_t quoted_size(std::string_view text, char closing_quote, const searched_payload& payload) {
    constexpr std::size_t min_partial_bytes = 5;
    std::size_t size = 0;
    bool has_value = false;
    for (std::size_t position = 0; position < text.size();) {
        const std::string_view rest = text.substr(position);
        const std::string_view word = rest.starts_with(cut_sign) ? std::string_view{} : first_word(rest);
        if (word.empty()) {
            payload.budget.spend(0);
            has_value |= payload.budget.is_spent();
            if (rest[0] == closing_quote && !has_value) return 0;
            if (rest[0] == closing_quote && payload.budget.is_spent()) return position;
            if (rest[0] == closing_quote) size = position;
            position += rest[0] == '\\' ? escape_size(rest) : rest.starts_with(cut_sign) ? cut_sign.size() : 1;
            continue;
        }
        const occurrence found = find_in_payload(payload, word);
        const bool is_recoded = found == occurrence::none && !is_ascii(word[0]);  // the payload has an escape, or another encoding
        if (found == occurrence::none && !is_recoded) return size;
        has_value |= is_recoded || found == occurrence::whole_value || (found == occurrence::in_value && word.size() >= min_partial_bytes);
        position += word.size();
    }
    const bool is_cut = size == 0 && has_value;
    return is_cut ? text.size() : size;
}

// The size of a passage of the payload at the start of `text`, if it is too long to be a coincidence; otherwise 0.
// Every word of an error needs this search, so it leaves half of the budget to the values. An echo of a payload usually shows its head.
inline std::size_t passage_size(std::string_view text, const searched_payload& whole) {
    constexpr std::size_t min_bytes = 24;
    constexpr std::size_t head_bytes = 1024;
    if (text.size() < min_bytes) return 0;
    const std::string_view payload = whole.bytes;
    const searched_payload part{whole.budget.is_half_spent() ? payload.substr(0, head_bytes) : payload, whole.budget};
    const std::size_t start = part.find(text.substr(0, min_bytes));
    if (start == no_position) return 0;
    const auto common = static_cast<std::size_t>(std::ranges::mismatch(text, payload.substr(start)).in1 - text.begin());
    const std::size_t size = utf8_prefix(text, common).size();
    const bool is_name = !text.substr(0, size).contains('"') && is_in_json_key(payload, start + size);
    return is_name ? 0 : size;
}

// A word with the punctuation that numbers, dates and addresses have inside.
inline std::string_view first_token(std::string_view text) {
    constexpr std::string_view inner_punctuation = "@.-_+";
    std::size_t size = 0;
    for (std::size_t i = 0; i < text.size() && (is_word_byte(text[i]) || inner_punctuation.contains(text[i])); ++i) {
        if (text.substr(i).starts_with(cut_sign) || text.substr(i).starts_with(opening_mark)) break;
        if (is_word_byte(text[i])) size = i + 1;
    }
    return text.substr(0, size);
}

// Short numbers and words in lower case are too likely to be the error's own.
inline bool is_unquoted_value(std::string_view token, const searched_payload& payload) {
    constexpr std::size_t min_bytes = 4;
    if (token.size() < min_bytes || token.find_first_not_of("abcdefghijklmnopqrstuvwxyz_-") == no_position) return false;
    return find_in_payload(payload, token) == occurrence::whole_value;
}

inline std::string without_marks(std::string_view text) {
    const std::string_view common_prefix = opening_mark.substr(0, opening_mark.size() - 1);
    std::string result;
    for (std::size_t start = text.find(common_prefix); start != no_position; start = text.find(common_prefix)) {
        const bool is_mark = text.substr(start).starts_with(opening_mark) || text.substr(start).starts_with(closing_mark);
        result += text.substr(0, is_mark ? start : start + 1);
        text.remove_prefix(start + (is_mark ? opening_mark.size() : 1));
    }
    result += text;
    return result;
}

// Copies an error piece by piece, with the marks.
class quotation_marker {
public:
    quotation_marker(std::string_view error, const searched_payload& payload) : error_(error), payload_(payload) {}

    std::string marked() && {
        while (position_ < error_.size()) {
            if (rest().starts_with(opening_mark))
                copy(std::min(rest().find(closing_mark), rest().size()) + closing_mark.size());
            else if (rest().starts_with(cut_sign))
                copy(cut_sign.size());
            else if (is_word_byte(rest()[0]))
                take_word();
            else
                take_punctuation();
        }
        return std::move(result_);
    }

private:
    void take_word() {
        const std::string_view token = first_token(rest());
        if (const std::size_t size = passage_size(rest(), payload_); size != 0) return mark(size);
        const bool is_name_or_place = follows_one_of(naming_words, error_, position_) || follows_one_of(numbering_words, error_, position_);
        if (!is_name_or_place && is_unquoted_value(token, payload_)) return mark(token.size());
        copy(token.size());
    }

    void take_punctuation() {
        const char sign = rest()[0];
        const bool follows_word = position_ != 0 && is_word_byte(error_[position_ - 1]);
        const bool opens = std::string_view{"\"'`("}.contains(sign) && !follows_word;
        const bool opens_name = opens && sign != '(' && follows_one_of(naming_words, error_, position_);
        copy(1);
        if (!opens || rest().starts_with(opening_mark)) return;
        const char closing_quote = sign == '(' ? ')' : sign;
        if (opens_name) {
            if (const std::size_t end = rest().find(closing_quote); end != no_position) copy(end + 1);
        } else if (const std::size_t size = quoted_size(rest(), closing_quote, payload_); size != 0) {
            mark(size);
            copy(1);
        }
    }

    [[nodiscard]] std::string_view rest() const { return error_.substr(position_); }

    void copy(std::size_t size) {
        const std::string_view piece = rest().substr(0, size);
        result_ += piece;
        position_ += piece.size();
    }

    void mark(std::size_t size) {
        result_.append(opening_mark).append(without_marks(rest().substr(0, size))).append(closing_mark);
        position_ += size;
    }

    const std::string_view error_;
    const searched_payload payload_;
    std::size_t position_ = 0;
    std::string result_;
};

}  // namespace quotations_detail

// Marks the parts of `error` that repeat values of `payload`. Field names are not marked, and earlier marks stay.
[[nodiscard]] inline std::string mark_quotations(std::string_view error, std::string_view payload, quotation_budget& budget) {
    return payload.empty() ? std::string{error} : quotations_detail::quotation_marker{error, {payload, budget}}.marked();
}

[[nodiscard]] inline std::string mark_quotations(std::string_view error, std::string_view payload) {
    quotation_budget budget;
    return mark_quotations(error, payload, budget);
}

[[nodiscard]] inline bool has_quotations(std::string_view text) noexcept { return text.contains(quotations_detail::opening_mark); }

// Replaces each marked part with ***. A text that was shortened may lack its last closing mark.
[[nodiscard]] inline std::string hide_quotations(std::string_view text) {
    using namespace quotations_detail;
    std::string result;
    for (std::size_t start = text.find(opening_mark); start != no_position; start = text.find(opening_mark)) {
        result.append(text.substr(0, start)).append("***");
        const std::size_t end = text.find(closing_mark, start);
        text.remove_prefix(end == no_position ? text.size() : end + closing_mark.size());
    }
    return result.append(text);
}

// The text as it was before it was marked.
[[nodiscard]] inline std::string show_quotations(std::string_view text) { return quotations_detail::without_marks(text); }

}  // namespace mqb::base
