// Checks that the options of several endpoints need. They throw bad_config.
#pragma once

#include "sql/statement.hpp"
#include "sql/table.hpp"

namespace mqb::sqlx {

inline void require_option(bool is_valid, std::string_view problem) {
    if (!is_valid) throw sdk::bad_config(problem);
}

inline void check_table_name(std::string_view option, std::string_view name) {
    if (!is_table_name(name))
        throw sdk::bad_config(option, ": ", broker::quoted(name),
                              " is not NAME or SCHEMA.NAME with 1 to 63 letters, digits and _ in each part");
}

}  // namespace mqb::sqlx
