// The admin plugin: connects its HTTP server to the host.
#include "api.hpp"
#include "net/headers.hpp"
#include "server.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/service.hpp>
#include <mqb/sdk/version.hpp>

#include <mutex>

namespace mqb::admin {

namespace {

// Responses may arrive after the server has been destroyed.
struct response_target {
    std::mutex mutex;
    server* listener = nullptr;
};

struct awaited_response {
    static void receive(void* self, mqb_text text) noexcept {
        const std::unique_ptr<awaited_response> one(static_cast<awaited_response*>(self));
        const std::lock_guard lock(one->target->mutex);
        if (server* const to = one->target->listener)
            to->post([then = std::move(one->then), json = std::string(sdk::view(text))] { then(json); });
    }

    std::shared_ptr<response_target> target;
    std::function<void(const std::string&)> then;
};

net::listen_address address_in(const std::string& text) {
    try {
        net::listen_address address = net::listen_address::parse(text, "http", {});
        if (address.path.empty()) return address;
    } catch (const sdk::failure&) {}
    throw sdk::bad_config("metrics_addr: expected a host and a port, such as 127.0.0.1:9090");
}

bool is_loopback(const std::string& host) {
    return host == "::1" || host.starts_with("127.") || net::equals_ignoring_case(host, "localhost");
}

class admin_service {
public:
    explicit admin_service(config with) : config_(std::move(with)) {
        if (!config_.metrics_addr.empty()) address_ = address_in(config_.metrics_addr);
        if (config_.cert_file.has_value() != config_.key_file.has_value() || (address_.has_tls_scheme && !config_.cert_file))
            throw sdk::bad_config("TLS needs both cert_file and key_file");
        if (config_.token && !is_valid_token(*config_.token))
            throw sdk::bad_config("token: use only printable ASCII characters, without spaces");
    }
    admin_service(const admin_service&) = delete;
    admin_service& operator=(const admin_service&) = delete;
    ~admin_service() {
        const std::lock_guard lock(target_->mutex);
        target_->listener = nullptr;
    }

    void listen(const mqb_admin_host& host) {
        const auto log = [&host](std::int32_t level, std::string_view text) {
            host.log(host.self, level, sdk::text_of(sdk::join("metrics_addr: ", text)));
        };
        const auto warn = [log](std::string_view text) { log(MQB_LOG_WARNING, text); };
        api_.emplace(access_policy(config_, address_.host, warn), [&host, target = target_](const std::string& request, auto then) {
            host.request(host.self, sdk::text_of(request), {new awaited_response{target, std::move(then)}, awaited_response::receive});
        });
        net::tls_settings tls;
        tls.cert_file = config_.cert_file;
        tls.key_file = config_.key_file;
        try {
            server_.emplace(address_, tls,
                            server::callbacks{[this](const request& one, const responder& respond) { api_->handle(one, respond); }, warn});
        } catch (const sdk::failure& error) { throw sdk::bad_config("metrics_addr: ", std::string_view(error.what())); }
        target_->listener = &*server_;
        server_->start();
        log(MQB_LOG_INFO, sdk::join("listening on ", tls.cert_file ? "https://" : "http://", address_.text()));
        if (config_.token && !tls.cert_file && !is_loopback(address_.host))
            log(MQB_LOG_WARNING, "clients send the token without TLS; set admin.cert_file and admin.key_file, or use a tunnel");
    }

private:
    const config config_;
    net::listen_address address_;
    const std::shared_ptr<response_target> target_ = std::make_shared<response_target>();
    std::optional<api> api_;
    std::optional<server> server_;  // the last member, so that its thread ends first
};

}  // namespace

}  // namespace mqb::admin

MQB_PLUGIN("admin", MQB_SDK_VERSION, "Apache-2.0", mqb::sdk::offer_admin<mqb::admin::config, mqb::admin::admin_service>);
