// The options that choose and configure a format. An endpoint's configuration derives from them.
#pragma once

#include <algorithm>
#include <chrono>

#include <mqb/sdk/option.hpp>

#include "csv/csv_config.hpp"
#include "csv/csv_dialect.hpp"
#include "encryption_config.hpp"
#include "format_choice.hpp"
#include "packing.hpp"
#include "record_format.hpp"
#include "record_frame.hpp"

namespace mqb::formats {

struct format_options {
    static constexpr std::uint64_t default_max_record_bytes = 100 << 20;

    format_choice format;
    sdk::json_value plugin_options;  // the option `format_options`
    csv_config csv;
    std::string on_unknown_field;  // empty if unset
    std::optional<std::string> delimiter;
    std::optional<std::string> record_start;
    std::optional<std::uint32_t> record_timeout_ms;
    bool is_syslog = false;  // for a stream_reader: a raw record may start with its decimal length
    std::optional<std::string> encoding;
    std::optional<std::uint64_t> record_bytes;
    std::optional<bool> length_includes_rdw;
    prefix_kind length_prefix = prefix_kind::rdw;
    std::uint64_t header_bytes = 0, footer_bytes = 0;
    std::uint64_t max_record_bytes = default_max_record_bytes;
    std::string compression;  // empty: none, or the default of a format that compresses itself
    std::optional<encryption_config> encryption;
    bool source_types = false;
    bool keep_empty_lines = false;
    std::optional<bool> verbatim;

    // `schema` has the keyword x-mqb-formats, which lists the names that the endpoint takes without a plugin.
    static constexpr auto plugin_option(std::string_view schema = file_formats_schema) {
        return sdk::option("format_options", &format_options::plugin_options)
            .schema(schema)
            .doc("The options of a format that a plugin provides, such as the `schema` of `parquet`.");
    }

    template <class Owner = format_options>
    static constexpr auto source_types_option(bool Owner::*member = &Owner::source_types) {
        return sdk::option("source_types", member)
            .consumer_only()
            .by_default(false)
            .doc("Passes the types of a format such as `parquet` or `avro` to the output, in the metadata `mqb.types`.");
    }

    template <class Owner = format_options>
    static constexpr auto unknown_field_option(std::string Owner::*member = &Owner::on_unknown_field) {
        return sdk::option("on_unknown_field", member)
            .value("reject")
            .value("warn")
            .doc(
                "What happens to a CSV row whose fields do not match the columns: `reject`, the default, rejects it, and `warn` delivers "
                "it without the extra cells.");
    }

    template <class Owner = format_options>
    static constexpr auto verbatim_option(std::optional<bool> Owner::*member = &Owner::verbatim) {
        return sdk::option("verbatim", member)
            .publisher_only()
            .doc(
                "With `format: lines`, writes a payload that would not be read back as one record, such as an empty one or one with a "
                "line break, instead of rejecting it. It is on for standard output.");
    }

    static constexpr std::string_view record_start_doc =
        "A regular expression for the first line of a record. Other lines are joined to the record before them.";

    template <class Owner = format_options>
    static constexpr auto record_timeout_option() {
        return sdk::option("record_timeout", &Owner::record_timeout_ms)
            .duration()
            .consumer_only()
            .at_least(1)
            .at_most(86'400'000)
            .doc("With `record_start`, the time without new data after which the last record is complete. The default is one second.");
    }

    static constexpr auto with_prefixes(auto declared) {
        return declared.by_default("rdw")
            .value("rdw", prefix_kind::rdw)
            .value("rdw_le", prefix_kind::rdw_le)
            .value("uint16", prefix_kind::uint16)
            .value("uint16_le", prefix_kind::uint16_le)
            .value("uint32", prefix_kind::uint32)
            .value("uint32_le", prefix_kind::uint32_le)
            .doc("The prefix of a record with `format: rdw`. `_le` is little-endian.");
    }

    // `declare(name, member, is_for_reading)` returns an option.
    static constexpr auto framing_options(auto declare) {
        constexpr int max_margin = 16 << 20;
        return sdk::options(
            with_prefixes(declare("length_prefix", &format_options::length_prefix, false)),
            declare("length_includes_rdw", &format_options::length_includes_rdw, false)
                .doc("Whether the length of a record with `format: rdw` counts its prefix, as on z/OS but not in GnuCOBOL. The default is "
                     "true, except with a `uint` prefix."),
            declare("record_start", &format_options::record_start, true).not_empty().doc(record_start_doc),
            declare("header_bytes", &format_options::header_bytes, true)
                .size()
                .at_most(max_margin)
                .doc("The bytes before the first record of `format: fixed` or `rdw`, which are skipped."),
            declare("footer_bytes", &format_options::footer_bytes, true)
                .size()
                .at_most(max_margin)
                .doc("The bytes after the last record of `format: fixed` or `rdw`, which are skipped."));
    }

    // Throws bad_config for what a schema cannot express. The other functions require options that have passed.
    void check_format(std::uint32_t side) const;
    // Throws bad_config for a compression that only a format itself can apply.
    void check_outer_compression() const;
    // Options that have no effect.
    std::vector<std::string> format_warnings() const;

    // The built-in `whole`. The host passes `format_options`, even empty ones, exactly if a plugin has that name.
    bool is_whole() const noexcept { return format.name() == whole_format_name && plugin_options.is(sdk::json_kind::null); }
    std::string delimiter_text() const;
    // The last byte of the delimiter.
    char delimiter_byte() const;
    // Whether it takes more than that byte to end a record.
    bool has_text_framing() const { return record_start || delimiter_text().size() > 1; }
    std::chrono::milliseconds record_timeout() const noexcept { return std::chrono::milliseconds(record_timeout_ms.value_or(1000)); }
    // The bytes that each stand for this character in the configured encoding.
    std::string stored_bytes_of(char letter) const;
    // How much of an oversized record its dead letter keeps.
    std::size_t kept_bytes() const noexcept { return std::min<std::uint64_t>(max_record_bytes, 1 << 20); }
    // Of a binary format.
    std::optional<record_frame> frame() const;
    csv_dialect dialect() const;
    bool has_csv_settings() const;
    bool detects_line_ends() const noexcept { return !delimiter && format != record_format::raw; }
    // The compression and encryption around the format's bytes. `compression: auto` goes by the extension of `name`.
    packing packing_of(std::string_view name) const;
    // The compression that the first codec::longest_magic bytes of a file show. None if the route sets it or encrypts the file.
    codec::compression detect_compression(std::string_view name, std::string_view first_bytes) const;
};

// What an intake needs to know about the origin of its bytes.
struct intake_source {
    bool is_resumed_later = false;  // the next run continues after the last record
    bool deletes_records = false;
    bool may_be_copied = true;  // to a temporary file
};

}  // namespace mqb::formats
