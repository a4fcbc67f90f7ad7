#include "http_client/client.hpp"

#include <mqb/sdk/thread.hpp>

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <sstream>

namespace mqb::http_client {

namespace {

// libcurl keeps an HTTP/2 connection after a timeout, and TCP would take a quarter of an hour to give up on a peer that has vanished.
int set_up_socket(void* options, curl_socket_t socket, curlsocktype /*purpose*/) {
    ::fcntl(socket, F_SETFD, FD_CLOEXEC);
    const auto limit_ms = std::max(60'000U, static_cast<unsigned>(static_cast<const client_options*>(options)->tcp_keepalive.count()));
    ::setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &limit_ms, sizeof limit_ms);
    return CURL_SOCKOPT_OK;
}

long whole_seconds(std::chrono::milliseconds time) { return std::chrono::ceil<std::chrono::seconds>(time).count(); }

constexpr std::chrono::milliseconds client_tick_interval{100};

bool may_use_proxy(const client_options& options, std::initializer_list<const char*> variables) {
    if (options.proxy) return !options.proxy->empty();
    return std::ranges::any_of(variables, [](const char* name) { return std::getenv(name) != nullptr; });
}

// Keeps the previous content if the file is missing or empty, as it can be while it is being replaced.
void read_certificates(const std::optional<std::string>& path, std::string& content) {
    struct stat status {};
    constexpr off_t max_bytes = 4 << 20;
    if (!path || ::stat(path->c_str(), &status) != 0 || status.st_size == 0 || status.st_size > max_bytes) return;
    const std::ifstream file(*path, std::ios::binary);
    std::ostringstream text;
    if (text << file.rdbuf()) content = text.str();
}

// libcurl reuses a connection, a TLS session or a trust store for the same file name, but not for different content.
void set_certificates(CURL* handle, CURLoption content_option, std::string& content, CURLoption file_option) {
    if (content.empty()) return;
    curl_blob blob{content.data(), content.size(), CURL_BLOB_COPY};
    if (curl_easy_setopt(handle, content_option, &blob) == CURLE_OK) curl_easy_setopt(handle, file_option, nullptr);
}

}  // namespace

client::client(client_options options) : options_(std::move(options)), watched_{{wake_.descriptor(), POLLIN, 0}} {
    http_.uses_plain_connections = !may_use_proxy(options_, {"http_proxy", "all_proxy", "ALL_PROXY"});
    https_.uses_plain_connections = !may_use_proxy(options_, {"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"});
    if (options_.ca_file) certificate_files_.add(*options_.ca_file);
    if (options_.cert_file) certificate_files_.add(*options_.cert_file);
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
    while (!running_.empty()) detach(*running_.back(), false);
    plain_connections_.clear();
}

// The doorbell rings under the lock, because the posted work may lead to the client's destruction.
void client::post(std::function<void()> work) {
    const std::lock_guard lock(mutex_);
    posted_.push_back(std::move(work));
    if (posted_.size() == 1) wake_.ring();
}

bool client::has_posted_work() {
    const std::lock_guard lock(mutex_);
    return !posted_.empty();
}

bool client::try_inline(const std::function<void()>& work) {
    if (!admits_inline_.exchange(false)) return false;
    std::unique_lock state(state_mutex_, std::try_to_lock);
    if (!state || !running_.empty() || has_posted_work()) return false;
    admits_inline_ = false;  // the client's thread may have set it again
    const clock::time_point planned_tick = next_tick_;
    is_inline_ = true;
    note_activity();
    run_guarded(work);
    if (clock::now() >= curl_deadline_) run_curl_timers();
    is_inline_ = false;
    const bool must_wake = next_tick_ != planned_tick || is_poll_outdated();
    state.unlock();
    if (must_wake) wake_.ring();
    return true;
}

// An idle client polls only its plain connections, and only for input.
bool client::is_poll_outdated() const noexcept {
    return std::ranges::any_of(running_, [](const transfer* started) {
        return started->connection_ == nullptr || started->connection_->wanted_events().events != POLLIN;
    });
}

// Empty if libcurl must run the transfer, which may then become a trial of the server.
std::string_view client::choose_plain_authority(transfer& one) const {
    const bool has_tls = plain_connection::needs_tls(one.request);
    const scheme_state& scheme = has_tls ? https_ : http_;
    const std::string_view authority = scheme.uses_plain_connections ? plain_connection::authority_if_suitable(one.request) : "";
    const bool needs_trial = has_tls || one.request.keeps_headers;
    if (authority.empty() || !needs_trial || authority == scheme.strict_authority) return authority;
    // A server that offers HTTP/2 keeps it, so a trial must give it the choice.
    if (scheme.strict_authority.empty() && clock::now() >= avoids_http2_until_) one.trial_head_.emplace();
    return {};
}

// libcurl is more lenient than Beast, so one response that Beast refuses ends the use of plain connections.
void client::judge_server(const transfer& ended) {
    const fault failure = ended.response.failure;
    const bool has_tls = plain_connection::needs_tls(ended.request);
    scheme_state& scheme = has_tls ? https_ : http_;
    // The server may have been replaced by one that needs HTTP/2.
    if (has_tls && ended.opens_plain_connection_ && ended.response.status == 0) scheme.strict_authority.clear();
    if (ended.connection_ != nullptr && failure == fault::interrupted && ended.connection_->needs_leniency())
        scheme.uses_plain_connections = false;
    if (ended.trial_head_ && failure == fault::none) {
        scheme.strict_authority = plain_connection::authority_if_suitable(ended.request);
        if (!plain_connection::is_strict(*ended.trial_head_)) scheme.uses_plain_connections = false;
    }
}

void client::start(transfer& one) {
    one.reset();
    had_activity_ = true;
    follow_certificates();
    const bool has_tls = plain_connection::needs_tls(one.request);
    const std::string_view authority = choose_plain_authority(one);
    const auto idle = std::ranges::find_if(plain_connections_,
                                           [&](const auto& each) { return each->is_idle_for(authority) && each->has_tls() == has_tls; });
    if (idle == plain_connections_.end()) {
        start_with_curl(one, !authority.empty());
    } else {
        one.opens_plain_connection_ = false;
        one.avoids_http2_ = false;
        one.handle_generation_ = generation_;
        (*idle)->begin(one);
        one.connection_ = idle->get();
    }
    one.position_ = running_.size();
    running_.push_back(&one);
}

void client::start_with_curl(transfer& one, bool opens_plain_connection) {
    one.opens_plain_connection_ = opens_plain_connection;
    follow_certificates();
    one.handle_generation_ = generation_;
    one.avoids_http2_ = (opens_plain_connection && plain_connection::needs_tls(one.request)) || clock::now() < avoids_http2_until_;
    one.lacks_ca_directory_ = !options_.ca_file && !needs_ca_directory_;
    one.begin(take_handle());
    if (curl_multi_add_handle(multi_, one.handle_) != CURLM_OK) one.deadline_ = {};
}

bool client::continue_on_plain_connection(transfer& one) {
    curl_socket_t connected = CURL_SOCKET_BAD;
    curl_easy_getinfo(one.handle_, CURLINFO_ACTIVESOCKET, &connected);
    if (connected == CURL_SOCKET_BAD) return false;
    const bool has_tls = plain_connection::needs_tls(one.request);
    sdk::unique_fd socket(has_tls ? -1 : ::fcntl(connected, F_DUPFD_CLOEXEC, 0));
    if (!has_tls && !socket) return false;
    const std::string_view authority = plain_connection::authority_if_suitable(one.request);
    plain_connection::tls_handle handle(std::exchange(one.handle_, nullptr), {multi_});
    if (has_tls)
        plain_connections_.push_back(std::make_unique<plain_connection>(std::move(handle), connected, authority));
    else
        plain_connections_.push_back(std::make_unique<plain_connection>(std::move(socket), authority));
    one.connection_ = plain_connections_.back().get();
    one.connection_->begin(one);
    return true;
}

// The connection is looked up, because an earlier callback may have closed it.
void client::advance_plain_connection(int socket) {
    using progress = plain_connection::progress;
    const auto found = std::ranges::find(plain_connections_, socket, [](const auto& each) { return each->wanted_events().fd; });
    if (found == plain_connections_.end()) return;
    plain_connection& connection = **found;
    transfer* const user = connection.user();
    if (user == nullptr) return close_plain_connection(connection);
    const progress state = connection.advance();
    if (state == progress::waiting) return;
    if (state == progress::stale || state == progress::dropped) {
        if (state == progress::dropped) user->was_sent_earlier_ = true;
        start_with_curl(*user, true);
        user->connection_ = nullptr;
        return close_plain_connection(connection);
    }
    const bool has_old_certificates = connection.has_tls() && user->handle_generation_ != generation_;
    if (state == progress::reusable && !has_old_certificates) connection.end();
    finish(*user, CURLE_OK);
}

void client::close_plain_connection(const plain_connection& one) noexcept {
    std::erase_if(plain_connections_, [&](const auto& each) { return each.get() == &one; });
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
    ::pthread_setname_np(::pthread_self(), "mqb-http-client");
    std::unique_lock state(state_mutex_);
    while (!is_stopping_) {
        try {
            wait_and_act(state);
        } catch (const std::exception& error) { options_.on_exception(error.what()); }
    }
}

void client::wait_and_act(std::unique_lock<std::mutex>& state) {
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(std::min(curl_deadline_, next_tick_) - clock::now());
    polled_ = watched_;
    const std::size_t first_plain = polled_.size();
    for (const auto& connection : plain_connections_) polled_.push_back(connection->wanted_events());
    admits_inline_ = reuses_connections_ && running_.empty();
    state.unlock();
    const int ready = ::poll(polled_.data(), polled_.size(), static_cast<int>(std::max<std::int64_t>(wait.count(), 0)));
    state.lock();
    admits_inline_ = false;
    are_certificates_current_ = false;
    if (ready != 0 || is_resting_) note_activity();
    for (const pollfd& one : std::span(polled_).subspan(first_plain))
        if (one.revents != 0) advance_plain_connection(one.fd);
    int unused = 0;
    for (const pollfd& one : std::span(polled_).subspan(1, first_plain - 1)) {
        const int events = ((one.revents & (POLLIN | POLLHUP | POLLERR)) != 0 ? CURL_CSELECT_IN : 0) |
                           ((one.revents & POLLOUT) != 0 ? CURL_CSELECT_OUT : 0);
        if (one.revents != 0) curl_multi_socket_action(multi_, one.fd, events, &unused);
    }
    finish_ended();
    if (polled_.front().revents != 0) run_posted();
    if (is_stopping_) return;
    const clock::time_point now = clock::now();
    if (now >= curl_deadline_) {
        run_curl_timers();
        finish_ended();
    }
    if (now >= next_tick_) tick(now);
}

void client::note_activity() {
    had_activity_ = true;
    are_certificates_current_ = false;
    if (!std::exchange(is_resting_, false)) return;
    tick_at(clock::now() + client_tick_interval);
    run_guarded(options_.on_wake);
}

void client::tick(clock::time_point now) {
    const clock::time_point regular_tick = now + client_tick_interval;
    next_tick_ = regular_tick;
    expire(now);
    rest_end_ = options_.on_tick ? now : clock::time_point::max();
    if (options_.on_tick) options_.on_tick(now);
    const bool is_quiet = !std::exchange(had_activity_, false) && next_tick_ == regular_tick;
    if (is_quiet && rest_end_ > regular_tick) rest();
}

// Postpones the tick until the first time limit. One handle stays, for its TLS session.
void client::rest() {
    clock::time_point end = std::min(rest_end_, next_tick_ + std::chrono::hours(1));
    for (const transfer* running : running_)
        if (!running->is_paused_) end = std::min(end, running->deadline_);
    for (const auto& connection : plain_connections_)
        if (connection->user() == nullptr) end = std::min(end, connection->idle_since() + options_.pool_idle_timeout);
    next_tick_ = std::max(next_tick_, end);
    is_resting_ = true;
    while (idle_handles_.size() > 1) {
        curl_easy_cleanup(idle_handles_.back());
        idle_handles_.pop_back();
    }
}

void client::run_posted() {
    std::vector<std::function<void()>> work;
    wake_.reset();
    {
        const std::lock_guard lock(mutex_);
        work.swap(posted_);
    }
    note_activity();
    for (const auto& one : work) run_guarded(one);
}

void client::run_guarded(const std::function<void()>& work) const {
    try {
        work();
    } catch (const std::exception& error) { options_.on_exception(error.what()); }
}

void client::run_curl_timers() {
    int unused = 0;
    curl_deadline_ = clock::time_point::max();
    curl_multi_socket_action(multi_, CURL_SOCKET_TIMEOUT, 0, &unused);
}

// libcurl shares the system's CA bundle between connections only if it has no CA directory, and otherwise parses a copy for each one.
// The directory usually repeats the bundle, so it is added only after a certificate has failed without it.
bool client::retry_with_ca_directory(transfer& failed) {
    if (!failed.lacks_ca_directory_) return false;
    if (!std::exchange(needs_ca_directory_, true)) retire_handles();
    CURL* const handle = failed.handle_;
    failed.was_sent_earlier_ = failed.may_have_been_sent();
    start_with_curl(failed, false);
    curl_multi_remove_handle(multi_, handle);
    curl_easy_cleanup(handle);
    return true;
}

void client::finish_ended() {
    int left = 0;
    while (const CURLMsg* const message = curl_multi_info_read(multi_, &left)) {
        void* one = nullptr;
        curl_easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &one);
        transfer& ended = *static_cast<transfer*>(one);
        if (message->data.result == CURLE_PEER_FAILED_VERIFICATION && retry_with_ca_directory(ended)) continue;
        if (message->data.result != CURLE_OK || !ended.opens_plain_connection_)
            finish(ended, message->data.result);
        else if (!continue_on_plain_connection(ended))
            finish(ended, CURLE_COULDNT_CONNECT);
    }
}

// The list is searched again each time, because on_done may start and cancel transfers.
void client::expire(clock::time_point now) {
    std::erase_if(plain_connections_,
                  [&](const auto& one) { return one->user() == nullptr && now - one->idle_since() > options_.pool_idle_timeout; });
    const auto is_late = [now](const transfer* one) { return !one->is_paused_ && one->deadline_ <= now; };
    for (auto late = std::ranges::find_if(running_, is_late); late != running_.end(); late = std::ranges::find_if(running_, is_late))
        finish(**late, CURLE_OPERATION_TIMEDOUT);
}

// libcurl drops an early response if the server resets the HTTP/2 stream directly after it. Over HTTP/1.1, the caller's next attempt
// gets the status. If that attempt fails too, the server may speak only HTTP/2.
void client::choose_version(transfer& ended, CURLcode result) {
    response& outcome = ended.response;
    const bool is_fallback = ended.avoids_http2_ && !ended.request.is_stream;
    if (is_fallback && (outcome.status == 426 || outcome.status == 505)) {
        outcome = {};  // the status concerns the client's choice, and must not reject the request
        outcome.failure = fault::interrupted;
        outcome.error = "the server requires HTTP/2";
    }
    if (outcome.status != 0) return;
    if (result == CURLE_HTTP2_STREAM || result == CURLE_HTTP2)
        avoids_http2_until_ = clock::now() + std::chrono::minutes(5);
    else if (is_fallback)
        avoids_http2_until_ = {};
}

void client::finish(transfer& one, CURLcode result) {
    one.end(result);
    reuses_connections_ = result == CURLE_OK && one.suggests_reuse();
    choose_version(one, result);
    judge_server(one);
    detach(one, result == CURLE_OK && !one.request.only_connects);
    one.on_done();
}

void client::detach(transfer& one, bool keeps_handle) noexcept {
    if (const plain_connection* const connection = std::exchange(one.connection_, nullptr)) {
        if (connection->user() != nullptr) close_plain_connection(*connection);
    } else {
        CURL* const handle = std::exchange(one.handle_, nullptr);
        curl_multi_remove_handle(multi_, handle);
        if (keeps_handle && one.handle_generation_ == generation_)
            idle_handles_.push_back(handle);
        else
            curl_easy_cleanup(handle);
    }
    running_.back()->position_ = one.position_;
    running_[one.position_] = running_.back();
    running_.pop_back();
}

void client::set_secrets(std::optional<std::string> key_password, std::optional<std::string> proxy) {
    options_.key_password = std::move(key_password);
    options_.proxy = std::move(proxy);
    retire_handles();
}

void client::follow_certificates() {
    if (std::exchange(are_certificates_current_, true) || !certificate_files_.poll()) return;
    read_certificates(options_.ca_file, authorities_);
    read_certificates(options_.cert_file, certificate_);
    retire_handles();
}

void client::retire_handles() noexcept {
    ++generation_;
    for (CURL* handle : idle_handles_) curl_easy_cleanup(handle);
    idle_handles_.clear();
    std::erase_if(plain_connections_, [](const auto& connection) { return connection->has_tls() && connection->user() == nullptr; });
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
    curl_easy_setopt(handle, CURLOPT_SOCKOPTFUNCTION, set_up_socket);
    curl_easy_setopt(handle, CURLOPT_SOCKOPTDATA, &options_);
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
    curl_easy_setopt(handle, CURLOPT_CA_CACHE_TIMEOUT, 60L);
    if (options_.ca_file || !needs_ca_directory_) curl_easy_setopt(handle, CURLOPT_CAPATH, nullptr);
    set_text(CURLOPT_CAINFO, options_.ca_file);
    set_text(CURLOPT_SSLCERT, options_.cert_file);
    set_certificates(handle, CURLOPT_CAINFO_BLOB, authorities_, CURLOPT_CAINFO);
    set_certificates(handle, CURLOPT_SSLCERT_BLOB, certificate_, CURLOPT_SSLCERT);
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
