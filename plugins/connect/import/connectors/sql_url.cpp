// Turns JDBC URLs into those of the sqlx plugin.
#include "sql_url.hpp"

#include <mqb/base/url.hpp>

#include <cctype>

namespace mqb::connect_import {
namespace {

constexpr std::string_view jdbc_url_key = "connection.url";

bool is_utc(std::string_view zone) { return is_any(base::lower_case(zone), {"utc", "etc/utc", "gmt", "z", "+00:00"}); }

/// By lower-case name.
using url_parameters = std::map<std::string, std::string>;

std::string remove_parameter(url_parameters& parameters, const std::string& name) {
    const auto entry = parameters.extract(name);
    return entry ? entry.mapped() : "";
}

std::vector<std::string> postgres_parameters(url_parameters& parameters) {
    std::vector<std::string> query;
    const bool has_ssl = parameters.contains("ssl") && base::lower_case(remove_parameter(parameters, "ssl")) != "false";
    if (has_ssl) parameters.emplace("sslmode", "verify-full");
    for (const std::string name : {"sslmode", "sslrootcert", "sslcert", "sslkey"})
        if (parameters.contains(name)) query.push_back(name + "=" + remove_parameter(parameters, name));
    if (parameters.contains("currentschema"))
        query.push_back("options=-csearch_path%3D" + replace_all(remove_parameter(parameters, "currentschema"), ",", "%2C"));
    return query;
}

// MariaDB's driver verifies the server whenever it uses TLS, and MySQL's only on request.
std::vector<std::string> mysql_parameters(url_parameters& parameters, bool is_mariadb) {
    const auto uses_ssl = base::lower_case(remove_parameter(parameters, "usessl"));
    const bool requires_ssl = base::lower_case(remove_parameter(parameters, "requiressl")) == "true";
    const bool verifies = base::lower_case(remove_parameter(parameters, "verifyservercertificate")) == "true";
    if (parameters.contains("sslmode")) return {"ssl-mode=" + mysql_ssl_mode(remove_parameter(parameters, "sslmode"))};
    if (uses_ssl == "false") return {"ssl-mode=disabled"};
    if (uses_ssl == "true" && is_mariadb) return {"ssl-mode=verify_identity"};
    if (verifies) return {"ssl-mode=verify_ca"};
    if (requires_ssl || uses_ssl == "true") return {"ssl-mode=required"};
    return {};
}

// A part without a plain name and a value may be the rest of a password, so it is not quoted.
void account_for_parameters(connector& subject, const url_parameters& parameters) {
    std::vector<std::string> ignored, refused;
    for (const auto& [name, value] : parameters) {
        if (is_any(name, {"servertimezone", "connectiontimezone"}) && is_utc(value)) continue;
        if (name == "characterencoding" && is_any(base::lower_case(value), {"utf8", "utf-8"})) continue;
        if (is_driver_tuning(name))
            ignored.push_back(name);
        else
            refused.push_back(value.empty() ? "one without a value" : name);
    }
    if (!ignored.empty()) subject.note("Ignored tuning in connection.url: " + join(ignored, ", ") + ".");
    if (!refused.empty()) subject.config.refuse(jdbc_url_key, "these parameters are not supported: " + join(refused, ", "));
}

node server_connection(connector& subject, const std::string& address, std::string_view query_text) {
    url_parameters parameters;
    for (const auto& pair : split(query_text, '&')) {
        const auto equals = pair.find('=');
        parameters[base::lower_case(pair.substr(0, equals))] = equals == std::string::npos ? "" : pair.substr(equals + 1);
    }
    const auto query =
        address.starts_with("postgres") ? postgres_parameters(parameters) : mysql_parameters(parameters, address.starts_with("mariadb"));
    node endpoint;
    endpoint["url"] = literal(query.empty() ? address : address + "?" + join(query, "&"));
    take_sql_login(subject, endpoint, subject.config.has("connection.username") ? "connection.username" : "connection.user",
                   "connection.password");
    if (const auto user = remove_parameter(parameters, "user"); !user.empty())
        endpoint["username"] = literal(replace_all(user, "%40", "@"));
    if (!remove_parameter(parameters, "password").empty())
        endpoint["password"] = subject.variable("password", "the password in connection.url, without percent-encoding");
    account_for_parameters(subject, parameters);
    return endpoint;
}

}  // namespace

bool is_driver_tuning(std::string_view name) {
    return is_any(name, {"applicationname",
                         "connecttimeout",
                         "sockettimeout",
                         "logintimeout",
                         "tcpkeepalive",
                         "preparethreshold",
                         "defaultrowfetchsize",
                         "rewritebatchedinserts",
                         "stringtype",
                         "loggerlevel",
                         "autoreconnect",
                         "allowpublickeyretrieval",
                         "rewritebatchedstatements",
                         "usecursorfetch",
                         "defaultfetchsize",
                         "useserverprepstmts",
                         "cacheprepstmts",
                         "useunicode",
                         "nullcatalogmeanscurrent",
                         "allowmultiqueries"});
}

std::string url_part(std::string_view text) {
    if (text.find("${") != std::string_view::npos) return literal(text);
    std::string encoded;
    base::append_percent_encoded(encoded, text,
                                 [](char character) { return character == '/' || (character != '~' && base::is_unreserved(character)); });
    return encoded;
}

std::string mysql_ssl_mode(std::string_view mode) {
    auto name = replace_all(base::lower_case(mode), "-", "_");
    if (name == "disable") return "disabled";
    if (name == "trust") return "required";
    if (name == "verify_full") return "verify_identity";
    return name;
}

void take_sql_login(connector& subject, node& endpoint, std::string_view user_key, std::string_view password_key) {
    if (const auto user = subject.config.take(user_key, ""); !user.empty()) endpoint["username"] = literal(user);
    if (const auto password = subject.secret(password_key); !password.empty()) endpoint["password"] = password;
}

node take_jdbc_connection(connector& subject) {
    properties& config = subject.config;
    config.ignore(
        {"connection.attempts", "connection.backoff.ms", "connection.pool.*", "connection.restart.on.errors", "hibernate.c3p0.*"});
    for (const auto& key : config.unread("connection."))
        if (is_driver_tuning(base::lower_case(simple_name(key)))) config.ignore({key});
    config.take_choice("dialect.name", "", {"", "PostgreSqlDatabaseDialect", "MySqlDatabaseDialect", "SqliteDatabaseDialect"});
    const auto url = config.require(jdbc_url_key);
    const auto query_start = url.find('?');
    const auto address = url.substr(0, query_start);
    const auto query = query_start == std::string::npos ? "" : url.substr(query_start + 1);
    const auto scheme = base::split_url(address).scheme;
    const bool is_plain = address.find_first_of("@;,(=&") == std::string::npos;
    if (is_plain && is_any(scheme, {"jdbc:postgresql", "jdbc:mysql", "jdbc:mariadb"}))
        return server_connection(subject, address.substr(address.find(':') + 1), query);
    if (url.starts_with("${") && url.find('}') == url.size() - 1)
        return server_connection(subject, subject.variable("url", "connection.url as postgres://HOST/DATABASE or mysql://HOST/DATABASE"),
                                 "");

    config.accept({"connection.user", "connection.username", "connection.password"});
    constexpr std::string_view sqlite = "jdbc:sqlite:";
    if (url.starts_with(sqlite) && url.find_first_of(":?", sqlite.size()) == std::string::npos)
        return node::map({{"url", "sqlite://" + url_part(url.substr(sqlite.size()))}});
    config.refuse(jdbc_url_key,
                  "must be jdbc:postgresql://, jdbc:mysql:// or jdbc:mariadb:// with one HOST:PORT/DATABASE, or jdbc:sqlite:FILE");
    return {};
}

void take_utc_zone(properties& config, std::string_view key) {
    if (!is_utc(config.take(key, "UTC"))) config.refuse(key, "the route reads and writes times only in UTC");
}

}  // namespace mqb::connect_import
