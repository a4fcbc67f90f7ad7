// Chooses the schemas of an output's files from the types and the values of its messages.
#pragma once

#include "format_config.hpp"

#include "avro/derived/schema_printer.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

#include <mqb/sdk/format.hpp>

#include <mutex>

namespace mqb::avro_format {

struct file_schema {
    avro::column root;
    std::string text;
};
using shared_file_schema = std::shared_ptr<const file_schema>;

// The messages that have one notation, or none.
struct message_kind {
    types::schema stated;
    shared_file_schema latest = {};  // covers `stated`, and begins the next file; guarded by the mutex of derived_schemas
};

// Kinds that meet in a file get one schema that holds both, so alternating kinds settle. Those in separate files stay apart.
// The functions throw schema_registry::invalid or types::type_error, and then change nothing. Threads: any.
class derived_schemas {
public:
    derived_schemas(const format_config& options, sdk::format_settings settings)
        : names_(options.record_name, options.sanitize_names), settings_(std::move(settings)) {}

    std::shared_ptr<message_kind> kind_of(std::string_view notation);
    // Appends the row to `record`, and returns the schema that it needs. `current` is that of the open file, or null.
    shared_file_schema encode(message_kind& kind, const json::node& row, const types::json_nulls& nulls, shared_file_schema current,
                              bool is_only_file, std::string& record);

private:
    avro::column columns_for(const message_kind& kind, const shared_file_schema& current, bool is_only_file);

    const avro::naming names_;
    const sdk::format_settings settings_;
    std::mutex mutex_;
    types::schema_cache<message_kind> kinds_;
    shared_file_schema only_file_;  // holds every accepted row, because they are repeated after a change
    bool has_warned_ = false;
};

}  // namespace mqb::avro_format
