// Record format: what a record looks like in the file.
#pragma once

#include <string_view>

namespace mqb::formats {

enum class record_format { envelope, envelope_json, envelope_text, raw, csv, tsv, jsonl, json_array, fixed, rdw, plugin };

constexpr bool is_binary(record_format format) noexcept { return format == record_format::fixed || format == record_format::rdw; }
constexpr bool is_table(record_format format) noexcept { return format == record_format::csv || format == record_format::tsv; }
constexpr bool is_envelope(record_format format) noexcept {
    return format == record_format::envelope || format == record_format::envelope_json || format == record_format::envelope_text;
}

// Counts the delivered rows from which cells were dropped, on inputs and outputs.
inline constexpr std::string_view lossy_rows_counter = "rows_with_lost_cells";
inline constexpr std::string_view refused_records_counter = "records_refused";

// Metadata that says how a payload was, or is to be, written.
inline constexpr std::string_view original_format_key = "mq_bridge.original_format";  // raw: the line was no envelope
inline constexpr std::string_view payload_bytes_key = "mq_bridge.payload_bytes";      // 1: the array in `payload` is bytes
inline constexpr std::string_view source_prefix = "mqb.src.";                         // never crosses a file

}  // namespace mqb::formats
