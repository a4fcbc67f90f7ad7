// Encodes payloads with Avro schemas that it derives from their types and registers.
#pragma once

#include "schema_cache.hpp"

#include "avro/derived/schema_printer.hpp"
#include "types/plain_values.hpp"
#include "types/schema_cache.hpp"

namespace mqb::schema_registry {

// Every field is optional, so a version that adds or removes one is compatible in both directions. Threads: one at a time.
class deriving_encoder {
public:
    deriving_encoder(const config& options, schema_cache& registry)
        : names_(options.record_name, options.sanitize_names), registry_(registry) {}

    // Appends the body of the record, and returns the id of its schema. Throws as schema_cache::get does.
    std::uint32_t encode(const std::string& topic, const std::string& subject, std::string_view json, std::string_view notation,
                         std::string& body);

private:
    // For one subject and one notation.
    struct version {
        types::schema stated;
        avro::column root = avro::root_column(stated.root(), false);
        std::optional<std::uint32_t> id = {};  // of `root`
    };

    // Changes nothing if it throws.
    std::uint32_t encode_new_version(version& current, const std::string& topic, const std::string& subject, const json::node& row,
                                     const types::json_nulls& nulls, std::string& body);
    json::node parse(std::string_view json);
    void adopt_registered_types(avro::column& root, const std::string& subject);

    const avro::naming names_;
    schema_cache& registry_;
    types::schema_cache<version> versions_;
    std::string version_key_;
    json::document document_{{.max_values = json::max_converted_values}};
};

}  // namespace mqb::schema_registry
