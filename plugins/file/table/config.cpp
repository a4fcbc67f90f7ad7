#include "table/config.hpp"

#include "formats/naming/format_names.hpp"
#include "input/path_pattern.hpp"

namespace mqb::file::table {
namespace {

std::string_view table_format_of(std::string_view path) {
    constexpr std::string_view advice =
        "format: is missing, and the path has no extension of a table; set it to csv, tsv, jsonl or json_array";
    try {
        const std::string_view name = format_of_name(path);
        if (name != "lines") return name;
    } catch (const undecodable&) { throw sdk::bad_config(advice); }
    throw sdk::bad_config(advice);
}

}  // namespace

void config::check(std::uint32_t /*side*/) const {
    if (path == "-" || is_pattern(path)) throw sdk::bad_config("path: must name one file, not a pattern, a directory or standard input");
    reader_options().check_format(MQB_SIDE_CONSUMER);
}

format_options config::reader_options() const {
    format_options chosen;
    chosen.format = format ? std::string_view(*format) : table_format_of(path);
    chosen.csv = static_cast<const csv_config&>(csv);
    chosen.encoding = encoding;
    chosen.compression = "auto";
    return chosen;
}

}  // namespace mqb::file::table
