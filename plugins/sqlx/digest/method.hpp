// The SQL by which one kind of server hashes rows and compares keys.
#pragma once

#include "sql/dialect.hpp"

namespace mqb::sqlx::digests {

class method {
public:
    // Columns with the same form have the same hash for the same value.
    virtual std::string form_of(const column& source) const = 0;
    // A 64-bit number that depends on each value and on its column.
    virtual std::string row_hash(columns compared) const = 0;
    // What to select for a bound. Empty if the column cannot have bounds.
    virtual std::string bound_expression(const column& part) const = 0;
    virtual std::string bound_constant(const column& part, const std::string& bound) const = 0;
    // For the transaction of a digest. It can be empty.
    virtual std::string settings(bool /*has_bounds*/) const { return {}; }

protected:
    ~method() = default;
};

// Null if the database computes no digests.
const method* method_of(const dialect& language);

inline constexpr std::string_view integer_form = "integer";

}  // namespace mqb::sqlx::digests
