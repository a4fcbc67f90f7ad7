// Reads the settings of a key or value converter.
#pragma once

#include "../connector.hpp"

namespace mqb::connect_import {

enum class converter_kind { bytes, string, json, avro, protobuf, json_schema, unknown };

struct converter {
    /// `key` or `value`.
    std::string part;
    converter_kind kind = converter_kind::unknown;
    /// What is in Kafka, or what schema_registry converts it from or to.
    record_form form = record_form::converted;
    bool numeric_decimals = false;
    /// The options of schema_registry, without `parts` and `topic`. Empty for a converter without a registry.
    node registry;

    [[nodiscard]] std::string property(std::string_view suffix = {}) const { return part + ".converter" + std::string(suffix); }
};

/// Takes no property, and leaves `registry` empty.
converter peek_converter(const properties& config, std::string_view part);
converter take_converter(connector& subject, std::string_view part, bool is_used);
void take_header_converter(connector& subject);

}  // namespace mqb::connect_import
