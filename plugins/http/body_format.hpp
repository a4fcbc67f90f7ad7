// The options that make a body a file of records.
#pragma once

#include "formats/format.hpp"

namespace mqb::http {

struct body_format {
    std::optional<std::string> format, encoding, delimiter, record_start, stream_format;
    sdk::json_value format_options;
    formats::csv_config csv;
    std::string compression_name;  // empty if unset
    std::string on_unknown_field;
    bool source_types = false;
    std::optional<bool> verbatim;

    // There are no envelope formats, because they would let a caller set any metadata.
    static constexpr std::string_view schema =
        R"("type":"object","x-mqb-formats":{"built_in":["csv","tsv","jsonl","json_array","lines","raw"],"compression":"compression"})";

    static constexpr auto body_options() {
        // Servers have query parameters with these names, so in a URI the option is `option.NAME`.
        const auto shared_option = [](std::string_view name, auto member) {
            auto option = sdk::option(name, member);
            option.uri = "shared";
            return option;
        };
        constexpr std::string_view needs_format = R"([{"without":["format"],"text":"has no effect without format"}])";
        return sdk::options(
            shared_option("format", &body_format::format)
                .not_empty()
                .warns(R"([{"stamps":true,"records":true,"matches":"?*","text":"http_stream_index"}])")
                .doc("The record format of bodies: `csv`, `tsv`, `jsonl`, `json_array`, `lines`, or a plugin such as `parquet`. An "
                     "input makes each record of a body a message, and an output sends a batch as one body."),
            sdk::option("format_options", &body_format::format_options)
                .schema(schema)
                .doc("The options of a format that a plugin provides, such as the `schema` of `parquet`."),
            formats::format_options::source_types_option(&body_format::source_types),
            shared_option("csv", &body_format::csv).warns(needs_format).doc("Options for `format: csv` and `format: tsv`, as on `file`."),
            formats::format_options::unknown_field_option(&body_format::on_unknown_field).warns(needs_format),
            formats::format_options::verbatim_option(&body_format::verbatim),
            shared_option("delimiter", &body_format::delimiter)
                .warns(needs_format)
                .doc("The bytes that end a record of `format`, as on the `file` endpoint."),
            shared_option("record_start", &body_format::record_start)
                .not_empty()
                .consumer_only()
                .warns(needs_format)
                .doc(formats::format_options::record_start_doc),
            shared_option("stream_format", &body_format::stream_format)
                .value("lines")
                .value("sse")
                .consumer_only()
                .doc("Splits a streamed body into lines or server-sent events, whatever its Content-Type. It applies with "
                     "`receive_streamable` or `mode: sse`."),
            shared_option("encoding", &body_format::encoding)
                .consumer_only()
                .warns(needs_format)
                .doc("The character set of a body that `format` reads, such as `windows-1251`. The default is UTF-8, or what a byte order "
                     "mark indicates."));
    }

    formats::format_options layer_options() const;
    // Throws bad_config.
    void check_format(std::uint32_t side) const;
    // Only inside an endpoint's constructor. Null without the option `format`.
    std::unique_ptr<formats::format> open_format(const sdk::context& context, std::uint32_t side) const;
};

}  // namespace mqb::http
