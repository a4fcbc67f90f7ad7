// Appends Debezium's JSON for a cell of any type.
#pragma once

#include "numeric.hpp"
#include "text_scanner.hpp"

namespace mqb::sqlx::events::debezium {

// Keeps its buffers between calls. Threads: one.
class value_writer {
public:
    // A Connect schema declares an array with one dimension.
    explicit value_writer(bool has_schema) noexcept : max_dimensions_(has_schema ? 1 : 6) {}

    // The cell is not null. Appends nothing if the result is `impossible`.
    fidelity append_value(std::string& to, const field_type& field, value cell);

private:
    fidelity append_scalar(std::string& to, const field_type& field, value cell);
    fidelity append_array(std::string& to, const field_type& field, std::string_view text);
    fidelity append_dimension(std::string& to, const field_type& field, text_scanner& scanner, int dimension);
    fidelity append_element(std::string& to, const field_type& field, text_scanner& scanner);
    fidelity append_binary(std::string& to, encoding kind, value cell);
    fidelity append_postgres_bits(std::string& to, std::string_view digits, bool is_varying);
    fidelity append_hstore(std::string& to, std::string_view text);

    decimal_writer decimals_;
    std::string element_, scalar_, unquoted_;
    int max_dimensions_;
};

}  // namespace mqb::sqlx::events::debezium
