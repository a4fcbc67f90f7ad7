#include "postgres.hpp"

#include <openssl/x509.h>

namespace mqb::sqlx {

namespace {

std::string with_libpq_scheme(const std::string& url) { return "postgresql" + url.substr(url.find("://")); }

// Appendix A of the PostgreSQL manual.
sdk::status class_of_sqlstate(std::string_view code, std::string_view message) {
    const auto has_prefix = [&](std::initializer_list<std::string_view> prefixes) {
        return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return code.starts_with(prefix); });
    };
    if (has_prefix({"40", "55P03"})) return sdk::status::retry;
    // An exhausted sequence and exhausted transaction ids concern every row.
    if (code == "2200H" || (code == "54000" && message.starts_with("database is not accepting"))) return sdk::status::disconnected;
    if (has_prefix({"20", "21", "22", "23", "27", "2F", "38", "39", "44", "54", "P0"})) return sdk::status::rejected;
    if (code == "42501" && message.starts_with("new row violates")) return sdk::status::rejected;  // row-level security
    if (code == "0A000" && message.starts_with("cached plan")) return sdk::status::disconnected;   // the table was altered
    if (has_prefix({"0A", "28", "3D", "3F", "42", "55000"})) return sdk::status::bad_config;
    // A trigger can raise a code of its own. The classes that PostgreSQL uses for its state begin with 0, 2, 5, F or X.
    return code.empty() || has_prefix({"0", "2", "3", "5", "7", "F", "H", "X"}) ? sdk::status::disconnected : sdk::status::rejected;
}

// libpq reports no SQLSTATE for a failed connection.
bool needs_operator(std::string_view error) {
    for (const std::string_view text : {"authentication failed", "does not exist", "pg_hba.conf", "no password supplied", "invalid ",
                                        "does not support SSL", "private key", "must be superuser", "permission denied"})
        if (error.find(text) != std::string_view::npos) return true;
    return broker::is_certificate_error(error);
}

std::string_view error_field(const PGresult* error, int field) {
    const char* const text = PQresultErrorField(error, field);
    return text != nullptr ? text : "";
}

std::uint32_t oid_in(const std::string& text) { return broker::number_in<std::uint32_t>(text).value_or(0); }

}  // namespace

void check_postgres_url(const std::string& url) {
    char* error = nullptr;
    const broker::owned<PQconninfoOption, PQconninfoFree> parsed(PQconninfoParse(with_libpq_scheme(url).c_str(), &error));
    const broker::owned<char, PQfreemem> text(error);
    if (parsed) return;
    // Other errors of libpq quote the password.
    const bool names_parameter = error != nullptr && std::string_view(error).starts_with("invalid URI query parameter");
    throw sql_error(sdk::status::bad_config,
                    sdk::join("url: ", names_parameter ? error : "is not a valid PostgreSQL URL; percent-encode special characters"));
}

postgres::postgres(const server_settings& with, const std::string& url, role as, support::interrupter& cancellation)
    : connection(dialect::postgres), cancellation_(cancellation),
      timeout_(as == role::terminator ? with.connect_timeout_ms : with.query_timeout_ms), settings_(with), url_(url) {
    std::vector<const char*> keywords, settings;
    const auto set = [&](const char* keyword, const char* setting) { keywords.push_back(keyword), settings.push_back(setting); };
    const auto set_if = [&](const char* keyword, const std::optional<std::string>& setting) {
        if (setting) set(keyword, setting->c_str());
    };
    const std::string seconds = std::to_string((with.connect_timeout_ms + 999) / 1000), address = with_libpq_scheme(url);
    // The URL overrides what comes before it, and is overridden by what follows.
    set("connect_timeout", seconds.c_str());
    set("fallback_application_name", "mqbridge");
    if (as == role::writer) set("target_session_attrs", "read-write");
    set("dbname", address.c_str());
    set("client_encoding", "UTF8");
    if (as == role::replication) set("replication", "database");
    set_if("user", with.username);
    set_if("password", with.password);
    if (with.tls.is_on()) {
        set("sslmode", with.tls.accept_invalid_certs ? "require" : "verify-full");
        if (!with.tls.accept_invalid_certs) set("sslrootcert", with.tls.ca_file ? with.tls.ca_file->c_str() : X509_get_default_cert_file());
        set_if("sslcert", with.tls.cert_file);
        set_if("sslkey", with.tls.key_file);
        set("sslpassword", with.tls.cert_password ? with.tls.cert_password->c_str() : "-");  // without one, OpenSSL would prompt
    }
    set(nullptr, nullptr);
    handle_.reset(PQconnectdbParams(keywords.data(), settings.data(), 1));
    if (PQstatus(raw()) != CONNECTION_OK) {
        const std::string_view error = PQerrorMessage(raw());
        throw sql_error(needs_operator(error) ? sdk::status::bad_config : sdk::status::disconnected, error);
    }
    PQsetNoticeReceiver(raw(), receive_notice, this);
    require(PQsetnonblocking(raw(), 1) == 0 ? 1 : 0);
    cancellation_.watch(PQsocket(raw()));
    simple_query(
        "SET TimeZone = 'UTC'; SET DateStyle = 'ISO'; SET extra_float_digits = 3; SET bytea_output = 'hex'; "
        "SET default_transaction_isolation = 'read committed'; SELECT pg_backend_pid(), now()",
        [&](columns, values row) {
            if (as == role::terminator) return;
            process_id_ = row[0].data;
            connected_at_ = row[1].data;
        });
}

void postgres::receive_notice(void* self, const PGresult* notice) noexcept {
    constexpr std::size_t max_kept = 16;
    std::vector<warning>& warnings = static_cast<postgres*>(self)->warnings_;
    if (error_field(notice, PG_DIAG_SEVERITY_NONLOCALIZED) != "WARNING" || warnings.size() >= max_kept) return;
    warnings.push_back({std::string(error_field(notice, PG_DIAG_SQLSTATE)), std::string(error_field(notice, PG_DIAG_MESSAGE_PRIMARY))});
}

void postgres::require_alive() {
    pollfd socket = watched();
    if (::poll(&socket, 1, 0) > 0) require(PQconsumeInput(raw()));
}

void postgres::require(int sent) const {
    if (sent != 1) throw sql_error(sdk::status::disconnected, PQerrorMessage(raw()));
}

sql_error postgres::error_of(const PGresult* failed, bool has_only_values) const {
    const auto field = [&](int which) { return error_field(failed, which); };
    const std::string_view code = field(PG_DIAG_SQLSTATE), message = field(PG_DIAG_MESSAGE_PRIMARY), detail = field(PG_DIAG_MESSAGE_DETAIL);
    if (code.empty()) return {sdk::status::disconnected, PQerrorMessage(raw())};
    // Once a statement is parsed, these come from the input functions of types such as tsvector and geometry.
    const bool is_bad_value = has_only_values && (code == "42601" || code == "XX000");
    const sdk::status answer = PQstatus(raw()) != CONNECTION_OK ? sdk::status::disconnected
                               : is_bad_value                   ? sdk::status::rejected
                                                                : class_of_sqlstate(code, message);
    sql_error error(answer, sdk::join(message, " (SQLSTATE ", code, ')', detail.empty() ? "" : ": ", detail), code == "23505");
    error.is_excessive = code == "57014" || code == "25P04";  // statement_timeout and transaction_timeout
    return error;
}

sql_error postgres::timed_out() const {
    terminate_session();
    sql_error error(sdk::status::disconnected, sdk::join("the server did not respond within query_timeout_ms (", timeout_.count(), ')'));
    error.is_excessive = true;
    return error;
}

// The server notices a closed socket only after the statement. PQcancel has no timeout, so a second connection ends the session.
// The conditions exclude another session that has got the same process id after a restart or failover.
void postgres::terminate_session() const {
    if (process_id_.empty()) return;
    try {
        support::interrupter cancellation;
        postgres terminator(settings_, url_, role::terminator, cancellation);
        terminator.query(sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = session_user "
                             "AND application_name = current_setting('application_name') AND pid = ")
                         << value{type::integer, process_id_} << " AND backend_start <= " << value{type::text, connected_at_});
    } catch (const sdk::failure&) {
        // The server is out of reach, and the caller reports the timeout.
    }
}

void postgres::wait(short events) {
    pollfd ready{PQsocket(raw()), events, 0};
    if (ready.fd >= 0 && ::poll(&ready, 1, static_cast<int>(timeout_.count())) == 0) throw timed_out();
    require(PQconsumeInput(raw()));
}

void postgres::flush() {
    cancellation_.begin_call();
    for (int pending = 0; (pending = PQflush(raw())) != 0; wait(POLLIN | POLLOUT)) require(pending);
}

postgres::result postgres::next_result() {
    while (PQisBusy(raw()) != 0) wait(POLLIN);
    return result(PQgetResult(raw()));
}

postgres::result postgres::last_result() {
    flush();
    result last;
    std::optional<sql_error> error;
    while (result one = next_result()) {
        const ExecStatusType state = PQresultStatus(one.get());
        if (state == PGRES_COPY_IN || state == PGRES_COPY_OUT || state == PGRES_COPY_BOTH) return one;
        if (state == PGRES_FATAL_ERROR && !error) error = error_of(one.get());
        if (error && error->answer == sdk::status::disconnected) break;
        last = std::move(one);
    }
    if (error) throw sql_error(*error);
    return last;
}

const postgres::prepared& postgres::prepare(const std::string& text) {
    if (const auto known = prepared_.find(text); known != prepared_.end()) return known->second;
    prepared made{sdk::join("mqb", ++statements_), {}};
    require(PQsendPrepare(raw(), made.name.c_str(), text.c_str(), 0, nullptr));
    last_result();
    require(PQsendDescribePrepared(raw(), made.name.c_str()));
    const result described = last_result();
    for (int i = 0; i < PQnparams(described.get()); ++i)
        made.is_bytea.push_back(postgres_type(PQparamtype(described.get(), i)) == type::binary);
    return prepared_.emplace(text, std::move(made)).first->second;
}

const postgres::prepared& postgres::prepare_for(const statement& what) {
    const prepared& plan = prepare(what.sql);
    if (what.parameters.size() != plan.is_bytea.size())
        throw sql_error(sdk::status::bad_config,
                        sdk::join("the query has ", plan.is_bytea.size(), " parameters instead of ", what.parameters.size()));
    for (std::size_t i = 0; i < plan.is_bytea.size(); ++i)  // libpq would cut the text there
        if (!plan.is_bytea[i] && what.parameters[i].data.find('\0') != std::string_view::npos)
            throw sql_error(sdk::status::rejected, "a value contains a NUL character, which PostgreSQL stores only in bytea columns");
    return plan;
}

void postgres::limit_prepared() {
    if (prepared_.size() < max_cached_statements) return;
    execute("DEALLOCATE ALL");
    prepared_.clear();
}

void postgres::send(const statement& what, const prepared& as) {
    const std::size_t count = what.parameters.size();
    std::size_t bytes = count;
    for (const value one : what.parameters) bytes += one.data.size();
    terminated_.clear();
    terminated_.reserve(bytes);
    std::vector<const char*> data(count);
    std::vector<int> sizes(count), formats(count);
    for (std::size_t i = 0; i < count; ++i) {
        const value one = what.parameters[i];
        if (one.is_null()) continue;
        data[i] = terminated_.data() + terminated_.size();
        terminated_.append(one.data).push_back('\0');
        sizes[i] = static_cast<int>(one.data.size());
        formats[i] = as.is_bytea[i] ? 1 : 0;
    }
    require(PQsendQueryPrepared(raw(), as.name.c_str(), static_cast<int>(count), data.data(), sizes.data(), formats.data(), 0));
}

void postgres::visit(const PGresult* rows, const row_visitor& each) const {
    if (!each || PQntuples(rows) == 0) return;
    std::vector<column> names;
    names.reserve(static_cast<std::size_t>(PQnfields(rows)));
    for (int i = 0; i < PQnfields(rows); ++i) names.push_back({PQfname(rows, i), postgres_type(PQftype(rows, i))});
    std::vector<value> row(names.size());
    std::vector<std::string> scratch(names.size());
    for (int r = 0; r < PQntuples(rows); ++r) {
        for (std::size_t i = 0; i < row.size(); ++i) {
            const int at = static_cast<int>(i);
            const std::string_view text(PQgetvalue(rows, r, at), static_cast<std::size_t>(PQgetlength(rows, r, at)));
            row[i] = text.empty() && PQgetisnull(rows, r, at) != 0 ? value{} : postgres_value(names[i].kind, text, scratch[i]);
        }
        each(names, row);
    }
}

void postgres::query(const statement& what, const row_visitor& each) {
    limit_prepared();
    send(what, prepare_for(what));
    visit(last_result().get(), each);
}

void postgres::simple_query(const std::string& text, const row_visitor& each) {
    require(PQsendQuery(raw(), text.c_str()));
    visit(last_result().get(), each);
}

void postgres::send_copy(const statement& what) {
    constexpr std::size_t piece = 64 << 10;
    begin_copy(what.sql);
    const std::string_view data = what.copy_data ? std::string_view(*what.copy_data) : "";
    for (std::size_t at = 0; at < data.size(); at += piece) put_copy_data(data.substr(at, piece));
    require(PQputCopyEnd(raw(), nullptr));
}

// The statements of a pipeline form one transaction, which its Sync commits. That is sent only after the last result. Otherwise a
// transaction that waits for a lock would outlive a crashed bridge, and could overwrite the newer rows of its successor.
// COPY cannot be part of a pipeline.
void postgres::submit(std::span<const statement> all) {
    if (std::ranges::none_of(all, [](const statement& one) { return one.copy_data.has_value(); })) {
        limit_prepared();
        std::vector<const prepared*> plans;
        for (const statement& one : all) plans.push_back(&prepare_for(one));
        require(PQenterPipelineMode(raw()));
        for (std::size_t i = 0; i < all.size(); ++i) send(all[i], *plans[i]);
        require(PQsendFlushRequest(raw()));
        awaited_results_ = all.size();
    } else if (all.size() == 1) {
        send_copy(all.front());
    } else {
        return transaction([&] {
            for (const statement& one : all) {
                submit({&one, 1});
                finish(true);
            }
        });
    }
    flush();
    is_submitted_ = true;
    last_progress_ = broker::clock::now();
}

// After an error, the server skips the remaining statements, and the Sync rolls back.
void postgres::count_pipeline_result() {
    awaited_results_ = first_error_ ? 0 : awaited_results_ - 1;
    if (awaited_results_ > 0) return;
    require(PQpipelineSync(raw()));
    flush();
}

bool postgres::finish(bool waits) {
    if (is_submitted_) require(PQconsumeInput(raw()));
    while (is_submitted_) {
        if (!waits && PQisBusy(raw()) != 0) {
            if (broker::clock::now() - last_progress_ < timeout_) return false;
            throw timed_out();
        }
        const result one = next_result();
        last_progress_ = broker::clock::now();
        if (one && PQresultStatus(one.get()) == PGRES_FATAL_ERROR && !first_error_) first_error_ = error_of(one.get(), true);
        if (first_error_ && first_error_->answer == sdk::status::disconnected) break;
        require(PQstatus(raw()) == CONNECTION_OK ? 1 : 0);
        if (one && awaited_results_ > 0) count_pipeline_result();
        if (one && PQresultStatus(one.get()) == PGRES_PIPELINE_SYNC) require(PQexitPipelineMode(raw()));
        is_submitted_ = PQpipelineStatus(raw()) != PQ_PIPELINE_OFF || (one && PQresultStatus(one.get()) != PGRES_PIPELINE_SYNC);
    }
    if (const auto error = std::exchange(first_error_, {})) throw sql_error(*error);
    return true;
}

// An exact name takes precedence over its lower-case form, which is what an unquoted name means.
std::optional<table_description> postgres::describe(std::string_view name) {
    const std::string exact = quote_table(language, name), folded = lower_case(exact);
    const text_rows found = rows(sql("SELECT coalesce(to_regclass(")
                                 << value{type::text, exact} << "), to_regclass(" << value{type::text, folded} << "))::text");
    if (found.at(0).at(0).empty()) return {};
    table_description out{found[0][0], {}, {}, {}};
    const value table{type::text, out.sql_name};
    for (const auto& row :
         rows(sql("SELECT attname, CASE WHEN typtype = 'd' THEN typbasetype ELSE t.oid END, typcategory = 'A', "
                  "format_type(atttypid, atttypmod), attgenerated <> '' FROM pg_attribute JOIN pg_type t ON t.oid = atttypid "
                  "WHERE attnum > 0 AND NOT attisdropped AND attrelid = to_regclass(")
              << table << ") ORDER BY attnum"))
        out.columns.push_back({row[0], row[2] == "true" ? type::array : postgres_type(oid_in(row[1])), row[3], row[4] == "true"});
    std::string index;
    for (const auto& row :
         rows(sql("SELECT indexrelid, attname, indisprimary FROM pg_index CROSS JOIN unnest(indkey) WITH ORDINALITY k(number, n) "
                  "JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE indisunique AND indisvalid AND indpred IS NULL "
                  "AND indexprs IS NULL AND n <= indnkeyatts AND indrelid = to_regclass(")
              << table << ") ORDER BY 1, n")) {
        if (std::exchange(index, row[0]) != row[0]) out.unique_keys.emplace_back();
        out.unique_keys.back().push_back(row[1]);
        if (row[2] == "true") out.primary_key.push_back(row[1]);
    }
    return out;
}

void postgres::begin_copy(const std::string& command) {
    require(PQsendQuery(raw(), command.c_str()));
    last_result();
}

void postgres::put_copy_data(std::string_view data) {
    require(PQputCopyData(raw(), data.data(), static_cast<int>(data.size())));
    flush();
}

std::optional<std::string_view> postgres::next_copy_data() {
    char* data = nullptr;
    int size = PQgetCopyData(raw(), &data, 1);
    if (size == 0) {
        require(PQconsumeInput(raw()));
        size = PQgetCopyData(raw(), &data, 1);
    }
    copy_message_.reset(data);
    if (size > 0) return std::string_view(data, static_cast<std::size_t>(size));
    if (size == 0) return {};
    if (const result last = size == -1 ? next_result() : nullptr; last && PQresultStatus(last.get()) == PGRES_FATAL_ERROR)
        throw error_of(last.get());
    throw sql_error(sdk::status::disconnected, "the server ended the replication stream");
}

// Closing a socket with unread data resets the connection, and the server could then lose the last status update.
void postgres::end_replication() noexcept {
    constexpr std::chrono::seconds limit{1};
    if (PQstatus(raw()) != CONNECTION_OK || PQputCopyEnd(raw(), nullptr) != 1 || PQflush(raw()) != 0) return;
    for (const auto deadline = broker::clock::now() + limit; broker::clock::now() < deadline;) {
        char* data = nullptr;
        const int size = PQgetCopyData(raw(), &data, 1);
        PQfreemem(data);
        pollfd ready = watched();
        if (size < 0 || (size == 0 && (::poll(&ready, 1, 100) < 0 || PQconsumeInput(raw()) != 1))) return;
    }
}

}  // namespace mqb::sqlx
