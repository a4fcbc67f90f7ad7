#include "registry_client.hpp"

#include "avro/connect.hpp"
#include "json_tree.hpp"
#include "protobuf_codec.hpp"

#include <mqb/base/url.hpp>
#include <mqb/sdk/base64.hpp>
#include <mqb/sdk/broker/secrets.hpp>

#include <algorithm>

namespace mqb::schema_registry {

namespace {

// The registry will not register the schema that one message's types need.
struct refused_schema : invalid {
    using invalid::invalid;
};

// Other codes of the status 422, such as that of a read-only registry, do not depend on the schema.
bool is_schema_refusal(const http_client::response& response, std::int64_t code) {
    const bool is_incompatible = response.status == 409 && code >= 0;  // registries differ in the code, but a proxy has none
    const bool is_invalid = code == 42201;
    return is_incompatible || is_invalid;
}

bytes_length bytes_length_of(const config& settings) {
    if (settings.avro_bytes_length) return *settings.avro_bytes_length ? bytes_length::present : bytes_length::absent;
    return settings.parts == record_parts::value ? bytes_length::unknown : bytes_length::absent;
}

http_client::client_options options_of(const config& with) {
    http_client::client_options options;
    options.ca_file = with.tls.ca_file;
    options.cert_file = with.tls.cert_file;
    options.key_file = with.tls.key_file;
    options.key_password = with.tls.cert_password;
    options.verifies_server = !with.tls.accept_invalid_certs;
    options.connect_timeout = std::chrono::milliseconds(with.request_timeout_ms);
    return options;
}

std::string path_of(std::string_view subject) {
    std::string path = "/subjects/";
    base::append_percent_encoded(path, subject, is_unreserved);
    return path;
}

std::int64_t integer_at(const sdk::json_value& object, std::string_view key) {
    const sdk::json_value* const found = object.find(key);
    return found ? found->as_integer<std::int64_t>().value_or(-1) : -1;
}

std::uint32_t id_in(const sdk::json_value& answer) {
    const std::int64_t id = integer_at(answer, "id");
    if (!std::in_range<std::uint32_t>(id)) throw sdk::retry_later("the answer has no schema id; check url");
    return static_cast<std::uint32_t>(id);
}

sdk::json_value json_or_null(std::string_view text) try { return read_json_tree(text); } catch (const invalid&) {
    return {};
}

}  // namespace

registry_client::registry_client(config with)
    : config_(std::move(with)), local_schema_(config_.read_schema_file()), http_(options_of(config_)) {}

sdk::json_value registry_client::call(const std::string& path, const std::string& body) {
    if (is_stopped_) throw sdk::retry_later("the route is stopping");
    const std::optional<std::string> old_key_password = config_.tls.cert_password;
    try {
        sdk::broker::reread_secrets(config_);
    } catch (const sdk::failure&) {
        // The secret that was read last may still be valid.
    }
    if (config_.token && config_.token->find_first_of("\r\n") != std::string::npos)
        throw sdk::retry_later("token: must not contain a line break");
    if (config_.tls.cert_password != old_key_password) http_.set_secrets(config_.tls.cert_password, {});
    http_client::request request;
    request.url = config_.url.substr(0, config_.url.find_last_not_of('/') + 1) + path;
    request.timeout = std::chrono::milliseconds(config_.request_timeout_ms);
    request.headers.text("accept", "application/vnd.schemaregistry.v1+json, application/json");
    if (!body.empty()) {
        request.method = "POST";
        request.body = body;
        request.headers.text("content-type", "application/vnd.schemaregistry.v1+json");
    }
    std::string authorization = config_.username ? "Basic " : "Bearer " + config_.token.value_or("");
    if (config_.username) sdk::append_base64(authorization, *config_.username + ':' + config_.password.value_or(""));
    if (config_.username || config_.token) request.headers.text("authorization", authorization);

    const http_client::response response = http_.perform(std::move(request));
    sdk::json_value answer = json_or_null(response.body);
    if (response.is_success() && answer.is(sdk::json_kind::object)) return answer;
    // Only the registry's own codes are final. A bare 404 comes from a wrong URL or a proxy, and must not dead-letter a topic.
    const std::int64_t code = integer_at(answer, "error_code");
    const std::string message = text_at(answer, "message").substr(0, 300);
    if (code >= 40401 && code <= 40403) throw invalid("the registry does not have it");
    if (config_.derives_from_types() && !body.empty() && is_schema_refusal(response, code))
        throw refused_schema(sdk::join("the registry refuses it: ", message,
                                       "; declare the registered types in a `types` step, or change the subject's compatibility"));
    if (response.status == 401 || response.status == 403)
        throw sdk::retry_later("the registry answers with status ", response.status, "; check username, password or token");
    if (code < 0 ? response.status < 500 : response.status == 404)
        throw sdk::retry_later("the answer with status ", response.status, " is not from a schema registry; check url");
    throw sdk::retry_later("the registry answers with status ", response.status, message.empty() ? "" : ": ", message);
}

void registry_client::add_references(const sdk::json_value& of, schema_set& to, std::set<std::string>& seen) {
    constexpr std::size_t max_references = 100;
    const sdk::json_value* const references = of.find("references");
    if (!references) return;
    for (const sdk::json_value& one : references->items) {
        const std::string name = text_at(one, "name");
        if (!seen.insert(name).second) continue;
        if (seen.size() > max_references) throw invalid("it has more than 100 references");
        const std::int64_t version = integer_at(one, "version");
        sdk::json_value referenced;
        try {
            referenced = call(path_of(text_at(one, "subject")) + "/versions/" + (version < 0 ? "latest" : std::to_string(version)) +
                              "?deleted=true");
        } catch (const invalid& error) { throw invalid("its reference `" + name + "`: " + error.what()); }
        add_references(referenced, to, seen);
        to.push_back({name, text_at(referenced, "schema")});
    }
}

std::shared_ptr<codec> registry_client::compile(const sdk::json_value& description) try {
    if (!description.find("schema")) throw sdk::retry_later("the answer has no schema; check url");
    schema_set schemas;
    std::set<std::string> seen;
    add_references(description, schemas, seen);
    schemas.push_back({"", text_at(description, "schema")});
    const std::string type = text_at(description, "schemaType");
    if (type.empty() || type == "AVRO")
        return config_.connect_schema ? make_connect_codec(schemas) : make_avro_codec(schemas, bytes_length_of(config_));
    if (config_.connect_schema) throw invalid("its type is " + type + ", and connect_schema needs Avro");
    if (type == "JSON") return make_json_codec(schemas);
    if (type == "PROTOBUF") return make_protobuf_codec(schemas, config_.record_name.value_or(""), config_.style());
    throw invalid("its type " + type + " is not supported");
} catch (const invalid& error) { throw unusable_schema(error.what()); }

registered_schema registry_client::by_id(std::uint32_t id) {
    if (!std::in_range<std::int32_t>(id)) throw invalid("the registry does not have it");  // it would answer as to a wrong URL
    return {id, compile(call("/schemas/ids/" + std::to_string(id)))};
}

std::string registry_client::registration(const std::string& schema, std::string type) const {
    std::string body = R"({"schema":)";
    type = base::upper_case(type);
    sdk::append_json_text(body, schema);
    body += R"(,"schemaType":")" + type + R"(","references":[)";
    for (const reference& one : config_.references) {
        body += &one == config_.references.data() ? R"({"name":)" : R"(,{"name":)";
        sdk::append_json_text(body, one.name);
        body += R"(,"subject":)";
        sdk::append_json_text(body, one.subject);
        body += sdk::join(R"(,"version":)", one.version, '}');
    }
    return body + "]}";
}

registered_schema registry_client::by_subject(const std::string& subject) {
    const std::string path = path_of(subject);
    const sdk::json_value found =
        config_.schema_file ? call(path + (config_.auto_register ? "/versions" : ""), registration(local_schema_, config_.schema_type))
                            : call(path + "/versions/" + (config_.version ? std::to_string(*config_.version) : "latest"));
    registered_schema schema = by_id(id_in(found));
    try {
        schema.converter->prepare_encoding();
    } catch (const invalid& error) { throw unusable_schema(error.what()); }
    return schema;
}

registered_schema registry_client::by_derivation(const derivation& source) {
    const avro::derived_schema schema = config_.connect_schema ? avro::from_connect_schema(source.schema)
                                                               : avro::derived_schema{source.schema, config_.record_name.value_or("")};
    const schema_set texts{{"", schema.text}};
    std::shared_ptr<codec> converter = config_.connect_schema ? make_connect_codec(texts) : make_avro_codec(texts, bytes_length::present);
    if (schema.record_name.empty() && config_.subject_strategy != strategy::topic_name) throw invalid("subject_strategy needs a struct");
    const std::string subject = config_.subject_for(source.topic, source.part, schema.record_name);
    try {
        const std::string path = path_of(subject) + (config_.auto_register ? "/versions" : "");
        return {id_in(call(path, registration(schema.text, "avro"))), std::move(converter)};
    } catch (const refused_schema&) { throw; } catch (const invalid&) {
        throw sdk::retry_later("the subject \"", subject, "\" does not have this schema; register it or set auto_register: ", schema.text);
    }
}

}  // namespace mqb::schema_registry
