// The tables in which a mirror saves rows before it deletes or overwrites them. Only an operator drops one that has rows.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace mqb::mirror {

struct saved_table {
    std::string table = {};
    std::uint64_t rows = 0;
    std::string restore = {};  // the statement that puts the rows back
    std::string remove = {};   // the statement that drops the table
};

// mqb_saved_TABLE_TIME_HASH, in at most 63 bytes. Other columns give another name, so a saved table is never altered.
std::string saved_table_name(std::string_view table, std::uint64_t time_ms, std::string_view columns);
// Whether saved_table_name() can give `name` for this table.
bool is_saved_table_of(std::string_view table, std::string_view name);

// For the log.
std::string repair_saving_text(std::string_view target, const saved_table& saved);
std::string change_saving_text(std::string_view target, const saved_table& saved);
std::string truncate_saving_text(std::string_view target, const saved_table& saved);
// The error of a change that is not applied.
std::string change_saving_failure_text(std::string_view target, std::string_view error);
// The error of a repair that has stopped before it changed anything.
std::string saving_failure_text(std::string_view error);

}  // namespace mqb::mirror
