// One connector and the routes that replace it.
#pragma once

#include <list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node.hpp"
#include "properties.hpp"

namespace mqb::connect_import {

/// How a source's endpoint produces, or a sink's endpoint expects, a key or a value.
enum class record_form {
    /// A source has none, or a sink does not read it.
    none,
    /// The endpoint itself writes or reads what the converter would.
    converted,
    /// A Connect string, as UTF-8.
    string,
    bytes,
    /// JSON without a schema.
    json,
    /// `{"schema": …, "payload": …}`.
    json_with_schema,
};

struct route {
    std::string name;
    /// The endpoint under its type, and `steps`.
    node input;
    node output;
    /// The route's other keys.
    node options;
    record_form key = record_form::none;
    record_form value = record_form::json;
    /// A record's topic, as a name or a template. A source's translator sets it, and the Kafka output writes to it.
    /// In a sink it is the topic after the transforms; where a route uses it, `source_metadata` is turned on.
    std::string topic;
    /// A sink expects each Decimal of the value as a JSON number.
    bool numeric_decimals = false;
    /// A sink expects the entries of a map without string keys as `{"key": …, "value": …}`.
    bool named_map_entries = false;
};

struct connector {
    std::string name;
    /// As written, with or without its package.
    std::string class_name;
    bool is_sink = false;
    /// Whether the import has a mirror whose source is this mirror's target.
    bool has_onward_mirror = false;
    bool has_translated_records = false;
    /// Includes the worker's converters, so `key.converter` and `value.converter` are always set.
    properties config;
    std::list<route> routes;
    std::vector<std::string> notes;
    /// The environment variables of the routes, and what each must hold.
    std::map<std::string, std::string> variables;

    /// Adds a route named after the connector and the suffix. Its Kafka endpoint is completed later, keeping the options that are set.
    route& add_route(std::string_view suffix = {});
    /// Adds a sentence that the user must read before the switch. It is printed above the routes.
    void note(std::string sentence);
    /// Takes a property and returns `${NAME_KEY}` in its place, or an empty string if it is missing or empty.
    std::string secret(std::string_view key);
    /// Returns `${NAME_SUFFIX}`. The meaning reads like "the password in connection.url".
    std::string variable(std::string_view suffix, std::string_view meaning);
    /// Replaces the password and the secret parameters in a URL, which came from this property, with variables.
    std::string url_without_secrets(std::string_view key, std::string_view url);
};

/// Sets an option whose default would make the route differ from its connector. `effect` completes the comment "Without this, …".
void override_default(node& endpoint, std::string_view option, node value, const std::string& effect);
/// Turns compression off, unless it is set, if the file name or extension would select one.
void keep_uncompressed(node& endpoint, const std::string& name);

/// The text in capitals, with `_` for everything but letters and digits.
std::string variable_name(std::string_view text);

}  // namespace mqb::connect_import
