// The types that messages state, and how a table's schema takes them in.
#pragma once

#include "json/document.hpp"
#include "types/json_nulls.hpp"
#include "writing/schema.hpp"

namespace mqb::parquet_format {

struct merge_rules {
    bool adds_columns = true;
    bool repeats_rows = false;  // the rows so far will be written again, so each must still fit
};

// Dotted paths.
struct merged_columns {
    std::vector<std::string> widened;
    std::vector<std::string> kept;  // of another kind than stated
};

// Threads: any; `is_merged` belongs to the table.
class stated_types {
public:
    // Throws types::type_error.
    stated_types(std::string_view text, const field& schema);

    const std::string& notation() const noexcept { return notation_; }
    // `payload` itself, or its plain form in `scratch`. Throws types::type_error.
    std::string_view plain_payload(std::string_view payload, std::string& scratch, types::json_nulls& nulls) const;
    // `row` gives the order of new columns if the types describe only some of its members. Throws misfit at max_fields.
    merged_columns merge_into(field& schema, const json::node& row, merge_rules rules) const;
    // The name of the type at the path of a misfit, or empty.
    std::string type_at(std::string_view path) const;

    bool is_merged = false;

private:
    std::string notation_;
    types::field root_;
    bool needs_decoding_ = false;
};

}  // namespace mqb::parquet_format
