// An HTTP/1.1 connection without a proxy, whose responses Boost.Beast parses. It takes less than half of libcurl's CPU time for
// a request. libcurl still opens the socket, and with TLS it also verifies the server and encrypts.
#pragma once

#include "http_client/transfer.hpp"

#include <mqb/sdk/unique_fd.hpp>

#include <poll.h>

namespace mqb::http_client {

// Threads: that of the client.
class plain_connection {
public:
    // Removes a handle that only connects from its multi handle, which closes the connection.
    struct handle_closer {
        CURLM* multi;
        void operator()(CURL* handle) const noexcept;
    };
    using tls_handle = std::unique_ptr<CURL, handle_closer>;

    static bool needs_tls(const request& candidate) noexcept;
    // The host and port of a request that needs none of libcurl's features, or an empty string.
    static std::string_view authority_if_suitable(const request& candidate) noexcept;
    // Whether this head is well-formed, which suggests that the server also frames its bodies correctly.
    static bool is_strict(std::string_view head);

    plain_connection(sdk::unique_fd socket, std::string_view authority);
    // The handle owns the socket.
    plain_connection(tls_handle handle, int socket, std::string_view authority);
    plain_connection(const plain_connection&) = delete;
    plain_connection& operator=(const plain_connection&) = delete;
    ~plain_connection();

    bool is_idle_for(std::string_view authority) const noexcept { return user_ == nullptr && authority == authority_; }
    bool has_tls() const noexcept { return tls_ != nullptr; }
    transfer* user() const noexcept { return user_; }
    clock::time_point idle_since() const noexcept { return idle_since_; }
    pollfd wanted_events() const noexcept;

    // Starts to send the request. A failure shows in `advance`.
    void begin(transfer& one);

    enum class progress {
        waiting,
        reusable,  // the response is complete
        finished,  // the transfer has succeeded or failed, and the connection must be closed
        stale,     // the server had closed this reused connection before the request arrived
        dropped    // it has closed this reused connection without a response, and may have processed the request
    };
    // Call when the socket of a connection in use is ready.
    progress advance();
    // After a failure: whether the response may be one that only libcurl can read.
    bool needs_leniency() const noexcept;
    void end() noexcept;

private:
    class parser;

    bool has_unsent_data() const noexcept { return !unsent_head_.empty() || !unsent_body_.empty(); }
    void write();
    void write_tls();
    progress read_tls();
    progress finish_upload();
    progress parse(std::string_view data);
    bool has_nothing_arrived() const noexcept;
    progress on_end_of_input(int error);
    progress fail(std::string text);

    sdk::unique_fd own_socket_;  // without TLS
    tls_handle tls_{nullptr, {}};
    const int socket_;
    const std::string authority_;
    transfer* user_ = nullptr;
    std::unique_ptr<parser> parser_;
    std::string head_, unparsed_;
    std::string_view unsent_head_, unsent_body_;
    std::size_t request_bytes_ = 0;
    clock::time_point idle_since_;
    int early_status_ = 0;
    bool is_reused_ = false, has_received_ = false, has_write_failed_ = false, has_parse_failed_ = false;
};

}  // namespace mqb::http_client
