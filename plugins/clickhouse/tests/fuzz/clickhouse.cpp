// Reads the first line as a ClickHouse type, a lookup query and a position, and the rest as a value of that type and as cdc.columns.
#include "input/position.hpp"
#include "mirroring/source_table.hpp"
#include "output/lookup_query.hpp"
#include "types/new_columns.hpp"
#include "types/row_types.hpp"
#include "types/value_writer.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::clickhouse;
    std::string_view rest(reinterpret_cast<const char*>(data), size);
    const std::string line(take_until(rest, '\n'));
    try {
        const column_type type = parse_type(line, "UTC");
        mqb::json::tree_reader reader;
        std::string json;
        row_notation({{"c", line, ""}}, true);
        const mqb::sdk::json_value& value = reader.read(rest);
        for (const new_column& column : columns_for(nullptr, value)) widened_type(type, parse_type(column.type, "UTC"));
        append_value(json, "c", type, value, nullptr, {.null_as_empty = true});
        if (json.empty() || json.find('\n') != std::string::npos) std::abort();
    } catch (const mqb::sdk::failure&) {}
    try {
        const lookup_query query(line);
    } catch (const mqb::sdk::failure&) {}
    try {
        const auto table = mirroring::source_table::parse(rest);
        columns_for(&table.row, {});
    } catch (const mqb::sdk::failure&) {}
    try {
        const position parsed = position::parse(line);
        if (position::parse(parsed.text()).mark() != parsed.mark()) std::abort();
    } catch (const std::runtime_error&) {}
    return 0;
}
