// Reads the files that configure Kafka Connect and MirrorMaker 2.
#pragma once

#include <stdexcept>

#include "../properties.hpp"

namespace mqb::connect_import {

constexpr std::size_t max_file_bytes = 1 << 20;
constexpr std::size_t max_connectors = 1000;
constexpr std::size_t max_properties = 2000;
constexpr const char* mirror_source_class = "org.apache.kafka.connect.mirror.MirrorSourceConnector";
constexpr const char* byte_array_converter = "org.apache.kafka.connect.converters.ByteArrayConverter";
constexpr const char* json_converter = "org.apache.kafka.connect.json.JsonConverter";

/// The message starts with the file's name.
struct bad_file : std::runtime_error {
    using std::runtime_error::runtime_error;
};

/// The configuration of a connector or a worker, in Connect's property names.
struct definition {
    std::string file;
    properties::table entries;
    std::vector<std::string> notes;
    bool is_worker = false;
    bool is_paused = false;
    /// A flow of a dedicated MirrorMaker, to which no Connect worker applies.
    bool is_dedicated = false;
    /// The source and the target of a dedicated flow. Its properties can give them other aliases.
    std::pair<std::string, std::string> clusters;

    explicit definition(std::string path) : file(std::move(path)) {}
    [[nodiscard]] std::string value(std::string_view key, std::string_view fallback = {}) const;
    void set(const std::string& key, std::string text);
    /// Sets the key to a property that has another name in its file.
    void set_from(const std::string& key, const properties::table::value_type& origin);
};

using definitions = std::vector<definition>;

/// Recognizes the format by the extension, or else by the content. Returns at least one definition.
definitions read_definitions(const std::string& file, std::string_view bytes);

// The text is UTF-8. was_latin1: it has been converted from ISO 8859-1, which a note reports where it matters.
definition read_java_properties(const std::string& file, std::string_view text, bool was_latin1);
definitions read_json(const std::string& file, std::string_view text);
definitions read_yaml(const std::string& file, std::string_view text);
/// A MirrorSourceConnector, as a dedicated MirrorMaker configures it.
definition mirror_flow(const std::string& file, const std::string& source, const std::string& target);
/// The enabled flows of an mm2.properties file.
definitions mirror_flows(const definition& settings);
/// Copies the group settings of a MirrorCheckpointConnector to the source connector of its flow.
void merge_checkpoints(const definition& checkpoints, definition& flow);
/// Throws for an unpaired surrogate.
std::string utf8_of(const std::string& place, std::u16string_view units);

}  // namespace mqb::connect_import
