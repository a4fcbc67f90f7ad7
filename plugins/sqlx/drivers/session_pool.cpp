#include "session_pool.hpp"

#include <map>

namespace mqb::sqlx {

namespace {

auto pool_key(const server_settings& server, std::size_t size) {
    const broker::tls_settings& tls = server.tls;
    const std::vector<std::optional<std::string>> texts{server.url,    server.username, server.password,  tls.ca_file,
                                                        tls.cert_file, tls.key_file,    tls.cert_password};
    const std::array<int, 6> settings{tls.required,           tls.accept_invalid_certs,  server.bits == bit_format::number,
                                      server.portable_values, server.connect_timeout_ms, server.query_timeout_ms};
    return std::tuple(texts, settings, size);
}

}  // namespace

std::shared_ptr<session_pool> session_pool::of(const server_settings& server, std::size_t size) {
    static std::mutex mutex;
    static std::map<decltype(pool_key(server, size)), std::weak_ptr<session_pool>> pools;
    const std::lock_guard lock(mutex);
    std::erase_if(pools, [](const auto& known) { return known.second.expired(); });
    std::weak_ptr<session_pool>& entry = pools[pool_key(server, size)];
    std::shared_ptr<session_pool> pool = entry.lock();
    if (!pool) pool = std::make_shared<session_pool>(size);
    entry = pool;
    return pool;
}

std::size_t session_pool::acquire(lease& request) {
    constexpr std::chrono::milliseconds stall_check_interval{250};
    std::unique_lock lock(mutex_);
    request.failure_.reset();
    const auto place = waiting_.insert(waiting_.end(), &request);
    std::size_t stalled = 0;
    while (!request.failure_) {
        if (place != waiting_.begin()) {
            request.wakeup_.wait(lock);
            continue;
        }
        if (active_.size() >= size_) stalled += exclude_stalled();
        if (active_.size() < size_) break;
        request.wakeup_.wait_for(lock, stall_check_interval);
    }
    waiting_.erase(place);
    wake_first();
    if (request.failure_) throw sdk::failure(*request.failure_);
    request.session_ = idle_.empty() ? std::make_unique<pooled_session>() : take_idle(request);
    request.session_->last_holder = &request;
    request.session_->cancellation.begin_call();
    request.is_connecting_ = true;
    request.last_call_ = broker::clock::now();
    active_.push_back(&request);
    return stalled;
}

// While some leases make progress, the server may only be busy, and more sessions would slow it further.
std::size_t session_pool::exclude_stalled() {
    static constexpr std::chrono::seconds patience_with_all{2};
    static constexpr std::chrono::seconds patience_with_one{10};
    const auto now = broker::clock::now();
    const bool are_all_stalled = std::ranges::all_of(
        active_, [&](const lease* held) { return !held->is_connecting_ && now - held->last_call_ >= patience_with_all; });
    return active_.remove_if([&](const lease* held) { return are_all_stalled || now - held->last_call_ >= patience_with_one; });
}

// The session that an output used last has its prepared statements.
std::unique_ptr<pooled_session> session_pool::take_idle(const lease& request) {
    auto chosen = std::ranges::find_if(idle_, [&](const auto& candidate) { return candidate->last_holder == &request; });
    if (chosen == idle_.end()) --chosen;
    std::unique_ptr<pooled_session> session = std::move(*chosen);
    idle_.erase(chosen);
    return session;
}

void session_pool::release(lease& held, session_state state) noexcept {
    if (state != session_state::reusable) held.session_->database.reset();  // before another holder replaces it
    std::vector<std::unique_ptr<pooled_session>> discarded;                 // closed after the mutex is free
    const std::lock_guard lock(mutex_);
    active_.remove(&held);
    if (state == session_state::lost) discarded.swap(idle_);
    const bool is_kept = state == session_state::reusable && idle_.size() + active_.size() < size_;
    (is_kept ? idle_ : discarded).push_back(std::move(held.session_));
    wake_first();
}

void session_pool::wake_first() noexcept {
    if (!waiting_.empty()) waiting_.front()->wakeup_.notify_one();
}

void session_pool::note_call(lease& held) {
    const std::lock_guard lock(mutex_);
    held.is_connecting_ = false;
    held.last_call_ = broker::clock::now();
}

void session_pool::report_failed_connection(const sdk::failure& error) {
    const std::lock_guard lock(mutex_);
    if (!idle_.empty() || !std::ranges::all_of(active_, &lease::is_connecting_)) return;
    for (lease* const request : waiting_) {
        request->failure_ = error;
        request->wakeup_.notify_one();
    }
}

void session_pool::interrupt(lease& target) noexcept {
    const std::lock_guard lock(mutex_);
    if (target.session_) target.session_->cancellation.interrupt();
}

void session_pool::cancel_wait(lease& target) noexcept {
    const std::lock_guard lock(mutex_);
    target.failure_ = sdk::disconnected("the wait for a connection of the pool was cancelled");
    target.wakeup_.notify_one();
}

void session_pool::note_table(const table_description& table) {
    constexpr std::size_t max_tables = 100'000;
    const std::lock_guard lock(mutex_);
    if (table_versions_.size() >= max_tables) {
        table_versions_.clear();
        has_forgotten_tables_ = true;
    }
    const auto [known, is_new] = table_versions_.try_emplace(table.sql_name, table.version);
    if (is_new ? has_forgotten_tables_ : known->second != table.version) ++schema_epoch_;
    known->second = table.version;
}

}  // namespace mqb::sqlx
