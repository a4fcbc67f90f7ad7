#include "object_writer.hpp"

#include <mqb/sdk/uuid.hpp>

#include <ctime>

namespace mqb::object_store {

namespace {

struct string_sink final : codec::sink {
    virtual ~string_sink() = default;
    int take(std::string_view more) override { return bytes += more, 0; }
    std::string bytes;
};

std::string default_extension(const formats::format_options& formats) {
    using codec::compression;
    const compression kind = formats.packing_of({}).compression;
    const formats::record_format format = formats.format;
    return sdk::join(format == formats::record_format::raw || formats::is_binary(format) ? "bin"
                     : format == formats::record_format::csv                             ? "csv"
                     : format == formats::record_format::tsv                             ? "tsv"
                                                                                         : "jsonl",
                     kind == compression::gzip   ? ".gz"
                     : kind == compression::lz4  ? ".lz4"
                     : kind == compression::zstd ? ".zst"
                                                 : "",
                     formats.encryption ? ".enc" : "");
}

}  // namespace

object_writer::object_writer(sdk::host_ref host, const config& with)
    : host_(host), formats_(with.as_file()), date_format_(!with.date_partition                  ? ""
                                                          : with.date_partition_style == "hive" ? "year=%Y/month=%m/day=%d/"
                                                                                                : "%Y/%m/%d/"),
      extension_(with.extension.value_or(default_extension(formats_))) {
    if (!extension_.starts_with('.')) extension_.insert(0, 1, '.');
    if (formats_.packing_of({}).compression != codec::compression::none)
        compressor_ = codec::make_compressor(formats_.packing_of({}).compression);
    if (formats_.encryption) sealer_.emplace(formats_.encryption->sealer());
    for (const std::string& text : formats_.format_warnings()) host.warning(text);
}

void object_writer::append(sdk::message_view message, object_text& to) {
    constexpr std::size_t usual_record = 256 << 10, max_warnings = 32;
    formats::record_writer& records = to.records ? *to.records : to.records.emplace(formats_);
    record_.clear(usual_record);
    if (const std::string_view refusal = records.append(message, to.bytes.empty(), record_); !refusal.empty()) throw sdk::rejected(refusal);
    to.bytes += record_.text();
    for (const std::string& warning : records.take_warnings())
        if (warnings_.size() < max_warnings && warnings_.insert(warning).second) host_.warn(warning);
    if (const std::int64_t rows = records.take_lossy_rows(); rows > 0) host_.count(formats::lossy_rows_counter, rows);
}

std::string object_writer::pack(std::string text) {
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

std::string object_writer::name_by_time() const {
    sdk::message_id id;
    sdk::make_uuid(id.data());
    const auto now = static_cast<std::time_t>(host_.wall() / 1'000'000'000);
    std::tm utc{};
    std::string date(64, '\0');
    date.resize(std::strftime(date.data(), date.size(), date_format_.c_str(), ::gmtime_r(&now, &utc)));
    return date + sdk::uuid_text(id.data()) + extension_;
}

}  // namespace mqb::object_store
