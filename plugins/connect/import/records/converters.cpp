#include "converters.hpp"

#include "../classes/defined.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

struct converter_class {
    std::string_view name;
    converter_kind kind;
    record_form form;
};

constexpr converter_class converter_classes[] = {
    {"org.apache.kafka.connect.converters.ByteArrayConverter", converter_kind::bytes, record_form::bytes},
    {"org.apache.kafka.connect.storage.StringConverter", converter_kind::string, record_form::string},
    {"org.apache.kafka.connect.json.JsonConverter", converter_kind::json, record_form::json_with_schema},
    {"io.confluent.connect.avro.AvroConverter", converter_kind::avro, record_form::json_with_schema},
    {"io.confluent.connect.protobuf.ProtobufConverter", converter_kind::protobuf, record_form::json},
    {"io.confluent.connect.json.JsonSchemaConverter", converter_kind::json_schema, record_form::json},
};

void take_registry_login(connector& subject, converter& result) {
    auto& config = subject.config;
    const auto source = config.take_choice(result.property(".basic.auth.credentials.source"), "URL", {"URL", "USER_INFO"});
    config.accept({result.property(".basic.auth.user.info"), result.property(".schema.registry.basic.auth.user.info")});
    if (source != "USER_INFO") return;
    const auto login_of = [&config](const std::string& part) {
        return config.peek(part + ".converter.basic.auth.user.info", config.peek(part + ".converter.schema.registry.basic.auth.user.info"));
    };
    const std::string part = login_of(result.part) == login_of("value") ? "value" : "key";
    const std::string prefix = part == "value" ? "REGISTRY_" : "KEY_REGISTRY_";
    const std::string place = part + ".converter.basic.auth.user.info";
    result.registry["username"] = subject.variable(prefix + "USER", "the user in " + place);
    result.registry["password"] = subject.variable(prefix + "PASSWORD", "the password in " + place);
}

void take_subject_settings(properties& config, converter& result) {
    if (result.kind != converter_kind::avro)
        config.refuse(result.property(), "Protobuf and JSON Schema are supported only in sinks; write Avro or JSON");
    if (config.take_bool(result.property(".auto.register.schemas"), true)) result.registry["auto_register"] = true;
    config.take_only(result.property(".use.latest.version"), "false");
    const auto key = result.property("." + result.part + ".subject.name.strategy");
    const auto strategy = simple_name(config.take(key, "TopicNameStrategy"));
    if (strategy == "RecordNameStrategy")
        result.registry["subject_strategy"] = "record_name";
    else if (strategy == "TopicRecordNameStrategy")
        result.registry["subject_strategy"] = "topic_record_name";
    else if (strategy != "TopicNameStrategy")
        config.refuse(key, "must be TopicNameStrategy, RecordNameStrategy or TopicRecordNameStrategy");
}

void take_registry(connector& subject, converter& result) {
    auto& config = subject.config;
    const auto url_key = result.property(".schema.registry.url");
    const auto url_list = config.require(url_key);
    const auto urls = split(url_list);
    const bool has_login = url_list.find('@') != std::string::npos;
    if (has_login) config.refuse(url_key, "has a login; move it to basic.auth.user.info, with USER_INFO");
    if (urls.size() > 1) subject.note("Only the first URL of " + url_key + " is used.");
    if (!urls.empty()) result.registry["url"] = has_login ? std::string("MISSING") : subject.url_without_secrets(url_key, urls.front());
    take_registry_login(subject, result);
    for (const auto* tuning : {".max.schemas.per.subject", ".max.retries", ".*.ms", ".latest.cache.*"})
        config.ignore({result.property(tuning)});
    config.take_only(result.property(".connect.meta.data"), "true");
    if (result.kind == converter_kind::avro) result.registry["connect_schema"] = true;
    if (!subject.is_sink) {
        take_subject_settings(config, result);
        return;
    }
    config.ignore({result.property(".auto.register.schemas"), result.property(".*.subject.name.strategy")});
    if (result.kind == converter_kind::protobuf)
        subject.note("The Protobuf " + result.part + " becomes its standard JSON, in which 64-bit integers and timestamps are strings.");
}

// Confluent's converters share one list of properties.
void settle_converter(properties& config, const converter& used) {
    std::string owner = "RegistryConverter";
    if (used.kind == converter_kind::bytes) owner = "ByteArrayConverter";
    if (used.kind == converter_kind::string) owner = "StringConverter";
    if (used.kind == converter_kind::json) owner = "JsonConverter";
    const auto prefix = used.property(".");
    config.ignore({prefix + "plugin.version", prefix + "converter.type"});
    for (const auto& key : config.unread(prefix)) settle_property(config, key, {owner}, prefix);
}

}  // namespace

converter peek_converter(const properties& config, std::string_view part) {
    converter result;
    result.part = part;
    const auto name = config.peek(result.property());
    for (const auto& candidate : converter_classes) {
        if (name != candidate.name && !is_any(simple_name(candidate.name), {name, name + "Converter"})) continue;
        result.kind = candidate.kind;
        result.form = candidate.form;
    }
    if (result.kind != converter_kind::json) return result;
    if (base::lower_case(config.peek(result.property(".schemas.enable"))) == "false") result.form = record_form::json;
    result.numeric_decimals = base::lower_case(config.peek(result.property(".decimal.format"))) == "numeric";
    return result;
}

converter take_converter(connector& subject, std::string_view part, bool is_used) {
    auto& config = subject.config;
    converter result = peek_converter(config, part);
    const auto name = config.take(result.property(), "");
    if (is_used && result.kind == converter_kind::unknown)
        config.refuse(result.property(),
                      name + " is not supported; use String, ByteArray, Json, or Confluent's Avro, Protobuf or JsonSchema");
    if (!is_used || result.kind == converter_kind::unknown) {
        config.accept({result.property(".*")});
        return result;
    }
    if (result.kind == converter_kind::json) {
        config.take_bool(result.property(".schemas.enable"), true);
        config.take_bool(result.property(".replace.null.with.default"), true);
        config.take_choice(result.property(".decimal.format"), "BASE64", {"BASE64", "NUMERIC"});
    } else if (result.kind == converter_kind::string) {
        for (const auto* suffix : {".encoding", ".converter.encoding"})
            config.take_choice(result.property(suffix), "UTF-8", {"UTF-8", "UTF8"});
    } else if (result.kind != converter_kind::bytes) {
        take_registry(subject, result);
    }
    // Connect ignores the settings of another converter, and the common misspelling schema.enable.
    config.ignore({result.property(".schemas.enable*"), result.property(".schema.enable"), result.property(".schemas.cache.*")});
    if (result.registry.empty()) config.ignore({result.property(".schema.registry.*"), result.property(".basic.auth.*")});
    settle_converter(config, result);
    return result;
}

void take_header_converter(connector& subject) {
    const auto name = simple_name(subject.config.take("header.converter", "SimpleHeaderConverter"));
    const bool is_readable = subject.is_sink && is_any(name, {"StringConverter", "ByteArrayConverter"});
    if (name != "SimpleHeaderConverter" && !is_readable) subject.config.refuse("header.converter", "must be SimpleHeaderConverter");
}

}  // namespace mqb::connect_import
