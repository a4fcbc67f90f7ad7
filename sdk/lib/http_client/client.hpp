// Runs HTTP transfers on a thread of its own, with a pool of connections. It never follows a redirect.
#pragma once

#include "http_client/plain_connection.hpp"
#include "net/file_watch.hpp"

#include <mqb/sdk/broker/doorbell.hpp>

#include <poll.h>

#include <atomic>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>

namespace mqb::http_client {

struct client_options {
    std::optional<std::string> ca_file, cert_file, key_file, key_password;  // a replaced file is used from the next request on
    bool verifies_server = true;
    std::optional<std::string> proxy, no_proxy;  // unset: as in the environment
    std::chrono::milliseconds connect_timeout{4000}, tcp_keepalive{60000}, pool_idle_timeout{90000};
    long max_idle_connections = 32;
    std::function<void(clock::time_point)> on_tick = {};  // every 100 ms, unless it calls client::rest_until
    std::function<void(std::string_view)> on_exception = [](std::string_view) {};
    std::function<void()> on_wake = [] {};  // before anything else happens after a rest
};

// Threads: post from any; open and close one at a time, and not on the client's thread. Everything else, and every callback, runs on it.
class client {
public:
    // Throws retry_later.
    explicit client(client_options options);
    client(const client&) = delete;
    client& operator=(const client&) = delete;
    ~client();

    // Starts the thread, unless it is running.
    void open();
    // Ends the thread after the work that is posted, and drops running transfers without calling on_done.
    void close();
    void post(std::function<void()> work);
    // From any thread. If the client is idle and expects to reuse a connection, runs `work` in place of the client's thread and sends
    // the requests that it starts. Otherwise returns false. It never waits, and on_done still runs on the client's thread.
    bool try_inline(const std::function<void()>& work);
    // Whether the caller is inside try_inline.
    bool is_inline() const noexcept { return is_inline_; }

    void start(transfer& one);
    // Calls on_done before it returns. Does nothing if the transfer is not running.
    void cancel(transfer& one);
    void resume(transfer& one);
    // Brings the next on_tick forward to this time.
    void tick_at(clock::time_point time) noexcept {
        next_tick_ = std::min(next_tick_, time);
        rest_end_ = std::min(rest_end_, time);
    }
    // Inside on_tick: no tick is needed before this time, unless work is posted or a transfer makes progress.
    void rest_until(clock::time_point time) noexcept { rest_end_ = time; }
    // Replaces these options for later requests. It cannot add or remove a proxy.
    void set_secrets(std::optional<std::string> key_password, std::optional<std::string> proxy);

private:
    // What is known about the servers of one scheme.
    struct scheme_state {
        bool uses_plain_connections = false;
        std::string strict_authority = {};  // the one server whose plain connections may keep headers or have TLS
    };

    void run();
    void wait_and_act(std::unique_lock<std::mutex>& state);
    void note_activity();
    void tick(clock::time_point now);
    void rest();
    void run_guarded(const std::function<void()>& work) const;
    void run_curl_timers();
    bool has_posted_work();
    bool is_poll_outdated() const noexcept;
    bool retry_with_ca_directory(transfer& failed);
    void run_posted();
    void finish_ended();
    void expire(clock::time_point now);
    void finish(transfer& one, CURLcode result);
    void choose_version(transfer& ended, CURLcode result);
    std::string_view choose_plain_authority(transfer& one) const;
    void judge_server(const transfer& ended);
    void start_with_curl(transfer& one, bool opens_plain_connection);
    bool continue_on_plain_connection(transfer& one);
    void advance_plain_connection(int socket);
    void close_plain_connection(const plain_connection& one) noexcept;
    void detach(transfer& one, bool keeps_handle) noexcept;
    CURL* take_handle();
    void follow_certificates();
    void retire_handles() noexcept;
    static int watch_socket(CURL* handle, curl_socket_t socket, int what, void* self, void* unused) noexcept;
    static int set_timer(CURLM* multi, long milliseconds, void* self) noexcept;

    client_options options_;
    net::file_watch certificate_files_;
    std::string authorities_, certificate_;  // the content of ca_file and cert_file
    std::uint64_t generation_ = 0;           // of the options that a handle is created with
    sdk::broker::doorbell wake_;
    CURLM* multi_ = nullptr;
    std::vector<CURL*> idle_handles_;
    std::vector<transfer*> running_;
    scheme_state http_, https_;
    std::vector<std::unique_ptr<plain_connection>> plain_connections_;
    std::vector<pollfd> watched_;  // the doorbell, then libcurl's sockets
    std::vector<pollfd> polled_;   // those, then the plain connections
    clock::time_point curl_deadline_ = clock::time_point::max(), next_tick_, avoids_http2_until_;
    clock::time_point rest_end_;  // as the running on_tick has asked
    bool had_activity_ = false;   // since the previous tick
    bool is_resting_ = false;
    bool are_certificates_current_ = false;  // they were checked after the latest event or posted work had arrived
    bool is_stopping_ = false;
    bool is_inline_ = false;
    bool reuses_connections_ = false;  // as the latest transfer did
    bool needs_ca_directory_ = false;
    std::mutex state_mutex_;                  // guards the members above; the client's thread holds it except in poll()
    std::atomic<bool> admits_inline_{false};  // never set while a callback runs, so no thread locks state_mutex_ twice
    std::mutex mutex_;                        // guards posted_
    std::vector<std::function<void()>> posted_;
    std::thread thread_;
};

}  // namespace mqb::http_client
