// A read view on MySQL or MariaDB.
#pragma once

#include "snapshot/read_view.hpp"

namespace mqb::sqlx::snapshots {

std::unique_ptr<read_view> make_mysql_view(std::unique_ptr<connection> session, events::server_kind server);
// As capture::exclude_writers.
std::string exclude_mysql_writers(connection& session, const std::set<std::string>& tables);

}  // namespace mqb::sqlx::snapshots
