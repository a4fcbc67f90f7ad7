#include "line_reader.hpp"

#include "line_writer.hpp"

#include <mqb/base/byte_order_mark.hpp>
#include <mqb/base/decimal.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/broker/values.hpp>

#include <algorithm>
#include <cmath>

namespace mqb::line_protocol {

namespace {

// These return the JSON form of a field value, or an empty string if it is not of their type.

template <class Integer>
std::string integer_json(std::string_view word) {
    const auto number = sdk::broker::number_in<Integer>(word.substr(0, word.size() - 1));
    return number ? sdk::join(*number) : std::string();
}

std::string boolean_json(std::string_view word) {
    if (word == "t" || word == "T" || word == "true" || word == "True" || word == "TRUE") return "true";
    if (word == "f" || word == "F" || word == "false" || word == "False" || word == "FALSE") return "false";
    return {};
}

std::string float_json(std::string_view word) {
    double number = 0;
    const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
    if (error != std::errc() || end != word.data() + word.size() || !std::isfinite(number)) return {};
    // Arithmetic in a later step keeps a fraction, but not an exponent.
    if (word.find_first_of("eE") != std::string_view::npos && number == std::trunc(number) && std::abs(number) < 0x1p63)
        return sdk::join(std::signbit(number) ? "-" : "", static_cast<std::int64_t>(std::abs(number)), ".0");
    std::string json = base::is_json_number(word) ? std::string(word) : sdk::join(number);
    if (is_integer_literal(json)) json += ".0";
    return json;
}

}  // namespace

line_reader::line_reader(std::string_view text, const config& options)
    : text_(text), options_(options), rest_(base::without_byte_order_mark(text)) {}

sdk::failure line_reader::error(std::string_view problem) const {
    return sdk::rejected("line ", std::ranges::count(text_.substr(0, point_offset_), '\n') + 1, ": ", problem);
}

bool line_reader::read(parsed_point& point) {
    constexpr std::size_t max_entries = 100'000;
    if (!find_point()) return false;
    const auto add_entry = [this](std::vector<point_entry>& entries) -> point_entry& {
        if (entries.size() == max_entries) throw error(sdk::join("the point has more than ", entries.size(), " tags or fields"));
        return entries.emplace_back();
    };
    point.measurement.clear();
    point.tags.clear();
    point.fields.clear();
    read_unquoted(point.measurement, token::measurement);
    if (point.measurement.empty()) throw error("the measurement is missing");
    while (skip(',')) read_tag(add_entry(point.tags));
    skip_blanks();
    if (is_at_line_end()) throw error("the point has no fields; expected a line such as `cpu,host=a load=0.5`");
    read_field(add_entry(point.fields));
    while (skip(',')) read_field(add_entry(point.fields));
    point.nanoseconds = read_timestamp();
    return true;
}

bool line_reader::find_point() {
    while (!rest_.empty()) {
        skip_blanks();
        if (skip('#')) rest_.remove_prefix(std::min(rest_.find_first_of("\r\n"), rest_.size()));
        point_offset_ = text_.size() - rest_.size();
        if (!is_at_line_end()) return true;
        skip('\r');
        skip('\n');
    }
    return false;
}

bool line_reader::skip(char wanted) noexcept {
    if (!rest_.starts_with(wanted)) return false;
    rest_.remove_prefix(1);
    return true;
}

void line_reader::skip_blanks() noexcept {
    while (rest_.starts_with(' ') || rest_.starts_with('\t')) rest_.remove_prefix(1);
}

bool line_reader::is_at_line_end() const noexcept { return rest_.empty() || rest_.front() == '\n' || rest_.front() == '\r'; }

std::string_view line_reader::take_word() noexcept {
    const auto ends_word = [](unsigned char byte) { return byte <= ' ' || byte == ','; };
    const std::string_view word(rest_.begin(), std::ranges::find_if(rest_, ends_word));
    rest_.remove_prefix(word.size());
    return word;
}

void line_reader::read_unquoted(std::string& text, token kind) {
    const std::string_view escaped = kind == token::tag ? ", =" : ", =\"";
    while (!is_at_line_end()) {
        const char byte = rest_.front();
        if (byte == ',' || byte == ' ' || (byte == '=' && kind != token::measurement)) break;
        if (byte == '\\' && rest_.size() > 1 && escaped.find(rest_[1]) != std::string_view::npos) rest_.remove_prefix(1);
        text += rest_.front();
        rest_.remove_prefix(1);
    }
    if (!sdk::is_utf8(text)) throw error("the text is not UTF-8");
}

void line_reader::read_tag(point_entry& tag) {
    read_unquoted(tag.key, token::tag);
    if (skip('=')) read_unquoted(tag.value, token::tag);
    if (tag.key.empty() || tag.value.empty() || rest_.starts_with('='))
        throw error(sdk::join("the tag ", sdk::broker::quoted(tag.key), " is not of the form key=value"));
}

void line_reader::read_field(point_entry& field) {
    read_unquoted(field.key, token::field_key);
    if (field.key.empty() || !skip('='))
        throw error(sdk::join("the field ", sdk::broker::quoted(field.key), " is not of the form key=value"));
    if (skip('"')) return read_quoted(field);
    const std::string_view word = take_word();
    field.value = boolean_json(word);
    if (!field.value.empty()) {
        field.type = field_type::boolean;
    } else if (word.ends_with('i')) {
        field.type = field_type::integer;
        field.value = integer_json<std::int64_t>(word);
    } else if (word.ends_with('u')) {
        field.type = field_type::unsigned_integer;
        field.value = integer_json<std::uint64_t>(word);
    } else {
        field.type = field_type::floating;
        field.value = float_json(word);
    }
    if (field.value.empty())
        throw error(
            sdk::join("the field ", sdk::broker::quoted(field.key), " is not a 64-bit number, a boolean or a string in double quotes"));
}

void line_reader::read_quoted(point_entry& field) {
    const auto field_error = [&](std::string_view problem) {
        return error(sdk::join("the field ", sdk::broker::quoted(field.key), problem));
    };
    const bool has_newline_escapes = options_.newlines == newline_rule::escape;
    while (!skip('"')) {
        if (rest_.empty()) throw field_error(" has no closing quote");
        char byte = rest_.front();
        rest_.remove_prefix(1);
        if (byte == '\\' && !skip('\\')) {
            if (skip('"'))
                byte = '"';
            else if (has_newline_escapes && skip('n'))
                byte = '\n';
            else if (has_newline_escapes && skip('r'))
                byte = '\r';
        }
        field.value += byte;
    }
    if (!take_word().empty()) throw field_error(" has text after its closing quote");
    if (!sdk::is_utf8(field.value)) throw field_error(" is not UTF-8");
}

std::optional<std::int64_t> line_reader::read_timestamp() {
    skip_blanks();
    if (is_at_line_end()) return std::nullopt;
    const std::string_view word = take_word();
    skip_blanks();
    if (!sdk::broker::number_in<std::int64_t>(word) || !is_at_line_end()) throw error("only an integer timestamp may follow the fields");
    const auto nanoseconds = nanoseconds_of_number(word, options_.precision);
    if (!nanoseconds) throw error("the timestamp is outside the years 1677 to 2262; set `precision` to its unit");
    return nanoseconds;
}

}  // namespace mqb::line_protocol
