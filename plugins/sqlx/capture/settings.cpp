#include "settings.hpp"

#include "support/checkpoint.hpp"

#include "options/checks.hpp"

#include <mqb/sdk/broker/url.hpp>

namespace mqb::sqlx {

void capture_config::check(std::uint32_t /*side*/) const {
    require_option(dialect_of(url) == postgres_dialect(), "url: change capture requires PostgreSQL");
    check_server();
    check_mirror_options(mode(), *this, on_schema_change);
    require_option(!slot_name.empty() && slot_name.size() <= 54 &&
                       slot_name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos,
                   sdk::join(slot_option(), ": must have 1 to 54 lower-case letters, digits and _"));
    require_option(publication.size() <= 63 && publication.find_first_of("'\"\\") == std::string::npos,
                   "publication: must have at most 63 bytes, and no quote or backslash");
    require_option(!slot_name.ends_with("_snapshot"), sdk::join(slot_option(), ": the ending _snapshot is reserved"));
    require_option(create_slot || resume, "resume: false needs create_slot");
    require_option(create_slot || mode() != capture_mode::capture_all,
                   "start: earliest needs create_slot, because the snapshot comes with a new slot");
    require_option(!checkpoint_store || support::is_host_store(checkpoint_store) || support::checkpoint_path(checkpoint_store->text),
                   "checkpoint_store: must be a path, file:///PATH or a store");
    for (const std::string& name : listed_tables()) check_table_name("tables", name);
}

std::vector<std::string> capture_config::listed_tables() const { return tables.empty() ? tables : broker::split(joined(tables, ","), ','); }

}  // namespace mqb::sqlx
