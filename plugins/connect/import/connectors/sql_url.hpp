// The connection options of the SQL endpoints.
#pragma once

#include "../connector.hpp"

namespace mqb::connect_import {

/// Percent-encodes a part of a URL. Text with a variable is kept.
std::string url_part(std::string_view text);
/// The `ssl-mode` for a mode of MySQL's or MariaDB's JDBC driver.
std::string mysql_ssl_mode(std::string_view mode);
/// Takes the two properties, and sets `username` and `password`.
void take_sql_login(connector& subject, node& endpoint, std::string_view user_key, std::string_view password_key);
/// Takes a JDBC connector's `connection.*`, and returns the options of an `sqlx` endpoint.
node take_jdbc_connection(connector& subject);
/// Refuses a time zone other than UTC.
void take_utc_zone(properties& config, std::string_view key);
/// Whether a JDBC driver's property, named in lower case, leaves the data unchanged.
bool is_driver_tuning(std::string_view name);

}  // namespace mqb::connect_import
