#include "tcp/connection.hpp"

#include "net/client_socket.hpp"

#include <mqb/sdk/broker/secrets.hpp>
#include <mqb/sdk/option_parse.hpp>

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>

#include <algorithm>
#include <array>

namespace mqb::tcp {

namespace {

// A cancelled call may still finish its request, which keeps the connection and gives each message a definite outcome.
constexpr std::chrono::seconds grace_after_cancel{2};
constexpr std::chrono::milliseconds cancel_check_period{100};

// With these, an input that only waits for data notices within a minute that its server has vanished.
void enable_keep_alive(int socket) noexcept {
    const auto set = [socket](int level, int name, int value) { ::setsockopt(socket, level, name, &value, sizeof value); };
    set(SOL_SOCKET, SO_KEEPALIVE, 1);
    set(IPPROTO_TCP, TCP_KEEPIDLE, 30);
    set(IPPROTO_TCP, TCP_KEEPINTVL, 10);
    set(IPPROTO_TCP, TCP_KEEPCNT, 3);
}

std::string_view without_return(std::string_view text) noexcept {
    if (text.ends_with('\r')) text.remove_suffix(1);
    return text;
}

}  // namespace

std::string_view line::word(std::size_t index) const noexcept {
    std::string_view rest = text;
    for (std::size_t current = 0;; ++current) {
        rest.remove_prefix(std::min(rest.find_first_not_of(' '), rest.size()));
        const std::string_view first = rest.substr(0, rest.find(' '));
        if (current == index || first.empty()) return first;
        rest.remove_prefix(first.size());
    }
}

std::uint64_t line::number(std::size_t index) const {
    const auto value = base::parse_integer<std::uint64_t>(word(index));
    if (!value) throw unexpected();
    return *value;
}

sdk::failure line::unexpected() const {
    constexpr std::size_t max_shown = 100;
    const auto is_unprintable = [](unsigned char character) { return character < ' ' || character > '~'; };
    std::string shown = text.substr(0, max_shown);
    std::ranges::replace_if(shown, is_unprintable, '?');
    return sdk::disconnected("unexpected reply from the server: \"", shown, '"');
}

connection::connection(sdk::blocking_consumer& owner, const connection_settings& settings)
    : connection(owner.host(), settings, [&owner] { return owner.should_stop() || owner.thread().turn_is_cancelled(); }) {}

connection::connection(sdk::blocking_publisher& owner, const connection_settings& settings)
    : connection(owner.host(), settings, [&owner] { return owner.should_stop(); }) {}

connection::connection(sdk::host_ref host, const connection_settings& settings, std::function<bool()> is_cancelled)
    : settings_(settings), is_cancelled_(std::move(is_cancelled)) {
    const sdk::broker::url server = settings_.server();
    settings_.warn_of_exposure(host, server, settings_.password.has_value());
}

connection::~connection() = default;

void connection::open() {
    close();
    ++generation_;
    try {
        sdk::broker::reread_secrets(settings_);
        const sdk::broker::url server = settings_.server();
        settings_.check_files();
        socket_ = std::make_unique<net::client_socket>(server.address(), settings_.connect_timeout_ms);
        socket_->connect(server.host, server.port);
        enable_keep_alive(socket_->descriptor());
        if (server.has_tls) socket_->start_tls(settings_.tls, server.host);
    } catch (const sdk::failure& error) {
        fail(error);
        require_open();
    }
}

void connection::close() noexcept {
    socket_.reset();
    failure_.reset();
    output_ = std::string();
    input_ = std::string();
    consumed_ = 0;
}

void connection::flush() {
    guarded([this] { send_output(); });
}

line connection::read_line() {
    line result;
    guarded([&] {
        send_output();
        auto deadline = request_deadline();
        std::size_t size = unread().find('\n');
        while (size == std::string_view::npos) {
            const std::size_t searched = unread().size();
            if (without_return(unread()).size() > settings_.max_message_bytes) throw too_large();
            receive(deadline);
            size = unread().find('\n', searched);
        }
        result.text = without_return(unread().substr(0, size));
        if (result.text.size() > settings_.max_message_bytes) throw too_large();
        consumed_ += size + 1;
    });
    return result;
}

std::string connection::read(std::uint64_t size) {
    std::string bytes;
    guarded([&] {
        if (size > settings_.max_message_bytes) throw too_large();
        send_output();
        auto deadline = request_deadline();
        while (unread().size() < size) receive(deadline);
        bytes = unread().substr(0, size);
        consumed_ += size;
    });
    return bytes;
}

bool connection::wait_for_data(std::chrono::milliseconds limit) {
    guarded([&] {
        send_output();
        const auto until = clock::now() + limit;
        while (unread().empty() && !try_receiving())
            if (!is_ready(socket_->awaited_events(), until)) break;
    });
    return !unread().empty();
}

void connection::try_quietly(const std::function<void()>& work) noexcept {
    if (!socket_) return;
    try {
        work();
    } catch (const sdk::failure& error) { fail(error); } catch (const std::exception& error) {
        fail(sdk::disconnected(error.what()));
    }
}

void connection::require_open() const {
    if (socket_) return;
    if (failure_) throw sdk::failure(*failure_);
    throw sdk::disconnected("the connection is not open");
}

void connection::guarded(const std::function<void()>& work) {
    require_open();
    try {
        work();
    } catch (const sdk::failure& error) {
        fail(error);
        require_open();
    }
}

// A server that restarts may refuse for a moment a certificate that it has accepted before, which must not fail the route.
// Only a new connection ends any other failure, so the host must not be told to retry the call.
void connection::fail(const sdk::failure& error) noexcept {
    const bool is_permanent = error.answer == sdk::status::rejected || (error.answer == sdk::status::bad_config && !has_responded_);
    sdk::failure stored = error;
    if (!is_permanent) stored.answer = sdk::status::disconnected;
    close();
    failure_ = stored;
}

connection::clock::time_point connection::request_deadline() const noexcept {
    return clock::now() + std::chrono::milliseconds(settings_.request_timeout_ms);
}

// It also receives while it waits, because a server stops reading requests when its replies are not read.
void connection::send_output() {
    auto deadline = request_deadline();
    for (std::string_view rest = output_; !rest.empty();) {
        const std::size_t sent = socket_->write(rest);
        rest.remove_prefix(sent);
        if (sent != 0) continue;
        short events = socket_->awaited_events();
        if (unread().size() < settings_.max_message_bytes) {
            if (try_receiving()) continue;
            events = static_cast<short>(events | socket_->awaited_events());
        }
        wait_for(events, deadline);
    }
    output_.clear();
}

// Appends to input_ without waiting. False: there is no data.
bool connection::try_receiving() {
    std::array<char, std::size_t{16} << 10U> buffer;
    const std::size_t size = socket_->read(buffer);
    if (size == 0) return false;
    has_responded_ = true;
    input_.erase(0, std::exchange(consumed_, 0));
    input_.append(buffer.data(), size);
    return true;
}

void connection::receive(clock::time_point& deadline) {
    while (!try_receiving()) wait_for(socket_->awaited_events(), deadline);
}

// A cancel brings the deadline forward.
void connection::wait_for(short events, clock::time_point& deadline) const {
    for (auto now = clock::now(); now < deadline; now = clock::now()) {
        if (is_cancelled_()) deadline = std::min(deadline, now + grace_after_cancel);
        if (is_ready(events, std::min(deadline, now + cancel_check_period))) return;
    }
    if (is_cancelled_()) throw sdk::disconnected(socket_->name(), " did not respond before the call was cancelled");
    throw sdk::disconnected(socket_->name(), " did not respond within request_timeout (",
                            sdk::detail::duration_text(settings_.request_timeout_ms), ")");
}

bool connection::is_ready(short events, clock::time_point until) const {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - clock::now());
    if (left.count() <= 0) return false;
    pollfd readiness{socket_->descriptor(), events, 0};
    return ::poll(&readiness, 1, static_cast<int>(std::min<std::int64_t>(left.count(), INT32_MAX))) == 1;
}

sdk::failure connection::too_large() const {
    return sdk::rejected(socket_->name(), " sent a line or payload of more than ", settings_.max_message_bytes,
                         " bytes; raise max_message_bytes");
}

}  // namespace mqb::tcp
