// An endpoint's HTTP client together with its credentials.
#pragma once

#include "config.hpp"
#include "net/secret_watch.hpp"

#include <mqb/sdk/call.hpp>
#include <mqb/sdk/context.hpp>

#include <list>

namespace mqb::http {

class session;

inline constexpr std::size_t error_body_bytes = 1024;  // how much of a response an error text repeats

// A transfer that the session authenticates, and repeats once with a new OAuth2 token after a 401.
class authenticated_call : public http_client::transfer {
public:
    // The request was not sent, because the session could not get a token.
    bool lacks_token() const noexcept { return lacks_token_; }

protected:
    // May destroy or restart the call.
    virtual void on_result() = 0;

private:
    friend class session;
    void on_done() final;

    session* session_ = nullptr;
    std::string authorization_;
    std::uint64_t generation_ = 0;  // of the secrets that the request was built with
    bool is_repeated_ = false, lacks_token_ = false;
};

// Threads: as http_client::client.
class session {
public:
    session(const sdk::context& context, config with, std::function<void(http_client::clock::time_point)> on_tick);
    ~session() { client_.close(); }

    const config& settings() const noexcept { return settings_; }
    // Throws bad_config.
    void open();
    void close() { client_.close(); }
    void post(std::function<void()> work) { client_.post(std::move(work)); }

    // The settings with the current content of their secret files. The generation increases with each change.
    const config& current() const noexcept { return current_; }
    const net::secret_watch& secrets() const noexcept { return secrets_; }
    std::uint64_t generation() const noexcept { return generation_; }
    // True if the server has refused a request that was built before a secret changed, so that it should be built and sent again.
    bool was_refused_with_old_secrets(const authenticated_call& call);

    void start(authenticated_call& call);
    // Calls on_result before it returns. Does nothing if the call has ended.
    void cancel(authenticated_call& call);
    void resume(authenticated_call& call) { client_.resume(call); }

    // [serial] For the control `permissions`: gets a token and connects, without sending a request.
    sdk::status probe(sdk::control_call& call);
    // From any thread.
    void cancel_probe(std::uint64_t operation);

private:
    friend class authenticated_call;
    struct probe_call final : authenticated_call {
        void on_result() override;
        sdk::operation<sdk::control_call> operation;
    };

    void authenticate(authenticated_call& call);
    void send(authenticated_call& call, const std::string& authorization);
    void on_token(const std::string& authorization, const std::string& error);
    void refresh_secrets();

    const sdk::host_ref host_;
    const std::uint32_t side_;
    const config settings_;
    config current_;
    net::secret_watch secrets_;
    std::uint64_t generation_ = 0;
    const bool has_credentials_;
    bool is_open_ = false;
    std::string authorization_;
    std::optional<http_client::token_source> tokens_;
    std::list<authenticated_call*> awaiting_token_;
    probe_call probe_;
    http_client::client client_;
};

// The URL of an endpoint without a template, with the option `path`.
std::string configured_url(const config& with);
// What went wrong with a transfer. It names only the origin, because the rest of a URL may be a credential.
std::string describe_failure(const http_client::transfer& failed);

}  // namespace mqb::http
