#include "config.hpp"

#include <mqb/sdk/utf8.hpp>

#include <filesystem>
#include <fstream>

namespace mqb::schema_registry {

namespace {

void check_connection(const config& with) {
    const bool is_secure = with.url.starts_with("https://");
    if (!is_secure && !with.url.starts_with("http://")) throw sdk::bad_config("url: must begin with http:// or https://");
    if (with.url.find('@') != std::string::npos) throw sdk::bad_config("url: must not contain credentials; set username and password");
    if (with.tls.is_on() && !is_secure) throw sdk::bad_config("tls: needs a url that begins with https://");
    if (with.username.has_value() != with.password.has_value()) throw sdk::bad_config("username and password must be set together");
    if (with.username && with.bearer_token) throw sdk::bad_config("bearer_token: cannot be combined with username");
    if (with.bearer_token && with.bearer_token->find_first_of("\r\n") != std::string::npos)
        throw sdk::bad_config("bearer_token: must not contain a line break");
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

}  // namespace

void config::check(std::uint32_t side) const {
    check_connection(*this);
    if (connect_schema && avro_bytes_length == true) throw sdk::bad_config("avro_bytes_length: cannot be true with connect_schema");
    if (side != MQB_SIDE_PUBLISHER) return;
    check_subject(*this);
    if (schema_file && version) throw sdk::bad_config("version: cannot be combined with schema_file");
    if (!schema_file && ((auto_register && !connect_schema) || !references.empty()))
        throw sdk::bad_config("auto_register and references need schema_file; auto_register also works with connect_schema");
    (void)read_schema_file();
}

std::string config::read_schema_file() const {
    constexpr std::uintmax_t max_bytes = 16 << 20;
    if (!schema_file) return {};
    std::error_code failed;
    const std::uintmax_t size = std::filesystem::file_size(*schema_file, failed);
    if (failed) throw sdk::bad_config("schema_file: ", *schema_file, ": ", failed.message());
    if (size > max_bytes) throw sdk::bad_config("schema_file: ", *schema_file, ": is larger than 16 MiB");
    std::string text(size, '\0');
    if (!std::ifstream(*schema_file, std::ios::binary).read(text.data(), std::ssize(text)))
        throw sdk::bad_config("schema_file: ", *schema_file, ": cannot be read");
    if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
    if (text.empty() || !sdk::is_utf8(text)) throw sdk::bad_config("schema_file: ", *schema_file, ": is empty or not UTF-8");
    return text;
}

std::string config::subject_for(std::string_view topic_name, record_parts part, std::string_view record) const {
    if (subject) return *subject;
    if (subject_strategy == strategy::record_name) return std::string(record);
    if (subject_strategy == strategy::topic_record_name) return sdk::join(topic_name, '-', record);
    return sdk::join(topic_name, part == record_parts::key ? "-key" : "-value");
}

}  // namespace mqb::schema_registry
