// Decompresses a response's body. It has libcurl's codings, but unlike libcurl it notices a stream that lacks its end.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string_view>
#include <vector>

namespace mqb::http_client {

struct undecodable_body : std::runtime_error {
    using std::runtime_error::runtime_error;
};

class body_decoder {
public:
    using receiver = std::function<void(std::string_view)>;

    // Undoes one coding.
    class stage {
    public:
        stage() = default;
        stage(const stage&) = delete;
        stage& operator=(const stage&) = delete;
        virtual ~stage() = default;
        // Returns whether the stream may end behind this data, which is not empty.
        virtual bool read(std::string_view data, const receiver& take) = 0;
    };

    // `codings` is a list as in Content-Encoding. `max_bytes` bounds the data between two codings. Throws undecodable_body.
    body_decoder(std::string_view codings, std::uint64_t max_bytes);

    // Passes the text to `take` in parts. Throws undecodable_body.
    void read(std::string_view data, const receiver& take) { read_layers(layers_.size(), data, take); }
    bool is_complete() const noexcept;

private:
    struct layer {
        std::unique_ptr<stage> decoder;
        std::uint64_t output_bytes = 0;
        bool is_complete = true;
    };

    void read_layers(std::size_t count, std::string_view data, const receiver& take);

    std::vector<layer> layers_;  // the innermost first
    std::uint64_t max_bytes_;
};

}  // namespace mqb::http_client
