#include "capacity.hpp"

#include "literals.hpp"

#include <mqb/sdk/broker/values.hpp>

#include "dialect.hpp"

#include <bit>
#include <map>
#include <set>

namespace mqb::sqlx {

namespace {

bool is_in_integer_range(const sql_type& column_type, std::string_view digits) {
    if (column_type.is_unsigned) {
        const auto number = broker::number_in<std::uint64_t>(digits);
        return number && std::cmp_less_equal(std::bit_width(*number), column_type.size);
    }
    const auto number = broker::number_in<std::int64_t>(digits);
    return number && std::cmp_less(std::bit_width(static_cast<std::uint64_t>(*number < 0 ? ~*number : *number)), column_type.size);
}

bool has_labels_for(const sql_type& column_type, std::string_view text) {
    const auto is_label = [&](std::string_view part) { return std::ranges::count(column_type.labels, part) != 0; };
    if (column_type.name == "enum") return is_label(text);
    while (!text.empty()) {
        const std::string_view member = text.substr(0, text.find(','));
        if (!is_label(member)) return false;
        text.remove_prefix(std::min(member.size() + 1, text.size()));
    }
    return true;
}

bool covers_number(const sql_type& wide, const sql_type& narrow) {
    if (wide.is_unsigned && !narrow.is_unsigned) return false;
    if (wide.group == family::real)
        return narrow.group != family::decimal && wide.scale >= narrow.scale &&
               wide.size >= (narrow.group == family::real ? narrow.size : 2 * narrow.size);
    if (wide.group == family::integer)
        return narrow.group == family::integer && wide.size >= narrow.size + (wide.is_unsigned == narrow.is_unsigned ? 0 : 1);
    return wide.size == unlimited ||
           (narrow.is_exact_number() && wide.scale >= narrow.scale && wide.whole_digits() >= narrow.whole_digits());
}

sql_type common_number(const sql_type& current, const sql_type& wanted) {
    for (const sql_type& candidate : {current, wanted, make_type(*current.language, "bigint")})
        if (covers_number(candidate, current) && covers_number(candidate, wanted)) return candidate;
    if (current.group == family::real) return text_type(*current.language);  // a cast to a decimal would round
    if (wanted.group == family::real) return decimal_type(*current.language, unlimited, unlimited);
    return decimal_type(*current.language, std::max(current.whole_digits(), wanted.whole_digits()), std::max(current.scale, wanted.scale));
}

// A label that only changes case is replaced, because most collations refuse to have both.
sql_type common_choice(sql_type current, const sql_type& wanted) {
    const std::set<std::string> kept(wanted.labels.begin(), wanted.labels.end());
    std::map<std::string, std::string> new_spellings;
    for (const std::string& label : wanted.labels)
        if (std::ranges::count(current.labels, label) == 0) new_spellings.emplace(lower_case(label), label);
    for (std::string& label : current.labels) {
        if (kept.contains(label)) continue;
        if (const auto spelling = new_spellings.extract(lower_case(label))) label = spelling.mapped();
    }
    std::set<std::string> known(current.labels.begin(), current.labels.end());
    for (const std::string& label : wanted.labels)
        if (known.insert(label).second) current.labels.push_back(label);
    return current;
}

sql_type common_time(const sql_type& current, const sql_type& wanted) {
    const std::string& name = wanted.name == "datetime" ? wanted.name : current.name;
    if (name == current.name && wanted.scale <= current.scale) return current;
    return make_type(*current.language, name, {std::max(current.scale, wanted.scale)});
}

sql_type common_type(const sql_type& current, const sql_type& wanted) {
    if (current.is_number() && wanted.is_number()) return common_number(current, wanted);
    if (current.group == family::date && wanted.group == family::timestamp) return wanted;
    if (current.group != wanted.group) {
        const bool is_unlimited_text = current.group == family::text && current.size == unlimited;
        const bool has_text_form = current.group != family::binary && current.group != family::bits && !current.is_array;
        const bool needs_text = wanted.group == family::text || current.group == family::text;
        return needs_text && has_text_form && !is_unlimited_text ? text_type(*current.language) : current;
    }
    switch (current.group) {
        case family::choice: return common_choice(current, wanted);
        case family::time:
        case family::timestamp: return common_time(current, wanted);
        case family::text:
        case family::binary:
        case family::bits: return wanted.size > current.size ? wanted : current;
        default: return current;
    }
}

}  // namespace

fit fit_of_number(const sql_type& column_type, std::string_view text) {
    const bool is_untyped = !column_type.language->traits.enforces_types;
    if (column_type.group == family::integer && is_in_integer_range(column_type, text)) return fit::exact;
    if (is_untyped && column_type.group != family::real && broker::number_in<std::int64_t>(text)) return fit::exact;
    const std::optional<base::decimal_digits> number = parse_decimal(text);
    if (!number) return fit::malformed;
    if (number->is_zero()) return fit::exact;
    if (number->is_negative && column_type.is_unsigned) return fit::too_large;
    if (is_untyped || column_type.group == family::real)
        return number->is_exact_at(column_type.scale) && survives_as_real(*number, column_type.size) ? fit::exact : fit::rounded;
    if (number->whole_digits() > column_type.whole_digits()) return fit::too_large;
    if (!number->is_exact_at(column_type.scale)) return fit::rounded;
    if (column_type.group == family::decimal) return fit::exact;
    return is_in_integer_range(column_type, integer_text(*number)) ? fit::exact : fit::too_large;
}

fit fit_of_time(const sql_type& column_type, std::string_view text) {
    if (fraction_digits(text) > column_type.scale) return fit::rounded;
    if (column_type.group == family::time) {
        // A date or an offset would be dropped.
        const std::size_t sign = column_type.name == "time" ? text.find_first_of("+-", 1) : std::string_view::npos;
        return text.find_first_of("123456789", sign) == std::string_view::npos ? fit::exact : fit::rounded;
    }
    const std::optional<base::scanned_time> moment = parse_time(text);
    if (!moment) return fit::malformed;
    if (!moment->is_exact_at(static_cast<int>(column_type.scale))) return fit::rounded;
    if (column_type.group == family::date) return moment->second_of_day == 0 && moment->is_exact_at(0) ? fit::exact : fit::rounded;
    return column_type.language->holds_instant(column_type, moment->local_seconds()) ? fit::exact : fit::too_large;
}

bool holds(const sql_type& column_type, value given) {
    const std::string_view text = given.data;
    switch (column_type.group) {
        case family::integer:
        case family::decimal:
        case family::real: return given.kind == type::boolean || (is_json_number(text) && fit_of_number(column_type, text) == fit::exact);
        case family::date:
        case family::time:
        case family::timestamp: return fit_of_time(column_type, text) == fit::exact;
        case family::text: return (column_type.name.ends_with("char") ? text_length(text) : std::ssize(text)) <= column_type.size;
        case family::binary: return (std::ssize(text) - std::ranges::count(text, '=')) * 3 / 4 <= column_type.size;
        case family::bits:
            if (is_bit_string(text)) return std::ssize(text) <= column_type.size;
            return std::cmp_less_equal(std::bit_width(bits_in_base64(text).value_or(0)), column_type.size);
        case family::choice: return has_labels_for(column_type, text);
        case family::boolean: return text == "true" || text == "false";
        case family::uuid: return text.size() == 36;
        default: return true;
    }
}

bool cuts_spaces(const sql_type& column_type, std::string_view text) {
    return text.ends_with(' ') && column_type.name == "varchar" && text_length(text) > column_type.size;
}

std::optional<sql_type> widened(const sql_type& current, const sql_type& wanted) {
    if (!current.language->traits.enforces_types || current.is_array != wanted.is_array) return {};
    sql_type result = common_type(current, wanted);
    result.is_array = current.is_array;
    result.collation.clear();
    if (result == current) return {};
    return result;
}

sql_type text_type(const dialect& language) { return make_type(language, language.text.long_text_type); }

sql_type decimal_type(const dialect& language, std::int64_t whole_digits, std::int64_t scale) {
    scale = std::max<std::int64_t>(scale, 0);
    const std::int64_t digits = std::max<std::int64_t>(whole_digits, 0) + scale;
    return language.decimal_of(digits, scale);
}

}  // namespace mqb::sqlx
