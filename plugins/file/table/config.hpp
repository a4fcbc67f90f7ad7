// The options of the endpoint `file_table`.
#pragma once

#include <mqb/sdk/option.hpp>

#include "format_layer.hpp"
#include "formats/format_options.hpp"

namespace mqb::file::table {

// The host treats an endpoint that is asked as an output, but this one reads, so it takes the `csv` options of an input.
struct csv_options : csv_config {
    static constexpr auto options() {
        auto list = csv_config::options();
        const auto swap_sides = [](sdk::option_traits& option) { option.side = option.side == "publisher" ? "consumer" : ""; };
        std::apply([&](auto&... option) { (swap_sides(option), ...); }, list.all);
        return list;
    }
};

struct config {
    std::string path;
    std::map<std::string, sdk::name_field> find;
    std::optional<std::string> format, encoding;
    csv_options csv;
    std::uint64_t max_table_bytes = 0;

    static constexpr auto options() {
        return sdk::options(
            sdk::option("path", &config::path).required().not_empty().doc("The file that holds the table. It may be compressed."),
            sdk::option("find", &config::find)
                .required()
                .doc("The key columns, each with the template of the value to find, as in `{id: \"${payload:customer_id}\"}`. Values are "
                     "compared as text."),
            sdk::option("format", &config::format)
                .value("csv")
                .value("tsv")
                .value("jsonl")
                .value("json_array")
                .doc("The format of the file. Without this option, the extension of `path` selects it."),
            sdk::option("encoding", &config::encoding)
                .doc("The encoding of a file without a byte order mark, such as `windows-1252`. If unset, it is UTF-8."),
            sdk::option("csv", &config::csv).doc("Options for `format: csv` and `format: tsv`, as on a `file` input."),
            sdk::option("max_table_bytes", &config::max_table_bytes)
                .size()
                .by_default("1 GiB")
                .at_least(1)
                .doc("The maximum size of the table in memory. A larger table is invalid."));
    }
    void check(std::uint32_t side) const;

    // Throws bad_config if neither `format` nor the extension names a format.
    [[nodiscard]] format_options reader_options() const;
};

}  // namespace mqb::file::table
