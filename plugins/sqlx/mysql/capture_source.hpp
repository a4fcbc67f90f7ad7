// Change capture from MySQL and MariaDB: the changes in the binary log, and snapshots beside them.
#pragma once

#include "settings.hpp"
#include "source/source.hpp"

namespace mqb::sqlx::mysql {

std::unique_ptr<source> make_capture_source(const sdk::context& context, const capture_settings& settings);

}  // namespace mqb::sqlx::mysql
