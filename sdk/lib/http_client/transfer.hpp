// One HTTP request with its response.
#pragma once

#include "http_client/body_decoder.hpp"

#include <mqb/sdk/metadata_writer.hpp>

#include <curl/curl.h>

#include <chrono>
#include <memory>
#include <optional>
#include <string>

namespace mqb::http_client {

using clock = std::chrono::steady_clock;

inline constexpr std::size_t max_response_header_bytes = 256 << 10;

class plain_connection;

struct request {
    std::string method = "GET", url;
    sdk::metadata_block headers;  // strings with valid names and values
    std::string_view body;        // borrowed until the transfer ends; not sent with GET and HEAD
    std::chrono::milliseconds timeout{30000};
    std::uint64_t max_response_bytes = 16 << 20;  // after decompression
    bool is_stream = false;                       // the response may be paused, so it gets its own connection and no compression
    bool keeps_headers = true;                    // of the response
    bool only_connects = false;                   // nothing is sent
    bool expects_continue = false;                // the body waits for status 100
    bool may_leave_curl = false;                  // also with TLS, and despite keeps_headers once the server has sent a strict response
};

enum class fault {
    none,
    not_connected,  // the server has not seen the request
    interrupted,    // the server may have processed it
    too_large,
    cancelled
};

struct response {
    int status = 0;  // set as soon as the final header is complete, even if the body then fails
    std::string_view version;
    sdk::metadata_block headers;  // names in lower case, values as bytes; without Content-Encoding if the body was decompressed
    std::string body;
    std::chrono::seconds retry_after{0};
    fault failure = fault::none;
    std::string error;  // describes the failure, without the path or query of the URL
    bool error_names_server = false;
    bool is_overdue = false;             // the request may have been sent, and its timeout ended before the response did
    bool has_certificate_error = false;  // which needs an operator, unlike other TLS errors
    // The client has sent the request again, because a reused connection ended without a response. The status is that of the
    // repeat, and the server may have processed both. A caller that sends messages must report them as possible duplicates.
    bool was_repeated = false;

    bool is_success() const noexcept { return status >= 200 && status < 300; }
};

// Owned by the caller, which keeps it in place from client::start until on_done. Threads: that of the client.
class transfer {
public:
    transfer() = default;
    transfer(const transfer&) = delete;
    transfer& operator=(const transfer&) = delete;
    virtual ~transfer() = default;

    http_client::request request;
    http_client::response response;

    bool is_running() const noexcept { return handle_ != nullptr || connection_ != nullptr; }

protected:
    // Takes part of the body. False pauses a stream and its timeout, and client::resume offers the same data again. It must not
    // call the client. An exception ends the transfer as fault::too_large, with the exception's text.
    virtual bool on_data(std::string_view data);
    // May destroy or restart the transfer.
    virtual void on_done() = 0;

    // For streams, which have no end: the timeout and the size limit start again.
    void restart_limits() noexcept;

private:
    friend class client;
    friend class plain_connection;

    void reset() noexcept;
    void begin(CURL* handle);
    void end(CURLcode result);
    bool may_have_been_sent() const noexcept;
    // At its end: whether the next request is likely to find an open connection.
    bool suggests_reuse() const noexcept;
    void add_header(std::string_view line);
    // Takes each line of a head, including the empty one at its end.
    void unfold_header(std::string_view line);
    void keep_header(std::string_view line);
    void forget_headers() noexcept;
    // False, with the failure set, if the header is too large.
    bool count_header(std::size_t bytes);
    void fail_with_large_header();
    void take_text(std::string_view text);
    void check_body_end();
    // Returns what libcurl expects of a write callback.
    std::size_t take_body(std::string_view data) noexcept;
    static int note_request(void* self, char* server_ip, char* local_ip, int server_port, int local_port) noexcept;
    static std::size_t write_header(char* data, std::size_t one, std::size_t size, void* self) noexcept;
    static std::size_t write_body(char* data, std::size_t one, std::size_t size, void* self) noexcept;

    CURL* handle_ = nullptr;
    std::uint64_t handle_generation_ = 0;
    plain_connection* connection_ = nullptr;  // instead of the handle
    bool opens_plain_connection_ = false;     // the handle only connects
    std::optional<std::string> trial_head_;   // the raw head, if this response decides whether to leave libcurl
    std::string open_header_;                 // the next line may continue it
    std::string content_codings_, transfer_codings_;
    std::optional<body_decoder> decoder_;  // from the first byte of an encoded body
    std::string header_lines_;
    std::vector<curl_slist> header_list_;  // points into header_lines_
    clock::time_point deadline_;
    std::uint64_t received_ = 0;
    std::size_t position_ = 0;  // among the client's running transfers
    bool is_paused_ = false;
    bool avoids_http2_ = false;
    bool lacks_ca_directory_ = false;
    bool was_sent_earlier_ = false;  // on a connection that the server then closed
    int curl_requests_ = 0;          // that the present handle has begun
};

}  // namespace mqb::http_client
