#include "channel.hpp"

namespace mqb::grpc {

channel::channel(sdk::host_ref host, const config& settings, std::function<void(net::clock::time_point)> on_tick)
    : host_(host), on_tick_(std::move(on_tick)), settings_(settings), secrets_(settings.secret_files), headers_(settings.headers()),
      client_(loop_, settings.url, settings.tls, settings.transport()) {}

sdk::status channel::connect(sdk::connect_call& request, std::function<void()> on_connected) {
    return connect_with(request, [this, on_connected = std::move(on_connected)] {
        if (on_connected) on_connected();
        end_handshake(sdk::status::done);
    });
}

void channel::end_handshake(sdk::status result, std::string_view reason) {
    if (connecting_) connecting_.complete(result, reason);
}

sdk::status channel::connect_with(sdk::connect_call& request, std::function<void()> handshake) {
    if (!loop_.is_running()) warn_of_risks();
    const auto tick = [this](net::clock::time_point now) {
        client_.tick(now);
        refresh_secrets();
        on_tick_(now);
    };
    loop_.start({tick, [this](std::string_view text) { host_.warning(text); }});
    auto on_result = [this, id = request.id(), handshake = std::move(handshake)](const call_status& status) {
        if (!connecting_ || connecting_.id() != id) return;
        if (!status.is_ok()) return connecting_.complete(sdk::status::retry, status.message);
        handshake();
    };
    post([this, operation = request.later(), on_result = std::move(on_result)]() mutable {
        connecting_ = std::move(operation);
        refresh_secrets();
        client_.connect(std::move(on_result));
    });
    return sdk::status::pending;
}

sdk::status channel::probe(sdk::control_call& request, std::string_view path, std::optional<std::string> message) {
    if (request.name() != "permissions") return sdk::status::unsupported;
    post([this, operation = request.later(), method = std::string(path), message = std::move(message)]() mutable {
        probing_ = std::move(operation);
        call_handlers handlers;
        handlers.on_close = [this](const call_status& status) {
            if (!probing_) return;
            if (status.is_ok() || status.is_rejection()) return probing_.complete(sdk::status::done);
            probing_.complete(sdk::status::rejected, status.text());
        };
        const call_ptr attempt = start(method, settings_.request_timeout(), std::move(handlers));
        if (message) attempt->send(message.value());
        attempt->close_send();
    });
    return sdk::status::pending;
}

void channel::cancel(std::uint64_t operation) {
    post([this, operation] {
        if (connecting_ && connecting_.id() == operation) connecting_.complete(sdk::status::cancelled);
        if (probing_ && probing_.id() == operation) probing_.complete(sdk::status::cancelled);
    });
}

void channel::refresh_secrets() {
    const auto check = [](const config& candidate) { candidate.headers(); };
    const auto warn = [this](std::string_view text) { host_.warning(text); };
    if (secrets_.refresh(settings_, check, warn)) headers_ = settings_.headers();
}

void channel::warn_of_risks() const {
    const client_target target = client_target::parse(settings_.url, settings_.tls);
    const bool has_credentials = settings_.token || settings_.api_key;
    net::settings security;
    security.tls = settings_.tls;
    security.warn_of_risks(host_, target.host, target.has_tls, has_credentials);
}

}  // namespace mqb::grpc
