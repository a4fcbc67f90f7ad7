// Functions that search, cut, join and pad strings. Positions and lengths count characters.
#include "core/expressions/json_text.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

namespace mqb::core::expressions::text_library {

namespace {

value replace_literal(const call& c) {
    std::string_view rest = read_text(c, 0);
    const std::string_view target = read_nonempty(c, 1);
    const std::string_view replacement = read_scalar(c, 2, c[2]);
    text_builder out{c, rest.size()};
    for (std::size_t left = read_count(c, 3, npos); left > 0; --left) {
        const std::size_t found = place_of(target, rest);
        if (found == npos) break;
        out.append(rest.substr(0, found));
        out.append(replacement);
        rest.remove_prefix(found + target.size());
    }
    out.append(rest);
    return out.finish();
}

// A pattern that is taken literally replaces nothing, which would leave data unmasked without a sign.
prepared_data refuse_pattern(const call_site& site) {
    const std::string_view target = site.literal_text(1).value_or("");
    for (const std::string_view sign : {"\\d", "\\s+", "\\w+", "\\D", "0-9]", "[a-z", "[A-Z", "[^", ".*", ".+"})
        if (target.contains(sign))
            site.fail(1, "\"replace\" would search for this text literally; use \"replacePattern\", with escapes if that is meant");
    return nullptr;
}

value replace_many(const call& c) {
    std::string_view rest = read_text(c, 0);
    const auto rules = read_object(c, 1);
    for (const member& rule : rules) {
        if (rule.key.empty()) reject(c, 1, "must not have an empty key");
        c.by.spend(c.at, rest.size() * (1 + rule.key.size() / 64) / 8);
    }
    text_builder out{c, rest.size()};
    while (!rest.empty()) {
        const auto rule = std::ranges::find_if(rules, [&](const member& candidate) { return rest.starts_with(candidate.key); });
        if (rule == rules.end()) {
            out.append(take_bytes(rest, 1));
        } else {
            out.append(read_scalar(c, 1, rule->what));
            rest.remove_prefix(rule->key.size());
        }
    }
    return out.finish();
}

value join_items(const call& c) {
    const auto items = read_array(c, 0);
    const std::string_view separator = read_text(c, 1);
    text_builder out{c};
    for (std::size_t i = 0; i < items.size(); ++i) {
        if (i != 0) out.append(separator);
        out.append(read_scalar(c, 0, items[i]));
    }
    return out.finish();
}

value pad_text(const call& c, bool is_at_start) {
    std::string_view text = read_scalar(c, 0, c[0]);
    const std::size_t width = read_count(c, 1);
    const std::string_view filler = read_nonempty(c, 2, " ");
    const std::size_t missing = width - std::min(width, base::count_characters(text));
    const std::size_t filler_length = std::max<std::size_t>(base::count_characters(filler), 1);
    text_builder out{c, text.size() + missing};
    const bool has_leading_sign = c[0].is_number() && filler == "0" && text.starts_with('-');
    if (has_leading_sign) out.append(take_bytes(text, 1));
    if (!is_at_start) out.append(text);
    out.append_copies(filler, missing / filler_length);
    out.append(base::first_characters(filler, missing % filler_length));
    if (is_at_start) out.append(text);
    return out.finish();
}

value trim_start(const call& c) { return value::of(strip_start(c, read_text(c, 0), read_text(c, 1, whitespace))); }
value trim_end(const call& c) { return value::of(strip_end(c, read_text(c, 0), read_text(c, 1, whitespace))); }

value trim_prefix(const call& c) {
    std::string_view text = read_text(c, 0);
    take_prefix(text, read_text(c, 1));
    return value::of(text);
}

value trim_suffix(const call& c) {
    std::string_view text = read_text(c, 0);
    const std::string_view suffix = read_text(c, 1);
    if (text.ends_with(suffix)) text.remove_suffix(suffix.size());
    return value::of(text);
}

value text_before(const call& c) {
    std::string_view text = read_text(c, 0);
    return value::of(take_until(text, read_nonempty(c, 1)));
}

value text_after(const call& c) {
    std::string_view text = read_text(c, 0);
    take_until(text, read_nonempty(c, 1));
    return value::of(text);
}

value repeat_text(const call& c) {
    text_builder out{c, 0};
    out.append_copies(read_text(c, 0), read_count(c, 1));
    return out.finish();
}

value truncate_text(const call& c) {
    const std::string_view text = read_text(c, 0);
    const std::size_t width = read_count(c, 1);
    const std::string_view suffix = base::first_characters(read_text(c, 2), width);
    if (base::count_characters(text) <= width) return value::of(text);
    text_builder out{c};
    out.append(base::first_characters(text, width - base::count_characters(suffix)));
    out.append(suffix);
    return out.finish();
}

value mask_text(const call& c) {
    const std::string_view text = read_scalar(c, 0, c[0]);
    const std::size_t length = base::count_characters(text);
    const std::size_t visible = read_count(c, 1);
    const std::size_t hidden = visible < length ? length - visible : length;
    text_builder out{c, text.size()};
    out.append_copies(read_nonempty(c, 2, "*"), hidden);
    out.append(text.substr(base::first_characters(text, hidden).size()));
    return out.finish();
}

// Searches the reversed strings, because rfind takes quadratic time.
std::size_t last_place_of(const call& c, std::string_view part, std::string_view text) {
    text_builder mirror{c, text.size() + part.size()};
    mirror.append(text);
    mirror.append(part);
    std::ranges::reverse(mirror.items());
    const std::size_t found = place_of(mirror.view().substr(0, part.size()), mirror.view(), part.size());
    return found == npos ? npos : text.size() - found;
}

value position_in(const call& c, bool is_last) {
    const value not_found = value::of(decimal::of(-1));
    if (c[0].is_list()) {
        const auto position = c.by.find_element(c.at, c[0], c[1], is_last).position;
        return position ? count_value(*position) : not_found;
    }
    const std::string_view text = read_bytes(c, 0);
    const std::string_view part = read_bytes(c, 1);
    const std::size_t found = is_last ? last_place_of(c, part, text) : place_of(part, text);
    if (found == npos) return not_found;
    return count_value(c[0].is_bytes() ? found : base::count_characters(text.substr(0, found)));
}

value split_characters(const call& c) {
    std::string_view rest = read_text(c, 0);
    builder<value> out{c, base::count_characters(rest)};
    while (!rest.empty()) out.push(value::of(take_bytes(rest, base::first_characters(rest, 1).size())));
    return out.finish();
}

value split_lines(const call& c) {
    std::string_view rest = read_text(c, 0);
    builder<value> out{c, static_cast<std::size_t>(std::ranges::count(rest, '\n')) + 1};
    while (!rest.empty()) {
        std::string_view line = take_until(rest, "\n");
        if (line.ends_with('\r')) line.remove_suffix(1);
        out.push(value::of(line));
    }
    return out.finish();
}

value split_words(const call& c) {
    std::string_view rest = read_text(c, 0);
    builder<value> out{c};
    while (true) {
        take_bytes(rest, rest.find_first_not_of(whitespace));
        if (rest.empty()) return out.finish();
        out.push(value::of(take_bytes(rest, rest.find_first_of(whitespace))));
    }
}

value to_code_points(const call& c) {
    const std::string_view text = read_text(c, 0);
    builder<value> out{c, base::count_characters(text)};
    for (std::size_t at = 0; at < text.size();) out.push(count_value(next_character(text, at)));
    return out.finish();
}

value from_code_points(const call& c) {
    text_builder out{c};
    for (const value& item : read_array(c, 0)) {
        const std::int64_t point = item.is_number() ? whole(c.by.number_of(c.at, item)).value_or(-1) : -1;
        if (point < 0 || point > 0x10ffff || base::is_surrogate(static_cast<char32_t>(point)))
            reject(c, 0, "must contain only Unicode code points");
        out.append_character(static_cast<char32_t>(point));
    }
    return out.finish();
}

constexpr function string_table[] = {
    {"replace", 3, 4, false, true, &replace_literal, &refuse_pattern},
    {"replaceMany", 2, 2, false, true, &replace_many},
    {"join", 1, 2, false, true, &join_items},
    {"padStart", 2, 3, false, true, [](const call& c) { return pad_text(c, true); }},
    {"padEnd", 2, 3, false, true, [](const call& c) { return pad_text(c, false); }},
    {"trimStart", 1, 2, false, true, &trim_start},
    {"trimEnd", 1, 2, false, true, &trim_end},
    {"trimPrefix", 2, 2, false, true, &trim_prefix},
    {"trimSuffix", 2, 2, false, true, &trim_suffix},
    {"before", 2, 2, false, true, &text_before},
    {"after", 2, 2, false, true, &text_after},
    {"repeat", 2, 2, false, true, &repeat_text},
    {"truncate", 2, 3, false, true, &truncate_text},
    {"mask", 1, 3, false, true, &mask_text},
    {"indexOf", 2, 2, false, true, [](const call& c) { return position_in(c, false); }},
    {"lastIndexOf", 2, 2, false, true, [](const call& c) { return position_in(c, true); }},
    {"chars", 1, 1, false, true, &split_characters},
    {"lines", 1, 1, false, true, &split_lines},
    {"words", 1, 1, false, true, &split_words},
    {"codePoints", 1, 1, false, true, &to_code_points},
    {"fromCodePoints", 1, 1, false, true, &from_code_points},
};

}  // namespace

std::span<const function> string_functions() noexcept { return string_table; }

}  // namespace mqb::core::expressions::text_library
