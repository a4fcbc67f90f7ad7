#include "postgres.hpp"

#include "catalog.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/option_parse.hpp>

#include <openssl/x509.h>
#include <sys/socket.h>
#include <unordered_set>

namespace mqb::sqlx {

namespace {

std::string with_libpq_scheme(const std::string& url) { return sdk::join("postgresql://", base::split_url(url).after_scheme); }

// Appendix A of the PostgreSQL manual.
sdk::status class_of_sqlstate(std::string_view code, std::string_view message) {
    const auto has_prefix = [&](std::initializer_list<std::string_view> prefixes) {
        return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return code.starts_with(prefix); });
    };
    if (has_prefix({"40", "55P03"})) return sdk::status::retry;
    // An exhausted sequence and exhausted transaction ids concern every row.
    if (code == "2200H" || (code == "54000" && message.starts_with("database is not accepting"))) return sdk::status::disconnected;
    if (has_prefix({"20", "21", "22", "23", "27", "2B", "2F", "38", "39", "44", "54", "P0"})) return sdk::status::rejected;
    if (code == "42501" && message.starts_with("new row violates")) return sdk::status::rejected;  // row-level security
    if (code == "0A000" && message.starts_with("cached plan")) return sdk::status::disconnected;   // the table was altered
    if (has_prefix({"0A", "28", "2D", "3D", "3F", "42", "55000"})) return sdk::status::bad_config;
    // A trigger can raise a code of its own. The classes that PostgreSQL uses for its state begin with 0, 2, 5, F or X.
    return code.empty() || has_prefix({"0", "2", "3", "5", "7", "F", "H", "X"}) ? sdk::status::disconnected : sdk::status::rejected;
}

// libpq reports no SQLSTATE for a failed connection.
bool needs_operator(std::string_view error) {
    for (const std::string_view text :
         {"authentication failed", "does not exist", "pg_hba.conf", "no password supplied", "invalid ", "does not support SSL",
          "private key", "must be superuser", "unsupported startup parameter", "no such database", "permission denied"})
        if (error.find(text) != std::string_view::npos) return true;
    return broker::is_certificate_error(error);
}

std::string_view error_field(const PGresult* error, int field) {
    const char* const text = PQresultErrorField(error, field);
    return text != nullptr ? text : "";
}

// What the server's context says about a value that it could not read.
struct bad_value_place {
    std::size_t parameter = 0;
    std::string_view copy_column;
};

bad_value_place locate_bad_value(std::string_view context) {
    constexpr std::string_view parameter_prefix = "portal parameter $";
    constexpr std::string_view column_prefix = ", column ";
    bad_value_place place;
    if (const std::size_t start = context.rfind(parameter_prefix); start != std::string_view::npos)
        std::from_chars(context.data() + start + parameter_prefix.size(), context.data() + context.size(), place.parameter);
    if (const std::size_t start = context.find(column_prefix, context.find("COPY ")); start != std::string_view::npos) {
        const std::string_view rest = context.substr(start + column_prefix.size());
        place.copy_column = rest.substr(0, rest.find(':'));
    }
    return place;
}

// Passes results to a visitor. It keeps the visitor's exception, so that the connection can first read the remaining results.
class result_reader {
public:
    explicit result_reader(const row_visitor& visitor) : visitor_(visitor) {}

    void read(const PGresult* rows) noexcept {
        try {
            for (int number = 0; visitor_ && !failure_ && number < PQntuples(rows); ++number) visit(rows, number);
        } catch (...) { failure_ = std::current_exception(); }
        if (PQresultStatus(rows) != PGRES_SINGLE_TUPLE) names_.clear();
    }
    void rethrow() const {
        if (failure_) std::rethrow_exception(failure_);
    }

private:
    void visit(const PGresult* rows, int number) {
        if (names_.empty()) {
            for (int i = 0; i < PQnfields(rows); ++i)
                names_.push_back(
                    {PQfname(rows, i), postgres_type(PQftype(rows, i)), postgres_result_type(PQftype(rows, i), PQfmod(rows, i))});
            row_.resize(names_.size());
            scratch_.resize(names_.size());
        }
        for (std::size_t i = 0; i < row_.size(); ++i) {
            const int field = static_cast<int>(i);
            const std::string_view text(PQgetvalue(rows, number, field), static_cast<std::size_t>(PQgetlength(rows, number, field)));
            const bool is_null = text.empty() && PQgetisnull(rows, number, field) != 0;
            row_[i] = is_null ? value{} : postgres_value(names_[i].kind, text, scratch_[i]);
        }
        visitor_(names_, row_);
    }

    const row_visitor& visitor_;
    std::vector<column> names_;
    std::vector<value> row_;
    std::vector<std::string> scratch_;
    std::exception_ptr failure_;
};

bool is_unmatched_write(std::string_view tag) { return tag == "UPDATE 0" || tag == "MERGE 0" || tag == "INSERT 0 0"; }
bool is_copy_statement(const statement& what) { return what.copy_data.has_value(); }
bool is_check_statement(const statement& what) { return what.expected_version.has_value(); }

sql_error pooled_replication_error() {
    return {sdk::status::bad_config,
            "url: this is a pooler, such as PgBouncer, that does not forward replication; change capture needs the address of PostgreSQL "
            "itself"};
}

// libpq reports each server of a list on lines of its own, and then the whole text is kept.
std::string describe_failed_connect(const PGconn* connection, std::string_view error) {
    constexpr std::string_view separator = " failed: ", advice = "\n\tIs the server running";
    const std::size_t start = error.find(separator);
    const std::size_t end = error.find(advice);
    if (end == std::string_view::npos || start > end || error.rfind(separator) != start) return std::string(error);
    const std::string_view reason = error.substr(start + separator.size(), end - start - separator.size());
    return sdk::join("cannot connect to ", PQhost(connection), ':', PQport(connection), ": ", reason);
}

std::string with_tls_advice(std::string error) {
    if (error.ends_with('\n')) error.pop_back();
    if (error.contains("does not support SSL")) return error + "; remove the option tls, and sslmode from url";
    if (error.contains("no encryption")) return error + "; if the server requires TLS, set tls: true";
    return error;
}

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
    : connection(postgres_dialect()), cancellation_(cancellation),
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
        if (error.find("unsupported startup parameter: replication") != std::string_view::npos) throw pooled_replication_error();
        const sdk::status answer = needs_operator(error) ? sdk::status::bad_config : sdk::status::disconnected;
        throw sql_error(answer, with_tls_advice(describe_failed_connect(raw(), error)));
    }
    PQsetNoticeReceiver(raw(), receive_notice, this);
    require(PQsetnonblocking(raw(), 1) == 0 ? 1 : 0);
    cancellation_.watch(PQsocket(raw()));
    configure_session(as, with.portable_values);
}

// A pooler announces a process id of its own. Of the interval styles, only sql_standard has texts that another session can misread.
void postgres::configure_session(role as, bool is_portable) {
    std::vector<std::string> settings = {
        "TimeZone = 'UTC'",    "DateStyle = 'ISO'", "extra_float_digits = 3",           "bytea_output = 'hex'",
        "xmloption = content", "array_nulls = on",  "standard_conforming_strings = on", "client_min_messages = warning"};
    bool is_proxied = false;
    bool has_local_money = false;
    const std::string state =
        "SELECT pg_backend_pid(), extract(epoch FROM now()), current_setting('IntervalStyle'), current_setting('lc_monetary', true)";
    simple_query(state, [&](columns, values row) {
        is_proxied = row[0].data != std::to_string(PQbackendPID(raw()));
        has_local_money = row[3].data.find('_') != std::string_view::npos && !row[3].data.starts_with("en_US");
        if (is_portable ? row[2].data != "postgres" : row[2].data == "sql_standard") settings.emplace_back("IntervalStyle = postgres");
        if (as == role::terminator) return;
        process_id_ = row[0].data;
        connected_at_ = row[1].data;
    });
    if (has_local_money) configure_money(is_portable, settings);
    is_pooled_ = is_proxied && as != role::replication;
    if (is_pooled_) {
        local_settings_ = sdk::join("SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL ", joined(settings, "; SET LOCAL "), "; ");
        return;
    }
    try {
        if (is_proxied) execute("IDENTIFY_SYSTEM");  // a pooler can be told to ignore the request for replication
    } catch (const sql_error& error) { throw error.answer == sdk::status::bad_config ? pooled_replication_error() : error; }
    execute("SET default_transaction_isolation = 'read committed'; SET " + joined(settings, "; SET "));
}

void postgres::configure_money(bool is_portable, std::vector<std::string>& settings) {
    simple_query("SELECT scale(1::money::numeric), 1.5::money::text, 1000::money::text", [&](columns, values row) {
        money.scale = broker::number_in<int>(row[0].data).value_or(money.scale);
        if (is_portable && money.has_cents())
            settings.emplace_back("lc_monetary = 'C'");
        else
            money.has_comma = row[1].data.find("1,5") != std::string_view::npos || row[2].data.find("1.000") != std::string_view::npos;
    });
}

void postgres::set_parameter(std::string_view name, std::string_view setting) {
    const std::string assignment = sdk::join(name, " = ", postgres_constant(setting), "; ");
    if (!is_pooled_) return execute("SET " + assignment);
    const std::string command = "SET LOCAL " + assignment;
    execute(command);
    if (const std::size_t earlier = local_settings_.find(command); earlier != std::string::npos)
        local_settings_.erase(earlier, command.size());
    local_settings_ += command;
}

void postgres::in_one_session(const std::function<void()>& work) {
    if (is_pooled_ && is_idle()) return transaction(work);
    work();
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
    std::string text = sdk::join(message, " (SQLSTATE ", code, ')');
    if (code == "42P05" || code == "26000") text += "; if a pooler shares the session, switch it to session mode";
    if (code == "2D000") text += "; the query runs within a transaction, so remove COMMIT and ROLLBACK from its procedures";
    const bad_value_place place = locate_bad_value(field(PG_DIAG_CONTEXT));
    if (!place.copy_column.empty()) text += sdk::join(", column ", place.copy_column);
    sql_error error(answer, sdk::join(text, detail.empty() ? "" : ": ", detail), code == "23505");
    error.sqlstate = code;
    error.parameter = place.parameter;
    if (detail.empty()) error.copy_column = place.copy_column;
    error.violates_foreign_key = code == "23503" || code == "23001";
    error.is_excessive = code == "57014" || code == "25P04";  // statement_timeout and transaction_timeout
    return error;
}

// The socket is shut down, so that a later statement fails at once and cannot get the results of this one.
sql_error postgres::timed_out() const {
    terminate_session();
    ::shutdown(PQsocket(raw()), SHUT_RDWR);
    sql_error error(sdk::status::disconnected,
                    sdk::join("the server did not respond within request_timeout (", sdk::detail::duration_text(timeout_.count()), ")"));
    error.is_excessive = true;
    return error;
}

// The server notices a closed socket only after the statement. PQcancel has no timeout, so a second connection ends the session.
// The conditions exclude another session that has got the same process id after a restart or failover, and another client's
// transaction in a pooled session.
void postgres::terminate_session() const {
    if (process_id_.empty()) return;
    try {
        support::interrupter cancellation;
        postgres terminator(settings_, url_, role::terminator, cancellation);
        terminator.query(sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = session_user "
                             "AND application_name = current_setting('application_name') AND pid = ")
                         << value{type::integer, process_id_}
                         << (is_pooled_ ? " AND extract(epoch FROM xact_start) = " : " AND extract(epoch FROM backend_start) <= ")
                         << value{type::text, connected_at_});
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

postgres::result postgres::last_result(const row_visitor& each) {
    flush();
    result_reader reader(each);
    result last;
    std::optional<sql_error> error;
    while (result one = next_result()) {
        const ExecStatusType state = PQresultStatus(one.get());
        if (state == PGRES_COPY_IN || state == PGRES_COPY_OUT || state == PGRES_COPY_BOTH) return one;
        if (state == PGRES_FATAL_ERROR && !error) error = error_of(one.get());
        if (error && error->answer == sdk::status::disconnected) break;
        reader.read(one.get());
        last = std::move(one);
    }
    if (error) throw sql_error(*error);
    reader.rethrow();
    return last;
}

bool postgres::is_bytea(Oid parameter_type) {
    constexpr Oid first_user_type = 16384;
    if (parameter_type < first_user_type) return postgres_type(parameter_type) == type::binary;
    if (!bytea_types_.contains(parameter_type))
        simple_query(postgres_base_type_query(std::to_string(parameter_type), "-1"), [&](columns, values row) {
            bytea_types_[parameter_type] = postgres_type(broker::number_in<Oid>(row[0].data).value_or(0)) == type::binary;
        });
    return bytea_types_[parameter_type];
}

// Takes one round trip for all. The server keeps the statements before one that fails, so limit_prepared() must learn of them.
// The name is a hash of the text, so that it cannot mean another client's statement behind a pooler that was not recognized.
void postgres::prepare_missing(std::span<const std::string* const> texts, bool is_named) {
    auto& cache = is_named ? prepared_ : unnamed_;
    std::unordered_set<std::string_view> requested;
    std::vector<std::pair<std::string, prepared>> missing;
    for (const std::string* const text : texts) {
        if (cache.contains(*text) || !requested.insert(*text).second) continue;
        missing.emplace_back(*text, prepared{is_named ? "mqb_" + broker::hex_of(content_id(*text).data()) : "", {}});
    }
    if (missing.empty()) return;
    require(PQenterPipelineMode(raw()));
    for (const auto& [text, plan] : missing) {
        require(PQsendPrepare(raw(), plan.name.c_str(), text.c_str(), 0, nullptr));
        require(PQsendDescribePrepared(raw(), plan.name.c_str()));
    }
    require(PQpipelineSync(raw()));
    flush();
    std::vector<result> responses;  // two for each statement, of which the second describes it
    std::optional<sql_error> error;
    for (result next = next_result(); PQresultStatus(next.get()) != PGRES_PIPELINE_SYNC; next = next_result()) {
        if (next && PQresultStatus(next.get()) == PGRES_FATAL_ERROR && !error) error = error_of(next.get());
        if (error && error->answer == sdk::status::disconnected) throw sql_error(*error);
        require(PQstatus(raw()) == CONNECTION_OK ? 1 : 0);
        if (next && !error) responses.push_back(std::move(next));
    }
    require(PQexitPipelineMode(raw()));
    for (std::size_t index = 0; index < responses.size() / 2; ++index) {
        const PGresult* const described = responses[2 * index + 1].get();
        prepared& plan = missing[index].second;
        for (int i = 0; !error && i < PQnparams(described); ++i) plan.is_bytea.push_back(is_bytea(PQparamtype(described, i)));
        cache.insert(std::move(missing[index]));
    }
    if (!error) return;
    if (!responses.empty()) forget_statements();  // a failed transaction cannot look up the types of their parameters
    throw sql_error(*error);
}

const postgres::prepared& postgres::prepare(const std::string& text, bool is_named) {
    const auto& cache = is_named ? prepared_ : unnamed_;
    if (const auto known = cache.find(text); known != cache.end()) return known->second;
    prepare_missing(std::array{&text}, is_named);
    return cache.at(text);
}

void postgres::check_statement(const std::string& text) {
    in_one_session([&] { prepare(text, false); });
}

const postgres::prepared& postgres::prepare_for(const statement& what, bool may_be_named) {
    const prepared& plan = prepare(what.sql, may_be_named && !is_pooled_);
    if (what.parameters.size() != plan.is_bytea.size())
        throw sql_error(sdk::status::bad_config,
                        sdk::join("the query has ", plan.is_bytea.size(), " parameters instead of ", what.parameters.size()));
    for (std::size_t i = 0; i < plan.is_bytea.size(); ++i)  // libpq would cut the text there
        if (!plan.is_bytea[i] && what.parameters[i].data.find('\0') != std::string_view::npos)
            throw sql_error(sdk::status::rejected, "a value contains a NUL character, which PostgreSQL stores only in bytea columns");
    return plan;
}

void postgres::limit_prepared() {
    if (!has_outdated_statements_ && prepared_.size() + unnamed_.size() < max_cached_statements) return;
    if (!prepared_.empty()) execute("DEALLOCATE ALL");
    prepared_.clear();
    unnamed_.clear();
    has_outdated_statements_ = false;
}

// A column may have become bytea, whose text format gives a backslash another meaning.
void postgres::renew_formats_for(std::span<const statement> all) {
    const auto has_backslash = [](value parameter) { return parameter.data.find('\\') != std::string_view::npos; };
    for (const statement& write : all)
        if (std::ranges::any_of(write.parameters, has_backslash)) unnamed_.erase(write.sql);
}

std::size_t postgres::send(const statement& what, const prepared& as, bool is_parsed) {
    const std::size_t count = what.parameters.size();
    std::size_t bytes = count;
    for (const value one : what.parameters) bytes += one.data.size();
    std::string terminated;
    terminated.reserve(bytes);
    std::vector<const char*> data(count);
    std::vector<int> sizes(count), formats(count);
    for (std::size_t i = 0; i < count; ++i) {
        const value one = what.parameters[i];
        if (one.is_null()) continue;
        data[i] = terminated.data() + terminated.size();
        terminated.append(one.data).push_back('\0');
        sizes[i] = static_cast<int>(one.data.size());
        formats[i] = as.is_bytea[i] ? 1 : 0;
    }
    if (as.name.empty() && !is_parsed)
        require(PQsendQueryParams(raw(), what.sql.c_str(), static_cast<int>(count), nullptr, data.data(), sizes.data(), formats.data(), 0));
    else
        require(PQsendQueryPrepared(raw(), as.name.c_str(), static_cast<int>(count), data.data(), sizes.data(), formats.data(), 0));
    return bytes;
}

void postgres::query(const statement& what, const row_visitor& each) {
    limit_prepared();
    try {
        in_one_session([&] {
            send(what, prepare_for(what, !what.has_message_values), false);
            if (what.is_streamed) PQsetSingleRowMode(raw());
            last_result(each);
        });
    } catch (const sql_error& error) {
        if (is_check_statement(what) && error.answer == sdk::status::rejected) throw outdated_table_error();
        throw;
    }
}

// The commands of one message form a transaction, which a BEGIN among them extends.
void postgres::send_text(const std::string& text) { require(PQsendQuery(raw(), (is_idle() ? local_settings_ + text : text).c_str())); }

void postgres::execute(const std::string& text) {
    const bool enters_session = is_pooled_ && text == "BEGIN" && !process_id_.empty();
    if (!enters_session) return simple_query(text, {});
    simple_query("BEGIN; SELECT pg_backend_pid(), extract(epoch FROM now())", [&](columns, values row) {
        process_id_ = row[0].data;
        connected_at_ = row[1].data;
    });
}

void postgres::simple_query(const std::string& text, const row_visitor& each) {
    send_text(text);
    if (each) PQsetSingleRowMode(raw());
    last_result(each);
}

void postgres::send_copy(const statement& what) {
    constexpr std::size_t piece = 64 << 10;
    begin_copy(must_commit_ && is_idle() ? "BEGIN; " + what.sql : what.sql);
    const std::string_view data = what.copy_data ? std::string_view(*what.copy_data) : "";
    for (std::size_t at = 0; at < data.size(); at += piece) put_copy_data(data.substr(at, piece));
    require(PQputCopyEnd(raw(), nullptr));
}

// The statements of a pipeline form one transaction, which its Sync commits. That normally follows the last result. Otherwise a
// transaction that waits for a lock would outlive a crashed bridge, and could overwrite the newer rows of its successor.
void postgres::start_pipeline(std::span<const statement> all, bool is_checked) {
    limit_prepared();
    if (!is_checked) renew_formats_for(all);
    std::vector<const std::string*> texts;
    for (const statement& write : all)
        if (texts.empty() || *texts.back() != write.sql) texts.push_back(&write.sql);
    prepare_missing(texts, is_checked && !is_pooled_);
    std::vector<const prepared*> plans;
    is_version_check_.clear();
    for (const statement& write : all) {
        plans.push_back(&prepare_for(write, is_checked));
        is_version_check_.push_back(is_check_statement(write));
    }
    require(PQenterPipelineMode(raw()));
    constexpr std::size_t max_buffered_bytes = 64 << 10;  // libpq never shrinks its buffer
    std::size_t buffered_bytes = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
        buffered_bytes += send(all[i], *plans[i], i > 0 && plans[i] == plans[i - 1]);
        if (buffered_bytes < max_buffered_bytes) continue;
        flush();
        buffered_bytes = 0;
    }
    const bool commits_early = all.front().sql == language.text.early_commit;
    require(commits_early ? PQpipelineSync(raw()) : PQsendFlushRequest(raw()));
    awaited_results_ = commits_early ? 0 : all.size();
}

// COPY cannot be part of a pipeline, so each COPY and each run of other statements is a step. Only the last step is left running.
void postgres::start_writes(std::span<const statement> all, bool is_checked) {
    while (!all.empty()) {
        collect_results(true);
        const auto before_copy = static_cast<std::size_t>(std::ranges::find_if(all, is_copy_statement) - all.begin());
        if (before_copy == 0)
            send_copy(all.front());
        else
            start_pipeline(all.first(before_copy), is_checked);
        flush();
        is_submitted_ = true;
        last_progress_ = broker::clock::now();
        all = all.subspan(std::max<std::size_t>(before_copy, 1));
        if (std::ranges::all_of(all, is_check_statement)) break;
    }
    checks_after_copy_.assign(all.begin(), all.end());
}

void postgres::submit(std::span<const statement> all) {
    must_commit_ = is_idle() && (is_pooled_ || std::ranges::any_of(all, is_copy_statement));
    try {
        const bool begins_with_copy = must_commit_ && !is_pooled_ && is_copy_statement(all.front());
        if (must_commit_ && !begins_with_copy) execute("BEGIN");
        start_writes(all, std::ranges::any_of(all, is_check_statement));
    } catch (const sql_error& error) {
        abandon_submitted(error);
        throw;
    }
}

bool postgres::finish(bool waits) {
    try {
        if (!collect_results(waits)) return false;
        if (must_commit_ && !is_pooled_) commit_after(std::exchange(checks_after_copy_, {}));
        for (const statement& check : std::exchange(checks_after_copy_, {})) query(check);
        if (std::exchange(must_commit_, false)) execute("COMMIT");
        return true;
    } catch (const sql_error& error) {
        abandon_submitted(error);
        throw;
    }
}

// Takes one round trip. A check that fails leaves the transaction open, unlike a COMMIT that fails.
void postgres::commit_after(std::span<const statement> checks) {
    limit_prepared();
    std::string commands;
    for (const statement& check : checks) commands += sdk::join("EXECUTE ", language.quote(prepare_for(check, true).name), "; ");
    try {
        execute(commands + "COMMIT");
        must_commit_ = false;
    } catch (const sql_error& error) {
        must_commit_ = !is_idle();
        if (must_commit_ && error.answer == sdk::status::rejected) throw outdated_table_error();
        throw;
    }
}

void postgres::abandon_submitted(const sql_error& error) {
    checks_after_copy_.clear();
    const bool is_usable = error.answer != sdk::status::disconnected || error.is_outdated;
    if (std::exchange(must_commit_, false) && is_usable) execute("ROLLBACK");
}

// After an error, the server skips the remaining statements, and the Sync rolls back.
void postgres::count_pipeline_result() {
    awaited_results_ = first_error_ ? 0 : awaited_results_ - 1;
    if (awaited_results_ > 0) return;
    require(PQpipelineSync(raw()));
    flush();
}

bool postgres::collect_results(bool waits) {
    if (is_submitted_) require(PQconsumeInput(raw()));
    while (is_submitted_) {
        if (!waits && PQisBusy(raw()) != 0) {
            if (broker::clock::now() - last_progress_ < timeout_) return false;
            throw timed_out();
        }
        const result one = next_result();
        last_progress_ = broker::clock::now();
        if (one && PQresultStatus(one.get()) == PGRES_FATAL_ERROR && !first_error_) {
            const sql_error error = error_of(one.get(), true);
            if (error.answer == sdk::status::disconnected) throw sql_error(error);
            const bool is_check = awaited_results_ > 0 && is_version_check_[is_version_check_.size() - awaited_results_];
            first_error_ = is_check ? outdated_table_error() : error;
        }
        require(PQstatus(raw()) == CONNECTION_OK ? 1 : 0);
        if (one && is_unmatched_write(PQcmdStatus(one.get()))) ++unmatched_writes;
        if (one && awaited_results_ > 0) count_pipeline_result();
        if (one && PQresultStatus(one.get()) == PGRES_PIPELINE_SYNC) require(PQexitPipelineMode(raw()));
        is_submitted_ = PQpipelineStatus(raw()) != PQ_PIPELINE_OFF || (one && PQresultStatus(one.get()) != PGRES_PIPELINE_SYNC);
    }
    if (const auto error = std::exchange(first_error_, {})) throw sql_error(*error);
    return true;
}

std::optional<table_description> postgres::describe(std::string_view name) {
    constexpr std::size_t max_versions = 100'000;
    std::optional<table_description> table;
    in_one_session([&] { table = describe_postgres_table(*this, name); });
    if (!table) return table;
    const auto known = versions_.try_emplace(table->sql_name, table->version).first;
    if (std::exchange(known->second, table->version) != table->version) has_outdated_statements_ = true;
    if (versions_.size() > max_versions) throw sql_error(sdk::status::disconnected, "the connection is renewed after 100,000 tables");
    return table;
}

void postgres::begin_copy(const std::string& command) {
    send_text(command);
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
