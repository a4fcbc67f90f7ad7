#include "pooled_connection.hpp"

#include <mysql.h>

namespace mqb::sqlx {

namespace {

// A server sends nothing to an idle session, unless it ends it.
bool has_session_ended(const connection& database) {
    MYSQL* const handle = database.mariadb_handle();
    pollfd descriptor{handle != nullptr ? static_cast<int>(mysql_get_socket(handle)) : database.watched().fd, POLLIN, 0};
    return descriptor.fd < 0 || ::poll(&descriptor, 1, 0) != 0;
}

}  // namespace

std::vector<std::string_view> pooled_connection::open(const server_settings& settings) {
    created_tables.clear();
    server_ = settings;
    try_servers(settings, [&](const std::string& url) {
        server_.url = url;
        set_pool(session_pool::of(server_, pool_size_));
        acquire();
    });
    return lease_.session()->durability_remedies;
}

void pooled_connection::set_pool(std::shared_ptr<session_pool> pool) noexcept {
    const std::lock_guard lock(pool_mutex_);
    pool_.swap(pool);
}

void pooled_connection::release() noexcept {
    if (lease_.session() != nullptr) pool_->release(lease_, state_);
}

void pooled_connection::close() noexcept {
    note_changed_session();
    release();
    set_pool(nullptr);
}

void pooled_connection::cancel_wait() noexcept {
    const std::lock_guard lock(pool_mutex_);
    if (pool_) pool_->cancel_wait(lease_);
}

void pooled_connection::interrupt() noexcept {
    cancel_wait();
    const std::lock_guard lock(pool_mutex_);
    if (pool_) pool_->interrupt(lease_);
}

void pooled_connection::acquire() {
    report_stalled(pool_->acquire(lease_));
    state_ = session_state::reusable;
    pooled_session& session = *lease_.session();
    if (session.database && has_session_ended(*session.database)) session.database.reset();
    if (!session.database) connect(session);
    money = session.database->money;
    max_statement_bytes_ = session.database->max_statement_bytes();
}

void pooled_connection::connect(pooled_session& session) {
    try {
        session.schema_epoch = pool_->schema_epoch();
        session.database = connect_to(server_, access::write, session.cancellation);
        session.durability_remedies = language.request_durable_commits(*session.database, false);
        if (!server_.portable_values) language.use_server_interval_style(*session.database);
    } catch (const sdk::failure& error) {
        pool_->report_failed_connection(error);
        pool_->release(lease_, session_state::changed);
        throw;
    }
}

void pooled_connection::report_stalled(std::size_t leases) {
    if (leases == 0) return;
    host_.count("pool_connections_replaced", static_cast<std::int64_t>(leases));
    if (std::exchange(has_reported_stall_, true)) return;
    host_.info("opens a connection beyond pool_size (", pool_size_, "), because other outputs wait for a lock or a slow statement");
}

// A refused login must not stop the route. The output opens again, and then reads a rotated secret or tries the next server.
connection& pooled_connection::borrowed() {
    try {
        if (lease_.session() == nullptr) acquire();
    } catch (const sdk::failure& error) { throw sdk::disconnected(error.what()); }
    pool_->note_call(lease_);
    pooled_session& session = *lease_.session();
    const std::uint64_t epoch = pool_->schema_epoch();
    if (session.schema_epoch != epoch) session.database->forget_statements();
    session.schema_epoch = epoch;
    return *session.database;
}

void pooled_connection::call(connection& database, const std::function<void(connection&)>& work) {
    try {
        work(database);
    } catch (const sql_error& error) {
        if (error.answer == sdk::status::disconnected && !error.is_outdated) state_ = session_state::lost;
        throw;
    }
}

void pooled_connection::query(const statement& what, const row_visitor& each) {
    call(borrowed(), [&](connection& database) { database.query(what, each); });
}

void pooled_connection::check_statement(const std::string& text) {
    call(borrowed(), [&](connection& database) { database.check_statement(text); });
}

void pooled_connection::execute(const std::string& text) {
    call(borrowed(), [&](connection& database) { database.execute(text); });
    if (text.starts_with("SET ")) note_changed_session();
}

void pooled_connection::set_parameter(std::string_view name, std::string_view setting) {
    call(borrowed(), [&](connection& database) { database.set_parameter(name, setting); });
    note_changed_session();
}

void pooled_connection::use_server_sql_mode() {
    call(borrowed(), &connection::use_server_sql_mode);
    note_changed_session();
}

std::optional<table_description> pooled_connection::describe(std::string_view name) {
    std::optional<table_description> table;
    call(borrowed(), [&](connection& database) { table = database.describe(name); });
    if (table) pool_->note_table(*table);
    return table;
}

void pooled_connection::submit(std::span<const statement> all) {
    call(borrowed(), [&](connection& database) { database.submit(all); });
}

// Polling for a result is no progress, so this does not renew the lease.
bool pooled_connection::finish(bool waits) {
    bool is_finished = true;
    if (lease_.session() != nullptr) call(*lease_.session()->database, [&](connection& database) { is_finished = database.finish(waits); });
    return is_finished;
}

pollfd pooled_connection::watched() const noexcept {
    return lease_.session() != nullptr ? lease_.session()->database->watched() : connection::watched();
}

st_mysql* pooled_connection::mariadb_handle() const noexcept {
    return lease_.session() != nullptr ? lease_.session()->database->mariadb_handle() : nullptr;
}

}  // namespace mqb::sqlx
