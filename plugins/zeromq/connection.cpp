#include "connection.hpp"

#include <mqb/sdk/broker/connect_error.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/un.h>

namespace mqb::zeromq {

namespace {

constexpr const char *monitor_address = "inproc://monitor", *zap_address = "inproc://zeromq.zap.01";
constexpr const char* silent_peer = "the peer does not respond";
constexpr int most_answers = 1 << 16;  // that wait for one peer: more than any window of questions
constexpr int default_linger_ms = 5000, last_write_ms = 100;
constexpr int new_connections = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_ACCEPTED;
constexpr int failed_handshakes =
    ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH;

// REQ and REP take one question at a time, and PUB tells nothing. To a peer these are the same.
int type_of(pattern type) {
    switch (type) {
        case pattern::push: return ZMQ_PUSH;
        case pattern::pull: return ZMQ_PULL;
        case pattern::pub: return ZMQ_XPUB;
        case pattern::sub: return ZMQ_SUB;
        case pattern::req:
        case pattern::dealer: return ZMQ_DEALER;
        default: return ZMQ_ROUTER;
    }
}

// In a time that does not tell where they differ.
bool is_same_secret(std::string_view given, std::string_view wanted) {
    std::size_t difference = given.size() ^ wanted.size();
    for (std::size_t i = 0; i < given.size(); ++i) difference |= static_cast<unsigned char>(given[i] ^ wanted[i % wanted.size()]);
    return difference == 0;
}

// 0 if the ipc address accepts a connection, and otherwise the errno.
int ipc_error(std::string_view address) {
    constexpr std::string_view scheme = "ipc://";
    sockaddr_un place{AF_UNIX, {}};
    if (!address.starts_with(scheme) || address.size() - scheme.size() >= sizeof place.sun_path) return EINVAL;
    address.copy(place.sun_path, address.npos, scheme.size());
    const sdk::unique_fd probe(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    return ::connect(probe.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) == 0 || errno == EAGAIN ? 0 : errno;
}

// libzmq unlinks the path of an ipc address before it binds, even if another socket listens there.
bool has_listener(std::string_view address) { return ipc_error(address) == 0; }

// HOST:PORT for TCP, without the source address that may precede it.
std::string_view peer_name(std::string_view address) {
    constexpr std::string_view scheme = "tcp://";
    if (!address.starts_with(scheme)) return address;
    address.remove_prefix(scheme.size());
    return address.substr(address.find(';') + 1);
}

std::string cannot_connect(std::string_view address, std::string_view reason) {
    return sdk::join("cannot connect to ", peer_name(address), ": ", reason);
}

// libzmq does not report why an attempt has failed, so this repeats it.
std::string why_unreachable(std::string_view address) {
    if (!address.starts_with("tcp://")) {
        const int error = ipc_error(address);
        return error == 0 || error == EINVAL ? silent_peer : std::generic_category().message(error);
    }
    const std::string_view name = peer_name(address);
    std::string host(name.substr(0, name.rfind(':')));
    std::erase_if(host, [](char letter) { return letter == '[' || letter == ']'; });
    const auto port = broker::number_in<std::uint16_t>(name.substr(name.rfind(':') + 1));
    return port ? broker::connect_error(host, *port).value_or(silent_peer) : silent_peer;
}

const char* handshake_problem(int event) {
    if (event == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH) return "the login is refused";
    return "the handshake failed; check that socket_type, curve and username match at both ends";
}

}  // namespace

connection::epoll::epoll() : descriptor(::epoll_create1(EPOLL_CLOEXEC)) {}
connection::epoll::~epoll() { ::close(descriptor); }

void connection::epoll::add(const socket& one) const {
    epoll_event wanted{EPOLLIN, {}};
    if (::epoll_ctl(descriptor, EPOLL_CTL_ADD, one.number(ZMQ_FD), &wanted) != 0) throw sdk::disconnected("out of file descriptors");
}

connection::connection(sdk::host_ref host, const config& with, secret_source& secrets)
    : host_(host), config_(with), secrets_(secrets), context_(zmq_ctx_new()) {
    const int type = is_probe() ? ZMQ_PUSH : type_of(*with.socket_type);
    all_.add(data_.emplace(context_.get(), type));
    data_->set(ZMQ_RCVHWM, with.high_water_mark);
    data_->set(ZMQ_SNDHWM, type == ZMQ_ROUTER && with.is_answered() ? most_answers : with.high_water_mark);
    // Far above ours: the library ends the connection for it, with all that is behind that frame.
    data_->set(ZMQ_MAXMSGSIZE, static_cast<std::int64_t>(with.max_message_bytes + (64 << 20)));
    data_->set(ZMQ_IPV6, int{with.url.find('[') != std::string::npos});
    // Of TCP, since the heartbeats of ZMTP end a connection whose reader is only slow.
    for (const auto& [option, value] :
         {std::pair{ZMQ_TCP_KEEPALIVE, 1}, {ZMQ_TCP_KEEPALIVE_IDLE, 10}, {ZMQ_TCP_KEEPALIVE_INTVL, 5}, {ZMQ_TCP_KEEPALIVE_CNT, 3}})
        data_->set(option, value);
    // Nothing is queued for a peer that is not there. An input would drop what it has of one that goes.
    data_->set(ZMQ_IMMEDIATE, int{with.is_output});
    if (with.routing_id && !with.is_check) data_->set(ZMQ_ROUTING_ID, *with.routing_id);
    if (type == ZMQ_SUB && !with.is_check)
        for (const std::string& prefix : with.topic&& with.topic->is_set() ? with.topic->names() : std::vector<std::string>{""})
            data_->set(ZMQ_SUBSCRIBE, prefix);
    if (type == ZMQ_XPUB) data_->set(ZMQ_XPUB_NODROP, 1), data_->set(ZMQ_XPUB_VERBOSER, 1);
    if (type == ZMQ_ROUTER) data_->set(ZMQ_ROUTER_MANDATORY, 1), data_->set(ZMQ_ROUTER_HANDOVER, 1);
    secure();
    all_.add(monitor_.emplace(context_.get(), ZMQ_PAIR));
    const int events =
        new_connections | failed_handshakes | ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CONNECT_RETRIED;
    if (zmq_socket_monitor(data_->get(), monitor_address, events) != 0 || zmq_connect(monitor_->get(), monitor_address) != 0)
        throw sdk::disconnected("cannot monitor the socket: ", zmq_strerror(errno));
    for (const std::string& address : with.addresses()) {
        const bool is_in_use = with.bind && has_listener(address);
        if (!is_in_use && (with.bind ? zmq_bind : zmq_connect)(data_->get(), address.c_str()) == 0) continue;
        const int error = is_in_use ? EADDRINUSE : errno;
        throw sdk::failure(error == EADDRINUSE || error == EADDRNOTAVAIL ? sdk::status::retry : sdk::status::bad_config,
                           sdk::join("cannot ", with.bind ? "bind " : "connect to ", address, ": ", zmq_strerror(error),
                                     error == ENODEV ? "; use an IP address, an interface or *, not a host name" : ""));
    }
}

connection::~connection() {
    const bool may_have_queue = !config_.is_check && (config_.bind || has_peer_ || config_.is_output);
    int linger = may_have_queue ? config_.linger_ms.value_or(default_linger_ms) : 0;
    if (is_queue_abandoned_) linger = last_write_ms;
    zmq_setsockopt(data_->get(), ZMQ_LINGER, &linger, sizeof linger);
    zmq_socket_monitor(data_->get(), nullptr, 0);
    broker::pace waited;
    data_.reset(), monitor_.reset(), logins_.reset(), context_.reset();
    if (linger == 0 || is_queue_abandoned_ || !waited.is_due(std::chrono::milliseconds(linger - 1))) return;
    if (config_.is_output && !config_.is_answered()) host_.count("messages_lost", 1);  // libzmq does not tell how many
    host_.warning(config_.url, ": messages that were not sent within linger (", linger,
                  " ms) are lost; to wait longer for a slow peer, raise linger and the route's shutdown_timeout");
}

// A peer hands its messages to any socket of the matching type. So the check of an input connects with a type that the peer refuses,
// which it does after the login. A SUB socket without subscriptions gets nothing anyway.
bool connection::is_probe() const noexcept { return config_.is_check && !config_.bind && !config_.is_output && !config_.is(pattern::sub); }

void connection::handle_logins() {
    data_->set(ZMQ_ZAP_DOMAIN, "mqbridge");
    all_.add(logins_.emplace(context_.get(), ZMQ_REP));
    if (zmq_bind(logins_->get(), zap_address) != 0)
        throw sdk::disconnected("cannot start the authentication handler: ", zmq_strerror(errno));
}

void connection::secure() {
    if (config_.is_server() || (config_.is_check && config_.bind)) handle_logins();
    if (config_.curve) data_->set(ZMQ_CURVE_SECRETKEY, key_bytes(config_.curve->secret_key));
    if (config_.is_server()) {
        data_->set(config_.curve ? ZMQ_CURVE_SERVER : ZMQ_PLAIN_SERVER, 1);
    } else if (config_.curve) {
        char own[41] = {};
        zmq_curve_public(own, config_.curve->secret_key.c_str());
        data_->set(ZMQ_CURVE_PUBLICKEY, key_bytes(own));
        data_->set(ZMQ_CURVE_SERVERKEY, key_bytes(*config_.curve->server_key));
    } else if (config_.username) {
        data_->set(ZMQ_PLAIN_USERNAME, *config_.username);
        data_->set(ZMQ_PLAIN_PASSWORD, *config_.password);
    }
}

// RFC 27: version, id, domain, address, routing id, mechanism, credentials.
void connection::answer_login() {
    secrets_.reread();
    const frame_views credentials = event_.all().subspan(6);
    const auto is_it = [&](const std::string& key) { return key_bytes(key) == credentials[0]; };
    const bool is_welcome = config_.curve ? config_.curve->client_keys.empty() || std::ranges::any_of(config_.curve->client_keys, is_it)
                                          : is_same_secret(credentials[1], *config_.password) && credentials[0] == *config_.username;
    const std::string_view answer[] = {"1.0", event_.all()[1], is_welcome ? "200" : "400", "", "", ""};
    logins_->send(answer);
}

peer_changes connection::serve() {
    if (logins_ && config_.is_check && config_.bind)
        (void)logins_->number(ZMQ_EVENTS);  // a peer without an answer keeps its messages, and connects again when the route listens
    else
        while (logins_ && logins_->receive(event_)) answer_login();
    if (config_.is(pattern::router)) sockets_.release_closed();
    while (monitor_->receive(event_)) {
        std::uint16_t event = 0;
        std::memcpy(&event, event_.all()[0].data(), sizeof event);
        int descriptor = 0;
        std::memcpy(&descriptor, event_.all()[0].data() + sizeof event, sizeof descriptor);
        note_of_sockets(event, descriptor);
        if ((event & new_connections) != 0) continue;
        note(event, event_.all().back());
        last_event_ = event;
    }
    if (is_outdated_ && !is_ready(ZMQ_POLLIN)) throw sdk::disconnected(config_.url, ": reconnecting with the replaced credentials");
    // After a breach of the protocol, such as a frame that is too large, the library does not connect again.
    if (is_retried_ || is_ready(ZMQ_POLLIN) || !lost_.is_due(std::chrono::seconds(1))) return sockets_.take_changes();
    if (obstacle_ != obstacle::lost) throw sdk::disconnected(trouble_);
    throw sdk::disconnected(trouble_, ", because the peer broke the protocol or sent a frame far above max_message_bytes");
}

void connection::note(int event, std::string_view address) {
    if (event & failed_handshakes) {
        secrets_.reread();
        is_outdated_ = secrets_.held_by_socket() != socket_secrets_;
    }
    if (event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) secrets_.were_accepted = true;
    if (config_.bind) return note_of_listener(event);
    note_of_client(event, address);
}

void connection::note_of_sockets(int event, int descriptor) {
    if ((event & new_connections) != 0) sockets_.add(descriptor);
    if (event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) sockets_.note_handshake();
    if (event == ZMQ_EVENT_DISCONNECTED) sockets_.remove(descriptor);
}

void connection::note_of_listener(int event) {
    if (event == ZMQ_EVENT_DISCONNECTED) host_.count("peers_gone", 1);
    if (!(event & failed_handshakes)) return;
    host_.count("peers_refused", 1);
    if (std::exchange(has_warned_, true)) return;
    host_.warn(sdk::join("a peer of ", config_.url, ": ", handshake_problem(event), " (further ones are only counted)"));
}

void connection::note_of_client(int event, std::string_view address) {
    if (event == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH && !secrets_.were_accepted && !is_outdated_)
        throw sdk::bad_config(cannot_connect(address, handshake_problem(event)));
    const bool is_turned_away = event == ZMQ_EVENT_DISCONNECTED || event == ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL;
    if (is_probe() && (has_peer_ || (is_turned_away && obstacle_ != obstacle::handshake))) {
        has_peer_ = is_retried_ = true;
        return;
    }
    has_peer_ = event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED;
    is_retried_ = has_peer_ || event == ZMQ_EVENT_CONNECT_RETRIED;
    lost_.restart();
    if (has_peer_) {
        peers_.emplace(address);
        obstacle_ = obstacle::none;
        trouble_.clear();
        host_.connected();  // the trouble may have been reported by an earlier socket
    } else if (event & failed_handshakes) {
        report(obstacle::handshake, cannot_connect(address, handshake_problem(event)));
    } else if (event == ZMQ_EVENT_CONNECT_RETRIED) {
        // After a disconnection, this event only announces the first attempt.
        const bool has_failed = last_event_ != ZMQ_EVENT_DISCONNECTED;
        if (has_failed && obstacle_ < obstacle::unreachable)
            report(obstacle::unreachable, cannot_connect(address, why_unreachable(address)));
    } else if (const auto peer = peers_.find(address); peer != peers_.end()) {
        peers_.erase(peer);
        report(obstacle::lost, sdk::join("the connection to ", peer_name(address), " has ended"));
    } else {
        // libzmq reports no failed handshake for a socket type that does not match.
        report(obstacle::closed_early, cannot_connect(address, handshake_problem(event)));
    }
}

void connection::report(obstacle kind, std::string text) {
    if (kind < obstacle_ || text == trouble_) return;
    if (kind == obstacle_ && config_.addresses().size() > 1) return;  // their reports would alternate
    obstacle_ = kind;
    trouble_ = std::move(text);
    host_.reconnecting(trouble_);
}

void connection::require_peer() {
    for (broker::pace waited; !config_.bind && !has_peer_; serve()) {
        if (waited.is_due(std::chrono::seconds(2)))
            throw sdk::disconnected(trouble_.empty() ? cannot_connect(config_.addresses().front(), silent_peer) : trouble_);
        (void)is_ready(0);
        pollfd all = watched();
        ::poll(&all, 1, 100);
    }
}

}  // namespace mqb::zeromq
