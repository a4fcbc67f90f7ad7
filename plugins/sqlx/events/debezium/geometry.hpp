// Appends Debezium's JSON for points and geometries, which it carries as well-known binary (WKB).
#pragma once

#include "field_type.hpp"

namespace mqb::sqlx::events::debezium {

// From `(x,y)`.
fidelity append_postgres_point(std::string& to, std::string_view text, std::string& buffer);
// From extended WKB in hexadecimal.
fidelity append_postgis_geometry(std::string& to, std::string_view text, std::string& buffer);
// Both from the SRID followed by WKB.
fidelity append_mysql_point(std::string& to, std::string_view bytes);
fidelity append_mysql_geometry(std::string& to, std::string_view bytes);

}  // namespace mqb::sqlx::events::debezium
