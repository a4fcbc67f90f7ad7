#include "writing/row_parser.hpp"

#include "writing/misfit.hpp"

#include <mqb/sdk/text.hpp>

#include <simdjson.h>

namespace mqb::parquet_format {

namespace ondemand = simdjson::ondemand;

struct row_parser::state {
    static constexpr int max_depth = 256;
    static constexpr std::size_t max_values = 1'000'000;
    static constexpr std::size_t max_kept_bytes = 1 << 20;

    ondemand::parser parser;
    ondemand::document document;
    std::vector<char> padded;
    const char* text_end = nullptr;
    std::vector<row_value> values;
    std::size_t count = 0;  // of the values that belong to this row

    static std::string_view trimmed(std::string_view text) {
        const auto is_space = [](char last) { return last == ' ' || last == '\n' || last == '\t' || last == '\r'; };
        while (!text.empty() && is_space(text.back())) text.remove_suffix(1);
        return text;
    }

    const char* location() {
        const char* position = nullptr;
        return document.current_location().get(position) == simdjson::SUCCESS ? position : text_end;
    }

    static void read_scalar(ondemand::value& source, row_value& value) {
        value.text = value.json;
        if (value.json.starts_with('"')) {
            value.kind = sdk::json_kind::text;
            value.text = source.get_string().value();
        } else if (const std::optional<exact_number> number = exact_number::parse(value.json)) {
            value.kind = sdk::json_kind::number;
            value.number = *number;
        } else if (value.json == "true" || value.json == "false") {
            value.kind = sdk::json_kind::boolean;
        } else if (value.json == "null") {
            value.kind = sdk::json_kind::null;
        } else {
            throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
        }
    }

    void read_container(ondemand::value& source, std::size_t index, int depth) {
        if (depth > max_depth) throw misfit(sdk::join("is nested more than ", max_depth, " levels deep"));
        const bool is_object = values[index].json.starts_with('{');
        if (is_object) {
            for (auto member : source.get_object()) {
                const std::string_view name = member.unescaped_key().value();
                read(member.value().value(), name, depth + 1);
            }
        } else {
            for (auto element : source.get_array()) read(element.value(), {}, depth + 1);
        }
        row_value& value = values[index];
        value.kind = is_object ? sdk::json_kind::object : sdk::json_kind::array;
        value.descendants = count - index - 1;
        value.json = trimmed({value.json.data(), location()});
        value.text = value.json;
    }

    void read(ondemand::value source, std::string_view name, int depth) {
        if (count == max_values) throw misfit(sdk::join("has more than ", max_values, " values"));
        if (count == values.size()) values.emplace_back();
        const std::size_t index = count++;
        row_value& value = values[index];
        value.name = name;
        value.json = trimmed(source.raw_json_token());
        value.descendants = 0;
        if (value.json.starts_with('{') || value.json.starts_with('[')) return read_container(source, index, depth);
        read_scalar(source, value);
    }

    void read_document(std::string_view text) {
        if (padded.size() < text.size() + simdjson::SIMDJSON_PADDING) padded.resize(text.size() + simdjson::SIMDJSON_PADDING);
        text.copy(padded.data(), text.size());
        padded[text.size()] = '\0';  // On Demand looks here for the missing bracket of a truncated document
        text_end = padded.data() + text.size();
        count = 0;
        document = parser.iterate(padded.data(), text.size(), padded.size()).value();
        read(document.get_value(), {}, 0);
        if (location() != text_end) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
    }
};

row_parser::row_parser() = default;
row_parser::~row_parser() = default;

const row_value& row_parser::parse(std::string_view payload) try {
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    if (payload.starts_with(byte_order_mark)) payload.remove_prefix(byte_order_mark.size());
    payload = state::trimmed(payload);
    if (payload.empty() || payload[payload.find_first_not_of(" \t\r\n")] != '{')
        throw misfit("is not a JSON object, which a Parquet row must be");
    if (!payload.ends_with('}')) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
    if (!state_ || state_->padded.size() > state::max_kept_bytes) state_ = std::make_unique<state>();
    state_->read_document(payload);
    return state_->values.front();
} catch (const simdjson::simdjson_error& error) {
    if (error.error() == simdjson::MEMALLOC) throw std::bad_alloc();
    throw misfit(error.error() == simdjson::UTF8_ERROR ? "is not UTF-8" : "is not valid JSON");
}

}  // namespace mqb::parquet_format
