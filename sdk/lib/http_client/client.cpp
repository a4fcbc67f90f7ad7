#include "http_client/client.hpp"

#include <mqb/sdk/thread.hpp>

#include <fcntl.h>

#include <algorithm>

namespace mqb::http_client {

namespace {

int close_on_exec(void* /*unused*/, curl_socket_t socket, curlsocktype /*purpose*/) {
    ::fcntl(socket, F_SETFD, FD_CLOEXEC);
    return CURL_SOCKOPT_OK;
}

long whole_seconds(std::chrono::milliseconds time) { return std::chrono::ceil<std::chrono::seconds>(time).count(); }

}  // namespace

client::client(client_options options) : options_(std::move(options)), watched_{{wake_.descriptor(), POLLIN, 0}} {
    static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
    if (initialized == CURLE_OK) multi_ = curl_multi_init();
    if (multi_ == nullptr) throw sdk::retry_later("cannot initialize libcurl");
    curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, watch_socket);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, set_timer);
    curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, options_.max_idle_connections);
}

client::~client() {
    close();
    for (CURL* handle : idle_handles_) curl_easy_cleanup(handle);
    curl_multi_cleanup(multi_);
}

void client::open() {
    if (!thread_.joinable()) thread_ = sdk::start_thread([this] { run(); });
}

void client::close() {
    if (!thread_.joinable()) return;
    post([this] { is_stopping_ = true; });
    thread_.join();
    is_stopping_ = false;
    while (!running_.empty()) curl_easy_cleanup(detach(*running_.back()));
}

// The doorbell rings under the lock, because the posted work may lead to the client's destruction.
void client::post(std::function<void()> work) {
    const std::lock_guard lock(mutex_);
    posted_.push_back(std::move(work));
    if (posted_.size() == 1) wake_.ring();
}

void client::start(transfer& one) {
    one.begin(take_handle());
    one.position_ = running_.size();
    running_.push_back(&one);
    if (curl_multi_add_handle(multi_, one.handle_) != CURLM_OK) one.deadline_ = {};
}

void client::cancel(transfer& one) {
    if (!one.is_running()) return;
    one.response.failure = fault::cancelled;
    one.response.error = "the request was cancelled";
    finish(one, CURLE_ABORTED_BY_CALLBACK);
}

void client::resume(transfer& one) {
    if (!one.is_running() || !std::exchange(one.is_paused_, false)) return;
    one.restart_limits();
    if (const CURLcode result = curl_easy_pause(one.handle_, CURLPAUSE_CONT); result != CURLE_OK) finish(one, result);
}

void client::run() {
    while (!is_stopping_) {
        try {
            wait_and_act();
        } catch (const std::exception& error) { options_.on_exception(error.what()); }
    }
}

void client::wait_and_act() {
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(std::min(curl_deadline_, next_tick_) - clock::now());
    ::poll(watched_.data(), watched_.size(), static_cast<int>(std::max<std::int64_t>(wait.count(), 0)));
    ready_.clear();
    std::ranges::copy_if(watched_, std::back_inserter(ready_), [](const pollfd& one) { return one.revents != 0; });
    int unused = 0;
    for (const pollfd& one : ready_) {
        const int events = ((one.revents & (POLLIN | POLLHUP | POLLERR)) != 0 ? CURL_CSELECT_IN : 0) |
                           ((one.revents & POLLOUT) != 0 ? CURL_CSELECT_OUT : 0);
        if (one.fd != wake_.descriptor()) curl_multi_socket_action(multi_, one.fd, events, &unused);
    }
    finish_ended();
    if (watched_.front().revents != 0) run_posted();
    if (is_stopping_) return;
    const clock::time_point now = clock::now();
    if (now >= curl_deadline_) {
        curl_deadline_ = clock::time_point::max();
        curl_multi_socket_action(multi_, CURL_SOCKET_TIMEOUT, 0, &unused);
        finish_ended();
    }
    if (now >= next_tick_) {
        next_tick_ = now + std::chrono::milliseconds(100);
        expire(now);
        options_.on_tick(now);
    }
}

void client::run_posted() {
    std::vector<std::function<void()>> work;
    wake_.reset();
    {
        const std::lock_guard lock(mutex_);
        work.swap(posted_);
    }
    for (const auto& one : work) {
        try {
            one();
        } catch (const std::exception& error) { options_.on_exception(error.what()); }
    }
}

void client::finish_ended() {
    int left = 0;
    while (const CURLMsg* const message = curl_multi_info_read(multi_, &left)) {
        void* one = nullptr;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &one);
        finish(*static_cast<transfer*>(one), message->data.result);
    }
}

// The list is searched again each time, because on_done may start and cancel transfers.
void client::expire(clock::time_point now) {
    const auto is_late = [now](const transfer* one) { return !one->is_paused_ && one->deadline_ <= now; };
    for (auto late = std::ranges::find_if(running_, is_late); late != running_.end(); late = std::ranges::find_if(running_, is_late))
        finish(**late, CURLE_OPERATION_TIMEDOUT);
}

void client::finish(transfer& one, CURLcode result) {
    one.end(result);
    CURL* const handle = detach(one);
    if (result == CURLE_OK && !one.request.only_connects)
        idle_handles_.push_back(handle);
    else
        curl_easy_cleanup(handle);
    one.on_done();
}

CURL* client::detach(transfer& one) noexcept {
    CURL* const handle = std::exchange(one.handle_, nullptr);
    curl_multi_remove_handle(multi_, handle);
    running_.back()->position_ = one.position_;
    running_[one.position_] = running_.back();
    running_.pop_back();
    return handle;
}

CURL* client::take_handle() {
    if (!idle_handles_.empty()) {
        CURL* const handle = idle_handles_.back();
        idle_handles_.pop_back();
        return handle;
    }
    CURL* const handle = curl_easy_init();
    if (handle == nullptr) throw std::bad_alloc();
    const auto set_text = [handle](CURLoption option, const std::optional<std::string>& value) {
        if (value) curl_easy_setopt(handle, option, value->c_str());
    };
    curl_easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(handle, CURLOPT_QUICK_EXIT, 1L);  // a cancelled transfer does not wait for its name lookup
    curl_easy_setopt(handle, CURLOPT_SOCKOPTFUNCTION, close_on_exec);
    curl_easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_easy_setopt(handle, CURLOPT_USERAGENT, "mqbridge");
    curl_easy_setopt(handle, CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
    curl_easy_setopt(handle, CURLOPT_CONNECTTIMEOUT_MS, static_cast<long>(options_.connect_timeout.count()));
    curl_easy_setopt(handle, CURLOPT_TCP_KEEPALIVE, options_.tcp_keepalive.count() > 0 ? 1L : 0L);
    curl_easy_setopt(handle, CURLOPT_TCP_KEEPIDLE, whole_seconds(options_.tcp_keepalive));
    curl_easy_setopt(handle, CURLOPT_MAXAGE_CONN, whole_seconds(options_.pool_idle_timeout));
    curl_easy_setopt(handle, CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, options_.verifies_server ? 1L : 0L);
    curl_easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, options_.verifies_server ? 2L : 0L);
    if (options_.ca_file) curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);
    set_text(CURLOPT_CAINFO, options_.ca_file);
    set_text(CURLOPT_SSLCERT, options_.cert_file);
    set_text(CURLOPT_SSLKEY, options_.key_file);
    set_text(CURLOPT_KEYPASSWD, options_.key_password.value_or(""));
    set_text(CURLOPT_PROXY, options_.proxy);
    set_text(CURLOPT_NOPROXY, options_.no_proxy);
    return handle;
}

int client::watch_socket(CURL* /*handle*/, curl_socket_t socket, int what, void* self, void* /*unused*/) noexcept {
    std::vector<pollfd>& watched = static_cast<client*>(self)->watched_;
    std::erase_if(watched, [socket](const pollfd& one) { return one.fd == socket; });
    const int events = ((what & CURL_POLL_IN) != 0 ? POLLIN : 0) | ((what & CURL_POLL_OUT) != 0 ? POLLOUT : 0);
    if (events != 0) watched.push_back({socket, static_cast<short>(events), 0});
    return 0;
}

int client::set_timer(CURLM* /*multi*/, long milliseconds, void* self) noexcept {
    static_cast<client*>(self)->curl_deadline_ =
        milliseconds < 0 ? clock::time_point::max() : clock::now() + std::chrono::milliseconds(milliseconds);
    return 0;
}

}  // namespace mqb::http_client
