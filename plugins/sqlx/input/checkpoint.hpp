// Where a cursor is saved: a table of the source database or of another one, or a file.
#pragma once

#include "drivers/connection.hpp"
#include "support/checkpoint_file.hpp"

namespace mqb::sqlx {

// A position is the values of the ordering columns: "int:3" for one, and "row:" with a JSON array of those for several.
std::string encode_position(values cells);
// Throws bad_config.
std::vector<owned_value> decode_position(std::string_view text);

// Threads: one. Errors: as for connection.
class checkpoint {
public:
    // Throws bad_config.
    static void check(const config& with) { static_cast<void>(place_of(with)); }
    static bool is_in_source(const config& with);

    // Requires `cursor_id`. `source` and `cancellation` must outlive it.
    checkpoint(const config& with, connection& source, support::interrupter& cancellation);

    // Empty if none is saved.
    std::string load() const;
    void save(const std::string& position) const;

private:
    struct place {
        std::string file, url, table;
    };
    static place place_of(const config& with);

    const std::string key_, source_name_;
    std::optional<support::checkpoint_file> file_;
    std::unique_ptr<connection> own_;
    connection* database_;
    std::string table_;
};

}  // namespace mqb::sqlx
