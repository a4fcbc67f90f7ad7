#include "field_converter.hpp"

#include "dialects/postgres_text.hpp"
#include "sql/capacity.hpp"
#include "sql/literals.hpp"
#include "types/nested_values.hpp"

#include <mqb/base/hex.hpp>

#include <bit>
#include <bitset>

namespace mqb::sqlx::schema {

namespace {

// Whether an empty string, as from an empty CSV cell, stands for NULL.
bool lacks_empty_value(const sql_type& declared, type kind) {
    if (kind != type::text) return kind != type::binary && kind != type::json && !declared.name.empty();
    return declared.group == family::date || declared.group == family::time || declared.group == family::uuid ||
           declared.name == "daterange" || declared.name == "datemultirange";
}

bool is_nonfinite_text(std::string_view text) {
    const std::string word = unsigned_word(text);
    return word == "nan" || word == "inf" || word == "infinity";
}

bool is_respelled(value given, const sql_type& declared) {
    if (given.kind != type::text) return false;
    if (declared.group == family::boolean) return !holds(declared, given);
    return declared.is_number() && !is_json_number(given.data) && parse_decimal(given.data).has_value();
}

bool is_bytea_hex(std::string_view text) {
    const auto is_hex_digit = [](char c) { return base::hex_value(c) >= 0; };
    return text.starts_with("\\x") && text.size() % 2 == 0 && std::ranges::all_of(text.substr(2), is_hex_digit);
}

value uuid_bytes(std::string_view text, std::string_view column_title, std::string& scratch) {
    constexpr std::size_t literal_size = 34;
    std::string literal = sdk::join("\\x", text);
    std::erase(literal, '-');
    if (literal.size() != literal_size || !is_bytea_hex(literal))
        throw sdk::rejected(column_title, " needs a UUID, not ", broker::quoted(text));
    return postgres_value(type::binary, literal, scratch);
}

bool has_signed_year(std::string_view text) { return (text.starts_with('+') || text.starts_with('-')) && base::scan_time(text); }

// ISO 8601 has a year 0, so its year -1 is 2 BC.
std::string with_era(std::string_view signed_date) {
    std::string_view rest = signed_date.substr(1);
    if (signed_date.starts_with('+')) return std::string(rest);
    std::string year = std::to_string(broker::number_in<std::int64_t>(base::take_digits(rest)).value() + 1);
    if (year.size() < 4) year.insert(0, 4 - year.size(), '0');
    return sdk::join(year, rest, " BC");
}

// Each part has a sign, because the style sql_standard would apply the first one to all.
std::string interval_literal(std::string_view json, std::string_view column_title) {
    json::document reader(json_levels(1));
    std::string literal;
    for (const json::node& part : reader.read(json)) {
        const bool is_unit = part.name == "months" || part.name == "days" || part.name == "milliseconds";
        if (!is_unit || !is_json_number(part.text))
            throw sdk::rejected(column_title, " needs months, days and milliseconds, not ", broker::quoted(json));
        literal += sdk::join(part.text.starts_with('-') ? "" : "+", part.text, ' ', part.name, ' ');
    }
    return literal;
}

void append_array_element(std::string& literal, value element) {
    if (element.is_null()) {
        literal += "NULL";
        return;
    }
    literal += '"';
    if (element.kind == type::binary) {
        literal += "\\\\x";
        base::append_hex(literal, element.data);
    } else {
        for (const char c : element.data) literal.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
    }
    literal += '"';
}

std::string_view typed_json(const json_field& field, std::string_view column_title, std::string& scratch) try {
    scratch.clear();
    types::append_as_typed_json(scratch, field.raw, *field.declared);
    return scratch;
} catch (const types::type_error& error) { throw sdk::rejected("in the value for ", column_title, ", ", error.what()); }

}  // namespace

void field_converter::adopt(const table_description& table) {
    targets_.clear();
    money_ = table.money;
    for (const column& described : table.columns) {
        std::string title =
            sdk::join("the column ", broker::quoted(described.name), " (", described.declared_type, ") of ", table.sql_name);
        targets_.push_back(
            {std::move(title), type_of_column(language_, described), described.kind, language_.has_numeric_affinity(described)});
    }
}

value field_converter::convert(const json_field& field, std::size_t column_index, std::string& scratch,
                               std::span<const std::string> json_nulls) {
    const target& to = targets_[column_index];
    const value given = field.parsed;
    if (given.is_null() && (to.kind != type::json || std::ranges::count(json_nulls, field.name) == 0)) return given;
    declared_ = field.declared;
    try {
        return to_column(field, to, scratch);
    } catch (const sdk::failure& failed) {
        if (declared_ == nullptr) throw;
        throw sdk::failure(failed.answer, sdk::join(failed.what(), " (the field ", broker::quoted(field.name), " has the type ",
                                                    declared_->type.name(), ')'));
    }
}

value field_converter::to_column(const json_field& field, const target& to, std::string& scratch) {
    const value given = field.parsed;
    if (to.kind == type::json && declared_ != nullptr && declared_->type.is_nested() && !given.is_null()) {
        const std::string_view json = typed_json(field, to.title, scratch);
        return json == "null" ? value{} : to_json(json, to);
    }
    if (to.kind == type::json) return to_json(field.raw, to);
    if (to.has_numeric_affinity && given.kind == type::text) {
        if (given.data.empty() && is_source_text(to)) return given;
        check_affinity(given.data, to);
    }
    if (given.data.empty() && lacks_empty_value(to.declared, to.kind)) return {};
    if (to.kind != type::array) return to_scalar(given, to, scratch);
    if (!field.raw.starts_with('[')) {
        const auto check_element = [&](std::string_view element) {
            if (parse_decimal(element)) check_amount(element, to);
        };
        if (!money_.has_cents() && to.declared.name == "money")
            visit_postgres_elements(to.declared, given.data, check_element);
        else if (language_.rounds_elements(to.declared, given.data))
            report_rounding(given.data, to);
        return to_text(given, to, scratch);
    }
    scratch.clear();
    append_array(scratch, field.raw, to, 0);
    return {type::text, scratch};
}

// Nothing: the column alone decides how the value is read.
std::optional<value> field_converter::by_declared_type(value given, const target& to, std::string& scratch) {
    using types::type_kind;
    const bool is_element = to.kind == type::array && declared_->type.kind == type_kind::list;
    const type_kind kind = is_element ? declared_->children.front().type.kind : declared_->type.kind;
    const bool is_binary_column = to.declared.group == family::binary;
    if (kind == type_kind::binary && to.kind == type::number && !language_.traits.enforces_types) return to_binary(given, to, scratch);
    const bool has_calendar = to.declared.group == family::date || to.declared.group == family::timestamp;
    if (has_calendar && language_.traits.enforces_types && has_signed_year(given.data)) {
        const std::string date = with_era(given.data);
        const value stored = to_time({type::text, date}, to, scratch);
        scratch = std::string(stored.data);
        return value{stored.kind, scratch};
    }
    if (kind == type_kind::uuid && is_binary_column) return uuid_bytes(given.data, to.title, scratch);
    if (kind == type_kind::interval && given.kind == type::json && to.declared.name == "interval") {
        scratch = interval_literal(given.data, to.title);
        if (language_.rounds_text(to.declared, scratch)) report_rounding(scratch, to);
        return value{type::text, scratch};
    }
    if (kind == type_kind::binary && to.declared.group == family::text)
        warn_once(to, "stores binary data as base64; to store the bytes, give it a binary type");
    if (kind == type_kind::string && is_binary_column)
        warn_once(to, "reads a string as base64; if it is that, declare it as binary with the step `types`, or else alter the column");
    // The server's own error would not name the field's type.
    const bool may_be_too_long = std::ssize(given.data) > to.declared.size && to.declared.name.ends_with("char");
    if (may_be_too_long && !given.data.ends_with(' ') && !holds(to.declared, given))
        throw sdk::rejected("the value is too long for ", to.title);
    return {};
}

// For a number that goes into `money` of a currency without cents.
void field_converter::check_amount(std::string_view text, const target& to) {
    if (money_.has_comma && text.find('.') != std::string_view::npos)
        throw sdk::rejected(to.title, " would take the point in ", broker::quoted(text),
                            " for a thousands separator; use the type numeric");
    if (!parse_decimal(text).value().is_exact_at(money_.scale)) report_rounding(text, to);
}

value field_converter::to_scalar(value given, const target& to, std::string& scratch) {
    if (given.is_null()) return given;
    if (declared_ != nullptr)
        if (const std::optional<value> typed = by_declared_type(given, to, scratch)) return *typed;
    if (to.kind == type::boolean) given = to_boolean(given, to);
    const bool may_be_text = declared_ == nullptr || declared_->type.kind == types::type_kind::string || declared_->type.is_nested();
    const bool may_be_inferred = config_.create && (source_ == changes::origin::unknown || source_ == changes::origin::mongodb);
    if (may_be_inferred && may_be_text && language_.traits.enforces_types && is_respelled(given, to.declared)) {
        if (rejects_rounding(to))
            throw sdk::rejected(to.title, " would change the spelling of the string ", broker::quoted(given.data),
                                "; alter it to text, or convert the field with the step `types`");
        host_.count("rounded_values", 1);
        warn_once(to, "changes the spelling of a string; further ones are only counted. Alter it to text, or set on_rounding: reject");
    }
    if (to.declared.is_number()) return to_number(given, to, scratch);
    switch (to.declared.group) {
        case family::date:
        case family::time:
        case family::timestamp: return to_time(given, to, scratch);
        case family::bits: return to_bits(given, to, scratch);
        case family::binary: return to_binary(given, to, scratch);
        default: break;
    }
    if (to.kind == type::binary) return to_binary(given, to, scratch);
    if (!money_.has_cents() && to.declared.name == "money" && parse_decimal(given.data))
        check_amount(given.data, to);
    else if (language_.rounds_text(to.declared, given.data))
        report_rounding(given.data, to);
    return to.kind == type::text || to.kind == type::array ? to_text(given, to, scratch) : given;
}

value field_converter::to_boolean(value given, const target& to) const {
    if (given.kind == type::boolean) return given;
    const std::string word = lower_case(given.data);
    if (word == "true" || word == "false") return {type::boolean, word == "true" ? "true" : "false"};
    if (!language_.may_be_boolean(word)) throw sdk::rejected(to.title, " needs a boolean, not ", broker::quoted(given.data));
    return given;
}

value field_converter::to_number(value given, const target& to, std::string& scratch) {
    if (given.kind == type::boolean) return {type::integer, given.data == "true" ? "1" : "0"};
    const fit outcome = fit_of_number(to.declared, given.data);
    if (outcome == fit::too_large) throw sdk::rejected("the value ", broker::quoted(given.data), " is out of range for ", to.title);
    if (outcome == fit::malformed) {
        if (language_.may_be_number(given.data)) return given;
        if (!is_nonfinite_text(given.data))
            throw sdk::rejected(to.title, " needs a number, not ", broker::quoted(given.data),
                                given.data.starts_with(R"({"$number)") ? "; set extended_json: plain on the mongodb input" : "");
        report_invalid("NaN or an infinite number", "NULL", to);
        return {};
    }
    if (outcome == fit::rounded) {
        report_rounding(given.data, to);
        return given;
    }
    if (to.declared.group == family::integer && !broker::number_in<std::int64_t>(given.data)) {
        scratch = integer_text(parse_decimal(given.data).value());
        return {type::integer, scratch};
    }
    return language_.number_parameter(to.declared, given, scratch);
}

std::string_view field_converter::with_iso_date(std::string_view text, const target& to, std::string& scratch) {
    if (begins_with_year(text) || text.ends_with("infinity")) return text;
    if (config_.date_order == "iso")
        throw sdk::rejected(to.title, " needs a date in ISO 8601, not ", broker::quoted(text),
                            "; set date_order to dmy, mdy or ymd, or convert it with parseDate");
    if (config_.date_order) {
        reordered_date date = reorder_date(text, *config_.date_order);
        if (date.text.empty())
            throw sdk::rejected(to.title, " needs a date in ISO 8601 or in the date_order ", *config_.date_order, ", not ",
                                broker::quoted(text), date.fault.empty() ? "" : ": ", date.fault);
        scratch = std::move(date.text);
        return scratch;
    }
    if (language_.traits.enforces_types)
        warn_once(to, "receives a date that is not ISO 8601, so the server guesses the order of day, month and year; set date_order");
    return text;
}

value field_converter::to_time(value given, const target& to, std::string& scratch) {
    if (given.kind != type::text) return to.kind == type::text ? value{type::text, given.data} : given;
    const std::string_view text = to.declared.group == family::time ? given.data : with_iso_date(given.data, to, scratch);
    if (!language_.traits.enforces_types) return {type::text, text};
    if (const std::string_view kind = language_.unstorable_date(text); !kind.empty()) {
        report_invalid(kind, "NULL", to);
        return {};
    }
    const fit outcome = fit_of_time(to.declared, text);
    if (outcome != fit::exact && source_ != changes::origin::mysql)  // MySQL can store such a day, so the target decides
        if (const std::string fault = calendar_fault(text); !fault.empty())
            throw sdk::rejected(to.title, " cannot store ", broker::quoted(text), ": ", fault);
    if (outcome == fit::rounded) report_rounding(text, to);
    if (to.declared.group != family::timestamp || to.declared.name == "timestamptz") return {type::text, text};

    // PostgreSQL would ignore an offset, and MariaDB refuse it.
    const std::optional<base::scanned_time> moment = parse_time(text);
    if (moment && moment->offset) {
        scratch = utc_text(*moment);
        return {type::text, scratch};
    }
    if (!moment && language_.ignores_zone_name(text))
        throw sdk::rejected(to.title, " would ignore the name of the time zone in ", broker::quoted(text),
                            "; write an offset such as +02:00, or use timestamptz");
    return {type::text, text};
}

// A string with a digit for each bit would be too long for the column if it were base64.
value field_converter::to_bits(value given, const target& to, std::string& scratch) const {
    const std::int64_t width = to.declared.size;
    const bool takes_digits = language_.traits.has_bit_strings;
    const bool is_digit_string = given.kind == type::text && is_bit_string(given.data) && std::ssize(given.data) == width;
    std::optional<std::uint64_t> number;
    if (given.kind == type::boolean || (width == 1 && (given.data == "true" || given.data == "false")))
        number = given.data == "true" ? 1 : 0;
    else if (takes_digits && (is_digit_string || (source_ != changes::origin::mysql && !given.data.ends_with('='))))
        return {type::text, given.data};
    else if (given.kind != type::text)
        number = broker::number_in<std::uint64_t>(given.data);
    else if (is_digit_string || source_ == changes::origin::postgres)
        number = broker::number_in<std::uint64_t>(given.data, 2);
    if (!number && given.kind == type::text) number = given.data.empty() ? 0 : bits_in_base64(given.data);
    if (!number || std::cmp_greater(std::bit_width(*number), width))
        throw sdk::rejected(to.title, " needs a boolean, a number or base64 that fits its bits, not ", broker::quoted(given.data));
    if (!takes_digits) {
        scratch = std::to_string(*number);
        return {type::integer, scratch};
    }
    scratch = std::bitset<64>(*number).to_string().substr(static_cast<std::size_t>(64 - std::min<std::int64_t>(width, 64)));
    return {type::text, scratch};
}

value field_converter::to_binary(value given, const target& to, std::string& scratch) const {
    if (is_bytea_hex(given.data)) return postgres_value(type::binary, given.data, scratch);
    scratch.clear();
    if (given.kind != type::text || (!given.data.empty() && !broker::decode_base64(given.data, scratch)))
        throw sdk::rejected("the value for ", to.title, " must be a base64 string, because the column is binary");
    return {type::binary, scratch};
}

value field_converter::to_text(value given, const target& to, std::string& scratch) {
    if (language_.traits.stores_nul || given.data.find('\0') == std::string_view::npos) return {type::text, given.data};
    report_invalid("a NUL character", "U+FFFD", to);
    scratch.clear();
    for (const char& c : given.data) scratch += c == '\0' ? "\xef\xbf\xbd" : std::string_view(&c, 1);
    return {type::text, scratch};
}

value field_converter::to_json(std::string_view json, const target& to) {
    if (const auto number = language_.rounded_json_number(to.declared, json)) report_rounding(*number, to);
    if (to.has_numeric_affinity && fit_of_number(to.declared, json) == fit::rounded) report_rounding(json, to);
    return {type::json, json};
}

void field_converter::append_array(std::string& literal, std::string_view json, const target& to, std::size_t depth) {
    constexpr std::size_t max_dimensions = 6;
    if (depth >= max_dimensions) throw sdk::rejected("an array has more than 6 dimensions, in ", to.title);
    json::document reader(json_levels(1));
    std::string scratch;
    literal += '{';
    for (const json::node& element : reader.read(json)) {
        if (literal.back() != '{') literal += to.declared.name == "box" ? ';' : ',';
        if (element.raw.starts_with('['))
            append_array(literal, element.raw, to, depth + 1);
        else
            append_array_element(literal, to_scalar(sql_value_of(element), to, scratch));
    }
    literal += '}';
}

// Whether a string for this column was text in its source. A CSV cell or a decimal of Debezium can stand for a number.
bool field_converter::is_source_text(const target& to) const {
    const bool is_from_sql = source_ == changes::origin::postgres || source_ == changes::origin::mysql;
    return is_from_sql && (config_.format != changes::format::debezium || to.kind == type::integer);
}

// SQLite converts text that looks like a number, even in a column that is declared as STRING or UUID.
void field_converter::check_affinity(std::string_view text, const target& to) {
    if (!parse_decimal(text)) return;
    const auto integer = broker::number_in<std::int64_t>(text);
    if (integer && std::to_string(integer.value()) == text && to.declared.group != family::real) return;
    const bool is_for_numbers = to.declared.group == family::real || has_any_part(to.declared.name, {"int", "num", "dec"});
    if (is_for_numbers && is_json_number(text) && !is_source_text(to)) return;
    if (rejects_rounding(to))
        throw sdk::rejected(to.title, " would store the text ", broker::quoted(text),
                            " as a number; declare it as TEXT, or set on_rounding: warn");
    host_.count("rounded_values", 1);
    warn_once(
        to, "stores text as a number with another spelling; further ones are only counted. Declare it as TEXT, or set on_rounding: reject");
}

bool field_converter::rejects_rounding(const target& to) const {
    if (config_.on_rounding) return config_.on_rounding == rounding_policy::reject;
    return to.declared.group == family::integer || config_.mirror || config_.create || declared_ != nullptr;
}

void field_converter::report_rounding(std::string_view text, const target& to) {
    const bool is_integer = to.declared.group == family::integer;
    if (is_integer && !language_.traits.rounds_to_integers)
        throw sdk::rejected(to.title, " needs an integer, not ", broker::quoted(text), "; alter the column to a decimal type");
    // No number column of SQLite is wider than another.
    const std::string_view remedy = language_.traits.enforces_types
                                        ? "widen the column"
                                        : "use a TEXT column (`create` makes one if the step `types` declares a string)";
    if (rejects_rounding(to))
        throw sdk::rejected(to.title, " would round ", broker::quoted(text), "; ", remedy, ", or set on_rounding: warn");
    host_.count("rounded_values", 1);
    warn_once(to, "rounds a value; further ones are only counted. Widen the column, or set on_rounding: reject");
}

void field_converter::report_invalid(std::string_view what, std::string_view replacement, const target& to) {
    if (config_.on_invalid_value != invalid_value_policy::replace)
        throw sdk::rejected(to.title, " cannot store ", what, "; set on_invalid_value: replace to write ", replacement);
    host_.count("replaced_values", 1);
    warn_once(to, sdk::join("receives ", replacement, " in place of ", what, "; further ones are only counted"));
}

void field_converter::warn_once(const target& to, std::string_view problem) {
    const auto [warning, is_new] = warnings_.insert(sdk::join(to.title, ' ', problem));
    if (is_new) host_.warn(*warning);
}

}  // namespace mqb::sqlx::schema
