// The rows of one transaction, and the statements that write them.
#pragma once

#include "drivers/connection.hpp"

#include <memory_resource>

namespace mqb::sqlx {

// How rows with the same columns are written.
struct row_shape {
    enum class form {
        single,  // `head` is the whole statement for one row
        multi,   // head, a list of values for each row, tail
        copy     // `head` is a COPY command
    };
    form kind;
    std::string head, tail = {};
};

class bulk {
public:
    struct row {
        std::uint64_t ticket;  // a message may have several consecutive rows
        std::shared_ptr<const row_shape> shape;
        values cells;
        std::size_t bytes = 0, key_hash = 0;  // the hash is 0 without an upsert key
    };

    explicit bulk(dialect language) noexcept : language_(language) {}

    // Copies the cells.
    void add(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells, std::size_t key_hash = 0);
    // Removes the last rows, which statements() must not have seen.
    void truncate(std::size_t size) { rows_.resize(size); }
    std::span<const row> rows() const noexcept { return rows_; }
    // It should fit into the socket buffers, so that the next one can be prepared while the server works.
    bool is_full() const noexcept { return bytes_ >= (3 << 20) || rows_.size() >= 32'768; }

    // The statements for all rows. A further call converts only the rows added since.
    std::span<const statement> statements();
    std::vector<statement> statements_for(std::span<const row> some) const;

private:
    void append_statements(std::span<const row> some, std::vector<statement>& to) const;
    statement insert_of(std::span<const row> run) const;

    const dialect language_;
    std::pmr::monotonic_buffer_resource memory_{64 << 10};
    std::vector<row> rows_;
    std::vector<statement> statements_;
    std::size_t converted_ = 0, bytes_ = 0;
};

}  // namespace mqb::sqlx
