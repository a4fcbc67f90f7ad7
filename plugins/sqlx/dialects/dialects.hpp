// The supported dialects.
#pragma once

#include "sql/dialect.hpp"

namespace mqb::sqlx {

const dialect& postgres_dialect() noexcept;
// Also for MySQL.
const dialect& mariadb_dialect() noexcept;
const dialect& sqlite_dialect() noexcept;

// Throws bad_config for an unknown scheme.
const dialect& dialect_of(std::string_view url);

// A string constant that means the same under every setting of standard_conforming_strings.
std::string postgres_constant(std::string_view text);

}  // namespace mqb::sqlx
