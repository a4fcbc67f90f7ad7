#include "config.hpp"

#include "avro/derived/schema_printer.hpp"
#include "types/schema_file.hpp"

namespace mqb::schema_registry {

namespace {

void check_connection(const config& with) {
    const bool is_secure = with.url.starts_with("https://");
    if (!is_secure && !with.url.starts_with("http://")) throw sdk::bad_config("url: must begin with http:// or https://");
    if (with.url.find('@') != std::string::npos) throw sdk::bad_config("url: must not contain credentials; set username and password");
    if (with.tls.is_on() && !is_secure) throw sdk::bad_config("tls: needs a url that begins with https://");
    if (with.username.has_value() != with.password.has_value()) throw sdk::bad_config("username and password must be set together");
    if (with.username && with.token) throw sdk::bad_config("token: cannot be combined with username");
    if (with.token && with.token->find_first_of("\r\n") != std::string::npos) throw sdk::bad_config("token: must not contain a line break");
}

void check_subject(const config& with) {
    const bool needs_topic = !with.subject && with.subject_strategy != strategy::record_name;
    if (with.subject && with.subject_strategy != strategy::topic_name)
        throw sdk::bad_config("subject: cannot be combined with subject_strategy");
    if (needs_topic && !with.topic.is_set()) throw sdk::bad_config("an output needs topic or subject, to find its schema");
    if (!needs_topic && with.topic.is_set()) throw sdk::bad_config("topic: is not part of this subject; remove it");
    if (with.subject_strategy != strategy::topic_name && !with.record_name && !with.connect_schema)
        throw sdk::bad_config("subject_strategy: needs record_name");
    const bool selects_schema = with.schema_file || with.version || with.record_name;
    if (with.connect_schema && selects_schema)
        throw sdk::bad_config("connect_schema: derives the schema, so remove schema_file, version and record_name");
    if (with.parts == record_parts::both && (selects_schema || with.subject))
        throw sdk::bad_config(
            "parts: subject, version, schema_file and record_name describe one part; use one entry with parts: key and one for the value");
}

void check_derivation(const config& with) {
    if (with.version) throw sdk::bad_config("version: cannot be combined with auto_register");
    if (with.parts != record_parts::value)
        throw sdk::bad_config(
            "auto_register: a key's schema is not derived from types; use a second entry with parts: key and schema_file");
    if (with.schema_type != "avro") throw sdk::bad_config("auto_register: only Avro schemas are derived; other types need schema_file");
    (void)avro::naming(with.record_name, with.sanitize_names);
}

}  // namespace

void config::check(std::uint32_t side) const {
    check_connection(*this);
    protobuf_json::check_style(*this, source_types);
    if (connect_schema && avro_bytes_length == true) throw sdk::bad_config("avro_bytes_length: cannot be true with connect_schema");
    if (side != MQB_SIDE_PUBLISHER) return;
    check_subject(*this);
    if (schema_file && version) throw sdk::bad_config("version: cannot be combined with schema_file");
    if (!schema_file && !references.empty()) throw sdk::bad_config("references need schema_file");
    if (derives_from_types()) check_derivation(*this);
    if (sanitize_names && !derives_from_types())
        throw sdk::bad_config("sanitize_names: needs auto_register without schema_file or connect_schema");
    (void)read_schema_file();
}

std::string config::read_schema_file() const { return schema_file ? types::read_schema_text(*schema_file) : std::string(); }

std::string config::subject_for(std::string_view topic_name, record_parts part, std::string_view record) const {
    if (subject) return *subject;
    if (subject_strategy == strategy::record_name) return std::string(record);
    if (subject_strategy == strategy::topic_record_name) return sdk::join(topic_name, '-', record);
    return sdk::join(topic_name, part == record_parts::key ? "-key" : "-value");
}

}  // namespace mqb::schema_registry
