// Requests and responses of the server, independent of the HTTP version.
#pragma once

#include <mqb/sdk/metadata_writer.hpp>

#include <openssl/types.h>

#include <string>

namespace mqb::http {

inline constexpr std::size_t max_request_header_bytes = 64 << 10, max_request_headers = 200;

struct request_head {
    std::string method, target;
    std::string_view version;
    sdk::metadata_block headers;  // names in lower case
    std::optional<std::uint64_t> content_length;
    const SSL* tls = nullptr;
};

struct response {
    int status = 0;
    sdk::metadata_block headers, trailers;  // names in lower case; without those of the connection
    std::string body;
    std::shared_ptr<void> share = {};  // of the memory budget, until the body is written
    bool is_length_known = true;       // false only in a response to HEAD

    bool has_body() const noexcept { return status != 204 && status != 304; }
};

inline response text_response(int status, std::string_view text) {
    response made{status, {}, {}, std::string(text)};
    made.headers.text("content-type", "text/plain; charset=utf-8");
    return made;
}

inline response unavailable(std::string_view text) {
    response made = text_response(503, text);
    made.headers.text("retry-after", "1");
    return made;
}

// The connection's side of a request. HTTP/1.1 has one request at a time and ignores `stream`.
class responder {
public:
    virtual void send_continue(std::int32_t stream) = 0;
    // Once for each request, and possibly before its body is complete.
    virtual void respond(std::int32_t stream, response answer) = 0;
    // The request takes more of its body again. Never called from inside a call of the connection.
    virtual void resume(std::int32_t stream) = 0;

protected:
    ~responder() = default;
};

}  // namespace mqb::http
