#include "drivers.hpp"

#include "postgres.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/broker/failover.hpp>

#include <cstdlib>

namespace mqb::sqlx {

namespace {

// Empty if the URL sends no password, or names only this machine.
std::string remote_login_server(const server_settings& settings) {
    for (const std::string& url : broker::split_servers(settings.url)) {
        const base::url_parts parts = base::split_url(url);
        const bool has_password = settings.password || parts.user_info.contains(':') || parts.query.contains("password=");
        const bool is_socket = parts.host.empty() || lower_case(parts.host).starts_with("%2f") || parts.query.contains("socket=");
        if (has_password && !is_socket && !broker::is_local_server(parts.host)) return std::string(parts.host);
    }
    return {};
}

// The mode of libpq or of the MySQL client, in lower case. Empty if it is left to their default.
std::string tls_mode_of(const std::string& url) {
    const std::string query = lower_case(base::split_url(url).query);
    for (const std::string_view parameter : {"sslmode=", "ssl-mode=", "ssl_mode="})
        if (const std::size_t start = query.find(parameter); start != std::string::npos) {
            const std::string rest = query.substr(start + parameter.size());
            return rest.substr(0, rest.find('&'));
        }
    const char* const inherited = dialect_of(url) == postgres_dialect() ? std::getenv("PGSSLMODE") : nullptr;
    return inherited != nullptr ? inherited : "";
}

}  // namespace

void server_settings::check_server() const {
    check_shared();
    const dialect& language = dialect_of(url);
    if (language == sqlite_dialect()) {
        if (username || password || tls.is_on()) throw sdk::bad_config("username, password and tls do not apply to SQLite");
        return check_sqlite_url(url);
    }
    for (const std::string& one : broker::split_servers(url)) {
        const std::string_view path = base::split_url(one).path;
        if (path.find('@') != std::string_view::npos) throw sdk::bad_config("url: in a password, write / as %2F");
        if (dialect_of(one) != language) throw sdk::bad_config("url: all servers in a list must be of the same kind");
        language == postgres_dialect() ? check_postgres_url(one) : check_mariadb_url(one);
    }
}

void server_settings::warn_of_server_risks(sdk::host_ref host) const {
    const auto has = [text = lower_case(url)](std::string_view part) { return text.find(part) != std::string::npos; };
    const std::string mode = tls_mode_of(url);
    const bool requires_tls = tls.is_on() || mode.starts_with("require") || mode.starts_with("verify");
    warn_of_exposure(host, "the database", requires_tls ? sdk::broker::encryption::on : sdk::broker::encryption::optional, false);
    if (const std::string server = requires_tls ? "" : remote_login_server(*this); !server.empty())
        host.warning("credentials are sent to ", server, " without TLS", mode.starts_with("disable") ? "" : " unless the server offers it",
                     "; set tls: true to encrypt them and to verify the server");
    if (dialect_of(url) != mariadb_dialect() || tls.is_on()) return;
    if ((has("ssl-ca=") || has("sslca=")) && !has("mode=verify_"))
        host.warning("url: ssl-ca has no effect, so the server is not verified; add ssl-mode=verify_ca or ssl-mode=verify_identity");
}

std::pair<std::string, std::string> split_table_url(std::string_view url) {
    const std::size_t query = std::min(url.find('?'), url.size());
    const std::string_view base = url.substr(0, query);
    const std::size_t database = base.find('/', base.rfind("://") + 3);
    const std::size_t table = database == std::string_view::npos ? database : base.find('/', database + 1);
    if (table == std::string_view::npos) return {std::string(url), {}};
    return {sdk::join(base.substr(0, table), url.substr(query)), std::string(base.substr(table + 1))};
}

void try_servers(const server_settings& with, const std::function<void(const std::string&)>& open) {
    with.check_files();
    std::vector<std::string> reasons;
    bool is_permanent = true;
    for (const std::string& url : broker::split_servers(with.url)) {
        try {
            return open(url);
        } catch (const sdk::failure& failed) {
            reasons.emplace_back(failed.what());
            is_permanent = is_permanent && failed.answer == sdk::status::bad_config;
        }
    }
    throw sdk::failure(is_permanent ? sdk::status::bad_config : sdk::status::disconnected, joined(reasons, "; "));
}

std::unique_ptr<connection> connect_to(const server_settings& with, access need, support::interrupter& cancellation) {
    if (dialect_of(with.url) == sqlite_dialect()) return open_sqlite(with, need);
    std::unique_ptr<connection> made;
    try_servers(with, [&](const std::string& url) {
        if (dialect_of(url) == postgres_dialect())
            made =
                std::make_unique<postgres>(with, url, need == access::read ? postgres::role::reader : postgres::role::writer, cancellation);
        else
            made = connect_mariadb(with, url, need, cancellation);
    });
    return made;
}

}  // namespace mqb::sqlx
