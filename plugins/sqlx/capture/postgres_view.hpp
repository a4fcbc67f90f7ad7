// A read view on PostgreSQL, which lists the transactions that it does not show.
#pragma once

#include "snapshot/read_view.hpp"

namespace mqb::sqlx::snapshots {

// As capture::make_view. `companion` is the session that the capture queries beside the view, and must outlive it.
std::unique_ptr<read_view> make_postgres_view(std::unique_ptr<connection> session, connection& companion, const std::string& exported);

}  // namespace mqb::sqlx::snapshots
