// An endpoint's HTTP client together with its credentials. Inputs can use it too.
#pragma once

#include "http_sink/authenticator.hpp"
#include "http_sink/server_list.hpp"
#include "http_sink/settings.hpp"
#include "net/secret_watch.hpp"

#include <mqb/sdk/call.hpp>
#include <mqb/sdk/context.hpp>

#include <list>

namespace mqb::http_sink {

class session;

inline constexpr std::size_t error_body_bytes = 1024;  // how much of a response an error text repeats

// A transfer that the session authenticates, and repeats once if fetched credentials are refused.
class authenticated_call : public http_client::transfer {
public:
    bool is_anonymous = false;  // for another origin: no credentials and no configured headers are added

    // The request was not sent, because the session could not get credentials.
    bool lacks_token() const noexcept { return lacks_token_; }

protected:
    // May destroy or restart the call.
    virtual void on_result() = 0;

private:
    friend class session;
    void on_done() final;

    bool is_repeated_ = false, lacks_token_ = false;
    std::size_t failed_servers_ = 0;
    http_sink::session* sender_ = nullptr;
    std::uint64_t generation_ = 0;  // of the secrets that the request was built with
};

// Create it as a session_for. Threads: as http_client::client.
class session {
public:
    using tick_handler = std::function<void(http_client::clock::time_point)>;

    ~session() { client_.close(); }

    // Throws bad_config.
    void open();
    void close() { client_.close(); }
    void post(std::function<void()> work) { client_.post(std::move(work)); }
    bool try_inline(const std::function<void()>& work) { return client_.try_inline(work); }
    bool is_inline() const noexcept { return client_.is_inline(); }
    // Brings the next tick forward to this time.
    void tick_at(http_client::clock::time_point time) noexcept { client_.tick_at(time); }
    // Inside a tick: no other is needed before this time, unless work is posted or a call makes progress.
    void rest_until(http_client::clock::time_point time) noexcept { client_.rest_until(time); }

    // As they were at the start. From any thread.
    const http_sink::settings& settings() const noexcept { return configuration_->initial_settings(); }
    // The server's URL followed by a path, which may have a query. A query in the server's URL is kept.
    std::string url_of(std::string_view path) const;
    server_list& servers() noexcept { return servers_; }
    // Increases whenever a secret file has changed.
    std::uint64_t generation() const noexcept { return generation_; }
    // True if the server has refused a request that was built before a secret changed, so that it should be built and sent again.
    bool was_refused_with_old_secrets(const authenticated_call& call);

    // Adds the configured headers and the credentials. The caller sets the request's timeout and size limit.
    void start(authenticated_call& call);
    // Calls on_result before it returns. Does nothing if the call has ended.
    void cancel(authenticated_call& call);
    void resume(authenticated_call& call) { client_.resume(call); }
    // From another thread, while the session is open: waits for a response, which may have a `failure`. The request's URL is a path
    // for url_of, and its limits come from the settings. Setting the flag cancels it.
    http_client::response perform(http_client::request request, const std::atomic<bool>& is_interrupted);

    // [serial] For the control `permissions`: gets credentials and connects, without sending a request.
    sdk::status probe(sdk::control_call& call);
    // From any thread.
    void cancel_probe(std::uint64_t operation);

protected:
    // Hides the type of the endpoint's configuration.
    struct configuration {
        virtual ~configuration() = default;
        virtual const http_sink::settings& initial_settings() const noexcept = 0;
        virtual const http_sink::settings& current_settings() const noexcept = 0;
        virtual server current_server() const = 0;
        virtual bool refresh(sdk::host_ref host, std::uint32_t side) = 0;
        virtual std::unique_ptr<authenticator> make_authenticator(const authenticator::context& context) const = 0;
    };

    session(const sdk::context& context, std::unique_ptr<configuration> config, tick_handler on_tick, std::uint32_t concurrency);
    const configuration& erased_configuration() const noexcept { return *configuration_; }

private:
    friend class authenticated_call;
    struct probe_call final : authenticated_call {
        void on_result() override;
        sdk::operation<sdk::control_call> operation;
    };

    void authenticate(authenticated_call& call);
    bool fail_over(authenticated_call& ended);
    void on_credentials(const std::string& error);
    void refresh_secrets();
    void read_server();
    void warn_of_risks() const;

    const sdk::host_ref host_;
    const std::unique_ptr<configuration> configuration_;
    const std::uint32_t side_;
    bool is_open_ = false, has_fixed_url_ = false;
    std::uint64_t generation_ = 0;
    std::string url_;
    server_list servers_;
    std::string failover_reason_;
    sdk::metadata_block fixed_headers_;
    std::list<authenticated_call*> awaiting_credentials_;
    probe_call probe_;
    http_client::client client_;
    std::unique_ptr<authenticator> authenticator_;
};

// `Config` derives from http_sink::settings. If it has a member `auth` with make_authenticator, the session uses that.
template <class Config>
class session_for final : public session {
public:
    // `on_tick` runs at least every 100 ms, unless it calls rest_until.
    session_for(const sdk::context& context, const Config& config, tick_handler on_tick = {}, std::uint32_t concurrency = 1)
        : session(context, std::make_unique<typed_configuration>(config), std::move(on_tick), concurrency) {}

    const Config& settings() const noexcept { return typed().initial; }
    // With the current content of the secret files.
    const Config& current() const noexcept { return typed().current; }
    const net::secret_watch& secrets() const noexcept { return typed().secrets; }

private:
    struct typed_configuration final : configuration {
        explicit typed_configuration(const Config& config) : initial(config), current(config), secrets(config.secret_files) {}
        const http_sink::settings& initial_settings() const noexcept override { return initial; }
        const http_sink::settings& current_settings() const noexcept override { return current; }
        server current_server() const override { return current.server(); }
        bool refresh(sdk::host_ref host, std::uint32_t side) override {
            const auto check = [side](const Config& candidate) { candidate.check(side); };
            return secrets.refresh(current, check, [host](std::string_view text) { host.warning(text); });
        }
        std::unique_ptr<authenticator> make_authenticator(const authenticator::context& context) const override {
            if (current.oauth2) return make_oauth2_authenticator(current.oauth2.value(), context);
            if constexpr (requires { current.auth.make_authenticator(context); }) return current.auth.make_authenticator(context);
            return nullptr;
        }

        const Config initial;
        Config current;
        net::secret_watch secrets;
    };

    const typed_configuration& typed() const noexcept { return static_cast<const typed_configuration&>(erased_configuration()); }
};

// What went wrong with a transfer. It names only the origin, because the rest of a URL may be a credential.
std::string describe_failure(const http_client::transfer& failed);
std::string describe_failure(std::string_view request_url, const http_client::response& response);

}  // namespace mqb::http_sink
