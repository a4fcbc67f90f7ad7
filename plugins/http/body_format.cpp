#include "body_format.hpp"

namespace mqb::http {

formats::format_options body_format::layer_options() const {
    formats::format_options options;
    options.format = format.value_or("raw");
    options.plugin_options = format_options;
    options.csv = csv;
    options.on_unknown_field = on_unknown_field;
    options.delimiter = delimiter;
    options.record_start = record_start;
    options.verbatim = verbatim;
    options.encoding = encoding;
    options.compression = compression_name;
    options.source_types = source_types;
    return options;
}

void body_format::check_format(std::uint32_t side) const {
    const formats::format_options options = layer_options();
    if (formats::is_envelope(options.format)) throw sdk::bad_config("format: http has no envelope formats; use `jsonl`");
    if (format) return options.check_format(side);
    if (!format_options.members.empty()) throw sdk::bad_config("format_options: needs `format`");
    if (compression_name == "snappy" || compression_name == "brotli")
        throw sdk::bad_config("compression: ", compression_name, " needs a format that compresses itself; use gzip, zstd or lz4");
}

std::unique_ptr<formats::format> body_format::open_format(const sdk::context& context, std::uint32_t side) const {
    if (!format) return nullptr;
    const formats::format_options options = layer_options();
    for (const std::string& warning : options.format_warnings()) context.host().warning(warning);
    return formats::make_format(context, options, side);
}

}  // namespace mqb::http
