#include "format_options.hpp"

#include <algorithm>

#include <mqb/base/hex.hpp>

#include "framing/text_splitter.hpp"
#include "json/json_delimiter.hpp"
#include "text_decoder.hpp"

namespace mqb::formats {
namespace {

void check_text_framing(const format_options& options) {
    constexpr std::size_t max_delimiter = 256;
    const bool is_raw = options.format == record_format::raw;
    const std::size_t size = options.delimiter_text().size();
    if (size != 1 && !is_raw)
        throw sdk::bad_config("delimiter: one byte, or 0xNN, was expected, not \"", *options.delimiter,
                              "\"; a longer one needs `format: lines`");
    if (size == 0 || size > max_delimiter)
        throw sdk::bad_config("delimiter: expected 1 to ", max_delimiter, " bytes, as text or as 0x and pairs of hex digits");
    if (size > 1 && options.delimiter->starts_with('\\'))
        throw sdk::bad_config("delimiter: escapes need double quotes in YAML; for a backslash, use hex, such as 0x5c6e");
    if (size > 1 && options.encoding) throw sdk::bad_config("delimiter: must be one byte if `encoding` is set");
    if (options.record_timeout_ms && !options.record_start) throw sdk::bad_config("record_timeout: needs `record_start`");
    if (!options.record_start) return;
    if (!is_raw) throw sdk::bad_config("record_start: needs `format: lines`");
    const text_splitter checked_pattern(options);
}

void check_csv(const format_options& options, std::uint32_t side) {
    const bool is_input = side == MQB_SIDE_CONSUMER;
    if (options.csv.separator && options.csv.separator != "auto" && !csv_byte(*options.csv.separator))
        throw sdk::bad_config("csv.separator: one ASCII character, a name, 0xNN or auto was expected, not \"", *options.csv.separator, '"');
    if (options.csv.quote != "none" && !csv_byte(options.csv.quote))
        throw sdk::bad_config("csv.quote: one ASCII character, 0xNN or none was expected, not \"", options.csv.quote, '"');
    for (const auto& [name, type] : options.csv.types)
        if (!options.csv.columns.empty() &&
            std::find(options.csv.columns.begin(), options.csv.columns.end(), name) == options.csv.columns.end())
            throw sdk::bad_config("csv.types: '", name, "' is not among the `columns`");
    if (const auto why = is_input ? why_unreadable(options.dialect()) : why_unwritable(options.dialect()))
        throw sdk::bad_config("csv: ", *why);
}

void check_framing(const format_options& settings, std::uint32_t side) {
    const bool is_fixed = settings.format == record_format::fixed;
    if (is_fixed && !settings.record_bytes) throw sdk::bad_config("format: fixed needs `record_bytes`, the length of a record");
    if (!is_fixed && settings.record_bytes) throw sdk::bad_config("record_bytes: needs `format: fixed`");
    if (settings.format != record_format::rdw && settings.length_includes_rdw == false)
        throw sdk::bad_config("length_includes_rdw: needs `format: rdw`");
    if (settings.format != record_format::rdw && settings.length_prefix != prefix_kind::rdw)
        throw sdk::bad_config("length_prefix: needs `format: rdw`");
    if (!is_binary(settings.format) && settings.header_bytes + settings.footer_bytes > 0)
        throw sdk::bad_config(settings.header_bytes > 0 ? "header_bytes" : "footer_bytes", ": needs `format: fixed` or `format: rdw`");
    if (!is_binary(settings.format)) return;
    if (settings.delimiter) throw sdk::bad_config("delimiter: binary records have none; use `format: lines` for lines");
    if (settings.encoding) throw sdk::bad_config("encoding: binary records are not converted; decode them with a `copybook` step");
    if (side == MQB_SIDE_CONSUMER && settings.record_bytes > settings.max_record_bytes)
        throw sdk::bad_config("record_bytes: is greater than `max_message_bytes`");
}

void check_plugin(const format_options& options) {
    if (options.delimiter) throw sdk::bad_config("delimiter: does not apply to `format: ", options.format.name(), "`; remove it");
    if (options.encoding) throw sdk::bad_config("encoding: does not apply to `format: ", options.format.name(), "`; remove it");
}

void check_built_in(const format_options& options) {
    options.check_outer_compression();
    if (!options.plugin_options.members.empty())
        throw sdk::bad_config("format_options: needs a format of a plugin, but `", options.format.name(), "` is built in");
}

}  // namespace

void format_options::check_outer_compression() const {
    if (compression.empty() || compression == "none" || compression == "auto") return;
    if (packing_of({}).compression != codec::compression::none) return;
    throw sdk::bad_config("compression: ", compression, " cannot be combined with `format: ", format.name(), "`; use gzip, zstd or lz4");
}

void format_options::check_format(std::uint32_t side) const {
    if (format.is_plugin())
        check_plugin(*this);
    else
        check_built_in(*this);
    check_framing(*this, side);
    if (encoding && !text_encoding{*encoding}.is_utf8()) (void)text_decoder(text_encoding{*encoding});
    check_text_framing(*this);
    if (record_start && side != MQB_SIDE_CONSUMER) throw sdk::bad_config("record_start: applies only to inputs; remove it");
    const char byte = delimiter_byte();
    if (format != record_format::raw && !is_table(format) && is_json_syntax(byte))
        throw sdk::bad_config("delimiter: \"", *delimiter, "\" may be part of a JSON record itself");
    if (!on_unknown_field.empty() && !csv.on_mismatch.empty())
        throw sdk::bad_config("on_unknown_field: is another name for `csv.on_mismatch`, which is also set; remove one of them");
    if (is_table(format)) check_csv(*this, side);
    if (format == record_format::json_array && byte != '\n')
        throw sdk::bad_config("delimiter: cannot be combined with `format: json_array`; use `format: jsonl`");
    if (encryption) encryption->check();
}

std::vector<std::string> format_options::format_warnings() const {
    std::vector<std::string> all;
    if (has_csv_settings() && !is_table(format)) all.emplace_back("the block `csv` is ignored without `format: csv` or `format: tsv`");
    if (is_table(format) && csv.types.empty() && (csv.decimal_mark == "," || !csv.null_values.empty()))
        all.emplace_back("`csv.decimal_mark` and `csv.null_values` are ignored without `csv.types`");
    return all;
}

std::string format_options::delimiter_text() const {
    if (!delimiter) return "\n";
    if (!delimiter->starts_with("0x")) return *delimiter;
    return base::from_hex(std::string_view(*delimiter).substr(2)).value_or("");
}

char format_options::delimiter_byte() const {
    const std::string text = delimiter_text();
    return text.empty() ? '\n' : text.back();
}

std::string format_options::stored_bytes_of(char letter) const {
    const text_encoding configured{encoding.value_or("")};
    return configured.needs_conversion() && configured.unit_size() == 1 ? text_decoder(configured).bytes_of(letter)
                                                                        : std::string(1, letter);
}

std::optional<record_frame> format_options::frame() const {
    if (!is_binary(format)) return std::nullopt;
    const bool is_rdw = length_prefix == prefix_kind::rdw || length_prefix == prefix_kind::rdw_le;
    return record_frame{record_bytes.value_or(0), length_includes_rdw.value_or(is_rdw), length_prefix, header_bytes, footer_bytes};
}

packing format_options::packing_of(std::string_view name) const {
    packing how{codec::compression::none, encryption.has_value()};
    for (const codec::compression kind : {codec::compression::gzip, codec::compression::lz4, codec::compression::zstd})
        if (compression == codec::name_of(kind)) how.compression = kind;
    if (compression == "auto") how.compression = codec::compression_of_name(name);
    return how;
}

codec::compression format_options::detect_compression(std::string_view name, std::string_view first_bytes) const {
    using enum codec::compression;
    const bool is_chosen = encryption || is_whole() || (!compression.empty() && compression != "auto");
    if (is_chosen || first_bytes.size() < codec::longest_magic) return none;
    // Only the name tells whether a skippable frame is that of zstd or of lz4, or that a header is not a plugin's own.
    const codec::compression named = codec::compression_of_name(name);
    if (codec::may_begin(named, first_bytes)) return named;
    const codec::compression found = format.is_plugin() ? none : codec::compression_of_bytes(first_bytes);
    // A binary record can start with gzip's two bytes, so the method byte must match too.
    return found == gzip && first_bytes[2] != '\x08' ? none : found;
}

csv_dialect format_options::dialect() const {
    csv_dialect chosen;
    chosen.separator = csv_byte(csv.separator.value_or(format == record_format::tsv ? "tab" : ","));  // none for `auto`
    chosen.quote = csv.quote == "none" ? std::nullopt : csv_byte(csv.quote);
    chosen.delimiter = delimiter_byte();
    chosen.header = csv.header;
    chosen.columns = csv.columns;
    chosen.types = csv.types;
    chosen.trim = csv.trim;
    chosen.drop_empty = csv.drop_empty;
    chosen.refuse_mismatch = on_unknown_field != "warn" && csv.on_mismatch != "warn";
    chosen.decimal_mark = csv.decimal_mark == "," ? ',' : '.';
    chosen.null_values = csv.null_values;
    chosen.escape_formulas = csv.escape_formulas;
    chosen.keep_all_rows = csv.keep_all_rows;
    chosen.comment = csv.comment.value_or("");
    return chosen;
}

bool format_options::has_csv_settings() const {
    return csv.separator.value_or(",") != "," || csv.trim || csv.drop_empty || csv.skip_rows || csv.comment || csv.keep_all_rows ||
           !csv.null_values.empty() || csv.decimal_mark == "," || csv.quote != "\"" || !csv.header || !csv.columns.empty() ||
           !csv.types.empty() || csv.nested != "flatten" || csv.on_mismatch == "fail" || on_unknown_field == "reject";
}

}  // namespace mqb::formats
