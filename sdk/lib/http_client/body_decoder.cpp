#include "http_client/body_decoder.hpp"

#include <brotli/decode.h>
#include <zlib.h>
#include <zstd.h>
#include <boost/beast/core/string.hpp>

#include <algorithm>
#include <array>
#include <string>

namespace mqb::http_client {

namespace {

using text_buffer = std::array<char, 16 << 10>;

void require_intact(bool is_intact) {
    if (!is_intact) throw undecodable_body("the response's compressed body is damaged");
}

// Reads a series of gzip or zlib streams, or the one raw stream that some servers send as `deflate`.
class zlib_stage final : public body_decoder::stage {
public:
    explicit zlib_stage(bool may_be_raw) : may_be_raw_(may_be_raw) {
        constexpr int detects_format = 32;
        if (inflateInit2(&stream_, MAX_WBITS + detects_format) != Z_OK) throw std::bad_alloc();
    }
    ~zlib_stage() override { inflateEnd(&stream_); }

    bool read(std::string_view data, const body_decoder::receiver& take) override {
        if (may_be_raw_) choose_format(static_cast<unsigned char>(data.front()));
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(data.data()));
        stream_.avail_in = static_cast<uInt>(data.size());
        while (stream_.avail_in > 0 || (!has_ended_ && stream_.avail_out == 0)) {
            if (has_ended_ && is_raw_) return skip_checksum();
            if (has_ended_) inflateReset(&stream_);
            inflate_part(take);
        }
        return has_ended_;
    }

private:
    void choose_format(unsigned first_byte) {
        may_be_raw_ = false;
        is_raw_ = (first_byte & 0x0FU) != Z_DEFLATED;
        if (is_raw_) inflateReset2(&stream_, -MAX_WBITS);
    }
    void inflate_part(const body_decoder::receiver& take) {
        stream_.next_out = reinterpret_cast<Bytef*>(text_.data());
        stream_.avail_out = static_cast<uInt>(text_.size());
        const int result = inflate(&stream_, Z_NO_FLUSH);
        has_ended_ = result == Z_STREAM_END;
        require_intact(has_ended_ || result == Z_OK || result == Z_BUF_ERROR);
        take({text_.data(), text_.size() - stream_.avail_out});
    }
    // A server may have removed only the header of a zlib stream.
    bool skip_checksum() {
        skipped_bytes_ += stream_.avail_in;
        require_intact(skipped_bytes_ <= 4);
        return true;
    }

    z_stream stream_{};
    text_buffer text_{};
    std::size_t skipped_bytes_ = 0;
    bool may_be_raw_;
    bool is_raw_ = false, has_ended_ = false;
};

class brotli_stage final : public body_decoder::stage {
public:
    brotli_stage() {
        if (state_ == nullptr) throw std::bad_alloc();
    }
    ~brotli_stage() override { BrotliDecoderDestroyInstance(state_); }

    bool read(std::string_view data, const body_decoder::receiver& take) override {
        const auto* input = reinterpret_cast<const std::uint8_t*>(data.data());
        std::size_t unread = data.size();
        BrotliDecoderResult result = BROTLI_DECODER_RESULT_NEEDS_MORE_OUTPUT;
        while (result == BROTLI_DECODER_RESULT_NEEDS_MORE_OUTPUT) {
            text_buffer text;
            auto* output = reinterpret_cast<std::uint8_t*>(text.data());
            std::size_t room = text.size();
            result = BrotliDecoderDecompressStream(state_, &unread, &input, &room, &output, nullptr);
            take({text.data(), text.size() - room});
        }
        require_intact(result != BROTLI_DECODER_RESULT_ERROR && unread == 0);
        return result == BROTLI_DECODER_RESULT_SUCCESS;
    }

private:
    BrotliDecoderState* state_ = BrotliDecoderCreateInstance(nullptr, nullptr, nullptr);
};

class zstd_stage final : public body_decoder::stage {
public:
    zstd_stage() {
        if (state_ == nullptr) throw std::bad_alloc();
    }
    ~zstd_stage() override { ZSTD_freeDStream(state_); }

    bool read(std::string_view data, const body_decoder::receiver& take) override {
        ZSTD_inBuffer input{data.data(), data.size(), 0};
        while (true) {
            text_buffer text;
            ZSTD_outBuffer output{text.data(), text.size(), 0};
            const std::size_t remaining = ZSTD_decompressStream(state_, &output, &input);
            require_intact(ZSTD_isError(remaining) == 0);
            take({text.data(), output.pos});
            const bool is_flushed = remaining == 0 || output.pos < output.size;
            if (input.pos == input.size && is_flushed) return remaining == 0;
        }
    }

private:
    ZSTD_DStream* state_ = ZSTD_createDStream();
};

// Null if the coding needs no decoder.
std::unique_ptr<body_decoder::stage> make_stage(std::string_view coding) {
    const auto is = [coding](std::string_view name) { return boost::beast::iequals(coding, name); };
    if (coding.empty() || is("chunked") || is("identity") || is("none")) return nullptr;
    if (is("gzip") || is("x-gzip") || is("deflate")) return std::make_unique<zlib_stage>(is("deflate"));
    if (is("br")) return std::make_unique<brotli_stage>();
    if (is("zstd")) return std::make_unique<zstd_stage>();
    throw undecodable_body("the response has an encoding other than gzip, deflate, br and zstd");
}

}  // namespace

body_decoder::body_decoder(std::string_view codings, std::uint64_t max_bytes) : max_bytes_(std::max<std::uint64_t>(max_bytes, 1 << 20)) {
    while (!codings.empty()) {
        const std::string_view name = codings.substr(0, codings.find_first_of(", \t"));
        codings.remove_prefix(std::min(name.size() + 1, codings.size()));
        if (auto decoder = make_stage(name)) layers_.push_back({std::move(decoder)});
        if (layers_.size() > 5) throw undecodable_body("the response has more than 5 encodings");
    }
}

bool body_decoder::is_complete() const noexcept { return std::ranges::all_of(layers_, &layer::is_complete); }

void body_decoder::read_layers(std::size_t count, std::string_view data, const receiver& take) {
    if (data.empty()) return;
    if (count == 0) return take(data);
    layer& outer = layers_[count - 1];
    outer.is_complete = outer.decoder->read(data, [&](std::string_view part) {
        outer.output_bytes += part.size();
        if (count > 1 && outer.output_bytes > max_bytes_)
            throw std::length_error("the partly decompressed response exceeds the size limit");
        read_layers(count - 1, part, take);
    });
}

}  // namespace mqb::http_client
