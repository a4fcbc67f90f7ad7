// IBM's source and sink connectors for IBM MQ.
#include "../kafka/endpoints.hpp"
#include "../translators.hpp"

#include <mqb/base/text.hpp>

namespace mqb::connect_import {
namespace {

// MQ names a CipherSpec like Java's cipher suite, except for the ECDHE suites and the wildcards.
std::string cipher_spec(std::string suite) {
    if (suite == "*ANY") return "ANY";
    if (suite.starts_with('*')) return "ANY_" + replace_all(suite.substr(1), "ORHIGHER", "_OR_HIGHER");
    if (suite.starts_with("SSL_")) suite.replace(0, 3, "TLS");
    return suite.starts_with("TLS_ECDHE_") ? replace_all(suite.substr(4), "_WITH_", "_") : suite;
}

void add_mq_tls(connector& subject, node& endpoint) {
    auto& config = subject.config;
    const auto suite = config.take("mq.ssl.cipher.suite", "");
    if (!suite.empty() || (endpoint.find("ccdt_url") != nullptr && config.has("mq.ssl.truststore.location"))) {
        node& tls = endpoint["tls"];
        if (suite.empty())
            tls["required"] = false;  // the channel table decides
        else
            tls["cipher_spec"] = cipher_spec(suite);
        tls["key_repository"] = subject.variable("key_repository", "an MQ key repository with the certificates of the Java stores");
        if (const auto peer = config.take("mq.ssl.peer.name", ""); !peer.empty()) tls["peer_name"] = literal(peer);
        config.accept({"mq.ssl.keystore.*", "mq.ssl.truststore.*"});
    }
    config.ignore({"mq.ssl.*"});
}

std::string take_queue(properties& config, std::string_view key) {
    auto queue = config.require(key);
    constexpr std::string_view local_uri = "queue:///";
    if (queue.starts_with(local_uri)) queue.erase(0, local_uri.size());
    if (queue.find_first_of(":?") != std::string::npos) config.refuse(key, "must be a queue's name, without a queue manager or parameters");
    return literal(queue);
}

node mq_endpoint(connector& subject) {
    auto& config = subject.config;
    node endpoint;
    if (config.take_choice("mq.connection.mode", "client", {"client", "bindings"}) == "bindings") {
        endpoint["bindings"] = true;
    } else if (const auto table = config.take("mq.ccdt.url", ""); !table.empty()) {
        endpoint["ccdt_url"] = subject.url_without_secrets("mq.ccdt.url", literal(table));
    } else {
        endpoint["url"] = literal(config.require("mq.connection.name.list"));
        endpoint["channel"] = literal(config.require("mq.channel.name"));
    }
    endpoint["queue_manager"] = literal(config.require("mq.queue.manager"));
    endpoint["queue"] = take_queue(config, "mq.queue");
    if (const auto user = config.take("mq.user.name", ""); !user.empty()) endpoint["username"] = literal(user);
    if (const auto password = subject.secret("mq.password"); !password.empty()) endpoint["password"] = password;
    add_mq_tls(subject, endpoint);
    config.take_only("mq.exactly.once.state.queue", "", "the route is at least once");
    config.ignore({"mq.connection.name.list", "mq.channel.name", "mq.ccdt.url", "mq.user.authentication.mqcsp", "mq.batch.size", "mq.*.ms",
                   "mq.message.receive.timeout", "mq.client.reconnect.options", "mq.message.mqmd.read"});
    return endpoint;
}

bool takes_json_builder(properties& config, std::string_view key, const std::string& suffix) {
    const auto builder = config.require(key);
    if (!builder.starts_with("com.ibm.") || !is_any(simple_name(builder), {"Default" + suffix, "Json" + suffix}))
        config.refuse(key, builder + " is not supported; supported: IBM's Default" + suffix + " and Json" + suffix);
    return simple_name(builder) == "Json" + suffix;
}

std::string value_converter_name(const properties& config) { return simple_name(config.peek("value.converter")); }

}  // namespace

void translate_mq_source(connector& source) {
    auto& config = source.config;
    route& target = source.add_route();
    node& endpoint = target.input["ibmmq"];
    endpoint = mq_endpoint(source);
    const bool is_jms = config.take_bool("mq.message.body.jms", false);
    const auto converter = value_converter_name(config);
    if (takes_json_builder(config, "mq.record.builder", "RecordBuilder")) {
        target.value = record_form::json;
    } else {
        target.value = is_jms && converter != "ByteArrayConverter" ? record_form::string : record_form::bytes;
        const bool is_plain_json =
            converter == "JsonConverter" && base::lower_case(config.peek("value.converter.schemas.enable")) == "false";
        if (!is_plain_json && converter != (target.value == record_form::string ? "StringConverter" : "ByteArrayConverter"))
            config.refuse("value.converter",
                          "DefaultRecordBuilder needs ByteArrayConverter, JsonConverter without schemas, or StringConverter with "
                          "mq.message.body.jms");
    }
    if (is_jms) {
        endpoint["target"] = "jms";
    } else {
        endpoint["convert"] = false;
        source.note("If a message has properties, their MQRFH2 header is not part of the record's value.");
    }
    config.take_only("mq.record.builder.key.header", "");
    config.take_only("mq.record.builder.json.schemas.enable", "false");
    config.take_only("mq.jms.properties.copy.to.kafka.headers", "false");
    target.input["steps"].append(bare_record_step());
    target.topic = literal(config.require("topic"));
}

void translate_mq_sink(connector& sink) {
    auto& config = sink.config;
    route& target = sink.add_route();
    node& endpoint = target.output["ibmmq"];
    endpoint = mq_endpoint(sink);
    const bool is_binary = value_converter_name(config) == "ByteArrayConverter";
    target.value = is_binary ? record_form::bytes : record_form::string;
    if (takes_json_builder(config, "mq.message.builder", "MessageBuilder")) target.value = record_form::json;
    const bool is_jms = config.take_bool("mq.message.body.jms", false);
    endpoint["target"] = is_jms ? "jms" : "mq";
    if (target.value != record_form::bytes) endpoint["format"] = "MQSTR";
    if (!config.take_bool("mq.persistent", true)) endpoint["persistent"] = false;
    if (!config.take("mq.reply.queue", "").empty()) endpoint["reply_queue"] = take_queue(config, "mq.reply.queue");
    endpoint["properties"] = false;
    endpoint["new_message_id"] = true;
    // A Kafka header such as `priority` would otherwise set a field of the message descriptor.
    node& metadata = target.output["steps"].append(node())["metadata"];
    metadata["remove"].append("*");
    if (is_jms && target.value == record_form::bytes) metadata["set"]["content_type"] = "application/octet-stream";
    config.take_only("mq.time.to.live", "0");
    config.take_only("mq.message.builder.key.header", "");
    config.take_only("mq.message.mqmd.write", "false");
    config.take_only("mq.kafka.headers.copy.to.jms.properties", "false");
}

}  // namespace mqb::connect_import
