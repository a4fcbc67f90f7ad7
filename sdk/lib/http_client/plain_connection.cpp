#include "http_client/plain_connection.hpp"

#include <boost/beast/http/basic_parser.hpp>

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <system_error>
#include <utility>

namespace mqb::http_client {

namespace {

constexpr std::string_view plain_scheme = "http://";
constexpr std::string_view tls_scheme = "https://";
constexpr std::size_t max_tls_record_bytes = 16 << 10;

// With TLS, a request has the headers that libcurl would send, so its response may be compressed.
bool reads_headers(const request& wanted) noexcept { return wanted.keeps_headers || plain_connection::needs_tls(wanted); }

std::chrono::seconds retry_after_of(const std::string& value) {
    std::int64_t seconds = 0;
    const std::time_t date = curl_getdate(value.c_str(), nullptr);
    if (date == -1)
        std::from_chars(value.data(), value.data() + value.size(), seconds);
    else
        seconds = date - std::time(nullptr);
    return std::chrono::seconds(std::clamp<std::int64_t>(seconds, 0, 3600));
}

bool has_header(const request& wanted, std::string_view name) noexcept {
    for (const sdk::metadata_entry header : wanted.headers.view())
        if (boost::beast::iequals(header.key(), name)) return true;
    return false;
}

bool concerns_parser(std::string_view line) noexcept {
    constexpr std::array<std::string_view, 5> names{"content-length", "transfer-encoding", "connection", "proxy-connection", "retry-after"};
    const std::string_view name = line.substr(0, line.find_first_of(": \t"));
    return std::ranges::any_of(names, [name](std::string_view known) { return boost::beast::iequals(name, known); });
}

}  // namespace

// Beast refuses heads that libcurl accepts, so it gets only the lines that it acts on, each ending in CRLF.
class plain_connection::parser final : public boost::beast::http::basic_parser<false> {
public:
    explicit parser(transfer& of) : of_(of) {
        header_limit(max_response_header_bytes);
        body_limit(boost::none);
        skip(of.request.method == "HEAD");
        eager(true);
    }

    // Like `put`.
    std::size_t read(std::string_view input, boost::system::error_code& error) {
        if (is_header_done()) return put(boost::asio::const_buffer(input.data(), input.size()), error);
        const std::size_t end = input.find('\n');
        if (end == std::string_view::npos) {
            const bool may_be_http = !reduced_head_.empty() || std::string_view("HTTP/").starts_with(input.substr(0, 5));
            error = may_be_http ? boost::beast::http::error::need_more : boost::beast::http::error::bad_version;
            return 0;
        }
        std::string_view line = input.substr(0, end);
        if (line.ends_with('\r')) line.remove_suffix(1);
        error = of_.count_header(end + 1) ? read_head_line(line) : boost::beast::http::error::header_limit;
        return end + 1;
    }

private:
    using text = boost::beast::string_view;
    using error_code = boost::system::error_code;

    error_code read_head_line(std::string_view line) {
        if (line.find('\r') != std::string_view::npos || line.find('\0') != std::string_view::npos)
            return boost::beast::http::error::bad_value;
        if (reduced_head_.empty()) {
            if (!line.starts_with("HTTP/")) return boost::beast::http::error::bad_version;
            reduced_head_.append(line).append(" \r\n");  // Beast requires a space after the status, even without a reason
            return {};
        }
        if (reads_headers(of_.request)) of_.unfold_header(line);
        if (!line.starts_with(' ') && !line.starts_with('\t')) passes_header_ = line.empty() || concerns_parser(line);
        if (passes_header_) reduced_head_.append(line).append("\r\n");
        error_code error;
        if (line.empty()) put(boost::asio::buffer(reduced_head_), error);
        if (error == boost::beast::http::error::need_more) return is_header_done() ? error_code() : boost::beast::http::error::bad_value;
        return error;
    }

    void on_response_impl(int status, text /*reason*/, int version, error_code& /*error*/) override {
        status_ = status;
        of_.response.version = version == 10 ? "HTTP/1.0" : "HTTP/1.1";
    }
    void on_field_impl(boost::beast::http::field field, text /*name*/, text value, error_code& /*error*/) override {
        if (of_.response.status != 0) return;  // a trailer
        if (field == boost::beast::http::field::retry_after) of_.response.retry_after = retry_after_of(std::string(value));
    }
    // Current versions of Beast call this for a trailer. Older ones do not declare it, so it has no `override`.
    void on_trailer_field_impl(boost::beast::http::field /*field*/, text /*name*/, text /*value*/, error_code& /*error*/) {}
    void on_header_impl(error_code& /*error*/) override {
        if (status_ < 200) return of_.forget_headers();
        of_.response.status = status_;
        of_.received_ = 0;
    }
    std::size_t on_body_impl(text data, error_code& error) override {
        if (of_.take_body(data) != data.size()) error = boost::beast::http::error::body_limit;
        return data.size();
    }
    std::size_t on_chunk_body_impl(std::uint64_t /*remaining*/, text data, error_code& error) override { return on_body_impl(data, error); }
    void on_request_impl(boost::beast::http::verb /*verb*/, text /*method*/, text /*target*/, int /*version*/,
                         error_code& /*error*/) override {}
    void on_body_init_impl(const boost::optional<std::uint64_t>& /*length*/, error_code& /*error*/) override {}
    void on_chunk_header_impl(std::uint64_t /*size*/, text /*extensions*/, error_code& /*error*/) override {}
    void on_finish_impl(error_code& /*error*/) override {}

    transfer& of_;
    int status_ = 0;
    std::string reduced_head_;
    bool passes_header_ = false;  // to Beast, with its continuation lines
};

bool plain_connection::is_strict(std::string_view head) {
    struct : transfer {
        void on_done() override {}
    } scratch;
    while (scratch.response.status == 0) {
        parser reader(scratch);
        boost::system::error_code error;
        head.remove_prefix(reader.put(boost::asio::const_buffer(head.data(), head.size()), error));
        if (error) return false;
    }
    return true;
}

void plain_connection::handle_closer::operator()(CURL* handle) const noexcept {
    curl_multi_remove_handle(multi, handle);
    curl_easy_cleanup(handle);
}

bool plain_connection::needs_tls(const request& candidate) noexcept { return candidate.url.starts_with(tls_scheme); }

// libcurl would rewrite or interpret a URL with credentials, a fragment, dot segments or characters that need encoding.
std::string_view plain_connection::authority_if_suitable(const request& candidate) noexcept {
    std::string_view url = candidate.url;
    const bool needs_curl = candidate.is_stream || candidate.only_connects || candidate.expects_continue;
    const std::string_view scheme = candidate.may_leave_curl && needs_tls(candidate) ? tls_scheme : plain_scheme;
    if (needs_curl || !url.starts_with(scheme)) return {};
    if (reads_headers(candidate) && (!candidate.may_leave_curl || has_header(candidate, "Accept-Encoding"))) return {};
    url.remove_prefix(scheme.size());
    const std::string_view authority = url.substr(0, url.find_first_of("/?"));
    const bool is_literal = std::ranges::all_of(url, [](char c) { return c > ' ' && c < '\x7F' && c != '#'; }) &&
                            url.find("/.") == std::string_view::npos && authority.find_first_of("@%") == std::string_view::npos;
    return is_literal ? authority : std::string_view();
}

plain_connection::plain_connection(sdk::unique_fd socket, std::string_view authority)
    : own_socket_(std::move(socket)), socket_(own_socket_.get()), authority_(authority) {}

plain_connection::plain_connection(tls_handle handle, int socket, std::string_view authority)
    : tls_(std::move(handle)), socket_(socket), authority_(authority) {}

plain_connection::~plain_connection() = default;

pollfd plain_connection::wanted_events() const noexcept {
    if (user_ == nullptr || has_write_failed_ || !has_unsent_data()) return {socket_, POLLIN, 0};
    return {socket_, static_cast<short>(parser_->is_done() ? POLLOUT : POLLIN | POLLOUT), 0};
}

bool plain_connection::needs_leniency() const noexcept {
    const bool has_unread_line = unparsed_.find('\n') != std::string::npos;  // Beast waits for a CR in a chunk's header
    return has_parse_failed_ || has_unread_line || (has_received_ && !parser_->is_header_done());
}

// The default headers are those that libcurl sends.
void plain_connection::begin(transfer& one) {
    const request& wanted = one.request;
    const bool has_body = wanted.method != "HEAD" && wanted.method != "GET";
    const std::string_view target = std::string_view(wanted.url).substr((tls_ ? tls_scheme : plain_scheme).size() + authority_.size());
    head_.assign(wanted.method).append(target.starts_with('/') ? " " : " /").append(target).append(" HTTP/1.1\r\n");
    const auto add_default = [&](std::string_view name, std::string_view value) {
        if (has_header(wanted, name)) return;
        head_.append(name).append(": ").append(value).append("\r\n");
    };
    const std::string_view default_port = tls_ ? ":443" : ":80";
    std::string_view host = authority_;
    if (host.ends_with(default_port)) host.remove_suffix(default_port.size());
    add_default("Host", host);
    add_default("User-Agent", "mqbridge");
    add_default("Accept", "*/*");
    if (reads_headers(wanted)) add_default("Accept-Encoding", "gzip");
    for (const sdk::metadata_entry header : wanted.headers.view())
        head_.append(header.key()).append(": ").append(header.value()).append("\r\n");
    if (has_body) {
        add_default("Content-Type", "application/x-www-form-urlencoded");
        head_.append("Content-Length: ").append(std::to_string(wanted.body.size())).append("\r\n");
    }
    head_.append("\r\n");
    unsent_body_ = has_body ? wanted.body : std::string_view();
    const bool shares_record = tls_ && head_.size() + unsent_body_.size() <= max_tls_record_bytes;
    if (shares_record) head_.append(std::exchange(unsent_body_, {}));
    unsent_head_ = head_;
    request_bytes_ = unsent_head_.size() + unsent_body_.size();
    parser_ = std::make_unique<parser>(one);
    user_ = &one;
    has_received_ = false;
    write();
}

// After an error the input is still read, because the server may have responded before it closed.
void plain_connection::write() {
    if (tls_) return write_tls();
    std::array<iovec, 2> parts{
        {{const_cast<char*>(unsent_head_.data()), unsent_head_.size()}, {const_cast<char*>(unsent_body_.data()), unsent_body_.size()}}};
    msghdr message{};
    message.msg_iov = parts.data();
    message.msg_iovlen = parts.size();
    const ssize_t sent = ::sendmsg(socket_, &message, MSG_NOSIGNAL | MSG_DONTWAIT);
    if (sent < 0) return void(has_write_failed_ = errno != EAGAIN && errno != EINTR);
    const std::size_t of_head = std::min(static_cast<std::size_t>(sent), unsent_head_.size());
    unsent_head_.remove_prefix(of_head);
    unsent_body_.remove_prefix(static_cast<std::size_t>(sent) - of_head);
}

// A write that would block is repeated with the same bytes, as TLS requires.
void plain_connection::write_tls() {
    while (has_unsent_data()) {
        std::string_view& rest = unsent_head_.empty() ? unsent_body_ : unsent_head_;
        std::size_t sent = 0;
        const CURLcode result = curl_easy_send(tls_.get(), rest.data(), rest.size(), &sent);
        has_write_failed_ = result != CURLE_OK && result != CURLE_AGAIN;
        if (result != CURLE_OK || sent == 0) return;
        rest.remove_prefix(sent);
    }
}

// The TLS library may hold input that polling does not show, so this reads until it would block.
plain_connection::progress plain_connection::read_tls() {
    std::array<char, max_tls_record_bytes> data;
    for (;;) {
        std::size_t size = 0;
        const CURLcode result = curl_easy_recv(tls_.get(), data.data(), data.size(), &size);
        if (result == CURLE_AGAIN) return progress::waiting;
        if (result != CURLE_OK) return is_reused_ && !has_received_ ? progress::dropped : fail(curl_easy_strerror(result));
        if (size == 0) return on_end_of_input(0);
        has_received_ = true;
        const progress state = parse({data.data(), size});
        if (state != progress::waiting || parser_->is_done() || clock::now() >= user_->deadline_) return state;
    }
}

plain_connection::progress plain_connection::advance() {
    if ((wanted_events().events & POLLOUT) != 0) write();
    if (parser_->is_done()) return finish_upload();
    if (tls_) return read_tls();
    std::array<char, 16 << 10> data;
    const ssize_t size = ::recv(socket_, data.data(), data.size(), MSG_DONTWAIT);
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) return progress::waiting;
    if (size <= 0) return on_end_of_input(size == 0 ? 0 : errno);
    has_received_ = true;
    return parse({data.data(), static_cast<std::size_t>(size)});
}

plain_connection::progress plain_connection::parse(std::string_view data) {
    unparsed_.append(data);
    std::string_view input = unparsed_;
    while (!input.empty()) {
        boost::system::error_code error;
        const std::size_t used = parser_->read(input, error);
        input.remove_prefix(used);
        if (error == boost::beast::http::error::header_limit || input.size() > max_response_header_bytes) {
            if (user_->response.failure == fault::none) user_->fail_with_large_header();
            return progress::finished;
        }
        if (error == boost::beast::http::error::need_more) break;
        if (user_->response.failure != fault::none) return progress::finished;
        has_parse_failed_ = error.failed();
        if (error) return fail("the response is not valid HTTP/1.1: " + error.message());
        if (parser_->is_done() && user_->response.status != 0) {
            unparsed_.clear();
            if (has_unsent_data() && user_->response.is_success() && parser_->keep_alive()) {
                early_status_ = std::exchange(user_->response.status, 0);
                return finish_upload();
            }
            return input.empty() && !has_unsent_data() && parser_->keep_alive() ? progress::reusable : progress::finished;
        }
        if (parser_->is_done())
            parser_ = std::make_unique<parser>(*user_);  // that was an interim response
        else if (used == 0)
            break;
    }
    unparsed_.erase(0, unparsed_.size() - input.size());
    return progress::waiting;
}

// A server may confirm a request before it has read the body. That counts only once the whole body is sent.
plain_connection::progress plain_connection::finish_upload() {
    if (has_write_failed_) return fail("the server closed the connection before it had the whole request");
    if (has_unsent_data()) return progress::waiting;
    user_->response.status = early_status_;
    return progress::reusable;
}

// After an orderly close, whose last segment acknowledges all that the server had received. A reset acknowledges nothing.
bool plain_connection::has_nothing_arrived() const noexcept {
    const std::size_t written = request_bytes_ - unsent_head_.size() - unsent_body_.size();
    int unacknowledged = 0;
    return ::ioctl(socket_, SIOCOUTQ, &unacknowledged) == 0 && std::cmp_greater_equal(unacknowledged, written);
}

plain_connection::progress plain_connection::on_end_of_input(int error) {
    if (is_reused_ && !has_received_) return error == 0 && has_nothing_arrived() ? progress::stale : progress::dropped;
    if (error == 0 && user_->response.status != 0 && parser_->need_eof() && !parser_->chunked() && !parser_->content_length())
        return progress::finished;
    return fail(error != 0 ? "the connection failed: " + std::generic_category().message(error)
                           : "the server closed the connection without a complete response");
}

plain_connection::progress plain_connection::fail(std::string text) {
    response& result = user_->response;
    if (result.failure != fault::none) return progress::finished;
    result.failure = fault::interrupted;
    result.error = std::move(text);
    return progress::finished;
}

void plain_connection::end() noexcept {
    user_ = nullptr;
    is_reused_ = true;
    idle_since_ = clock::now();
}

}  // namespace mqb::http_client
