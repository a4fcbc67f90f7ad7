// The options of the formats csv and tsv.
#pragma once

#include <mqb/sdk/option.hpp>

#include "csv_type.hpp"

namespace mqb::formats {

// The block `csv`.
struct csv_config {
    std::optional<std::string> separator;
    std::string quote = "\"", nested = "flatten", decimal_mark = ".";
    std::string on_mismatch;  // empty if unset
    bool header = true, trim = false, drop_empty = false, escape_formulas = true, keep_all_rows = false;
    std::optional<std::string> comment;
    std::optional<std::uint64_t> skip_rows;
    std::vector<std::string> columns, null_values;
    std::map<std::string, csv_type> types;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("separator", &csv_config::separator)
                .doc("The field separator: one ASCII character, `tab`, `space`, `comma`, `semicolon`, `pipe` or `0xNN`. If unset, it is a "
                     "comma (a tab for `tsv`), "
                     "unless an input detects another one. On an input, `auto` takes the most frequent candidate in the header."),
            sdk::option("quote", &csv_config::quote)
                .by_default("\"")
                .doc("The quote character, or `none`. It is doubled inside a quoted field."),
            sdk::option("header", &csv_config::header)
                .by_default(true)
                .doc("Whether the first row names the columns. An input without a header needs `columns`."),
            sdk::option("columns", &csv_config::columns)
                .by_default_json("[]")
                .doc("On an input, names that replace those in the header. On an output, the columns of a new file; the default is the "
                     "keys of the first record."),
            sdk::option("types", &csv_config::types)
                .by_default_json("{}")
                .value("string", csv_type::text)
                .value("integer", csv_type::integer)
                .value("number", csv_type::number)
                .value("boolean", csv_type::boolean)
                .consumer_only()
                .doc("The type of each named column: `string` (the default), `integer`, `number` or `boolean`. An empty typed cell is "
                     "null, and an invalid one rejects its row."),
            sdk::option("decimal_mark", &csv_config::decimal_mark)
                .by_default(".")
                .value(".")
                .value(",")
                .consumer_only()
                .doc("The decimal mark in `integer` and `number` columns."),
            sdk::option("null_values", &csv_config::null_values)
                .by_default_json("[]")
                .consumer_only()
                .doc("Cell values that mean null in `integer`, `number` and `boolean` columns, such as `n/a`."),
            sdk::option("skip_rows", &csv_config::skip_rows)
                .consumer_only()
                .doc("The number of lines above the header. If unset, title lines and Excel's `sep=` line are detected and skipped."),
            sdk::option("comment", &csv_config::comment)
                .not_empty()
                .doc("The text that starts a comment line, such as `#`. An input skips such lines anywhere in a file, and an output quotes "
                     "a cell that would start one."),
            sdk::option("keep_all_rows", &csv_config::keep_all_rows)
                .by_default(false)
                .doc("Makes an input deliver rows that contain only separators or repeat the header, instead of skipping them. An output "
                     "then adds no quotes to protect such rows."),
            sdk::option("trim", &csv_config::trim)
                .by_default(false)
                .consumer_only()
                .doc("Removes spaces and tabs around column names and cells, outside quotes."),
            sdk::option("drop_empty", &csv_config::drop_empty)
                .by_default(false)
                .consumer_only()
                .doc("Drops columns that have no name, and rows that contain only separators and spaces."),
            sdk::option("nested", &csv_config::nested)
                .by_default("flatten")
                .value("flatten")
                .value("json")
                .publisher_only()
                .doc("How a nested object is written: `flatten` makes columns named `parent.child`, and `json` puts it in one cell."),
            sdk::option("escape_formulas", &csv_config::escape_formulas)
                .by_default(true)
                .doc("An output puts `'` before strings and column names that a spreadsheet would evaluate as formulas, and an input "
                     "removes it."),
            sdk::option("on_mismatch", &csv_config::on_mismatch)
                .value("warn")
                .value("fail")
                .doc("What happens to a row whose fields or keys do not match the columns: `fail`, the default, rejects it, and `warn` "
                     "delivers it without the extra cells. It is another form of `on_unknown_field`."));
    }
};

}  // namespace mqb::formats
