#include "sql_type.hpp"

#include "scanner.hpp"

#include "dialect.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::sqlx {

namespace {

constexpr known_type common_types[] = {{"smallint", family::integer, 16},
                                       {"int", family::integer, 32},
                                       {"integer", family::integer, 32},
                                       {"bigint", family::integer, 64},
                                       {"numeric", family::decimal},
                                       {"decimal", family::decimal},
                                       {"boolean", family::boolean},
                                       {"char", family::text, 1},
                                       {"varchar", family::text},
                                       {"bit", family::bits, 1},
                                       {"json", family::json},
                                       {"uuid", family::uuid},
                                       {"date", family::date},
                                       {"time", family::time},
                                       {"timestamp", family::timestamp}};

constexpr std::pair<std::string_view, std::string_view> type_aliases[] = {{"character varying", "varchar"},
                                                                          {"character", "char"},
                                                                          {"bit varying", "varbit"},
                                                                          {"time without time zone", "time"},
                                                                          {"time with time zone", "timetz"},
                                                                          {"timestamp without time zone", "timestamp"},
                                                                          {"timestamp with time zone", "timestamptz"},
                                                                          {"geomcollection", "geometrycollection"}};

known_type look_up_type(const dialect& language, std::string_view name) {
    using list = std::span<const known_type>;
    for (const auto& [alias, meaning] : type_aliases)
        if (name == alias) name = meaning;
    for (const list types : {list(common_types), language.traits.own_types})
        if (const auto found = std::ranges::find(types, name, &known_type::name); found != types.end()) return *found;
    return {name, family::other};
}

void classify_type(sql_type& result) {
    const known_type known = look_up_type(*result.language, result.name);
    result.name = std::string(known.name);
    result.group = known.group;
    result.size = known.size;
    const auto modifier = [&](std::size_t index, std::int64_t otherwise) {
        return index < result.modifiers.size() ? result.modifiers[index] : otherwise;
    };
    switch (result.group) {
        case family::integer: result.scale = 0; break;
        case family::real: result.scale = modifier(1, unlimited); break;
        case family::decimal:
            result.size = modifier(0, unlimited);
            result.scale = modifier(1, result.modifiers.empty() ? unlimited : 0);
            break;
        case family::time:
        case family::timestamp: result.scale = modifier(0, result.language->traits.default_time_scale); break;
        default: result.size = result.name == "vector" ? unlimited : modifier(0, known.size);
    }
}

bool is_word_character(char c) noexcept { return base::is_alphanumeric(c) || c == '_'; }

// A word can be qualified and quoted, as in shop."Order state". Empty if it is malformed.
std::string take_type_word(scanner& text) {
    bool is_quoted = false;
    std::string word;
    for (const char c : text.rest) {
        if (c == '"')
            is_quoted = !is_quoted;
        else if (c == '\0' || (!is_quoted && !is_word_character(c) && c != '.'))
            break;
        word += is_quoted ? c : base::to_lower(c);
    }
    text.take(word.size());
    return is_quoted ? "" : word;
}

// After the opening quote.
std::string take_type_label(scanner& text) {
    std::string label;
    while (!text.rest.empty()) {
        if (text.skip("'") && !text.rest.starts_with('\'')) break;
        const bool is_escaped = text.skip("\\");
        if (is_escaped && text.skip("n"))
            label += '\n';
        else if (is_escaped && text.skip("r"))
            label += '\r';
        else if (is_escaped && text.skip("0"))
            label += '\0';
        else
            label += text.take(1);
    }
    return label;
}

// After the opening parenthesis. Modifiers with words, as in geometry(Point,4326), only restrict a type and are left out.
bool take_type_modifiers(scanner& text, sql_type& result) {
    bool has_words = false;
    do {
        text.skip_spaces();
        if (text.skip("'")) {
            result.labels.push_back(take_type_label(text));
            continue;
        }
        const std::string_view word = text.take_while([](char c) { return is_word_character(c) || c == '-'; });
        const auto number = broker::number_in<std::int32_t>(word);
        has_words = has_words || !number;
        result.modifiers.push_back(number.value_or(0));
    } while (text.skip(","));
    if (has_words) result.modifiers.clear();
    return text.skip(")") && result.modifiers.size() <= 2;
}

// With doubled characters, the literal ends in the same place under every sql_mode.
std::string label_literal(std::string_view label) {
    std::string literal = "'";
    for (const char c : label) literal.append(c == '\'' || c == '\\' ? 2 : 1, c);
    return literal + '\'';
}

}  // namespace

std::int64_t sql_type::whole_digits() const noexcept {
    if (group == family::decimal) return size == unlimited ? unlimited : size - scale;
    const std::int64_t bits = is_unsigned ? size : size - 1;
    return bits * 301 / 1000 + 1;  // log10(2)
}

std::string sql_type::sql() const {
    std::string list;
    for (const std::int64_t modifier : modifiers) list += sdk::join(',', modifier);
    for (const std::string& label : labels) list += ',' + label_literal(label);
    std::string text = name;
    if (!list.empty()) text += sdk::join('(', list.substr(1), ')');
    if (is_unsigned) text += " unsigned";
    if (has_zero_fill) text += " zerofill";
    if (is_array) text += "[]";
    if (!collation.empty()) text += " COLLATE " + collation;
    return text;
}

std::optional<sql_type> parse_type(const dialect& language, std::string_view text) {
    const bool has_attributes = language.traits.has_type_attributes;
    // MariaDB notes a storage format in a comment.
    scanner input{has_attributes && text.ends_with("*/") ? text.substr(0, text.rfind("/*")) : text};
    sql_type result{.name = {}, .language = &language};
    for (; !input.rest.empty(); input.skip_spaces()) {
        if (input.skip("(")) {
            if (!take_type_modifiers(input, result)) return {};
        } else if (!has_attributes && input.skip("[]")) {
            result.is_array = true;
        } else if (const std::string word = take_type_word(input); word.empty()) {
            return {};
        } else if (has_attributes && word == "unsigned") {
            result.is_unsigned = true;
        } else if (has_attributes && word == "zerofill") {
            result.has_zero_fill = true;
        } else {
            result.name += result.name.empty() ? word : ' ' + word;
        }
    }
    if (result.name.starts_with("interval ")) {
        result.last_interval_field = result.name.substr(result.name.rfind(' ') + 1);
        result.name = "interval";
    }
    classify_type(result);
    if (result.name.empty() || (!result.labels.empty() && result.group != family::choice)) return {};
    return result;
}

sql_type make_type(const dialect& language, std::string_view name, std::vector<std::int64_t> modifiers) {
    sql_type result{.name = std::string(name), .modifiers = std::move(modifiers), .language = &language};
    classify_type(result);
    return result;
}

sql_type type_of_column(const dialect& language, const column& described) {
    sql_type result = language.type_of(described);
    if (described.kind == type::json) result.group = family::json;  // MariaDB declares it as text
    return result;
}

}  // namespace mqb::sqlx
