// Prints MySQL's binary JSON as the server does.
#pragma once

#include <string>
#include <string_view>

namespace mqb::sqlx::binlog {

// Throws unreadable.
void append_binary_json(std::string& to, std::string_view document);

}  // namespace mqb::sqlx::binlog
