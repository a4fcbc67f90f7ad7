// A row that keeps a MySQL or MariaDB output from starting until an operator deletes it.
#pragma once

#include "sql/connection.hpp"

#include <mqb/sdk/stamp.hpp>

namespace mqb::sqlx {

// A failed route restarts by itself, and each attempt could repeat writes that a rollback does not undo.
class scope_block {
public:
    // `database` and `table` must outlive it.
    scope_block(connection& database, std::string_view table, std::string_view scope)
        : database_(database), table_(table), id_(broker::hex_of(sdk::stamp_hash_of(sdk::join("block:", scope)).data())) {}

    // Call it outside a transaction. Throws bad_config with the reason.
    [[noreturn]] void impose(std::string_view reason) {
        statement insertion = database_.sql("INSERT IGNORE INTO ");
        insertion << table_ << " (id, log) VALUES (" << value{type::text, id_} << ", " << value{type::text, reason} << ")";
        database_.query(insertion);
        fail(reason);
    }

    // Throws the same error as impose() while the row exists.
    void require_absent() {
        const text_rows reasons = database_.rows(database_.sql("SELECT log FROM ") << table_ << " WHERE id = " << value{type::text, id_});
        if (!reasons.empty()) fail(reasons.front().at(0));
    }

private:
    [[noreturn]] void fail(std::string_view reason) const {
        throw sdk::bad_config(reason, ", and unblock the route with DELETE FROM ", table_, " WHERE id = '", id_, '\'');
    }

    connection& database_;
    std::string_view table_;
    std::string id_;
};

}  // namespace mqb::sqlx
