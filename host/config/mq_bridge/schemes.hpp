// schemes: the schemes that mq-bridge's URIs have built in, and how the part before the parameters becomes an option.
#pragma once

#include <algorithm>
#include <string_view>

namespace mqb::config::mq_bridge {

enum class address_form {
    url,         // the option `url`
    driver_url,  // the same, and it takes the parameters that are not options
    path,        // the option `path`, without any decoding
    unused,
};

struct scheme {
    std::string_view name;
    std::string_view type;
    address_form form = address_form::url;
    std::string_view url_prefix = {};   // replaces NAME:// in the URL
    std::string_view path_option = {};  // takes the path of the URL
};

inline constexpr scheme schemes[] = {
    {"abfs", "object_store"},
    {"abfss", "object_store"},
    {"amqp", "amqp", address_form::driver_url},
    {"amqps", "amqp", address_form::driver_url},
    {"aws", "aws", address_form::unused},
    {"aws-sqs", "aws", address_form::unused},
    {"az", "object_store"},
    {"azure", "object_store"},
    {"clickhouse", "clickhouse", address_form::driver_url, "http://"},
    {"clickhouses", "clickhouse", address_form::driver_url, "https://"},
    {"dir-spool", "dir_spool", address_form::path},
    {"dirspool", "dir_spool", address_form::path},
    {"elasticsearch", "elasticsearch", address_form::url, "http://", "index"},
    {"elasticsearch+http", "elasticsearch", address_form::url, "http://", "index"},
    {"elasticsearch+https", "elasticsearch", address_form::url, "https://", "index"},
    {"file", "file", address_form::path},
    {"gcs", "object_store", address_form::url, "gs://"},
    {"grpc", "grpc", address_form::url, "http://"},
    {"grpcs", "grpc", address_form::url, "https://"},
    {"gs", "object_store"},
    {"http", "http", address_form::driver_url},
    {"https", "http", address_form::driver_url},
    {"ibm-mq", "ibmmq"},
    {"ibmmq", "ibmmq"},
    {"kafka", "kafka"},
    {"local-store", "object_store", address_form::url, "file://"},
    {"mariadb", "sqlx", address_form::driver_url},
    {"meilisearch", "meilisearch", address_form::url, "http://"},
    {"meilisearch+http", "meilisearch", address_form::url, "http://"},
    {"meilisearch+https", "meilisearch", address_form::url, "https://"},
    {"mongodb", "mongodb", address_form::driver_url},
    {"mongodb+srv", "mongodb", address_form::driver_url},
    {"mqtt", "mqtt"},
    {"mqtts", "mqtt"},
    {"mysql", "sqlx", address_form::driver_url},
    {"nats", "nats", address_form::url, {}, "subject"},
    {"pgcdc", "postgres_cdc", address_form::driver_url, "postgres://"},
    {"postgres", "sqlx", address_form::driver_url},
    {"postgres-cdc", "postgres_cdc", address_form::driver_url, "postgres://"},
    {"postgresql", "sqlx", address_form::driver_url},
    {"qdrant", "qdrant", address_form::url, "http://", "collection"},
    {"qdrant+http", "qdrant", address_form::url, "http://", "collection"},
    {"qdrant+https", "qdrant", address_form::url, "https://", "collection"},
    {"rabbitmq", "amqp", address_form::driver_url, "amqp://"},
    {"rabbitmqs", "amqp", address_form::driver_url, "amqps://"},
    {"redis", "redis_streams", address_form::driver_url},
    {"redis+unix", "redis_streams", address_form::driver_url},
    {"rediss", "redis_streams", address_form::driver_url},
    {"s3", "object_store"},
    {"s3a", "object_store"},
    {"spool", "dir_spool", address_form::path},
    {"sqlite", "sqlx", address_form::driver_url},
    {"typesense", "typesense", address_form::url, "http://", "collection"},
    {"typesense+http", "typesense", address_form::url, "http://", "collection"},
    {"typesense+https", "typesense", address_form::url, "https://", "collection"},
    {"valkey", "redis_streams", address_form::driver_url, "redis://"},
    {"valkey+unix", "redis_streams", address_form::driver_url, "redis+unix://"},
    {"valkeys", "redis_streams", address_form::driver_url, "rediss://"},
    {"ws", "websocket", address_form::driver_url},
    {"wss", "websocket", address_form::driver_url},
    {"zeromq", "zeromq", address_form::url, "tcp://"},
    {"zmq", "zeromq", address_form::url, "tcp://"},
};

[[nodiscard]] constexpr const scheme* find_scheme(std::string_view name) noexcept {
    const scheme* const found = std::ranges::find(schemes, name, &scheme::name);
    return found == std::ranges::end(schemes) ? nullptr : found;
}

}  // namespace mqb::config::mq_bridge
