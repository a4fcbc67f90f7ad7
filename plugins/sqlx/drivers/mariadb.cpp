// A MariaDB or MySQL connection on MariaDB Connector/C.
#include "dialects/mariadb_errors.hpp"
#include "drivers.hpp"
#include "mariadb_rows.hpp"

#include <mqb/sdk/broker/connect_error.hpp>
#include <mqb/sdk/broker/url.hpp>
#include <mqb/sdk/option_parse.hpp>

#include <errmsg.h>
#include <mysql.h>
#include <mysqld_error.h>
#include <unordered_map>

namespace mqb::sqlx {

namespace {

constexpr broker::scheme mariadb_schemes[] = {{"mysql", 3306}, {"mariadb", 3306}};
constexpr const char* without_tls = "; remove the option tls, and ssl-mode from url";

struct mariadb_address : broker::url {
    explicit mariadb_address(const std::string& text) : url(text, mariadb_schemes) {
        for (const auto& [name, setting] : parameters) {
            if (name == "ssl-mode" || name == "sslmode")
                ssl_mode = lower_case(setting);
            else if (name == "ssl-ca" || name == "sslca")
                ssl_ca = setting;
            else if (name == "socket")
                socket = setting;
            else if (name != "charset")
                throw sdk::bad_config("url: the parameter ", broker::quoted(name), " is not one of ssl-mode, ssl-ca, charset and socket");
            else if (!lower_case(setting).starts_with("utf8"))
                throw sdk::bad_config("url: charset must be utf8mb4; the server converts the columns that have another one");
        }
        if (!ssl_mode.empty() && !requires_tls() && ssl_mode != "disabled" && ssl_mode != "preferred")
            throw sdk::bad_config("url: ssl-mode must be disabled, preferred, required, verify_ca or verify_identity");
        if (path.empty()) throw sdk::bad_config("url: the database is missing; use mysql://HOST/DATABASE");
    }
    bool verifies() const { return ssl_mode == "verify_ca" || ssl_mode == "verify_identity"; }
    bool requires_tls() const { return ssl_mode == "required" || verifies(); }
    bool tries_tls() const { return ssl_mode.empty() ? !socket : ssl_mode != "disabled"; }

    std::string ssl_mode;  // empty: as `preferred`, but a failed handshake is repeated without TLS
    std::optional<std::string> ssl_ca, socket;
};

// Up to 3.3, the library checks the chain whenever it has a CA file, and its option for verification adds the host name.
// Later versions check both or neither.
bool can_verify_chain_alone() {
    const std::string_view version = mysql_get_client_info();
    return version.starts_with("3.1.") || version.starts_with("3.2.") || version.starts_with("3.3.");
}

// Of the server's modes, only those remain that decide which times a column can hold. Others change values or the meaning of statements.
std::string exact_sql_mode(std::string_view server_mode) {
    std::string mode = "STRICT_ALL_TABLES,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION,ERROR_FOR_DIVISION_BY_ZERO";
    for (const std::string_view kept :
         {"NO_ZERO_DATE", "NO_ZERO_IN_DATE", "ALLOW_INVALID_DATES", "TIME_TRUNCATE_FRACTIONAL", "TIME_ROUND_FRACTIONAL"})
        if (server_mode.find(kept) != std::string_view::npos) mode += sdk::join(',', kept);
    return mode;
}

// Keeps the modes that decide the syntax of a route's own queries. The server ignores an empty item of the list.
std::string without_value_modes(std::string mode) {
    for (const std::string_view name : {"PAD_CHAR_TO_FULL_LENGTH", "EMPTY_STRING_IS_NULL"})
        if (const std::size_t start = mode.find(name); start != std::string::npos) mode.erase(start, name.size());
    return mode;
}

// Integers are bound as such, because the server would compare a string with an integer column as floating-point numbers.
MYSQL_BIND bind_parameter(value one, std::uint64_t& integer) {
    MYSQL_BIND bound{};
    const bool is_numeric = one.kind == type::integer || one.kind == type::number;
    const auto negative = is_numeric ? broker::number_in<std::int64_t>(one.data) : std::nullopt;
    const auto positive = is_numeric ? broker::number_in<std::uint64_t>(one.data) : std::nullopt;
    if (one.kind == type::boolean || negative || positive) {
        integer = positive ? *positive : negative ? static_cast<std::uint64_t>(*negative) : std::uint64_t{one.data == "true"};
        bound.buffer_type = MYSQL_TYPE_LONGLONG;
        bound.is_unsigned = positive ? 1 : 0;
        bound.buffer = &integer;
        return bound;
    }
    bound.buffer_type = one.is_null() ? MYSQL_TYPE_NULL : one.kind == type::binary ? MYSQL_TYPE_BLOB : MYSQL_TYPE_STRING;
    bound.buffer = const_cast<char*>(one.data.empty() ? "" : one.data.data());
    bound.buffer_length = one.data.size();
    return bound;
}

// The count of affected rows omits those that keep their values. The first number of the summary includes them, in any language.
bool has_matched_no_row(MYSQL* handle) {
    const char* const info = mysql_info(handle);
    const std::string_view summary = info != nullptr ? info : "";
    const std::size_t number = summary.find_first_of("0123456789");
    return number != std::string_view::npos && summary[number] == '0';
}

struct handshake_error : sql_error {
    using sql_error::sql_error;
};

class mariadb final : public connection {
public:
    mariadb(const server_settings& with, const mariadb_address& server, access need, support::interrupter& cancellation)
        : connection(mariadb_dialect()), cancellation_(cancellation), settings_(with), server_(server) {
        static const int initialized = mysql_library_init(0, nullptr, nullptr);
        if (initialized == 0) handle_.reset(mysql_init(nullptr));
        if (!handle_) throw sdk::retry_later("cannot initialize MariaDB Connector/C");
        const auto seconds = [](int milliseconds) { return static_cast<unsigned>((milliseconds + 999) / 1000); };
        const unsigned connect_seconds = seconds(with.connect_timeout_ms), query_seconds = seconds(with.query_timeout_ms), off = 0;
        const unsigned protocol = server.socket ? MYSQL_PROTOCOL_SOCKET : MYSQL_PROTOCOL_TCP;
        set(MYSQL_OPT_CONNECT_TIMEOUT, &connect_seconds);
        set(MYSQL_OPT_READ_TIMEOUT, &query_seconds);
        set(MYSQL_OPT_WRITE_TIMEOUT, &query_seconds);
        set(MYSQL_OPT_LOCAL_INFILE, &off);
        set(MYSQL_OPT_PROTOCOL, &protocol);
        set(MYSQL_SET_CHARSET_NAME, "utf8mb4");
        configure_tls(with.tls, server);
        const auto text = [](const std::optional<std::string>& option) { return option ? option->c_str() : nullptr; };
        if (mysql_real_connect(raw(), server.host.c_str(), text(with.username ? with.username : server.user),
                               text(with.password ? with.password : server.password), server.path.c_str(), server.port, text(server.socket),
                               0) == nullptr) {
            const sql_error error = last_error();
            if (mysql_errno(raw()) == CR_CONNECTION_ERROR && !server.socket) {
                if (const auto cause = sdk::broker::connect_error(server.host, server.port))
                    throw sql_error(error.answer, sdk::join("cannot connect to ", server.address(), ": ", *cause));
            }
            std::string reason = sdk::join(server.address(), ": ", error.what());
            if (mysql_errno(raw()) == ER_ACCESS_DENIED_ERROR && server.ssl_mode == "disabled" && !with.tls.is_on())
                reason += "; if the server requires TLS, set ssl-mode=required in the URL";
            if (mysql_errno(raw()) != CR_SSL_CONNECTION_ERROR) throw sql_error(error.answer, reason);
            if (reason.find("does not support") != std::string::npos)
                throw sdk::bad_config(server.address(), " does not support TLS: ", error.what(), without_tls);
            throw handshake_error(error.answer, reason);
        }
        if ((with.tls.is_on() || server.requires_tls()) && mysql_get_ssl_cipher(raw()) == nullptr)
            throw sdk::bad_config(server.address(), " does not support TLS", without_tls);
        cancellation_.watch(static_cast<int>(mysql_get_socket(raw())));
        configure_session();
        const text_rows state = rows(sql("SELECT @@max_allowed_packet, CAST(@@read_only AS CHAR)"));
        max_packet_ = broker::number_in<std::size_t>(state.at(0).at(0)).value_or(max_packet_);
        if (need != access::read && state[0].at(1) != "0" && state[0][1] != "OFF")
            throw sdk::disconnected(server.address(), " is read-only");
    }
    ~mariadb() override {
        handle_.reset();  // first, so that closing the statements needs no round trips
        cancellation_.forget();
    }

    // Enables terminate_session. The client's address tells the session from one with the same id after a restart or failover.
    void identify_session() {
        try {
            session_ = rows(sql("SELECT id, host FROM information_schema.processlist WHERE id = CONNECTION_ID()"));
        } catch (const sql_error&) {
            execute("DO 0");  // a proxy may lack the table, but a lost connection is an error
        }
    }

    void submit(std::span<const statement> all) override {
        transaction([&] {
            for (const statement& write : all) run(write, {}, true);
        });
    }

    void use_server_sql_mode() override { execute(sdk::join("SET sql_mode = '", server_mode_, ",STRICT_ALL_TABLES'")); }
    values library_row() const noexcept override { return library_row_; }
    st_mysql* mariadb_handle() const noexcept override { return raw(); }

    void check_statement(const std::string& text) override { prepare(text); }
    void forget_statements() noexcept override { prepared_.clear(); }

    void execute(const std::string& text) override {
        begin_call();
        if (mysql_real_query(raw(), text.data(), text.size()) != 0) throw last_error();
    }

    void query(const statement& what, const row_visitor& each) override { run(what, each, what.has_message_values); }

    std::optional<table_description> describe(std::string_view name) override {
        const table_id wanted = table_id::parse(name);
        const auto of_table = [&](std::string_view query) {
            statement out = sql(query);
            out << " table_name = " << value{type::text, wanted.name} << " AND table_schema = ";
            return wanted.schema.empty() ? out << "DATABASE()" : out << value{type::text, wanted.schema};
        };
        const text_rows found = rows(of_table("SELECT table_schema, table_name FROM information_schema.tables WHERE"));
        if (found.empty()) return {};
        table_description out{language.quote_table(name), {}, {}, {}, {found[0][0], found[0][1]}};
        out.version = version_of(language.version_query(out));
        const text_rows declared =
            rows(of_table("SELECT column_name, column_type, extra, is_nullable, column_default, "
                          "IF(column_default IS NULL, 'NO', 'YES'), collation_name FROM information_schema.columns WHERE")
                 << " ORDER BY ordinal_position");
        if (declared.empty()) return {};
        out.columns = describe_columns(out.sql_name, declared);
        std::string index;
        for (const auto& row : rows(of_table("SELECT index_name, column_name FROM information_schema.statistics WHERE non_unique = 0 AND")
                                    << " ORDER BY index_name, seq_in_index")) {
            if (std::exchange(index, row[0]) != row[0]) out.unique_keys.emplace_back();
            out.unique_keys.back().push_back(row[1]);
            if (index == "PRIMARY") out.primary_key.push_back(row[1]);
        }
        return out;
    }

    // A larger packet makes the server close the connection. The margin is for the lengths and types of the values.
    std::size_t max_statement_bytes() const noexcept override { return max_packet_ - std::min<std::size_t>(max_packet_ / 2, 64 << 10); }

private:
    MYSQL* raw() const noexcept { return handle_.get(); }
    void set(mysql_option option, const void* setting) const { mysql_options(raw(), option, setting); }
    void begin_call() {
        cancellation_.begin_call();
        call_began_ = broker::clock::now();
    }

    // A server can ignore the character set of the handshake, and its defaults can limit or refuse ordinary statements.
    // It also sorts by only the first 1,024 bytes of a key.
    void configure_session() {
        execute("SET time_zone = '+00:00', autocommit = 1");
        try {
            execute(
                "SET completion_type = 0, sql_safe_updates = 0, sql_auto_is_null = 0, sql_select_limit = 18446744073709551615, "
                "sql_big_selects = 1, sql_quote_show_create = 1, max_sort_length = CAST(GREATEST(@@max_sort_length, 4096) AS UNSIGNED)");
        } catch (const sql_error&) {
            // Another server with this protocol may lack these settings. The next statement reports a lost connection.
        }
        execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
        const text_rows state =
            rows(sql("SELECT @@sql_mode, CONCAT_WS(' ', @@character_set_client, @@character_set_connection, @@character_set_results)"));
        server_mode_ = state.at(0).at(0);
        if (settings_.portable_values) server_mode_ = without_value_modes(server_mode_);
        execute(sdk::join("SET sql_mode = '", exact_sql_mode(server_mode_), '\''));
        if (state[0].at(1) != "utf8mb4 utf8mb4 utf8mb4") execute("SET NAMES utf8mb4");
    }

    // The kinds come from the metadata of a query, because MariaDB's catalog shows JSON as text.
    std::vector<column> describe_columns(const std::string& table, const text_rows& declared) {
        std::vector<std::string> names;
        for (const auto& row : declared) names.push_back(language.quote(row[0]));
        const std::string probe = sdk::join("SELECT ", joined(names), " FROM ", table, " LIMIT 0");
        prepared_.clear();  // MySQL keeps the character sets that a statement's parameters had before an ALTER TABLE
        std::vector<column> described = result_columns(prepare(probe));
        for (std::size_t i = 0; i < described.size(); ++i) {
            const std::vector<std::string>& row = declared.at(i);
            const std::string& extra = row[2];
            column& target = described[i];
            target.declared_type = row[1];
            target.base_type = row[1];
            target.is_generated = extra.starts_with("VIRTUAL") || extra.starts_with("STORED");
            target.is_invisible = extra.find("INVISIBLE") != std::string::npos;
            target.is_nullable = row[3] == "YES";
            const bool is_null_default = row[5] == "NO" || (mariadb_connection(raw()) != 0 && row[4] == "NULL");
            target.has_default = !is_null_default || extra.find("auto_increment") != std::string::npos;
            if (!is_null_default) target.default_sql = row[4];
            target.collation = row[6];
        }
        return described;
    }

    std::string version_of(const std::string& probe) {
        execute(probe);
        const broker::owned<MYSQL_RES, mysql_free_result> result(mysql_store_result(raw()));
        if (!result) throw last_error();
        std::string definition;
        while (const MYSQL_FIELD* const field = mysql_fetch_field(result.get()))
            definition += sdk::join(std::string_view(field->name), ' ', static_cast<int>(field->type), ' ', field->length, ' ',
                                    field->decimals, ' ', field->charsetnr, ',');
        return broker::hex_of(content_id(definition).data());
    }

    sql_error last_error() const {
        if (has_timed_out(mysql_errno(raw()))) return timed_out();
        return mariadb_error(mysql_errno(raw()), mysql_sqlstate(raw()), mysql_error(raw()), false);
    }
    sql_error error_of(MYSQL_STMT* handle, bool has_message_values = false) const {
        // An error between streamed rows is recorded only on the connection.
        if (mysql_stmt_errno(handle) == 0) return {sdk::status::disconnected, mysql_error(raw())};
        if (has_timed_out(mysql_stmt_errno(handle))) return timed_out();
        return mariadb_error(mysql_stmt_errno(handle), mysql_stmt_sqlstate(handle), mysql_stmt_error(handle), has_message_values);
    }

    // The library reports a timeout as a lost connection.
    bool has_timed_out(unsigned code) const {
        const bool is_lost = code == CR_SERVER_LOST || code == CR_SERVER_GONE_ERROR || code == CR_SSL_CONNECTION_ERROR;
        return is_lost && call_began_ && broker::clock::now() - *call_began_ >= std::chrono::milliseconds(settings_.query_timeout_ms);
    }
    sql_error timed_out() const {
        terminate_session();
        sql_error error(sdk::status::disconnected, sdk::join("the server did not respond within request_timeout (",
                                                             sdk::detail::duration_text(settings_.query_timeout_ms), ")"));
        error.is_excessive = true;
        return error;
    }

    // The server would otherwise keep running the statement, and keep its locks.
    void terminate_session() const {
        if (session_.empty()) return;
        try {
            server_settings settings = settings_;
            settings.query_timeout_ms = settings.connect_timeout_ms;
            support::interrupter cancellation;
            mariadb terminator(settings, server_, access::read, cancellation);
            statement session = sql("SELECT id FROM information_schema.processlist WHERE id = ");
            session << value{type::integer, session_[0].at(0)} << " AND host = " << value{type::text, session_[0].at(1)};
            for (const auto& row : terminator.rows(session)) terminator.execute("KILL " + row[0]);
        } catch (const sdk::failure&) {
            // The server is out of reach, and the caller reports the timeout.
        }
    }

    void run(const statement& what, const row_visitor& each, bool has_message_values) {
        if (what.expected_version) {
            if (version_of(what.sql) != what.expected_version) throw outdated_table_error();
            return;
        }
        MYSQL_STMT* const handle = prepare(what.sql);
        if (mysql_stmt_param_count(handle) != what.parameters.size())
            throw sql_error(sdk::status::bad_config,
                            sdk::join("the query has ", mysql_stmt_param_count(handle), " parameters instead of ", what.parameters.size()));
        std::vector<std::uint64_t> integers(what.parameters.size());
        std::vector<MYSQL_BIND> bound;
        bound.reserve(integers.size());
        for (std::size_t i = 0; i < integers.size(); ++i) bound.push_back(bind_parameter(what.parameters[i], integers[i]));
        if ((!bound.empty() && mysql_stmt_bind_param(handle, bound.data()) != 0) || mysql_stmt_execute(handle) != 0)
            throw error_of(handle, has_message_values);
        if (has_matched_no_row(raw())) ++unmatched_writes;
        do {  // CALL returns several results
            if (mysql_stmt_field_count(handle) > 0) fetch(handle, each);
        } while (mysql_stmt_more_results(handle) != 0 &&
                 (mysql_stmt_next_result(handle) <= 0 ? true : throw error_of(handle, has_message_values)));
    }

    void configure_tls(const broker::tls_settings& tls, const mariadb_address& server) const {
        const std::optional<std::string>& ca = tls.ca_file ? tls.ca_file : server.ssl_ca;
        const bool verifies = (tls.is_on() || server.verifies()) && !tls.accept_invalid_certs;
        const bool ignores_name = server.ssl_mode == "verify_ca" && !tls.is_on() && ca && can_verify_chain_alone();
        const my_bool is_on = tls.is_on() || server.tries_tls() ? 1 : 0;
        const my_bool verifies_name = verifies && !ignores_name ? 1 : 0;
        set(MYSQL_OPT_SSL_ENFORCE, &is_on);
        set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies_name);
        if (ca && verifies) set(MYSQL_OPT_SSL_CA, ca->c_str());
        // An empty fingerprint is not compared, but makes the library refuse a server without TLS before it logs in.
        if ((tls.is_on() || server.requires_tls()) && can_verify_chain_alone()) set(MARIADB_OPT_TLS_PEER_FP, "");
        if (tls.cert_file) set(MYSQL_OPT_SSL_CERT, tls.cert_file->c_str());
        if (tls.key_file) set(MYSQL_OPT_SSL_KEY, tls.key_file->c_str());
        if (tls.cert_password) set(MARIADB_OPT_TLS_PASSPHRASE, tls.cert_password->c_str());
    }

    MYSQL_STMT* prepare(const std::string& text) {
        begin_call();
        if (const auto known = prepared_.find(text); known != prepared_.end()) return known->second.get();
        if (prepared_.size() >= max_cached_statements) prepared_.clear();
        broker::owned<MYSQL_STMT, mysql_stmt_close> handle(mysql_stmt_init(raw()));
        if (!handle) throw last_error();
        if (mysql_stmt_prepare(handle.get(), text.data(), text.size()) != 0) throw error_of(handle.get());
        return prepared_.emplace(text, std::move(handle)).first->second.get();
    }

    void fetch(MYSQL_STMT* handle, const row_visitor& each) {
        mariadb_rows result(handle, settings_.bits == bit_format::number);
        for (auto state = result.fetch(); state != mariadb_rows::outcome::end; state = result.fetch()) {
            if (state == mariadb_rows::outcome::error) throw error_of(handle);
            library_row_ = result.library_row();
            if (each) each(result.names(), result.row());
        }
    }

    support::interrupter& cancellation_;
    const server_settings settings_;
    const mariadb_address server_;
    std::string server_mode_;
    values library_row_;
    text_rows session_;  // one row with the id and the client's address, if they are known
    std::optional<broker::clock::time_point> call_began_;
    broker::owned<MYSQL, mysql_close> handle_;
    std::unordered_map<std::string, broker::owned<MYSQL_STMT, mysql_stmt_close>> prepared_;
    std::size_t max_packet_ = 16 << 20;
};

}  // namespace

void check_mariadb_url(const std::string& url) { static_cast<void>(mariadb_address(url)); }

std::unique_ptr<connection> connect_mariadb(const server_settings& with, const std::string& url, access need,
                                            support::interrupter& cancellation) {
    mariadb_address server(url);
    std::unique_ptr<mariadb> database;
    try {
        database = std::make_unique<mariadb>(with, server, need, cancellation);
    } catch (const handshake_error& handshake) {
        if (!server.ssl_mode.empty() || with.tls.is_on()) throw;
        server.ssl_mode = "disabled";
        try {
            database = std::make_unique<mariadb>(with, server, need, cancellation);
        } catch (const sql_error& error) {
            throw sql_error(handshake.answer, sdk::join(handshake.what(), "; without TLS: ", error.what()));
        }
    }
    database->identify_session();
    return database;
}

}  // namespace mqb::sqlx
