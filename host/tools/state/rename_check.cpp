#include "host/tools/state/rename_check.hpp"

#include "core/route/chain/stamp_roles.hpp"
#include "core/sha256_sum.hpp"
#include "host/config/shared_positions.hpp"
#include "host/config/stamp_scopes.hpp"
#include "host/server/exit_code.hpp"

#include <fmt/format.h>

namespace mqb::host::state_tools {

namespace {

[[noreturn]] void refuse_rename(const std::string& path, const std::string& option, const std::string& value) {
    throw checkpoint_error(fmt::format(R"({}: the position is named after the route; set "{}: {}" to keep it)", path, option, value),
                           exit_bad_input);
}

bool reads_recorded_source(const config::reader_position& reader, const recorded_position& old) {
    const std::string source = config::source_identity(reader);
    core::sha256_sum digest;
    digest.add(source.data(), source.size());
    return digest.finish().starts_with(old.source);
}

void check_recorded_position(const workspace& site, const config::planned_route& route, const recorded_position& old) {
    const config::reader_position* successor = nullptr;
    for (const config::reader_position& reader : route.positions) {
        if (!reads_recorded_source(reader, old)) continue;
        if (reader.name == old.name) return;
        if (reader.is_default && !reader.name.empty()) successor = &reader;
    }
    if (successor != nullptr) refuse_rename(successor->path, successor->option, old.name);
    site.warn(fmt::format(R"({} abandons the position "{}", because it has another source or position name; both can default to the )"
                          "route's name",
                          route.definition.name, old.name));
}

// Older releases kept no record, so the former name of the position is unknown.
void check_unrecorded_position(const workspace& site, const config::reader_position& reader, const std::string& route) {
    if (reader.name.empty()) return;
    if (reader.is_default)
        throw checkpoint_error(fmt::format(R"({}: the position would be "{}", and the former one is not recorded; set {} to its name, )"
                                           "or correct --from-route",
                                           reader.path, reader.name, reader.option),
                               exit_bad_input);
    if (reader.source.ends_with(route))
        site.warn(reader.path + ": if the source's name defaults to that of the route, set the old one, or its position is abandoned");
}

}  // namespace

void check_renamed_positions(const workspace& site, const config::planned_route& route, const std::string& old_name,
                             const position_record& readers) {
    const core::route_definition& definition = route.definition;
    if (readers.contains(old_name)) {
        for (const recorded_position& old : readers.at(old_name))
            if (!old.name.empty()) check_recorded_position(site, route, old);
    } else {
        for (const config::reader_position& reader : route.positions) check_unrecorded_position(site, reader, definition.name);
    }
    if (core::uses_stamps(definition, site.loaded.types.endpoints, site.loaded.types.middlewares))
        for (const config::scope_use& use : config::scopes_of(definition))
            if (!use.is_explicit) refuse_rename(use.path, "exactly_once_scope", old_name);
    if (route.has_mirror_output)
        site.warn(fmt::format(R"({} abandons the records that its mirror keeps at the target under "{}"; run `mqbridge verify` afterwards)",
                              definition.name, old_name));
}

}  // namespace mqb::host::state_tools
