#include "body_reader.hpp"

#include "codec/broken.hpp"

namespace mqb::http {

namespace {

constexpr std::size_t step_bytes = 256 << 10;
constexpr std::uint32_t step_records = 512;
constexpr std::size_t large_body_bytes = 4 << 20;
constexpr std::uint64_t max_reserved_bytes = 256 << 20;

// A file such as orders.csv.gz is usually sent without a Content-Encoding. No text starts with these bytes.
codec::compression compression_of_text(std::string_view body) noexcept {
    if (body.starts_with("\x1F\x8B\x08")) return codec::compression::gzip;
    if (body.starts_with("\x28\xB5\x2F\xFD")) return codec::compression::zstd;
    if (body.starts_with("\x04\x22\x4D\x18")) return codec::compression::lz4;
    return codec::compression::none;
}

}  // namespace

body_reader::body_reader(formats::format& format, std::string body, settings options)
    : format_(format), settings_(std::move(options)), bytes_(std::move(body)) {
    if (settings_.coding == codec::compression::none && !format.info().is_plugin) settings_.coding = compression_of_text(bytes_);
    if (settings_.coding == codec::compression::none) return;
    compressed_.swap(bytes_);
    unread_ = compressed_;
    decoder_ = std::make_unique<body_decoder>(settings_.coding);
}

std::vector<net::incoming> body_reader::read() {
    if (decoder_) {
        decompress_slice();
        return {};
    }
    auto records = batches_.open();
    read_records(*records);
    std::vector<net::incoming> messages;
    messages.reserve(records->size());
    for (std::uint32_t i = 0; i < records->size(); ++i) messages.push_back(message_of(sdk::message_view(&(*records)[i])));
    return messages;
}

void body_reader::decompress_slice() try {
    // Growing a large body would need twice its memory. Reserved pages cost nothing until they are written.
    if (bytes_.size() >= large_body_bytes) bytes_.reserve(std::min(settings_.max_bytes, max_reserved_bytes) + step_bytes);
    const bool has_more = decoder_->read(unread_, bytes_, step_bytes);
    if (bytes_.size() > settings_.max_bytes) {
        state_ = state::too_large;
        return;
    }
    if (has_more) return;
    decoder_->check_end(unread_);
    decoder_.reset();
    std::string().swap(compressed_);
} catch (const codec::broken& error) {
    state_ = state::malformed;
    error_ = sdk::join("not valid ", codec::name_of(settings_.coding), ": ", error.what());
}

void body_reader::read_records(sdk::batch& records) try {
    if (!reader_) {
        source_ = formats::memory_source(bytes_);
        reader_ = format_.open_reader(source_, {settings_.name});
    }
    if (reader_->read(records, {step_records, step_bytes})) state_ = state::complete;
} catch (const formats::undecodable& error) {
    state_ = state::malformed;
    error_ = sdk::join("not valid ", format_.info().name, " after ", count_ + records.size(), " records: ", error.what());
}

// The record's own metadata comes first, because only there does an error make it a dead letter.
net::incoming body_reader::message_of(sdk::message_view record) {
    net::incoming message{std::string(record.text()), {}, std::nullopt};
    message.metadata.reserve(settings_.metadata.buffer().size + 64);
    message.metadata.append(record.metadata()).append(settings_.metadata.view());
    message.metadata.text("http_stream_index", std::to_string(count_++));
    return message;
}

}  // namespace mqb::http
