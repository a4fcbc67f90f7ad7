#include "settings.hpp"

#include "binlog/gtid.hpp"
#include "support/checkpoint.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::sqlx::mysql {

void capture_settings::check(std::uint32_t /*side*/) const {
    if (dialect_of(url) != mariadb_dialect()) throw sdk::bad_config("url: must begin with mysql:// or mariadb://");
    check_server();
    check_mirror_options(mode(), *this, on_schema_change);
    if (checkpoint_store && !support::is_host_store(checkpoint_store) && !support::checkpoint_path(checkpoint_store->text))
        throw sdk::bad_config("checkpoint_store: must be a path, file:///PATH or a store");
    for (const std::string& name : listed_tables()) {
        if (name == "*.*") continue;
        const std::size_t table_begin = name.find('.') + 1;
        const bool has_pattern = name.starts_with("*.") || (name.find('*') != std::string::npos && name.substr(table_begin) != "*");
        if (name.starts_with('.') || table_begin == name.size() || has_pattern)
            throw sdk::bad_config("tables: ", broker::quoted(name), " is not NAME, DATABASE.NAME or DATABASE.*");
    }
    try {
        binlog::gtid_set::parse(start_gtids.value_or(""));
    } catch (const sdk::failure& error) { throw sdk::bad_config("start_gtids: ", error.what()); }
}

std::vector<std::string> capture_settings::listed_tables() const { return broker::split(tables.empty() ? "*" : joined(tables, ","), ','); }

}  // namespace mqb::sqlx::mysql
