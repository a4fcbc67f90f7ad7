#include "dialects.hpp"

namespace mqb::sqlx {

const dialect& dialect_of(std::string_view url) {
    const std::string_view scheme = url.substr(0, url.find(':'));
    if (scheme == "sqlite") return sqlite_dialect();
    if (url.substr(scheme.size()).starts_with("://")) {
        if (scheme == "mysql" || scheme == "mariadb") return mariadb_dialect();
        for (const std::string_view name : {"postgres", "postgresql", "postgres-cdc", "postgres_cdc", "pgcdc"})
            if (scheme == name) return postgres_dialect();
    }
    throw sdk::bad_config("url: must begin with postgres://, mysql://, mariadb:// or sqlite://");
}

}  // namespace mqb::sqlx
