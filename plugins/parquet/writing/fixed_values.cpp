#include "writing/fixed_values.hpp"

#include "writing/misfit.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/base/text.hpp>
#include <mqb/base/twos_complement.hpp>
#include <mqb/sdk/text.hpp>

#include <endian.h>

namespace mqb::parquet_format {

void put_wide_decimal(column_buffer& column, std::string_view text) {
    const value_type& type = column.definition->type;
    const base::decimal_digits number = base::scan_number(text).value().digits();
    if (!number.is_exact_at(type.scale)) throw misfit("has too many decimal places");
    if (number.whole_digits() + type.scale > type.width) throw misfit("is out of range");
    std::string digits;
    number.append_unscaled(digits, type.scale);
    std::string bytes;
    base::append_twos_complement(bytes, digits, number.is_negative);
    column.data.append(fixed_size(type) - bytes.size(), number.is_negative ? '\xff' : '\0');
    column.data += bytes;
}

void put_interval(column_buffer& column, const json::node& value) {
    constexpr const char* problem = "is not an object of months, days and milliseconds, each a whole number from 0 to 4294967295";
    if (!value.is_object() || value.size() != 3) throw misfit(problem);
    for (const std::string_view unit : {"months", "days", "milliseconds"}) {
        const auto count = base::parse_integer<std::uint32_t>(value[unit].text);
        if (!count) throw misfit(problem);
        column.put<std::uint32_t>(htole32(*count));
    }
}

void put_fixed_binary(column_buffer& column, std::string_view bytes) {
    if (bytes.size() != fixed_size(column.definition->type)) throw misfit(sdk::join("has ", bytes.size(), " bytes"));
    column.data += bytes;
}

}  // namespace mqb::parquet_format
