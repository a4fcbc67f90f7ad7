#include "connect_record.hpp"

#include "events/debezium/connect_schema.hpp"
#include "events/json_text.hpp"
#include "sql/sql_type.hpp"
#include "types/connect_types.hpp"
#include "types/notation.hpp"

#include <mqb/sdk/broker/values.hpp>

namespace mqb::sqlx {

namespace {

using jdbc_type = events::debezium::field_type;
using jdbc_encoding = events::debezium::encoding;

jdbc_type jdbc_integer(std::int64_t bits) {
    if (bits <= 8) return {jdbc_encoding::integer, "int8"};
    if (bits <= 16) return {jdbc_encoding::integer, "int16"};
    return {jdbc_encoding::integer, bits <= 32 ? "int32" : "int64"};
}

// The connector maps only JDBC's NUMERIC.
jdbc_type jdbc_decimal(const sql_type& declared, jdbc_numeric_mapping mapping) {
    const bool is_limited = declared.size != unlimited;
    const std::int64_t digits = is_limited ? declared.size : 0;
    const int scale = is_limited ? static_cast<int>(declared.scale) : 0;
    if (mapping != jdbc_numeric_mapping::none && declared.language->traits.has_jdbc_numeric && digits <= 18) {
        if (scale == 0) return jdbc_integer(digits * 10 / 3 + 2);
        if (mapping == jdbc_numeric_mapping::best_fit) return {jdbc_encoding::real, "double"};
    }
    return events::debezium::precise_decimal(static_cast<int>(digits), scale);
}

// Empty for a column that the connector leaves out.
std::optional<jdbc_type> jdbc_type_of(const sql_type& declared, jdbc_numeric_mapping numeric_mapping) {
    const bool is_untyped = !declared.language->traits.enforces_types;
    if (!declared.language->is_known_to_jdbc(declared)) return {};
    if (is_untyped && declared.name.find("int") != std::string::npos) return jdbc_integer(64);
    if (declared.name == "boolean") return jdbc_type{jdbc_encoding::boolean, "boolean"};
    if (declared.name == "money") return jdbc_type{.kind = jdbc_encoding::real, .connect_type = "double", .is_money = true};
    if (declared.name == "year" || declared.group == family::date) return jdbc_type{jdbc_encoding::date, "int32", types::connect_date};
    switch (declared.group) {
        case family::integer: return jdbc_integer(declared.size * (declared.is_unsigned ? 2 : 1));
        case family::decimal: return is_untyped ? jdbc_type{jdbc_encoding::real, "double"} : jdbc_decimal(declared, numeric_mapping);
        case family::real: return jdbc_type{jdbc_encoding::real, declared.size == 32 ? "float" : "double"};
        case family::binary: return jdbc_type{jdbc_encoding::base64, "bytes"};
        case family::time: return jdbc_type{jdbc_encoding::time, "int32", types::connect_time, 3};
        case family::timestamp: return jdbc_type{jdbc_encoding::timestamp, "int64", types::connect_timestamp, 3};
        case family::bits:
            if (!declared.language->traits.has_bit_strings) return jdbc_integer(8);
            return declared.size == 1 ? jdbc_type{jdbc_encoding::boolean, "boolean"} : jdbc_type{};
        default: return jdbc_type{};
    }
}

bool fits_jdbc_integer(std::string_view digits, std::string_view connect_type) {
    const std::optional<std::int64_t> number = broker::number_in<std::int64_t>(digits);
    return number && (connect_type != "int8" || std::in_range<std::int8_t>(number.value()));
}

bool loses_microseconds(const jdbc_type& target, std::string_view text) {
    if (target.kind != jdbc_encoding::time && target.kind != jdbc_encoding::timestamp) return false;
    const std::size_t point = text.find('.');
    if (point == std::string_view::npos) return false;
    text.remove_prefix(point + 1);
    const std::string_view fraction = text.substr(0, text.find_first_not_of("0123456789"));
    return fraction.find_first_not_of('0', 3) != std::string_view::npos;
}

}  // namespace

void connect_record_encoder::adopt(const dialect& language, const table_description& table) {
    fields_.clear();
    types::connect_schema record("struct", types::presence::required, table.location.name);
    for (const column& source : table.columns) {
        if (source.is_invisible) continue;
        const std::optional<jdbc_type> target = jdbc_type_of(type_of_column(language, source), settings_.numeric_mapping);
        fields_.push_back({source.name, target});
        if (target)
            record.add(source.name, events::debezium::scalar_schema(target.value(), source.is_nullable));
        else if (reported_columns_.insert(source.name).second)
            host_.warning("connect_record: the column ", broker::quoted(source.name), " is left out, as the JDBC connector leaves out ",
                          source.declared_type, "; to keep it, read a view that casts it to text");
    }
    const bool has_schema = settings_.connect_record == connect_envelope::with_schema;
    prefix_ = has_schema ? types::connect_record_prefix(record) : "";
    const types::field row = types::field_of(record);
    notation_ = types::notation_of(has_schema ? types::connect_record_of(row) : row);
}

void connect_record_encoder::append_cell(const std::string& name, const jdbc_type& target, value cell) {
    if (cell.is_null()) {
        text_ += "null";
        return;
    }
    const bool is_integer = target.kind == jdbc_encoding::integer;
    const bool is_bits = is_integer && cell.kind == type::binary;
    const bool is_year = target.kind == jdbc_encoding::date && cell.data.size() == 4;
    if (is_bits) scratch_ = std::to_string(number_of_bits(cell.data));
    if (is_year) scratch_ = sdk::join(cell.data, "-01-01");
    if (is_bits || is_year) cell = {type::text, scratch_};

    const std::size_t start = text_.size();
    const bool is_written = writer_.append_value(text_, target, cell) <= events::debezium::fidelity::equivalent;
    if (is_written && loses_microseconds(target, cell.data)) {
        host_.count("times_truncated", 1);
        if (reported_columns_.insert(name).second)
            host_.warning("connect_record: a value of the column ", broker::quoted(name),
                          " loses its microseconds, as in the JDBC connector; ",
                          "to keep them, read a view that casts it to text. Further ones are counted as times_truncated");
    }
    if (is_written && (!is_integer || fits_jdbc_integer(std::string_view(text_).substr(start), target.connect_type))) return;
    throw sdk::bad_config(
        "connect_record: a value of the column ", broker::quoted(name), " does not fit its Connect type ",
        target.logical_name.empty() ? target.connect_type : target.logical_name.substr(target.logical_name.rfind('.') + 1),
        "; correct the row, or read a view that casts the column, such as to numeric(20,4) or text");
}

std::string_view connect_record_encoder::encode(columns names, values row) {
    if (!std::ranges::equal(names.first(row.size()), fields_, {}, &column::name, &field::name))
        throw sdk::disconnected("the columns of the table have changed");
    text_ = prefix_;
    text_ += '{';
    for (std::size_t index = 0; index < row.size(); ++index) {
        const field& target = fields_[index];
        if (!target.type) continue;
        events::separate(text_);
        append_json_string(text_, target.name);
        text_ += ':';
        append_cell(target.name, target.type.value(), row[index]);
    }
    text_ += prefix_.empty() ? "}" : "}}";
    return text_;
}

}  // namespace mqb::sqlx
