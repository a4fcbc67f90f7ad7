// The rows of one transaction, and the statements that write them.
#pragma once

#include "connection.hpp"

#include <memory_resource>

namespace mqb::sqlx {

enum class row_age : std::uint8_t { current, old };

// How rows with the same columns are written.
struct row_shape {
    enum class form {
        single,  // `head` is the whole statement for one row
        multi,   // head, a list of values for each row, tail
        copy,    // `head` is a COPY command
        none,    // the message needs no statement
        skip     // the same, and it counts as discarded
    };
    struct parameter {
        std::size_t column;
        row_age age;
    };
    form kind;
    std::string head, tail = {};
    std::shared_ptr<const table_description> table = {};  // null for the query of a route file
    std::vector<parameter> parameters = {};
};

// "TABLE (COLUMN, …)", and an INSERT up to its values.
std::string table_with_columns(const dialect& language, const table_description& table, std::span<const std::size_t> indexes);
std::string insert_into(const dialect& language, const table_description& table, std::span<const std::size_t> indexes);

class bulk {
public:
    struct row {
        std::uint64_t ticket;  // a message may have several consecutive rows
        std::shared_ptr<const row_shape> shape;
        values cells;
        std::size_t bytes = 0, key_hash = 0;  // the hash is 0 without an upsert key
    };

    explicit bulk(const dialect& language) noexcept : language_(language) {}

    // Copies the cells.
    void add(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells, std::size_t key_hash = 0);
    // Of the marks with one shape, a transaction runs only that of its last message. The message must also have a row.
    void add_mark(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells);
    // Removes the rows of the last message, which statements() must not have seen.
    void withdraw(std::uint64_t ticket) {
        while (!rows_.empty() && rows_.back().ticket == ticket) rows_.pop_back();
    }
    std::span<const row> rows() const noexcept { return rows_; }
    // It should fit into the socket buffers, so that the next one can be prepared while the server works.
    static constexpr std::size_t usual_bytes = 3 << 20;
    bool is_full(std::size_t max_bytes = usual_bytes) const noexcept { return bytes_ >= max_bytes || rows_.size() >= 32'768; }

    // The statements for all rows. A further call converts only the rows added since.
    std::span<const statement> statements();
    // The same with the marks. It can be called once, and needs a row.
    std::vector<statement> take_statements();
    std::vector<statement> statements_for(std::span<const row> some) const;

private:
    row stored(std::uint64_t ticket, std::shared_ptr<const row_shape> shape, values cells);
    void append_marks(std::span<const row> some, std::vector<statement>& to) const;
    statement single_of(const row& only) const;
    statement mixed_insert_of(std::span<const row> run) const;
    void append_statements(std::span<const row> some, std::vector<statement>& to) const;
    statement insert_of(std::span<const row> run) const;

    const dialect& language_;
    std::pmr::monotonic_buffer_resource memory_{64 << 10};
    std::vector<row> rows_, marks_;
    std::vector<statement> statements_;
    std::size_t converted_ = 0, bytes_ = 0;
};

}  // namespace mqb::sqlx
