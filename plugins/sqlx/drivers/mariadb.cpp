// A MariaDB or MySQL connection on MariaDB Connector/C.
#include "connection.hpp"
#include "mariadb_errors.hpp"

#include <mqb/sdk/broker/url.hpp>

#include <errmsg.h>
#include <mysql.h>
#include <unordered_map>

namespace mqb::sqlx {

namespace {

constexpr broker::scheme mariadb_schemes[] = {{"mysql", 3306}, {"mariadb", 3306}};

struct mariadb_address : broker::url {
    explicit mariadb_address(const std::string& text) : url(text, mariadb_schemes) {
        for (const auto& [name, setting] : parameters) {
            if (name == "ssl-mode" || name == "sslmode")
                ssl_mode = lower_case(setting);
            else if (name == "ssl-ca" || name == "sslca")
                ssl_ca = setting;
            else if (name == "socket")
                socket = setting;
            else
                throw sdk::bad_config("url: the parameter ", broker::quoted(name), " is not one of ssl-mode, ssl-ca and socket");
        }
        if (!requires_tls() && ssl_mode != "disabled" && ssl_mode != "preferred")
            throw sdk::bad_config("url: ssl-mode must be disabled, preferred, required, verify_ca or verify_identity");
        if (path.empty()) throw sdk::bad_config("url: the database is missing; use mysql://HOST/DATABASE");
    }
    bool verifies() const { return ssl_mode == "verify_ca" || ssl_mode == "verify_identity"; }
    bool requires_tls() const { return ssl_mode == "required" || verifies(); }

    std::string ssl_mode = "disabled";
    std::optional<std::string> ssl_ca, socket;
};

type type_of_field(const MYSQL_FIELD& field) {
    constexpr unsigned binary_charset = 63;
    MARIADB_CONST_STRING format{};
    if (mariadb_field_attr(&format, &field, MARIADB_FIELD_ATTR_FORMAT_NAME) == 0 && std::string_view(format.str, format.length) == "json")
        return type::json;
    switch (field.type) {
        case MYSQL_TYPE_TINY: return field.length == 1 ? type::boolean : type::integer;
        case MYSQL_TYPE_SHORT:
        case MYSQL_TYPE_INT24:
        case MYSQL_TYPE_LONG:
        case MYSQL_TYPE_LONGLONG:
        case MYSQL_TYPE_YEAR: return type::integer;
        case MYSQL_TYPE_NEWDECIMAL:
        case MYSQL_TYPE_FLOAT:
        case MYSQL_TYPE_DOUBLE: return type::number;
        case MYSQL_TYPE_DATETIME:
        case MYSQL_TYPE_TIMESTAMP: return type::timestamp;
        case MYSQL_TYPE_DATE:
        case MYSQL_TYPE_TIME: return type::text;
        case MYSQL_TYPE_JSON: return type::json;
        default: return field.charsetnr == binary_charset ? type::binary : type::text;
    }
}

std::vector<column> columns_of(MYSQL_STMT* handle) {
    const broker::owned<MYSQL_RES, mysql_free_result> described(mysql_stmt_result_metadata(handle));
    std::vector<column> all;
    for (unsigned i = 0; described && i < mysql_num_fields(described.get()); ++i) {
        const MYSQL_FIELD& field = *mysql_fetch_field_direct(described.get(), i);
        all.push_back({{field.name, field.name_length}, type_of_field(field)});
    }
    return all;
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

class mariadb final : public connection {
public:
    mariadb(const server_settings& with, const mariadb_address& server, access need, support::interrupter& cancellation)
        : connection(dialect::mariadb), cancellation_(cancellation), settings_(with), server_(server) {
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
            throw sql_error(error.answer, sdk::join(server.address(), ": ", error.what()));
        }
        if ((with.tls.is_on() || server.requires_tls()) && mysql_get_ssl_cipher(raw()) == nullptr)
            throw sdk::bad_config(server.address(), " does not support TLS");
        cancellation_.watch(static_cast<int>(mysql_get_socket(raw())));
        execute("SET time_zone = '+00:00', autocommit = 1, sql_mode = CONCAT(@@sql_mode, ',STRICT_ALL_TABLES')");
        execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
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

    void check_statement(const std::string& text) override { prepare(text); }

    void execute(const std::string& text) override {
        begin_call();
        if (mysql_real_query(raw(), text.data(), text.size()) != 0) throw last_error();
    }

    void query(const statement& what, const row_visitor& each) override { run(what, each, what.has_message_values); }

    std::optional<table_description> describe(std::string_view name) override {
        const std::size_t dot = name.find('.');
        const auto of_table = [&](std::string_view query) {
            statement out = sql(query);
            out << " table_name = " << value{type::text, name.substr(dot + 1)} << " AND table_schema = ";
            return dot == std::string_view::npos ? out << "DATABASE()" : out << value{type::text, name.substr(0, dot)};
        };
        const text_rows declared = rows(of_table("SELECT column_name, column_type, extra FROM information_schema.columns WHERE"));
        if (declared.empty()) return {};
        table_description out{quote_table(language, name), {}, {}, {}};
        const std::string probe = sdk::join("SELECT * FROM ", out.sql_name, " LIMIT 0");
        prepared_.erase(probe);
        out.columns = columns_of(prepare(probe));
        for (const auto& row : declared)
            if (const auto found = std::ranges::find(out.columns, row[0], &column::name); found != out.columns.end()) {
                found->declared_type = row[1];
                found->is_generated = row[2].starts_with("VIRTUAL") || row[2].starts_with("STORED");
            }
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

    sql_error last_error() const {
        if (has_timed_out(mysql_errno(raw()))) return timed_out();
        return mariadb_error(mysql_errno(raw()), mysql_sqlstate(raw()), mysql_error(raw()), false);
    }
    sql_error error_of(MYSQL_STMT* handle, bool has_message_values = false) const {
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
        sql_error error(sdk::status::disconnected,
                        sdk::join("the server did not respond within query_timeout_ms (", settings_.query_timeout_ms, ')'));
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
        do {  // CALL returns several results
            if (mysql_stmt_field_count(handle) > 0) fetch(handle, each);
        } while (mysql_stmt_more_results(handle) != 0 &&
                 (mysql_stmt_next_result(handle) <= 0 ? true : throw error_of(handle, has_message_values)));
    }

    void configure_tls(const broker::tls_settings& tls, const mariadb_address& server) const {
        const my_bool is_on = tls.is_on() || server.ssl_mode != "disabled" ? 1 : 0;
        const my_bool verifies = (tls.is_on() || server.verifies()) && !tls.accept_invalid_certs ? 1 : 0;
        set(MYSQL_OPT_SSL_ENFORCE, &is_on);
        set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies);
        if (const auto& ca = tls.ca_file ? tls.ca_file : server.ssl_ca; ca && verifies != 0) set(MYSQL_OPT_SSL_CA, ca->c_str());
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

    // The library converts every value to text. A buffer grows when a value does not fit.
    void fetch(MYSQL_STMT* handle, const row_visitor& each) const {
        struct cell {
            std::string buffer = std::string(512, '\0');
            unsigned long size = 0;
            my_bool is_null = 0;
        };
        const std::vector<column> names = columns_of(handle);
        std::vector<cell> cells(names.size());
        std::vector<MYSQL_BIND> bound(names.size());
        std::vector<value> row(names.size());
        const auto bind_results = [&] {
            for (std::size_t i = 0; i < cells.size(); ++i) {
                bound[i].buffer_type = MYSQL_TYPE_STRING;
                bound[i].buffer = cells[i].buffer.data();
                bound[i].buffer_length = cells[i].buffer.size();
                bound[i].length = &cells[i].size;
                bound[i].is_null = &cells[i].is_null;
            }
            if (mysql_stmt_bind_result(handle, bound.data()) != 0) throw error_of(handle);
        };
        bind_results();
        const broker::owned<MYSQL_STMT, mysql_stmt_free_result> unread_rows(handle);
        for (int state = 0; (state = mysql_stmt_fetch(handle)) != MYSQL_NO_DATA;) {
            if (state == 1) throw error_of(handle);
            bool has_grown = false;
            for (std::size_t i = 0; i < cells.size(); ++i) {
                if (cells[i].is_null == 0 && cells[i].size > cells[i].buffer.size()) {
                    cells[i].buffer.resize(cells[i].size);
                    bound[i].buffer = cells[i].buffer.data();
                    bound[i].buffer_length = cells[i].buffer.size();
                    has_grown = true;
                    if (mysql_stmt_fetch_column(handle, &bound[i], static_cast<unsigned>(i), 0) != 0) throw error_of(handle);
                }
                row[i] = cells[i].is_null != 0 ? value{} : value{names[i].kind, {cells[i].buffer.data(), cells[i].size}};
                if (row[i].kind != type::boolean) continue;
                const std::string_view number = row[i].data;
                row[i] =
                    number == "0" || number == "1" ? value{type::boolean, number == "1" ? "true" : "false"} : value{type::integer, number};
            }
            if (each) each(names, row);
            if (has_grown) bind_results();  // only now, because binding discards the current row
        }
    }

    support::interrupter& cancellation_;
    const server_settings settings_;
    const mariadb_address server_;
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
    auto database = std::make_unique<mariadb>(with, mariadb_address(url), need, cancellation);
    database->identify_session();
    return database;
}

}  // namespace mqb::sqlx
