#include "connection.hpp"

#include <condition_variable>

namespace mqb::nats {

namespace {

using option_set = broker::owned<natsOptions, natsOptions_Destroy>;

// Core NATS does not wait for a reader: so much is kept for a slow route, first by us and then by the library.
constexpr std::size_t inbox_bytes = 4 << 20, bytes_of_each = 256;
constexpr int pending_messages = 100'000, pending_bytes = 64 << 20;

void set_option(natsStatus status) {
    if (status != NATS_OK) throw sdk::bad_config(reason(status));
}

void set_tls(natsOptions* to, const broker::tls_settings& tls) {
    set_option(natsOptions_SetSecure(to, true));
    set_option(natsOptions_SkipServerVerification(to, tls.accept_invalid_certs));
    if (tls.ca_file) set_option(natsOptions_LoadCATrustedCertificates(to, tls.ca_file->c_str()));
    if (tls.cert_file) set_option(natsOptions_LoadCertificatesChain(to, tls.cert_file->c_str(), tls.key_file->c_str()));
}

option_set options_of(const config& with) {
    with.check_files();
    natsOptions* to = nullptr;
    set_option(natsOptions_Create(&to));
    option_set made(to);
    std::deque<std::string> urls;
    std::vector<const char*> servers;
    for (const broker::url& one : with.servers()) servers.push_back(urls.emplace_back("nats://" + one.address()).c_str());
    set_option(natsOptions_SetServers(to, servers.data(), static_cast<int>(servers.size())));
    set_option(natsOptions_SetName(to, "mqbridge"));
    set_option(natsOptions_SetAllowReconnect(to, false));
    set_option(natsOptions_SetTimeout(to, with.connect_timeout_ms));
    set_option(natsOptions_SetWriteDeadline(to, with.connect_timeout_ms));
    set_option(natsOptions_SetPingInterval(to, 5000));  // a half-open connection is found in 15 s instead of 6 minutes
    // The default one prints; check() asks for what it would be told.
    set_option(natsOptions_SetErrorHandler(
        to, [](natsConnection*, natsSubscription*, natsStatus, void*) {}, nullptr));
    if (with.token)
        set_option(natsOptions_SetToken(to, with.token->c_str()));
    else if (with.username)
        set_option(natsOptions_SetUserInfo(to, with.username->c_str(), with.password.value_or("").c_str()));
    if (with.credentials_file) set_option(natsOptions_SetUserCredentialsFromFiles(to, with.credentials_file->c_str(), nullptr));
    if (with.nkey) set_option(natsOptions_SetNKeyFromSeed(to, with.nkey->c_str(), with.nkey_seed_file->c_str()));
    if (with.tls.is_on()) set_tls(to, with.tls);
    return made;
}

}  // namespace

std::string reason(natsStatus status) {
    natsStatus last = NATS_OK;
    const char* const text = nats_GetLastError(&last);
    if (!text || last != status) return natsStatus_GetText(status);
    const std::string_view all = text;  // "(file.c:12): what"
    return std::string(all.starts_with('(') && all.find("): ") != all.npos ? all.substr(all.find("): ") + 3) : all);
}

struct connection::inbox {
    broker::doorbell bell;
    std::mutex mutex;
    std::condition_variable changed;
    std::vector<message> all;
    std::size_t bytes = 0;
    bool is_closed = false, has_ended = false;
    std::shared_ptr<inbox> until_the_end;

    static void put(natsConnection*, natsSubscription*, natsMsg* one, void* raw) noexcept {
        inbox& self = *static_cast<inbox*>(raw);
        std::unique_lock lock(self.mutex);
        self.changed.wait(lock, [&] { return self.bytes < inbox_bytes || self.is_closed; });
        self.bytes += bytes_of_each + static_cast<std::size_t>(natsMsg_GetDataLength(one));
        self.all.emplace_back(one);
        const bool is_first = self.all.size() == 1;
        lock.unlock();
        if (is_first) self.bell.ring();
    }
    static void end(void* raw) noexcept {
        const std::shared_ptr<inbox> self = std::move(static_cast<inbox*>(raw)->until_the_end);
        std::lock_guard lock(self->mutex);
        self->has_ended = true;
        self->changed.notify_all();
        self->bell.ring();
    }
};

connection::connection(const config& with) : config_(with), inbox_(std::make_shared<inbox>()) {
    for (const broker::url& one : with.servers()) servers_ += (servers_.empty() ? "" : ",") + one.address();
    natsConnection* made = nullptr;
    const natsStatus status = natsConnection_Connect(&made, options_of(with).get());
    handle_.reset(made);
    if (status == NATS_OK) return;
    const bool is_final = status == NATS_CONNECTION_AUTH_FAILED || status == NATS_SSL_ERROR || status == NATS_SECURE_CONNECTION_REQUIRED ||
                          status == NATS_SECURE_CONNECTION_WANTED;
    throw sdk::failure(is_final ? sdk::status::bad_config : sdk::status::retry,
                       sdk::join("cannot connect to ", servers_, ": ", reason(status)));
}

connection::~connection() {
    natsConnection_Close(get());
    std::unique_lock lock(inbox_->mutex);
    inbox_->is_closed = true;
    inbox_->changed.notify_all();
    if (subscription_) inbox_->changed.wait_for(lock, std::chrono::seconds(1), [&] { return inbox_->has_ended; });
}

pollfd connection::watched() const noexcept { return {inbox_->bell.descriptor(), POLLIN, 0}; }

void connection::require(natsStatus status) {
    if (status == NATS_OK) return;
    check();
    throw sdk::disconnected(servers_, ": ", reason(status));
}

void connection::subscribe(const std::string& subject, const std::string& group) {
    natsSubscription* made = nullptr;
    inbox_->until_the_end = inbox_;
    const natsStatus status = group.empty()
                                  ? natsConnection_Subscribe(&made, get(), subject.c_str(), inbox::put, inbox_.get())
                                  : natsConnection_QueueSubscribe(&made, get(), subject.c_str(), group.c_str(), inbox::put, inbox_.get());
    if (!made) inbox_->until_the_end.reset();
    require(status);
    subscription_.reset(made);
    require(natsSubscription_SetOnCompleteCB(made, inbox::end, inbox_.get()));
    require(natsSubscription_SetPendingLimits(made, pending_messages, pending_bytes));
    round_trip();
}

void connection::unsubscribe() { require(natsSubscription_Drain(subscription_.get())); }

bool connection::has_ended() const {
    std::lock_guard lock(inbox_->mutex);
    return inbox_->has_ended && inbox_->all.empty();
}

void connection::check() {
    const char* text = nullptr;
    const natsStatus status = natsConnection_GetLastError(get(), &text);
    if (status == NATS_NOT_PERMITTED && denied_ != text) {
        const std::string why = text;
        if (!on_denied_reply || why.find("for Publish") == why.npos || why.find("\"$JS.") != why.npos)
            throw sdk::bad_config(servers_, ": ", why);
        on_denied_reply(denied_ = why);
    }
    if (natsConnection_Status(get()) != NATS_CONN_STATUS_CONNECTED)
        throw sdk::disconnected("the connection to ", servers_, " is lost: ", text && *text ? text : natsStatus_GetText(status));
}

void connection::collect(std::deque<message>& to) {
    inbox_->bell.reset();
    std::lock_guard lock(inbox_->mutex);
    std::ranges::move(inbox_->all, std::back_inserter(to));
    inbox_->all.clear();
    inbox_->bytes = 0;
    inbox_->changed.notify_all();
}

std::int64_t connection::take_dropped() {
    const std::int64_t before = dropped_;
    natsSubscription_GetDropped(subscription_.get(), &dropped_);
    return dropped_ - before;
}

void connection::publish(const char* subject, std::string_view body, const char* reply) {
    const int size = static_cast<int>(body.size());
    require(reply ? natsConnection_PublishRequest(get(), subject, reply, body.data(), size)
                  : natsConnection_Publish(get(), subject, body.data(), size));
}

void connection::publish(const message& one) {
    const natsStatus status = natsConnection_PublishMsg(get(), one.get());
    if (status == NATS_MAX_PAYLOAD)
        throw sdk::rejected(natsMsg_GetDataLength(one.get()), " bytes and the headers are more than max_payload of the server, ",
                            natsConnection_GetMaxPayload(get()));
    if (status == NATS_NO_SERVER_SUPPORT) throw sdk::bad_config(servers_, " takes no headers: that needs NATS 2.2");
    require(status);
}

void connection::round_trip() {
    require(natsConnection_FlushTimeout(get(), config_.connect_timeout_ms));
    check();
}

}  // namespace mqb::nats
