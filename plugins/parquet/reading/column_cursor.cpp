#include "column_cursor.hpp"

#include "json/text.hpp"
#include "value_text.hpp"

#include <mqb/base/json_scanner.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/status.hpp>
#include <mqb/sdk/utf8.hpp>
#include <mqb/sdk/uuid_text.hpp>

#include <arrow/util/decimal.h>
#include <arrow/util/endian.h>
#include <arrow/util/float16.h>
#include <parquet/column_reader.h>

#include <algorithm>
#include <optional>

namespace mqb::parquet_format::reading {
namespace {

using logical = parquet::LogicalType::Type;

template <class Annotation>
time_scale time_scale_of(const parquet::LogicalType& type) {
    const auto& annotation = static_cast<const Annotation&>(type);
    time_scale scale{.is_utc = annotation.is_adjusted_to_utc()};
    if (annotation.time_unit() == parquet::LogicalType::TimeUnit::MILLIS) scale.ticks_per_second = 1'000;
    if (annotation.time_unit() == parquet::LogicalType::TimeUnit::MICROS) scale.ticks_per_second = 1'000'000;
    return scale;
}

// Writes physical values as the column's logical type. Arrow has checked that the two types and the length fit each other.
class logical_cursor : public column_cursor {
protected:
    explicit logical_cursor(const parquet::ColumnDescriptor& column)
        : column_cursor(column.path()->ToDotString(), column.max_definition_level()), type_(column.logical_type()->type()),
          fixed_length_(static_cast<std::uint32_t>(column.type_length())) {
        const parquet::LogicalType& type = *column.logical_type();
        if (type.is_int()) is_unsigned_ = !static_cast<const parquet::IntLogicalType&>(type).is_signed();
        if (type.is_decimal()) decimal_scale_ = static_cast<std::size_t>(static_cast<const parquet::DecimalLogicalType&>(type).scale());
        if (type.is_time()) time_scale_ = time_scale_of<parquet::TimeLogicalType>(type);
        if (type.is_timestamp()) time_scale_ = time_scale_of<parquet::TimestampLogicalType>(type);
        is_json_ = type.is_JSON();
    }

    static void write(bool value, json_row& row) { row.json += value ? "true" : "false"; }
    static void write(float value, json_row& row) { append_real(row.json, value); }
    static void write(double value, json_row& row) { append_real(row.json, value); }

    void write(std::int32_t value, json_row& row) const {
        if (is_unsigned_) return append_unsigned(row.json, static_cast<std::uint32_t>(value));
        if (type_ == logical::DATE) return append_date(row.json, value);
        write(std::int64_t{value}, row);
    }

    void write(std::int64_t value, json_row& row) const {
        if (is_unsigned_) return append_unsigned(row.json, static_cast<std::uint64_t>(value));
        switch (type_) {
            case logical::DECIMAL: return append_decimal(row.json, std::to_string(value), decimal_scale_);
            case logical::TIMESTAMP: return append_timestamp(row.json, 0, value, time_scale_);
            case logical::TIME: return write_time(value, row);
            default: return append_signed(row.json, value);
        }
    }

    void write(const parquet::Int96& value, json_row& row) const {
        const std::int64_t days = static_cast<std::int32_t>(value.value[2]) - parquet::kJulianToUnixEpochDays;
        const std::uint64_t nanos = std::uint64_t{value.value[1]} << 32 | value.value[0];
        if (static_cast<std::int64_t>(nanos) % 1000 != 0) row.nanosecond_columns.insert(path());
        append_timestamp(row.json, days, static_cast<std::int64_t>(nanos), {});
    }

    void write(parquet::FixedLenByteArray value, json_row& row) {
        switch (type_) {
            case logical::UUID: return write_uuid(value.ptr, row.json);
            case logical::INTERVAL: return write_interval(value.ptr, row.json);
            case logical::FLOAT16: return append_real(row.json, arrow::util::Float16::FromLittleEndian(value.ptr).ToDouble());
            default: return write(parquet::ByteArray(fixed_length_, value.ptr), row);
        }
    }

    void write(parquet::ByteArray value, json_row& row) {
        const std::string_view bytes(value);
        switch (type_) {
            case logical::STRING:
            case logical::ENUM: return write_string(bytes, row);
            case logical::JSON: return write_json(bytes, row);
            case logical::DECIMAL: return write_decimal(value, row);
            default: return write_binary(bytes, row.json);
        }
    }

private:
    static void write_binary(std::string_view bytes, std::string& json) {
        json += '"';
        sdk::append_base64(json, bytes);
        json += '"';
    }

    static void write_uuid(const std::uint8_t* bytes, std::string& json) {
        char text[sdk::uuid_text_size];
        sdk::put_uuid(text, bytes);
        sdk::append_json_text(json, {text, sizeof text});
    }

    static void write_interval(const std::uint8_t* bytes, std::string& json) {
        for (const char* const key : {"{\"months\":", ",\"days\":", ",\"milliseconds\":"}) {
            json += key;
            append_unsigned(json, arrow::bit_util::FromLittleEndian(arrow::util::SafeLoadAs<std::uint32_t>(bytes)));
            bytes += sizeof(std::uint32_t);
        }
        json += '}';
    }

    void write_time(std::int64_t ticks, json_row& row) const {
        if (ticks >= 0 && ticks <= seconds_per_day * time_scale_.ticks_per_second) return append_time(row.json, ticks, time_scale_);
        reject(row, "is not a time of day; the payload has the stored integer");
        append_signed(row.json, ticks);
    }

    void write_string(std::string_view text, json_row& row) const {
        if (sdk::is_utf8(text)) return sdk::append_json_text(row.json, text);
        reject(row, "is not UTF-8; the payload has it in base64");
        write_binary(text, row.json);
    }

    void write_json(std::string_view text, json_row& row) {
        const base::scanned_json scanned = base::scan_json(text);
        if (!scanned) {
            write_string(text, row);
            reject(row, "is not valid JSON: " + scanned.fault() + "; the payload has it as a string");
            return;
        }
        const std::size_t start = row.json.size();
        json::append_on_one_line(row.json, base::without_byte_order_mark(text));
        if (scanned.value == "null") row.json_nulls.push_back(row.json.find('n', start));
    }

    void write_decimal(parquet::ByteArray value, json_row& row) const {
        const auto number = arrow::Decimal256::FromBigEndian(value.ptr, static_cast<std::int32_t>(value.len));
        if (number.ok()) return append_decimal(row.json, number->ToIntegerString(), decimal_scale_);
        reject(row, "is not a decimal of 1 to 32 bytes; the payload has it in base64");
        write_binary(std::string_view(value), row.json);
    }

    logical::type type_;
    std::uint32_t fixed_length_;
    bool is_unsigned_ = false;
    std::size_t decimal_scale_ = 0;
    time_scale time_scale_;
    bool is_json_ = false;
};

template <class Physical>
class typed_cursor final : public logical_cursor {
public:
    explicit typed_cursor(std::shared_ptr<parquet::ColumnReader> reader) : logical_cursor(*reader->descr()), reader_(std::move(reader)) {}

private:
    std::int64_t decode(std::int16_t* definitions, std::int16_t* repetitions, std::int64_t& value_count) override {
        auto& reader = static_cast<parquet::TypedColumnReader<Physical>&>(*reader_);
        return reader.ReadBatch(batch_entries, definitions, repetitions, values_, &value_count);
    }
    void append_value(std::size_t index, json_row& row) override { write(values_[index], row); }

    std::shared_ptr<parquet::ColumnReader> reader_;
    typename Physical::c_type values_[batch_entries]{};  // byte arrays point into the reader until the next decode
};

}  // namespace

std::unique_ptr<column_cursor> column_cursor::open(std::shared_ptr<parquet::ColumnReader> reader) {
    switch (reader->type()) {
        case parquet::Type::BOOLEAN: return std::make_unique<typed_cursor<parquet::BooleanType>>(std::move(reader));
        case parquet::Type::INT32: return std::make_unique<typed_cursor<parquet::Int32Type>>(std::move(reader));
        case parquet::Type::INT64: return std::make_unique<typed_cursor<parquet::Int64Type>>(std::move(reader));
        case parquet::Type::INT96: return std::make_unique<typed_cursor<parquet::Int96Type>>(std::move(reader));
        case parquet::Type::FLOAT: return std::make_unique<typed_cursor<parquet::FloatType>>(std::move(reader));
        case parquet::Type::DOUBLE: return std::make_unique<typed_cursor<parquet::DoubleType>>(std::move(reader));
        case parquet::Type::BYTE_ARRAY: return std::make_unique<typed_cursor<parquet::ByteArrayType>>(std::move(reader));
        case parquet::Type::FIXED_LEN_BYTE_ARRAY: return std::make_unique<typed_cursor<parquet::FLBAType>>(std::move(reader));
        default: throw std::runtime_error("a column has an unknown physical type");
    }
}

bool column_cursor::refill() {
    std::int64_t value_count = 0;
    try {
        entry_count_ = static_cast<std::size_t>(decode(definitions_, repetitions_, value_count));
    } catch (const parquet::ParquetException& error) { fail(error.what()); }
    if (std::count(definitions_, definitions_ + entry_count_, max_definition_) != value_count) fail("a page ends before its values do");
    entry_ = 0;
    value_ = 0;
    return entry_count_ > 0;
}

void column_cursor::fail(std::string_view problem) const { throw std::runtime_error(sdk::join("column \"", path_, "\": ", problem)); }

void column_cursor::reject(json_row& row, std::string_view problem) const {
    if (row.rejection.empty()) row.rejection = sdk::join("the value in column \"", path_, "\" ", problem);
}

}  // namespace mqb::parquet_format::reading
