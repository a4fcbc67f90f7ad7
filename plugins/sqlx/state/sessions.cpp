#include "sessions.hpp"

#include "commands.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/secrets.hpp>

namespace mqb::sqlx::shared_state {

namespace {

// The server sends something to an idle session only when it ends it.
bool has_ended(const server_session& session) {
    pollfd ready = session.database->watched();
    return ::poll(&ready, 1, 0) != 0;
}

}  // namespace

void server_config::check(std::uint32_t /*side*/) const {
    check_server();
    if (!split_table_url(url).second.empty()) throw sdk::bad_config("url: must end with the database; use deployment to share one");
    if (deployment.empty() || deployment.size() > 128 || !std::ranges::all_of(deployment, base::is_unreserved))
        throw sdk::bad_config("deployment: must have 1 to 128 letters, digits, hyphens, dots or underscores");
}

server_session::server_session(server_config with) {
    broker::reread_secrets(with);
    try_servers(with,
                [&](const std::string& url) { database = std::make_unique<postgres>(with, url, postgres::role::writer, cancellation); });
    static_cast<void>(database->language.request_durable_commits(*database, false));
    bool has_table = false;
    database->simple_query(commands::probe(), [&](columns, values) { has_table = true; });
    try {
        if (!has_table) database->execute(commands::creation());
    } catch (const sql_error& error) { throw sdk::disconnected("cannot create the table mqb_state: ", error.what()); }
}

void sessions::use(const std::function<void(postgres&)>& work) {
    std::unique_ptr<server_session> session = borrow();
    try {
        if (!session || has_ended(*session)) session = std::make_unique<server_session>(config_);
        work(*session->database);
    } catch (...) {
        session.reset();
        give_back(nullptr);
        throw;
    }
    give_back(std::move(session));
}

std::unique_ptr<server_session> sessions::borrow() {
    std::unique_lock lock(mutex_);
    const auto turn = waiters_.insert(waiters_.end(), std::this_thread::get_id());
    const auto is_due = [&] { return turn == waiters_.begin() && borrowed_ < config_.pool_size; };
    const bool is_served = returned_.wait_for(lock, std::chrono::milliseconds(config_.query_timeout_ms), is_due);
    waiters_.erase(turn);
    returned_.notify_all();
    if (!is_served) throw sdk::disconnected("all ", config_.pool_size, " connections are waiting for the server");
    ++borrowed_;
    if (idle_.empty()) return nullptr;
    std::unique_ptr<server_session> session = std::move(idle_.back());
    idle_.pop_back();
    return session;
}

// After a failure, each idle session could cost another timeout.
void sessions::give_back(std::unique_ptr<server_session> session) {
    const std::lock_guard lock(mutex_);
    --borrowed_;
    returned_.notify_all();
    if (session)
        idle_.push_back(std::move(session));
    else
        idle_.clear();
}

}  // namespace mqb::sqlx::shared_state
