// Functions that parse and write one record of key=value text (logfmt) or CSV (RFC 4180).
#include "core/expressions/json_text.hpp"
#include "core/expressions/library/text_library.hpp"
#include "core/expressions/library/text_support.hpp"

namespace mqb::core::expressions::text_library {

namespace {

// The length is limited because a separator is compared at every position.
std::string_view read_separator(const call& c, std::size_t i, std::string_view if_absent) {
    const std::string_view separator = read_nonempty(c, i, if_absent);
    if (separator.size() > 16 || separator.find('"') != npos) reject(c, i, "must have at most 16 bytes and no double quote");
    return separator;
}

struct pair_syntax {
    std::string_view between;  // " " stands for any whitespace
    std::string_view assignment;

    explicit pair_syntax(const call& c) : between(read_separator(c, 1, " ")), assignment(read_separator(c, 2, "=")) {
        if (between == assignment) reject(c, 1, "separates the pairs and must differ from the separator of key and value");
    }
    [[nodiscard]] bool ends_pair(std::string_view rest) const noexcept {
        return rest.empty() || (between == " " ? whitespace.find(rest[0]) != npos : rest.starts_with(between));
    }
    [[nodiscard]] bool ends_token(std::string_view rest, bool is_key) const noexcept {
        return ends_pair(rest) || (is_key && rest.starts_with(assignment));
    }
};

// Resolves the escapes of JSON and \'. Any other backslash stays.
std::string_view unescape_pair_token(const call& c, std::string_view rest) {
    text_builder out{c, rest.size()};
    while (true) {
        out.append(take_bytes(rest, rest.find('\\')));
        if (rest.empty()) return out.view();
        std::size_t length = 0;
        const std::size_t simple = std::string_view{"\"'\\/bfnrt"}.find(rest[1]);  // take_quoted leaves no backslash at the end
        if (simple != npos) {
            out.push("\"'\\/\b\f\n\r\t"[simple]);
            rest.remove_prefix(2);
        } else if (const auto character = read_code_point(rest, length)) {
            out.append_character(*character);
            rest.remove_prefix(length);
        } else {
            out.append(take_bytes(rest, 1));
        }
    }
}

// Takes a key or a value, and leaves `rest` at a separator or at its end.
std::string_view take_pair_token(const call& c, std::string_view& rest, const pair_syntax& syntax, bool is_key) {
    const auto skip_padding = [&] {
        while (!syntax.ends_token(rest, is_key) && whitespace.find(rest[0]) != npos) rest.remove_prefix(1);
    };
    skip_padding();
    if (rest.starts_with('"') || rest.starts_with('\'')) {
        const char quote = take_bytes(rest, 1)[0];
        const auto content = take_quoted(rest, quote);
        if (!content) reject(c, 0, "has a quote that is not closed");
        skip_padding();
        if (!syntax.ends_token(rest, is_key)) reject(c, 0, "has no separator after a closing quote");
        return unescape_pair_token(c, *content);
    }
    std::size_t end = 0;
    while (!syntax.ends_token(rest.substr(end), is_key)) ++end;
    return strip_end(c, take_bytes(rest, end), whitespace);
}

value parse_key_value(const call& c) {
    std::string_view rest = read_text(c, 0);
    c.by.spend(c.at, rest.size() / 4);
    const pair_syntax syntax{c};
    builder<member> pairs{c};
    while (!rest.empty()) {
        const std::string_view key = take_pair_token(c, rest, syntax, true);
        if (take_prefix(rest, syntax.assignment)) {
            pairs.push({key, value::of(take_pair_token(c, rest, syntax, false))});
        } else if (!key.empty()) {
            pairs.push({key, value::of(true)});
        }
        take_bytes(rest, syntax.between.size());
    }
    return object_of_pairs(c, pairs.items());
}

void append_pair_token(text_builder& out, std::string_view text, const pair_syntax& syntax) {
    const bool needs_quotes = std::ranges::any_of(text, [&](char byte) {
        const bool is_in_separator = syntax.between.find(byte) != npos || syntax.assignment.find(byte) != npos;
        return is_in_separator || static_cast<unsigned char>(byte) <= ' ' || byte == '"' || byte == '\'';
    });
    if (needs_quotes) {
        out.append_quoted(text);
    } else {
        out.append(text);
    }
}

value write_key_value(const call& c) {
    const pair_syntax syntax{c};
    text_builder out{c};
    for (const member& field : read_object(c, 0)) {
        for (const value& item : field.what.is_list() ? c.by.elements_of(c.at, field.what) : std::span{&field.what, 1}) {
            c.by.spend(c.at, 1);
            if (out.size() != 0) out.append(syntax.between);
            append_pair_token(out, field.key, syntax);
            out.append(syntax.assignment);
            append_pair_token(out, read_scalar(c, 0, item), syntax);
        }
    }
    return out.finish();
}

std::string_view take_csv_field(const call& c, std::string_view& rest, std::string_view delimiter) {
    if (!take_prefix(rest, "\"")) {
        const std::string_view field = take_bytes(rest, place_of(delimiter, rest));
        if (field.find('\n') != npos) reject(c, 0, "has more than one CSV record; split it with lines(x)");
        return field;
    }
    text_builder out{c, 0};
    while (true) {
        out.append(take_bytes(rest, rest.find('"')));
        if (!take_prefix(rest, "\"")) reject(c, 0, "has a quote that is not closed");
        if (!take_prefix(rest, "\"")) return out.view();
        out.push('"');
    }
}

value name_csv_fields(const call& c, std::span<const value> fields, std::size_t names_argument) {
    const auto names = read_array(c, names_argument);
    if (names.size() != fields.size())
        reject(c, 0, "must have " + std::to_string(names.size()) + " fields, but has " + std::to_string(fields.size()));
    builder<member> pairs{c, names.size()};
    for (std::size_t i = 0; i < names.size(); ++i) pairs.push({read_scalar(c, names_argument, names[i]), fields[i]});
    return object_of_pairs(c, pairs.items());
}

value parse_csv_record(const call& c) {
    std::string_view rest = read_text(c, 0);
    const bool has_only_names = c.size() == 2 && c[1].is_list();
    const std::string_view delimiter = has_only_names ? "," : read_separator(c, 1, ",");
    if (rest.ends_with('\n')) rest.remove_suffix(1);
    if (rest.ends_with('\r')) rest.remove_suffix(1);
    builder<value> fields{c};
    do { fields.push(value::of(take_csv_field(c, rest, delimiter))); } while (take_prefix(rest, delimiter));
    if (!rest.empty()) reject(c, 0, "has no delimiter after the closing quote of field " + std::to_string(fields.size()));
    return has_only_names || c.size() == 3 ? name_csv_fields(c, fields.items(), c.size() - 1) : fields.finish();
}

value write_csv_record(const call& c) {
    const auto items = read_array(c, 0);
    const std::string_view delimiter = read_separator(c, 1, ",");
    text_builder out{c};
    for (std::size_t i = 0; i < items.size(); ++i) {
        const std::string_view field = read_scalar(c, 0, items[i]);
        const bool is_blank_line = items.size() == 1 && field.empty();
        const bool needs_quotes = is_blank_line || field.find_first_of("\"\r\n") != npos || field.find_first_of(delimiter) != npos;
        if (i != 0) out.append(delimiter);
        if (needs_quotes) out.push('"');
        for (const char byte : field) {
            if (byte == '"') out.push('"');
            out.push(byte);
        }
        if (needs_quotes) out.push('"');
    }
    return out.finish();
}

constexpr function record_table[] = {
    {"parseKeyValue", 1, 3, false, true, &parse_key_value},
    {"toKeyValue", 1, 3, false, true, &write_key_value},
    {"parseCsv", 1, 3, false, true, &parse_csv_record},
    {"toCsv", 1, 2, false, true, &write_csv_record},
};

}  // namespace

std::span<const function> record_functions() noexcept { return record_table; }

}  // namespace mqb::core::expressions::text_library
