// The translators of connector classes, and of what Connect does between a connector and Kafka.
#pragma once

#include "connector.hpp"

namespace mqb::connect_import {

// A connector's translator adds routes, and fills the endpoint that is not Kafka. The table in translators.cpp maps classes to them.
void translate_mirror_source(connector& flow);
void translate_debezium_postgres(connector& source);
void translate_debezium_mysql(connector& source);
void translate_debezium_engine(connector& source);
void translate_jdbc_source(connector& source);
void translate_jdbc_sink(connector& sink);
void translate_debezium_jdbc_sink(connector& sink);
void translate_mq_source(connector& source);
void translate_mq_sink(connector& sink);
void translate_elasticsearch_sink(connector& sink);
void translate_s3_sink(connector& sink);
void translate_mongodb_source(connector& source);
void translate_mongodb_sink(connector& sink);
void translate_debezium_mongodb(connector& source);
void translate_file_source(connector& source);
void translate_file_sink(connector& sink);

/// Accounts for the tuning, heartbeats and signals that all of Debezium's sources share.
void take_capture_tuning(connector& source);

/// Runs after the connector's translator, and adds the converters, transforms and predicates to its routes.
void translate_records(connector& subject);
/// Whether a source's converters or transforms need its records as `json_with_schema`.
bool source_needs_schemas(const connector& subject);
/// Whether the converter of the `key` or the `value` yields structs with a schema.
bool converter_has_schema(const connector& subject, std::string_view part);

struct translator {
    std::string_view class_name;
    bool is_sink;
    void (*translate)(connector&);
};

/// Accepts Connect's aliases: the class without its package, and that without `Connector`. Returns null for an unknown class.
const translator* find_translator(std::string_view class_name);
/// Every class that the name can mean. Several vendors' classes have the same alias.
std::vector<std::string> classes_named(std::string_view class_name);
std::vector<std::string> supported_classes();

}  // namespace mqb::connect_import
