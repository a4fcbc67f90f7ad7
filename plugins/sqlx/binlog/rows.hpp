// Decodes the rows of an insert, update or delete event. Errors: unreadable.
#pragma once

#include "event.hpp"
#include "sql/value.hpp"
#include "table_map.hpp"

namespace mqb::sqlx::binlog {

enum class row_operation : std::uint8_t { none, insert, update, erase };

row_operation operation_of(event_type code) noexcept;

// A cell borrows from the event, from the table map or from the buffer with its index. Text is in the character set of its column.
struct row_image {
    std::vector<value> cells;
    std::vector<std::string> buffers;
};

// Throws unless the event has the whole value of every column.
void require_full_rows(const event& source, const table_name& table);

// Whether the session had foreign_key_checks off, so that nothing cascaded.
bool ignores_foreign_keys(const event& source);

class row_reader {
public:
    // The event's body and the table must outlive it.
    row_reader(const event& source, const table_map& table);
    row_reader(const row_reader&) = delete;
    row_reader& operator=(const row_reader&) = delete;

    // An image that the operation lacks gets no cells. Returns false after the last row.
    bool next(row_image& before, row_image& after);

private:
    void read_image(row_image& image);

    const table_map& table_;
    std::string inflated_;
    byte_reader input_;
    row_operation operation_;
};

}  // namespace mqb::sqlx::binlog
