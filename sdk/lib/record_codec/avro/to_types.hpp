// Relates an Avro schema outside json_style::connect to the types of messages.
#pragma once

#include "schema.hpp"

#include "types/schema_cache.hpp"
#include "types/type.hpp"

#include <utility>

namespace mqb::schema_registry::avro {

// For a record with `has_counts`.
inline constexpr std::string_view count_warning =
    "a date or a time is beyond the range of its text form, so the payload has its underlying integer";

// A union of several types, a recursive branch and a record beyond 4,096 fields in all are `json`.
// `has_counts`: a date or a time may be its underlying integer.
types::field types_of(const type& root, bool has_counts = false);

// The notations of the records that one schema decodes. Threads: one at a time.
class decoded_types {
public:
    // Valid until the next call. `json` is needed only if the record has JSON nulls.
    std::string_view notation(const type& root, const record_details& record, std::string_view json);
    // What the types have failed to express. Returns each kind of warning once, and otherwise nothing.
    std::string take_warning() { return std::exchange(warning_, {}); }

private:
    std::string_view notation_with_nulls(const type& branch, const record_details& record, std::string_view json);

    std::string marked_notation_;
    std::string warning_;
    bool has_reported_union_ = false, has_reported_nulls_ = false;
    std::map<std::pair<const type*, bool>, std::string> notations_;
    std::size_t bytes_ = 0;
};

// Encodes payloads that may have types with a declared schema, which it borrows. Threads: one at a time.
class typed_encoder {
public:
    explicit typed_encoder(const type& root) noexcept : root_(root) {}

    // Throws invalid.
    void encode(std::string_view json, std::string& to, encoding_hints hints);

private:
    const type& root_;
    json::tree_reader reader_;
    types::schema_cache<std::optional<types::field>> encodings_;  // none: the payload needs no rewriting
};

}  // namespace mqb::schema_registry::avro
