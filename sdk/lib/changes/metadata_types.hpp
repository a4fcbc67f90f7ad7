// Reads the metadata that describes the fields of a Debezium event, and remembers the recent results.
#pragma once

#include "field_type.hpp"
#include "types/schema_cache.hpp"

namespace mqb::changes {

// A result is null for an empty text, and valid until the function is called again. Errors: rejected. Threads: one.
class metadata_types {
public:
    // The row's part of mqb.types. `is_wrapped`: the payload has `schema` and `payload`.
    const field_type* declared_row(std::string_view notation, operation action, bool is_wrapped);
    // From cdc.encodings.
    const field_type* captured_row(std::string_view encodings);
    // From cdc.columns.
    const field_type* source_row(std::string_view definition);

private:
    struct declared_payload {
        std::unique_ptr<types::field> root;
        field_type type;  // refers to `root`
    };

    types::schema_cache<declared_payload> declared_;
    types::schema_cache<field_type> captured_, sources_;
};

}  // namespace mqb::changes
