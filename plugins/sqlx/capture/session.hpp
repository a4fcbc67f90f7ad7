// Opens the sessions of a capture, so that settings of the server, the database or the role neither end them nor change values.
#pragma once

#include "drivers/postgres.hpp"
#include "settings.hpp"

namespace mqb::sqlx {

// `role` is reader or replication. Errors: as for connection.
std::unique_ptr<postgres> open_capture_session(const capture_config& settings, const std::string& url, postgres::role role,
                                               support::interrupter& cancellation);

// Throws bad_config, naming each server setting that rules out logical replication.
void require_logical_replication(connection& database);

// `status_interval`, or less if the server's wal_sender_timeout needs that.
std::chrono::milliseconds status_interval(connection& database, const capture_config& settings);

}  // namespace mqb::sqlx
