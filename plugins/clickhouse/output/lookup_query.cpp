#include "lookup_query.hpp"

#include "types/numbers.hpp"
#include "types/value_writer.hpp"

#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/uuid.hpp>

namespace mqb::clickhouse {

namespace {

// The size of the quoted text or comment at the start of `sql`, or else 1.
std::size_t size_of_lexeme(std::string_view sql) {
    if (sql.starts_with("--")) return std::min(sql.find('\n'), sql.size());
    if (sql.starts_with("/*")) return std::min(sql.find("*/", 2), sql.size() - 2) + 2;
    if (sql.front() != '\'' && sql.front() != '"' && sql.front() != '`') return 1;
    std::size_t end = 1;
    while (end < sql.size() && sql[end] != sql.front()) end += sql[end] == '\\' ? 2U : 1U;
    if (sql.substr(0, end).find("${") != sql.npos)
        throw sdk::bad_config("lookup_query: a token cannot be inside quotes, because it becomes a bound parameter; remove the quotes");
    return std::min(end + 1, sql.size());
}

sdk::json_value string_value(std::string_view text) {
    sdk::json_value value;
    value.kind = sdk::json_kind::text;
    value.text = text;
    return value;
}

sdk::json_value field_at(const sdk::json_value& document, std::string_view path) {
    const sdk::json_value* value = &document;
    while (!path.empty()) {
        const std::string_view step = take_until(path, '.');
        const std::size_t index = sdk::broker::number_in<std::size_t>(step).value_or(SIZE_MAX);
        value = index < value->items.size() ? &value->items[index] : value->find(step);
        if (value == nullptr) return {};
    }
    return *value;
}

bool ends_with_equality(std::string_view sql) {
    sql = sql.substr(0, sql.find_last_not_of(" \t\r\n(") + 1);
    if (sql.ends_with(" IN") || sql.ends_with(" in")) return true;
    return sql.ends_with('=') && !sql.ends_with("<=") && !sql.ends_with(">=");
}

// The server converts a string to the type that it is compared with, which keeps all digits of a long number.
std::string_view parameter_type(const sdk::json_value& value, bool is_key) {
    if (value.is(sdk::json_kind::boolean)) return "Bool";
    if (value.as_integer<std::int64_t>()) return "Int64";
    if (value.as_integer<std::uint64_t>()) return "UInt64";
    const bool is_fraction = value.is(sdk::json_kind::number) && value.text.find_first_of(".eE") != std::string::npos;
    if (!is_fraction) return "String";
    using limits = std::numeric_limits<double>;
    const base::decimal_digits number = exact_number(value.text);
    const std::int64_t digits = number.size();
    const bool is_long = is_key ? std::max(digits, number.whole_digits()) > limits::digits10 : digits > limits::max_digits10;
    return is_long ? "String" : "Float64";
}

std::string parameter_text(const sdk::json_value& value) {
    if (value.is(sdk::json_kind::text)) return value.text;
    std::string text;
    append_compact(text, value);
    return text;
}

// Returns the common type of the elements. If they have none, they become strings.
std::string_view unify_elements(sdk::json_value& array, bool is_key) {
    std::string_view common;
    for (const sdk::json_value& item : array.items) {
        if (item.is(sdk::json_kind::null)) continue;
        const std::string_view type = parameter_type(item, is_key);
        common = common.empty() || common == type ? type : "String";
    }
    if (!common.empty() && common != "String") return common;
    for (sdk::json_value& item : array.items)
        if (!item.is(sdk::json_kind::null)) item = string_value(parameter_text(item));
    return "String";
}

}  // namespace

lookup_query::lookup_query(std::string_view text) : fragments_(1) {
    text = text.substr(0, text.find_last_not_of("; \t\r\n") + 1);
    while (!text.empty()) {
        if (text.starts_with("${")) {
            if (text.find('}') == text.npos) throw sdk::bad_config("lookup_query: a token has no closing }");
            tokens_.push_back(parse_token(take_until(text, '}').substr(2)));
            fragments_.emplace_back();
        } else {
            const std::size_t size = size_of_lexeme(text);
            fragments_.back() += text.substr(0, size);
            text.remove_prefix(size);
        }
    }
}

lookup_query::token lookup_query::parse_token(std::string_view text) {
    // The host has replaced each expression with the number of a template that gives its value as JSON.
    if (constexpr std::string_view prefix = "expr#"; text.starts_with(prefix))
        return {origin::expression, std::string(text.substr(prefix.size()))};
    const std::vector<std::string> parts = sdk::broker::split(text, ':');
    if (parts.size() == 2 && text.find('|') == text.npos) {
        if (parts[0] == "payload") return {origin::field, parts[1]};
        if (parts[0] == "metadata") return {origin::metadata, parts[1]};
        if (parts[0] == "message" && parts[1] == "id") return {origin::id, {}};
        if (parts[0] == "message" && parts[1] == "payload") return {origin::payload, {}};
    }
    throw sdk::bad_config("lookup_query: the token ${", text,
                          "} is not ${payload:FIELD}, ${metadata:KEY}, ${message:id}, ${message:payload} or ${expr:…}");
}

sdk::json_value lookup_query::evaluate(const token& wanted, sdk::host_ref host, sdk::message_view message) {
    if (wanted.source == origin::field) return field_at(reader_.read(message.text()), wanted.selector);
    if (wanted.source == origin::id) return string_value(sdk::uuid_text(message.id().data()));
    if (wanted.source == origin::payload) return string_value(message.text());
    if (wanted.source == origin::metadata) {
        const auto entry = message.metadata().get(wanted.selector);
        return entry && !entry->is_null() ? string_value(sdk::text_form(entry.value())) : sdk::json_value();
    }
    const sdk::template_field expression{sdk::broker::number_in<std::uint32_t>(wanted.selector)};
    std::string json;
    if (!host.render(expression, message.raw(), json))
        throw sdk::rejected("lookup_query: ", host.why_not_rendered(expression, message.raw()));
    return reader_.read(json);
}

statement lookup_query::bind(sdk::host_ref host, sdk::message_view message) {
    constexpr std::size_t max_value_bytes = 64 << 10;  // the server limits the fields of a URL
    statement query{"SELECT * FROM (" + fragments_.front()};
    std::size_t value_bytes = 0;
    for (std::size_t index = 0; index < tokens_.size(); ++index) {
        sdk::json_value value = evaluate(tokens_[index], host, message);
        if (value.is(sdk::json_kind::null)) {
            query.sql += " NULL ";
        } else {
            const bool is_key = ends_with_equality(query.sql);
            if (value.is(sdk::json_kind::array))
                query.sql += sdk::join(" JSONExtract({p", index, ":String}, 'Array(Nullable(", unify_elements(value, is_key), "))')");
            else
                query.sql += sdk::join("{p", index, ':', parameter_type(value, is_key), '}');
            const std::string text = parameter_text(value);
            value_bytes += text.size();
            if (value_bytes > max_value_bytes) throw sdk::rejected("lookup_query: the values of its tokens are longer than 64 KiB");
            query.bind(sdk::join('p', index), text);
        }
        query.sql += fragments_[index + 1];
    }
    query.sql += "\n) LIMIT 1 FORMAT JSONEachRow";
    return query;
}

}  // namespace mqb::clickhouse
