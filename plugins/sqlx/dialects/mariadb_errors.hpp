// Decides whether an error of MariaDB or MySQL concerns a row, the configuration or the state of the server.
#pragma once

#include "sql/connection.hpp"

namespace mqb::sqlx {

// `has_message_values`: the error comes from running a statement with the values of messages, which an unknown error is attributed to.
sql_error mariadb_error(unsigned code, std::string_view state, std::string_view message, bool has_message_values);

// For a statement that tries to commit or roll back within an XA transaction.
sql_error transaction_control_error();

// An assignment for ON DUPLICATE KEY UPDATE that changes nothing, but fails if the colliding row has another key, or is not identical
// in the columns of `exact_key`. The names are quoted.
std::string same_key_assertion(std::span<const std::string> key, std::span<const std::string> exact_key);

}  // namespace mqb::sqlx
