#include "connector.hpp"

#include "socket_driver.hpp"
#include "trust_store.hpp"

#include <mqb/sdk/broker/connect_error.hpp>
#include <mqb/sdk/broker/tls_advice.hpp>

#include <future>

namespace mqb::nats {

namespace {

using option_set = broker::owned<natsOptions, natsOptions_Destroy>;

constexpr std::size_t max_discovered = 64;
constexpr int io_buffer_bytes = 128 << 10;
constexpr int max_running_attempts = 64;

void set_option(natsStatus status) {
    if (status != NATS_OK) throw sdk::bad_config(reason(status));
}

void set_tls(natsOptions* to, const broker::tls_settings& tls) {
    set_option(tls.ca_file ? trust_only(to, tls.ca_file->c_str()) : natsOptions_SetSecure(to, true));
    set_option(natsOptions_SkipServerVerification(to, tls.accept_invalid_certs));
    if (tls.cert_file) set_option(natsOptions_LoadCertificatesChain(to, tls.cert_file->c_str(), tls.key_file->c_str()));
}

// A server without credentials in its URL gets those of the first one that has some.
void set_login(natsOptions* to, const config& with, const broker::url& server) {
    const std::vector<broker::url> named = with.servers();
    const auto first = std::ranges::find_if(named, [](const broker::url& one) { return one.user.has_value(); });
    const broker::url& from = server.user || first == named.end() ? server : *first;
    if (with.token)
        set_option(natsOptions_SetToken(to, with.token->c_str()));
    else if (with.username)
        set_option(natsOptions_SetUserInfo(to, with.username->c_str(), with.password.value_or("").c_str()));
    else if (from.user && from.password)
        set_option(natsOptions_SetUserInfo(to, from.user->c_str(), from.password->c_str()));
    else if (from.user)
        set_option(natsOptions_SetToken(to, from.user->c_str()));
    if (with.credentials_file) set_option(natsOptions_SetUserCredentialsFromFiles(to, with.credentials_file->c_str(), nullptr));
    if (with.nkey) set_option(natsOptions_SetNKeyFromSeed(to, with.nkey->c_str(), with.nkey_seed_file->c_str()));
}

option_set options_of(const config& with, const broker::url& server, bool is_discovered) {
    with.check_files();
    natsOptions* to = nullptr;
    set_option(natsOptions_Create(&to));
    option_set made(to);
    set_option(natsOptions_SetURL(to, ("nats://" + server.address()).c_str()));
    set_option(natsOptions_SetName(to, "mqbridge"));
    set_option(natsOptions_SetAllowReconnect(to, false));
    set_option(natsOptions_SetTimeout(to, with.connect_timeout_ms));
    set_option(natsOptions_SetWriteDeadline(to, with.connect_timeout_ms));
    set_option(natsOptions_SetIOBufSize(to, io_buffer_bytes));
    set_option(natsOptions_SetPingInterval(to, 5000));  // a half-open connection is found in 15 s instead of 6 minutes
    // The default one prints; check() asks for what it would be told.
    set_option(natsOptions_SetErrorHandler(
        to, [](natsConnection*, natsSubscription*, natsStatus, void*) {}, nullptr));
    set_login(to, with, server);
    if (with.tls.is_on()) set_tls(to, with.tls);
    // A cluster announces addresses, and its certificates have the name under which it was configured.
    const bool is_address = server.host.find_first_not_of("0123456789.") == std::string::npos || server.host.find(':') != std::string::npos;
    if (with.tls.is_on() && is_discovered && is_address)
        set_option(natsOptions_SetExpectedHostname(to, with.servers().front().host.c_str()));
#if NATS_VERSION_NUMBER >= 0x030900
    if (with.tls_handshake_first) set_option(natsOptions_TLSHandshakeFirst(to));
#endif
    return made;
}

struct attempt {
    connection_handle made;
    natsStatus status = NATS_OK;
    std::string why;
    std::optional<int> socket;
};

// The library's own texts for these statuses name only its state.
std::string cause_of(const attempt& failed, const broker::url& server) {
    constexpr const char* silence = "the server does not respond within connect_timeout";
    switch (failed.status) {
        case NATS_NO_SERVER: return broker::connect_error(server.host, server.port).value_or(silence);
        case NATS_TIMEOUT: return silence;
        case NATS_CONNECTION_CLOSED: return "the server closed the connection";
        case NATS_PROTOCOL_ERROR: return "the server does not speak the NATS protocol";
        default: return failed.why;
    }
}

sdk::failure failure_of(const attempt& failed, const config& with, const std::string& address) {
    const bool is_permanent = failed.status == NATS_CONNECTION_AUTH_FAILED || failed.status == NATS_SECURE_CONNECTION_REQUIRED ||
                              failed.status == NATS_SECURE_CONNECTION_WANTED ||
                              (failed.status == NATS_SSL_ERROR && broker::is_certificate_error(failed.why));
    std::string hint;
    if (failed.status == NATS_SECURE_CONNECTION_WANTED)
        hint =
            "; the server does not require TLS, and nats.c 3.7 and earlier cannot use optional TLS" + broker::plain_scheme_advice("nats");
    else if (failed.status == NATS_SECURE_CONNECTION_REQUIRED)
        hint = "; set tls: true";
    else if (failed.status == NATS_SSL_ERROR && with.tls_handshake_first && broker::suggests_plain_port(failed.why))
        hint = "; if the server does not begin with TLS, remove tls_handshake_first";
    else if (with.tls.is_on() && !with.tls_handshake_first && (failed.status == NATS_CONNECTION_CLOSED || failed.status == NATS_TIMEOUT))
        hint = "; a server with handshake_first, or one that is selected by SNI, needs tls_handshake_first and nats.c 3.9";
    return {is_permanent ? sdk::status::bad_config : sdk::status::retry, sdk::join("cannot connect to ", address, ": ", failed.why, hint)};
}

}  // namespace

std::string reason(natsStatus status) {
    natsStatus last = NATS_OK;
    const char* const text = nats_GetLastError(&last);
    if (!text || last != status) return natsStatus_GetText(status);
    const std::string_view all = text;  // "(file.c:12): what"
    const std::string_view detail = all.starts_with('(') && all.find("): ") != all.npos ? all.substr(all.find("): ") + 3) : all;
    return detail.empty() ? natsStatus_GetText(status) : std::string(detail);
}

connection_handle connector::connect(const config& with) {
    std::vector<broker::url> servers = with.servers();
    for (const broker::url& one : discovered_)
        if (std::ranges::count(servers, one.address(), &broker::url::address) == 0) servers.push_back(one);
    connection_handle made;
    // Without a stream, an input needs the library's buffering, and an output the subjects of "no responders" statuses.
    const bool has_stream = with.stream && with.jetstream && !with.request_reply;
    const bool is_driven = socket_driver::is_supported && may_drive_ && has_stream && !with.tls.is_on();
    failover_.connect(servers, [&](const broker::url& server) {
        made = connect_to(with, server, is_driven);
        if (!is_driven || socket_) return;
        made.reset();  // the server has demanded TLS
        made = connect_to(with, server, false);
    });
    return made;
}

// nats.c has no deadline for the TLS handshake, so the attempt runs on a thread that can be abandoned. It ends when the peer closes.
connection_handle connector::connect_to(const config& with, const broker::url& server, bool is_driven) {
    server_ = server;
    address_ = server.address();
    if (*running_attempts_ >= max_running_attempts)
        throw sdk::retry_later("cannot connect to ", address_, ": earlier TLS handshakes have not ended");
    const bool is_discovered = std::ranges::count(with.servers(), address_, &broker::url::address) == 0;
    option_set options = options_of(with, server, is_discovered);
    if (is_driven) set_option(socket_driver::prepare(options.get()));
    std::packaged_task<attempt()> task([options = std::move(options), is_driven, running = running_attempts_] {
        ++*running;
        natsConnection* made = nullptr;
        natsStatus status = NATS_OK;
        const bool is_upgraded = starts_tls([&] { status = natsConnection_Connect(&made, options.get()); });
        const auto socket = is_driven && !is_upgraded ? std::optional(socket_driver::attached_socket()) : std::nullopt;
        --*running;
        return attempt{connection_handle(made), status, status == NATS_OK ? "" : reason(status), socket};
    });
    std::future<attempt> result = task.get_future();
    std::thread thread = sdk::start_thread(std::move(task));
    for (broker::pace waited; result.wait_for(std::chrono::milliseconds(20)) != std::future_status::ready;) {
        if (!is_stopping_() && !waited.is_due(2 * std::chrono::milliseconds(with.connect_timeout_ms))) continue;
        thread.detach();
        throw sdk::retry_later("cannot connect to ", address_, ": the handshake did not complete within connect_timeout");
    }
    thread.join();
    attempt ended = result.get();
    ended.why = cause_of(ended, server);
    if (ended.status != NATS_OK) throw failure_of(ended, with, address_);
    socket_ = ended.socket;
    return std::move(ended.made);
}

void connector::remember_cluster(natsConnection* of) {
    char** urls = nullptr;
    int count = 0;
    if (natsConnection_GetDiscoveredServers(of, &urls, &count) != NATS_OK) return;
    const broker::owned<char*, std::free> list(urls);
    for (char* const url : std::span(urls, static_cast<std::size_t>(count))) {
        const broker::owned<char, std::free> text(url);
        try {
            const broker::url server = parse_server(url);
            if (std::ranges::count(discovered_, server.address(), &broker::url::address) != 0) continue;
            if (discovered_.size() == max_discovered) discovered_.erase(discovered_.begin());
            discovered_.push_back(server);
        } catch (const std::exception&) {}  // an address that cannot be used is no reason to fail
    }
}

}  // namespace mqb::nats
