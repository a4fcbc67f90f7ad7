// The type names that MySQL and MariaDB add to the standard ones. SQLite's tables commonly use them too.
#pragma once

#include "sql/sql_type.hpp"

namespace mqb::sqlx {

inline constexpr known_type mysql_types[] = {{"tinyint", family::integer, 8},
                                             {"mediumint", family::integer, 24},
                                             {"year", family::integer, 16},
                                             {"float", family::real, 32},
                                             {"double", family::real, 64},
                                             {"tinytext", family::text, 0xff},
                                             {"text", family::text, 0xffff},
                                             {"mediumtext", family::text, 0xffffff},
                                             {"longtext", family::text},
                                             {"enum", family::choice},
                                             {"set", family::choice},
                                             {"datetime", family::timestamp},
                                             {"binary", family::binary, 1},
                                             {"varbinary", family::binary},
                                             {"tinyblob", family::binary, 0xff},
                                             {"blob", family::binary, 0xffff},
                                             {"mediumblob", family::binary, 0xffffff},
                                             {"longblob", family::binary},
                                             {"vector", family::binary},
                                             {"geometry", family::binary},
                                             {"point", family::binary},
                                             {"linestring", family::binary},
                                             {"polygon", family::binary},
                                             {"multipoint", family::binary},
                                             {"multilinestring", family::binary},
                                             {"multipolygon", family::binary},
                                             {"geometrycollection", family::binary}};

}  // namespace mqb::sqlx
