// The rows of an option table, nested options included, as text and as JSON.
#pragma once

#include "host/config/surface/shown_options.hpp"

namespace mqb::host {

struct option_row {
    config::shown_option option;
    std::string name;      // with dots between levels, and [] for the items of a list
    std::string own_name;  // in the same form
    bool is_required = false;
    bool has_default_by_rule = false;
    bool has_varying_default = false;
};

[[nodiscard]] std::vector<option_row> option_rows(const config::schema& options, std::uint32_t side);

// The common and the required options, and then the names of the others. Without `common`, every row.
[[nodiscard]] std::string option_table(std::vector<option_row> rows, const std::vector<std::string>& common, std::uint32_t side);

// The rows that have a common name, as a list.
[[nodiscard]] std::string common_names_json(const config::schema& options, std::uint32_t sides);

}  // namespace mqb::host
