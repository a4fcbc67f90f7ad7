#include "options.hpp"

#include "options/checks.hpp"

#include <fnmatch.h>

namespace mqb::sqlx::snapshots {

void mirror_settings::check_mirror_options(capture_mode mode, const events::format_settings& format,
                                           std::optional<schema_change_action> on_schema_change) const {
    for (const std::string& pattern : exclude_tables) {
        const bool has_name = !pattern.empty() && !pattern.starts_with('.') && !pattern.ends_with('.');
        if (!has_name) throw sdk::bad_config("exclude_tables: '", pattern, "' is not a pattern for NAME or SCHEMA.NAME");
    }
    require_option(!verify_interval_ms || mode != capture_mode::snapshot, "verify_interval: cannot be combined with consume: snapshot");
    if (!repair) return;
    require_option(mode == capture_mode::capture_all, "repair: needs the existing rows and the changes; set start: earliest");
    require_option(format.column_types, "repair: needs column_types: true");
    require_option(!on_schema_change || on_schema_change == schema_change_action::snapshot,
                   "repair: follows schema changes itself; remove on_schema_change");
}

bool mirror_settings::excludes(std::string_view schema, std::string_view table) const {
    return std::ranges::any_of(exclude_tables, [&](const std::string& pattern) {
        const bool has_schema = pattern.find('.') != std::string::npos;
        const std::string name = has_schema ? sdk::join(schema, '.', table) : std::string(table);
        return ::fnmatch(pattern.c_str(), name.c_str(), 0) == 0;
    });
}

}  // namespace mqb::sqlx::snapshots
