// The source's side of a mirror's check and cut-over. Errors: as for connection.
#pragma once

#include "events/catalog_facts.hpp"
#include "session.hpp"

namespace mqb::sqlx::mysql {

mirror::report report_catalog(session& link, const capture_settings& settings, mirror::report_action action);

}  // namespace mqb::sqlx::mysql
