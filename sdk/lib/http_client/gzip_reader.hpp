// Decompresses a response as libcurl does: one gzip or zlib stream with nothing behind it, whose end may be missing.
#pragma once

#include <zlib.h>

#include <array>
#include <new>
#include <string_view>

namespace mqb::http_client {

class gzip_reader {
public:
    gzip_reader() {
        constexpr int detects_format = 32;
        if (inflateInit2(&stream_, MAX_WBITS + detects_format) != Z_OK) throw std::bad_alloc();
    }
    gzip_reader(const gzip_reader&) = delete;
    gzip_reader& operator=(const gzip_reader&) = delete;
    ~gzip_reader() { inflateEnd(&stream_); }

    // Passes the text to `take` in parts. False if the data is damaged or `take` returns false.
    bool read(std::string_view data, const auto& take) {
        std::array<char, 16 << 10> text;
        stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(data.data()));
        stream_.avail_in = static_cast<uInt>(data.size());
        while (true) {
            stream_.next_out = reinterpret_cast<Bytef*>(text.data());
            stream_.avail_out = text.size();
            const int result = inflate(&stream_, Z_NO_FLUSH);
            if (result != Z_OK && result != Z_STREAM_END) return result == Z_BUF_ERROR;
            if (!take(std::string_view(text.data(), text.size() - stream_.avail_out))) return false;
            if (result == Z_STREAM_END) return stream_.avail_in == 0;
        }
    }

private:
    z_stream stream_{};
};

}  // namespace mqb::http_client
