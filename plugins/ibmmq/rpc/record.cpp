#include "record.hpp"

#include <mqb/base/utf8.hpp>

namespace mqb::ibmmq::rpc {

namespace {

// The integer in JSON's spelling. It stays text, because a field can have more digits than any integer type.
std::string plain_integer(std::string_view text) {
    std::string_view digits = text;
    if (text.starts_with('-') || text.starts_with('+')) digits.remove_prefix(1);
    if (digits.empty() || digits.find_first_not_of("0123456789") != std::string_view::npos)
        throw sdk::rejected("is not an integer: ", broker::quoted(text));
    const std::size_t first = digits.find_first_not_of('0');
    if (first == std::string_view::npos) return "0";
    return sdk::join(text.starts_with('-') ? "-" : "", digits.substr(first));
}

std::string text_of_field(const text_field& field, const sdk::json_value* value) {
    if (value == nullptr) return field.is_integer() ? "0" : "";
    if (field.is_integer() && value->is(sdk::json_kind::null)) return "";
    if (!value->is(sdk::json_kind::text) && !value->is(sdk::json_kind::number)) throw sdk::rejected("must be a string or a number");
    return field.is_integer() ? plain_integer(value->text) : value->text;
}

// Each field is converted alone, so that in a mixed EBCDIC page it has its own shift bytes.
std::string padded_field(const text_field& field, std::string text, const config& options, converter& tables) {
    const auto encode = [&](std::string_view utf8) {
        if (!options.counts_bytes()) return std::string(utf8);
        const auto bytes = tables.convert(utf8, {ccsid_utf8, options.ccsid.value_or(ccsid_utf8), true, newline_rule(options)});
        if (!bytes) throw sdk::rejected("cannot be converted: ", tables.error());
        return std::string(*bytes);
    };
    const std::size_t length = options.counts_bytes() ? encode(text).size() : base::count_characters(text);
    if (length > field.length) throw sdk::rejected("is longer than ", field.length, options.counts_bytes() ? " bytes" : " characters");
    const std::size_t padding = (field.length - length) / encode(" ").size();
    if (field.is_integer() && !text.empty())
        text.insert(std::size_t{text.starts_with('-')}, padding, '0');
    else
        text.append(padding, ' ');
    return encode(text);
}

void append_field(std::string& json, const text_field& field, std::string_view text) {
    if (!field.is_integer()) {
        sdk::append_json_text(json, text);
    } else if (text.empty()) {
        json += "null";
    } else {
        json += plain_integer(text.substr(text.find_first_not_of(' ')));
    }
}

}  // namespace

std::string record_of(const sdk::json_value& parameters, const config& options) {
    if (!parameters.is(sdk::json_kind::object)) throw sdk::rejected("parameters must be an object, because the server has `fields`");
    for (const auto& [key, value] : parameters.members)
        if (std::ranges::find(options.fields, key, &text_field::name) == options.fields.end())
            throw sdk::rejected("the parameter ", broker::quoted(key), " is not in `fields`");
    converter tables;
    std::string record;
    for (const text_field& field : options.fields) {
        try {
            record += padded_field(field, text_of_field(field, parameters.find(field.name)), options, tables);
        } catch (const sdk::failure& error) { throw sdk::rejected("the parameter ", broker::quoted(field.name), ' ', error.what()); }
    }
    return record;
}

std::string json_of_record(encoded_text record, const config& options) {
    const std::string_view padding = options.counts_bytes() ? std::string_view(" \0", 2) : " ";  // C programs pad with zero bytes
    converter tables;
    const auto take_text = [&](std::size_t size) {
        encoded_text part = record;
        part.bytes = record.bytes.substr(0, size);
        record.bytes.remove_prefix(part.bytes.size());
        const std::string_view text = to_utf8(part, options, tables);
        return text.substr(0, text.find_last_not_of(padding) + 1);
    };
    std::string json;
    for (const text_field& field : options.fields) {
        json += json.empty() ? '{' : ',';
        sdk::append_json_text(json, field.name);
        json += ':';
        const std::size_t size = options.counts_bytes() ? field.length : base::first_characters(record.bytes, field.length).size();
        const std::size_t length = options.counts_bytes() ? record.bytes.size() : base::count_characters(record.bytes.substr(0, size));
        try {
            const std::string_view text = take_text(size);
            if (field.is_integer() && !text.empty() && length < field.length) throw sdk::rejected("is cut off by the end of the message");
            append_field(json, field, text);
        } catch (const sdk::failure& error) { throw sdk::rejected("the field ", broker::quoted(field.name), ": ", error.what()); }
    }
    if (!take_text(record.bytes.size()).empty()) throw sdk::rejected("the message is longer than the layout in `fields`");
    return json + '}';
}

}  // namespace mqb::ibmmq::rpc
