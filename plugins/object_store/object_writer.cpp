#include "object_writer.hpp"

namespace mqb::object_store {

namespace {

struct string_sink final : codec::sink {
    virtual ~string_sink() = default;
    int take(std::string_view more) override {
        bytes += more;
        return 0;
    }
    std::string bytes;
};

std::string default_extension(const formats::format& format) {
    const formats::packing packing = format.packing_of("");
    std::string extension(format.info().extension);
    if (packing.compression == codec::compression::gzip) extension += ".gz";
    if (packing.compression == codec::compression::lz4) extension += ".lz4";
    if (packing.compression == codec::compression::zstd) extension += ".zst";
    if (packing.sealed) extension += ".enc";
    return extension;
}

}  // namespace

object_writer::object_writer(const sdk::context& context, const config& options)
    : host_(context.host()),
      table_(options.format.is_plugin() && !options.is_whole() ? context.table_of<mqb_format>(options.format.name(), MQB_FORMAT_ID)
                                                               : nullptr),
      format_(formats::make_format(host_, options, MQB_SIDE_PUBLISHER, table_)),
      extension_(options.extension.value_or(default_extension(*format_))) {
    if (!extension_.starts_with('.')) extension_.insert(0, 1, '.');
    const codec::compression compression = format_->packing_of("").compression;
    if (compression != codec::compression::none) compressor_ = codec::make_compressor(compression);
    if (options.encryption) sealer_.emplace(options.encryption->sealer());
    for (const std::string& text : options.format_warnings()) context.host().warning(text);
}

formats::append_result object_writer::append(sdk::message_view message, object_text& object) {
    if (!object.records) object.records = format_->open_writer(object.sink);
    return object.records->append(message);
}

std::string object_writer::finish(object_text& object) {
    object.records->finish();
    std::string text = std::move(object.sink.bytes);
    if (compressor_) {
        string_sink compressed;
        compressor_->begin();
        if (compressor_->add(text, true, compressed) != 0) throw sdk::disconnected("cannot compress an object");
        text = std::move(compressed.bytes);
    }
    if (sealer_) {
        text.insert(0, sealer_->head_size(), '\0').append(codec::tag_size, '\0');
        sealer_->seal(text);
    }
    return text;
}

}  // namespace mqb::object_store
