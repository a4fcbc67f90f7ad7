// The options of the split middleware.
#pragma once

#include "formats/format_options.hpp"
#include "payload/part_consumer.hpp"

#include <mqb/sdk/option.hpp>

namespace mqb::splitting {

// The names `json` and `lines` belong to this middleware: their elements are parts of the payload, and nothing is decoded.
// With `record_start`, the format layer reads the lines.
struct config : formats::format_options {
    std::optional<std::uint64_t> max_decoded_bytes;
    std::string path;
    payload::on_error policy;

    static constexpr auto options() {
        using sdk::option;
        const auto own_options = sdk::options(
            option("format", &config::format)
                .by_default("json")
                .doc("The format of the payload to split. With `json`, each element of an array becomes a message. With the other formats, "
                     "each line or record does."),
            plugin_option(R"("type":"object","x-mqb-formats":{"side":"consumer",)"
                          R"("built_in":["json","lines","csv","tsv","jsonl","json_array","fixed","rdw"]})"),
            source_types_option(), option("csv", &config::csv).doc("Options for `format: csv` and `format: tsv`, as on a `file` input."),
            unknown_field_option(),
            option("encoding", &config::encoding)
                .doc("The character encoding of a `csv`, `tsv`, `jsonl` or `json_array` payload that has no byte order mark, as on a "
                     "`file` input."),
            option("record_bytes", &config::record_bytes)
                .size()
                .at_least(1)
                .doc("The length of each record in bytes, with `format: fixed`."),
            option("max_decoded_bytes", &config::max_decoded_bytes)
                .size()
                .at_least(1)
                .doc("The maximum memory that the decoded records of one message may take, in formats other than `json` and `lines`. If "
                     "unset, it is 128 MiB."),
            option("path", &config::path)
                .by_default("")
                .doc("With `format: json`, the location of the array in the payload, as member names and indexes separated by dots. If it "
                     "is empty, the payload itself is the array."),
            option("on_error", &config::policy)
                .by_default("fail")
                .value("fail", payload::on_error::fail)
                .value("drop", payload::on_error::drop)
                .doc("What happens to a message that is malformed or has no array at `path`. `fail` applies the route's error "
                     "policy. `drop` discards and counts it."));
        return own_options + framing_options([](std::string_view name, auto member, bool) { return sdk::option(name, member); });
    }

    void check(std::uint32_t side) const;

    bool is_array() const { return format.name() == "json"; }
    bool decodes() const { return !is_array() && (format.name() != "lines" || record_start); }
    std::uint64_t decoded_limit() const { return max_decoded_bytes.value_or(128 << 20); }
    formats::format_options for_layer() const;
};

}  // namespace mqb::splitting
