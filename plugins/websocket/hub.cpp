#include "hub.hpp"

#include "net/headers.hpp"
#include "net/listener_access.hpp"
#include "support/connect_check.hpp"

namespace mqb::websocket {

hub::hub(const sdk::context& made, config with, bool with_server)
    : log_(made.host()), settings_(std::move(with)), is_server_(with_server), is_check_(support::is_connect_check(made)),
      authorizations_(settings_.accepted_authorizations()),
      secrets_(settings_.secret_files, with_server ? net::secret_watch::role::listener : net::secret_watch::role::client),
      acceptor_(loop_.context(),
                {[this](net::tcp_socket socket) { accept(std::move(socket)); }, [this](std::string_view text) { warn(text); }}) {
    if (is_server_) {
        path_ = settings_.local().path;
        if (authorizations_.empty() && !settings_.tls.ca_file) net::warn_of_open_address(log_, settings_.local());
    } else {
        const remote_url remote = settings_.remote();
        settings_.warn_of_risks(log_, remote.host, remote.is_tls, !authorizations_.empty());
    }
}

sdk::status hub::connect(sdk::connect_call& call) {
    loop_.start(
        {[this](net::clock::time_point now) { tick(now); }, [this](std::string_view text) { log_.error("internal error: ", text); }});
    if (is_server_) {
        loop_.call([this] {
            static constexpr std::string_view alpn = "\x08http/1.1";
            refresh_secrets();
            if (settings_.tls.cert_file) server_tls_.emplace(settings_.tls, &alpn);
            if (!acceptor_.is_open()) acceptor_.open(settings_.local(), settings_.backlog);
        });
        return sdk::status::done;
    }
    loop_.post([this, operation = call.later()]() mutable {
        if (find(last_id_) != nullptr) return operation.complete(sdk::status::done);
        connecting_ = std::move(operation);
        try {
            dial();
        } catch (const sdk::failure& error) {
            // A certificate and its key are rarely replaced at the same moment.
            if (has_connected_) return connecting_.complete(sdk::status::retry, error.what());
            connecting_.complete(error);
        }
    });
    return sdk::status::pending;
}

void hub::dial() {
    refresh_secrets();
    is_cancelled_ = false;
    const net::tls_context tls = settings_.remote().is_tls ? net::make_client_context(settings_.tls) : nullptr;
    add(net::tcp_socket(loop_.context().get_executor()), tls.get()).dial();
}

void hub::refresh_secrets() {
    const auto check = [this](const config& candidate) { candidate.check(is_server_ ? MQB_SIDE_CONSUMER : MQB_SIDE_PUBLISHER); };
    if (!secrets_.refresh(settings_, check, [this](std::string_view text) { warn(text); })) return;
    authorizations_ = settings_.accepted_authorizations();
    if (server_tls_) server_tls_->set_password(settings_.tls.cert_password);
}

void hub::cancel_connect(std::uint64_t operation) {
    loop_.post([this, operation] {
        if (!connecting_ || connecting_.id() != operation) return;
        is_cancelled_ = true;
        for (const auto& one : connections()) one->close("cancelled");
    });
}

void hub::stop() {
    is_stopped_ = true;
    if (!loop_.is_running()) return;
    loop_.call([this] {
        acceptor_.close();
        for (const auto& one : connections()) one->shut_down();
    });
    const auto deadline = net::clock::now() + std::chrono::seconds(1);
    while (member_count_ > 0 && net::clock::now() < deadline) std::this_thread::sleep_for(std::chrono::milliseconds(2));
    loop_.call([this] {
        for (const auto& one : connections()) one->close("the endpoint is stopping");
    });
    loop_.stop();
}

channel* hub::find(std::uint64_t id) const {
    const auto found = members_.find(id);
    return found != members_.end() && found->second.connection->is_open() ? found->second.connection.get() : nullptr;
}

channel& hub::add(net::tcp_socket socket, SSL_CTX* tls) {
    std::shared_ptr<channel> one = make_channel(*this, settings_, std::move(socket), tls);
    one->id = ++last_id_;
    members_[one->id].connection = one;
    member_count_ = members_.size();
    return *one;
}

void hub::accept(net::tcp_socket socket) {
    constexpr std::size_t max_surplus_connections = 256;  // further ones are closed without a response
    if (members_.size() < settings_.max_connections + max_surplus_connections)
        add(std::move(socket), server_tls_ ? server_tls_->context() : nullptr).accept();
}

std::optional<refusal> hub::on_handshake(channel& of, const handshake& request) {
    if (is_check_) return refusal{503, "The route is not running", "retry-after: 1\r\n"};
    refresh_secrets();
    const sdk::metadata_view headers = request.headers.view();
    if (!net::matches_path(path_, request.path)) return refusal{404, "No route has this path", ""};
    if (secrets_.is_revoked() || !net::is_authorized(net::value_of(headers, "authorization"), authorizations_))
        return refusal{401, "The credentials are missing or wrong",
                       sdk::join("www-authenticate: ", net::challenge_for(authorizations_), "\r\n")};
    if (!net::has_allowed_origin(headers, settings_.allowed_origins)) return refusal{403, "This origin is not allowed", ""};
    if (std::ranges::distance(headers.begin(), headers.end()) > 200) return refusal{431, "The request has more than 200 headers", ""};
    if (admitted_count_ >= settings_.max_connections) return refusal{503, "There are too many connections", "retry-after: 1\r\n"};
    member& one = members_.at(of.id);
    one.request = request;
    one.is_admitted = true;
    ++admitted_count_;
    return std::nullopt;
}

void hub::on_open(channel& of) {
    member& one = members_.at(of.id);
    one.has_joined = has_connected_ = true;
    on_joined(of, std::exchange(one.request, {}));
    if (!is_check_)
        for (const std::string& greeting : settings_.on_connect) of.send({greeting, true});
    if (connecting_) connecting_.complete(sdk::status::done);
}

// A failure that needs an operator is taken for a wrong configuration, unless the connection has worked before.
void hub::on_closed(channel& of, std::string_view why, bool needs_operator) {
    const auto gone = members_.extract(of.id);
    member_count_ = members_.size();
    if (gone.mapped().is_admitted) --admitted_count_;
    if (gone.mapped().has_joined) return on_left(of, why);
    if (!connecting_) return;
    const sdk::status answer = is_cancelled_                       ? sdk::status::cancelled
                               : needs_operator && !has_connected_ ? sdk::status::bad_config
                                                                   : sdk::status::retry;
    connecting_.complete(answer, sdk::join("cannot connect to ", settings_.remote().authority, ": ", why));
}

bool hub::change_share(std::size_t before, std::size_t after) noexcept {
    const std::uint64_t others = receiving_bytes_ - before + queued_bytes();
    if (after > before && others > (256U << 20)) return false;
    receiving_bytes_ = receiving_bytes_ - before + after;
    return true;
}

void hub::tick(net::clock::time_point now) {
    acceptor_.tick();
    for (const auto& one : connections()) one->tick(now);
    if (!is_stopped_) on_tick(now);
    if (!is_server_ || now < next_refresh_) return;
    next_refresh_ = now + std::chrono::seconds(1);
    refresh_secrets();  // the grace period of a revoked credential must not wait for the next caller
    if (!server_tls_) return;
    try {
        server_tls_->refresh();
    } catch (const sdk::failure& error) { warn(sdk::join(error.what(), "; the previous certificate stays in use")); }
}

void hub::warn(std::string_view text) const {
    if (!is_stopped_) log_.warn(text);
}

// A copy, because closing a connection removes it.
std::vector<std::shared_ptr<channel>> hub::connections() const {
    std::vector<std::shared_ptr<channel>> all;
    all.reserve(members_.size());
    for (const auto& [id, one] : members_) all.push_back(one.connection);
    return all;
}

}  // namespace mqb::websocket
