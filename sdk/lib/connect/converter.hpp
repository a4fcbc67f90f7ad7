// Connect's ByteArrayConverter, StringConverter and JsonConverter.
#pragma once

#include "json/document.hpp"
#include "json/tree.hpp"
#include "record.hpp"

#include <map>

namespace mqb::connect {

// connect_json is {"schema": …, "payload": …}. A line is a string whose schema is required, as that of FileStreamSource.
enum class form { bytes, string, line, json, connect_json };

// Threads: one at a time.
class datum_reader {
public:
    // Throws rejected.
    datum read(std::optional<std::string_view> bytes, form source);

private:
    datum read_with_schema(std::string_view text);
    schema_ptr cached_schema(std::string_view text);

    json::document splitter_{{.rules = base::json_rules::forwarding, .levels = 1}};
    json::tree_reader json_;
    std::map<std::string, schema_ptr, std::less<>> schemas_;
    std::size_t cached_bytes_ = 0;
};

// Returns nothing for Kafka's null. Throws rejected.
std::optional<std::string> write_datum(const datum& data, form target);
// Replaces nulls at every level with their defaults, as JsonConverter does unless replace.null.with.default is false.
void fill_all_defaults(datum& data);
// As decimal.format=NUMERIC does.
void make_decimals_numeric(datum& data);
// Turns the pairs of each map without string keys into {"key", "value"} objects. The result has no schema.
void name_map_entries(datum& data);

}  // namespace mqb::connect
