#include "http_pages/stream_decoder.hpp"

#include "codec/broken.hpp"
#include "net/headers.hpp"

#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <utility>

namespace mqb::http_pages {

stream_decoder::stream_decoder(sdk::metadata_view headers) {
    std::string codings;
    for (const sdk::metadata_entry header : headers) {
        if (header.key() != "content-encoding") continue;
        if (!codings.empty()) codings += ", ";
        codings += header.value();
    }
    net::assign_lower_case(coding_, codings);
    // Some servers put a character set here.
    if (coding_.empty() || coding_ == "identity" || coding_ == "none" || coding_ == "utf-8") return;
    if (coding_ == "x-gzip") coding_ = "gzip";
    for (const auto kind : {codec::compression::gzip, codec::compression::zstd, codec::compression::lz4})
        if (coding_ == codec::name_of(kind)) reader_.emplace(kind);
    if (!reader_)
        throw sdk::rejected("the response has the Content-Encoding ", sdk::broker::quoted(coding_),
                            ", but a stream can only be gzip, zstd or lz4");
    constexpr int http_window_bits = 23;  // RFC 9659
    reader_->limit_window(http_window_bits);
}

void stream_decoder::feed(std::string_view data) {
    const std::size_t skipped = std::min(repeated_bytes_, data.size());
    repeated_bytes_ -= skipped;
    input_.erase(0, std::exchange(consumed_bytes_, 0));
    input_ += data.substr(skipped);
}

std::string_view stream_decoder::next() try {
    if (!reader_) return std::string_view(input_).substr(std::exchange(consumed_bytes_, input_.size()));
    piece_.resize(16 << 10);
    for (;;) {
        const auto [taken, given] = reader_->read(std::string_view(input_).substr(consumed_bytes_), piece_);
        consumed_bytes_ += taken;
        if (given != 0) return {piece_.data(), given};
        if (reader_->has_garbage()) throw codec::broken("other data follows its end");
        if (taken == 0) return {};
    }
} catch (const codec::broken& error) { throw sdk::rejected("the response is not valid ", coding_, ": ", error.what()); }

void stream_decoder::check_end() const {
    if (reader_ && (consumed_bytes_ != input_.size() || !reader_->is_between_members()))
        throw sdk::retry_later("the response ends inside its ", coding_, " data");
}

}  // namespace mqb::http_pages
