// Undoes the Content-Encoding of a streamed response in pieces of bounded size.
#pragma once

#include "codec/member_reader.hpp"

#include <mqb/sdk/metadata.hpp>

#include <optional>

namespace mqb::http_pages {

// For transfer::on_data: feed the data, then take pieces until there are none. To stop earlier, call expect_again and pause the
// transfer. Threads: one at a time.
class stream_decoder {
public:
    // Throws rejected for a coding that is not supported.
    explicit stream_decoder(sdk::metadata_view headers);

    void feed(std::string_view data);
    // The transfer will offer these bytes again, although they have been fed.
    void expect_again(std::string_view data) noexcept { repeated_bytes_ += data.size(); }
    // Empty if more data is needed. Valid until the next call. Throws rejected.
    std::string_view next();
    // After the whole body. Throws retry_later if the compressed data is incomplete.
    void check_end() const;

private:
    std::optional<codec::member_reader> reader_;
    std::string coding_, input_, piece_;
    std::size_t consumed_bytes_ = 0, repeated_bytes_ = 0;
};

}  // namespace mqb::http_pages
