// The options of the step schema_registry.
#pragma once

#include "payload/part_consumer.hpp"
#include "protobuf_json/style_options.hpp"

#include <mqb/sdk/broker/settings.hpp>

namespace mqb::schema_registry {

enum class strategy { topic_name, record_name, topic_record_name };
enum class record_parts { value, key, both };

struct reference {
    std::string name, subject;
    int version = 0;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("name", &reference::name).required().doc("The name by which `schema_file` refers to the referenced schema."),
            option("subject", &reference::subject).required().doc("The subject under which the referenced schema is registered."),
            option("version", &reference::version).required().at_least(1).doc("The version of the referenced schema within its subject."));
    }
};

struct config : protobuf_json::json_style {
    std::string url, schema_type, ambiguous_union;
    std::optional<std::string> username, password, token, subject, record_name, schema_file;
    sdk::broker::tls_settings tls;
    sdk::name_field topic;
    strategy subject_strategy;
    std::optional<int> version;
    std::vector<reference> references;
    record_parts parts;
    bool auto_register, connect_schema, sanitize_names, source_types;
    std::optional<bool> avro_bytes_length;
    int request_timeout_ms;
    std::chrono::seconds refresh;
    std::uint32_t cache_size;
    payload::on_error policy;
    sdk::json_value secret_files = {};  // for reread_secrets

    static constexpr auto options() {
        using sdk::option;
        const auto own_options = sdk::options(
            option("url", &config::url).required().not_empty().doc("The base URL of the registry's Confluent API."),
            option("parts", &config::parts)
                .by_default("value")
                .value("value", record_parts::value)
                .value("key", record_parts::key)
                .value("both", record_parts::both)
                .doc("Which parts of a message are converted: the payload, the metadata `key`, or both."),
            option("connect_schema", &config::connect_schema)
                .by_default(false)
                .doc("Converts between Avro and Kafka Connect's JSON with `schema` and `payload`. An output derives its Avro schema from "
                     "each message."),
            option("source_types", &config::source_types)
                .by_default(false)
                .consumer_only()
                .doc("Gives each decoded message the types of its schema, in the metadata `mqb.types`."),
            option("avro_bytes_length", &config::avro_bytes_length)
                .doc("Whether a record of the Avro schema `bytes` begins with its length. With Confluent's serializers, it does not."),
            option("topic", &config::topic)
                .destination()
                .publisher_only()
                .doc("The topic from which `subject_strategy` derives the subject. It can be a template."),
            option("subject_strategy", &config::subject_strategy)
                .by_default("topic_name")
                .value("topic_name", strategy::topic_name)
                .value("record_name", strategy::record_name)
                .value("topic_record_name", strategy::topic_record_name)
                .publisher_only()
                .doc("How the schema's subject is named: after the topic (`TOPIC-value`, or `TOPIC-key` for a key), after `record_name` "
                     "(`RECORD`), or after both (`TOPIC-RECORD`)."),
            option("record_name", &config::record_name)
                .not_empty()
                .publisher_only()
                .doc("The full name of the record, for the subject strategy and a derived schema. It also selects a Protobuf message other "
                     "than the first."),
            option("subject", &config::subject)
                .not_empty()
                .publisher_only()
                .doc("The subject under which the schema is registered. It replaces the name that `subject_strategy` would give."),
            option("version", &config::version)
                .at_least(1)
                .publisher_only()
                .doc("The version of the subject's schema with which messages are encoded. The default is the latest."),
            option("refresh", &config::refresh)
                .by_default(std::chrono::minutes(5))
                .at_least(std::chrono::seconds(1))
                .publisher_only()
                .doc("How often the registry is asked for the latest version of the subject."),
            option("schema_file", &config::schema_file)
                .publisher_only()
                .doc("A file with the schema with which messages are encoded. It must be registered under the subject, unless "
                     "`auto_register` is set."),
            option("schema_type", &config::schema_type)
                .by_default("avro")
                .value("avro")
                .value("protobuf")
                .value("json")
                .publisher_only()
                .warns(R"([{"without":["schema_file"],"text":"has no effect without schema_file"}])")
                .doc("The schema language of `schema_file`."),
            option("references", &config::references)
                .publisher_only()
                .doc("The registered schemas that `schema_file` refers to, each with `name`, `subject` and `version`."),
            option("auto_register", &config::auto_register)
                .by_default(false)
                .publisher_only()
                .doc("Registers the schema if the subject does not have it yet. Without `schema_file` or `connect_schema`, the step "
                     "registers an Avro schema that it derives from each message's types."),
            option("sanitize_names", &config::sanitize_names)
                .by_default(false)
                .publisher_only()
                .doc("Writes `_` for each character that Avro does not allow in the name of a derived field, instead of rejecting the "
                     "message."),
            option("ambiguous_union", &config::ambiguous_union)
                .by_default("fail")
                .value("fail")
                .value("first")
                .publisher_only()
                .doc("What happens to an object that fits several records of an Avro union, if no metadata names its type. `fail` "
                     "rejects the message. `first` writes the first record that fits."),
            option("username", &config::username).doc("The user name or API key for basic authentication."),
            option("password", &config::password).secret().doc("The password or API secret for basic authentication."),
            option("token", &config::token).not_empty().secret().doc("A token for bearer authentication."),
            option("tls", &config::tls)
                .doc("TLS settings: `required`, `ca_file`, `cert_file`, `key_file`, `cert_password` and `accept_invalid_certs`."),
            option("request_timeout", &config::request_timeout_ms)
                .duration()
                .by_default(4000)
                .at_least(1)
                .doc("The time limit for each request to the registry."),
            option("cache_size", &config::cache_size).by_default(1000).at_least(1).doc("How many schemas are kept in memory."),
            option("on_error", &config::policy)
                .by_default("fail")
                .value("fail", payload::on_error::fail)
                .value("drop", payload::on_error::drop)
                .doc("What happens to a message that cannot be converted. `fail` applies the route's error policy. `drop` discards and "
                     "counts it."));
        constexpr json_style style{.default_values = true, .proto_names = true, .int64_numbers = true};
        return own_options + protobuf_json::style_options(style, [](auto entry) { return entry.consumer_only(); });
    }

    [[nodiscard]] bool derives_from_types() const noexcept { return auto_register && !schema_file && !connect_schema; }
    // Both throw bad_config.
    void check(std::uint32_t side) const;
    [[nodiscard]] std::string read_schema_file() const;
    [[nodiscard]] std::string subject_for(std::string_view topic_name, record_parts part, std::string_view record) const;
};

}  // namespace mqb::schema_registry
