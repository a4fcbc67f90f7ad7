// Global transaction identifiers, and sets of them in the notations of MySQL and MariaDB.
#pragma once

#include "bytes.hpp"

#include <map>
#include <optional>

namespace mqb::sqlx::binlog {

struct gtid {
    std::string origin;  // MySQL: UUID or UUID:TAG. MariaDB: the domain.
    std::uint64_t number = 0;
    std::optional<std::uint64_t> server_id;  // only on MariaDB

    std::string text() const;
    // Names the sequence of its number. After a failover, MariaDB can reuse the numbers of a domain under another server id.
    std::string series() const;
    static gtid in_series(std::string_view series, std::uint64_t number);
};

// MySQL lists intervals for each origin. MariaDB names the last transaction of each domain, which implies those before it.
class gtid_set {
public:
    // Throws bad_config.
    static gtid_set parse(std::string_view text);

    void add(const gtid& id);
    // Removes this transaction and the later ones of its origin.
    void remove_from(const gtid& id);
    // The lowest number from which the set has all transactions of this origin before `id`.
    std::uint64_t run_start(const gtid& id) const;
    bool contains(const gtid& id) const;
    bool contains(const gtid_set& other) const;
    // The lowest number of this origin that the set lacks.
    std::uint64_t first_missing(const std::string& origin) const;
    std::string text() const;
    // For MySQL's COM_BINLOG_DUMP_GTID.
    std::string encoded() const;

private:
    using intervals = std::map<std::uint64_t, std::uint64_t>;  // first to last; they neither overlap nor touch

    bool parse_mysql_origin(std::string_view text);
    bool parse_mariadb_domain(std::string_view text);
    void add_interval(const std::string& origin, std::uint64_t first, std::uint64_t last);
    bool contains_interval(const std::string& origin, std::uint64_t first, std::uint64_t last) const;

    std::map<std::string, intervals> origins_;
    std::map<std::string, gtid> domains_;
};

// Requires 16 bytes.
std::string uuid_text(std::string_view bytes);

}  // namespace mqb::sqlx::binlog
