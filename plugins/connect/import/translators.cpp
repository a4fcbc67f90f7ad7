// The table of supported connector classes.
#include "translators.hpp"

namespace mqb::connect_import {
namespace {

constexpr bool source_class = false;
constexpr bool sink_class = true;

constexpr translator translators[] = {
    {"org.apache.kafka.connect.mirror.MirrorSourceConnector", source_class, translate_mirror_source},
    {"io.debezium.connector.postgresql.PostgresConnector", source_class, translate_debezium_postgres},
    {"io.debezium.connector.mysql.MySqlConnector", source_class, translate_debezium_mysql},
    {"io.debezium.connector.mariadb.MariaDbConnector", source_class, translate_debezium_mysql},
    {"io.debezium.connector.sqlserver.SqlServerConnector", source_class, translate_debezium_engine},
    {"io.debezium.connector.oracle.OracleConnector", source_class, translate_debezium_engine},
    {"io.debezium.connector.db2.Db2Connector", source_class, translate_debezium_engine},
    {"io.confluent.connect.jdbc.JdbcSourceConnector", source_class, translate_jdbc_source},
    {"io.confluent.connect.jdbc.JdbcSinkConnector", sink_class, translate_jdbc_sink},
    {"io.aiven.connect.jdbc.JdbcSourceConnector", source_class, translate_jdbc_source},
    {"io.aiven.connect.jdbc.JdbcSinkConnector", sink_class, translate_jdbc_sink},
    {"io.debezium.connector.jdbc.JdbcSinkConnector", sink_class, translate_debezium_jdbc_sink},
    {"com.ibm.eventstreams.connect.mqsource.MQSourceConnector", source_class, translate_mq_source},
    {"com.ibm.eventstreams.connect.mqsink.MQSinkConnector", sink_class, translate_mq_sink},
    {"io.confluent.connect.elasticsearch.ElasticsearchSinkConnector", sink_class, translate_elasticsearch_sink},
    {"io.confluent.connect.s3.S3SinkConnector", sink_class, translate_s3_sink},
    {"com.mongodb.kafka.connect.MongoSourceConnector", source_class, translate_mongodb_source},
    {"com.mongodb.kafka.connect.MongoSinkConnector", sink_class, translate_mongodb_sink},
    {"io.debezium.connector.mongodb.MongoDbConnector", source_class, translate_debezium_mongodb},
    {"org.apache.kafka.connect.file.FileStreamSourceConnector", source_class, translate_file_source},
    {"org.apache.kafka.connect.file.FileStreamSinkConnector", sink_class, translate_file_sink},
};

bool has_name(const translator& entry, std::string_view class_name) {
    const auto alias = simple_name(entry.class_name);
    return class_name == entry.class_name || class_name == alias || std::string(class_name) + "Connector" == alias;
}

}  // namespace

const translator* find_translator(std::string_view class_name) {
    for (const auto& entry : translators)
        if (has_name(entry, class_name)) return &entry;
    return nullptr;
}

std::vector<std::string> classes_named(std::string_view class_name) {
    std::vector<std::string> classes;
    for (const auto& entry : translators)
        if (has_name(entry, class_name)) classes.emplace_back(entry.class_name);
    return classes;
}

std::vector<std::string> supported_classes() {
    std::vector<std::string> classes;
    for (const auto& entry : translators) classes.emplace_back(entry.class_name);
    return classes;
}

}  // namespace mqb::connect_import
