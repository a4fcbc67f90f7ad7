// HTTP/1.0 and HTTP/1.1, parsed by Boost.Beast. Pipelined requests are processed one after the other.
#include "net/headers.hpp"
#include "server/listener.hpp"

#include <openssl/ssl.h>
#include <poll.h>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/status.hpp>

namespace mqb::http {

namespace {

namespace beast = boost::beast;

// Fills a request_head, and passes the body to an exchange if there is one.
class request_parser final : public beast::http::basic_parser<true> {
public:
    request_parser(request_head& head, const std::shared_ptr<exchange>& receiver) : head_(head), receiver_(receiver) {
        header_limit(max_request_header_bytes);
        body_limit(boost::none);
        head_.headers.clear();
    }

private:
    using text = beast::string_view;

    void on_request_impl(beast::http::verb /*verb*/, text method, text target, int version, net::error_code& /*error*/) override {
        head_.method = method;
        head_.target = target;
        head_.version = version == 10 ? "HTTP/1.0" : "HTTP/1.1";
    }
    // Current versions of Beast call this for a trailer. Older ones do not declare it, so it has no `override`.
    void on_trailer_field_impl(beast::http::field /*field*/, text /*name*/, text /*value*/, net::error_code& /*error*/) {}
    void on_field_impl(beast::http::field /*field*/, text name, text value, net::error_code& error) override {
        if (is_header_done())
            return;  // a trailer
                     // The parser's own limit applies to each piece of input, not to the whole header.
        const std::size_t bytes = head_.target.size() + head_.headers.buffer().size + name.size() + value.size();
        if (++fields_ > max_request_headers || name.size() > 1024 || bytes > max_request_header_bytes)
            return void(error = beast::http::error::header_limit);
        net::assign_lower_case(name_, name);
        head_.headers.raw_bytes(name_, value);
    }
    std::size_t on_body_impl(text data, net::error_code& /*error*/) override {
        if (receiver_) receiver_->on_body(data);
        return data.size();
    }
    std::size_t on_chunk_body_impl(std::uint64_t /*remaining*/, text data, net::error_code& error) override {
        return on_body_impl(data, error);
    }
    void on_response_impl(int /*status*/, text /*reason*/, int /*version*/, net::error_code& /*error*/) override {}
    void on_header_impl(net::error_code& /*error*/) override {}
    void on_body_init_impl(const boost::optional<std::uint64_t>& /*length*/, net::error_code& /*error*/) override {}
    void on_chunk_header_impl(std::uint64_t /*size*/, text /*extensions*/, net::error_code& /*error*/) override {}
    void on_finish_impl(net::error_code& /*error*/) override {}

    request_head& head_;
    const std::shared_ptr<exchange>& receiver_;
    std::string name_;
    std::size_t fields_ = 0;
};

void append_fields(std::string& to, const sdk::metadata_block& fields) {
    for (const sdk::metadata_entry field : fields.view()) to.append(field.key()).append(": ").append(field.value()).append("\r\n");
}

class http1_connection final : public connection, public std::enable_shared_from_this<http1_connection> {
public:
    http1_connection(listener& owner, std::unique_ptr<net::stream> stream, bool is_surplus)
        : owner_(owner), stream_(std::move(stream)), is_surplus_(is_surplus) {
        head_.tls = stream_->tls();
    }

    void start() override {
        if (stream_->tls() == nullptr) return choose_protocol();
        wait_at_most(owner_.header_timeout());
        stream_->async_server_handshake([self = shared_from_this()](const net::error_code& error, std::size_t /*size*/) {
            if (error || !self->is_open_) return self->close();
            self->choose_protocol();
        });
    }

    void tick(net::clock::time_point now) override {
        if (!is_open_) return;
        if (exchange_) exchange_->tick(now);
        watch_for_hangup();
        if (now < deadline_) return;
        if (parser_ && !is_answered_ && !is_writing_) return refuse(408, "The request header arrived too slowly");
        close();
    }

    net::clock::time_point quiet_until() const noexcept override { return parser_ ? net::clock::time_point() : deadline_; }

    void shut_down() override {
        is_last_request_ = true;
        if (!parser_ && !is_lingering_) close();
    }

    void close() override {
        if (!std::exchange(is_open_, false)) return;
        abandon_request();
        if (stream_) stream_->close();
        owner_.on_closed();
    }

    bool is_open() const noexcept override { return is_open_; }

    void send_continue(std::int32_t /*stream*/) override {
        if (parser_->is_done() || head_.version == "HTTP/1.0") return;
        output_ = "HTTP/1.1 100 Continue\r\n\r\n";
        write();
    }

    void respond(std::int32_t /*stream*/, response answer) override {
        is_answered_ = true;
        wait_at_most(owner_.idle_timeout());
        // The rest of a small body is read and discarded, which keeps the connection usable.
        const bool can_skip_body = head_.content_length.value_or(UINT64_MAX) <= large_buffer && !head_.headers.view().get("expect");
        if (!parser_->is_done() && !can_skip_body) must_close_ = true;
        if (is_writing_)
            next_response_ = std::make_unique<response>(std::move(answer));
        else
            write_response(std::move(answer));
    }

    void resume(std::int32_t /*stream*/) override { process(); }

private:
    static constexpr std::size_t small_buffer = 2048, large_buffer = 64 << 10;

    void wait_at_most(std::chrono::milliseconds time) {
        owner_.wake();
        deadline_ = net::clock::now() + time;
    }
    std::string_view input() const noexcept { return {static_cast<const char*>(input_.data().data()), input_.size()}; }

    // Nothing reads the socket while a request waits for the route. The watch begins at a tick, so quick requests do not pay for it.
    void watch_for_hangup() {
        if (!exchange_ || is_answered_ || is_reading_ || is_watching_) return;
        is_watching_ = true;
        stream_->socket().async_wait(net::tcp_socket::wait_read, [self = shared_from_this()](const net::error_code& /*error*/) {
            self->is_watching_ = false;
            if (!self->is_open_ || !self->exchange_) return;
            pollfd socket{self->stream_->socket().native_handle(), POLLRDHUP, 0};
            if (::poll(&socket, 1, 0) == 1) self->exchange_->on_hangup();
        });
    }

    void choose_protocol() {
        const unsigned char* alpn = nullptr;
        unsigned size = 0;
        if (stream_->tls() != nullptr) SSL_get0_alpn_selected(stream_->tls(), &alpn, &size);
        if (owner_.accepted_protocols() == protocols::http2 || sdk::view(sdk::byte_view(alpn, size)) == "h2") return switch_to_http2();
        may_be_http2_ = owner_.accepted_protocols() == protocols::both;
        wait_at_most(is_surplus_ ? std::chrono::seconds(1) : owner_.idle_timeout());
        read();
    }

    void switch_to_http2() {
        const std::shared_ptr<connection> successor = make_http2_connection(owner_, std::move(stream_), input(), is_surplus_);
        close();
        owner_.add(successor);
    }

    void read() {
        // An idle connection keeps only a small buffer.
        if (!parser_ && input_.capacity() > small_buffer) input_.shrink_to_fit();
        is_reading_ = true;
        const std::size_t room = parser_ ? large_buffer : small_buffer - input_.size();
        stream_->async_read_some(input_.prepare(room), [self = shared_from_this()](const net::error_code& error, std::size_t size) {
            self->is_reading_ = false;
            self->input_.commit(size);
            // A response that is being written still goes out.
            if (error && !self->is_answered_) return self->close();
            if (error) self->must_close_ = true;
            self->process();
        });
    }

    void process() {
        while (is_open_ && !is_lingering_) {
            if (must_close_) return linger_when_idle();
            if (is_reading_) return;
            if (!parser_ && !begin_request()) return;
            if (parser_->is_done()) {
                if (!is_answered_ || is_writing_) return;
                end_request();
            } else if (exchange_ && exchange_->is_paused()) {
                return;
            } else if (input_.size() == 0 || !parse()) {
                return read();
            }
        }
    }

    // False if no HTTP/1 request has begun.
    bool begin_request() {
        constexpr std::string_view http2_preface = "PRI * HTTP/2.0";
        input_.consume(std::min(input().find_first_not_of("\r\n"), input_.size()));
        if (may_be_http2_ && input().starts_with(http2_preface)) return switch_to_http2(), false;
        if (input_.size() == 0 || (may_be_http2_ && http2_preface.starts_with(input()))) return read(), false;
        may_be_http2_ = false;
        head_.method.clear();
        parser_.emplace(head_, exchange_);
        wait_at_most(owner_.header_timeout());
        return true;
    }

    // False if it needs more input.
    bool parse() {
        const bool had_header = parser_->is_header_done();
        if (had_header && parser_->chunked() && input() == "0\r\n\r") return false;  // an assertion in Beast 1.81 would fail
        net::error_code error;
        input_.consume(parser_->put(input_.data(), error));
        if (error == beast::http::error::need_more && input_.size() <= max_request_header_bytes) return false;
        if (error == beast::http::error::header_limit || error == beast::http::error::need_more)
            refuse(had_header ? 400 : 431, "The request has more than 200 headers, or more than 64 KiB of headers or chunk extensions");
        else if (error)
            refuse(400, "The request is malformed: " + error.message());
        else if (!had_header && parser_->is_header_done())
            begin_exchange();
        if (!error && parser_->is_done() && exchange_) exchange_->on_end();
        return true;
    }

    void begin_exchange() {
        const boost::optional<std::uint64_t> length = parser_->content_length();
        head_.content_length = length ? std::optional(*length) : std::nullopt;
        is_last_request_ = is_last_request_ || !parser_->keep_alive();
        // The parser ignores other transfer codings, so it could take such a body for the next request.
        for (const sdk::metadata_entry header : head_.headers.view())
            if (header.key() == "transfer-encoding" &&
                (!net::equals_ignoring_case(header.value(), "chunked") || head_.version == "HTTP/1.0"))
                return refuse(400, "Only Transfer-Encoding: chunked is supported, and only in HTTP/1.1");
        if (is_surplus_) return must_close_ = true, respond(0, unavailable("There are too many connections"));
        deadline_ = net::clock::time_point::max();  // the exchange has its own
        exchange_ = owner_.begin(head_, *this, 0);
    }

    void end_request() {
        must_close_ = is_last_request_;
        exchange_.reset();
        parser_.reset();
        is_answered_ = false;
        if (output_.capacity() > small_buffer) std::string().swap(output_);
        if (head_.headers.buffer().size + head_.target.size() > small_buffer) head_ = {{}, {}, {}, {}, {}, head_.tls};
        wait_at_most(owner_.idle_timeout());
    }

    void abandon_request() {
        if (exchange_) exchange_->abandon();
    }

    // After a malformed request, the start of the next one is unknown.
    void refuse(int status, std::string_view text) {
        abandon_request();
        must_close_ = true;
        if (!is_answered_) respond(0, text_response(status, text));
    }

    void write_response(response answer) {
        const bool is_chunked = !answer.trailers.empty() && head_.version == "HTTP/1.1" && answer.has_body();
        const bool sends_body = answer.has_body() && head_.method != "HEAD";
        output_.assign("HTTP/1.1 ").append(std::to_string(answer.status)).push_back(' ');
        output_.append(beast::http::obsolete_reason(static_cast<beast::http::status>(answer.status)));
        output_.append("\r\ndate: ").append(owner_.date()).append("\r\n");
        append_fields(output_, answer.headers);
        if (must_close_ || is_last_request_)
            output_.append("connection: close\r\n");
        else if (head_.version == "HTTP/1.0")
            output_.append("connection: keep-alive\r\n");
        if (is_chunked)
            output_.append("transfer-encoding: chunked\r\n");
        else if (answer.has_body() && answer.is_length_known)
            output_.append("content-length: ").append(std::to_string(answer.body.size())).append("\r\n");
        output_.append("\r\n");
        if (sends_body && is_chunked) frame_as_chunk(answer);
        if (sends_body && output_.size() + answer.body.size() <= small_buffer / 2)
            output_.append(answer.body);
        else if (sends_body)
            body_ = std::move(answer.body), body_share_ = std::move(answer.share);
        write();
    }

    void frame_as_chunk(response& answer) {
        if (!answer.body.empty()) {
            std::array<char, 16> digits{};
            output_.append(digits.data(), std::to_chars(digits.begin(), digits.end(), answer.body.size(), 16).ptr).append("\r\n");
            answer.body.append("\r\n");
        }
        append_fields(answer.body.append("0\r\n"), answer.trailers);
        answer.body.append("\r\n");
    }

    void write(std::size_t written = 0) {
        is_writing_ = true;
        if (written > 0) wait_at_most(owner_.idle_timeout());
        const std::array rest{net::asio::const_buffer(output_.data(), output_.size()) + written,
                              net::asio::const_buffer(body_.data(), body_.size()) + (written - std::min(written, output_.size()))};
        stream_->async_write_some(rest, [self = shared_from_this(), written](const net::error_code& error, std::size_t size) {
            if (error || !self->is_open_) return self->close();
            self->on_written(written + size);
        });
    }

    void on_written(std::size_t written) {
        if (written < output_.size() + body_.size()) return write(written);
        is_writing_ = false;
        std::string().swap(body_);
        body_share_.reset();
        if (const std::unique_ptr<response> next = std::move(next_response_)) return write_response(std::move(*next));
        if (is_answered_ && !parser_->is_done()) wait_at_most(owner_.header_timeout());
        process();
    }

    void linger_when_idle() {
        net::error_code ignored;
        if (is_writing_) return;
        if (is_reading_) return void(stream_->socket().cancel(ignored));
        is_lingering_ = true;
        wait_at_most(std::chrono::seconds(2));
        stream_->async_linger([self = shared_from_this()](const net::error_code& /*error*/, std::size_t /*size*/) { self->close(); });
    }

    listener& owner_;
    std::unique_ptr<net::stream> stream_;
    const bool is_surplus_;
    beast::flat_buffer input_;
    request_head head_;
    std::shared_ptr<exchange> exchange_;
    std::optional<request_parser> parser_;  // from the first byte of a request until its response is written
    std::string output_, body_;
    std::shared_ptr<void> body_share_;
    std::unique_ptr<response> next_response_;  // waits for "100 Continue" to be written
    net::clock::time_point deadline_ = net::clock::time_point::max();
    bool is_open_ = true, is_reading_ = false, is_writing_ = false, is_lingering_ = false, may_be_http2_ = false;
    bool is_answered_ = false, is_last_request_ = false, is_watching_ = false;
    bool must_close_ = false;  // nothing more is parsed
};

}  // namespace

std::shared_ptr<connection> make_http1_connection(listener& owner, std::unique_ptr<net::stream> stream, bool is_surplus) {
    return std::make_shared<http1_connection>(owner, std::move(stream), is_surplus);
}

}  // namespace mqb::http
