// MariaDB's compressed events and columns, and MySQL's compressed transactions. Errors: unreadable.
#pragma once

#include "event.hpp"

#include <functional>

namespace mqb::sqlx::binlog {

// A header byte, the original size, and zlib data.
std::string inflate_block(std::string_view block);

// Holds one inner event in memory at a time. Each gets the position of the outer event.
void expand_transaction(const event& compressed, const std::function<void(const event&)>& visit);

}  // namespace mqb::sqlx::binlog
